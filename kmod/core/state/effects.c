// SPDX-License-Identifier: GPL-2.0
/*
 * Helpers that add messages and answers to the caller's struct paxos_effects, queue notices, and
 * generate random numbers.  Any step or flush may use them.  They perform no I/O.
 */
#include "state.h"

/* Returns 48 bits from xorshift64*, which is good enough for randomizing timeouts. */
u64 paxos_random(struct paxos_replica *r)
{
	r->random ^= r->random >> 12;
	r->random ^= r->random << 25;
	r->random ^= r->random >> 27;
	return r->random * 0x2545f4914f6cdd1dull >> 16;
}

/* Queue a notice for the next flush to pass to the caller.  It is dropped if the queue is full. */
void paxos_notice(struct paxos_replica *r, u8 type, u16 node, u64 slot, u8 why)
{
	if (r->notices < PAXOS_NOTICES_MAX)
		r->notice[r->notices++] = (struct paxos_notice) {
			.type = type, .node = node, .slot = slot, .why = why,
		};
}

/* Does @fx have space for another message of @bytes, with one send to spare? */
bool paxos_effects_fit(const struct paxos_effects *fx, u32 bytes)
{
	return fx->sends + 2 <= PAXOS_SENDS_MAX && fx->arena_used + bytes <= PAXOS_ARENA_SIZE;
}

/*
 * The buffer for the next message.  Space must have been checked, by paxos_effects_fit() or at the
 * start of the step.
 */
u8 *paxos_effects_buffer(struct paxos_effects *fx)
{
	return fx->arena + fx->arena_used;
}

/*
 * Send the @length bytes at paxos_effects_buffer() to the members in the mask @to, once batch @lsn
 * is durable (0: at once).  If @to is 0, the message is a reply to the sender of the current event.
 */
void paxos_send_body(struct paxos_effects *fx, u32 to, u64 lsn, u8 type, u32 length)
{
	fx->send[fx->sends++] = (struct paxos_send) {
		.lsn = lsn,
		.to = to,
		.type = type,
		.body = paxos_effects_buffer(fx),
		.length = length,
	};
	fx->arena_used += (length + 7) & ~7u;
}

static void send_fields(struct paxos_effects *fx, u32 to, u64 lsn,
			const struct paxos_message *message)
{
	struct paxos_writer writer;

	paxos_writer_begin(&writer, paxos_effects_buffer(fx), PAXOS_BODY_SIZE);
	paxos_send_body(fx, to, lsn, message->type, paxos_writer_end(&writer, message));
}

/* Like paxos_send_body(), but encodes a message without items.  Sends nothing if @to is 0. */
void paxos_send(struct paxos_effects *fx, u32 to, u64 lsn, const struct paxos_message *message)
{
	if (to)
		send_fields(fx, to, lsn, message);
}

/* Send a message without items to the sender of the current event, which need not be a member. */
void paxos_reply(struct paxos_effects *fx, const struct paxos_message *message)
{
	send_fields(fx, 0, 0, message);
}

/*
 * Complete the caller's request @cookie with @answer.  Cookie 0 has no requester, and membership.c
 * answers for PAXOS_MEMBERSHIP_COOKIE under the request's own cookie.  @fx must have space.
 */
void paxos_answer(struct paxos_effects *fx, u64 cookie, const struct paxos_answer *answer)
{
	if (!cookie || cookie == PAXOS_MEMBERSHIP_COOKIE)
		return;
	fx->answer[fx->answers] = *answer;
	fx->answer[fx->answers++].cookie = cookie;
}
