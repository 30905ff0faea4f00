// SPDX-License-Identifier: GPL-2.0
/*
 * Seeded simulation of programs that use libpaxos.  Each seed selects a configuration and a subset
 * of the faults, applies load, ends the faults, and requires the group to recover.
 *
 *	sim [-v] FIRST [LAST]
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "machine/backup.h"
#include "machine/marker.h"
#include "model/host.h"

#define SETTLE_US	(180 * SECOND)
#define IDLE_MEMORY	(512 * KIB)	/* of a handle, apart from unfinished values */

#define PICK(...) ({ \
	const uint64_t choices[] = { __VA_ARGS__ }; \
	choices[between(0, COUNT(choices) - 1)]; \
})

/* What the operator and the service manager know about a host. */
struct machine {
	uint64_t restart_us;	/* of the program */
	uint64_t repair_us;	/* when the node is restarted, and its lag and partition end */
	bool power_fails;	/* when the program dies */
	bool suspect;		/* its memory or its directory may belong to another history */
	bool reopened;		/* after EXDEV */
	struct record copy;	/* of its storage */
	struct host submitter;	/* a second process */
};

static struct {
	struct machine machine[NODES_MAX];
	uint64_t incidents;	/* bit mask */
	uint64_t incident_us;	/* the mean time between two */
	unsigned int load;	/* per mille of the turns */
	size_t value_max;
	bool importing;		/* the state may exist on only one host, so none may be lost */
	bool loading;
	bool small_disks;
	bool submitters;
	bool far;		/* bursts of full entries on a long path widen the window */
	size_t old_requests;	/* these began before the log was last replaced */
	struct bytes foreign;	/* a snapshot of an earlier log */
} sim;

static struct {
	uint64_t outcome[UNKNOWN + 1];
	uint64_t saves, restores, audits, messages, crashes, salvages, imports;
} totals;

static struct machine *machine_of(const struct host *host)
{
	return &sim.machine[host->index];
}

static struct host *any_host(void)
{
	return &world.host[between(0, group.nodes - 1)];
}

static bool is_server(const struct host *host)
{
	return !host->process.node->never_leads;
}

static bool is_usable(const struct host *host)
{
	return host->paxos && !host->error && !host->process.dead;
}

static uint64_t soon(void)
{
	return time_us + between(0, PICK(50 * MS, SECOND, 4 * SECOND, 12 * SECOND));
}

static void stop_program(struct host *host)
{
	struct machine *machine = machine_of(host);

	trace("host %u: stopped%s", host->index, machine->power_fails ? " by a power cut" : "");
	host_close(host);
	totals.crashes++;
	machine->restart_us = soon();
	if (!machine->power_fails)
		return;
	machine->power_fails = false;
	host_close(&machine->submitter);
	machine->repair_us = soon();
	node_stop(host->process.node);
	disk_cut_power(&host->process.disk);
	storage_cut_power(host);
}

static void wipe_directory(struct host *host)
{
	trace("host %u: wiped", host->index);
	host_wipe(host);
	host->process.node->seen = host->process.node->delivered;
	machine_of(host)->suspect = false;
	machine_of(host)->reopened = false;
}

/* Follows the documented procedure for each error that the faults can explain. */
static void handle_error(struct host *host, bool opening)
{
	struct machine *machine = machine_of(host);
	int error = host->error;

	if (error == -EXDEV && machine->suspect) {
		stop_program(host);
		if (machine->reopened)
			wipe_directory(host);
		else
			machine->reopened = true;
	} else if (host->process.injected || (opening && !node_active(host->process.node))) {
		stop_program(host);
	} else {
		fail("host %u failed with %s: %s", host->index, strerror(-error),
		     paxos_error(host->paxos));
	}
	host->error = 0;
}

static void supervise(struct host *host)
{
	struct machine *machine = machine_of(host);
	struct node *node = host->process.node;

	if (host->process.dead)
		stop_program(host);
	else if (host->error)
		handle_error(host, false);
	if (time_us >= machine->repair_us) {
		node_start(node, PICK(0, 20 * MS, SECOND));
		node->side = 0;
		node->lag_us = 0;
		host->process.disk.occupied = 0;
	}
	if (is_server(host) && !host->paxos && time_us >= machine->restart_us && host_open(host))
		handle_error(host, true);
}

