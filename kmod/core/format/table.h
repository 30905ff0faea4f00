/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The table: the state that results from applying the log through some slot.  It holds the
 * membership (rule 13), the deduplication state (rule 8) and checksums, but no values.
 *
 * The table depends only on the log, so nodes that have applied the same slots have identical
 * tables, byte for byte.  A node stores the table for its trim point in the journal, and sends a
 * table to a peer that installs a snapshot.
 */
#ifndef _PAXOS_CORE_TABLE_H
#define _PAXOS_CORE_TABLE_H

#include "entry.h"

/* The maximum number of undecided slots, which is the alpha of rule 13. */
#ifndef PAXOS_WINDOW
#define PAXOS_WINDOW		256u
#define PAXOS_WIDE_WINDOW	2048u	/* once the log is widened */
#endif
/* The maximum number of proposals in flight per origin (rule 8).  Both are powers of two. */
#ifndef PAXOS_DEDUP_WINDOW
#define PAXOS_DEDUP_WINDOW	512u
#define PAXOS_WIDE_DEDUP_WINDOW	2048u	/* from log format 6 on */
#endif

/*
 * The number of evicted clients that the table remembers.  An evicted client's retry is a no-op
 * until this many more clients have been evicted.  After that it is treated as a new client's.
 */
#ifndef PAXOS_EVICTED_MAX
#define PAXOS_EVICTED_MAX	5120u
#endif
#define PAXOS_EVICTED_BYTES	5u	/* size of an evicted client's mark */
#ifndef PAXOS_FILTER_BITS
#define PAXOS_FILTER_BITS	65536u	/* size of the Bloom filter of log format 1 */
#endif

#define PAXOS_LOG_FORMAT_SEED	3u	/* the first log format in which a log has a seed */
#define PAXOS_LOG_FORMAT_ORDER	5u	/* the first log format with ordered entries */
/* The first log format with checksums, conditional entries and a window that can widen. */
#define PAXOS_LOG_FORMAT_CHECKED 6u

/* A node's network address. */
struct paxos_endpoint {
	u8 family;			/* IP version, 4 or 6; 0: the address is unknown */
	u16 port;
	u8 address[16];			/* network byte order; IPv4 uses the first 4 bytes */
};

struct paxos_config_member {
	u16 node;
	bool voter;
	u8 disk[16];			/* disk UUID; zero in the initial configuration */
	struct paxos_endpoint endpoint;
};

/* A configuration: the members, sorted by id.  See paxos_table_governs(). */
struct paxos_config {
	u64 slot;			/* slot of the CONFIG entry; 0: the initial configuration */
	u8 members;
	struct paxos_config_member member[PAXOS_NODES_MAX];
};

/* The delivered proposals of one origin node, in a window of sequence numbers up to @newest. */
struct paxos_dedup {
	u16 node;
	bool wide;			/* the window is PAXOS_WIDE_DEDUP_WINDOW */
	u64 incarnation;		/* newest incarnation with a delivered proposal */
	u64 nonce;			/* session of that incarnation */
	u64 newest;			/* highest delivered sequence number */
	u64 through;			/* the window has no gap through this one; not encoded */
	u64 delivered[PAXOS_WIDE_DEDUP_WINDOW / 64];	/* bitmap, by sequence modulo the window */
};

/* The delivered proposals of one client, for the sequence numbers @newest - 7 to @newest. */
struct paxos_client {
	u64 client;			/* client id */
	u64 used;			/* slot of its newest delivery */
	u64 newest;			/* highest delivered sequence number */
	u64 slot[PAXOS_CLIENT_WINDOW];	/* delivery slot, by sequence modulo the window; 0: none */
	/* Checksums of its values (rule 14).  Each is 0 if it is unknown. */
	u32 checksum[PAXOS_CLIENT_WINDOW];	/* indexed like @slot */
	u32 first_checksum;		/* of sequence number 1 */
	u64 stream;			/* of all that are below the window */
};

/* Hash chains (chains.h) of a table's clients by id, and of its evicted clients by mark. */
struct paxos_client_index {
	u16 client_head[PAXOS_CLIENTS_MAX];
	u16 client_next[PAXOS_CLIENTS_MAX];
	u16 mark_head[PAXOS_EVICTED_MAX / 4];
	u16 mark_next[PAXOS_EVICTED_MAX];
};

