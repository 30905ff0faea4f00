// SPDX-License-Identifier: GPL-2.0
/*
 * Recover: what must come of a group when the faults are over, and how soon.
 *
 * Whatever happened before, a majority that is up and connected answers everything,
 * every log is the same, and nothing is left behind in any queue.  Some runs go on:
 * who was lost for good can be removed then, and a leader that nothing is wrong with
 * keeps its role.
 */
#include "../../kmod/core/leader/leader.h"
#include "sim.h"

/* After the faults, all must be answered and delivered within that many. */
#define RECOVERY_ELECTIONS	20u
#define RECOVERY_DROP_ELECTIONS	40u	/* datagrams are still lost, */
#define CLIENT_US		1000u	/* and then more for each client */
#define BASIC_ELECTIONS		8u	/* more, in mode basic */

/* So long nothing happens to a group, and then so long nobody may want to lead. */
#define SETTLE_ELECTIONS	2u
#define CALM_ELECTIONS		5u

#define LOSSY_PPM		100000u	/* in each direction; the survey rates this as a fault */
#define SURVEY_PAUSE_US		250000u	/* the shortest time between two of its rounds */

#define ECHO_SLOWDOWN		16u

/* Rule 10: the bootstrap cannot finish once a node has recorded the disk of a duplicate id. */
static bool misled(const struct sim *sim)
{
	return sim->model.twin_recorded && !sim->model.top;
}

static u32 usable_nodes(struct sim *sim)
{
	u32 usable = 0, i;

	for (i = 0; i < sim->nodes; i++)
		if (!votes_no_more(sim->node[i]))
			usable |= 1u << i;
	return usable;
}

/* The members that must recover. */
u32 recover_members(struct sim *sim)
{
	return usable_nodes(sim) & history_newest(sim)->members;
}

/* Are enough voters sound, of each configuration in force, to go on? */
bool recover_possible(struct sim *sim)
{
	return !sim->excuse && sim_quorum(sim, usable_nodes(sim));
}

/* Look for a reason why the group need not recover.  Some count only once it is @stuck. */
bool recover_is_excused(struct sim *sim, bool stuck)
{
	if (sim->excuse)
		return true;
	if (!recover_possible(sim))
		sim->excuse = "too many voters are lost";
	else if (stuck && misled(sim))
		sim->excuse = "a node recorded the disk of a duplicate id before the bootstrap";
	else if (stuck && harm_unbearable(sim))
		sim->excuse = "a value is lost, and too many disks are corrupt";
	return sim->excuse;
}

/* Is every member present, with a disk that would survive a restart? */
bool recover_intact(struct sim *sim)
{
	u32 i;

	for_each_node(i, history_newest(sim)->members)
		if (node_impaired(sim->node[i]) || sim->node[i]->disk.harmed)
			return false;
	return recover_possible(sim);
}

/* What all others have trimmed, a snapshot brings back. */
static bool repaired(const struct node *node)
{
	u32 i;

	for (i = 0; i < node->lost; i++)
		if (node->lost_slot[i] > node->trimmed)
			return false;
	return true;
}

static bool node_recovered(struct sim *sim, struct node *node)
{
	if (votes_no_more(node))
		return true;
	return node->state == NODE_UP && node->delivered == sim->model.top &&
	       repaired(node) && !inside_busy(node);
}

/* Does anybody wait for a member that can answer? */
static bool pending(struct sim *sim)
{
	u32 members = history_newest(sim)->members;
	struct model *model = &sim->model;
	const struct call *call;

	for (; model->pending && model->settled < model->calls; model->settled++) {
		call = &model->call[model->settled];
		if (call->state == CALL_PENDING && members >> call->node & 1 &&
		    !votes_no_more(sim->node[call->node]))
			return true;
	}
	return false;
}

static void retire_removed(struct sim *sim)
{
	u32 i;

	for (i = 0; i < sim->nodes; i++)
		if (sim->model.removed[i])
			admin_retire(sim, sim->node[i]);
}

/* Is everybody there, everything answered, every log the same, and nothing left behind? */
static bool recovered(struct sim *sim)
{
	u32 members = history_newest(sim)->members, i;

	if (sim_change_is_complete(sim))
		retire_removed(sim);
	if (pending(sim) || !clients_idle(sim) || streams_backlog(sim))
		return false;
	for (i = 0; i < sim->nodes; i++)
		if (members >> i & 1 && !node_recovered(sim, sim->node[i]))
			return false;
	for (i = 0; i < sim->nodes; i++)
		if (members >> i & 1 && !votes_no_more(sim->node[i]))
			inside_check_table(sim->node[i]);
	return true;
}

