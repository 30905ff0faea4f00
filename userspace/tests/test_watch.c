// SPDX-License-Identifier: GPL-2.0
/*
 * monitor and stats against a kernel that is scripted below ipc.h: what they print of
 * each event and figure, how they end, and what they say of events that were lost.
 *
 *	test_watch --metrics	prints what tests/metrics looks into: two groups, whose
 *				figures differ
 *	test_watch --metrics-of-host	the same, with the metrics that --textfile adds
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "captured.h"
#include "commands.h"
#include "fake_node.h"
#include "line.h"
#include "cli/output.h"
#include "application/table.h"
#include "status/prometheus.h"
#include "status/services.h"
#include "tap.h"

#define NOON_NS 1796040000123456789ull	/* 2026-11-30 12:00:00.123456789 UTC */

/* What each reading of events brings: an error, or some of them. */
struct step {
	int error;
	unsigned int count;
	struct ipc_event event[4];
};

static const struct step *script;
static bool locks_detached;

int lock_table_peek(const char *group, struct lock_table *table)
{
	(void)group;
	*table = (struct lock_table) {
		.head = { .count = 3, .counters = { 1, 2, 3, 4, 5, 1500, 250, { 0 } } },
		.entry = { { .flags = PAXOS_LOCK_FIRST | PAXOS_LOCK_CHALLENGED } },
	};
	return locks_detached ? -ENXIO : 0;
}

void services_read(const char *group, struct lock_queue *queue)
{
	(void)group;
	queue->head.count = 1;
	queue->row[0].entry = (struct paxos_lock_entry) {
		.name = "www~standby", .token = 1, .node = 2, .flags = PAXOS_LOCK_NOTE,
	};
}

int ipc_events_read(struct ipc *ipc, const struct ipc_listener *listener, int timeout_ms)
{
	const struct step *step = script++;

	(void)ipc;
	if (!step->count && !step->error)
		usleep(timeout_ms * 1000);
	for (unsigned int i = 0; i < step->count; i++)
		if (!listener->event(listener->context, &step->event[i]))
			break;
	return step->error;
}

static void fill_groups(void)
{
	fake.status = (struct ipc_status) {
		.node = 1, .role = PAXOS_ROLE_LEADER, .state = PAXOS_STATE_OK, .leader = 1,
		.ballot = 7 << 16 | 1, .voters = 3, .voters_up = 2, .chosen = 90, .durable = 89,
		.delivered = 88, .first = 5, .disk_size = 1 << 20, .disk_used = 4096, .peers = 2,
		.claims = 1, .claim = { { .name = "redis", .slot = 40, .reported = true,
					   .report = { .applied = 88, .ready = true } } },
		.peer = { { .node = 2, .health = PAXOS_HEALTH_OK, .rtt_us = 210, .chosen = 88,
			    .window = 49152, .loss_ppm = 12500, .retransmitted = 7,
			    .second.family = AF_INET, .first_up = true, .second_up = true,
			    .bad_link = { .to = 3, .fault = PAXOS_LINK_LOSS } },
			  { .node = 3, .voter = true, .health = PAXOS_HEALTH_UNREACHABLE } },
	};
	fake.other = fake.status;
	fake.other.locks = true;
	strcpy(fake.other.group, "b");
	fake.stats = (struct ipc_stats) { .group = "kv", .node = 1 };
	fake.other_stats = (struct ipc_stats) { .group = "b", .node = 1 };
	for (unsigned int i = 1; i < PAXOS_STATS_A_PAD; i++)
		fake.stats.count[i] = 1000 + i;
	fake.stats.count[PAXOS_STATS_A_BROKEN] = 1021;
	fake.stats.count[PAXOS_STATS_A_NO_KEY] = 1022;
	fake.stats.count[PAXOS_STATS_A_REPLAYED] = 1023;
	fake.stats.count[PAXOS_STATS_A_SINCE_MS] = 12345;
	/* 99 of at most 512 us, and one that took longer than there is a bound for. */
	fake.stats.commit.bucket[9] = 99;
	fake.stats.commit.bucket[PAXOS_HISTOGRAM_BUCKETS - 1] = 1;
	fake.stats.commit.sum_us = 99 * 400 + 100000000;
	fake.stats.write.bucket[0] = 1;
	fake.stats.write.bucket[1] = 2;
	fake.stats.write.sum_us = 5;
}

