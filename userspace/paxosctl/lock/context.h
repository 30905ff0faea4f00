/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_CONTEXT_H
#define PAXOSCTL_LOCK_CONTEXT_H

#include <sys/types.h>

/* The user and the mount namespace of a locked command. */
struct lock_context {
	const char *user;		/* USER[:GROUP]; NULL: the caller */
	bool private_mounts;

	/* Set by lock_context_prepare(). */
	char *name, *home;
	uid_t uid;
	gid_t gid, *groups;
	int group_count;
};

/* These return an exit status; the error has been printed. */

/* Looks up the user and checks capabilities, so that a mistake fails before the wait. */
int lock_context_prepare(struct lock_context *context);
/* Applies @context to this process, which may lose the caller's permissions. */
int lock_context_enter(const struct lock_context *context);

void lock_context_free(struct lock_context *context);

#endif
