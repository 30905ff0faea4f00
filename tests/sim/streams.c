// SPDX-License-Identifier: GPL-2.0
/*
 * Streams: producers of ordered values (rule 8).  check/told.c requires that each value is
 * delivered once, and after its predecessor.
 *
 * A producer without a client id stays on one node, and ignores failures for a while, as a
 * pipelining caller does.  A client moves to another node after a failure or at random, and repeats
 * values that were acknowledged.  It sends one plain value at a time while the log has no order.
 */
#include "sim.h"

#define STREAMS		4u
#define HISTORY		256u	/* values that a stream remembers */
#define WIDTH_MAX	100u	/* values in flight */
#define REPEATS_MAX	(3u * PAXOS_CLIENT_WINDOW)

struct stream {
	struct paxos_producer producer;
	u64 client;			/* 0: none */
	u64 value[HISTORY];		/* by sequence number */
	u64 created, sent, acked;	/* sequence numbers */
	u64 first_call;			/* of the current attempt */
	u32 node, life;
	u32 width, pending;
	bool failed;			/* the current attempt has */
	bool plain;			/* order was refused */
	bool evicted;
};

/* A new attempt, at any node or, after the faults, at a member that can answer. */
static void begin_attempt(struct sim *sim, struct stream *stream)
{
	struct node *node = clients_pick_node(sim);

	stream->node = node->index;
	stream->life = node->life;
	stream->first_call = sim->model.calls + 1;
	stream->width = sim->faults ? sim_scaled(sim, 2, WIDTH_MAX) : WIDTH_MAX;
	stream->sent = stream->acked - sim_below(sim, port_min(stream->acked, REPEATS_MAX) + 1);
	stream->failed = false;
	if (!sim_below(sim, 4))
		stream->plain = false;
	if (stream->plain)
		stream->sent = stream->acked;
}

static void begin_stream(struct sim *sim, struct stream *stream, bool client)
{
	*stream = (struct stream) {
		.client = client ? history_client_id(history_new_client(sim)) : 0,
	};
	begin_attempt(sim, stream);
}

void streams_begin(struct sim *sim)
{
	u32 i;

	if (!sim->config.streams)
		return;
	sim->stream = calloc(STREAMS, sizeof(*sim->stream));
	if (!sim->stream)
		abort();
	for (i = 0; i < STREAMS; i++) {
		begin_stream(sim, &sim->stream[i], i % 2);
		sim_push(sim, sim_below(sim, 200000), HAPPENS_STREAM, 0, i);
	}
}

static void create_value(struct sim *sim, struct stream *stream)
{
	u64 number = model_new_value(sim, sim_between(sim, 8, port_max(sim->config.value_max, 8u)));
	struct value *value = &sim->model.value[number - 1];

	value->stream = stream;
	value->client = stream->client;
	value->after = stream->created ? stream->value[stream->created % HISTORY] : 0;
	value->sequence = ++stream->created;
	value->producer = stream->client ? NULL : &stream->producer;
	stream->value[stream->created % HISTORY] = number;
}

static bool send_value(struct sim *sim, struct stream *stream)
{
	struct node *node = sim->node[stream->node];
	u64 call;

	if (node->life != stream->life || !node_has_room(node, CALL_VALUE)) {
		stream->failed |= node->life != stream->life || stream->client || !stream->pending;
		return false;
	}
	if (stream->sent >= stream->acked + (stream->plain ? 1 : stream->width) ||
	    (stream->sent == stream->created && !sim->faults))
		return false;
	if (stream->sent == stream->created)
		create_value(sim, stream);
	call = model_call(node, CALL_VALUE, stream->value[++stream->sent % HISTORY]);
	model_call_at(sim, call)->ordered = !stream->plain;
	stream->pending++;
	if (sim->faults)
		sim_push(sim, sim_scaled(sim, sim->config.give_up_us / 10, sim->config.give_up_us),
			 HAPPENS_GIVE_UP, node->index, call);
	node_take_call(node, call);
	return true;
}

static bool is_evicted(const struct sim *sim, const struct stream *stream)
{
	return stream->evicted || history_forgot(sim, stream->client);
}

void streams_next(struct sim *sim, u32 index)
{
	struct stream *stream = &sim->stream[index];
	u32 burst = sim->faults ? sim_scaled(sim, 1, WIDTH_MAX) : WIDTH_MAX;
	const struct node *node = sim->node[stream->node];

	if (!stream->client) {
		if (stream->failed && !stream->pending && sim_below(sim, 2))
			begin_stream(sim, stream, false);
	} else if (is_evicted(sim, stream)) {
		begin_stream(sim, stream, true);
	} else if (stream->failed || votes_no_more(node) || node->gone ||
		   (sim->faults && !sim_below(sim, 50))) {
		begin_attempt(sim, stream);
	}
	while (burst-- && send_value(sim, stream))
		;
	if (sim->faults)
		sim_push(sim, calls_pause(sim, sim_below(sim, 8 * sim->config.propose_us)),
			 HAPPENS_STREAM, 0, index);
	else if (stream->client && stream->acked < stream->created)
		sim_push(sim, sim->config.heartbeat_ms * 500, HAPPENS_STREAM, 0, index);
}

/* The deadline for recovery is the group's: no client may spend it pausing or sending slowly. */
void streams_healed(struct sim *sim)
{
	u32 i;

	for (i = 0; sim->stream && i < STREAMS; i++) {
		if (!sim->stream[i].client)
			continue;
		sim->stream[i].width = WIDTH_MAX;
		sim_push(sim, 0, HAPPENS_STREAM, 0, i);
	}
}

/* A call for a stream's value has ended. */
void streams_answered(struct sim *sim, u64 number)
{
	const struct call *call = model_call_at(sim, number);
	const struct value *value = &sim->model.value[call->value - 1];
	struct stream *stream = value->stream;

	if (value->client != stream->client)
		return;
	stream->pending--;
	stream->evicted |= call->state == CALL_REFUSED;
	if (call->state == CALL_CHOSEN) {
		stream->acked = port_max(stream->acked, value->sequence);
	} else if (number >= stream->first_call) {
		stream->failed = true;
		stream->plain |= stream->client && call->why == PAXOS_WHY_NOT_FINALIZED;
	}
}

/* The total length of the values that the clients must still get chosen. */
u64 streams_backlog(const struct sim *sim)
{
	const struct stream *stream;
	u64 bytes = 0, i;

	for (stream = sim->stream; stream && stream < sim->stream + STREAMS; stream++)
		for (i = stream->acked + 1; stream->client && i <= stream->created; i++)
			bytes += sim->model.value[stream->value[i % HISTORY] - 1].length;
	return bytes;
}