static int run(const struct command *command, const char *line)
{
	int code;

	fake.resets = 0;
	capture();
	code = line_run(command, line);
	release();
	return code;
}

static struct command monitor, stats;

static void prints(const struct command *command, const char *line, int status, const char *text,
		   const char *name)
{
	int code = run(command, line);
	bool right = code == status && strstr(printed, text);

	tap_ok(right, name);
	if (!right)
		printf("# exit %d, printed: %s\n", code, printed);
}

/* One event, as JSON behind what all have, and as text. */
static void says(struct ipc_event event, const char *json, const char *text)
{
	struct step steps[] = { { .count = 1 } };
	char wanted[512];

	snprintf(event.group, sizeof(event.group), "kv");
	event.sequence = 7;
	event.time_ns = NOON_NS;
	steps[0].event[0] = event;
	script = steps;
	snprintf(wanted, sizeof(wanted),
		 "{\"time\":\"2026-11-30T12:00:00.123456Z\",\"group\":\"kv\",\"sequence\":7,%s}\n",
		 json);
	prints(&monitor, "-j --count 1", 0, wanted, json);
	script = steps;
	snprintf(wanted, sizeof(wanted), "2026-11-30 12:00:00.123456  kv  %s\n", text);
	prints(&monitor, "--count 1", 0, wanted, text);
}

static void test_life(void)
{
	says((struct ipc_event) { .type = PAXOS_HAPPENED_GROUP_ADDED, .node = 3 },
	     "\"event\":\"group-added\",\"node\":3", "group added, as node 3");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_GROUP_GONE, .node = 3 },
	     "\"event\":\"group-gone\",\"node\":3", "group stopped");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_STATE, .state = PAXOS_STATE_OK,
				  .state_was = PAXOS_STATE_STARTING },
	     "\"event\":\"state\",\"state\":\"ok\",\"was\":\"starting\"",
	     "state ok, was starting");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_STATE, .reason = "the disk is gone",
				  .state = PAXOS_STATE_SUSPENDED, .state_was = PAXOS_STATE_OK },
	     "\"event\":\"state\",\"state\":\"suspended\",\"was\":\"ok\","
	     "\"reason\":\"the disk is gone\"",
	     "state suspended, was ok: the disk is gone");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_ROLE, .role = PAXOS_ROLE_FOLLOWER },
	     "\"event\":\"role\",\"role\":\"follower\",\"was\":null", "role follower");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_ROLE, .role = PAXOS_ROLE_LEADER,
				  .role_was = PAXOS_ROLE_CANDIDATE },
	     "\"event\":\"role\",\"role\":\"leader\",\"was\":\"candidate\"",
	     "role leader, was candidate");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_LEADER, .node = 2,
				  .ballot = 14 << 16 | 2 },
	     "\"event\":\"leader\",\"leader\":2,\"ballot\":\"14.2\"",
	     "node 2 leads, ballot 14.2");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_LEADER },
	     "\"event\":\"leader\",\"leader\":null,\"ballot\":null", "no leader is known");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_CONFIRMED }, "\"event\":\"confirmed\"",
	     "bootstrap: all voters have confirmed each other's disks");
}

static void test_others(void)
{
	says((struct ipc_event) { .type = PAXOS_HAPPENED_PEER, .node = 2,
				  .health = PAXOS_HEALTH_OK,
				  .health_was = PAXOS_HEALTH_UNREACHABLE },
	     "\"event\":\"peer\",\"node\":2,\"health\":\"ok\",\"was\":\"unreachable\"",
	     "peer 2 is ok, was unreachable");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_MEMBER, .node = 4, .member = true,
				  .slot = 9 },
	     "\"event\":\"member\",\"node\":4,\"member\":true,\"voter\":false,\"slot\":9",
	     "node 4 is a learner as of slot 9");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_MEMBER, .node = 4, .slot = 10 },
	     "\"event\":\"member\",\"node\":4,\"member\":false,\"voter\":false,\"slot\":10",
	     "node 4 is no longer a member as of slot 10");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_COMPLETE, .slot = 9 },
	     "\"event\":\"complete\",\"slot\":9", "the configuration of slot 9 is complete");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_REFUSED, .node = 2,
				  .why = "that id belongs to another disk" },
	     "\"event\":\"refused\",\"node\":2,\"why\":\"that id belongs to another disk\"",
	     "refused a host that claims to be node 2: that id belongs to another disk");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_REFUSED_US, .node = 2,
				  .why = "that id was removed" },
	     "\"event\":\"refused-us\",\"node\":2,\"why\":\"that id was removed\"",
	     "node 2 refused this node: that id was removed");
}

