// SPDX-License-Identifier: GPL-2.0
/* The parts of libpaxos-testing that Python does not reach.  Prints TAP. */
#include <errno.h>
#include <libpaxos-testing.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

struct replica {
	struct paxos *paxos;
	uint64_t count;
	bool later;		/* save() continues in a thread */
	int fd;
};

static struct paxos_test *test;
static struct replica replicas[3], *const one = replicas, *const two = replicas + 1;
static const char *title;
static char large[30000];

static void expect_at(int line, const char *text, long actual, long expected)
{
	if (actual == expected)
		return;
	printf("not ok - %s\n# line %d: %s is %ld, not %ld: %s\n", title, line, text, actual,
	       expected, paxos_test_error());
	exit(1);
}

#define expect(actual, expected) expect_at(__LINE__, #actual, actual, expected)

static void apply(void *user, const void *value, size_t length, void *request)
{
	expect(!request || request == user, true);
	expect(paxos_test_check(test), -EDEADLK);
	((struct replica *)user)->count++;
}

static void *finish_save(void *user)
{
	struct replica *replica = user;

	usleep(20000);
	expect(write(replica->fd, &replica->count, 8), 8);
	expect(paxos_saved(replica->paxos, 0), 0);
	return NULL;
}

static int save(void *user, int fd)
{
	struct replica *replica = user;
	pthread_t thread;

	replica->fd = fd;
	if (!replica->later)
		return write(fd, &replica->count, 8) == 8 ? 0 : -EIO;
	expect(pthread_create(&thread, NULL, finish_save, replica) ?: pthread_detach(thread), 0);
	return PAXOS_SAVE_LATER;
}

static int restore(void *user, int fd)
{
	return read(fd, &((struct replica *)user)->count, 8) == 8 ? 0 : -EIO;
}

static int open_replica(struct replica *replica, const char *group, const char *directory)
{
	const struct paxos_options options = {
		.size = sizeof(options),
		.group = group,
		.directory = directory,
		.user = replica,
		.apply = apply,
		.save = save,
		.restore = restore,
	};

	*replica = (struct replica){ 0 };
	return paxos_open(&replica->paxos, &options);
}

static int submit(struct replica *replica)
{
	return paxos_submit(replica->paxos, large, sizeof(large), replica) ?:
	       paxos_wait(replica->paxos);
}

static void failure_in_another_call(void)
{
	expect(paxos_test_unknown(test, 2, true), 0);
	expect(paxos_submit(two->paxos, "", 0, two), 0);
	expect(paxos_test_check(test), 0);
	expect(paxos_wait(two->paxos), -ETIMEDOUT);
	expect(submit(two), 0);
	expect(two->count, 2);
}

static void background_saves(void)
{
	one->later = true;
	expect(paxos_test_stop(test, 2), 0);
	expect(submit(one), 0);
	expect(paxos_test_trim(test) ?: paxos_test_start(test, 2) ?: paxos_test_check(test), 0);
	expect(two->count, 1);
	one->count++;
	expect(paxos_test_check(test), -EILSEQ);
}

static void *submit_many(void *replica)
{
	for (int i = 0; i < 200; i++)
		expect(submit(replica), 0);
	return NULL;
}

static void one_thread_per_replica(void)
{
	pthread_t threads[3];

	for (int i = 0; i < 3; i++)
		expect(pthread_create(&threads[i], NULL, submit_many, &replicas[i]), 0);
	for (int i = 0; i < 3; i++)
		expect(pthread_join(threads[i], NULL), 0);
	expect(paxos_test_check(test), 0);
	expect(one->count, 600);
}

static void other_groups(void)
{
	struct replica extra;
	const char *name = paxos_test_group(test, 1);
	pid_t child;
	int status;

	expect(open_replica(&extra, "sandbox1", NULL), -ENOENT);
	paxos_close(extra.paxos);
	expect(submit(one), 0);
	child = fork();
	if (!child) {
		expect(open_replica(&extra, name, NULL), -ENOENT);
		expect(submit(one), -ECHILD);
		expect(paxos_test_check(test), -ECHILD);
		paxos_test_destroy(test);
		_exit(0);
	}
	expect(waitpid(child, &status, 0) == child && !status, true);
	expect(paxos_test_trim(test), 0);
}

static void failed_handle(void)
{
	paxos_abort(two->paxos, "out of ink");
	expect(submit(one), 0);
	expect(paxos_test_check(test), -ECANCELED);
}

static void run(const char *name, void (*function)(void))
{
	title = name;
	expect(paxos_test_create(&test, 3), 0);
	for (int node = 1; node <= 3; node++)
		expect(open_replica(&replicas[node - 1], paxos_test_group(test, node),
				    paxos_test_directory(test, node)), 0);
	function();
	paxos_test_destroy(test);
	expect(submit(one), -ESHUTDOWN);
	for (int i = 0; i < 3; i++)
		paxos_close(replicas[i].paxos);
	printf("ok - %s\n", name);
}

int main(void)
{
	setlinebuf(stdout);
	run("paxos_wait() reports a failure during another call", failure_in_another_call);
	run("a trim and a check wait for saves in the background", background_saves);
	run("each replica can have its own thread", one_thread_per_replica);
	run("real groups and forked children are refused", other_groups);
	run("a check reports a handle that has failed", failed_handle);
	return 0;
}
