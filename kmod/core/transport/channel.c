// SPDX-License-Identifier: GPL-2.0
/*
 * Queueing, segmentation and reassembly of channel messages.
 *
 * A message waits in its path's queue, and enters the bulk lane in segments.  The lane is first in,
 * first out, so protocol traffic gets priority in two ways: segments are short, and they enter only
 * when the lane is idle or the protocol has had its share.
 *
 * This file owns each path's struct paxos_channel_path.  Messages are queued by
 * paxos_channel_send(), move to the lane in paxos_paths_next(), and are reassembled by
 * paxos_channel_receive().  The caller serializes these with all other calls for the replica.
 */
#include "lane.h"

#define SEGMENT_MIN	1024u		/* fits one datagram */
#define SEGMENT_MAX	16384u
#define SHARE		3u		/* protocol bytes for each channel byte on a busy path */
#define DELAY_SHARE	32u		/* election timeout / tolerated queueing delay */

/* Allocate a message for @length bytes of data.  Returns NULL if out of memory. */
struct paxos_channel_message *paxos_channel_message_new(const char *name, u16 node, u32 length)
{
	struct paxos_buf *buf = paxos_buf_new(sizeof(struct paxos_channel_message) + length);
	struct paxos_channel_message *message;

	if (!buf)
		return NULL;
	message = (struct paxos_channel_message *)paxos_buf_data(buf);
	memset(message, 0, sizeof(*message));
	message->self = buf;
	message->node = node;
	message->length = length;
	memcpy(message->name, name, strnlen(name, PAXOS_NAME_MAX));
	return message;
}

void paxos_channel_message_free(struct paxos_channel_message *message)
{
	if (message)
		paxos_buf_put(message->self);
}

/* ---- sending ---- */

static u32 cost_of(const struct paxos_channel_message *message)
{
	return port_max(message->length, PAXOS_CHANNEL_COST_MIN);
}

static u32 queued_bytes(const struct paxos_paths *paths)
{
	u32 bytes = 0, member;

	for (member = 0; member < PAXOS_MEMBERS_MAX; member++)
		if (paths->path[member])
			bytes += paths->path[member]->channel.bytes;
	return bytes;
}

/*
 * Queue @message for @member, and take ownership of it.  Returns false, and leaves @message with
 * the caller, if a queue limit is reached or the path cannot be opened.
 */
bool paxos_channel_enqueue(struct paxos_paths *paths, u32 member,
			   struct paxos_channel_message *message)
{
	struct paxos_path *path = paxos_paths_open(paths, member);
	struct paxos_channel_path *channel;

	if (!path || path->channel.bytes + cost_of(message) > PAXOS_CHANNEL_PEER_BYTES ||
	    queued_bytes(paths) + cost_of(message) > PAXOS_CHANNEL_GROUP_BYTES)
		return false;
	channel = &path->channel;
	message->number = paxos_paths_number(paths);
	if (channel->first) {
		channel->last->next = message;
	} else {
		channel->first = message;
		channel->credit = 0;
	}
	channel->last = message;
	channel->bytes += cost_of(message);
	paths->work |= paxos_bit(member);
	return true;
}

static void drop_first(struct paxos_channel_path *channel)
{
	struct paxos_channel_message *message = channel->first;

	channel->first = message->next;
	channel->bytes -= cost_of(message);
	paxos_channel_message_free(message);
}

/* Drop all queued messages, because the peer is silent or its session has ended. */
void paxos_channel_discard(struct paxos_channel_path *channel)
{
	while (channel->first)
		drop_first(channel);
}

/* The largest segment that uses only capacity which protocol traffic does not need now, or 0. */
static u32 spare_bytes(const struct paxos_paths *paths, struct paxos_path *path)
{
	struct paxos_lane *lane = &path->bulk;
	/* A single low sample would release a whole window, and the queue would oscillate. */
	u32 rtt_us = port_max(lane->rtt.latest_us, lane->rtt.smoothed_us);

	if (paxos_lane_next(lane) || lane->tail - lane->head >= PAXOS_BULK_MAX / 4)
		return 0;
	if (!lane->rtt.latest_us || rtt_us <= lane->rtt.min_us + paths->timeout_us / DELAY_SHARE)
		return SEGMENT_MAX;
	/*
	 * While there is a queue in the network, keep only a little data in flight.  The congestion
	 * window may be much larger, and a quarter of it would double that queue.
	 */
	return path->started_bytes < PAXOS_CWND_INITIAL ? PAXOS_CWND_INITIAL / 4 : 0;
}

