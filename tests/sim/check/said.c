// SPDX-License-Identifier: GPL-2.0
/*
 * Said: may a node say what it says?  Each body is checked when it leaves, against
 * what the disks hold and what others have said, never against what its node thinks.
 */
#include "../sim.h"

typedef unsigned long long ull;

#define BALLOT(ballot)	(ull)paxos_ballot_round(ballot), paxos_ballot_node(ballot)

/* ---- ballots ---- */

static struct ballot_model *find_ballot(struct sim *sim, u64 ballot)
{
	u32 owner = paxos_ballot_node(ballot) - 1, i;

	if (owner >= NODES_MAX)
		sim_fail(sim, "ballot %llu.%u is of a node that never was", BALLOT(ballot));
	for (i = sim->model.ballots[owner]; i--;)
		if (sim->model.ballot[owner][i].ballot == ballot)
			return &sim->model.ballot[owner][i];
	return NULL;
}

/* A tie-breaker begins no campaign, and no node does while the group is calm. */
static void wants_to_lead(const struct node *node, u64 ballot)
{
	if (!(shape_servers(node->sim) >> node->index & 1) && ballot > node->server_ballot)
		sim_fail(node->sim, "tie-breaker: n%u campaigns with ballot %llu.%u", node->id,
			 BALLOT(ballot));
	if (node->sim->calm && !votes_no_more(node))
		sim_fail(node->sim, "a steady leader: n%u wants to lead, and nothing is wrong",
			 node->id);
}

static struct ballot_model *new_ballot(struct node *node, u64 ballot, u64 first)
{
	struct model *model = &node->sim->model;
	u32 *count = &model->ballots[node->index];
	struct ballot_model **list = &model->ballot[node->index];

	wants_to_lead(node, ballot);
	if (!(*count & (*count - 1))) {
		*list = realloc(*list, (2 * *count + 1) * sizeof(**list));
		if (!*list)
			abort();
	}
	(*list)[*count] = (struct ballot_model) {
		.ballot = ballot, .life = node->life, .first = first,
	};
	return &(*list)[(*count)++];
}

/* Does the node alone decide all that is open? */
static bool alone(struct node *node)
{
	u32 self = 1u << node->index;
	struct sim *sim = node->sim;

	return history_majority(sim, node->delivered + 1, self) &&
	       history_majority(sim, node->delivered + history_window(sim, node->delivered), self);
}

/* Rule 3: a ballot belongs to one start of its owner. */
static struct ballot_model *own_ballot(struct node *node, u64 ballot, u64 first)
{
	struct ballot_model *b = find_ballot(node->sim, ballot);

	if (paxos_ballot_node(ballot) != node->id)
		sim_fail(node->sim, "n%u proposes at the ballot %llu.%u of another", node->id,
			 BALLOT(ballot));
	if (node->ballot_used < ballot || node->promised < ballot)
		sim_fail(node->sim, "rule 3: ballot %llu.%u leaves before it is durable",
			 BALLOT(ballot));
	if (b && b->life != node->life)
		sim_fail(node->sim, "rule 3: n%u uses ballot %llu.%u again after a restart",
			 node->id, BALLOT(ballot));
	if (b)
		return b;
	/* Who votes alone asks nobody. */
	if (!first && !alone(node))
		sim_fail(node->sim, "n%u proposes at ballot %llu.%u without a PREPARE", node->id,
			 BALLOT(ballot));
	return new_ballot(node, ballot, first ?: 1);
}

/* ---- phase 1 ---- */

/* The highest ballot below @limit that the disk holds for the slot; 0: none. */
static u64 highest_accepted(struct node *node, u64 slot, u64 limit)
{
	const struct slot_model *at = model_slot(node->sim, slot);
	u64 highest = 0;
	u32 i;

	for (i = 0; i < at->votes; i++)
		if (at->vote[i].durable >> node->index & 1 && at->vote[i].ballot < limit)
			highest = port_max(highest, at->vote[i].ballot);
	return highest;
}

/* Rule 4: the candidate's disk has the entries that its PREPARE names as held. */
static void say_prepare(struct node *node, const struct paxos_message *m)
{
	struct ballot_model *b = own_ballot(node, m->ballot, m->slot);
	u64 slot;

	for (slot = m->slot; slot <= m->echo; slot++)
		if (!model_slot(node->sim, slot)->chosen &&
		    highest_accepted(node, slot, m->ballot) < m->number)
			sim_fail(node->sim, "rule 4: n%u does not hold slot %llu at %llu.%u",
				 node->id, (ull)slot, BALLOT(m->number));
	b->held_ballot = m->number;
	b->held_last = m->echo;
}

