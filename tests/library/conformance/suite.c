// SPDX-License-Identifier: GPL-2.0
/*
 * The behavior that a program can rely on, on both the kernel module and the test backend.
 * The cases build on each other, so the first failure ends the run.  Prints TAP.
 *
 *	conformance DIRECTORY [--quick]
 *
 * The empty DIRECTORY receives the replicas' files.  --quick omits the cases that fill a journal.
 */
#include <errno.h>
#include <fcntl.h>
#include <libpaxos.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "rig.h"

#define IDS_MAX		2048
#define PENDING		1
#define SHORT_MS	600	/* the timeout of requests that are meant to fail */
#define LARGE		32000	/* bytes, which take one slot */

struct state {
	uint64_t count, hash;
	uint8_t applied[IDS_MAX];	/* how often, by the id at the start of a value */
};

struct replica {
	struct paxos *paxos;
	struct state state;
	int error;		/* the permanent one */
	unsigned int pending, restores;
};

struct request {
	uint32_t id;
	int error;
	uint64_t count;		/* from apply() */
};

static struct replica replicas[NODES + 1], *const one = &replicas[1], *const three = &replicas[3];
static struct request requests[IDS_MAX];
static uint32_t ids;
static unsigned char value[PAXOS_SUBMIT_MAX + 1];
static const char *title;

static struct paxos_info info(struct replica *replica)
{
	struct paxos_info result = { .size = sizeof(result) };

	paxos_info(replica->paxos, &result);
	return result;
}

static void expect_at(int line, const char *text, long actual, long expected)
{
	if (actual == expected)
		return;
	printf("not ok - %s\n# line %d: %s is %ld, not %ld\n", title, line, text, actual, expected);
	for (int node = 0; node <= NODES; node++)
		if (replicas[node].paxos)
			printf("# replica %d: slot %lu: %s; %s\n", node,
			       info(&replicas[node]).applied, info(&replicas[node]).reason,
			       paxos_error(replicas[node].paxos));
	rig_destroy();
	exit(1);
}

#define expect(actual, expected) expect_at(__LINE__, #actual, actual, expected)
#define check(condition) expect(!!(condition), true)

static void apply(void *user, const void *data, size_t length, void *pointer)
{
	struct state *state = &((struct replica *)user)->state;
	struct request *request = pointer;
	uint32_t id = 0;

	if (length) {
		memcpy(&id, data, sizeof(id));
		check(id < IDS_MAX);
		check(!memcmp((char *)data + sizeof(id), value + sizeof(id), length - sizeof(id)));
	}
	state->applied[id]++;
	state->hash = (state->hash + id) * 1000003 + length;
	state->count++;
	if (request)
		request->count = state->count;
}

static int save(void *user, int fd)
{
	struct replica *replica = user;

	return write(fd, &replica->state, sizeof(struct state)) == sizeof(struct state) ? 0 : -EIO;
}

static int restore(void *user, int fd)
{
	struct replica *replica = user;

	replica->restores++;
	return read(fd, &replica->state, sizeof(struct state)) == sizeof(struct state) ? 0 : -EIO;
}

static void done(void *user, void *pointer, int error, const char *message)
{
	struct request *request = pointer;

	((struct replica *)user)->pending--;
	expect(!!message, !!error);
	if (request) {
		expect(request->error, PENDING);
		request->error = error;
	}
}

static void close_replica(struct replica *replica)
{
	paxos_close(replica->paxos);
	*replica = (struct replica){ 0 };
}

static int open_with(struct replica *replica, struct paxos_options options)
{
	int error;

	close_replica(replica);
	options.size = sizeof(options);
	options.user = replica;
	options.done = done;
	error = paxos_open(&replica->paxos, &options);
	if (error)
		close_replica(replica);
	return error;
}

static int open_on(struct replica *replica, const char *group, const char *directory,
		   uint64_t timeout_ms)
{
	return open_with(replica, (struct paxos_options){
		.group = group,
		.directory = directory,
		.apply = apply,
		.save = save,
		.restore = restore,
		.timeout_ms = timeout_ms,
	});
}

