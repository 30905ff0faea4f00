// SPDX-License-Identifier: GPL-2.0
/*
 * History: what the log says, slot by slot, by rules written down a second time.
 *
 * Who governs which slots (rule 13) and what is delivered (rules 8, 15) follows from
 * the chosen entries alone; here without the bounds that the core's table needs.
 * Slots come in order, when somebody delivers them for the first time: a node
 * that proposes in slot t has delivered all that determine its voters.
 */
#include "../sim.h"

typedef unsigned long long ull;

void history_begin(struct sim *sim)
{
	struct model *model = &sim->model;

	model->config[0] = (struct config_model) {
		.members = (1u << sim->config.members) - 1,
		.voters = (1u << sim->config.voters) - 1,
	};
	model->configs = 1;
	model->rules = 1;
}

void history_exit(struct sim *sim)
{
	struct model *model = &sim->model;
	u32 i;

	for (i = 0; i < NODES_MAX; i++)
		free(model->session[i].seen);
	for (i = 0; i < model->clients; i++)
		free(model->client[i].slot);
	free(model->client);
	free(model->table);
}

/* ---- members ---- */

const struct config_model *history_newest(struct sim *sim)
{
	return &sim->model.config[sim->model.configs - 1];
}

/* Rule 13: the window of a node that has delivered @slot. */
u32 history_window(const struct sim *sim, u64 slot)
{
	return sim->model.widened && slot >= sim->model.widened ? PAXOS_WIDE_WINDOW : PAXOS_WINDOW;
}

/* config(@slot). */
const struct config_model *history_config(struct sim *sim, u64 slot)
{
	struct model *model = &sim->model;
	u32 i = model->configs - 1;

	if (slot > model->top + history_window(sim, model->top))
		sim_fail(sim, "rule 13: slot %llu is used, and nobody knows who governs it",
			 (ull)slot);
	while (i && slot < model->config[i].governs)
		i--;
	return &model->config[i];
}

bool history_majority(struct sim *sim, u64 slot, u32 nodes)
{
	u32 voters = history_config(sim, slot)->voters;

	return __builtin_popcount(nodes & voters) > __builtin_popcount(voters) / 2;
}

static bool read_config(struct sim *sim, const struct paxos_entry *entry,
			struct config_model *config, u64 *base)
{
	static struct paxos_config read;
	u32 i;

	if (!paxos_config_decode(&read, base, entry->value.data, entry->value.length))
		sim_fail(sim, "a configuration is malformed");
	*config = (struct config_model) {};
	for (i = 0; i < read.members; i++) {
		u32 node = read.member[i].node - 1u;

		if (node >= NODES_MAX || !sim->node[node])
			sim_fail(sim, "a configuration has node %u, which never was",
				 read.member[i].node);
		config->members |= 1u << node;
		if (read.member[i].voter)
			config->voters |= 1u << node;
	}
	return config->voters;
}

/* The CONFIG in @slot takes effect only if it follows from the newest one, in force. */
static bool change(struct sim *sim, u64 slot, const struct paxos_entry *entry)
{
	struct model *model = &sim->model;
	const struct config_model *newest = history_newest(sim);
	struct config_model config;
	u64 base;
	u32 i;

	if (!read_config(sim, entry, &config, &base) || base != newest->slot ||
	    slot < newest->governs)
		return false;
	for (i = 0; i < NODES_MAX; i++)
		if (config.members >> i & 1 && model->removed[i])
			return false;
	if (model->configs == CONFIGS_MAX)
		sim_fail(sim, "more configurations than the simulator has room for");
	for (i = 0; i < NODES_MAX; i++)
		if (newest->members & ~config.members & 1u << i)
			model->removed[i] = slot;
	config.slot = slot;
	config.governs = slot + history_window(sim, slot);
	model->config[model->configs++] = config;
	trace(sim, "configuration of slot %llu: members 0x%x, voters 0x%x", (ull)slot,
	      config.members, config.voters);
	return true;
}

/* It will not vote any more, whatever comes. */
bool votes_no_more(const struct node *node)
{
	return node->dead || node->mute || node->forgotten;
}

