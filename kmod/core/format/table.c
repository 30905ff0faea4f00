// SPDX-License-Identifier: GPL-2.0
/*
 * Applying log entries to the table (table.h), and encoding and validating tables.
 *
 * This file has no state; the caller owns each table and serializes access to it.  The replica
 * applies each slot that it delivers, in paxos_learner_deliver(), and restore.c builds tables from
 * journal records.
 */
#include "table.h"

/* Initialize @t for an empty log whose initial configuration is @config. */
void paxos_table_first(struct paxos_table *t, const struct paxos_config *config)
{
	unsigned int i;

	memset(t, 0, sizeof(*t));
	t->log_format = 1;
	t->newest = *config;
	t->older = *config;
	t->dedups = config->members;
	for (i = 0; i < config->members; i++)
		t->dedup[i].node = config->member[i].node;
}

/*
 * Put @t, a table without entries or clients, at @slot in @log_format.  This stands in for a table
 * that a salvage has lost, so the slot of the last value is only an upper bound, and any client may
 * have been active until then.
 */
void paxos_table_skip(struct paxos_table *t, u64 slot, u8 log_format)
{
	unsigned int i;

	t->slot = slot;
	t->last_value = slot;
	t->forgotten_through = log_format >= PAXOS_LOG_FORMAT_CHECKED ? slot : 0;
	t->log_format = log_format;
	for (i = 0; i < t->dedups; i++)
		t->dedup[i].wide = log_format >= PAXOS_LOG_FORMAT_CHECKED;
}

bool paxos_table_removed(const struct paxos_table *t, u16 node)
{
	unsigned int i;

	for (i = 0; i < t->removed_count; i++)
		if (t->removed[i] == node)
			return true;
	return false;
}

static bool is_checked(const struct paxos_table *t)
{
	return t->log_format >= PAXOS_LOG_FORMAT_CHECKED;
}

/* ---- origins ---- */

static struct paxos_dedup *find_dedup(const struct paxos_table *t, u16 node)
{
	const struct paxos_dedup *dedup = t->dedup;
	unsigned int left;

	for (left = t->dedups; left; left--, dedup++)
		if (dedup->node == node)
			return (struct paxos_dedup *)dedup;
	return NULL;
}

bool paxos_table_delivered(const struct paxos_table *t, const struct paxos_proposal_id *id,
			   u64 *first)
{
	const struct paxos_dedup *dedup;

	*first = 0;
	if (id->client)
		return paxos_client_delivered(t, id, first);
	dedup = find_dedup(t, id->origin);
	/* Proposals from a non-member are never delivered. */
	return !dedup || paxos_dedup_delivered(dedup, id);
}

static bool is_next(const struct paxos_table *t, const struct paxos_proposal_id *id)
{
	const struct paxos_dedup *dedup;

	if (id->client)
		return id->sequence == paxos_client_newest(t, id->incarnation) + 1;
	dedup = find_dedup(t, id->origin);
	return dedup && paxos_dedup_is_next(dedup, id);
}

/* Is the proposal @id undelivered, and not its proposer's next one? */
bool paxos_table_is_ahead(const struct paxos_table *t, const struct paxos_proposal_id *id)
{
	u64 first;

	return !is_next(t, id) && !paxos_table_delivered(t, id, &first);
}

/* ---- members ---- */

static bool has_disk(const struct paxos_config_member *member)
{
	static const u8 none[16];

	return memcmp(member->disk, none, sizeof(none)) != 0;
}

/* True if @member keeps the disk of @known.  Once an id has a disk, that disk never changes. */
static bool keeps_disk(const struct paxos_config_member *known,
		       const struct paxos_config_member *member)
{
	return !has_disk(known) || !memcmp(known->disk, member->disk, sizeof(known->disk));
}

/* True if no two members share a disk.  The promises on a disk must count for only one node. */
static bool disks_unique(const struct paxos_config *config)
{
	unsigned int i, k;

	for (i = 0; i < config->members; i++)
		for (k = 0; k < i && has_disk(&config->member[i]); k++)
			if (!memcmp(config->member[i].disk, config->member[k].disk,
				    sizeof(config->member[i].disk)))
				return false;
	return true;
}