/* A promise omits a slot only if nothing was accepted there above what the candidate holds. */
static void reports_nothing(struct node *node, const struct ballot_model *b, u64 end)
{
	for (; node->answer_next < end; node->answer_next++)
		if (highest_accepted(node, node->answer_next, b->ballot) >
		    (node->answer_next <= b->held_last ? b->held_ballot : 0))
			sim_fail(node->sim, "rule 1: n%u promises %llu.%u and leaves out slot %llu, which it accepted",
				 node->id, BALLOT(b->ballot), (ull)node->answer_next);
}

static void say_report(struct node *node, u64 ballot, const struct paxos_item *item)
{
	struct vote *vote;

	if (item->flags & PAXOS_ITEM_CHOSEN) {
		if (item->entry.type)
			model_must_be_chosen(node->sim, "a promise", item->slot,
					     model_key(&item->entry));
		return;
	}
	vote = model_vote(node->sim, item->slot, item->ballot);
	if (!vote || !(vote->durable >> node->index & 1))
		sim_fail(node->sim, "rule 1: n%u reports slot %llu at %llu.%u before it is durable",
			 node->id, (ull)item->slot, BALLOT(item->ballot));
	if (!(item->flags & PAXOS_ITEM_FAULTY) && vote->key != model_key(&item->entry))
		sim_fail(node->sim, "n%u reports another value for slot %llu at %llu.%u than it accepted",
			 node->id, (ull)item->slot, BALLOT(item->ballot));
	if (item->ballot < highest_accepted(node, item->slot, ballot))
		sim_fail(node->sim, "rule 1: n%u reports slot %llu at %llu.%u, and accepted it higher",
			 node->id, (ull)item->slot, BALLOT(item->ballot));
}

static void say_promise(struct node *node, const struct paxos_message *m)
{
	struct ballot_model *b = find_ballot(node->sim, m->ballot);
	u64 *promised = b ? &b->promised[node->index] : NULL;
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	if (node->promised < m->ballot)
		sim_fail(node->sim, "rule 1: n%u promises %llu.%u before it is durable", node->id,
			 BALLOT(m->ballot));
	if (!b)
		sim_fail(node->sim, "n%u promises %llu.%u, which nobody asked for", node->id,
			 BALLOT(m->ballot));
	node->said = port_max(node->said, m->ballot);
	if (!m->index) {
		/* What it began to tell before it trimmed, it may tell to the end. */
		if (m->slot <= node->trimmed)
			sim_fail(node->sim,
				 "rule 6: n%u promises slot %llu, having trimmed through %llu",
				 node->id, (ull)m->slot, (ull)node->trimmed);
		node->answer = m->number;
		node->answer_next = port_max(m->slot, m->commit + 1);
	} else if (node->answer != m->number) {
		sim_fail(node->sim, "rule 4: n%u mixes the fragments of two answers", node->id);
	}
	while (paxos_message_next(m, &cursor, &item)) {
		say_report(node, m->ballot, &item);
		reports_nothing(node, b, item.slot);
		node->answer_next = port_max(node->answer_next, item.slot + 1);
	}
	if (m->index + 1 < m->count)
		return;
	reports_nothing(node, b, node->sim->model.voted + 1);
	*promised = *promised ? port_min(*promised, m->slot) : m->slot;
}

/* A PREPARE was taken in: not of an id that the node's own log shows as removed. */
void model_took_prepare(struct node *node, u64 ballot, u64 promised)
{
	u32 owner = paxos_ballot_node(ballot) - 1;
	struct paxos_hard_state vow;
	u64 removed;

	if (owner >= NODES_MAX || ballot <= promised)
		return;
	removed = node->sim->model.removed[owner];
	if (!removed || removed > node->delivered)
		return;
	paxos_replica_hard_state(node->replica, &vow);
	if (vow.promised == ballot)
		sim_fail(node->sim, "rule 13: n%u promises %llu.%u, of a node that it knows was removed",
			 node->id, BALLOT(ballot));
}

/* ---- phase 2 ---- */

