// SPDX-License-Identifier: GPL-2.0
/*
 * Equal messages, entries, votes and records get the same number, so that states are small and
 * can be compared as bytes.  Equal values get the same address.
 */
#include "explore.h"

static struct pool values, messages, entries, votes, records, texts;

const u8 *intern_bytes(const void *data, u32 length)
{
	u16 number = pool_add(&values, data, length);

	return values.item[number];
}

void intern_value(struct paxos_value *value)
{
	if (value->data)
		value->data = intern_bytes(value->data, value->length);
}

u16 intern_message(u8 from, u8 to, u8 type, const void *body, u32 length)
{
	struct {
		struct message header;
		u8 body[BODY_MAX];
	} message = { { .from = from, .to = to, .type = type, .length = length }, {} };

	if (length > BODY_MAX)
		fatal("a message has %u bytes; raise BODY_MAX", length);
	memcpy(message.body, body, length);
	return pool_add(&messages, &message, sizeof(message.header) + length);
}

u16 intern_entry(const struct paxos_entry *entry)
{
	struct paxos_entry copy = *entry;

	intern_value(&copy.value);
	return pool_add(&entries, &copy, sizeof(copy));
}

u16 intern_vote(u8 node, const struct paxos_record *record)
{
	struct vote vote = {
		.ballot = record->ballot,
		.node = node,
		.slot = record->slot,
		.entry = intern_entry(&record->entry),
	};

	return pool_add(&votes, &vote, sizeof(vote));
}

/* Keeps the fields that a record has when it is read back from a disk. */
u16 intern_record(const struct paxos_record *record)
{
	struct paxos_record copy = {
		.type = record->type,
		.slot = record->slot,
		.ballot = record->ballot,
		.entry = record->entry,
		.faulty = record->entry.value.length && !record->entry.value.data,
	};

	intern_value(&copy.entry.value);
	return pool_add(&records, &copy, sizeof(copy));
}

u16 intern_text(const char *text)
{
	return pool_add(&texts, text, strlen(text) + 1);
}

u32 message_count(void)
{
	return messages.count;
}

const struct message *message_at(u16 number)
{
	return messages.item[number];
}

const struct paxos_entry *entry_at(u16 number)
{
	return entries.item[number];
}

const struct vote *vote_at(u16 number)
{
	return votes.item[number];
}

const struct paxos_record *record_at(u16 number)
{
	return records.item[number];
}

const char *text_at(u16 number)
{
	return texts.item[number];
}

struct paxos_message message_fields(u16 number)
{
	const struct message *message = message_at(number);
	struct paxos_message fields;

	if (!paxos_message_decode(&fields, message->type, message->body, message->length, NULL))
		fatal("node %u sent an invalid %s message", message->from + 1,
		      paxos_message_name(message->type));
	return fields;
}
