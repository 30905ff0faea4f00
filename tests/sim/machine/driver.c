// SPDX-License-Identifier: GPL-2.0
/* Imitates the work item of kmod/machine/driver.c, and how link.c wakes it.  Keep them in step. */
#include "../../kunit/machine/activity.h"
#include "driver.h"

#define SLOTS_PER_RUN	64u
#define VIEW_US		25000ull
#define STALL_US	(3 * SECOND_US)

struct drivers drivers;

/* The replicas carry the model's values, which stand for these entries of the same length. */
static struct entry {
	u32 length;
	u8 *data;
} *entries;
static u64 entry_count;

static u64 new_entry(struct sim *sim, const struct sm_request *request)
{
	u64 number = model_new_value(sim, port_max(request->length, 8u));
	u8 *data = malloc(request->length);

	entries = realloc(entries, sim->model.values_room * sizeof(*entries));
	if (!entries || !data || number != entry_count + 1)
		abort();
	memcpy(data, request->value, request->length);
	entries[entry_count++] = (struct entry) { request->length, data };
	return number;
}

/* The entry in @slot, which a node has delivered.  *@length is 0 if it has none. */
const u8 *drivers_entry(struct sim *sim, u64 slot, u32 *length)
{
	const struct slot_model *at = model_slot(sim, slot);
	u64 number;

	*length = 0;
	if (at->type != PAXOS_ENTRY_VALUE)
		return NULL;
	memcpy(&number, at->entry.value.data, sizeof(number));
	*length = entries[number - 1].length;
	return entries[number - 1].data;
}

static u64 make_call(struct node *node, enum call_kind kind, u64 value, u64 slot, u32 timeout_ms)
{
	u64 number = model_call(node, kind, value);

	model_call_at(node->sim, number)->slot = slot;
	sim_push(node->sim, 1000ull * timeout_ms, HAPPENS_GIVE_UP, node->index, number);
	node_take_call(node, number);
	return number;
}

/* ---- the engine's side ---- */

static void update_view(struct driver *driver)
{
	struct sm_view *view = &driver->link.view;
	struct node *node = driver->node;
	const struct paxos_ring *ring = &node->disk.ring;
	struct paxos_usage usage = trimmer_usage(&node->disk);
	struct paxos_view status;

	trimmer_look(node, &status);
	sm_view_init(view, &status, node->sim->config.mode == PAXOS_MODE_BASIC);
	sm_view_journals(view, &usage, node->trimmed, &node->trimmer.exchange, drivers.raw);
	/* Unlike the fullness, this also holds for rings that are smaller than format allows. */
	view->trim_due = paxos_ring_filling(ring, port_min(2 * node->disk.used, ring->size));
	view->election_ms = node->election_ms;
	view->requested = node->trimmer.requested;
	view->member[0].node = node->id;
	/* As await_trims() in kmod/engine/dispatch.c. */
	if (sm_all_have_trimmed(view, view->requested))
		node->trimmer.requested = 0;
}

static void trim_if_due(struct driver *driver)
{
	struct driver_link *link = &driver->link;
	struct node *node = driver->node;
	struct paxos_trimming *rules = &node->trimmer.rules;

	if (trimmer_ready(node)) {
		sm_trim_points(&rules->in, &link->awaited, &link->view, link->works, link->trim);
		if (paxos_trimming_next(rules, node_clock_us(node)) && drivers.hooks.trims)
			drivers.hooks.trims(driver, rules->step.through, rules->step.skip);
	}
	trimmer_submit(node);
}

static void poll_link(struct driver *driver)
{
	driver->link.viewed_us = driver->node->sim->now_us;
	driver->link.due_us = driver->link.viewed_us + 1000ull * driver->node->heartbeat_ms;
	update_view(driver);
	trim_if_due(driver);
	driver_wake(driver);
}

/* ---- the work item ---- */

/* The node's own clock starts again with the node, and this one must not. */
static u64 now_ms(const struct driver *driver)
{
	return 1 + driver->node->sim->now_us * driver->node->clock_permille / 1000000;
}

void driver_wake(struct driver *driver)
{
	struct sim *sim = driver->node->sim;

	if (!driver->sm || driver->due_us)
		return;
	driver->due_us = sim->now_us + sim_scaled(sim, 10, 2000);
	if (sim_chance(sim, drivers.stall_ppm))
		driver->due_us += sim_below(sim, STALL_US);
}

static void take_answers(struct driver *driver)
{
	struct sim *sim = driver->node->sim;
	u32 kept = 0, i;

	for (i = 0; i < driver->calls; i++) {
		const struct call *call = model_call_at(sim, driver->call[i].number);
		u64 slot = call->value ? sim->model.value[call->value - 1].slot : call->answer;
		int error = call->state == CALL_CHOSEN ? 0 : -ETIMEDOUT;

		if (call->state == CALL_PENDING)
			driver->call[kept++] = driver->call[i];
		else
			sm_answer(driver->sm, driver->call[i].lane, error, slot, now_ms(driver));
	}
	driver->calls = kept;
}