/* Extend the @array of *@room elements of @size bytes with zeros, so that it has @index. */
static void *extend(void *array, u64 *room, u64 index, size_t size)
{
	u64 old = *room;

	if (index < old)
		return array;
	*room = 2 * index + 8;
	array = realloc(array, *room * size);
	if (!array)
		abort();
	memset(array + old * size, 0, (*room - old) * size);
	return array;
}

/* ---- origins ---- */

static bool origin_delivers(struct sim *sim, const struct paxos_proposal_id *id)
{
	struct session_model *s = &sim->model.session[id->origin - 1];
	u32 window = sim->model.checked_from ? PAXOS_WIDE_DEDUP_WINDOW : PAXOS_DEDUP_WINDOW;

	if (!(history_newest(sim)->members >> (id->origin - 1) & 1) ||
	    id->incarnation < s->incarnation)
		return false;
	if (id->incarnation > s->incarnation) {
		s->incarnation = id->incarnation;
		s->nonce = id->nonce;
		s->through = 0;
		if (s->room)
			memset(s->seen, 0, s->room);
	} else if (id->nonce != s->nonce) {
		return false;
	}
	if (id->sequence >= 1u << 20)
		sim_fail(sim, "sequence %llu is absurd", (ull)id->sequence);
	/* So the window hides nothing: all that is below it was delivered. */
	if (id->sequence > s->through + window)
		sim_fail(sim, "rule 8: n%u sends sequence %llu before %llu is delivered",
			 id->origin, (ull)id->sequence, (ull)s->through + 1);
	s->seen = extend(s->seen, &s->room, id->sequence + 1, 1);
	if (s->seen[id->sequence])
		return false;
	s->seen[id->sequence] = 1;
	while (s->seen[s->through + 1])
		s->through++;
	return true;
}

/* Were all lower sequence numbers of @id's incarnation delivered? */
static bool origin_is_ready(struct sim *sim, const struct paxos_proposal_id *id)
{
	const struct session_model *s = &sim->model.session[id->origin - 1];

	return id->sequence == 1 ||
	       (id->incarnation == s->incarnation && id->sequence <= s->through + 1);
}

/* ---- clients: the number is part of the id ---- */

#define CLIENT_BITS	16u

u32 history_new_client(struct sim *sim)
{
	struct model *model = &sim->model;

	if (!(model->clients & (model->clients - 1))) {
		model->client = realloc(model->client,
					(2 * model->clients + 1) * sizeof(*model->client));
		if (!model->client)
			abort();
	}
	if (model->clients >> CLIENT_BITS)
		sim_fail(sim, "more clients than the simulator has numbers for");
	model->client[model->clients] = (struct client_model) {};
	return model->clients++;
}

u64 history_client_id(u32 client)
{
	u64 mixed = client;

	return random_next(&mixed) << CLIENT_BITS | client;
}

/* Whose last delivery is the longest ago goes. */
static void evict_one(struct model *model)
{
	struct client_model *oldest = NULL;
	u32 i;

	for (i = 0; i < model->clients; i++)
		if (model->client[i].live && (!oldest || model->client[i].used < oldest->used))
			oldest = &model->client[i];
	oldest->live = false;
	model->evicted_used = oldest->used;
	oldest->gone = ++model->evictions;
	model->live_clients--;
}

/* Nothing is known of it any more: whatever it says now is a new client's. */
static void forget_client(struct client_model *client)
{
	free(client->slot);
	*client = (struct client_model) { .forgotten = true };
}

struct client_model *history_client(const struct sim *sim, u64 client_id)
{
	return &sim->model.client[client_id & ((1u << CLIENT_BITS) - 1)];
}

/* The slot that delivered @sequence of a client; 0: none, or the log has forgotten it. */
u64 history_slot_of(const struct sim *sim, u64 client_id, u64 sequence)
{
	const struct client_model *c = history_client(sim, client_id);

	return sequence < c->room ? c->slot[sequence] : 0;
}

