/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_ATTACH_H
#define PAXOSCTL_LOCK_ATTACH_H

bool lock_is_detached(const char *group);

/* These return an exit status; the error has been printed. */

/* Loads paxos_lock unless its device exists. */
int lock_load_module(void);
/* Makes paxos_lock serve @group.  Succeeds if it already does. */
int lock_attach(const char *group);
/* Undoes that, waiting up to --timeout for this node's requests to end.  Sets *@done if it did. */
int lock_detach(const char *group, bool *done);

#endif
