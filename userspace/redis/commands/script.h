/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SCRIPT_H
#define PAXOS_REDIS_SCRIPT_H

#include "../server/api.h"

void script_open(void);
/* @command is EVAL or its kind: does @script say that it writes nothing?  Functions may. */
bool script_reads(const struct redis_string *command, const struct redis_string *script);
/* Has Redis know the scripts of the snapshot. */
void script_begin(void);

/* What becomes of EVAL or its kind when memory is short. */
enum script_when_full {
	SCRIPT_REFUSED,		/* it does not say that it could do with that */
	SCRIPT_ADDS_NOTHING,	/* it runs, and is refused what would add to the data */
	SCRIPT_MAY_ADD,
};

enum script_when_full script_when_full(struct redis_string **argv, int argc);

void script_save(struct redis_io *io);
void script_load(struct redis_io *io);

#endif
