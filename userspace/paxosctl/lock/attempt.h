/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_ATTEMPT_H
#define PAXOSCTL_LOCK_ATTEMPT_H

#include "cgroup.h"
#include "note.h"
#include "request.h"
#include "stop.h"

/* Memory that the wrapper, the waiter, the keeper and the guard share. */
struct lock_report {
	bool started;			/* the keeper has let the command start */
	bool stopping;			/* the command was told to stop, and has a deadline */
	bool stopped;			/* the keeper or the guard has given up the lock */
	bool terminated;		/* the wrapper has received SIGTERM */
	bool requeue;			/* the waiter must withdraw, and make another attempt */
	enum note_kind obstacle;	/* the last one that was printed; outlasts an attempt */
};

/*
 * One request for a lock.  A waiter leaves the queue by ending its attempt, because a lock that was
 * granted in the meantime is released only when its cgroup is empty.
 */
struct lock_attempt {
	const struct lock_request *request;
	struct lock_report *report;
	struct lock_cgroup cgroup;
	int device;

	/* Set in the waiter, which is the process that becomes the command.  -1: none. */
	int keeper;			/* socket to the keeper */
	int hold;			/* keeps the lock once it is granted */
	int guard;			/* socket; the guard acts when its last copy is closed */
	pid_t waiter;
	struct stop stop;
	int check_cgroup[CHECK_ROLES];
};

#endif
