// SPDX-License-Identifier: GPL-2.0
/*
 * Receive: reads datagrams from the socket, authenticates them, and passes their messages to the
 * core.  This file owns group->incoming.
 *
 * A control message is stepped at once.  A bulk message waits in the inbox of its sender's path
 * until the core has room for it, so a slow disk delays neither heartbeats nor acknowledgments.
 *
 * Called by the engine thread, under the engine lock.
 */
#include <linux/ktime.h>

#include "../buf.h"
#include "../group.h"
#include "../trace.h"
#include "receive.h"
#include "step.h"

#define DRAIN_MAX	64u	/* most datagrams read in one run */

static void count_stat(struct paxos_group *group, enum paxos_stats_attr which)
{
	paxos_stats_add(&group->stats, which, 1);
}

/* Does @hdr carry both this node's current session and the established session of @member? */
static bool same_session(struct paxos_group *group, u32 member, const struct paxos_hdr *hdr)
{
	return hdr->to_session == group->nonce &&
	       hdr->from_session == paxos_replica_session(group->replica, member);
}

/*
 * Decode a message that consists of one datagram.  Its bytes are first copied to in->datagram,
 * where nothing else can modify them.  They stay there until the message has been stepped, because
 * no further datagram is read before that.
 */
static bool decode_control(struct paxos_group *group, const struct paxos_datagram *datagram)
{
	struct paxos_incoming *in = group->incoming;

	memmove(in->datagram, datagram->frag, datagram->length);
	if (paxos_message_decode(&in->message, in->hdr.type, in->datagram, datagram->length, NULL))
		return true;
	count_stat(group, PAXOS_STATS_A_MALFORMED);
	return false;
}

/* Pass a datagram of the current session to its path.  Returns true for a control message. */
static bool receive_on_path(struct paxos_group *group, u32 member,
			    const struct paxos_datagram *datagram)
{
	enum paxos_received received = paxos_paths_receive(group->transmit.paths, member, datagram,
							   group->now_us);

	if (received == PAXOS_RECEIVED_NO_MEMORY)
		count_stat(group, PAXOS_STATS_A_NO_MEMORY);
	return received == PAXOS_RECEIVED_CONTROL;
}

/*
 * Verify and decrypt a datagram of @length bytes.  Returns true if it is intact and addressed to
 * this node; otherwise it is counted and recorded as a stray.
 */
static bool open_datagram(struct paxos_group *group, const u8 *data, u32 length,
			  struct paxos_datagram *datagram)
{
	struct paxos_incoming *in = group->incoming;

	switch (paxos_unseal(group->keys, datagram, data, length, group->cluster, in->datagram)) {
	case PAXOS_DROPPED_MALFORMED:
		count_stat(group, PAXOS_STATS_A_MALFORMED);
		paxos_stray(group, PAXOS_STRAY_MALFORMED, 0, 0);
		return false;
	case PAXOS_DROPPED_FOREIGN:
		count_stat(group, PAXOS_STATS_A_FOREIGN);
		paxos_stray(group, PAXOS_STRAY_CLUSTER, 0, 0);
		return false;
	case PAXOS_DROPPED_CORRUPT:
		count_stat(group, PAXOS_STATS_A_BROKEN);
		paxos_stray(group, PAXOS_STRAY_BROKEN, 0, 0);
		return false;
	case PAXOS_DROPPED_NO_KEY:
	case PAXOS_DROPPED_SEALED:
		count_stat(group, PAXOS_STATS_A_NO_KEY);
		paxos_stray_no_key(group, &datagram->hdr);
		return false;
	case PAXOS_DROPPED_NONE:
		break;
	}
	in->hdr = datagram->hdr;
	if (in->hdr.to == group->node)
		return true;
	count_stat(group, PAXOS_STATS_A_FOREIGN);
	paxos_stray(group, PAXOS_STRAY_NODE, in->hdr.to, 0);
	return false;
}

/*
 * Is the current datagram from @member, which open_datagram() has accepted, a replay?  Replays are
 * counted.  @same is the result of same_session().  A new datagram of the current session also
 * updates the record of its sender's keys.
 */
static bool is_replayed(struct paxos_group *group, int member, bool same)
{
	const struct paxos_hdr *hdr = &group->incoming->hdr;

	if (same ? paxos_keys_replayed(group->keys, member, hdr) :
		   paxos_keys_superseded(group->keys, member, hdr)) {
		count_stat(group, PAXOS_STATS_A_REPLAYED);
		return true;
	}
	if (same)
		paxos_keys_on_report(group->keys, member, hdr);
	return false;
}

/* Process a received datagram.  Returns true if it is a control message for the core. */
static bool process_datagram(struct paxos_group *group, const u8 *data, u32 length)
{
	struct paxos_incoming *in = group->incoming;
	struct paxos_datagram datagram;
	int member;
	bool same;

	count_stat(group, PAXOS_STATS_A_RECEIVED);
	if (paxos_join_receive(group, data, length) ||
	    !open_datagram(group, data, length, &datagram))
		return false;
	member = paxos_replica_member(group->replica, in->hdr.from);
	same = member >= 0 && same_session(group, member, &in->hdr);
	if (member >= 0 && is_replayed(group, member, same))
		return false;
	/*
	 * A datagram of the current session goes to its path, which keeps all but control messages.
	 * Of any other session, only an unfragmented control message is passed on, so that the core
	 * can respond with a HELLO.
	 */
	if (same ? !receive_on_path(group, member, &datagram) :
		   in->hdr.frags > 1 || in->hdr.type == PAXOS_ACK ||
	    paxos_message_is_bulk(in->hdr.type))
		return false;
	if (!decode_control(group, &datagram))
		return false;
	if (in->hdr.type == PAXOS_HELLO)
		paxos_peers_on_hello(group, member);
	if (in->hdr.type == PAXOS_REPORT) {
		if (same)
			paxos_reports_receive(group, member, &in->message);
		return false;
	}
	if (in->hdr.type != PAXOS_MISSING)
		return true;
	if (same && in->message.number == PAXOS_ADDRESS_PROBE)
		paxos_failover_on_probe(group, in->hdr.from, in->message.slot);
	if (same && in->message.number == PAXOS_ADDRESS_PROBE_ACK)
		paxos_failover_on_reply(group, in->hdr.from, in->message.slot);
	else if (same)
		paxos_transmit_missing(group, member, in->message.number, in->message.slot);
	return false;
}