static void start_request(struct host *host)
{
	size_t slot = PAXOS_VALUE_MAX - 44;

	if (chance(200))
		host_read(host);
	else if (chance(5))
		host_snapshot(host);
	else if (chance(700))
		host_submit(host, between(VALUE_MIN, PICK(16, 200, 3000)));
	else if (chance(200))
		host_submit(host, smaller(between(slot - 8, slot + 8), sim.value_max));
	else
		host_submit(host, between(VALUE_MIN, chance(100) ? sim.value_max : 8 * KIB));
}

static void request_from_callback(struct host *host)
{
	if (sim.loading && host->pending < 40 && chance(20))
		start_request(host);
}

static void add_load(struct host *host)
{
	if (!is_usable(host) || time_us < host->stalled_us)
		return;
	if (chance(50))
		host_info(host);
	if (!sim.loading || host->pending >= 40 || !chance(sim.load))
		return;
	for (int burst = sim.far && chance(30) ? between(30, 100) : 0; burst; burst--)
		host_submit(host, between(PAXOS_VALUE_MAX / 2, sim.value_max));
	for (int burst = chance(100) ? between(2, 30) : 1; burst; burst--)
		start_request(host);
}

/* What a submitter reads does not tell the host's other process that the log was replaced. */
static void run_submitter(struct host *host)
{
	struct host *submitter = &machine_of(host)->submitter;
	struct node *node = host->process.node;
	bool unnoticed = node->unnoticed;

	if (!submitter->paxos && node_active(node))
		host_open(submitter);
	if (submitter->paxos && sim.loading && submitter->pending < 10 && chance(sim.load / 4))
		host_submit(submitter, between(VALUE_MIN, chance(100) ? sim.value_max : 200));
	host_turn(submitter);
	require(!submitter->paxos || !submitter->error);
	node->unnoticed = unnoticed;
}

/*
 * Whether the directory and the journal of @host together cover everything that is trimmed.  A
 * node without a claim may trim by itself.
 */
static bool holds_everything(struct host *host)
{
	const struct node *node = host->process.node;

	for (struct host *other = world.host; is_host(other); other++)
		if (node->durable < larger(other->saved, other->process.node->trim) ||
		    node->durable < other->process.node->corrupt)
			return false;
	return !host->tampered && !machine_of(host)->suspect && host->saved >= node->trim &&
	       (host->saved || !world.base.count) && !node->corrupt && node->claims;
}

static bool is_expendable(const struct host *host)
{
	for (struct host *other = world.host; is_host(other); other++)
		if (other != host && holds_everything(other))
			return !sim.importing;
	return false;
}

static void kill_program(struct host *host)
{
	if (chance(300))
		stop_program(host);
	else
		host->process.fuse = between(1, PICK(10, 100, 1000));
}

static void cut_power(struct host *host)
{
	machine_of(host)->power_fails = true;
	kill_program(host);
}

static void cut_all_power(struct host *unused)
{
	for (struct host *host = world.host; is_host(host); host++) {
		machine_of(host)->power_fails = true;
		stop_program(host);
	}
}

static void stop_group(struct host *host)
{
	node_stop(host->process.node);
	machine_of(host)->repair_us = soon();
}

static void reload_module(struct host *host)
{
	node_unload(host->process.node);
	machine_of(host)->repair_us = soon();
}

static void partition(struct host *host)
{
	host->process.node->side = between(1, 2);
	machine_of(host)->repair_us = soon();
}

static void lag(struct host *host)
{
	host->process.node->lag_us = soon() - time_us;
	machine_of(host)->repair_us = soon();
}

static void stall(struct host *host)
{
	host->stalled_us = soon();
}

static void slow_apply(struct host *host)
{
	host->apply_us = soon() - time_us;
}

static void fill_disk(struct host *host)
{
	struct disk *disk = &host->process.disk;

	disk->occupied += disk_free(disk) - between(0, smaller(disk_free(disk), 100 * KIB));
	machine_of(host)->repair_us = soon();
}

static void evict_clients(struct host *host)
{
	/* In the kernel this takes 512 slots, so the evicted clients' slots are durable. */
	for (struct host *other = world.host; is_host(other); other++)
		other->process.node->durable = other->process.node->delivered;
	clients_evict(between(1, 20));
}

static void propose_foreign(struct host *host)
{
	unsigned char value[64];

	/* Before the first claim, this value would make the log another application's. */
	if (!node_can_commit(host->process.node) || !host->process.node->claims)
		return;
	for (size_t i = 0; i < sizeof(value); i++)
		value[i] = random_u64();
	if (chance(500))
		memcpy(value, chance(500) ? "PXL1\1\0\0\0" : "PXL1\2\0\0\0", 8);
	group_append(chance(700) ? value : NULL, between(1, sizeof(value)), 0, 0);
}

