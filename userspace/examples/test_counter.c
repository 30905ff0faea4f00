// SPDX-License-Identifier: LGPL-2.1-only
/* Tests a counter on a simulated group.  Link it with libpaxos-testing instead of libpaxos. */
#undef NDEBUG
#include <assert.h>
#include <errno.h>
#include <libpaxos-testing.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

/* The program under test.  Its state is not global, because a test has several replicas. */
struct counter {
	struct paxos *paxos;
	long long count;
};

static void apply(void *user, const void *value, size_t length, void *request)
{
	((struct counter *)user)->count++;
}

/* A mistake: each host reads another time. */
static void apply_with_clock(void *user, const void *value, size_t length, void *request)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	((struct counter *)user)->count = now.tv_nsec;
}

static int save(void *user, int fd)
{
	return dprintf(fd, "%lld\n", ((struct counter *)user)->count) < 0 ? -errno : 0;
}

static int restore(void *user, int fd)
{
	long long *count = &((struct counter *)user)->count;
	char text[32] = "";

	return read(fd, text, sizeof(text) - 1) > 0 && sscanf(text, "%lld", count) == 1 ? 0 : -EIO;
}

static int increment(struct counter *counter)
{
	int error = paxos_submit(counter->paxos, "+1", 2, NULL);

	return error ? error : paxos_wait(counter->paxos);
}

/* The tests. */
static struct paxos_test *test;
static struct counter counters[3];
static struct paxos_options options = { .size = sizeof(options), .save = save, .restore = restore };

static void set_up(void)
{
	assert(!paxos_test_create(&test, 3));
	for (int node = 1; node <= 3; node++) {
		counters[node - 1].count = 0;
		options.user = &counters[node - 1];
		options.group = paxos_test_group(test, node);
		options.directory = paxos_test_directory(test, node);
		assert(!paxos_open(&counters[node - 1].paxos, &options));
	}
}

static void tear_down(void)
{
	for (int i = 0; i < 3; i++)
		paxos_close(counters[i].paxos);
	paxos_test_destroy(test);
}

static void test_a_host_that_was_down_restores(void)
{
	assert(!paxos_test_stop(test, 3));
	assert(!increment(&counters[0]));
	assert(!paxos_test_trim(test));
	assert(!paxos_test_start(test, 3));
	assert(!paxos_test_check(test));
	assert(counters[2].count == 1);
}

static void test_a_retry_can_count_twice(void)
{
	assert(!paxos_test_unknown(test, 1, true));
	assert(increment(&counters[0]) == -ETIMEDOUT);
	assert(!increment(&counters[0]));
	assert(counters[0].count == 2);
}

static void test_reading_the_clock_is_caught(void)
{
	assert(!increment(&counters[0]));
	assert(paxos_test_check(test) == -EILSEQ);
	printf("caught: %s\n", paxos_test_error());
}

static void run(void (*function)(void))
{
	set_up();
	function();
	tear_down();
}

int main(void)
{
	options.apply = apply;
	run(test_a_host_that_was_down_restores);
	run(test_a_retry_can_count_twice);
	options.apply = apply_with_clock;
	run(test_reading_the_clock_is_caught);
	puts("OK");
	return 0;
}