/* A new member must name its disk, and must not reuse a removed id. */
static bool may_join(const struct paxos_table *t, const struct paxos_config_member *member)
{
	return has_disk(member) && !paxos_table_removed(t, member->node);
}

/* True if @config, which replaces the one in slot @base, is a valid successor of @t->newest. */
static bool config_may_follow(const struct paxos_table *t, const struct paxos_config *config,
			      u64 base)
{
	unsigned int new = 0, removed = 0, i;
	int at;

	/* Refuse if another change was chosen first, or the last one is not yet in effect. */
	if (base != t->newest.slot || t->slot < paxos_table_governs(t, &t->newest) ||
	    !disks_unique(config))
		return false;
	for (i = 0; i < config->members; i++) {
		at = paxos_config_find(&t->newest, config->member[i].node);
		if (at >= 0 ? !keeps_disk(&t->newest.member[at], &config->member[i]) :
			      !may_join(t, &config->member[i]))
			return false;
		new += at < 0;
	}
	/* While both configurations are in use, every member of either needs an index. */
	if (t->newest.members + new > PAXOS_NODES_MAX)
		return false;
	for (i = 0; i < t->newest.members; i++)
		removed += paxos_config_find(config, t->newest.member[i].node) < 0;
	return t->removed_count + removed <= PAXOS_REMOVED_MAX;
}

/* Move the last element of @t->dedup to its place in the order of node ids. */
static void sort_last_dedup(struct paxos_table *t)
{
	struct paxos_dedup last;
	unsigned int i;

	for (i = t->dedups - 1; i && t->dedup[i - 1].node > t->dedup[i].node; i--) {
		last = t->dedup[i];
		t->dedup[i] = t->dedup[i - 1];
		t->dedup[i - 1] = last;
	}
}

/*
 * Update @t->dedup for a new configuration: keep the state of the remaining members, drop that of
 * removed members, and start new members empty.
 */
static void update_dedups(struct paxos_table *t)
{
	unsigned int i, k = 0;

	for (i = 0; i < t->dedups; i++)
		if (paxos_config_find(&t->newest, t->dedup[i].node) >= 0)
			t->dedup[k++] = t->dedup[i];
	t->dedups = k;
	for (i = 0; i < t->newest.members; i++) {
		if (find_dedup(t, t->newest.member[i].node))
			continue;
		t->dedup[t->dedups++] = (struct paxos_dedup) {
			.node = t->newest.member[i].node,
			.wide = is_checked(t),
		};
		sort_last_dedup(t);
	}
}

static port_rare bool apply_config(struct paxos_table *t, const struct paxos_entry *entry)
{
	struct paxos_config *config = &t->draft;
	unsigned int i;
	u64 base;

	if (!paxos_config_decode(config, &base, entry->value.data, entry->value.length) ||
	    !config_may_follow(t, config, base))
		return false;
	for (i = 0; i < t->newest.members; i++)
		if (paxos_config_find(config, t->newest.member[i].node) < 0)
			t->removed[t->removed_count++] = t->newest.member[i].node;
	t->older = t->newest;
	t->newest = *config;
	t->newest.slot = t->slot;
	update_dedups(t);
	return true;
}

static void set_seed(struct paxos_table *t, const struct paxos_proposal_id *id)
{
	__le64 seed[2] = { cpu_to_le64(id->incarnation), cpu_to_le64(id->nonce) };

	memcpy(t->seed, seed, sizeof(t->seed));
}