static bool make_request(struct driver *driver, const struct sm_request *request)
{
	enum call_kind kind = request->length ? CALL_VALUE : CALL_BARRIER;
	struct node *node = driver->node;
	struct sim *sim = node->sim;

	if (driver->calls == DRIVER_CALLS_MAX)
		sim_fail(sim, "requests: n%u has too many in flight", node->id);
	if (request->length && drivers.hooks.proposes)
		drivers.hooks.proposes(driver, request);
	if (!node_has_room(node, kind) || sim_chance(sim, drivers.no_memory_ppm)) {
		sm_answer(driver->sm, request->lane, -ENOMEM, 0, now_ms(driver));
		return false;
	}
	/* A barrier's answer must cover all that any node has delivered. */
	driver->call[driver->calls].lane = request->lane;
	driver->call[driver->calls++].number =
		make_call(node, kind, request->length ? new_entry(sim, request) : 0, sim->model.top,
			  request->timeout_ms);
	return true;
}

/* The engine does this, possibly before the work item has taken the latest answers and slots. */
static void propose(struct driver *driver)
{
	static struct sm_request request;

	driver->link.submitted = false;
	sm_take_input(driver->sm);
	if (!sm_next_batch(driver->sm, &request) || !make_request(driver, &request))
		driver_wake(driver);
}

static void check_activity(struct driver *driver, enum sm_activity from, enum activity_event event)
{
	const struct sm *sm = driver->sm;

	if (!activity_may_change(from, event, sm->activity) || !activity_invariants_hold(sm))
		sim_fail(driver->node->sim,
			 "activity: n%u went from %d to %d on event %d, with slot %llu and next %llu",
			 driver->node->id, from, sm->activity, event, sm->slot, sm->next);
}

/* Returns false if the next slot cannot be read or applied yet. */
static bool learn(struct driver *driver)
{
	const struct node *node = driver->node;
	struct sm *sm = driver->sm;
	enum sm_activity from = sm->activity;
	const u8 *entry;
	u32 length, i;
	bool more;

	if (!sm->view.members || sm_is_halted(sm) || sm->next > node->delivered)
		return false;
	if (sm->next <= node->trimmed) {
		sm_trimmed(sm, node->trimmed + 1);
		check_activity(driver, from, ON_TRIMMED);
		return true;
	}
	if (sm->next <= paxos_replica_base(node->replica)->slot)
		return false;
	for (i = 0; i < node->lost; i++)
		if (node->lost_slot[i] == sm->next)
			return false;
	entry = drivers_entry(node->sim, sm->next, &length);
	more = sm_apply(sm, entry, length);
	check_activity(driver, from, ON_APPLY);
	if (!more)
		return false;
	if (!sm_is_restoring(sm) && !sm->offset && drivers.hooks.applied)
		drivers.hooks.applied(driver);
	return true;
}

static void set_ready(struct node *node, bool ready)
{
	node->trimmer.fresh |= ready != node->trimmer.machine_ready;
	node->trimmer.machine_ready = ready;
}

static void run(struct driver *driver)
{
	u32 slots = sim_scaled(driver->node->sim, 8, SLOTS_PER_RUN);
	const struct paxos_machine_info *info = &driver->sm->shared.info;
	struct driver_link *link = &driver->link;
	static struct sm_request request;
	struct sm *sm = driver->sm;

	driver->due_us = 0;
	take_answers(driver);
	if (driver->attached && driver->attached != link->life) {
		enum sm_activity from = sm->activity;

		sm_detach(sm);
		check_activity(driver, from, ON_DETACH);
	}
	driver->attached = link->life;
	if (link->view.members)
		sm_look(sm, &link->view);
	while (slots && learn(driver))
		slots--;
	sm_take_input(sm);
	while (sm_next(sm, now_ms(driver), &request))
		make_request(driver, &request);
	if (sm_exchange(sm) || !slots)
		driver_wake(driver);
	link->works = sm_works(sm);
	link->trim = link->works ? sm_trim_point(sm) : 0;
	set_ready(driver->node, info->phase == PAXOS_MACHINE_READY);
	if (sm->ops.changed && memcmp(info, &driver->told, sizeof(*info)))
		sm->ops.changed(sm->ctx, info);
	driver->told = *info;
	if (drivers.hooks.ran)
		drivers.hooks.ran(driver);
}

/* ---- the API ---- */

static bool must_pause(struct sm *sm)
{
	return !(sm_mix(sm->updates.nonce + sm->offset) % 8);
}