static void ask_for_snapshots(struct host *host)
{
	unsigned char entry[ENTRY_HEAD_BYTES];

	marker_write(entry, MARKER_SAVE, 0, 10000);
	if (node_can_commit(host->process.node))
		group_append(entry, sizeof(entry), 0, 0);
}

/* The storage and the directory are lost separately, or the storage returns to an older copy. */
static void lose_part(struct host *host)
{
	struct machine *machine = machine_of(host);
	struct record record = host->storage.current;

	trace("host %u: a part of its files is lost", host->index);
	if (chance(300))
		disk_wipe(&host->process.disk);
	else
		storage_set(host, chance(700) ? machine->copy : (struct record) { 0 });
	if (!machine->suspect)
		machine->copy = record;
	host->saved = 0;
}

static void lose_directory(struct host *host)
{
	if (!is_expendable(host))
		return;
	stop_program(host);
	if (host->storage.enabled && chance(700))
		lose_part(host);
	else
		wipe_directory(host);
}

static void replace_host(struct host *host)
{
	if (!is_expendable(host))
		return;
	stop_group(host);
	stop_program(host);
	node_replace(host->process.node);
	if (chance(800))
		wipe_directory(host);
}

static void damage_file(struct host *host)
{
	struct disk *disk = &host->process.disk;
	struct bytes file;
	char name[64];

	if (!is_expendable(host))
		return;
	stop_program(host);
	if (!disk_find(disk, "checkpoint", name) &&
	    !disk_find(disk, chance(500) ? "snapshot" : "tail", name))
		return;
	trace("host %u: %s is damaged", host->index, name);
	file = disk_read(disk, name);
	if (file.size && chance(700))
		file.data[between(0, smaller(file.size - 1, PICK(100, UINT32_MAX)))] ^= 0x10;
	else
		file.size = between(0, file.size);
	disk_write(disk, name, file);
	free(file.data);
	host->saved = 0;
}

static void corrupt_slot(struct host *host)
{
	struct node *node = host->process.node;

	if (is_expendable(host) && !node->corrupt && node->trim < node->durable) {
		uint64_t slot = between(node->trim + 1, node->durable);

		for (struct host *other = world.host; is_host(other); other++)
			if (other != host && holds_everything(other) &&
			    other->process.node->durable >= slot)
				node->corrupt = slot;
	}
}

static void plant_foreign_snapshot(struct host *host)
{
	if (!sim.foreign.data || !is_expendable(host))
		return;
	stop_program(host);
	disk_write(&host->process.disk, "snapshot", sim.foreign);
	machine_of(host)->suspect = true;
	host->saved = 0;
}

static void restart_on_new_log(void)
{
	sim.old_requests = world.requests;
	for (struct host *host = world.host; is_host(host); host++) {
		machine_of(host)->suspect |= host->process.node->seen > group.chosen ||
					     !group.lineage.ancestors;
		machine_of(host)->reopened = false;
		machine_of(host)->copy = (struct record) { 0 };
		machine_of(host)->repair_us = soon();
		if (!host->process.node->delivered)
			host->saved = 0;
	}
}

static void salvage_group(struct host *host)
{
	const struct node *node = host->process.node;

	if (sim.importing || machine_of(host)->suspect || host->saved < node->trim ||
	    node->seen > node->delivered || !node->delivered || node->corrupt ||
	    (world.base.count && !host->saved) || (group.retain && !node->claims) ||
	    group.lineage.ancestors == PAXOS_ANCESTORS_MAX)
		return;
	trace("salvage from host %u through slot %lu", host->index, node->delivered);
	totals.salvages++;
	world_salvage(host);
	restart_on_new_log();
}

static const struct {
	const char *name;
	void (*run)(struct host *host);
} incidents[] = {
#define INCIDENT(name) { #name, name }
	INCIDENT(kill_program), INCIDENT(cut_power), INCIDENT(cut_all_power),
	INCIDENT(stop_group), INCIDENT(reload_module), INCIDENT(partition), INCIDENT(lag),
	INCIDENT(stall), INCIDENT(evict_clients), INCIDENT(propose_foreign),
	INCIDENT(lose_directory), INCIDENT(replace_host), INCIDENT(damage_file),
	INCIDENT(plant_foreign_snapshot), INCIDENT(corrupt_slot), INCIDENT(salvage_group),
	INCIDENT(fill_disk), INCIDENT(slow_apply), INCIDENT(ask_for_snapshots),
};

