// SPDX-License-Identifier: GPL-2.0
/*
 * Encoding and validation of log entries.  Values in the log are not aligned, so they are accessed
 * with memcpy().  The functions have no state, and may be called in any context.
 */
#include "entry.h"

static_assert(sizeof(struct lock_wire_header) == 16, "the log format has changed");
static_assert(sizeof(struct lock_wire_request) == 96, "the log format has changed");

/* The name must be padded with null bytes, so that names can be compared as arrays. */
bool lock_name_valid(const char name[LOCK_NAME_SIZE])
{
	unsigned int i = 0;

	while (i < PAXOS_LOCK_NAME_MAX && name[i] > ' ' && name[i] <= '~')
		i++;
	while (i && i < LOCK_NAME_SIZE && !name[i])
		i++;
	return i == LOCK_NAME_SIZE;
}

void lock_entry_put(u8 *value, const struct lock_entry *entry)
{
	struct lock_wire_header wire = {
		.magic = cpu_to_le32(LOCK_MAGIC),
		.version = LOCK_VERSION,
		.op = entry->op,
		.count = cpu_to_le16(entry->count),
		.base = cpu_to_le64(entry->base),
	};

	memcpy(value, &wire, sizeof(wire));
}

void lock_request_put(u8 *value, unsigned int index, const struct lock_request *request)
{
	struct lock_wire_request wire = {
		.owner = cpu_to_le64(request->owner),
		.serial = cpu_to_le64(request->serial),
		.token = cpu_to_le64(request->token),
		.challenge = cpu_to_le64(request->challenge),
		.term_ms = cpu_to_le32(request->term_ms),
		.node = cpu_to_le16(request->node),
	};

	memcpy(wire.name, request->name, sizeof(wire.name));
	memcpy(value + LOCK_ENTRY_SIZE(index), &wire, sizeof(wire));
}

/* @index is below the count of a valid entry. */
void lock_request_get(const u8 *value, unsigned int index, struct lock_request *request)
{
	struct lock_wire_request wire;

	memcpy(&wire, value + LOCK_ENTRY_SIZE(index), sizeof(wire));
	*request = (struct lock_request) {
		.owner = le64_to_cpu(wire.owner),
		.serial = le64_to_cpu(wire.serial),
		.token = le64_to_cpu(wire.token),
		.challenge = le64_to_cpu(wire.challenge),
		.term_ms = le32_to_cpu(wire.term_ms),
		.node = le16_to_cpu(wire.node),
	};
	memcpy(request->name, wire.name, sizeof(request->name));
}

struct lock_entry lock_entry_get(const u8 *value)
{
	struct lock_wire_header wire;

	memcpy(&wire, value, sizeof(wire));
	return (struct lock_entry) {
		.op = wire.op, .count = le16_to_cpu(wire.count), .base = le64_to_cpu(wire.base),
	};
}

/* Validates the whole entry.  See paxos_machine_ops.parse for the result. */
int lock_entry_parse(const void *value, size_t length, u64 *base)
{
	struct lock_wire_header wire;
	struct lock_request request;
	unsigned int count, i;

	if (length < sizeof(wire))
		return -EINVAL;
	memcpy(&wire, value, sizeof(wire));
	if (le32_to_cpu(wire.magic) != LOCK_MAGIC)
		return -EINVAL;
	if (wire.version > LOCK_VERSION)
		return -EPROTONOSUPPORT;
	count = le16_to_cpu(wire.count);
	if (!wire.version || wire.op == LOCK_NONE || wire.op > LOCK_CHECKPOINT ||
	    (wire.op == LOCK_CHECKPOINT ? count > LOCK_REQUESTS : count != 1) ||
	    length != LOCK_ENTRY_SIZE(count))
		return -EINVAL;
	for (i = 0; i < count; i++) {
		lock_request_get(value, i, &request);
		if (!lock_name_valid(request.name) || request.term_ms > 2 * PAXOS_LOCK_TIME_MAX_MS)
			return -EINVAL;
	}
	*base = le64_to_cpu(wire.base);
	return wire.op == LOCK_CHECKPOINT;
}
