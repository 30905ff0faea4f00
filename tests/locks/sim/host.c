// SPDX-License-Identifier: GPL-2.0
/*
 * Runs the machine on one node, as kmod/lock/space.c does.  Keep the two in step.  Each work item
 * starts after a random delay.  A crash of the node is a power cut, which ends all its processes.
 */
#include "locks.h"

#define IDLE_TICK_US		SECOND_US
#define STALL_US		(3 * SECOND_US)
#define BARRIER_RETRY_MS	100
#define SHORT_INTERVAL		12	/* slots */

/* Exact for real times since the clock last stopped or started. */
u64 host_clock_ms(const struct host *host, u64 at_us)
{
	s64 passed_us = host->frozen ? 0 : at_us - host->clock_set_us;

	return (host->clock_us + passed_us * host->clock_permille / 1000) / 1000;
}

u64 host_now_ms(const struct host *host)
{
	return host_clock_ms(host, host->sim->now_us);
}

static void schedule(struct host *host, enum work work, u64 in_us)
{
	host->due_us[work] = port_min(host->due_us[work], host->sim->now_us + in_us);
}

static void kick(struct host *host, enum work work)
{
	struct sim *sim = host->sim;

	if (work != WORK_STEP && host->due_us[work] != NEVER)
		return;
	schedule(host, work, sim_chance(sim, drivers.stall_ppm) ? sim_below(sim, STALL_US) :
								  sim_scaled(sim, 10, 2000));
}

static bool would_collect(const struct host *host, struct lock_claim *claim)
{
	return claim->turn.offered && host->sim->now_us >= holder_of(claim)->continues_us;
}

static void update(struct host *host)
{
	struct lock_claim *claim;

	for (claim = host->machine.claims; claim; claim = claim->next) {
		holder_update(holder_of(claim));
		if (would_collect(host, claim))
			kick(host, WORK_COLLECT);
	}
}

/* The waiting processes were woken, and ask for their states. */
static void collect(struct host *host)
{
	struct lock_claim *claim;

	for (claim = host->machine.claims; claim; claim = claim->next) {
		if (!would_collect(host, claim))
			continue;
		lock_counts[COUNT_ASIDE] += claim->turn.aside;
		lock_collect(&host->machine, claim, host_now_ms(host));
	}
	update(host);
}

/* ---- calls into the replica ---- */

static u64 timeout_us(const struct host *host)
{
	return 1000ull * port_max(host->node->election_ms, (u32)LOCK_RETRY_MS);
}

static void submit(struct host *host, u64 call, u64 in_us)
{
	sim_push(host->sim, in_us, HAPPENS_GIVE_UP, host->node->index, call);
	node_take_call(host->node, call);
}

static bool is_answered(const struct host *host, u64 call)
{
	return call && model_call_at(host->sim, call)->state != CALL_PENDING;
}

static void start_barrier(struct host *host, u32 limit_ms, u64 now)
{
	host->barrier_retry = now + BARRIER_RETRY_MS;
	if (!node_has_room(host->node, CALL_BARRIER))
		return;
	host->barrier_began = now;
	host->barrier = model_call(host->node, CALL_BARRIER, 0);
	/* Leases rely on this: the answer covers all that any node has delivered. */
	model_call_at(host->sim, host->barrier)->slot = host->sim->model.top;
	submit(host, host->barrier, port_max(timeout_us(host), 1000ull * limit_ms));
}

static void barrier_done(struct host *host)
{
	const struct call *call = model_call_at(host->sim, host->barrier);

	host->barrier = 0;
	if (call->state != CALL_CHOSEN)
		return;
	host->barrier_retry = 0;
	lock_barrier_done(&host->machine, host->barrier_began, call->answer, host_now_ms(host));
	update(host);
	kick(host, WORK_STEP);
}

/* ---- the log ---- */

static int apply_command(void *ctx, const struct paxos_update *command)
{
	struct host *host = ctx;

	lock_apply(&host->machine, command, host_now_ms(host));
	update(host);
	check_table(host);
	return 0;
}

static int save_table(void *ctx, void *buffer, u64 slot)
{
	struct host *host = ctx;

	return cluster.no_saves ? -EAGAIN : lock_save(&host->machine, buffer, slot);
}

static int restore_table(void *ctx, const void *buffer, size_t length)
{
	struct host *host = ctx;

	lock_counts[COUNT_RESTORES]++;
	lock_restore(&host->machine, buffer, host_now_ms(host));
	update(host);
	check_table(host);
	return 0;
}

static void log_changed(void *ctx, const struct paxos_machine_info *info)
{
	struct host *host = ctx;

	lock_follow(&host->machine, info, host_now_ms(host));
	update(host);
	check_table(host);
	kick(host, WORK_STEP);
}

static const struct paxos_machine_ops log_ops = {
	.name = "locks", .state_max = LOCK_ENTRY_SIZE(LOCK_REQUESTS), .parse = lock_entry_parse,
	.apply = apply_command, .save = save_table, .restore = restore_table,
	.changed = log_changed,
};

/* ---- the step ---- */

static void look(const struct host *host, struct paxos_view *status, struct lock_view *view)
{
	u16 lowest = UINT16_MAX;
	u32 i;

	paxos_replica_view(host->node->replica, status);
	for (i = 0; i < status->peers; i++) {
		const struct paxos_peer_view *peer = &status->peer[i];

		if (!peer->node || !peer->member || !peer->up || peer->one_way ||
		    peer->health == PAXOS_HEALTH_FORGOTTEN)
			continue;
		view->up[view->up_count++] = peer->node;
		lowest = port_min(lowest, peer->node);
	}
	view->leads = status->state == PAXOS_STATE_OK &&
		      (status->leader ?: lowest) == host->node->id;
}