static void step(void)
{
	uint64_t us = between(MS, 20 * MS), which = between(0, COUNT(incidents) - 1);

	if (sim.incidents >> which & 1 && between(0, sim.incident_us) < us) {
		struct host *host = any_host();

		trace("host %u: %s", host->index, incidents[which].name);
		incidents[which].run(host);
	}
	for (struct host *host = world.host; is_host(host); host++) {
		supervise(host);
		add_load(host);
		if (sim.submitters)
			run_submitter(host);
	}
	world_step(us);
}

static unsigned int maybe(unsigned int most)
{
	return chance(300) ? between(1, most) : 0;
}

/* The bytes of long values that may be unfinished, which are part of the state. */
static size_t unfinished_bytes(void)
{
	size_t bytes = 0;

	for (size_t i = 0; i < world.requests; i++)
		if (!world.request[i]->applied && world.request[i]->length > PAXOS_VALUE_MAX / 2)
			bytes += world.request[i]->length;
	return bytes;
}

/* The manual asks for four times the state.  The rest is for files that are set aside. */
static void size_disks(size_t state)
{
	for (struct host *host = world.host; sim.small_disks && is_host(host); host++)
		host->process.disk.capacity = larger(host->process.disk.capacity,
						     7 * (state + KIB));
}

static void begin_faults(void)
{
	unsigned int memory = maybe(5), files = maybe(30);

	sim.incidents = chance(300) ? UINT64_MAX : random_u64();
	sim.incident_us = PICK(200 * MS, SECOND, 3 * SECOND);
	group.faults = (struct group_faults) {
		.slow = maybe(300),
		.shuffle = sim.far ? maybe(1000) : 0,
		.lose_result = maybe(200),
		.lose_notice = maybe(500),
		.refuse = maybe(50),
		.lose_message = maybe(300),
		.repeat_message = maybe(300),
		.corrupt_message = maybe(50),
	};
	for (struct host *host = world.host; is_host(host); host++) {
		host->process.fail_memory = memory;
		host->process.fail_files = files;
		host->block_us = maybe(3000) * MS;
		host->fail_save = maybe(500);
		host->fail_restore = maybe(700);
		host->restore_crashes = chance(300);
	}
}

static void end_faults(void)
{
	trace("the faults end");
	sim.incidents = 0;
	sim.loading = false;
	size_disks(world.ballast + unfinished_bytes() + larger(sim.value_max, group.capacity / 4));
	group.faults = (struct group_faults) { 0 };
	for (struct host *host = world.host; is_host(host); host++) {
		host->process.fail_memory = 0;
		host->process.fail_files = 0;
		host->process.fuse = 0;
		host->block_us = 0;
		host->apply_us = 0;
		host->fail_save = 0;
		host->fail_restore = 0;
		host->stalled_us = 0;
		machine_of(host)->repair_us = 0;
		machine_of(host)->restart_us = 0;
	}
}

static bool is_current(struct host *host)
{
	struct paxos_info info;

	if (machine_of(host)->submitter.pending)
		return false;
	if (!is_server(host))
		return !node_refuses_values(host->process.node);
	if (!is_usable(host) || host->pending || host->process.node->unnoticed ||
	    node_refuses_values(host->process.node))
		return false;
	info = host_info(host);
	return info.ready && info.applied == group.chosen;
}

static void await_all(void)
{
	uint64_t end_us = time_us + SETTLE_US;

	for (struct host *host = world.host; is_host(host); host++)
		while (!is_current(host)) {
			const struct node *node = host->process.node;

			if (time_us > end_us)
				fail("host %u is stuck at slot %lu of %lu; node %lu..%lu; %u pending: %s",
				     host->index, host->paxos ? host_info(host).applied : 0,
				     group.chosen, node->trim, node->delivered, host->pending,
				     host->paxos ? host_info(host).reason : "not running");
			for (int i = 0; i < 5; i++)
				step();
		}
}

static void expect_success(struct request *request)
{
	uint64_t end_us = time_us + SETTLE_US;

	while (request->outcome == PENDING && time_us < end_us)
		step();
	if (request->outcome != SUCCEEDED)
		fail("host %u: without faults, request %lu of kind %d ended with: %s",
		     request->host->index, request->number, request->kind,
		     request->error ? strerror(-request->error) : "nothing");
}

