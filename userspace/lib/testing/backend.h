/* SPDX-License-Identifier: LGPL-2.1-only */
/* The test backend behind libpaxos-testing.h, shared by the files of this directory. */
#ifndef PAXOS_LIB_BACKEND_H
#define PAXOS_LIB_BACKEND_H

#include <limits.h>
#include <sys/timerfd.h>

#include <libpaxos-testing.h>

#include "../log/fork.h"
#include "../machine/machine.h"
#include "model/group.h"

#define __always_unused __attribute__((unused))

enum sample_method { SAMPLE_NONE, SAMPLE_DIGEST, SAMPLE_SAVE };

/* Identifies the state of a handle after one slot. */
struct sample {
	enum sample_method method;
	uint16_t node;
	bool restored;		/* the state came from a snapshot */
	uint64_t slot, sum;
};

/* The work that the backend has asked of a handle. */
enum job {
	JOB_NONE,
	JOB_SNAPSHOT,
	JOB_SAMPLE,
	JOB_SAMPLE_PENDING,	/* until paxos_saved() */
};

/* A handle that is open on the group.  Its address marks the backend's own requests. */
struct member {
	struct member *next;
	struct paxos *paxos;
	struct node *node;
	struct paxos_options options;	/* with the program's apply() and done() */
	bool busy;		/* a thread is in its paxos_process() or paxos_wait() */
	uint64_t pass;		/* the last one that offered it a turn */

	enum job job;
	int job_error;
	char path[PATH_MAX];	/* that the program saves to, for JOB_SAMPLE_PENDING */
	int file;		/* its descriptor; -1 with save_path() */
	struct sample sample;
	bool overlaps;		/* it saves again while it applies the next value */

	struct waiters unknown;	/* requests that have yet to get their forced outcome */

	/* A request failed while another call processed this handle; paxos_wait() reports it. */
	int missed;
	char missed_text[MACHINE_TEXT_MAX];
};

struct test_node {
	char group[PAXOS_NAME_MAX + 1];
	char *directory;
	bool unknown, applied;	/* from paxos_test_unknown() */
};

struct paxos_test {
	unsigned int depth;	/* fork_depth() of the process that created it */
	char *root;		/* the temporary directory */
	struct test_node node[NODES_MAX];
	struct member *members;
	void (*process)(void *user);
	uint64_t submitted;	/* values, except those from callbacks */
	uint64_t freed;		/* the values through this slot are trimmed on all nodes */
	struct sample agreed;	/* by the last check */
};

/* control.c */
extern struct paxos_test *backend;	/* NULL: there is no group */

/* A forked child has only a copy of the group, which its parent would never hear from. */
static inline bool backend_usable(void)
{
	return backend && backend->depth == fork_depth();
}

int backend_refuse(int error, const char *format, ...) __printf(2, 3);
/* Lets the handles catch up, and returns 0 unless one has failed. */
int backend_settle(const struct paxos_test *test);
void backend_remove(const char *path);

/* schedule.c.  One recursive lock protects the model and all handles. */
void backend_lock(void);
/* Lets the model answer the new requests first.  Returns @result. */
int backend_unlock(int result);
/* The handle whose callbacks this thread is running, or NULL. */
struct member *member_running(void);
/* True if the backend, and not the program, has asked for the current call on this handle. */
bool member_offered(const struct member *member);
void schedule_process(struct paxos *paxos, int timeout_ms);
int schedule_timer(int fd, int flags, const struct itimerspec *time, struct itimerspec *old);
/* Processes the handles until all on running nodes have applied the log and done their jobs. */
int schedule_settle(void);

/* handles.c */
struct member *member_of(const struct paxos *paxos);
/* Runs the callbacks that the backend needs, before each round of a handle. */
void member_prepare(struct member *member);
/* Fails all handles, because the group is about to be destroyed. */
void members_orphan(void);

/* compare.c */
void sample_begin(struct member *member);
void sample_end(struct member *member, int error);

/* The functions of libpaxos.h, renamed by seams.h. */
typeof(paxos_abort) real_abort;
typeof(paxos_close) real_close;
typeof(paxos_fd) real_fd;
typeof(paxos_import) real_import;
typeof(paxos_info) real_info;
typeof(paxos_open) real_open;
typeof(paxos_process) real_process;
typeof(paxos_read) real_read;
typeof(paxos_saved) real_saved;
typeof(paxos_snapshot) real_snapshot;
typeof(paxos_submit) real_submit;
typeof(paxos_wait) real_wait;

static inline struct member *first_member(void)
{
	return backend ? backend->members : NULL;
}

/* The body sees the variable "member". */
#define for_each_member() \
	for (struct member *member = first_member(); member; member = member->next)

#endif
