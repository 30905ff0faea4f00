// SPDX-License-Identifier: GPL-2.0
/* The one sequence of values.  The first host to apply a position defines it for all others. */
#include <string.h>

#include "host.h"

static struct state state_at(size_t length)
{
	return (struct state) {
		.count = world.base.count + length,
		.hash = length ? world.history[length - 1].hash : world.base.hash,
	};
}

struct state history_end(void)
{
	return state_at(world.length);
}

uint64_t history_count(uint64_t slot)
{
	size_t length = world.length;

	while (length && world.history[length - 1].slot > slot)
		length--;
	return world.base.count + length;
}

bool history_has(const struct state *state)
{
	uint64_t length = state->count - world.base.count;

	return state->count >= world.base.count && length <= world.length &&
	       state_at(length).hash == state->hash;
}

static void append(struct request *request, uint64_t slot, uint64_t hash)
{
	if (request->applied)
		fail("value %lu was applied twice", request->number);
	if (request->outcome == REFUSED)
		fail("value %lu was applied after it was refused with %s", request->number,
		     strerror(-request->error));
	require(!world.length || world.history[world.length - 1].slot <= slot);
	request->applied = true;
	world.history = grow(world.history, world.length, sizeof(*world.history));
	world.history[world.length++] = (struct history_entry) { request, slot, hash };
}

void history_apply(struct host *host, struct request *request, uint64_t slot)
{
	size_t position = host->state.count - world.base.count;
	uint64_t hash = mix(host->state.hash + request->number);
	const struct node *node = host->process.node;

	/* Until it reads the log again, a handle cannot know of a salvage. */
	if (node->unnoticed && slot > node->common) {
		host->diverged = true;
	} else if (host->diverged || !history_has(&host->state)) {
		fail("host %u applied slot %lu to a state of another history", host->index, slot);
	} else if (position == world.length) {
		append(request, slot, hash);
	} else if (world.history[position].request != request ||
		   world.history[position].slot != slot) {
		fail("host %u applied value %lu of slot %lu where others applied %lu of slot %lu",
		     host->index, request->number, slot, world.history[position].request->number,
		     world.history[position].slot);
	}
	host->state.count++;
	host->state.hash = hash;
}

static void note_import(void)
{
	bool possible = false;

	for (size_t i = 0; i < world.requests; i++)
		possible |= world.request[i]->kind == IMPORT &&
			    world.request[i]->outcome != REFUSED;
	if (!possible || world.length)
		fail("a backup was restored although %s",
		     possible ? "values had been applied" : "its import was refused");
	world.base = world.offered;
}

void history_restore(struct host *host, const struct state *state)
{
	if (state->count && !world.base.count && state->count == world.offered.count &&
	    state->hash == world.offered.hash)
		note_import();
	host->diverged = state->count && !history_has(state);
	if (host->diverged && !host->process.node->unnoticed)
		fail("host %u restored a state of another history", host->index);
	if (!host->diverged && !host->keeps_state && state->count < host->state.count)
		fail("host %u went back from %lu values to %lu", host->index, host->state.count,
		     state->count);
	host->state = *state;
}

void history_truncate(uint64_t slot)
{
	while (world.length && world.history[world.length - 1].slot > slot)
		world.history[--world.length].request->applied = false;
	if (!slot)
		world.base = (struct state) { 0 };
	for (struct host *host = world.host; is_host(host); host++)
		host->diverged |= host->state.count && !history_has(&host->state);
	for (size_t i = 0; i < world.requests; i++)
		world.request[i]->floor = 0;
}

struct state state_in(const struct bytes *snapshot)
{
	struct state state = { 0 };

	if (snapshot && snapshot->size >= sizeof(state))
		memcpy(&state, snapshot->data + snapshot->size - sizeof(state), sizeof(state));
	return state;
}