static void test_disk(void)
{
	says((struct ipc_event) { .type = PAXOS_HAPPENED_TRIMMED, .slot = 9 },
	     "\"event\":\"trimmed\",\"slot\":9", "trimmed through slot 9");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_ROOM, .room = PAXOS_ROOM_LOW },
	     "\"event\":\"room\",\"room\":\"low\"",
	     "the journal and its reserve are full: no votes until it is trimmed");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_DAMAGED, .count = 3 },
	     "\"event\":\"damaged\",\"slots\":3", "3 slots are corrupt");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_REPAIRED, .slot = 9 },
	     "\"event\":\"repaired\",\"slot\":9", "slot 9 was repaired");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_TWO_VALUES, .slot = 9 },
	     "\"event\":\"two-values\",\"node\":null,\"slot\":9",
	     "two values for slot 9 at one ballot: a node is faulty or ran twice");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_FILLING }, "\"event\":\"filling\"",
	     "the journal is almost full");
	says((struct ipc_event) { .type = PAXOS_HAPPENED_FILLING, .claim = "redis" },
	     "\"event\":\"filling\",\"claim\":\"redis\"",
	     "the journal is almost full; trimming is blocked by claim redis");
	says((struct ipc_event) { .type = 99 }, "\"event\":\"unknown\",\"type\":99",
	     "unknown event type 99");
}

#define CONFIRMED(name, number) \
	{ .group = (name), .sequence = (number), .type = PAXOS_HAPPENED_CONFIRMED }

static void test_monitor(void)
{
	static const struct step two_groups[] = { { 0, 2, { CONFIRMED("other", 1),
							    CONFIRMED("kv", 5) } } };
	static const struct step gap[] = { { 0, 3, { CONFIRMED("kv", 5), CONFIRMED("b", 9),
						     CONFIRMED("kv", 8) } } };
	static const struct step anew[] = { { 0, 3, { CONFIRMED("kv", 8), CONFIRMED("kv", 1),
						      CONFIRMED("kv", 2) } } };
	static const struct step full[] = { { .error = -ENOBUFS } };
	static const struct step broken[] = { { .error = -EIO } };

	script = two_groups;
	prints(&monitor, "kv -b --count 1", 0, "kv  bootstrap", "a group that is named alone is told of");
	tap_ok(!strstr(printed, "other  "), "and no other");
	script = gap;
	prints(&monitor, "-j --count 4", 0,
	       "\"group\":\"kv\",\"event\":\"lost\",\"count\":2}\n", "a gap is told, of its group");
	script = gap;
	prints(&monitor, "-b --count 3", 0, "kv  2 events were lost: see status\n",
	       "and counts as a line");
	script = anew;
	run(&monitor, "--count 3");
	tap_ok(!strstr(printed, "lost"), "a group that was created anew is no gap");
	script = full;
	prints(&monitor, "-j --count 1", 0, "\"group\":null,\"event\":\"lost\",\"count\":null}\n",
	       "a full socket is told");
	script = broken;
	prints(&monitor, "", EXIT_REFUSED, "Input/output error", "a socket that fails ends it");
	fake.status_error = -ENOENT;
	prints(&monitor, "nope", EXIT_MISSING, "No such file", "no such group");
	fake.status_error = 0;
	prints(&monitor, "--count 0", EXIT_USAGE, "--count expects", "--count 0 is wrong");
	prints(&monitor, "a b", EXIT_USAGE, "too many arguments", "two groups are wrong");
}

/* Nothing happens, so nothing is written that could fail. */
static void test_reader_gone(void)
{
	static const struct step quiet[1000];
	FILE *terminal = stdout;
	int end[2], code;

	if (pipe(end))
		return;
	close(end[0]);
	script = quiet;
	stdout = fdopen(end[1], "w");
	code = line_run(&monitor, "kv");
	fclose(stdout);
	stdout = terminal;
	tap_ok(!code, "it ends when nobody reads it, which is no failure");
}

static void test_time_is_over(void)
{
	static const struct step quiet[1000];

	script = quiet;
	prints(&monitor, "-t 0.001", 0, "", "watching for a while is no failure");
	script = quiet;
	prints(&monitor, "-j -t 0.001 --count 2", EXIT_UNKNOWN,
	       "{\"error\":{\"code\":3,\"message\":\"timed out after 0.0 s: 0 of 2 events received\"}}",
	       "events that do not come are");
}

