// SPDX-License-Identifier: LGPL-2.1-only
/* The life cycle of the test group, and the faults that a test can cause. */
#include <errno.h>
#include <ftw.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../clock.h"
#include "../journal.h"
#include "backend.h"

#define JOURNAL_BYTES (16 * MIB)	/* the smallest that paxosctl formats */

struct paxos_test *backend;

static __thread char error_text[2 * MACHINE_TEXT_MAX];

int backend_refuse(int error, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(error_text, sizeof(error_text), format, arguments);
	va_end(arguments);
	return error;
}

const char *paxos_test_error(void)
{
	return error_text;
}

static int remove_file(const char *path, const struct stat *status __always_unused,
		       int type __always_unused, struct FTW *walk __always_unused)
{
	remove(path);
	return 0;
}

void backend_remove(const char *path)
{
	nftw(path, remove_file, 8, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}

static void free_test(struct paxos_test *test)
{
	if (test->root && test->depth == fork_depth())
		backend_remove(test->root);
	for (unsigned int i = 0; i < NODES_MAX; i++)
		free(test->node[i].directory);
	free(test->root);
	free(test);
}

/* The kernel accepts no colon in a name, so these never reach a real group. */
static int name_nodes(struct paxos_test *test, unsigned int nodes, unsigned int serial)
{
	const char *parent = secure_getenv("TMPDIR");
	char path[PATH_MAX];

	parent = parent && parent[0] ? parent : "/tmp";
	snprintf(path, sizeof(path), "%s/paxos-test-XXXXXX", parent);
	if (!mkdtemp(path))
		return backend_refuse(-errno, "cannot create a directory in %s: %m", parent);
	test->root = realpath(path, NULL);
	if (!test->root) {
		rmdir(path);
		return backend_refuse(-ENOMEM, "out of memory");
	}
	for (unsigned int i = 0; i < nodes; i++) {
		struct test_node *node = &test->node[i];

		snprintf(node->group, sizeof(node->group), "test:%u:%u", serial, i + 1);
		snprintf(path, sizeof(path), "%s/node%u", test->root, i + 1);
		node->directory = strdup(path);
		if (!node->directory)
			return backend_refuse(-ENOMEM, "out of memory");
	}
	return 0;
}

static int start_model(unsigned int nodes, unsigned int serial)
{
	/* Each group has its own log id, so that it rejects the directories of an earlier one. */
	seed_random(now_us() ^ (uint64_t)getpid() << 40);
	if (!group_create(nodes, JOURNAL_BYTES - JOURNAL_RESERVE - JOURNAL_MARGIN))
		return backend_refuse(-ENOMEM, "out of memory");
	group.latency_us = 0;
	group.sync_odds = 1000;
	group.real_sizes = true;
	for (struct node *node = group.node; is_node(node); node++) {
		node->started_us = 0;
		/* This cuts off the links to an earlier group. */
		node->module = serial;
	}
	return 0;
}

static int create(struct paxos_test **out, unsigned int nodes)
{
	static unsigned int serial;
	struct paxos_test *test;
	int error;

	if (!nodes || nodes > NODES_MAX)
		return backend_refuse(-EINVAL, "a group must have 1 to %d nodes", NODES_MAX);
	if (backend)
		return backend_refuse(-EBUSY,
				      "a process can have one test group at a time: end the other first");
	test = calloc(1, sizeof(*test));
	if (!test)
		return backend_refuse(-ENOMEM, "out of memory");
	test->depth = fork_depth();
	serial++;
	error = name_nodes(test, nodes, serial) ?: start_model(nodes, serial);
	if (error) {
		free_test(test);
		return error;
	}
	backend = test;
	*out = test;
	return 0;
}

int paxos_test_create(struct paxos_test **test, unsigned int nodes)
{
	*test = NULL;
	backend_lock();
	return backend_unlock(create(test, nodes));
}

void paxos_test_destroy(struct paxos_test *test)
{
	backend_lock();
	if (test && test == backend) {
		members_orphan();
		group_destroy();
		backend = NULL;
		free_test(test);
	}
	backend_unlock(0);
}

static int check_test(const struct paxos_test *test)
{
	if (!test || test != backend)
		return backend_refuse(-EBADF, "the test group does not exist");
	if (!backend_usable())
		return backend_refuse(-ECHILD, "the test group belongs to the parent process");
	return 0;
}

static int check_node(const struct paxos_test *test, unsigned int node)
{
	int error = check_test(test);

	if (!error && (!node || node > group.nodes))
		return backend_refuse(-EINVAL, "the group has nodes 1 to %u, and no node %u",
				      group.nodes, node);
	return error;
}

const char *paxos_test_group(struct paxos_test *test, unsigned int node)
{
	backend_lock();
	return backend_unlock(check_node(test, node)) ? NULL : test->node[node - 1].group;
}

const char *paxos_test_directory(struct paxos_test *test, unsigned int node)
{
	backend_lock();
	return backend_unlock(check_node(test, node)) ? NULL : test->node[node - 1].directory;
}

void paxos_test_set_process(struct paxos_test *test, void (*process)(void *user))
{
	backend_lock();
	if (!check_test(test))
		test->process = process;
	backend_unlock(0);
}

int paxos_test_stop(struct paxos_test *test, unsigned int node)
{
	int error;

	backend_lock();
	error = check_node(test, node);
	if (!error)
		node_stop(&group.node[node - 1]);
	return backend_unlock(error);
}

int paxos_test_start(struct paxos_test *test, unsigned int node)
{
	int error;

	backend_lock();
	error = check_node(test, node);
	if (!error)
		node_start(&group.node[node - 1], 0);
	return backend_unlock(error);
}

int paxos_test_unknown(struct paxos_test *test, unsigned int node, bool applied)
{
	int error;

	backend_lock();
	error = check_node(test, node);
	if (!error) {
		test->node[node - 1].unknown = true;
		test->node[node - 1].applied = applied;
	}
	return backend_unlock(error);
}

int backend_settle(const struct paxos_test *test)
{
	int error = check_test(test);

	if (!error && member_running())
		return backend_refuse(-EDEADLK, "a callback must not wait for the test group");
	error = error ?: schedule_settle();
	if (error)
		return error;
	for_each_member()
		if (member->paxos->fatal)
			return backend_refuse(member->paxos->fatal,
					      "the handle on node %u has failed: %s",
					      member->node->id, member->paxos->fatal_text);
	return 0;
}

static bool can_save(const struct member *member)
{
	return member->paxos->directory && node_active(member->node);
}

static int request_snapshots(void)
{
	for_each_member() {
		int error;

		if (!can_save(member) || member->job)
			continue;
		error = real_snapshot(member->paxos, &member->job);
		if (error)
			return backend_refuse(error, "node %u: %s", member->node->id,
					      paxos_error(member->paxos));
		member->job = JOB_SNAPSHOT;
	}
	return 0;
}

/* As "paxosctl trim" does, this overrides the claim of a handle that is closed. */
static int trim_journals(void)
{
	uint64_t saved = UINT64_MAX;

	for_each_member() {
		if (!can_save(member))
			continue;
		if (member->job_error)
			return backend_refuse(member->job_error, "node %u cannot save a snapshot: %s",
					      member->node->id, strerror(-member->job_error));
		saved = smaller(saved, machine_saved(member->paxos));
	}
	if (saved == UINT64_MAX)
		return backend_refuse(-ENOENT,
				      "trimming needs a handle with a directory on a running node");
	for (struct node *node = group.node; is_node(node); node++)
		if (node_active(node))
			node_trim(node, saved);
	for_each_member()
		member->paxos->view.stale = true;
	return 0;
}

int paxos_test_trim(struct paxos_test *test)
{
	backend_lock();
	return backend_unlock(backend_settle(test) ?: request_snapshots() ?: backend_settle(test) ?:
			      trim_journals());
}
