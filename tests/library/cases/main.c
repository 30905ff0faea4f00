// SPDX-License-Identifier: GPL-2.0
/*
 *	cases [-v] [TEXT]	run the tests whose names contain TEXT, and print TAP
 */
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cases.h"

struct test {
	const char *name;
	void (*run)(void);
};

struct host *const a = &world.host[0], *const b = &world.host[1], *const c = &world.host[2];

static struct test tests[300];
static unsigned int test_count;

void add_case(const char *name, void (*run)(void))
{
	require(test_count < COUNT(tests));
	tests[test_count++] = (struct test) { name, run };
}

void expect_at(const char *file, int line, const char *text, long actual, long expected)
{
	if (actual != expected)
		fail("%s:%d: %s is %ld, not %ld", file, line, text, actual, expected);
}

void stuck(const char *file, int line, const char *condition)
{
	for (struct host *host = world.host; is_host(host); host++)
		if (host->paxos)
			printf("# host %u: slot %lu of %lu, error %d: %s\n", host->index,
			       host_info(host).applied, group.chosen, host->error,
			       host_info(host).reason);
	fail("%s:%d: timed out waiting for %s", file, line, condition);
}

void catch_up(struct host *host)
{
	await(host_info(host).ready && host_info(host).applied == group.chosen);
}

void start(struct host *host)
{
	node_start(node_of(host), 0);
	expect(host_open(host), 0);
	catch_up(host);
}

void start_all(void)
{
	for (struct host *host = world.host; is_host(host); host++)
		start(host);
}

int finish(struct request *request)
{
	await(request->outcome != PENDING);
	return request->error;
}

void write_bytes_through(struct host *host, size_t bytes)
{
	for (size_t written = 0; written < bytes; written += 8 * KIB)
		expect(finish(host_submit(host, 8 * KIB)), 0);
}

void make_blank(struct host *host)
{
	host_close(host);
	host_wipe(host);
	node_stop(node_of(host));
	node_replace(node_of(host));
}

struct bytes take_backup(struct host *host)
{
	expect(finish(host_snapshot(host)), 0);
	return disk_read(&host->process.disk, "snapshot");
}

void start_new_group(void)
{
	for (struct host *host = world.host; is_host(host); host++)
		make_blank(host);
	world_format();
	for (struct host *host = world.host; is_host(host); host++)
		node_start(node_of(host), 0);
	start_all();
}

bool reason_has(struct host *host, const char *text)
{
	struct paxos_info info = host_info(host);

	return strstr(info.reason, text);
}

static bool passes(const struct test *test)
{
	int status;
	pid_t child;

	snprintf(test_name, sizeof(test_name), "%s", test->name);
	fflush(stdout);
	child = fork();
	if (!child) {
		world_create(1, 3, CAPACITY);
		test->run();
		world_destroy();
		exit(0);
	}
	require(child > 0 && waitpid(child, &status, 0) == child);
	if (!WIFEXITED(status) || WEXITSTATUS(status) != FAILED)
		printf("%s - %s\n", status ? "not ok" : "ok", test->name);
	return !status;
}

int main(int count, char **arguments)
{
	const char *text;
	bool failed = false;

	tracing = count > 1 && !strcmp(arguments[1], "-v");
	text = arguments[1 + tracing] ?: "";
	for (unsigned int i = 0; i < test_count; i++)
		if (strstr(tests[i].name, text))
			failed |= !passes(&tests[i]);
	return failed;
}
