/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_DRIFT_H
#define PAXOSCTL_DRIFT_H

#include "../config/conf.h"
#include "rekey.h"

#define DRIFT_VALUE_MAX (PAXOS_DEVICE_PATH_MAX + 1)
#define DRIFT_TEXT_MAX (2 * DRIFT_VALUE_MAX + REKEY_OBSTACLE_MAX + 96)

/* In the order in which a reload applies them: the easiest to undo comes first. */
enum difference_kind {
	DIFFERENCE_FIXED,	/* a setting that is fixed while the group runs */
	DIFFERENCE_PEER,
	DIFFERENCE_KEYS,
	DIFFERENCE_LIVE,	/* a reloadable setting */
};

struct difference {
	enum difference_kind kind;
	char name[16];				/* "retain", "key", "peer 2" */
	unsigned int line;			/* 0: the file does not set it */
	char file[DRIFT_VALUE_MAX];
	char running[DRIFT_VALUE_MAX];
	char obstacle[REKEY_OBSTACLE_MAX];	/* why a reload cannot apply it; or empty */
	uint16_t node;				/* of a DIFFERENCE_PEER, as is the rest */
	union address before, after;		/* family 0: none */
	union address second_before, second_after;
	bool member;				/* of the running group */
	bool silent;				/* after a reload: @after has not answered */
};

/* How a configuration differs from the running group. */
struct drift {
	struct ipc *ipc;
	const struct conf *conf;
	struct ipc_status status;
	bool force;		/* an unsafe change of keys is no obstacle */
	bool transient;		/* an obstacle may go away when peers next report their keys */
	unsigned int count;
	struct difference *difference;
};

/*
 * Compares @conf, which has been placed and whose keys have been read, with its group.
 * Changes nothing.  Returns an exit status; call drift_free() in either case.
 */
int drift_find(struct drift *drift, struct ipc *ipc, const struct conf *conf, bool force);
/* The same for a given @conf and @status; omits the peers without @ipc.  0 or a negative errno. */
int drift_compare(struct drift *drift);
void drift_free(struct drift *drift);
const char *drift_describe(const struct difference *difference, char text[DRIFT_TEXT_MAX]);

/* Reports every difference that @selects, and fails with @advice if there is one. */
int drift_refuse(const struct drift *drift, bool (*selects)(const struct difference *difference),
		 const char *advice);
/*
 * Fails unless the group runs with the settings and keys of @conf.  A peer at another
 * address is an error with --idempotent, and otherwise a warning.
 */
int drift_verify(struct ipc *ipc, const struct conf *conf);

#endif