/* Something new must be chosen, whoever proposes it, and whoever asks must be answered. */
static void probe(struct sim *sim)
{
	u32 members = history_newest(sim)->members, i;

	for (i = 0; i < sim->nodes; i++) {
		if (!(members >> i & 1) || votes_no_more(sim->node[i]))
			continue;
		workload_one(sim, i, 0);
		if (sim->config.barrier_us)
			admin_barrier_at(sim, sim->node[i], 0);
	}
}

u64 recover_election_us(const struct sim *sim)
{
	return 1000ull * sim->config.election_ms * sim->config.uneven;
}

/* How long the survey remembers the quality of a link. */
u64 recover_survey_us(const struct sim *sim)
{
	return PAXOS_SURVEY_ROUNDS * port_max(recover_election_us(sim) / 4, (u64)SURVEY_PAUSE_US);
}

/* The time that a thin link needs to carry the largest journal, and the clients' backlog. */
static u64 transfer_us(const struct sim *sim)
{
	u64 bytes = 0;
	u32 i;

	if (!sim->config.link_rate)
		return 0;
	for (i = 0; i < sim->nodes; i++)
		bytes = port_max(bytes, sim->node[i]->disk.used);
	return (bytes + clients_backlog(sim)) / sim->config.link_rate;
}

/*
 * Under loss, a path carries only about two datagrams of the clients' backlog per round trip.  In
 * mode basic, each node's rounds send the undecided values again.
 */
static u64 lossy_transfer_us(const struct sim *sim)
{
	u32 copies = sim->config.mode == PAXOS_MODE_BASIC ? sim->nodes : 1;
	u64 distance_us = 0;
	u32 i, k;

	for (i = 0; i < sim->nodes; i++)
		for (k = 0; k < i; k++)
			distance_us = port_max(distance_us, shape_distance_us(sim, i, k));
	return copies * clients_backlog(sim) / PAXOS_DATAGRAM_SIZE *
	       (sim->config.latency_us + sim->config.jitter_us + distance_us);
}

u64 recover_patience_us(const struct sim *sim)
{
	u64 elections = sim->config.healed_drop_ppm ? RECOVERY_DROP_ELECTIONS :
						      RECOVERY_ELECTIONS;
	u64 patience_us = elections * recover_election_us(sim) + transfer_us(sim);

	/* A hung disk is not noticed any sooner with a short election timeout. */
	if (sim->config.loses)
		patience_us += 2 * PAXOS_HUNG_MIN_US;
	/* What clients ask for is sent in turn, and some of it again and again. */
	if (sim->config.healed_drop_ppm)
		patience_us += sim->config.clients * CLIENT_US + lossy_transfer_us(sim);
	/* What a leader of before has said still comes late, and seems to be said now. */
	if (sim->config.late_ppm)
		patience_us += sim->config.late_us;
	/*
	 * Without a leader, each that waits may take a round of its own; and who was refused
	 * often waits for up to four election timeouts, in which others get through.
	 */
	if (sim->config.mode == PAXOS_MODE_BASIC)
		patience_us += (sim->model.pending + sim->config.clients) *
				       sim->config.heartbeat_ms * 1000 +
			       BASIC_ELECTIONS * recover_election_us(sim);
	return patience_us;
}

/* Life goes on until @until_us, or until @done says so: then true. */
bool recover_run(struct sim *sim, u64 until_us, bool (*done)(struct sim *sim))
{
	struct happening happening;
	u64 room_us = 0;

	while (queue_pop(&sim->queue, &happening)) {
		sim_happen(sim, &happening);
		if (sim->now_us > until_us)
			return false;
		if (sim->now_us >= room_us) {
			admin_make_room(sim);
			shape_keep_server(sim, 0);
			room_us = sim->now_us + 1000ull * sim->config.election_ms;
		}
		if (done && !(sim->steps % 16) && done(sim))
			return true;
	}
	return false;
}

