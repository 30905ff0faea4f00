// SPDX-License-Identifier: GPL-2.0
/*
 * Rivals increment one counter with conditional values (rule 15).  Each reads the counter on any
 * node, however far that lags, and appends the next count after the last value that it has seen.
 * check/told.c requires that every winner has read the current count, and checks each answer.
 *
 * Half of the rivals have a client id.  They retry through any node, repeat values that have won,
 * and may use the sequence number of a loser again.  Some conditions are guesses of a later slot.
 */
#include "sim.h"

#define GUESS_PPM	100000u
#define REPEAT_PPM	100000u
#define ATTEMPTS_MAX	4u
#define CROWD		100u	/* clients that propose at once, to evict others */

struct rival {
	u64 client, sequence;		/* 0: it has no client id */
	u64 known;			/* the highest slot that an answer has named */
	u64 value, call;		/* of the current attempt; 0: none */
	u64 won;			/* its last winner; 0: none */
};

static void begin_session(struct sim *sim, struct rival *rival)
{
	rival->client = history_client_id(history_new_client(sim));
	rival->sequence = 1;
}

void rivals_begin(struct sim *sim)
{
	u32 i;

	sim->rival = calloc(sim->config.rivals + 1, sizeof(*sim->rival));
	if (!sim->rival)
		abort();
	for (i = 0; i < sim->config.rivals; i++) {
		if (i % 2)
			begin_session(sim, &sim->rival[i]);
		sim_push(sim, sim_below(sim, 200000), HAPPENS_RIVAL, 0, i);
	}
}

static u64 new_value(struct sim *sim, struct rival *rival, const struct node *node)
{
	u64 after = port_max(rival->known, model_slot(sim, node->delivered)->value_slot);
	u64 number = model_new_value(sim, sim_between(sim, 8, port_max(sim->config.value_max, 8u)));
	struct value *value = &sim->model.value[number - 1];

	value->rival = rival;
	value->client = rival->client;
	value->sequence = rival->sequence;
	if (sim->faults && sim_chance(sim, GUESS_PPM))
		after = node->delivered + sim_between(sim, 1, 6);
	else
		value->count = model_slot(sim, after)->count + 1;
	value->condition = after + 1;
	return number;
}

static bool is_waiting(struct sim *sim, const struct rival *rival)
{
	return rival->call && model_call_at(sim, rival->call)->state == CALL_PENDING &&
	       !(rival->client && sim_chance(sim, sim->config.impatient_ppm));
}

void rivals_next(struct sim *sim, u32 index)
{
	struct rival *rival = &sim->rival[index];
	struct node *node = clients_pick_node(sim);

	if (!sim->faults)
		return;
	if (rival->client && rival->won && sim_chance(sim, REPEAT_PPM)) {
		clients_try(sim, node, rival->won);
	} else if (!is_waiting(sim, rival)) {
		if (!rival->value || !rival->client)
			rival->value = new_value(sim, rival, node);
		rival->call = clients_try(sim, node, rival->value);
	}
	sim_push(sim, sim_scaled(sim, 2000, 1000ull * sim->config.election_ms), HAPPENS_RIVAL, 0,
		 index);
}

/* A call for a rival's value has ended. */
void rivals_answered(struct sim *sim, u64 number)
{
	const struct call *call = model_call_at(sim, number);
	struct rival *rival = sim->model.value[call->value - 1].rival;

	if (call->value != rival->value ||
	    (call->state != CALL_CHOSEN && call->state != CALL_REFUSED))
		return;
	if (call->state == CALL_CHOSEN)
		rival->won = call->value;
	if (call->state == CALL_CHOSEN || call->why == PAXOS_WHY_LOST)
		rival->known = port_max(rival->known, call->answer);
	rival->value = 0;
	rival->call = 0;
	if (call->why == PAXOS_WHY_SUPERSEDED)
		begin_session(sim, rival);
	else if (rival->client)
		rival->sequence += call->why != PAXOS_WHY_LOST || number % 2;
}

/* ---- an incident: the table forgets a winner, which then retries ---- */

static u64 new_client_call(struct node *node)
{
	struct sim *sim = node->sim;
	u64 number = model_new_value(sim, 8);

	sim->model.value[number - 1].client = history_client_id(history_new_client(sim));
	sim->model.value[number - 1].sequence = 1;
	return model_call(node, CALL_VALUE, number);
}

static void add_crowd(struct node *node)
{
	u32 i;

	node_pause(node);
	for (i = 1; i < CROWD; i++)
		node_take_call(node, new_client_call(node));
	node_resume(node);
	incident_call(node, new_client_call(node));
}

static const struct call *try(struct node *node, u64 value)
{
	return incident_call(node, model_call(node, CALL_VALUE, value));
}

/* Increment the counter on @node, in a healthy group.  The first condition may fail. */
struct rival *rivals_win(struct node *node)
{
	struct sim *sim = node->sim;
	struct rival *rival = &sim->rival[sim->config.rivals];
	u32 attempts;

	*rival = (struct rival) {};
	begin_session(sim, rival);
	for (attempts = 0; !rival->won; attempts++) {
		if (attempts == ATTEMPTS_MAX)
			sim_fail(sim, "rule 15: a rival without competition never wins");
		rival->value = new_value(sim, rival, node);
		try(node, rival->value);
	}
	return rival;
}

/* check/told.c fails the run if a winner is told that it lost, or a loser is left in doubt. */
void rivals_forget_winner(struct sim *sim)
{
	struct node *node = sim->node[sim_one_of(sim, recover_members(sim))];
	struct rival *rival;
	u64 evictions;

	if (sim->config.small_ring || sim->config.unequal_disks || !sim->model.checked_from)
		return;
	rival = rivals_win(node);
	evictions = sim->model.evictions + PAXOS_CLIENTS_MAX + PAXOS_EVICTED_MAX;
	while (sim->model.evictions < evictions) {
		add_crowd(node);
		try(node, rival->won);
	}
	if (try(node, rival->won)->why != PAXOS_WHY_UNCERTAIN)
		sim_fail(sim, "rule 15: the retry of a forgotten winner has no unknown outcome");
	/* A condition that names a recent slot is not affected. */
	rival->value = new_value(sim, rival, node);
	add_crowd(node);
	if (try(node, rival->value)->why != PAXOS_WHY_LOST)
		sim_fail(sim, "rule 15: a new loser is not told that it lost");
}
