/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_RELAY_H
#define PAXOSCTL_LOCK_RELAY_H

#include <signal.h>

/* Forwards signals to a child. */
struct relay {
	sigset_t signals;
	sigset_t old_mask;
	struct sigaction old_child_action;
	int ending;			/* the last SIGHUP, SIGINT, SIGQUIT or SIGTERM; or 0 */
	int fatal;			/* the signal of which the wrapper will die; or 0 */
	bool *terminated;		/* if not NULL, set before SIGTERM is forwarded */
};

/* Blocks the signals.  Call before fork(), so that none is lost. */
void relay_begin(struct relay *relay);
/* Forwards them until @child exits, and returns its exit status as a shell would report it. */
int relay_wait(struct relay *relay, pid_t child);
/* Restores the signal state, in the child and in the parent. */
void relay_end(const struct relay *relay);

#endif