/* drivers_watch() must have seen the node, which need not be running. */
void driver_open(struct driver *driver, const struct paxos_machine_ops *ops, void *ctx)
{
	u8 *ring = malloc(PAXOS_QUEUE_BYTES + sm_buffer_size(ops));

	driver->sm = malloc(sizeof(*driver->sm));
	if (!driver->sm || !ring)
		abort();
	sm_init(driver->sm, ops, ctx, sim_random(driver->node->sim), ring,
		ring + PAXOS_QUEUE_BYTES);
	driver->sm->must_pause = must_pause;
	driver->told = driver->sm->shared.info;
	driver_wake(driver);
}

/* The requests are cancelled a little later, and may still take effect. */
void driver_close(struct driver *driver)
{
	struct node *node = driver->node;

	if (!driver->sm)
		return;
	while (driver->calls)
		sim_push(node->sim, sim_scaled(node->sim, 100, SECOND_US), HAPPENS_GIVE_UP,
			 node->index, driver->call[--driver->calls].number);
	free(driver->sm->shared.ring);
	free(driver->sm);
	driver->sm = NULL;
	driver->attached = 0;
	driver->due_us = 0;
	driver->link.works = false;
	set_ready(node, false);
	driver->link.submitted = false;
}

int driver_submit(struct driver *driver, const void *value, size_t length)
{
	if (sm_is_idle(driver->sm) && driver->link.life && driver->attached == driver->link.life)
		driver->link.submitted = true;
	else
		driver_wake(driver);
	return sm_submit(&driver->sm->shared, value, length);
}

struct driver_sync driver_sync(struct driver *driver)
{
	driver_wake(driver);
	return (struct driver_sync) { ++driver->sm->shared.wanted, driver->sm->shared.end };
}

bool driver_synced(const struct driver *driver, const struct driver_sync *sync)
{
	return driver->sm->shared.confirmed >= sync->ticket &&
	       driver->sm->shared.start >= sync->position;
}

/* ---- the event loop ---- */

static void set_life(struct driver *driver, u32 life, void (*hook)(struct driver *driver))
{
	driver->link = (struct driver_link) { .life = life };
	driver_wake(driver);
	if (hook)
		hook(driver);
}

static void watch(struct driver *driver, struct node *node)
{
	u64 activity = node->counter + node->durable + node->delivered + node->trimmed;
	u32 life = node->state == NODE_UP ? node->life : 0, i;
	struct driver_link *link = &driver->link;

	driver->node = node;
	if (link->life && link->life != life)
		set_life(driver, 0, drivers.hooks.stopped);
	if (!life)
		return;
	if (!link->life)
		set_life(driver, life, drivers.hooks.started);
	if (activity != link->activity)
		link->due_us = port_min(link->due_us, link->viewed_us + VIEW_US);
	if (node->delivered != link->announced)
		driver_wake(driver);
	link->activity = activity;
	link->announced = node->delivered;
	for (i = 0; i < driver->calls && !driver->due_us; i++)
		if (node->sim->model.call[driver->call[i].number - 1].state != CALL_PENDING)
			driver_wake(driver);
}

/* Pass on what has happened to the nodes.  Call this at the start, and after injecting a fault. */
void drivers_watch(struct sim *sim)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		watch(&drivers.of[i], sim->node[i]);
}

/* Process one event.  If there is none before @until_us, advance to that time and return false. */
bool drivers_step(struct sim *sim, u64 until_us)
{
	u64 at_us = sim->queue.count ? port_min(sim->queue.heap->at_us, until_us) : until_us;
	struct driver *driver, *next = NULL;
	struct happening happening;

	for (driver = drivers.of; driver < drivers.of + sim->nodes; driver++) {
		u64 due_us = driver->due_us ?: ~0ull;

		if (driver->link.life)
			due_us = port_min(due_us, driver->link.due_us);
		if (driver->link.submitted)
			due_us = sim->now_us;
		if (due_us < at_us && !driver->node->paused) {
			at_us = due_us;
			next = driver;
		}
	}
	sim->now_us = port_max(sim->now_us, at_us);
	if (next && next->link.submitted)
		propose(next);
	else if (next && next->link.life && next->link.due_us == at_us)
		poll_link(next);
	else if (next)
		run(next);
	else if (at_us == until_us)
		return false;
	else if (queue_pop(&sim->queue, &happening) && happening.kind != HAPPENS_SNAPSHOT)
		sim_happen(sim, &happening);
	drivers_watch(sim);
	return true;
}

/* Close all machines, and reset @drivers. */
void drivers_exit(void)
{
	u32 i;

	for (i = 0; i < NODES_MAX; i++)
		driver_close(&drivers.of[i]);
	while (entry_count)
		free(entries[--entry_count].data);
	memset(&drivers, 0, sizeof(drivers));
}
