// SPDX-License-Identifier: GPL-2.0
/* The group together with its programs. */
#include <stdio.h>
#include <stdlib.h>

#include "host.h"

#define AUDIT_TURNS	200
#define TIME_MAX_US	(3000 * SECOND)	/* tests begin at 1000 s */

/*
 * The library is about to give up the log through @slot.  If the power failed now, a program with
 * no peers and no such log must be able to recover that state from the directory.
 */
static void audit_directory(struct node *node, uint64_t slot)
{
	struct host *host = &world.host[node - group.node], *auditor = &world.host[group.nodes];
	struct node *isolated = auditor->process.node;
	struct group_faults faults = group.faults;
	uint64_t now = time_us, retain = group.retain;
	int turns = 0;

	if (host == auditor)
		return;
	host->saved = larger(host->saved, slot);
	if (host->tampered || !chance(world.audit))
		return;
	trace("host %u: audit through slot %lu", host->index, slot);
	world.audits++;
	group.faults = (struct group_faults) { 0 };
	group.retain = 0;
	disk_copy_durable(&host->process.disk, &auditor->process.disk);
	/* The count of crashes would only make the auditor wait for peers first. */
	disk_write(&auditor->process.disk, "restoring", (struct bytes) { 0 });
	auditor->storage.enabled = host->storage.enabled;
	storage_set(auditor, host->storage.synced);
	*isolated = (struct node) {
		.id = node->id,
		.running = true,
		.side = -1,
		.generation = 1,
		.trim = group.chosen,
		.freed = group.chosen,
		.durable = group.chosen,
		.delivered = group.chosen,
		.knows_log = true,
	};
	require(!host_open(auditor));
	while (host_info(auditor).applied < slot) {
		if (++turns == AUDIT_TURNS || auditor->error)
			fail("host %u releases slot %lu, but its durable state ends at %lu: %s",
			     host->index, slot, host_info(auditor).applied,
			     host_info(auditor).reason);
		time_us += 10 * MS;
		host_turn(auditor);
	}
	host_close(auditor);
	requests_stop(isolated);
	time_us = now;
	group.faults = faults;
	group.retain = retain;
	enter(host);
}

static void run_hosts(void)
{
	if (time_us > TIME_MAX_US)
		fail("a call does not return");
	for (struct host *host = world.host; is_host(host); host++)
		host_turn(host);
}

void world_step(uint64_t us)
{
	group_advance(us);
	run_hosts();
}

void world_run(uint64_t us)
{
	for (uint64_t end_us = time_us + us; time_us < end_us;)
		world_step(5 * MS);
}

static void cut_history(uint64_t slot)
{
	for (struct host *host = world.host; is_host(host); host++) {
		struct node *node = host->process.node;

		node->common = node->unnoticed ? smaller(node->common, slot) : slot;
		node->unnoticed = true;
		host->first_end = 0;
	}
	history_truncate(slot);
}

void world_salvage(struct host *source)
{
	group_salvage(source->process.node);
	cut_history(group.chosen);
}

void world_format(void)
{
	group_format();
	cut_history(0);
}

void world_create(uint64_t seed, unsigned int nodes, uint64_t capacity)
{
	seed_random(seed);
	group_create(nodes, capacity);
	group.on_release = audit_directory;
	group.on_wait = run_hosts;
	world = (struct world) { .audit = 1000 };
	for (unsigned int i = 0; i <= nodes; i++) {
		char name[16];

		snprintf(name, sizeof(name), "host%u", i);
		scratch_path(world.host[i].process.disk.path, name);
		world.host[i].index = i;
		world.host[i].process.node = &group.node[i];
	}
}

void world_destroy(void)
{
	for (unsigned int i = 0; i <= group.nodes; i++) {
		host_close(&world.host[i]);
		host_wipe(&world.host[i]);
	}
	while (world.requests)
		free(world.request[--world.requests]);
	free(world.request);
	free(world.history);
	group_destroy();
}