/* Apply the FORMAT entry with @id (include/paxos/disk.h).  It never lowers the format. */
static port_rare void apply_format(struct paxos_table *t, const struct paxos_proposal_id *id)
{
	unsigned int i;

	if (t->log_format < 2 && id->sequence >= 2)
		paxos_clients_clear_filter(t);
	if (is_checked(t) && id->nonce == 1 && !t->widened) {
		t->widened = t->slot;
		/* Nodes that disagree about this slot would count different voters. */
		t->history = paxos_mix(t->history ^ t->slot);
	}
	if (!is_checked(t) && id->sequence >= PAXOS_LOG_FORMAT_CHECKED) {
		/* In slot 1, the field is part of the seed. */
		t->last_value = port_min(id->incarnation, t->slot - 1);
		for (i = 0; i < t->dedups; i++)
			paxos_dedup_widen(&t->dedup[i]);
	}
	t->log_format = port_max((u64)t->log_format, id->sequence);
	if (t->slot == 1 && t->log_format >= PAXOS_LOG_FORMAT_SEED)
		set_seed(t, id);
}

/* Rule 15: is @entry conditional on another slot than that of the last value? */
static bool loses(const struct paxos_table *t, const struct paxos_entry *entry)
{
	return entry->condition && paxos_entry_after(entry) != t->last_value;
}

/* Record a client's @entry, and return true, unless it is a no-op in slot @t->slot. */
static bool apply_client(struct paxos_table *t, const struct paxos_entry *entry, u32 checksum,
			 u64 *first)
{
	if (loses(t, entry) || !paxos_client_deliver_next(t, &entry->id, checksum)) {
		if (paxos_client_delivered(t, &entry->id, first) || loses(t, entry) ||
		    paxos_table_is_early(t, entry))
			return false;
		paxos_client_deliver(t, &entry->id, checksum);
	}
	*first = t->slot;
	return true;
}

/* The same for the entry of a node.  It may use up its id and still be a no-op. */
static bool apply_node(struct paxos_table *t, const struct paxos_entry *entry, u64 *first)
{
	struct paxos_dedup *dedup = find_dedup(t, entry->id.origin);

	if (!dedup || (entry->ordered && !paxos_dedup_is_next(dedup, &entry->id)) ||
	    !paxos_dedup_deliver(dedup, &entry->id))
		return false;
	*first = t->slot;
	return entry->type == PAXOS_ENTRY_CONFIG ? apply_config(t, entry) : !loses(t, entry);
}

/* Rule 16: this may use only what is the same on all nodes, even if the value is lost. */
static void extend_history(struct paxos_table *t, const struct paxos_proposal_id *id, u32 checksum)
{
	u64 proposal = paxos_mix(id->incarnation ^ id->nonce) + id->sequence;

	t->history = paxos_mix(paxos_mix(t->history ^ proposal) ^ t->slot ^ (u64)checksum << 32);
}

u8 paxos_table_apply(struct paxos_table *t, const struct paxos_entry *entry, u64 *first)
{
	u32 checksum;

	t->slot++;
	*first = 0;
	if (entry->type == PAXOS_ENTRY_FORMAT)
		apply_format(t, &entry->id);
	if (entry->type == PAXOS_ENTRY_FORMAT || entry->type == PAXOS_ENTRY_NOOP)
		return PAXOS_ENTRY_NOOP;
	checksum = is_checked(t) ? paxos_value_checksum(&entry->value) : 0;
	if (!(entry->id.client ? apply_client(t, entry, checksum, first) :
				 apply_node(t, entry, first)))
		return PAXOS_ENTRY_NOOP;
	if (entry->type == PAXOS_ENTRY_VALUE)
		t->last_value = t->slot;
	if (checksum)
		extend_history(t, &entry->id, checksum);
	return entry->type;
}

/* ---- encoding: little-endian, and only the array elements that are in use ---- */

static u8 *put_bytes(u8 *at, const void *data, u32 length)
{
	memcpy(at, data, length);
	return at + length;
}

static u8 *put64(u8 *at, u64 value)
{
	__le64 wire = cpu_to_le64(value);

	return put_bytes(at, &wire, sizeof(wire));
}

static u8 *put32(u8 *at, u32 value)
{
	__le32 wire = cpu_to_le32(value);

	return put_bytes(at, &wire, sizeof(wire));
}

static u8 *put16(u8 *at, u16 value)
{
	__le16 wire = cpu_to_le16(value);

	return put_bytes(at, &wire, sizeof(wire));
}