/* Submit requests at every member; all must be answered, and the logs must converge. */
void recover_expect(struct sim *sim, const char *when)
{
	u64 patience_us = recover_patience_us(sim);

	probe(sim);
	if (recover_run(sim, sim->now_us + patience_us, recovered))
		return;
	if (!recover_is_excused(sim, true))
		sim_fail(sim,
			 "liveness: %s, %llu calls are unanswered or logs differ after %llu election timeouts",
			 when, (unsigned long long)sim->model.pending,
			 (unsigned long long)(patience_us / recover_election_us(sim)));
}

/* ---- administrative commands must succeed ---- */

static u64 awaited;

static bool is_answered(struct sim *sim)
{
	return model_call_at(sim, awaited)->state != CALL_PENDING;
}

/* Submit @command at random members until @done accepts the answered call. */
void recover_command(struct sim *sim, const struct call *command,
		     bool (*done)(struct sim *sim, const struct call *call), const char *failure)
{
	u64 until_us = sim->now_us + recover_patience_us(sim);
	struct node *node;

	/* A change that was under way may yet make a voter of one that is lost. */
	while (recover_possible(sim)) {
		if (sim->now_us > until_us)
			sim_fail(sim, "liveness: %s", failure);
		node = sim->node[sim_one_of(sim, recover_members(sim))];
		if (node_has_room(node, command->kind)) {
			awaited = model_call(node, command->kind, 0);
			model_call_at(sim, awaited)->change = command->change;
			node_take_call(node, awaited);
			if (recover_run(sim, until_us, is_answered) &&
			    done(sim, model_call_at(sim, awaited)))
				return;
		}
		recover_run(sim, sim->now_us + recover_election_us(sim) / 2, NULL);
	}
}

static bool is_changed(struct sim *sim, const struct call *call)
{
	return model_change_holds(history_newest(sim), &call->change) &&
	       sim_change_is_complete(sim);
}

void recover_change(struct sim *sim, u8 op, u16 node, u16 other)
{
	struct call command = { .kind = CALL_MEMBER, .change = admin_change_of(op, node, other) };

	trace(sim, "membership change %u of n%u is requested", op, node);
	if (op == PAXOS_MEMBER_REMOVE || op == PAXOS_MEMBER_REPLACE)
		shape_keep_server(sim, id_bit(node));
	recover_command(sim, &command, is_changed, "a membership change does not complete");
}

static void remove_lost(struct sim *sim)
{
	u32 i;

	for_each_node(i, history_newest(sim)->members)
		if (sim->node[i]->lost_for_good)
			recover_change(sim, PAXOS_MEMBER_REMOVE, i + 1, 0);
}

/* ---- a leader that works keeps its role ---- */

static void stay_calm(struct sim *sim)
{
	u64 settled_us = SETTLE_ELECTIONS * recover_election_us(sim);

	if (sim->config.late_ppm)
		settled_us += sim->config.late_us;
	/* A link counts as lossy until the survey's history has passed, and may move the leader. */
	if (sim->config.drop_ppm >= LOSSY_PPM)
		settled_us += recover_survey_us(sim);
	recover_run(sim, sim->now_us + settled_us, NULL);
	leadership_settle(sim);
	trace(sim, "nothing happens from now on");
	sim->calm = true;
	recover_run(sim, sim->now_us + CALM_ELECTIONS * recover_election_us(sim), NULL);
	sim->calm = false;
}

/* Run one further check, unless the group has legitimately lost its quorum. */
static void check_if(struct sim *sim, bool wanted, void (*check)(struct sim *sim))
{
	if (!recover_is_excused(sim, false) && wanted)
		check(sim);
}

void recover(struct sim *sim)
{
	const struct config *config = &sim->config;

	faults_end(sim);
	clients_healed(sim);
	streams_healed(sim);
	recover_run(sim, sim->healed_us + 20000, NULL);
	recover_expect(sim, "with the faults over");
	sim->recovered_us = sim->now_us;
	check_if(sim, true, health_check);
	check_if(sim, config->hung_load, degraded_disk);
	check_if(sim, true, remove_lost);
	check_if(sim, config->calm, stay_calm);
	/* The replayed HELLOs have been survived, and are expensive to simulate. */
	sim->config.echo_us *= ECHO_SLOWDOWN;
	check_if(sim, config->broken_link, degraded_link);
	check_if(sim, sim->model.rules < PAXOS_LOG_FORMAT, upgrade_finish);
	check_if(sim, config->slowness, rate_check);
	check_if(sim, config->incident, incident_run);
	check_if(sim, config->handover, handover_check);
	check_if(sim, config->overload, overload_check);
}