static void test_stats(void)
{
	prints(&stats, "kv", 0, "group kv  node 1  counted for 12.345 s\n", "since when");
	prints(&stats, "kv", 0, "proposals   chosen 1002  unknown 1003  withdrawn 1004", "counters");
	prints(&stats, "kv", 0,
	       "commit: 100, mean 1000.396 ms  p50 <= 0.512 ms  p99 <= 0.512 ms\n", "percentiles");
	prints(&stats, "kv", 0, "  <=       512 us  ########################################  99\n",
	       "bars");
	prints(&stats, "kv", 0, "longer     #                                         1\n",
	       "and what is beyond all bounds");
	prints(&stats, "b", 0, "commit: 0\n", "nothing is no figure");
	prints(&stats, "-j kv", 0, "{\"group\":\"kv\",\"node\":1,\"since_ms\":12345,\"proposals\":"
	       "{\"chosen\":1002,\"unknown\":1003,\"withdrawn\":1004,\"full\":1005,\"stale\":1006},"
	       "\"barriers\":{\"granted\":1007},\"delivered\":{\"values\":1008,\"noops\":1009,"
	       "\"configs\":1010,\"bytes\":1011},\"leaders\":{\"changes\":1012},\"datagrams\":"
	       "{\"received\":1013,\"malformed\":1014,\"foreign\":1015,\"no_memory\":1016,"
	       "\"sent\":1017,\"unsent\":1018,\"broken\":1021,"
	       "\"no_key\":1022,\"replayed\":1023},"
	       "\"journal\":{\"writes\":1019,\"bytes\":1020},"
	       "\"commit_us\":{\"count\":100,\"sum\":100039600,\"p50\":512,\"p99\":512,"
	       "\"p999\":null,\"buckets\":[{\"le\":1,\"count\":0},", "JSON");
	prints(&stats, "-j kv", 0, "{\"le\":null,\"count\":1}]},\"write_us\":{\"count\":3,\"sum\":5,"
	       "\"p50\":2,", "the last bucket has no bound");
	prints(&stats, "-j", 0, "[{\"group\":\"kv\",", "without a group, an array");
	prints(&stats, "--prometheus --json", EXIT_USAGE, "cannot be combined",
	       "--prometheus and --json");
	run(&stats, "kv --reset");
	tap_ok(fake.resets == 1, "--reset");
	run(&stats, "--reset");
	tap_ok(fake.resets == 2, "--reset of each");
	fake.error = -ENOENT;
	prints(&stats, "nope", EXIT_MISSING, "No such file", "no such group");
	fake.error = 0;
	fake.other_error = -ENOENT;
	run(&stats, "--prometheus");
	tap_ok(!strstr(printed, "group=\"b\"") && strstr(printed, "group=\"kv\""),
	       "a group that went away meanwhile is left out");
	prints(&stats, "b --prometheus", EXIT_MISSING, "No such file", "but not one that is named");
	fake.other_error = 0;
}

static bool has_lock_sample(const char *name, const char *end)
{
	char sample[128];

	snprintf(sample, sizeof(sample), "\npaxos_lock_%s{group=\"b\",node=\"1\"%s\n", name, end);
	return strstr(printed, sample);
}

static void test_lock_metrics(void)
{
	run(&stats, "b --prometheus");
	tap_ok(has_lock_sample("holders", "} 1") && has_lock_sample("waiters", "} 2") &&
	       has_lock_sample("challenged", "} 1"), "lock requests are counted");
	tap_ok(has_lock_sample("grants_total", "} 1") && has_lock_sample("fenced_total", "} 2") &&
	       has_lock_sample("overdue_total", "} 3") &&
	       has_lock_sample("challenges_total", "} 4") &&
	       has_lock_sample("evictions_total", "} 5"), "each lock counter has its own metric");
	tap_ok(has_lock_sample("renewal_gap_max_seconds", "} 1.5") &&
	       has_lock_sample("sweep_max_seconds", "} 0.00025"), "lock times are in seconds");
	tap_ok(has_lock_sample("health", ",health=\"current\"} 1"), "the lock table's health");
	locks_detached = true;
	run(&stats, "b --prometheus");
	tap_ok(has_lock_sample("health", ",health=\"detached\"} 1") &&
	       has_lock_sample("health", ",health=\"current\"} 0") &&
	       !strstr(printed, "\npaxos_lock_holders") &&
	       strstr(printed, "code=\"locks-detached\""), "a detached group reports only that");
	locks_detached = false;
	run(&stats, "kv --prometheus");
	tap_ok(strstr(printed, "TYPE paxos_lock_health") && !strstr(printed, "\npaxos_lock_"),
	       "other groups have no lock samples");
}

