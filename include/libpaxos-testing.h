/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A simulated group for testing programs on libpaxos, without root or the kernel module.  See
 * libpaxos-testing(3).  Link the test with -lpaxos-testing instead of -lpaxos.
 *
 * Functions return 0 or a negative errno.  Nodes are numbered from 1.  A call that has to wait
 * also processes the other handles of the group, so their callbacks may run inside it.
 */
#ifndef LIBPAXOS_TESTING_H
#define LIBPAXOS_TESTING_H

#include <libpaxos.h>

#ifdef __cplusplus
extern "C" {
#endif

struct paxos_test;

/* Starts a group of 1 to 7 nodes.  -EBUSY: this process has a group already. */
int paxos_test_create(struct paxos_test **test, unsigned int nodes);
/* Removes the directories.  Handles that are still open fail.  @test may be NULL. */
void paxos_test_destroy(struct paxos_test *test);
/* Describes this thread's last failure in a function of this header. */
const char *paxos_test_error(void);

/* The group name and a temporary directory for a handle on @node.  NULL: there is no such node. */
const char *paxos_test_group(struct paxos_test *test, unsigned int node);
const char *paxos_test_directory(struct paxos_test *test, unsigned int node);

/* A stopped node keeps its journal, and its handles stay open. */
int paxos_test_stop(struct paxos_test *test, unsigned int node);
int paxos_test_start(struct paxos_test *test, unsigned int node);

/*
 * Makes the handles save snapshots, and empties the journals of the running nodes.  A handle that
 * is opened later has to restore, and one that has missed values has to fetch a snapshot.
 */
int paxos_test_trim(struct paxos_test *test);

/* The next value that is submitted on @node ends with -ETIMEDOUT, and is @applied or not. */
int paxos_test_unknown(struct paxos_test *test, unsigned int node, bool applied);

/* Lets the handles on running nodes catch up, and compares their states.  -EILSEQ: they differ. */
int paxos_test_check(struct paxos_test *test);

/*
 * For programs that guard a handle with a lock.  The group calls @process with the handle's user
 * pointer instead of paxos_process(handle, 0).  It must not block, and may do nothing.
 */
void paxos_test_set_process(struct paxos_test *test, void (*process)(void *user));

#ifdef __cplusplus
}
#endif

#endif