/*
 * After the core has processed a HELLO, record the keys that its header reports, but only if it
 * belongs to the sender's newest session.
 */
static void note_hello_keys(struct paxos_group *group)
{
	const struct paxos_hdr *hdr = &group->incoming->hdr;
	int member = paxos_replica_member(group->replica, hdr->from);
	struct paxos_hdr mine;

	if (member < 0)
		return;
	paxos_replica_hdr(group->replica, member, PAXOS_HELLO, &mine);
	if (mine.to_session == hdr->from_session)
		paxos_keys_on_report(group->keys, member, hdr);
}

static bool step_message(struct paxos_group *group, const struct paxos_hdr *hdr,
			 const struct paxos_message *message)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_MESSAGE, .hdr = hdr, .message = message,
	};

	if (!paxos_step_event(group, &event))
		return false;
	trace_paxos_message(group->name, group->node, hdr->from, message->type, message->ballot,
			    message->slot);
	return true;
}

/* Step @rx, which is from the current session of @member.  Returns false if there is no room. */
static bool step_bulk(struct paxos_group *group, u32 member, const struct paxos_rx_message *rx)
{
	struct paxos_message message;
	struct paxos_hdr hdr;

	if (rx->type != PAXOS_CHANNEL && !paxos_transmit_room(&group->transmit, true)) {
		group->blocked = true;
		return false;
	}
	if (!paxos_message_decode(&message, rx->type, rx->buf->data, rx->length,
				  rx->buf)) {
		count_stat(group, PAXOS_STATS_A_MALFORMED);
		return true;
	}
	if (rx->type == PAXOS_CHANNEL) {
		paxos_channels_receive(group, member, &message);
		return true;
	}
	paxos_replica_hdr_from(group->replica, member, rx->type, &hdr);
	return step_message(group, &hdr, &message);
}

/*
 * Step the waiting bulk messages of the members in the mask *@eligible.  A member is removed from
 * the mask when there is no room for its message.  Returns true if the run is out of time.
 */
static bool drain_inboxes(struct paxos_group *group, u32 *eligible)
{
	struct paxos_paths *paths = group->transmit.paths;
	struct paxos_rx_message rx;
	int member;

	while ((member = paxos_paths_peek(paths, *eligible, &rx)) >= 0) {
		/* The step may close the path. */
		paxos_buf_get(rx.buf);
		if (step_bulk(group, member, &rx))
			paxos_paths_consume(paths, member, &rx, group->now_us);
		else
			*eligible &= ~BIT(member);
		paxos_buf_put(rx.buf);
		if (rx.length > PAXOS_FRAG_SIZE && paxos_step_out_of_time(group))
			return true;
	}
	return false;
}

/* Read one datagram, and keep it if it is a control message; false if there was none. */
static bool read_datagram(struct paxos_group *group)
{
	struct paxos_incoming *in = group->incoming;
	const u8 *data;
	int length;

	length = paxos_socket_receive(&group->transmit.socket, &data, in->datagram,
				      sizeof(in->datagram), &in->source);
	if (length == -EAGAIN)
		return false;
	if (length == -EBADMSG)
		count_stat(group, PAXOS_STATS_A_BROKEN);
	/* It may have arrived during this run, and an earlier time would shorten the RTT. */
	group->now_us = ktime_to_us(ktime_get());
	in->kept = length >= 0 && process_datagram(group, data, length);
	return true;
}

/*
 * Process the waiting messages and datagrams.  Returns true if DRAIN_MAX or the run's time limit
 * cut that short, and false if the socket is empty or there is no room for a control message.
 */
bool paxos_receive(struct paxos_group *group)
{
	struct paxos_incoming *in = group->incoming;
	u32 eligible = ~0u, i;

	for (i = 0; i < DRAIN_MAX; i++) {
		if (drain_inboxes(group, &eligible))
			return true;
		if (!in->kept && !read_datagram(group)) {
			/* Every datagram that arrived before @group->now_us has been read. */
			group->fx->drained_us = group->now_us;
			return false;
		}
		if (group->transmit.paths->overdue)
			paxos_transmit_due(group);
		if (!in->kept)
			continue;
		if (!step_message(group, &in->hdr, &in->message))
			return false;
		if (in->hdr.type == PAXOS_HELLO)
			note_hello_keys(group);
		in->kept = false;
	}
	return true;
}

/* Discard datagrams while the replica is not running.  Returns true if there may be more. */
bool paxos_receive_drop(struct paxos_group *group)
{
	struct paxos_incoming *in = group->incoming;
	unsigned int i;
	const u8 *data;

	for (i = 0; i < DRAIN_MAX; i++)
		if (paxos_socket_receive(&group->transmit.socket, &data, in->datagram,
					 sizeof(in->datagram), &in->source) == -EAGAIN)
			return false;
	return true;
}