static void check_memory(void)
{
	size_t limit = IDLE_MEMORY + unfinished_bytes();

	for (struct host *host = world.host; is_host(host); host++)
		if (host->process.memory > limit)
			fail("host %u is idle, and holds %zu bytes", host->index,
			     host->process.memory);
}

static void run_for(uint64_t us)
{
	for (uint64_t end_us = time_us + us; time_us < end_us;) {
		step();
		world_step(80 * MS);
	}
}

static void recover(void)
{
	end_faults();
	await_all();
	/* Delayed requests and the library's backoff can outlast the faults. */
	run_for(15 * SECOND);
	await_all();
	for (struct host *host = world.host; is_host(host) && is_server(host); host++) {
		expect_success(host_submit(host, between(VALUE_MIN, group.capacity / 4)));
		/* A host that falls behind its peers' trims reports unknown outcomes. */
		run_for(2 * SECOND);
	}
	for (struct host *host = world.host; is_host(host) && is_server(host); host++) {
		expect_success(host_read(host));
		machine_of(host)->suspect = false;
	}
	await_all();
	for (struct host *host = world.host; is_host(host) && is_server(host); host++)
		require(host->state.hash == history_end().hash);
	for (size_t i = sim.old_requests; i < world.requests; i++)
		if (world.request[i]->kind == SUBMIT && world.request[i]->outcome == SUCCEEDED &&
		    !world.request[i]->applied)
			fail("value %zu succeeded, but was not applied", i);
	check_memory();
}

static void run_with_faults(uint64_t us)
{
	begin_faults();
	sim.loading = true;
	for (uint64_t end_us = time_us + us; time_us < end_us;)
		step();
	recover();
}

/* Imports again whenever an attempt seems to have failed, as an operator would. */
static void import_everywhere(struct bytes backup)
{
	uint64_t faults_end_us = time_us + between(0, 20 * SECOND), next_us = 0;
	struct request *request = NULL;
	unsigned int restored = 0;

	while (restored < group.nodes) {
		struct host *host = any_host();

		if (sim.incidents && time_us >= faults_end_us)
			end_faults();
		if (time_us > faults_end_us + SETTLE_US)
			fail("the import has reached only %u hosts", restored);
		if (time_us >= next_us && is_usable(host) && !host->state.count &&
		    (!request || request->outcome != PENDING)) {
			request = host_import(host, backup);
			next_us = time_us + 5 * SECOND;
		} else if (sim.incidents && request && request->outcome == PENDING && chance(50)) {
			stop_program(request->host);
			wipe_directory(request->host);
		}
		step();
		restored = 0;
		for (struct host *other = world.host; is_host(other); other++)
			restored += !is_server(other) ||
				    (is_usable(other) && !other->diverged && other->state.count);
	}
}

/* Adds the rest of the log to @snapshot, as "paxosctl backup" does. */
static struct bytes write_backup(struct bytes snapshot)
{
	static unsigned char buffer[SNAP_BUFFER_BYTES];
	struct backup_writer writer = {
		.from = { .fd = memfd_create("from", 0), .tail = -1, .buffer = buffer },
		.to = { .fd = memfd_create("to", 0), .tail = -1, .buffer = buffer },
	};
	struct bytes backup;
	int result;

	require(write(writer.from.fd, snapshot.data, snapshot.size) == snapshot.size);
	require(!snap_read_header(&writer.from.header, writer.from.fd));
	while ((result = backup_read(&writer, UINT64_MAX)))
		require(result == SNAP_MORE);
	for (uint64_t slot = writer.last + 1; slot <= group.chosen; slot++)
		require(!backup_add(&writer, slot, group.log[slot].value, group.log[slot].size));
	while ((result = backup_finish(&writer)))
		require(result == SNAP_MORE);
	backup = read_all(writer.to.fd);
	backup_close(&writer);
	close(writer.from.fd);
	close(writer.to.fd);
	return backup;
}