struct paxos_table {
	u64 slot;			/* last applied slot */
	u8 log_format;			/* log format that applies to the next slot */
	u8 seed[16];			/* seed of the log's identity (membership/identity.c) */
	u64 widened;			/* slot of the no-op that widened the window; 0: none */
	u64 history;			/* checksum of the delivered entries (rule 16) */
	/* Slot of the last value; 0: none.  Before format 6, an upper bound that is not stored. */
	u64 last_value;
	struct paxos_config older;	/* governs until @newest takes effect */
	struct paxos_config newest;	/* .members is 0 while this node is joining */
	struct paxos_config draft;	/* scratch space for decoding; not part of the state */
	u16 removed_count;		/* number of ids in @removed */
	u16 removed[PAXOS_REMOVED_MAX];	/* node ids, in the order of their removal */
	u8 dedups;			/* number of elements in @dedup */
	struct paxos_dedup dedup[PAXOS_NODES_MAX];	/* one per member of @newest, in order */
	u16 clients;			/* number of elements in @client */
	struct paxos_client client[PAXOS_CLIENTS_MAX];
	/* Evicted clients.  A proposal from a client that matches is not delivered (clients.c). */
	u64 evictions;			/* number of evictions since log format 2 took effect */
	u64 forgotten_through;		/* no client that has lost its mark was active later */
	/* Ring of little-endian marks, indexed by eviction number. */
	u8 evicted[PAXOS_EVICTED_MAX][PAXOS_EVICTED_BYTES];
	u64 filter[PAXOS_FILTER_BITS / 64];	/* Bloom filter, used instead in log format 1 */
	/* Derived from @client and @evicted, so only clients.c may change those.  Not encoded. */
	struct paxos_client_index index;
};

/* Maximum size of an encoded table, in bytes. */
#ifndef PAXOS_TABLE_SIZE_MAX
#define PAXOS_TABLE_SIZE_MAX	(120u << 10)
#endif

/* A table is sent in parts, one per TABLE message.  Only the last part may be shorter. */
#define PAXOS_TABLE_PARTS	6u
#define PAXOS_TABLE_PART_SIZE	(PAXOS_TABLE_SIZE_MAX / PAXOS_TABLE_PARTS)

void paxos_table_first(struct paxos_table *table, const struct paxos_config *config);
void paxos_table_skip(struct paxos_table *table, u64 slot, u8 log_format);

/*
 * Apply @entry, which was chosen in slot @table->slot + 1.  Returns the type that it is delivered
 * as.  That is NOOP for a duplicate, a superseded, early or losing proposal, a format change, or a
 * CONFIG that is not a valid successor of the newest configuration.
 *
 * *@first is set to the slot that used up the proposal's id: this slot, or an earlier one for a
 * client's duplicate.  It is 0 if that slot is unknown, or if the id is still unused.
 */
u8 paxos_table_apply(struct paxos_table *table, const struct paxos_entry *entry, u64 *first);

/*
 * True if proposal @id was delivered or can never be delivered.  For a client's proposal, *@first
 * is set to the slot of its delivery if that is still known; otherwise it is set to 0.
 */
bool paxos_table_delivered(const struct paxos_table *table, const struct paxos_proposal_id *id,
			   u64 *first);
bool paxos_table_is_ahead(const struct paxos_table *table, const struct paxos_proposal_id *id);

/*
 * True if @entry is ordered and may still be delivered, but not in the next slot.  A client's entry
 * must directly follow the client's newest one.  A node's entry must follow all proposals of that
 * incarnation with a lower sequence number.  An early entry leaves no trace in the table.
 */
static inline bool paxos_table_is_early(const struct paxos_table *table,
					const struct paxos_entry *entry)
{
	return entry->ordered && paxos_table_is_ahead(table, &entry->id);
}

/* Rule 13: the voters are known for this many slots after @t->slot. */
static inline u32 paxos_table_window(const struct paxos_table *t)
{
	return t->widened ? PAXOS_WIDE_WINDOW : PAXOS_WINDOW;
}

/* The first slot that @config, one of those in @t, governs; 0 for the initial configuration. */
static inline u64 paxos_table_governs(const struct paxos_table *t,
				      const struct paxos_config *config)
{
	if (!config->slot)
		return 0;
	return config->slot + (config->slot > t->widened ? paxos_table_window(t) : PAXOS_WINDOW);
}

