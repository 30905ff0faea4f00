// SPDX-License-Identifier: GPL-2.0
/*
 * The lock state machine on a log that may hold anything: its own proposals, entries that another
 * node could have forged, and arbitrary bytes.
 */
#include "../../fuzz/script.h"
#include "../sim/direct.h"

#define NODE	1
#define OWNER	1

struct world {
	struct script script;
	struct direct d;
	struct lock_output output;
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
	request->token = w->d.sm.next - script_below(&w->script, 8);
	request->challenge = bits & 0x80 ? w->d.sm.next - script_below(&w->script, 8) : 0;
}

/* The copy is exactly as long as the entry, so that AddressSanitizer sees any overrun. */
static void apply(struct world *w, const u8 *value, size_t length)
{
	u8 *copy = length ? memcpy(malloc(length), value, length) : NULL;

	direct_apply(&w->d, copy, length);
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
		entry.base = w->d.sm.next - script_below(&w->script, 4);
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
	const struct lock_machine *m = &w->d.machine;
	struct lock_machine copy;
	u8 value[LOCK_ENTRY_SIZE(LOCK_REQUESTS)];
	u64 base;
	u32 i;

	lock_init(&copy, NODE + 1, OWNER + 1, 1000);
	must(lock_entry_parse(value, lock_save(m, value, m->slot), &base) == 1);
	lock_restore(&copy, value, 1);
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
	struct sm_request *request = &w->d.request;
	u64 base;
	u32 i;

	for (claim = w->d.machine.claims; claim && bits >> 2 & 1; claim = claim->next)
		lock_collect(&w->d.machine, claim, w->d.now);
	lock_step(&w->d.machine, &view, w->d.now, out);
	must(out->commands <= LOCK_COMMANDS);
	if (w->d.machine.halted || w->d.machine.restoring)
		must(!out->barrier && !out->commands);
	for (i = 0; i < out->commands; i++)
		must(!sm_submit(&w->d.sm.shared, out->command[i], sizeof(out->command[i])));
	for (i = 0; direct_proposes(&w->d, w->d.sm.next - 1); i++) {
		bool chosen = bits >> 2 >> i % 6 & 1;

		must(!w->d.machine.halted && !w->d.machine.restoring);
		must(lock_entry_parse(request->value, request->length, &base) >= 0);
		if (request->lane == SM_LANE_PARTS)
			check_checkpoint(w);
		sm_answer(&w->d.sm, request->lane, chosen ? 0 : -EIO, w->d.sm.next, w->d.now);
		if (chosen)
			apply(w, request->value, request->length);
	}
}

static void add_claim(struct world *w)
{
	struct lock_claim *claim = calloc(1, sizeof(*claim));
	u8 bits = script_u8(&w->script);

	claim->request.name[0] = 'a' + (bits & 1);
	claim->request.term_ms = 6000;
	claim->lease_ms = 5000;
	claim->nonblock = bits & 2;
	if (!lock_add(&w->d.machine, claim))
		free(claim);
}

static void remove_claim(struct world *w, u32 skip)
{
	struct lock_claim *claim = w->d.machine.claims;

	for (; claim && skip; skip--)
		claim = claim->next;
	if (claim)
		lock_remove(&w->d.machine, claim);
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
		lock_barrier_done(&w->d.machine, w->d.now,
				  w->d.sm.next - script_below(&w->script, 2), w->d.now);
		break;
	case 22 ... 24:
		add_claim(w);
		break;
	case 25 ... 26:
		remove_claim(w, script_below(&w->script, 4));
		break;
	case 27 ... 29:
		w->d.now += 1 << script_below(&w->script, 17);
		break;
	case 30:
		apply_bytes(w);
		break;
	case 31:
		if (!w->d.machine.halted)
			direct_trimmed(&w->d, w->d.sm.next + 1 + script_below(&w->script, 4));
		break;
	}
}

static void check_table(const struct lock_machine *m)
{
	const struct lock_row *row, *earlier;
	bool first;

	must(m->count <= LOCK_REQUESTS && m->claim_count <= LOCK_REQUESTS);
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
	struct lock_machine *m = &w->d.machine;
	u64 deadline[LOCK_REQUESTS] = {};
	const struct lock_row *row;
	u32 i;

	for (i = 0; i < m->count; i++)
		deadline[i] = m->row[i].claim ? m->row[i].claim->deadline : 0;
	lock_barrier_done(m, w->d.now, m->slot, w->d.now);
	for (i = 0, row = m->row; i < m->count; i++, row++)
		if (row->claim && row->claim->deadline != deadline[i])
			must(row->first && !row->request.challenge && !m->halted);
}

int LLVMFuzzerTestOneInput(const u8 *data, size_t size)
{
	static struct world w;

	w.script = (struct script) { data, size };
	w.d.now = 1;
	direct_init(&w.d, NODE, OWNER);
	w.d.sm.space.interval = 4 * sm_cost(0);
	w.d.sm.view.durable = ~0ull;
	w.d.sm.view.trim_due = true;
	while (w.script.left) {
		act(&w);
		check_table(&w.d.machine);
		must(sm_trim_point(&w.d.sm) <= (w.d.machine.halted ? 0 : w.d.machine.slot));
	}
	w.d.now++;
	check_leases(&w);
	while (w.d.machine.claims)
		remove_claim(&w, 0);
	return 0;
}