/* Rule 14: the stream checksum of a client's values 1 to @through; 0: it must be unknown. */
u64 history_stream(const struct sim *sim, u64 client_id, u64 through)
{
	const struct paxos_value *value;
	u64 stream = 1, sequence, slot;

	for (sequence = 1; sequence <= through; sequence++) {
		slot = history_slot_of(sim, client_id, sequence);
		if (!sim->model.checked_from || slot < sim->model.checked_from)
			return 0;
		value = &sim->model.slot[slot].entry.value;
		stream ^= ~port_crc32c(~0u, value->data, value->length) ?: 1;
		stream = random_next(&stream);
	}
	return stream;
}

/* Did the log forget it, so that what it had delivered may be delivered again? */
bool history_forgot(const struct sim *sim, u64 client_id)
{
	return history_client(sim, client_id)->forgotten;
}

/* Rule 15: the no-op that raises the format to 6 names the last value, or a table after it. */
static void name_last_value(struct sim *sim, u64 slot, u64 named)
{
	struct slot_model *at = &sim->model.slot[slot];

	if (named == at->value_slot)
		return;
	if (named < at->value_slot || named >= slot || !sim->model.slot[named].tabled)
		sim_fail(sim, "rule 15: the upgrade names slot %llu; the last value is in %llu",
			 (ull)named, (ull)at->value_slot);
	fault_did(FAULT_INEXACT);
	at->last_value = named;
}

/* From the next slot on; by the rules of before, who has gone was known by a filter alone. */
static void raise_rules(struct sim *sim, u64 slot, u64 rules)
{
	struct model *model = &sim->model;
	u32 i;

	if (rules <= model->rules)
		return;
	for (i = 0; i < model->clients && model->rules < 2; i++)
		if (model->client[i].gone)
			forget_client(&model->client[i]);
	trace(sim, "the log is of rules %llu now; %llu clients had gone", (ull)rules,
	      (ull)model->evictions);
	upgrade_check(sim, slot, rules);
	if (model->rules < 2) {
		model->raised = slot;
		model->evictions = 0;
	}
	if (model->rules < PAXOS_LOG_FORMAT_ORDER && rules >= PAXOS_LOG_FORMAT_ORDER)
		model->ordered_from = slot;
	if (rules >= PAXOS_LOG_FORMAT_CHECKED)
		model->checked_from = slot;
	model->rules = rules;
}

static void apply_format(struct sim *sim, u64 slot, const struct paxos_proposal_id *id)
{
	struct model *model = &sim->model;

	if (slot > 1 && id->nonce == 1 && !model->widened) {
		if (!model->checked_from)
			sim_fail(sim, "rule 13: slot %llu widens a log of format %llu", (ull)slot,
				 (ull)model->rules);
		trace(sim, "the log is wide after slot %llu", (ull)slot);
		fault_did(FAULT_WIDENED);
		model->widened = slot;
	}
	raise_rules(sim, slot, id->sequence);
	if (slot > 1 && slot == model->checked_from)
		name_last_value(sim, slot, id->incarnation);
}

/* @type: how the core delivers it, where only its filter of evicted clients knows. */
static bool client_delivers(struct sim *sim, u64 slot, const struct paxos_proposal_id *id, u8 type)
{
	struct model *model = &sim->model;
	u32 number = id->incarnation & ((1u << CLIENT_BITS) - 1);
	struct client_model *c;

	if (number >= model->clients || id->incarnation != history_client_id(number))
		sim_fail(sim, "validity: slot %llu is of a client that never was", (ull)slot);
	c = &model->client[number];
	if (c->gone && model->rules >= 2 && model->evictions - c->gone >= PAXOS_EVICTED_MAX)
		forget_client(c);
	if (c->gone)
		return false;
	if (!c->live) {
		/* The filter of rules 1 may take it for one that has gone. */
		if (model->rules < 2 && model->evictions && type == PAXOS_ENTRY_NOOP)
			return false;
		if (model->live_clients == PAXOS_CLIENTS_MAX)
			evict_one(model);
		c->live = true;
		model->live_clients++;
	}
	c->slot = extend(c->slot, &c->room, id->sequence, sizeof(*c->slot));
	if (id->sequence + PAXOS_CLIENT_WINDOW <= c->newest || c->slot[id->sequence])
		return false;
	c->slot[id->sequence] = slot;
	c->newest = port_max(c->newest, id->sequence);
	c->used = slot;
	return true;
}