/* The configuration that governs @slot, which must be at most a window after @t->slot. */
static inline const struct paxos_config *paxos_table_config(const struct paxos_table *t, u64 slot)
{
	return slot >= paxos_table_governs(t, &t->newest) ? &t->newest : &t->older;
}

/* A bijective hash: the finalizer of SplitMix64, with its increment. */
static inline u64 paxos_mix(u64 word)
{
	u64 z = word + 0x9e3779b97f4a7c15ull;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ull;
	z = (z ^ z >> 27) * 0x94d049bb133111ebull;
	return z ^ z >> 31;
}

#define PAXOS_STREAM_EMPTY	1u	/* the stream checksum of no values */

/* Extend the stream checksum @stream by a value's @checksum (rule 14).  0 means unknown. */
static inline u64 paxos_stream_checksum(u64 stream, u32 checksum)
{
	return stream && checksum ? paxos_mix(stream ^ checksum) ?: 1 : 0;
}

bool paxos_table_removed(const struct paxos_table *table, u16 node);

u32 paxos_table_size(const struct paxos_table *table);
u32 paxos_table_encode(const struct paxos_table *table, u8 *out);
bool paxos_table_decode(struct paxos_table *table, const u8 *data, u32 length);

/* config.c: the value of a CONFIG entry. */
#define PAXOS_CONFIG_SIZE_MAX	(sizeof(struct paxos_config_hdr) +	\
				 PAXOS_NODES_MAX * sizeof(struct paxos_config_node))

u32 paxos_config_encode(const struct paxos_config *config, u64 base, u8 *out);
void paxos_config_node_encode(const struct paxos_config_member *member, u8 *out);
bool paxos_config_node_decode(struct paxos_config_member *member, const u8 *data);
bool paxos_config_decode(struct paxos_config *config, u64 *base, const u8 *data, u32 length);
int paxos_config_find(const struct paxos_config *config, u16 node);

/* The Bloom filter as it was when the log left format 1.  It is not part of the table. */
struct paxos_old_filter {
	bool known;			/* this node applied that change itself */
	u64 bits[PAXOS_FILTER_BITS / 64];
};

/* clients.c */
bool paxos_client_has(const struct paxos_client *client, u64 sequence, u64 *first);
void paxos_client_record(struct paxos_client *client, u64 sequence, u64 slot, u32 checksum);
void paxos_clients_build_index(struct paxos_table *table);
void paxos_clients_keep_filter(const struct paxos_table *table, const struct paxos_entry *next,
			       struct paxos_old_filter *filter);
u64 paxos_clients_convert(const struct paxos_old_filter *filter, u64 client, u64 epoch);
void paxos_clients_clear_filter(struct paxos_table *table);
void paxos_client_deliver(struct paxos_table *table, const struct paxos_proposal_id *id,
			  u32 checksum);
bool paxos_client_deliver_next(struct paxos_table *table, const struct paxos_proposal_id *id,
			       u32 checksum);
bool paxos_client_differs(const struct paxos_table *table, const struct paxos_entry *entry);
u64 paxos_client_stream(const struct paxos_table *table, u64 client);
bool paxos_client_delivered(const struct paxos_table *table, const struct paxos_proposal_id *id,
			    u64 *first);
u64 paxos_client_newest(const struct paxos_table *table, u64 client);
u64 paxos_clients_epoch(const struct paxos_table *table);
u64 paxos_clients_stamp(const struct paxos_table *table, u64 client, u64 sequence);
bool paxos_clients_expired(const struct paxos_table *table, u64 epoch);
bool paxos_clients_begin_renewal(const struct paxos_table *table, u64 *evictions);
bool paxos_clients_admit(const struct paxos_table *table, const struct paxos_proposal_id *id,
			 u64 epoch);
bool paxos_clients_valid(const struct paxos_table *table);

/* dedup.c */
u32 paxos_dedup_window(const struct paxos_dedup *dedup);
void paxos_dedup_advance(struct paxos_dedup *dedup);
void paxos_dedup_widen(struct paxos_dedup *dedup);
bool paxos_dedup_deliver(struct paxos_dedup *dedup, const struct paxos_proposal_id *id);
bool paxos_dedup_is_next(const struct paxos_dedup *dedup, const struct paxos_proposal_id *id);
bool paxos_dedup_delivered(const struct paxos_dedup *dedup, const struct paxos_proposal_id *id);

#endif /* _PAXOS_CORE_TABLE_H */