static u8 *put_config(u8 *at, const struct paxos_config *config)
{
	u32 length;

	/* In a table, the base field holds the configuration's own slot. */
	length = paxos_config_encode(config, config->slot, at + 2);
	put16(at, length);
	return at + 2 + length;
}

/* @checked is true from log format 6 on. */
#define CHECKED_BYTES	(4 * 8)
#define DEDUP_BYTES(checked) \
	(2 + 3 * 8 + ((checked) ? PAXOS_WIDE_DEDUP_WINDOW : PAXOS_DEDUP_WINDOW) / 8)
#define CLIENT_BYTES(checked) \
	(3 * 8 + PAXOS_CLIENT_WINDOW * 8 + ((checked) ? PAXOS_CLIENT_WINDOW * 4 + 4 + 8 : 0))
#define EVICTED_BYTES	(8 + PAXOS_EVICTED_MAX * PAXOS_EVICTED_BYTES)

static_assert(2 * 8 + 16 + 2 * (2 + PAXOS_CONFIG_SIZE_MAX) + 2 + 2 * PAXOS_REMOVED_MAX +
	      2 + PAXOS_NODES_MAX * DEDUP_BYTES(true) + 2 + PAXOS_CLIENTS_MAX * CLIENT_BYTES(true) +
	      CHECKED_BYTES + EVICTED_BYTES <= PAXOS_TABLE_SIZE_MAX, "any table fits");
static_assert(EVICTED_BYTES >= PAXOS_FILTER_BITS / 8, "with a filter, too");

/*
 * From log format 2 on, a table begins with this bit ORed with its format, where format 1 has the
 * slot.  No slot is that high, so a module that knows only format 1 refuses the table.
 */
#define VERSIONED	0x8000000000000000ull

/* Encode the evicted clients: the filter in log format 1, otherwise their count and marks. */
static u8 *put_evicted(u8 *at, const struct paxos_table *t)
{
	u32 marks = port_min(t->evictions, (u64)PAXOS_EVICTED_MAX), i;

	for (i = 0; i < PAXOS_FILTER_BITS / 64 && t->log_format < 2; i++)
		at = put64(at, t->filter[i]);
	if (t->log_format < 2)
		return at;
	at = put64(at, t->evictions);
	return put_bytes(at, t->evicted, marks * PAXOS_EVICTED_BYTES);
}

/* The length that paxos_table_encode() returns for @t. */
u32 paxos_table_size(const struct paxos_table *t)
{
	u32 size = 8 + 2 * (2 + sizeof(struct paxos_config_hdr)) +
		   (t->older.members + t->newest.members) * sizeof(struct paxos_config_node) +
		   2 + 2 * t->removed_count + 2 + t->dedups * DEDUP_BYTES(is_checked(t)) +
		   2 + t->clients * CLIENT_BYTES(is_checked(t));

	if (t->log_format < 2)
		return size + PAXOS_FILTER_BITS / 8;
	if (t->log_format >= PAXOS_LOG_FORMAT_SEED)
		size += sizeof(t->seed);
	if (is_checked(t))
		size += CHECKED_BYTES;
	return size + 8 + 8 + port_min(t->evictions, PAXOS_EVICTED_MAX) * PAXOS_EVICTED_BYTES;
}

