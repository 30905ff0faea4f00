// SPDX-License-Identifier: GPL-2.0
/* A forked child.  It has a copy of the model, but shares the files and descriptors. */
#include <sys/wait.h>
#include <unistd.h>

#include "cases.h"

static void await_child(pid_t child)
{
	int status;

	require(child > 0 && waitpid(child, &status, 0) == child && !status);
}

CASE(a_forked_child_is_refused_but_can_open_its_own_handle)
{
	struct paxos_info info = { .size = sizeof(info) };
	struct paxos *paxos;
	pid_t child;
	int fd;

	start_all();
	paxos = enter(a);
	fd = paxos_fd(paxos);
	child = fork();
	if (!child) {
		struct paxos_options options = { .size = sizeof(options), .group = GROUP_NAME };

		/* It is no longer the parent's epoll instance, and it is readable. */
		expect(read(fd, &(uint64_t) { 0 }, sizeof(uint64_t)), sizeof(uint64_t));
		expect(paxos_submit(paxos, "x", 1, NULL), -ECHILD);
		require(strstr(paxos_error(paxos), "parent"));
		expect(paxos_read(paxos, NULL), -ECHILD);
		expect(paxos_snapshot(paxos, NULL), -ECHILD);
		expect(paxos_import(paxos, 0, NULL), -ECHILD);
		expect(paxos_info(paxos, &info), -ECHILD);
		expect(paxos_process(paxos, 0), -ECHILD);
		expect(paxos_wait(paxos), -ECHILD);
		expect(paxos_fd(paxos), -ECHILD);
		expect(paxos_saved(paxos, 0), -ECHILD);
		group.on_wait = NULL;
		expect(paxos_open(&paxos, &options), 0);
		expect(paxos_submit(paxos, "x", 1, NULL) ?: paxos_wait(paxos), 0);
		_exit(0);
	}
	await_child(child);
	expect(finish(host_submit(a, 100)), 0);
}

CASE(a_forked_child_can_close_the_handle_and_save_the_state)
{
	struct request *request;
	pid_t child;

	start_all();
	expect(finish(host_submit(a, 100)), 0);
	a->defer_save = 1000;
	a->save_us = SECOND;
	request = host_snapshot(a);
	await(a->saving);
	child = fork();
	if (!child) {
		paxos_abort(enter(a), "child");
		paxos_close(a->paxos);
		_exit(write(a->save_fd, &a->save_state, sizeof(a->save_state)) < 0);
	}
	await_child(child);
	a->saving = false;
	expect(paxos_saved(enter(a), 0), 0);
	expect(finish(request), 0);
}

CASE(a_forked_child_does_not_keep_the_lock)
{
	int started[2], ending[2];
	pid_t child;
	char byte;

	start_all();
	require(!pipe(started) && !pipe(ending));
	child = fork();
	if (!child)
		_exit(write(started[1], "x", 1) != 1 || read(ending[0], &byte, 1) != 1);
	require(read(started[0], &byte, 1) == 1);
	host_close(a);
	host_open(a);
	require(write(ending[1], "x", 1) == 1);
	await_child(child);
	expect(a->error, 0);
}
