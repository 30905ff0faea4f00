// SPDX-License-Identifier: GPL-2.0
/*
 * Automatic trimming in sim-shapes: the nodes' settings, applications that save snapshots, readers
 * that hold claims, and the checks of what paxos(4) and paxos.conf(5) promise.
 */
#include "trims.h"

#define SERVER_SLOTS	1000000u	/* retain; servers trim only for space */
#define TIE_BREAKER_SLOTS 100u
#define SAVE_MAX_US	SECOND_US
#define READ_MAX_US	(2 * SECOND_US)	/* between two moves of a reader's claim */
#define FULL_MAX_US	(6 * SECOND_US)	/* both of these, a failed step, and the reports */

static struct trims {
	bool application;		/* the servers run one; otherwise the log is raw */
	bool refuse;			/* single-copy = refuse */
	u64 retain;			/* of a log without claims; 0: each node draws its own */
	bool may_block;			/* a skip may need the operator */
	u32 tolerance;			/* without a fault */
	u32 gave_up;			/* the tie-breakers that trimmed a necessary copy */
	struct {
		u64 saving, saved_us;	/* its snapshot of that slot is complete then */
		u64 read_us;		/* its reader next moves the claim */
		u64 room_us;		/* when its journal last had room */
		u64 decided;		/* the highest slot that it has decided to trim */
		u64 unblocked_us;	/* when retain last did not keep it from skipping */
		u64 peak;		/* the most that its journal has held */
	} of[NODES_MAX];
} trims;

static u64 checked, copies_given_up;

static bool is_tie_breaker(const struct node *node)
{
	return trims.application ? !node->trimmer.kept.application : node->never_leads;
}

/* The nodes whose copies count.  On a raw log, a learner's does not. */
static u32 servers(struct sim *sim)
{
	const struct config_model *config = history_newest(sim);
	u32 mask = 0, i;

	for_each_node(i, trims.application ? config->members : config->voters)
		mask |= (u32)!is_tie_breaker(sim->node[i]) << i;
	return mask;
}

/* Configure a node that has not started yet. */
void trims_add(struct node *node)
{
	struct trimmer_kept *kept = &node->trimmer.kept;
	struct sim *sim = node->sim;

	kept->keep_copy = trims.refuse;
	if (trims.retain) {
		kept->retain = trims.retain * (sim_below(sim, 8) ? 1 : 6);
		return;
	}
	kept->application = trims.application && !node->never_leads &&
			    (!node->joins || sim_below(sim, 2));
	kept->retain = is_tie_breaker(node) ? TIE_BREAKER_SLOTS : SERVER_SLOTS;
	if (trims.application && node->never_leads && sim_below(sim, 4))
		kept->retain = 0;
	kept->claim = !sim_below(sim, 6);
}

void trims_begin(struct sim *sim, u32 tolerance)
{
	u32 voters = history_newest(sim)->voters, i;

	trims = (struct trims) { .tolerance = tolerance, .application = sim_below(sim, 2) };
	trims.refuse = sim_below(sim, 2);
	kept_no_new_values = false;
	/* With a sole server this setting refuses every trim, unless it only fixes the leader. */
	if (port_popcount(voters & shape_servers(sim)) == 1)
		trims.refuse &= !trims.application && port_popcount(voters) != 2;
	for (i = 0; i < sim->nodes; i++)
		trims_add(sim->node[i]);
}

/* A raw log whose nodes keep @retain values, or six times as many. */
void trims_begin_raw(struct sim *sim, u64 retain)
{
	u32 i;

	trims = (struct trims) { .retain = retain };
	kept_no_new_values = false;
	for (i = 0; i < sim->nodes; i++)
		trims_add(sim->node[i]);
}

/* ---- the checks of a step ---- */

/* The voters that have @slot.  Only a server's trimmed slots remain in its state. */
static u32 holders(struct sim *sim, u64 slot)
{
	const struct slot_model *model = model_slot(sim, slot);
	u32 voters = history_newest(sim)->voters, mask = 0, i;

	for (i = 0; i < model->votes; i++)
		mask |= model->vote[i].key == model->chosen ? model->vote[i].durable : 0;
	for_each_node(i, voters) {
		mask |= (u32)(sim->node[i]->recorded >= slot) << i;
		if (is_tie_breaker(sim->node[i]) && trims.of[i].decided >= slot)
			mask &= ~(1u << i);
	}
	return mask & voters;
}