static void reopen(int node, const char *directory, uint64_t timeout_ms)
{
	expect(open_on(&replicas[node], rig_group(node), directory, timeout_ms), 0);
}

static void run_event_loop(void)
{
	struct pollfd fds[NODES + 1];

	for (int i = 0; i <= NODES; i++) {
		bool open = replicas[i].paxos && !replicas[i].error;

		fds[i] = (struct pollfd){ open ? paxos_fd(replicas[i].paxos) : -1, POLLIN, 0 };
	}
	poll(fds, NODES + 1, 1000);
	for (int i = 0; i <= NODES; i++)
		if (fds[i].revents)
			replicas[i].error = paxos_process(replicas[i].paxos, 0);
}

#define await(condition) do { \
	for (time_t end = time(NULL) + 120; !(condition); run_event_loop()) \
		expect_at(__LINE__, "the wait for " #condition, time(NULL) < end, true); \
} while (0)

static struct request *new_request(struct replica *replica)
{
	check(++ids < IDS_MAX);
	requests[ids] = (struct request){ .id = ids, .error = PENDING };
	replica->pending++;
	return &requests[ids];
}

static struct request *submit(struct replica *replica, size_t length)
{
	struct request *request = new_request(replica);

	memcpy(value, &request->id, sizeof(request->id));
	expect(paxos_submit(replica->paxos, value, length, request), 0);
	return request;
}

static struct request *start(struct replica *replica, int (*call)(struct paxos *, void *))
{
	struct request *request = new_request(replica);

	expect(call(replica->paxos, request), 0);
	return request;
}

static int finish(const struct request *request)
{
	await(request->error != PENDING);
	return request->error;
}

static void expect_agreement(int nodes)
{
	for (int node = 1; node <= nodes; node++) {
		expect(finish(start(&replicas[node], paxos_read)), 0);
		check(!memcmp(&replicas[node].state, &one->state, sizeof(one->state)));
	}
	for (uint32_t id = 1; id <= ids; id++) {
		check(one->state.applied[id] <= 1);
		if (requests[id].count)
			expect(one->state.applied[id], 1);
		else if (requests[id].error && requests[id].error != -ETIMEDOUT)
			expect(one->state.applied[id], 0);
	}
}

static void errors_of_open(void)
{
	struct replica *extra = &replicas[0];

	expect(open_on(extra, "nowhere", NULL, 0), -ENOENT);
	expect(open_on(extra, "a-name-that-has-more-than-31-bytes", NULL, 0), -EINVAL);
	reopen(1, "1", 0);
	expect(open_on(extra, rig_group(1), "other", 0), -EADDRINUSE);
	expect(open_on(extra, rig_group(2), "1", 0), -EBUSY);
	expect(open_on(extra, rig_group(1), NULL, 0), 0);
	expect(paxos_snapshot(extra->paxos, NULL), -EINVAL);
	close_replica(extra);
}

static void order_and_exactly_once(void)
{
	uint32_t first = ids + 1;

	reopen(2, "2", 0);
	reopen(3, "3", 0);
	for (int i = 0; i < 150; i++) {
		submit(&replicas[i % NODES + 1], i % 50 ? 4 + i : 3 * LARGE);
		if (i % 8 == 0)
			run_event_loop();
	}
	for (uint32_t id = first; id <= ids; id++) {
		expect(finish(&requests[id]), 0);
		check(requests[id].count);
	}
	expect_agreement(NODES);
	expect(one->state.count, 150);
}

static void reads_see_acknowledged_values(void)
{
	for (int node = 1; node <= NODES; node++) {
		struct replica *writer = &replicas[node], *reader = &replicas[node % NODES + 1];
		struct request *request = submit(writer, 4);

		expect(paxos_wait(writer->paxos), 0);
		start(reader, paxos_read);
		expect(paxos_wait(reader->paxos), 0);
		expect(reader->state.count, request->count);
		expect(info(writer).node, node);
		check(info(writer).ready && info(writer).leader && !info(writer).reason[0]);
	}
}

