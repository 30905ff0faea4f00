// SPDX-License-Identifier: GPL-2.0
/*
 * canonical/raft (libraft-dev), three nodes at 10.1.0.1..3:
 *
 *	raft 2|3 FOLDER				until it is killed
 *	raft 1 FOLDER BATCH COUNT BYTES		leads, and makes COUNT calls of BATCH entries each
 */
#include <raft.h>
#include <raft/uv.h>
#include <string.h>
#include <uv.h>

#include "../times.h"

#define NODES 3
#define PORT 9000
#define TICK_MS 50
#define BATCH_MAX 256

struct proposal {
	struct raft_apply request;	/* first: raft knows only this */
	uint64_t began;
};

static struct raft raft;
static unsigned int batch, count, size, answers, warm;
static uint64_t *ns, start;

static void check(int err, const char *what)
{
	if (!err)
		return;
	fprintf(stderr, "%s: %s\n", what, raft_strerror(err));
	exit(1);
}

static void answered(struct raft_apply *request, int err, void *result);

static void propose(struct proposal *proposal)
{
	struct raft_buffer values[BATCH_MAX];

	for (unsigned int i = 0; i < batch; i++) {
		values[i] = (struct raft_buffer){ .len = size, .base = raft_malloc(size) };
		memset(values[i].base, 'v', size);
	}
	proposal->began = now_ns();
	check(raft_apply(&raft, &proposal->request, values, batch, answered), "raft_apply");
}

static void answered(struct raft_apply *request, int err, void *result)
{
	struct proposal *proposal = (struct proposal *)request;
	uint64_t now = now_ns();

	(void)result;
	check(err, "proposal");
	if (answers == warm)
		start = now;
	else if (answers > warm)
		ns[answers - warm - 1] = now - proposal->began;
	if (answers++ == warm + count) {
		print_times(ns, count, (now - start) / batch);
		exit(0);
	}
	propose(proposal);
}

static void tick(uv_timer_t *timer)
{
	if (raft_state(&raft) != RAFT_LEADER)
		return;
	uv_timer_stop(timer);
	propose(calloc(1, sizeof(struct proposal)));
}

static int apply(struct raft_fsm *fsm, const struct raft_buffer *value, void **result)
{
	(void)fsm;
	(void)value;
	*result = NULL;
	return 0;
}

static void begin(struct raft_io *io, unsigned int id)
{
	static struct raft_fsm fsm = { .version = 1, .apply = apply };
	struct raft_configuration configuration;
	char address[32];

	raft_configuration_init(&configuration);
	for (unsigned int i = 1; i <= NODES; i++) {
		snprintf(address, sizeof(address), "10.1.0.%u:%d", i, PORT);
		check(raft_configuration_add(&configuration, i, address, RAFT_VOTER), "node");
	}
	snprintf(address, sizeof(address), "10.1.0.%u:%d", id, PORT);
	check(raft_init(&raft, io, &fsm, id, address), "raft_init");
	check(raft_bootstrap(&raft, &configuration), "raft_bootstrap");
	raft_configuration_close(&configuration);
	raft_set_snapshot_threshold(&raft, 1 << 30);	/* none */
	/* Who proposes is the first that wants to lead. */
	raft_set_election_timeout(&raft, id == 1 ? 1000 : 5000);
	raft_set_heartbeat_timeout(&raft, 100);
	check(raft_start(&raft), "raft_start");
}

int main(int argc, char **argv)
{
	struct raft_uv_transport transport = {};
	struct raft_io io = {};
	uv_timer_t timer;
	uv_loop_t loop;

	if (argc != 3 && argc != 6) {
		fputs("raft ID FOLDER [BATCH COUNT BYTES]\n", stderr);
		return 2;
	}
	uv_loop_init(&loop);
	check(raft_uv_tcp_init(&transport, &loop), "raft_uv_tcp_init");
	check(raft_uv_init(&io, &loop, argv[2], &transport), "raft_uv_init");
	begin(&io, atoi(argv[1]));
	if (argc == 6) {
		batch = atoi(argv[3]);
		check(batch && batch <= BATCH_MAX ? 0 : RAFT_INVALID, "BATCH");
		count = atoi(argv[4]);
		size = atoi(argv[5]);
		warm = count / 2;	/* while raft allocates its first segments */
		ns = calloc(count, sizeof(*ns));
		uv_timer_init(&loop, &timer);
		uv_timer_start(&timer, tick, TICK_MS, TICK_MS);
	}
	uv_run(&loop, UV_RUN_DEFAULT);
	return 0;
}
