/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Log entries of a lock group.  All numbers are little-endian.  An entry is a header and a list of
 * requests: one for a command, the whole table for a checkpoint.
 */
#ifndef _PAXOS_LOCK_ENTRY_H
#define _PAXOS_LOCK_ENTRY_H

#include "port.h"

#define LOCK_MAGIC	0x4b4c5850	/* "PXLK" */
#define LOCK_VERSION	1
#define LOCK_NAME_SIZE	(PAXOS_LOCK_NAME_MAX + 1)

/* The simulator uses a smaller table. */
#ifndef LOCK_REQUESTS
#define LOCK_REQUESTS	PAXOS_LOCK_REQUESTS_MAX
#endif

enum lock_op {
	LOCK_NONE,
	LOCK_ACQUIRE,
	LOCK_RELEASE,
	LOCK_CHALLENGE,
	LOCK_REFUTE,
	LOCK_EVICT,
	LOCK_CHECKPOINT,
};

struct lock_wire_header {
	__le32 magic;
	u8 version;		/* a module halts at a version that it does not know */
	u8 op;
	__le16 count;
	__le64 base;		/* a checkpoint holds the table as of this slot; otherwise 0 */
};

struct lock_wire_request {
	__le64 owner, serial, token, challenge;
	__le32 term_ms;
	__le16 node;
	__le16 reserved;
	char name[LOCK_NAME_SIZE];	/* padded with null bytes */
};

#define LOCK_ENTRY_SIZE(count) \
	(sizeof(struct lock_wire_header) + (count) * sizeof(struct lock_wire_request))

struct lock_request {
	u64 owner, serial;	/* its id: a random number for each attach, and a counter */
	u64 token;		/* slot of its ACQUIRE */
	u64 challenge;		/* slot of the unrefuted CHALLENGE, or 0 */
	u32 term_ms;		/* lease plus margin */
	u16 node;
	char name[LOCK_NAME_SIZE];
};

/*
 * A note is a request with one of these terms.  No module has ever given a lock such a term, and
 * all of them preserve it in checkpoints, so the mark cannot be forged or lost.
 */
#define LOCK_TERM_NOTE		2001
#define LOCK_TERM_ADMIN_NOTE	2002

static inline bool lock_is_note(const struct lock_request *request)
{
	return request->term_ms == LOCK_TERM_NOTE || request->term_ms == LOCK_TERM_ADMIN_NOTE;
}

/* The term of a lock.  A longer one only delays an eviction, so it can avoid the marks of notes. */
static inline u32 lock_term_ms(u32 lease_ms, u32 margin_ms)
{
	u32 ms = lease_ms + margin_ms;

	return ms == LOCK_TERM_NOTE || ms == LOCK_TERM_ADMIN_NOTE ? LOCK_TERM_ADMIN_NOTE + 1 : ms;
}

struct lock_entry {
	enum lock_op op;
	unsigned int count;
	u64 base;
};

bool lock_name_valid(const char name[LOCK_NAME_SIZE]);
void lock_entry_put(u8 *value, const struct lock_entry *entry);
void lock_request_put(u8 *value, unsigned int index, const struct lock_request *request);
struct lock_entry lock_entry_get(const u8 *value);
void lock_request_get(const u8 *value, unsigned int index, struct lock_request *request);
int lock_entry_parse(const void *value, size_t length, u64 *base);

#endif /* _PAXOS_LOCK_ENTRY_H */