static void limits_of_requests(void)
{
	expect(paxos_submit(one->paxos, value, PAXOS_SUBMIT_MAX + 1, NULL), -EMSGSIZE);
	expect(finish(submit(one, 0)), 0);
	expect(one->state.applied[0], 1);
	requests[ids].count = 0;	/* that value has no id */
	for (; one->pending < PAXOS_PENDING_MAX; one->pending++)
		expect(paxos_read(one->paxos, NULL), 0);
	expect(paxos_submit(one->paxos, value, 4, NULL), -EAGAIN);
	await(!one->pending);
}

static void stopped_node(void)
{
	struct request *request;

	reopen(3, "3", SHORT_MS);
	expect_agreement(NODES);
	check(rig_stop(3));
	expect(finish(submit(one, 4)), 0);
	expect(open_on(&replicas[0], rig_group(3), NULL, 0), -ENOENT);
	check(!info(three).ready && info(three).reason[0]);
	expect(finish(submit(three, 4)), -ENOENT);
	expect(finish(start(three, paxos_read)), -EHOSTUNREACH);
	check(rig_start(3));
	reopen(3, "3", 0);
	expect_agreement(NODES);

	/* A handle outlives its node, and repeats what was pending. */
	request = submit(three, 20 * LARGE);
	check(rig_stop(3) && rig_start(3));
	expect(finish(request), 0);
	expect_agreement(NODES);
}

static void loss_of_quorum(void)
{
	struct request *value_request, *read_request;

	reopen(1, "1", SHORT_MS);
	expect_agreement(NODES);
	check(rig_stop(2) && rig_stop(3));
	await(!info(one).ready);
	value_request = submit(one, 4);
	read_request = start(one, paxos_read);
	expect(finish(value_request), -ETIMEDOUT);
	expect(finish(read_request), -EHOSTUNREACH);

	reopen(1, "1", 0);
	value_request = submit(one, 4);
	check(rig_start(2) && rig_start(3));
	expect(finish(value_request), 0);
	expect_agreement(NODES);
}

/* The 16 MiB of a journal include 7 MiB of reserves, and each slot has some overhead. */
static void full_journal(void)
{
	unsigned int accepted = 0;
	struct request *request;

	close_replica(&replicas[2]);
	close_replica(three);
	reopen(1, NULL, SHORT_MS);
	expect_agreement(1);
	while (!finish(request = submit(one, LARGE)))
		check(++accepted < 300);
	printf("# the journal took %u values\n", accepted);
	expect(request->error, -ENOSPC);
	check(accepted >= 185 && accepted <= 215);

	reopen(1, "1", 0);
	reopen(2, "2", 0);
	reopen(3, "3", 0);
	expect(finish(submit(one, LARGE)), 0);
	expect_agreement(NODES);
	check(info(one).saved);
}

static void submitter(void)
{
	struct replica *extra = &replicas[0];
	struct request *request;

	expect(open_with(extra, (struct paxos_options){ .group = rig_group(2) }), 0);
	request = submit(extra, 2 * LARGE);
	expect(finish(request), 0);
	close_replica(extra);
	expect_agreement(NODES);
	expect(one->state.applied[request->id], 1);
}

static void snapshot_and_restore(void)
{
	expect(finish(start(one, paxos_snapshot)), 0);
	expect(info(one).saved, info(one).applied);
	expect(finish(submit(one, 4)), 0);
	reopen(1, "1", 0);
	expect_agreement(NODES);
	expect(one->restores, 1);
}

static void save_and_trim(int nodes)
{
	expect_agreement(nodes);
	for (int node = 1; node <= nodes; node++)
		expect(finish(start(&replicas[node], paxos_snapshot)), 0);
	check(rig_trim(nodes, info(one).saved));
}

