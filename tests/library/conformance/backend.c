// SPDX-License-Identifier: GPL-2.0
/* The rig on the test backend. */
#include <libpaxos-testing.h>

#include "rig.h"

static struct paxos_test *test;

bool rig_create(void)
{
	return !paxos_test_create(&test, NODES);
}

void rig_destroy(void)
{
	paxos_test_destroy(test);
}

const char *rig_group(int node)
{
	return paxos_test_group(test, node);
}

bool rig_stop(int node)
{
	return !paxos_test_stop(test, node);
}

bool rig_start(int node)
{
	return !paxos_test_start(test, node);
}

bool rig_trim(int nodes, uint64_t slot)
{
	(void)nodes;
	(void)slot;
	return !paxos_test_trim(test);
}