/* Has protocol traffic had its share, so that @bytes are due even on a busy path? */
static bool segment_is_due(const struct paxos_path *path, u32 bytes)
{
	return path->channel.credit >= SHARE * bytes && !paxos_lane_crowded(&path->bulk);
}

/* Put the next @bytes of @message into the bulk lane; false if that fails. */
static bool send_segment(struct paxos_paths *paths, u32 member,
			 const struct paxos_channel_message *message, u32 bytes, u64 now_us)
{
	/* A CHANNEL message has the segment's offset in @slot, and the total length in @echo. */
	struct paxos_message fields = {
		.slot = message->done, .number = message->number, .echo = message->length,
	};
	u32 name = strnlen(message->name, PAXOS_NAME_MAX), refused;
	u32 length = PAXOS_BODY_SIZE + 2 * sizeof(__le32) + name + bytes;
	struct paxos_buf *body = paxos_buf_new(length);
	struct paxos_writer writer;

	if (!body)
		return false;
	paxos_writer_begin(&writer, paxos_buf_data(body), length);
	paxos_writer_bytes(&writer, (const u8 *)message->name, name);
	paxos_writer_bytes(&writer, message->data + message->done, bytes);
	paxos_writer_end(&writer, &fields);
	refused = paxos_paths_send(paths, paxos_bit(member), PAXOS_CHANNEL, body, length, now_us);
	paxos_buf_put(body);
	return !refused;
}

/* Move as much of the queue for @member into its bulk lane as its priority allows. */
void paxos_channel_feed(struct paxos_paths *paths, u32 member, u64 now_us)
{
	struct paxos_path *path = paths->path[member];
	struct paxos_channel_path *channel = &path->channel;
	struct paxos_channel_message *message;
	u32 bytes, spare, credit;

	while ((message = channel->first)) {
		/* Protocol messages wait behind a segment, for about a quarter of a round trip. */
		bytes = port_min(port_max(path->congestion.window / 4, SEGMENT_MIN), SEGMENT_MAX);
		bytes = port_min(bytes, message->length - message->done);
		if (!segment_is_due(path, port_max(bytes, SEGMENT_MIN))) {
			spare = spare_bytes(paths, path);
			if (!spare)
				return;
			bytes = port_min(bytes, spare);
		}
		credit = port_min(channel->credit, SHARE * PAXOS_VALUE_MAX);
		if (!send_segment(paths, member, message, bytes, now_us)) {
			drop_first(channel);
			continue;
		}
		channel->credit = credit - port_min(credit, SHARE * port_max(bytes, SEGMENT_MIN));
		message->done += bytes;
		if (message->done == message->length)
			drop_first(channel);
	}
}

/* ---- receiving ---- */

/*
 * Allocate the message whose first segment is @m.  Returns NULL if @m is malformed or the
 * allocation fails.
 */
static struct paxos_channel_message *begin_message(const struct paxos_message *m,
						   const struct paxos_item *name, u16 node)
{
	struct paxos_channel_message *message;
	char text[PAXOS_NAME_MAX + 1] = {};

	if (!m->echo || m->echo > PAXOS_VALUE_MAX || !name->length || name->length > PAXOS_NAME_MAX)
		return NULL;
	memcpy(text, name->bytes, name->length);
	message = paxos_channel_message_new(text, node, m->echo);
	if (message)
		message->number = m->number;
	return message;
}

/*
 * Add the segment @m from @node to the message that is arriving on @path.  Returns the message if
 * it is now complete, and NULL otherwise.
 */
struct paxos_channel_message *paxos_channel_reassemble(struct paxos_path *path, u16 node,
						       const struct paxos_message *m)
{
	struct paxos_channel_message *message;
	struct paxos_cursor cursor = {};
	struct paxos_item name, data;

	if (!paxos_message_next(m, &cursor, &name) || !paxos_message_next(m, &cursor, &data))
		return NULL;
	if (!m->slot) {
		paxos_channel_message_free(path->channel.arriving);
		path->channel.arriving = begin_message(m, &name, node);
	}
	message = path->channel.arriving;
	if (!message || m->number != message->number || m->slot != message->done ||
	    data.length > message->length - message->done)
		return NULL;
	memcpy(message->data + message->done, data.bytes, data.length);
	message->done += data.length;
	if (message->done < message->length)
		return NULL;
	path->channel.arriving = NULL;
	return message;
}