static char textfile_error[256];

/* Runs stats --textfile, and reads the file into printed[].  Returns the exit status. */
static int write_textfile(void)
{
	FILE *err = stderr;
	ssize_t length;
	int code, fd;

	stderr = fmemopen(textfile_error, sizeof(textfile_error), "w");
	code = line_run(&stats, "--textfile paxos.prom");
	fclose(stderr);
	stderr = err;
	fd = open("paxos.prom", O_RDONLY);
	length = read(fd, printed, sizeof(printed) - 1);
	printed[length > 0 ? length : 0] = '\0';
	close(fd);
	return code;
}

/* A file size limit stands for a full file system. */
static int write_textfile_without_space(void)
{
	struct rlimit limit, none;
	int code;

	getrlimit(RLIMIT_FSIZE, &limit);
	none = (struct rlimit) { .rlim_max = limit.rlim_max };
	fflush(stdout);
	signal(SIGXFSZ, SIG_IGN);
	setrlimit(RLIMIT_FSIZE, &none);
	code = write_textfile();
	setrlimit(RLIMIT_FSIZE, &limit);
	return code;
}

static void test_configured_groups(void)
{
	static const char *const files[] = { "kv.conf", "a.b.conf", "kv.key", "c.conf.bak",
					     "d\".conf", ".e.conf" };
	static struct observed running = { .stats.group = "kv" };

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		close(creat(files[i], 0600));
	capture();
	prometheus_print_host(&running, 1, ".");
	release();
	tap_ok(strstr(printed,
		      "gauge\npaxos_up{group=\"kv\"} 1\npaxos_up{group=\"a.b\"} 0\n# HELP"),
	       "a configured group that does not run is down, and other files are ignored");
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		unlink(files[i]);
}

static void test_textfile(void)
{
	char directory[] = "/tmp/paxos-test-XXXXXX";

	if (!mkdtemp(directory) || chdir(directory))
		exit(1);
	test_configured_groups();
	tap_ok(!write_textfile() && strstr(printed, "\npaxos_healthy{group=\"kv\"") &&
	       strstr(printed, "\npaxos_up{group=\"b\"} 1\n"), "--textfile writes all groups");
	fake.open_error = -ENOPKG;
	tap_ok(!write_textfile() && !strstr(printed, "\npaxos_healthy") &&
	       strstr(printed, "\npaxos_metrics_timestamp_seconds "),
	       "without the module, the file is replaced");
	fake.open_error = 0;
	write_textfile();
	fake.error = -EIO;
	tap_ok(write_textfile() == EXIT_REFUSED && !strstr(printed, "\npaxos_healthy") &&
	       strstr(printed, "TYPE paxos_up") && strstr(textfile_error, strerror(EIO)),
	       "a failed request replaces the file too");
	fake.error = 0;
	prints(&stats, "kv --textfile paxos.prom", EXIT_USAGE, "combined",
	       "--textfile has no group");
	prints(&stats, "--textfile kv.conf", EXIT_USAGE, ".prom", "--textfile needs its suffix");
	write_textfile();
	tap_ok(write_textfile_without_space() == EXIT_REFUSED && !rmdir(directory) &&
	       strstr(textfile_error, "cannot write paxos.prom"),
	       "a failed write removes the old file and the temporary one");
}

int main(int argc, char **argv)
{
	monitor = monitor_command;
	stats = stats_command;
	setenv("TZ", "UTC", 1);
	fill_groups();
	if (argc > 1 && !strcmp(argv[1], "--metrics"))
		return line_run(&stats, "--prometheus");
	if (argc > 1 && !strcmp(argv[1], "--metrics-of-host")) {
		prometheus_print_host(&(struct observed) { .stats.group = "kv" }, 1, "/absent");
		return line_run(&stats, "--prometheus");
	}
	test_life();
	test_others();
	test_disk();
	test_monitor();
	test_reader_gone();
	test_time_is_over();
	test_stats();
	test_lock_metrics();
	test_textfile();
	return tap_done();
}