/* Rules 3 and 13: may this ballot propose in this slot at all? */
static void may_propose(struct node *node, const struct ballot_model *b, u64 slot)
{
	u32 promises = 0, i;

	if (slot < b->first)
		sim_fail(node->sim, "rule 3: ballot %llu.%u proposes in slot %llu, and asked from %llu on",
			 BALLOT(b->ballot), (ull)slot, (ull)b->first);
	if (slot > node->delivered + history_window(node->sim, node->delivered))
		sim_fail(node->sim, "rule 13: n%u proposes in slot %llu, and knows the log through %llu",
			 node->id, (ull)slot, (ull)node->delivered);
	for (i = 0; i < node->sim->nodes; i++)
		if (i == node->index || (b->promised[i] && b->promised[i] <= slot))
			promises |= 1u << i;
	if (!history_majority(node->sim, slot, promises))
		sim_fail(node->sim, "rule 13: ballot %llu.%u proposes in slot %llu with promises of 0x%x, no majority of its voters 0x%x",
			 BALLOT(b->ballot), (ull)slot, promises,
			 history_config(node->sim, slot)->voters);
}

static void say_accept(struct node *node, const struct paxos_message *m)
{
	const struct ballot_model *b = own_ballot(node, m->ballot, 0);
	struct paxos_cursor cursor = {};
	struct paxos_item item;

	while (paxos_message_next(m, &cursor, &item)) {
		if (!model_vote(node->sim, item.slot, m->ballot)) {
			may_propose(node, b, item.slot);
			inside_check_governs(node, item.slot);
		}
		model_vote_for(node->sim, item.slot, m->ballot, model_key(&item.entry));
		if (item.entry.type == PAXOS_ENTRY_VALUE)
			model_number(node->sim, &item.entry.value);
	}
}

static void say_accepted(struct node *node, const struct paxos_message *m)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	struct vote *vote;
	u64 slot;

	if (node->promised < m->ballot)
		sim_fail(node->sim, "rule 2: n%u accepted at %llu.%u, and that promise is not durable",
			 node->id, BALLOT(m->ballot));
	while (paxos_message_next(m, &cursor, &item)) {
		for (slot = item.slot; slot < item.slot + item.ballot; slot++) {
			vote = model_vote(node->sim, slot, m->ballot);
			if (!vote || !(vote->durable >> node->index & 1))
				sim_fail(node->sim, "rule 1: n%u says that it accepted slot %llu at %llu.%u before that is durable",
					 node->id, (ull)slot, BALLOT(m->ballot));
		}
		inside_check_governs(node, slot - 1);
	}
}

/* ---- the rest ---- */

static void say_learnt(struct node *node, const struct paxos_message *m)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	struct vote *vote;
	u64 key;

	while (paxos_message_next(m, &cursor, &item)) {
		vote = model_vote(node->sim, item.slot, item.ballot);
		/* Rule 9: its value is lost, but its ballot still says which one it was. */
		if (item.flags & PAXOS_ITEM_FAULTY)
			key = vote ? vote->key : 0;
		else
			key = model_key(&item.entry);
		model_must_be_chosen(node->sim, "an answer", item.slot, key);
		if (!vote || vote->key != key)
			sim_fail(node->sim, "rule 5: an answer names ballot %llu.%u for slot %llu, where nobody proposed it",
				 BALLOT(item.ballot), (ull)item.slot);
	}
}

/* Rule 8: a client's proposal is sent only while its caller waits. */
static void say_forward(struct node *node, const struct paxos_message *m)
{
	struct paxos_cursor cursor = {};
	struct paxos_item item;
	u64 number;

	while (!(m->flags & PAXOS_FLAG_RELAYED) && paxos_message_next(m, &cursor, &item)) {
		if (!item.entry.id.client)
			continue;
		number = model_number(node->sim, &item.entry.value);
		if (!node->sim->model.value[number - 1].pending[node->index])
			sim_fail(node->sim, "rule 8: n%u sends value %llu after its client gave up",
				 node->id, (ull)number);
	}
}

/* What is claimed may be held against the node: it must not be able to lose it. */
static void say_claim(struct node *node, u64 promised, u64 durable)
{
	if (promised > node->promised)
		sim_fail(node->sim, "rule 10: n%u claims the promise %llu.%u, which is not durable",
			 node->id, BALLOT(promised));
	if (durable > node->recorded)
		sim_fail(node->sim, "rule 10: n%u claims to know all through %llu durably; it is %llu",
			 node->id, (ull)durable, (ull)node->recorded);
}

