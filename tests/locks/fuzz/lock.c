// SPDX-License-Identifier: GPL-2.0
/*
 * The lock state machine on a log that may hold anything: its own proposals, entries that another
 * node could have forged, and arbitrary bytes.
 */
#include "../../../kmod/lock/machine.h"
#include "../../fuzz/script.h"

#define NODE	1
#define OWNER	1

struct world {
	struct script script;
	struct lock_machine machine;
	struct lock_output output;
	u64 next;			/* slot */
	u64 now;
};

/* Few distinct values, so that entries refer to each other and to this node's claims. */
static void draw_request(struct world *w, struct lock_request *request)
{
	u8 bits = script_u8(&w->script);

	*request = (struct lock_request) {
		.owner = bits & 1 ? OWNER : OWNER + 1,
		.node = bits & 2 ? NODE : NODE + 1,
		.name = { 'a' + (bits >> 2 & 1) },
		.serial = bits >> 3 & 7,
		.term_ms = (bits >> 6) * 2000,
	};
	request->token = w->next - script_below(&w->script, 8);
	request->challenge = bits & 0x80 ? w->next - script_below(&w->script, 8) : 0;
}

/* The copy is exactly as long as the entry, so that AddressSanitizer sees any overrun. */
static void apply(struct world *w, const u8 *value, size_t length)
{
	u8 *copy = length ? memcpy(malloc(length), value, length) : NULL;

	if (lock_apply(&w->machine, w->next++, copy, length, w->now))
		w->next = w->machine.slot + 1;
	free(copy);
}

static void forge(struct world *w)
{
	struct lock_entry entry = { .count = 1 };
	u8 value[LOCK_ENTRY_SIZE(LOCK_REQUESTS + 1)];
	struct lock_request request;
	size_t length, i;

	entry.op = 1 + script_below(&w->script, LOCK_CHECKPOINT);
	if (entry.op == LOCK_CHECKPOINT) {
		entry.count = script_below(&w->script, LOCK_REQUESTS + 2);
		entry.base = w->next - script_below(&w->script, 4);
	}
	lock_entry_put(value, &entry);
	for (i = 0; i < entry.count; i++) {
		draw_request(w, &request);
		lock_request_put(value, i, &request);
	}
	length = LOCK_ENTRY_SIZE(entry.count);
	if (script_below(&w->script, 8) == 7) {
		i = script_below(&w->script, length);
		value[i] = script_u8(&w->script);
	}
	if (script_below(&w->script, 16) == 15)
		length = script_below(&w->script, length);
	apply(w, value, length);
}

static void apply_bytes(struct world *w)
{
	size_t length = script_u8(&w->script);

	length = port_min(length, w->script.left);
	apply(w, w->script.at, length);
	w->script.at += length;
	w->script.left -= length;
}

static void check_checkpoint(const struct world *w)
{
	const struct lock_machine *m = &w->machine;
	struct lock_machine copy;
	u32 i;

	lock_init(&copy, NODE + 1, OWNER + 1);
	lock_trimmed(&copy, m->slot + 1);
	/* The table at slot 1 is never restored. */
	if (!copy.restoring)
		return;
	must(lock_apply(&copy, m->slot + 1, w->output.checkpoint, w->output.checkpoint_length, 1));
	must(copy.slot == m->slot && copy.count == m->count);
	for (i = 0; i < m->count; i++) {
		const struct lock_request *a = &copy.row[i].request, *b = &m->row[i].request;

		must(a->owner == b->owner && a->serial == b->serial && a->token == b->token);
		must(a->challenge == b->challenge && a->term_ms == b->term_ms);
		must(a->node == b->node && !memcmp(a->name, b->name, LOCK_NAME_SIZE));
	}
}