static void blank_replica(void)
{
	save_and_trim(NODES);
	reopen(3, NULL, 0);
	await(three->error);
	expect(three->error, -ESTALE);
	reopen(3, "3-blank", 0);
	expect_agreement(NODES);
	expect(three->restores, 1);
}

/* Until they restart, the kernel's nodes can still serve recent slots that they have trimmed. */
static void node_behind_a_trim(void)
{
	check(rig_stop(3));
	expect(finish(submit(one, 4)), 0);
	save_and_trim(2);
	check(rig_stop(1) && rig_stop(2) && rig_start(1) && rig_start(2) && rig_start(3));
	expect_agreement(NODES);
	expect(three->restores, 2);
}

/* The value is larger than the journals, so the replicas trim while it is on its way. */
static void longest_value(void)
{
	expect(finish(submit(one, PAXOS_SUBMIT_MAX)), 0);
	expect_agreement(NODES);
}

static void import_into_a_new_group(void)
{
	struct request *request;
	struct state state = one->state;
	int fd;

	expect(finish(start(one, paxos_snapshot)), 0);
	fd = open("1/snapshot", O_RDONLY | O_CLOEXEC);
	expect(paxos_import(one->paxos, fd, NULL), -ENOTEMPTY);
	for (int node = 1; node <= NODES; node++)
		close_replica(&replicas[node]);
	rig_destroy();
	check(rig_create());

	reopen(1, "1", 0);
	await(one->error);
	expect(one->error, -EXDEV);
	reopen(1, "1-new", 0);
	reopen(2, "2-new", 0);
	request = new_request(&replicas[2]);
	expect(paxos_import(replicas[2].paxos, fd, request), 0);
	close(fd);
	expect(finish(request), 0);
	expect_agreement(2);
	check(!memcmp(&state, &one->state, sizeof(state)));
}

/* The new group's node 3 has no claim.  In the end, nodes 1 and 3 are the only quorum. */
static void node_without_a_replica(void)
{
	for (int i = 0; i < 26; i++)
		expect(finish(submit(one, 12 * LARGE)), 0);
	expect_agreement(2);
	check(rig_stop(2));
	expect(finish(submit(one, LARGE)), 0);
	expect_agreement(1);
}

static void run(const char *name, void (*function)(void))
{
	title = name;
	function();
	printf("ok - %s\n", name);
}

int main(int count, char **arguments)
{
	bool quick = count == 3 && !strcmp(arguments[2], "--quick");

	if (count != 2 + quick || chdir(arguments[1])) {
		fputs("usage: conformance DIRECTORY [--quick]\n", stderr);
		return 2;
	}
	setlinebuf(stdout);
	for (size_t i = 0; i < sizeof(value); i += 251)
		value[i] = i;
	title = "the group starts";
	check(rig_create());
	run("opening fails for a wrong group or a directory in use", errors_of_open);
	run("all replicas apply each value once, in the same order", order_and_exactly_once);
	run("a read sees every acknowledged value", reads_see_acknowledged_values);
	run("values and pending requests have limits", limits_of_requests);
	run("a handle without a state submits a value", submitter);
	run("a stopped node refuses requests, and catches up later", stopped_node);
	run("without a quorum, a value has an unknown outcome", loss_of_quorum);
	if (!quick)
		run("a full journal refuses values until the replicas trim it", full_journal);
	run("a restart restores the snapshot", snapshot_and_restore);
	run("after a trim, a blank replica fetches a snapshot", blank_replica);
	run("a node that falls behind a trim fetches a snapshot", node_behind_a_trim);
	if (!quick)
		run("the longest value is applied", longest_value);
	run("a backup is imported into a new group only", import_into_a_new_group);
	if (!quick)
		run("a node without a replica trims by itself", node_without_a_replica);
	for (int node = 1; node <= NODES; node++)
		close_replica(&replicas[node]);
	rig_destroy();
	return 0;
}