/* A node that has lost durable state or has diverged says nothing that counts. */
static void say_nothing(struct node *node, u8 type)
{
	switch (type) {
	case PAXOS_PREVOTE:
	case PAXOS_PREVOTE_YES:
	case PAXOS_PREPARE:
	case PAXOS_PROMISE:
	case PAXOS_ACCEPT:
	case PAXOS_ACCEPTED:
	case PAXOS_HEARTBEAT:
	case PAXOS_HEARTBEAT_ACK:
	case PAXOS_BARRIER_ANSWER:
	case PAXOS_READ_ACK:
		sim_fail(node->sim, "rules 7, 16: n%u must not vote, and sends a %s", node->id,
			 paxos_message_name(type));
	}
}

/* Rule 10: nobody votes before each voter has confirmed one and the same disk for each. */
static void say_confirmed(struct node *node)
{
	struct sim *sim = node->sim;
	u32 voters = (1u << sim->config.voters) - 1, i;

	for (i = 0; i < sim->config.voters; i++)
		if (voters & ~(sim->node[i]->pinned | 1u << i))
			sim_fail(sim, "rule 10: n%u takes part, and n%u has not confirmed all disks",
				 node->id, i + 1);
	sim->model.confirmed = true;
}

/* A READ_ACK covers each vote of its sender. */
static void say_highest(struct node *node, u64 highest)
{
	const struct slot_model *at;
	u32 i;

	for (u64 slot = highest + 1; slot <= node->sim->model.voted; slot++)
		for (i = 0, at = model_slot(node->sim, slot); i < at->votes; i++)
			if (at->vote[i].durable >> node->index & 1)
				sim_fail(node->sim, "barrier: n%u hides its vote in slot %llu",
					 node->id, (ull)slot);
}

/* Until its history is compared, a node that returns from a fork may promise for later slots. */
static void count_forked_promise(struct node *node, const struct paxos_message *m)
{
	struct ballot_model *b;

	if (!node->sim->forked || m->type != PAXOS_PROMISE)
		return;
	b = find_ballot(node->sim, m->ballot);
	if (b)
		b->promised[node->index] = m->slot;
}

/* A body leaves the node now. */
void model_send(struct node *node, const struct paxos_message *m)
{
	struct sim *sim = node->sim;

	if (node->failed)
		sim_fail(sim, "n%u speaks after its disk failed", node->id);
	if (node->stopped)
		say_nothing(node, m->type);
	if (node->forked) {
		count_forked_promise(node, m);
		return;
	}
	/* Whose disk is another, knows nothing of it: it may ask for votes, which nobody hears. */
	if (node->mute && !node->forgotten &&
	    (m->type == PAXOS_PREVOTE || m->type == PAXOS_PREPARE))
		return;
	if (node->forgotten || node->mute)
		say_nothing(node, m->type);
	if (!sim->model.confirmed && (m->type == PAXOS_PREPARE || m->type == PAXOS_PROMISE ||
				      m->type == PAXOS_PREVOTE || m->type == PAXOS_ACCEPTED))
		say_confirmed(node);
	if (m->commit > sim->model.prefix)
		sim_fail(sim, "%s says that all through slot %llu are chosen; it is %llu",
			 paxos_message_name(m->type), (ull)m->commit, (ull)sim->model.prefix);
	switch (m->type) {
	case PAXOS_HELLO:
		say_claim(node, m->ballot, m->slot);
		break;
	case PAXOS_PREVOTE:
		wants_to_lead(node, m->ballot);
		break;
	case PAXOS_PREPARE:
		say_prepare(node, m);
		break;
	case PAXOS_ACCEPT:
		say_accept(node, m);
		break;
	case PAXOS_HEARTBEAT:
		own_ballot(node, m->ballot, 0);
		break;
	case PAXOS_HEARTBEAT_ACK:
		say_claim(node, 0, m->slot);
		break;
	case PAXOS_PROMISE:
		say_promise(node, m);
		break;
	case PAXOS_ACCEPTED:
		say_accepted(node, m);
		break;
	case PAXOS_NACK:
		if (node->promised < m->ballot)
			sim_fail(sim, "n%u refuses by a promise that is not durable", node->id);
		break;
	case PAXOS_FORWARD:
		say_forward(node, m);
		break;
	case PAXOS_LEARNT:
		say_learnt(node, m);
		break;
	case PAXOS_READ_ACK:
		say_highest(node, m->slot);
		break;
	}
}
