// SPDX-License-Identifier: GPL-2.0
/* The steps that create and join share: arguments, inherited settings and the result. */
#include <errno.h>

#include "captured.h"
#include "commands.h"
#include "config/unit.h"
#include "disk/durability.h"
#include "enroll/plan.h"
#include "group/groups.h"
#include "health/wait.h"
#include "fake_node.h"
#include "line.h"
#include "tap.h"

static struct host host;
static int readiness;		/* the exit status of a wait */

int wait_for(struct ipc *, const char *, const char *, int, struct ipc_status *)
{
	return readiness;
}

int durability_require(const char *path, const char *)
{
	return fail(EXIT_REFUSED, "%s is in memory", path);
}

int unit_refuse_masked(const struct conf *)
{
	return EXIT_DONE;
}

/* This keeps host_set_up() from changing the machine that runs the test. */
int group_check_module(struct ipc *, const struct ipc_group_add *)
{
	return fail(EXIT_MISSING, "no module");
}

static void reset(void)
{
	fake = (struct fake_node) { .status.node = 1 };
	readiness = EXIT_DONE;
	host = (struct host) {
		.conf = {
			.path = "kv.conf", .group = "kv",
			.add = { .device = "/no/disk", .key_file = "/no/key" },
		},
	};
	address_parse("10.0.0.1:7400", &host.own.address);
}

/* Ends a capture.  @text NULL: nothing was printed. */
static bool gave(int code, int wanted, const char *text)
{
	release();
	if (code == wanted && (text ? !!strstr(printed, text) : !printed[0]))
		return true;
	printf("# exit %d, printed: %s\n", code, printed);
	return false;
}

#define gives(call, wanted, text) (capture(), gave(call, wanted, text))

static int do_nothing(struct host *)
{
	return EXIT_DONE;
}

static int parse_only(const struct args *args)
{
	return host_run(args, 1, PAXOS_VOTERS_MAX, do_nothing);
}

static void test_arguments(void)
{
	struct command command = create_command;

	command.run = parse_only;
	tap_ok(gives(line_run(&command, "kv 10.0.0.1 10.0.0.2"), EXIT_DONE, NULL),
	       "addresses are accepted as hosts");
	tap_ok(gives(line_run(&command, "kv 10.0.0.1 /no/disk"), EXIT_USAGE, "put --device before"),
	       "a path among the hosts suggests --device");
	tap_ok(gives(line_run(&command, "--device /no/disk kv /a"), EXIT_USAGE,
		     "not a host's name"),
	       "unless that was given");
}

static int inherit(uint16_t predecessor)
{
	return host_inherit(&host, predecessor, SUCCESSION_REBUILT);
}

static void test_inheritance(void)
{
	reset();
	tap_ok(gives(inherit(0), EXIT_DONE, "does not know its members' settings"),
	       "a group without profiles causes a warning");
	tap_ok(gives(inherit(2), EXIT_DONE, "does not know the old member's settings"),
	       "so does a predecessor without one");
	host.roster.profile[0] = (struct paxos_profile) { .node = htole16(2), .priority = 7 };
	tap_ok(gives(inherit(0), EXIT_DONE, NULL) && !host.conf.add.priority,
	       "an additional member inherits no priority");
	tap_ok(gives(inherit(2), EXIT_DONE, NULL) && host.conf.add.priority == 7,
	       "a successor does");
	host.conf.add.priority = 3;
	tap_ok(gives(inherit(2), EXIT_DONE, NULL) && host.conf.add.priority == 3,
	       "unless it has its own");
	host.conf.add.priority = 0;
	host.conf.line[SETTING(priority)] = 5;
	tap_ok(gives(inherit(2), EXIT_DONE, NULL) && !host.conf.add.priority,
	       "or its file says priority = 0");
}

static void test_set_up(void)
{
	const struct layout layout = { .cluster = { 1 }, .node = 1 };

	reset();
	fake.status_error = -ENOENT;
	tap_ok(gives(host_set_up(&host, &layout, NULL, 0, "which is old"), EXIT_REFUSED,
		     "/no/disk is in memory"), "a disk that is to be formatted must be durable");
}

static void test_promotion(void)
{
	reset();
	host.roster.answer.flags = PAXOS_JOIN_ABLE;
	tap_ok(gives(plan_promotion(&host), EXIT_DONE, NULL) &&
	       !strcmp(fake.request, "joining kv 1"),
	       "a node records that it is to be promoted");
	fake.error = -EPERM;
	tap_ok(gives(plan_promotion(&host), EXIT_REFUSED, strerror(EPERM)),
	       "a failure to record it is reported");
}

static void test_finish(void)
{
	struct ipc_stray *stray = &fake.status.stray[PAXOS_STRAY_CLUSTER - 1];

	reset();
	fake.status.state = PAXOS_STATE_OK;
	tap_ok(gives(host_finish(&host), EXIT_DONE, "group kv: this host is node 1, a learner"),
	       "the result names the node and its role");
	readiness = EXIT_UNKNOWN;
	tap_ok(gives(host_finish(&host), EXIT_UNKNOWN, NULL), "the node has to become ready");
	fake.status.state = PAXOS_STATE_NO_QUORUM;
	tap_ok(gives(host_finish(&host), EXIT_DONE, "is node 1"), "unless it lacks a quorum");
	fake.status.reason_code = PAXOS_REASON_BOOTSTRAP_MISMATCH;
	tap_ok(gives(host_finish(&host), EXIT_UNHEALTHY, "created with different lists"),
	       "different lists of hosts are an error");
	fake.status.reason_code = 0;
	fake.status.state = PAXOS_STATE_UNCONFIRMED;
	stray->count = 1;
	address_parse("10.0.0.9:7400", &stray->address);
	tap_ok(gives(host_finish(&host), EXIT_DONE, "10.0.0.9:7400 belongs to another cluster"),
	       "an unconfirmed node names a sender of another cluster");
	fake.status_error = -ENOENT;
	tap_ok(gives(host_finish(&host), EXIT_MISSING, strerror(ENOENT)),
	       "a node that has disappeared is an error");
}

int main(void)
{
	test_arguments();
	test_inheritance();
	test_set_up();
	test_promotion();
	test_finish();
	return tap_done();
}