static void reap(struct host *host)
{
	struct lock_claim *claim, *next;

	for (claim = host->machine.claims; claim; claim = next) {
		next = claim->next;
		if (!holder_is_over(holder_of(claim)))
			continue;
		holder_retire(holder_of(claim));
		lock_remove(&host->machine, claim);
		free(holder_of(claim));
	}
}

/* The next step is at the next tick, or when a cgroup becomes empty. */
static void schedule_step(struct host *host)
{
	struct lock_machine *m = &host->machine;
	u64 tick_us = m->count || m->claims || !m->confirmed ?
		      1000 * lock_tick_ms(host->node->election_ms) : IDLE_TICK_US;
	struct lock_claim *claim;

	schedule(host, WORK_STEP, tick_us * 1000 / host->clock_permille);
	for (claim = m->claims; claim; claim = claim->next)
		schedule(host, WORK_STEP, holder_of(claim)->exit_us - host->sim->now_us);
}

static void step(struct host *host)
{
	struct lock_machine *m = &host->machine;
	u64 now = host_now_ms(host);
	struct lock_view view = {};
	struct paxos_view status;
	struct lock_output out;
	u32 i;

	look(host, &status, &view);
	reap(host);
	if (status.state == PAXOS_STATE_REMOVED)
		lock_halt(m, PAXOS_LOCK_STOPPED);
	lock_step(m, &view, now, &out);
	update(host);
	if (out.commands == LOCK_COMMANDS)
		kick(host, WORK_STEP);
	schedule_step(host);
	if (out.barrier && !host->barrier && now >= host->barrier_retry)
		start_barrier(host, out.barrier_ms, now);
	for (i = 0; i < out.commands; i++) {
		check_command(host, out.command[i]);
		m->refused += sim_chance(host->sim, drivers.no_memory_ppm) ||
			      driver_submit(host->driver, out.command[i], sizeof(out.command[i]));
	}
}

void host_work(struct host *host, enum work work)
{
	static void (* const items[WORK_KINDS])(struct host *host) = {
		[WORK_STEP] = step,
		[WORK_BARRIER] = barrier_done,
		[WORK_COLLECT] = collect,
	};

	host->due_us[work] = NEVER;
	items[work](host);
}

void host_request(struct host *host, const struct wish *wish)
{
	struct holder *holder = holder_new(host, wish);

	if (!lock_add(&host->machine, &holder->claim)) {
		free(holder);
		return;
	}
	trace(host->sim, "n%u: request %llu for lock %c, lease %u ms, margin %u ms", host->node->id,
	      (ull)holder->claim.request.serial, wish->name, wish->lease_ms, wish->margin_ms);
	kick(host, WORK_STEP);
}

/* ---- attaching and detaching ---- */

static void attach(struct host *host)
{
	memset(host->due_us, 0xff, sizeof(host->due_us));
	host->life = host->node->life;
	host->barrier = 0;
	host->barrier_retry = 0;
	lock_init(&host->machine, host->node->id, sim_random(host->sim), host->node->election_ms);
	driver_close(host->driver);
	driver_open(host->driver, &log_ops, host);
	if (cluster.short_interval)
		host->driver->sm->space.interval = SHORT_INTERVAL * sm_cost(0);
	kick(host, WORK_STEP);
}

void host_detach(struct host *host)
{
	struct lock_claim *claim;

	while ((claim = host->machine.claims)) {
		host->machine.claims = claim->next;
		free(holder_of(claim));
	}
	if (host->life)
		driver_close(host->driver);
	host->life = 0;
}

/* The module is reloaded while the replica runs on, so its last proposals may still be chosen. */
void host_reattach(struct host *host)
{
	if (host->machine.claims)
		return;
	trace(host->sim, "n%u attaches its lock group again", host->node->id);
	lock_counts[COUNT_REATTACHES]++;
	attach(host);
}

static void boot(struct host *host, struct node *node)
{
	struct sim *sim = node->sim;
	u32 drift = port_min(sim->config.drift_permille, DRIFT_PERMILLE);

	*host = (struct host) { .sim = sim, .node = node, .clock_set_us = sim->now_us };
	host->driver = &drivers.of[node->index];
	host->clock_us = sim_between(sim, 100, 100000) * SECOND_US;
	host->clock_permille = 1000 - drift + (sim_below(sim, 5) ? sim_below(sim, 2) * 2 * drift :
								   sim_between(sim, 0, 2 * drift));
	trace(sim, "n%u: its lock clock runs at %u permille", node->id, host->clock_permille);
	attach(host);
}

/* A paused virtual machine: neither its clock nor its processes run. */
static void freeze(struct host *host, bool frozen)
{
	struct lock_claim *claim;

	host->clock_us = 1000 * host_now_ms(host);
	host->clock_set_us = host->sim->now_us;
	host->frozen = frozen;
	for (claim = host->machine.claims; claim; claim = claim->next)
		check_exclusion(holder_of(claim));
}

/* Call after every event, to pass on what has happened to the node. */
void host_watch(struct sim *sim, u32 index)
{
	struct host *host = &cluster.host[index];
	struct node *node = sim->node[index];

	if (host->life && (node->state != NODE_UP || node->life != host->life))
		host_detach(host);
	if (node->state != NODE_UP)
		return;
	if (!host->life)
		boot(host, node);
	if (sim->config.frozen_clocks && node->paused != host->frozen)
		freeze(host, node->paused);
	/* Version 0.2.0 did not trim for space. */
	if (sim->config.no_reclaim)
		host->driver->link.trim = host->driver->sm->checkpoints.previous.base;
	if (is_answered(host, host->barrier))
		kick(host, WORK_BARRIER);
}
