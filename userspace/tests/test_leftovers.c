// SPDX-License-Identifier: GPL-2.0
/* How long paxosctl lock waits for the processes that outlive its command.  All else is fake. */
#include "application/table.h"
#include "captured.h"
#include "commands.h"
#include "fake_clock.h"
#include "line.h"
#include "lock/keeper.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define COMMAND_CODE 9
#define MARGIN_MS 1000

static bool gives_up;
static uint64_t waited_ms;

int lock_cgroup_create(struct lock_cgroup *cgroup, bool nested) { return EXIT_DONE; }
void lock_cgroup_remove(struct lock_cgroup *cgroup) { }
int cgroup_move_to(int fd) { return 0; }
bool cgroup_has_processes(int fd) { return true; }

int lock_table_open(const char *group, int *device, struct lock_queue *queue)
{
	*device = -1;
	queue->head = (struct paxos_lock_table) { .node = 1, .lease_min_ms = 3000 };
	return EXIT_DONE;
}

struct paxos_lock_status lock_read_status(int device)
{
	return (struct paxos_lock_status) { .state = PAXOS_LOCK_HELD, .token = 1 };
}

/* Stands for the whole run of the command, because its result is the waiter's exit status. */
int keeper_start(struct lock_attempt *attempt)
{
	attempt->keeper = -1;
	attempt->report->stopped = gives_up;
	return COMMAND_CODE;
}

/* The processes never exit. */
bool stop_await(const struct stop *stop, uint64_t due_us)
{
	waited_ms = due_us / 1000;
	return false;
}

static void check(const char *name, const char *line, uint64_t ms)
{
	int code;

	capture();
	code = line_run(&lock_command, line);
	release();
	tap_ok(code == (gives_up ? EXIT_GAVE_UP : COMMAND_CODE) &&
	       waited_ms == ms + STOP_LEFTOVER_MS && strstr(printed, "still hold lock a"), name);
}

int main(void)
{
	check("leftovers are reported almost at once", "-F g a -- /bin/sh", 0);
	check("--kill-rest waits until they must be dead", "-F g a --kill-rest -- /bin/sh",
	      5000 + MARGIN_MS);
	gives_up = true;
	check("a lock that is given up allows the time for a move", "-F g a --movable -- /bin/sh",
	      LOCK_MOVE_TIMEOUT_MS + MARGIN_MS);
	return tap_done();
}