/* The tie-breaker @node gives up its copy of @slot. */
static void check_copies(struct node *node, u64 slot)
{
	struct sim *sim = node->sim;
	u32 voters = history_newest(sim)->voters, all = port_popcount(servers(sim)), have = 0, i;
	u32 needed = port_max(port_min((port_popcount(voters) + 1) / 2, all), 2);
	bool refuses = trims.refuse && voters >> node->index & 1 && all > 1;

	checked++;
	for_each_node(i, servers(sim))
		have += sim->node[i]->recorded >= slot;
	if (have >= (all == 1 ? 1 : needed))
		return;
	if (refuses || node->disk.used < paxos_ring_capacity(&node->disk.ring) / 8 * 7)
		sim_fail(sim, "copies: n%u trims slot %llu, which only %u of %u servers have",
			 node->id, (unsigned long long)slot, have, all);
	copies_given_up++;
	if (voters >> node->index & 1 && port_popcount(holders(sim, slot)) <= trims.tolerance)
		trims.gave_up |= 1u << node->index;
}

/* With single-copy = refuse, a skip leaves the slots on enough servers, or on a majority. */
static void check_skip(struct node *node)
{
	struct sim *sim = node->sim;
	u32 voters = history_newest(sim)->voters, others = 0, i;

	for_each_node(i, voters & ~(1u << node->index))
		others |= (u32)(sim->node[i]->recorded >= node->delivered) << i;
	if (trims.refuse && voters >> node->index & 1 && node->delivered > node->trimmed &&
	    !sim_quorum(sim, others))
		check_copies(node, node->delivered);
}

static void check_step(struct node *node, const struct paxos_trimming_step *step)
{
	const struct trimmer_kept *kept = &node->trimmer.kept;
	struct sim *sim = node->sim;
	u64 saved = 0;
	u32 i;

	trims.of[node->index].decided = step->through;
	if (kept->claim && step->through > kept->claim)
		sim_fail(sim, "claim: n%u passes the claim of its reader", node->id);
	for_each_node(i, kept->application ? 1u << node->index : servers(sim))
		saved = port_max(saved, sim->node[i]->trimmer.kept.saved);
	if (trims.application && step->through > saved)
		sim_fail(sim, "saved: n%u discards slot %llu, but only slot %llu is saved",
			 node->id, (unsigned long long)step->through, (unsigned long long)saved);
	if (is_tie_breaker(node) && !step->skip)
		check_copies(node, step->through);
	if (is_tie_breaker(node) && step->skip)
		check_skip(node);
}

/* ---- the programs on a node ---- */

static bool should_save(const struct node *node)
{
	const struct trimmer *trimmer = &node->trimmer;
	bool wanted = paxos_trimming_obstacle(&trimmer->rules.in) == PAXOS_OBSTACLE_CLAIM;
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		wanted |= trimmer->exchange.peer[i] &&
			  trimmer->exchange.peer[i]->report.wanted > trimmer->kept.saved;
	return wanted;
}

static void run_application(struct node *node, const struct paxos_view *view)
{
	__auto_type own = &trims.of[node->index];
	struct trimmer *trimmer = &node->trimmer;
	struct sim *sim = node->sim;
	/* A trim past the claim is an installed snapshot. */
	u64 saved = port_max(node->trimmed, sim->now_us >= own->saved_us ? own->saving : 0);

	if (saved > trimmer->kept.saved) {
		trimmer->kept.saved = saved;
		trimmer->fresh = true;
	}
	if (sim->now_us >= own->saved_us && should_save(node)) {
		own->saving = port_min(view->durable, view->delivered);
		own->saved_us = sim->now_us + sim_scaled(sim, 1000, SAVE_MAX_US);
	}
}

/* The reader accepts a gap if its node has to skip.  Sometimes, it also finds a corrupt record. */
static void run_reader(struct node *node, const struct paxos_view *view)
{
	struct trimmer_kept *kept = &node->trimmer.kept;
	struct sim *sim = node->sim;

	if (sim->now_us < trims.of[node->index].read_us)
		return;
	trims.of[node->index].read_us = sim->now_us + sim_scaled(sim, POLL_US, READ_MAX_US);
	kept->claim = port_max(kept->claim, port_max(view->delivered, view->snapshot));
	if (!sim_below(sim, 8))
		kept->checkpoint = sim_between(sim, view->trim, view->delivered);
}

u64 trims_peak(const struct node *node)
{
	return trims.of[node->index].peak;
}

/*
 * A node leaves the decision to skip to the operator if its peers have trimmed, and have few values
 * left.  That takes a trim by hand without "--all", or journals that elections had filled.
 */
void trims_allow_blocked_skip(void)
{
	trims.may_block = true;
}

static void run_operator(struct node *node, const struct paxos_view *view)
{
	__auto_type own = &trims.of[node->index];
	struct sim *sim = node->sim;
	u64 call;

	if (paxos_trimming_obstacle(&node->trimmer.rules.in) != PAXOS_OBSTACLE_RETAIN)
		own->unblocked_us = sim->now_us;
	if (sim->now_us - own->unblocked_us < SECOND_US || !node_has_room(node, CALL_INSTALLED))
		return;
	if (!trims.may_block)
		sim_fail(sim, "skip: n%u waits, although nobody trimmed by hand", node->id);
	own->unblocked_us = sim->now_us;
	call = model_call(node, CALL_INSTALLED, 0);
	model_call_at(sim, call)->slot = view->snapshot;
	node->installing = view->snapshot;
	sim_push(sim, SECOND_US / 2, HAPPENS_GIVE_UP, node->index, call);
	node_take_call(node, call);
}