/* Step, and apply some of the proposals. */
static void step(struct world *w)
{
	u8 bits = script_u8(&w->script);
	struct lock_view view = { .leads = bits & 1, .up_count = !(bits & 2), .up = { NODE + 1 } };
	struct lock_output *out = &w->output;
	struct lock_claim *claim;
	struct lock_entry entry;
	u32 i;

	for (claim = w->machine.claims; claim && bits >> 2 & 1; claim = claim->next)
		lock_collect(&w->machine, claim, w->now);
	lock_step(&w->machine, &view, w->now, out);
	must(out->commands <= LOCK_COMMANDS);
	if (w->machine.halted || w->machine.restoring)
		must(!out->barrier && !out->commands && !out->checkpoint_length);
	if (out->checkpoint_length)
		check_checkpoint(w);
	for (i = 0; i < out->commands; i++) {
		must(lock_entry_get(out->command[i], sizeof(out->command[i]), &entry) ==
		     LOCK_ENTRY_VALID);
		if (bits >> 2 >> i % 5 & 1)
			apply(w, out->command[i], sizeof(out->command[i]));
	}
	if (out->checkpoint_length && bits & 0x80)
		apply(w, out->checkpoint, out->checkpoint_length);
}

static void add_claim(struct world *w)
{
	struct lock_claim *claim = calloc(1, sizeof(*claim));
	u8 bits = script_u8(&w->script);

	claim->request.name[0] = 'a' + (bits & 1);
	claim->request.term_ms = 6000;
	claim->lease_ms = 5000;
	claim->nonblock = bits & 2;
	if (!lock_add(&w->machine, claim))
		free(claim);
}

static void remove_claim(struct world *w, u32 skip)
{
	struct lock_claim *claim = w->machine.claims;

	for (; claim && skip; skip--)
		claim = claim->next;
	if (claim)
		lock_remove(&w->machine, claim);
	free(claim);
}

static void act(struct world *w)
{
	switch (script_below(&w->script, 32)) {
	case 0 ... 9:
		forge(w);
		break;
	case 10 ... 17:
		step(w);
		break;
	case 18 ... 21:
		lock_barrier_done(&w->machine, w->now, w->next - script_below(&w->script, 2),
				  w->now);
		break;
	case 22 ... 24:
		add_claim(w);
		break;
	case 25 ... 26:
		remove_claim(w, script_below(&w->script, 4));
		break;
	case 27 ... 29:
		w->now += 1 << script_below(&w->script, 17);
		break;
	case 30:
		apply_bytes(w);
		break;
	case 31:
		w->next += 1 + script_below(&w->script, 4);
		lock_trimmed(&w->machine, w->next);
		break;
	}
}

static void check_table(const struct lock_machine *m)
{
	const struct lock_row *row, *earlier;
	bool first;

	must(m->count <= LOCK_REQUESTS && m->claim_count <= LOCK_REQUESTS);
	must(lock_trim_point(m, ~0ull, true) <= (m->halted ? 0 : m->slot));
	for (row = m->row; row < m->row + m->count; row++) {
		first = true;
		for (earlier = m->row; earlier < row; earlier++)
			first &= !!strcmp(earlier->request.name, row->request.name);
		must(row->first == first && lock_name_valid(row->request.name));
		must(!row->claim || row->claim->request.serial == row->request.serial);
	}
}

/* A barrier extends only the leases that the table justifies. */
static void check_leases(struct world *w)
{
	struct lock_machine *m = &w->machine;
	u64 deadline[LOCK_REQUESTS] = {};
	const struct lock_row *row;
	u32 i;

	for (i = 0; i < m->count; i++)
		deadline[i] = m->row[i].claim ? m->row[i].claim->deadline : 0;
	lock_barrier_done(m, w->now, m->slot, w->now);
	for (i = 0, row = m->row; i < m->count; i++, row++)
		if (row->claim && row->claim->deadline != deadline[i])
			must(row->first && !row->request.challenge && !m->halted);
}

int LLVMFuzzerTestOneInput(const u8 *data, size_t size)
{
	static struct world w;

	w = (struct world) { .script = { data, size }, .next = 1, .now = 1 };
	lock_init(&w.machine, NODE, OWNER);
	w.machine.checkpoint_slots = 4;
	while (w.script.left) {
		act(&w);
		check_table(&w.machine);
	}
	w.now++;
	check_leases(&w);
	while (w.machine.claims)
		remove_claim(&w, 0);
	return 0;
}
