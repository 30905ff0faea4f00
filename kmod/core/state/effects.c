// SPDX-License-Identifier: GPL-2.0
/*
 * Effects: how the core says what is to be sent and told, and draws at random.  Pure.
 */
#include "state.h"

/* xorshift64*: good enough to keep candidates apart. */
u64 paxos_random(struct paxos_replica *r)
{
	r->random ^= r->random >> 12;
	r->random ^= r->random << 25;
	r->random ^= r->random >> 27;
	return r->random * 0x2545f4914f6cdd1dull >> 16;
}

/* Remember something that people want to know; flush says it. */
void paxos_notice(struct paxos_replica *r, u8 type, u16 node, u64 slot, u8 why)
{
	if (r->notices < PAXOS_NOTICES_MAX)
		r->notice[r->notices++] = (struct paxos_notice) {
			.type = type, .node = node, .slot = slot, .why = why,
		};
}

/* Is there room for one more message of @bytes? */
bool paxos_effects_fit(const struct paxos_effects *fx, u32 bytes)
{
	return fx->sends + 2 <= PAXOS_SENDS_MAX && fx->arena_used + bytes <= PAXOS_ARENA_SIZE;
}

/* Where the next body is written; who does has asked for room. */
u8 *paxos_effects_buffer(struct paxos_effects *fx)
{
	return fx->arena + fx->arena_used;
}

/* The body that was written there is to be sent to the members @to; there is one at least. */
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

/* A message without items; to nobody if @to is empty. */
void paxos_send(struct paxos_effects *fx, u32 to, u64 lsn, const struct paxos_message *message)
{
	if (to)
		send_fields(fx, to, lsn, message);
}

/* The same to whom the event came from. */
void paxos_reply(struct paxos_effects *fx, const struct paxos_message *message)
{
	send_fields(fx, 0, 0, message);
}

/* Answer @cookie, if anybody waits for it, with all that @answer says. */
void paxos_answer(struct paxos_effects *fx, u64 cookie, const struct paxos_answer *answer)
{
	if (!cookie || cookie == PAXOS_MEMBERSHIP_COOKIE)
		return;
	fx->answer[fx->answers] = *answer;
	fx->answer[fx->answers++].cookie = cookie;
}