static void move_to_new_group(void)
{
	struct host *source = any_host();
	struct bytes backup;
	struct state state;

	source -= !is_server(source);
	expect_success(host_snapshot(source));
	sim.foreign = disk_read(&source->process.disk, "snapshot");
	sim.loading = true;
	run_for(PICK(0, SECOND, 5 * SECOND));
	recover();
	state = history_end();
	backup = write_backup(sim.foreign);
	size_disks(backup.size);
	trace("a new group");
	totals.imports++;
	world_format();
	restart_on_new_log();
	for (struct host *host = world.host; is_host(host); host++)
		machine_of(host)->reopened = true;
	while (time_us < sim.machine[0].repair_us)
		step();
	await_all();
	sim.importing = true;
	begin_faults();
	sim.incidents |= 1;
	import_everywhere(backup);
	recover();
	require(history_has(&state));
	free(backup.data);
	sim.importing = false;
}

static void add_totals(void)
{
	for (size_t i = 0; i < world.requests; i++)
		totals.outcome[world.request[i]->outcome]++;
	for (struct host *host = world.host; is_host(host); host++) {
		totals.saves += host->saves;
		totals.restores += host->restores;
	}
	totals.audits += world.audits;
	totals.messages += group.messages;
}

static void simulate(uint64_t seed)
{
	snprintf(test_name, sizeof(test_name), "seed %lu", seed);
	seed_random(~seed);
	world_create(seed, PICK(1, 3, 3, 3, 3, 3, 5), PICK(128 * KIB, 256 * KIB, MIB));
	memset(&sim, 0, sizeof(sim));
	sim.load = PICK(20, 50, 150);
	sim.value_max = PICK(2 * KIB, 40 * KIB, 100 * KIB, 400 * KIB);
	group.latency_us = PICK(0, MS, 10 * MS, 40 * MS);
	sim.far = seed % 10 == 1;
	if (sim.far) {
		sim.value_max = 40 * KIB;
		group.latency_us = 40 * MS;
		group.capacity = 4 * MIB;
	}
	group.superblock_us = PICK(0, 5 * MS, 200 * MS);
	group.retain = PICK(0, 0, 0, 20);
	world.ballast = PICK(0, KIB, 100 * KIB, 400 * KIB);
	world.audit = 200;
	sim.small_disks = chance(400);
	sim.submitters = chance(400);
	size_disks(world.ballast + sim.value_max);
	/* The servers come first. */
	group.node[group.nodes - 1].never_leads = group.nodes > 1 && chance(200);
	for (struct host *host = world.host; is_host(host); host++) {
		machine_of(host)->submitter = (struct host) {
			.process.node = host->process.node,
			.index = host->index,
			.submits_only = true,
			.polls = chance(500),
		};
		host->process.disk.quota = chance(300);
		host->polls = chance(500);
		host->timeout_ms = PICK(0, 3000, 30000);
		host->defer_save = PICK(0, 500, 1000);
		host->save_us = PICK(10 * MS, SECOND);
		host->on_callback = request_from_callback;
		host->storage.enabled = seed % 3 == 0 && chance(800);
		host->storage.clears = host->storage.enabled && seed % 2;
		host->storage.paths = seed % 3 == 0 && chance(500);
		host->digests = seed % 3 == 0 && seed % 4;
		host->flags = host->digests && host->storage.enabled ? PAXOS_VERIFY_STORAGE : 0;
	}
	run_with_faults(between(5 * SECOND, 30 * SECOND));
	if (chance(250)) {
		move_to_new_group();
		run_with_faults(between(SECOND, 15 * SECOND));
	}
	add_totals();
	free(sim.foreign.data);
	for (struct host *host = world.host; is_host(host); host++)
		host_close(&machine_of(host)->submitter);
	world_destroy();
}

int main(int count, char **arguments)
{
	uint64_t first, last;

	tracing = count > 1 && !strcmp(arguments[1], "-v");
	arguments += tracing;
	count -= tracing;
	if (count < 2 || count > 3) {
		fprintf(stderr, "usage: sim [-v] FIRST [LAST]\n");
		return 2;
	}
	first = strtoull(arguments[1], NULL, 10);
	last = strtoull(arguments[count - 1], NULL, 10);
	for (uint64_t seed = first; seed <= last; seed++)
		simulate(seed);
	printf("ok - seeds %lu to %lu\n", first, last);
	printf("# requests: %lu succeeded, %lu refused, %lu unknown\n", totals.outcome[SUCCEEDED],
	       totals.outcome[REFUSED], totals.outcome[UNKNOWN]);
	printf("# %lu saves, %lu restores, %lu audits, %lu messages\n", totals.saves,
	       totals.restores, totals.audits, totals.messages);
	printf("# %lu crashes, %lu salvages, %lu imports\n", totals.crashes, totals.salvages,
	       totals.imports);
	return 0;
}