static void poll(struct node *node)
{
	struct trimmer *trimmer = &node->trimmer;
	static struct paxos_view view;

	trimmer_look(node, &view);
	trims.of[node->index].peak = port_max(trims_peak(node), node->disk.used);
	if (trimmer_ready(node) && paxos_trimming_next(&trimmer->rules, node_clock_us(node))) {
		check_step(node, &trimmer->rules.step);
		kept_check_step(node, &view, is_tie_breaker(node));
	}
	trimmer_submit(node);
	if (trims.retain)
		kept_check_report(node, &view);
	run_operator(node, &view);
	if (trimmer->kept.application)
		run_application(node, &view);
	if (trimmer->kept.claim)
		run_reader(node, &view);
}

void trims_poll(struct sim *sim)
{
	struct node *node;
	u32 i;

	for (i = 0; i < sim->nodes; i++) {
		node = sim->node[i];
		if (node->state == NODE_UP)
			poll(node);
		if (node->state != NODE_UP || !trimmer_usage(&node->disk).filling)
			trims.of[i].room_us = sim->now_us;
	}
}

/* "paxosctl trim SLOT --all", apart from its effect on @node itself. */
void trims_request(struct node *node, u64 slot)
{
	paxos_replica_trim_all(node->replica, slot, node_clock_us(node));
}

/* The server @node saves its state if it has any, and its operator trims all of its log. */
void trims_everything(struct node *node)
{
	u64 slot = port_min(node->recorded, node->delivered), call;

	if (slot <= node->trimmed || !node_has_room(node, CALL_TRIM))
		return;
	trims_allow_blocked_skip();
	node->trimmer.kept.saved = port_max(node->trimmer.kept.saved, slot);
	call = model_call(node, CALL_TRIM, 0);
	model_call_at(node->sim, call)->slot = slot;
	node_take_call(node, call);
}

/* ---- the checks of the status ---- */

/* Before the first fault, no node warns about its copies. */
void trims_expect_no_warning(const struct node *node)
{
	const struct paxos_trimming_input *in = &node->trimmer.rules.in;

	if (paxos_trimming_copies_pile_up(in) ||
	    (port_popcount(servers(node->sim)) > 1 && paxos_trimming_single_copy(in)))
		sim_fail(node->sim, "copies: without a fault, n%u warns about them", node->id);
}

/* During an outage, a node reports a lost copy, and says why its journal stays full. */
void trims_expect_reports(struct sim *sim)
{
	const struct paxos_trimming_input *in;
	u32 i;

	for (i = 0; i < sim->nodes; i++) {
		in = &sim->node[i]->trimmer.rules.in;
		if (trims.gave_up >> i & 1 && sim->node[i]->state == NODE_UP &&
		    !paxos_trimming_single_copy(in))
			sim_fail(sim, "copies: n%u gave up a copy without a report", i + 1);
		if (sim->now_us - trims.of[i].room_us > FULL_MAX_US &&
		    paxos_trimming_filling(&sim->node[i]->trimmer.rules) == PAXOS_FILLING_NONE)
			sim_fail(sim, "full: n%u stays full, and does not say why", i + 1);
		if (paxos_trimming_obstacle(in) == PAXOS_OBSTACLE_SECOND_COPY &&
		    sim->now_us - trims.of[i].room_us > FULL_MAX_US &&
		    !paxos_trimming_copies_pile_up(in))
			sim_fail(sim, "full: n%u is full of copies without a warning", i + 1);
	}
}

/* With all nodes up @since_us, no journal stays full, and only a reader may need the operator. */
void trims_expect_room(struct sim *sim, u64 since_us)
{
	const struct trimmer *trimmer;
	u32 i;

	for (i = 0; i < sim->nodes; i++) {
		trimmer = &sim->node[i]->trimmer;
		if (sim->now_us - port_max(trims.of[i].room_us, since_us) > FULL_MAX_US)
			sim_fail(sim, "full: without a fault, n%u stays full; obstacle %u", i + 1,
				 paxos_trimming_obstacle(&trimmer->rules.in));
		if (paxos_trimming_filling(&trimmer->rules) == PAXOS_FILLING_UNTRIMMED &&
		    !trimmer->kept.claim)
			sim_fail(sim, "full: n%u asks the operator to trim", i + 1);
	}
}

void trims_report(void)
{
	printf("# %llu trims of tie-breakers, of which %llu gave up a copy\n",
	       (unsigned long long)checked, (unsigned long long)copies_given_up);
	printf("# %llu trims for space passed a value that retain keeps\n",
	       (unsigned long long)kept_displaced);
}
