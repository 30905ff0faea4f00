// SPDX-License-Identifier: GPL-2.0
/*
 * Only the load shows whether another module accepts its data in a peer's snapshot.  If it does
 * not, Redis exits or crashes.  The previous file is then put back, and the next process asks the
 * next peer after a pause.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../lib/snapshot/attempts.h"
#include "../failover/report.h"
#include "incoming.h"
#include "snapshot.h"
#include "trial.h"

#define PREVIOUS "previous.rdb"
#define KEEPS_ITS_OWN "this server cannot load the peer's snapshot, and keeps its own"

static struct {
	pid_t loader;		/* this process, while Redis loads a peer's snapshot */
	struct attempts attempts;	/* the id is the inode of that file while it is in place */
	char file[PATH_MAX], previous[PATH_MAX], counter[PATH_MAX];
} trial;

static void find_paths(void)
{
	snapshot_path(trial.file, "");
	snapshot_path(trial.counter, ".loading");
	incoming_path(trial.previous, PREVIOUS);
}

static void count_attempt(void)
{
	trial.attempts.id = snapshot_inode();
	trial.attempts.count++;
	attempts_write(AT_FDCWD, trial.counter, trial.attempts);
}

static void forget_attempts(void)
{
	trial.attempts = (struct attempts){ 0 };
	unlink(trial.counter);
}

static void put_back(void)
{
	trial.attempts.id = 0;
	attempts_write(AT_FDCWD, trial.counter, trial.attempts);
	if (!rename(trial.previous, trial.file) || (errno == ENOENT && !unlink(trial.file)))
		redis.log(NULL, "warning", "paxos: " KEEPS_ITS_OWN);
	snapshot_sync_directory();
}

static void on_exit_of_server(void)
{
	if (trial.loader != getpid())
		return;
	report_fatal(0, KEEPS_ITS_OWN);
	put_back();
	/* Redis may be exiting with status 0, after its own check of the file. */
	_exit(1);
}

void trial_open(void)
{
	atexit(on_exit_of_server);
	find_paths();
	trial.attempts = attempts_read(AT_FDCWD, trial.counter);
	if (!trial.attempts.id || trial.attempts.id != snapshot_inode())
		trial.attempts.id = 0;
	else if (trial.attempts.count < ATTEMPTS_MAX)
		count_attempt();
	else if (snapshot_keep(trial.file))
		put_back();
}

void trial_started(void)
{
	if (trial.attempts.id)
		forget_attempts();
	else if (trial.attempts.count)
		incoming_postpone(trial.attempts.turn, attempts_pause_us(trial.attempts.count - 1),
				  KEEPS_ITS_OWN);
}

bool trial_keep_previous(void)
{
	find_paths();
	unlink(trial.previous);
	return !link(trial.file, trial.previous) || errno == ENOENT;
}

void trial_load(void)
{
	trial.attempts.turn = incoming_turn();
	count_attempt();
	trial.loader = getpid();
	snapshot_load();
	trial.loader = 0;
	forget_attempts();
}