static u8 *put_client(u8 *at, const struct paxos_client *client, bool checked)
{
	unsigned int i;

	at = put64(at, client->client);
	at = put64(at, client->used);
	at = put64(at, client->newest);
	for (i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		at = put64(at, client->slot[i]);
	if (!checked)
		return at;
	for (i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		at = put32(at, client->checksum[i]);
	at = put32(at, client->first_checksum);
	return put64(at, client->stream);
}

/* Encode @t into @out, which must hold paxos_table_size() bytes.  Returns the length. */
u32 paxos_table_encode(const struct paxos_table *t, u8 *out)
{
	unsigned int i, k;
	u8 *at = out;

	if (t->log_format > 1)
		at = put64(at, VERSIONED | t->log_format);
	at = put64(at, t->slot);
	if (t->log_format >= PAXOS_LOG_FORMAT_SEED)
		at = put_bytes(at, t->seed, sizeof(t->seed));
	if (is_checked(t)) {
		at = put64(at, t->widened);
		at = put64(at, t->history);
		at = put64(at, t->last_value);
		at = put64(at, t->forgotten_through);
	}
	at = put_config(at, &t->older);
	at = put_config(at, &t->newest);
	at = put16(at, t->removed_count);
	for (i = 0; i < t->removed_count; i++)
		at = put16(at, t->removed[i]);
	at = put16(at, t->dedups);
	for (i = 0; i < t->dedups; i++) {
		at = put16(at, t->dedup[i].node);
		at = put64(at, t->dedup[i].incarnation);
		at = put64(at, t->dedup[i].nonce);
		at = put64(at, t->dedup[i].newest);
		for (k = 0; k < paxos_dedup_window(&t->dedup[i]) / 64; k++)
			at = put64(at, t->dedup[i].delivered[k]);
	}
	at = put16(at, t->clients);
	for (i = 0; i < t->clients; i++)
		at = put_client(at, &t->client[i], is_checked(t));
	return put_evicted(at, t) - out;
}

struct reader {
	struct paxos_reader rest;
	bool truncated;			/* the input ended early; all further reads return 0 */
};

static void get_bytes(struct reader *r, void *to, u32 length)
{
	r->truncated |= !paxos_read_into(&r->rest, to, length);
	if (r->truncated)
		memset(to, 0, length);
}

static u64 get64(struct reader *r)
{
	__le64 wire;

	get_bytes(r, &wire, sizeof(wire));
	return le64_to_cpu(wire);
}

static u32 get32(struct reader *r)
{
	__le32 wire;

	get_bytes(r, &wire, sizeof(wire));
	return le32_to_cpu(wire);
}

static u16 get16(struct reader *r)
{
	__le16 wire;

	get_bytes(r, &wire, sizeof(wire));
	return le16_to_cpu(wire);
}

static bool get_config(struct reader *r, struct paxos_config *config)
{
	u32 length = get16(r);
	const u8 *data = paxos_read(&r->rest, length);
	u64 slot = 0;

	if (r->truncated || !data || !paxos_config_decode(config, &slot, data, length))
		return false;
	config->slot = slot;
	return true;
}

static void get_client(struct reader *r, struct paxos_client *client, bool checked)
{
	unsigned int i;

	client->client = get64(r);
	client->used = get64(r);
	client->newest = get64(r);
	for (i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		client->slot[i] = get64(r);
	if (!checked)
		return;
	for (i = 0; i < PAXOS_CLIENT_WINDOW; i++)
		client->checksum[i] = get32(r);
	client->first_checksum = get32(r);
	client->stream = get64(r);
}

static void get_evicted(struct reader *r, struct paxos_table *t)
{
	u32 marks, i;

	for (i = 0; i < PAXOS_FILTER_BITS / 64 && t->log_format < 2; i++)
		t->filter[i] = get64(r);
	if (t->log_format < 2)
		return;
	t->evictions = get64(r);
	marks = port_min(t->evictions, (u64)PAXOS_EVICTED_MAX);
	get_bytes(r, t->evicted, marks * PAXOS_EVICTED_BYTES);
}

/* Decode the fields before the configurations.  An unsupported format is stored as 0. */
static void get_hdr(struct reader *r, struct paxos_table *t)
{
	u64 hdr = get64(r);

	t->log_format = 1;
	t->slot = hdr;
	if (hdr & VERSIONED) {
		hdr -= VERSIONED;
		t->log_format = hdr > 1 && hdr <= PAXOS_LOG_FORMAT ? hdr : 0;
		t->slot = get64(r);
	}
	t->last_value = t->slot;
	if (t->log_format >= PAXOS_LOG_FORMAT_SEED)
		get_bytes(r, t->seed, sizeof(t->seed));
	if (!is_checked(t))
		return;
	t->widened = get64(r);
	t->history = get64(r);
	t->last_value = get64(r);
	t->forgotten_through = get64(r);
}

/* ---- validation of a table from a peer or from disk ---- */

static bool removed_valid(const struct paxos_table *t)
{
	unsigned int i, k;

	for (i = 0; i < t->removed_count; i++) {
		if (!t->removed[i] || paxos_config_find(&t->newest, t->removed[i]) >= 0)
			return false;
		for (k = 0; k < i; k++)
			if (t->removed[k] == t->removed[i])
				return false;
	}
	return true;
}

/* Check that the newest configuration is a valid successor of the older one. */
static bool configs_valid(const struct paxos_table *t)
{
	unsigned int all = t->newest.members, i;
	const struct paxos_config_member *member;
	int at;

	if (t->newest.slot > t->slot || t->older.slot > t->newest.slot ||
	    !disks_unique(&t->newest))
		return false;
	if (t->newest.slot < paxos_table_governs(t, &t->older))
		return false;
	for (i = 0; i < t->older.members; i++) {
		member = &t->older.member[i];
		at = paxos_config_find(&t->newest, member->node);
		if (at < 0 ? !paxos_table_removed(t, member->node) :
			     !keeps_disk(member, &t->newest.member[at]))
			return false;
		all += at < 0;
	}
	/* As in config_may_follow(), every member of either configuration needs an index. */
	if (all > PAXOS_NODES_MAX)
		return false;
	return t->newest.slot || t->older.members == t->newest.members;
}

static bool dedup_valid(const struct paxos_dedup *dedup)
{
	const struct paxos_proposal_id newest = {
		.incarnation = dedup->incarnation,
		.nonce = dedup->nonce,
		.sequence = dedup->newest,
	};

	return dedup->newest <= PAXOS_SLOT_LIMIT &&
	       (!dedup->newest || paxos_dedup_delivered(dedup, &newest));
}

static bool dedups_valid(const struct paxos_table *t)
{
	unsigned int i;

	for (i = 0; i < t->dedups; i++)
		if (t->dedup[i].node != t->newest.member[i].node ||
		    !dedup_valid(&t->dedup[i]))
			return false;
	return t->dedups == t->newest.members;
}

static bool table_valid(const struct paxos_table *t)
{
	return t->slot <= PAXOS_SLOT_LIMIT && t->widened <= t->slot && t->last_value <= t->slot &&
	       t->forgotten_through <= t->slot && removed_valid(t) && configs_valid(t) &&
	       dedups_valid(t) && paxos_clients_valid(t);
}

/* Decode and validate a table.  Returns false, and leaves @t undefined, if it is malformed. */
bool paxos_table_decode(struct paxos_table *t, const u8 *data, u32 length)
{
	struct reader r = { .rest = { .at = data, .left = length } };
	unsigned int i, k;

	memset(t, 0, sizeof(*t));
	get_hdr(&r, t);
	if (!t->log_format || !get_config(&r, &t->older) || !get_config(&r, &t->newest))
		return false;
	t->removed_count = get16(&r);
	if (t->removed_count > PAXOS_REMOVED_MAX)
		return false;
	for (i = 0; i < t->removed_count; i++)
		t->removed[i] = get16(&r);
	k = get16(&r);
	if (k > PAXOS_NODES_MAX)
		return false;
	for (t->dedups = k, i = 0; i < t->dedups; i++) {
		t->dedup[i].node = get16(&r);
		t->dedup[i].incarnation = get64(&r);
		t->dedup[i].nonce = get64(&r);
		t->dedup[i].newest = get64(&r);
		t->dedup[i].wide = is_checked(t);
		for (k = 0; k < paxos_dedup_window(&t->dedup[i]) / 64; k++)
			t->dedup[i].delivered[k] = get64(&r);
		paxos_dedup_advance(&t->dedup[i]);
	}
	t->clients = get16(&r);
	if (t->clients > PAXOS_CLIENTS_MAX)
		return false;
	for (i = 0; i < t->clients; i++)
		get_client(&r, &t->client[i], is_checked(t));
	get_evicted(&r, t);
	paxos_clients_build_index(t);
	return !r.truncated && !r.rest.left && table_valid(t);
}