/* May an ordered entry with @id be delivered now?  An evicted client can only begin again. */
static bool is_in_order(struct sim *sim, u64 slot, const struct paxos_proposal_id *id)
{
	const struct client_model *c;

	if (!sim->model.ordered_from)
		sim_fail(sim, "upgrade: slot %llu is ordered before the log supports that",
			 (ull)slot);
	if (!id->client)
		return origin_is_ready(sim, id);
	c = history_client(sim, id->incarnation);
	return id->sequence <= (c->live ? c->newest : 0) + 1;
}

static u8 type_of(struct sim *sim, u64 slot, const struct slot_model *at)
{
	const struct paxos_entry *entry = &at->entry;
	const struct paxos_proposal_id *id = &entry->id;
	bool loses = entry->condition && entry->condition != at->last_value + 1;

	if (entry->type == PAXOS_ENTRY_FORMAT)
		apply_format(sim, slot, id);
	if (entry->condition && !sim->model.checked_from)
		sim_fail(sim, "upgrade: slot %llu is conditional before the log supports that",
			 (ull)slot);
	if (slot == 1 && !sim->config.upgrade && sim->model.rules != PAXOS_LOG_FORMAT)
		sim_fail(sim, "upgrade: a new group does not begin with the newest log format");
	if (entry->type == PAXOS_ENTRY_NOOP || entry->type == PAXOS_ENTRY_FORMAT)
		return PAXOS_ENTRY_NOOP;
	if (!id->origin || id->origin > NODES_MAX || !sim->node[id->origin - 1])
		sim_fail(sim, "validity: slot %llu is of node %u, which never was", (ull)slot,
			 id->origin);
	if (entry->ordered && !is_in_order(sim, slot, id)) {
		fault_did(FAULT_EARLY);
		return PAXOS_ENTRY_NOOP;
	}
	/* Rule 15: a client's loser leaves no trace, and a node's uses up its id. */
	if (id->client ? loses || !client_delivers(sim, slot, id, at->type) :
			 !origin_delivers(sim, id) || loses)
		return PAXOS_ENTRY_NOOP;
	if (entry->type == PAXOS_ENTRY_CONFIG && !change(sim, slot, entry))
		return PAXOS_ENTRY_NOOP;
	return entry->type;
}

/* The next @slot has its entry: as what is it to be delivered? */
u8 history_apply(struct sim *sim, u64 slot)
{
	struct slot_model *at = &sim->model.slot[slot];
	u8 type;

	at->last_value = at[-1].last_value;
	at->value_slot = at[-1].value_slot;
	at->count = at[-1].count;
	type = type_of(sim, slot, at);
	if (type == PAXOS_ENTRY_VALUE) {
		at->last_value = slot;
		at->value_slot = slot;
	}
	return type;
}

/* ---- the core's table, from the first slot on ---- */

static void first_table(struct sim *sim, struct paxos_table *table)
{
	struct paxos_config config = { .members = sim->config.members };
	u32 i;

	for (i = 0; i < config.members; i++) {
		config.member[i].node = i + 1;
		config.member[i].voter = i < sim->config.voters;
	}
	paxos_table_first(table, &config);
}

/* The table at @slot, which somebody has delivered; valid until the next call. */
const struct paxos_table *history_table(struct sim *sim, u64 slot)
{
	struct model *model = &sim->model;
	const struct slot_model *at;
	u64 first;

	if (slot > model->top)
		sim_fail(sim, "shell: a table at slot %llu, which nobody has delivered", (ull)slot);
	if (!model->table) {
		model->table = malloc(sizeof(*model->table));
		if (!model->table)
			abort();
		first_table(sim, model->table);
	}
	if (model->table->slot > slot)
		first_table(sim, model->table);
	while (model->table->slot < slot) {
		at = &model->slot[model->table->slot + 1];
		if (paxos_table_apply(model->table, &at->entry, &first) != at->type)
			sim_fail(sim, "rule 8: slot %llu was delivered otherwise than the table has it",
				 (ull)model->table->slot);
	}
	return model->table;
}
