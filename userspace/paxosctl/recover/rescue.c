// SPDX-License-Identifier: GPL-2.0
/*
 * After a missing slot, the merged log's table differs from the old log's, and may discard a value
 * that the old log delivered (rule 8).  That happens in two ways:
 *
 * - The missing slot added the value's origin to the members.
 * - The missing slot changed the order or the number of evictions, so the value's client is evicted
 *   only in the merged log.
 *
 * This file keeps the deduplication state of such origins and clients.  A value that this state
 * shows to be new gets a proposal id that the table accepts.
 *
 * The opposite is possible too: only the old log evicted a client, and discarded its value.  The
 * client then proposed the value again under a new id, and the merged log would deliver both.  Such
 * a repetition cannot be told from an equal value of another client, so it is reported as missing.
 *
 * The table may later accept such an origin or client as a new one, without the deliveries that
 * were made for it here.  Its values therefore keep being judged here.
 *
 * An ordered value would become a no-op if a predecessor is in a missing slot, as would the rest
 * of its stream.  It is therefore written without its order, if enough slots are missing to have
 * held the absent predecessors.  Any other early value was a no-op in the old log too.  The absent
 * predecessors may still follow, and are then kept even if the client's window has passed them.
 *
 * The memory use is proportional to the number of slots.  This runs in merge_run(), without I/O.
 */
#include <assert.h>
#include <search.h>
#include <stdlib.h>

#include "../cli/output.h"
#include "rescue.h"

#define STRANGERS_MAX	(PAXOS_NODES_MAX + PAXOS_REMOVED_MAX)
/* The filter of log format 1 may be so full that it matches every client id. */
#define ID_ATTEMPTS	65536
/* More values than an early one can overtake. */
#define OVERTAKEN_MAX	(4 * PAXOS_INFLIGHT_WIDE_MAX)

struct client {
	struct paxos_client state;	/* .used is 0 if the table has never held it */
	bool doubtful;			/* the old log may have evicted it */
	bool rescued;			/* @state has deliveries that the table lacks */
};

/* A value of a doubtful client. */
struct digest {
	uint64_t hash;
	uint64_t client;
};

/* The newest delivered ordered value of a client, or of a node's session. */
struct stream {
	uint64_t proposer;
	uint64_t sequence;
	uint64_t missing;		/* the number of missing slots before it */
};

struct rescue {
	uint64_t client;		/* the id under which values are kept */
	struct paxos_dedup stranger[STRANGERS_MAX];	/* origins whose admission is lost */
	unsigned int strangers;
	void *clients;			/* tsearch() tree of struct client, never evicted */
	void *digests;			/* tsearch() tree of struct digest */
	void *streams;			/* tsearch() tree of struct stream */
	void *overtaken;		/* tsearch() tree of absent predecessors' value_key() */
	uint64_t missing;		/* slots so far */
	uint64_t unseen;		/* slots whose clients only the old table has */
	uint64_t copied;		/* @clients has the table's deliveries through this slot */
};

enum novelty {
	NOVELTY_NEW,
	NOVELTY_DUPLICATE,		/* or discarded by the old log for another reason */
	NOVELTY_UNKNOWN,
};

struct rescue *rescue_new(uint64_t client)
{
	struct rescue *rescue = must(calloc(1, sizeof(*rescue)));

	rescue->client = client;
	return rescue;
}

void rescue_free(struct rescue *rescue)
{
	tdestroy(rescue->clients, free);
	tdestroy(rescue->digests, free);
	tdestroy(rescue->streams, free);
	tdestroy(rescue->overtaken, free);
	free(rescue);
}

void rescue_skip(struct rescue *rescue)
{
	rescue->missing++;
	rescue->unseen++;
}

/* The key is the first field of struct client, struct digest and struct stream. */
static int compare_keys(const void *a, const void *b)
{
	uint64_t one = *(const uint64_t *)a, other = *(const uint64_t *)b;

	return (one > other) - (one < other);
}

static_assert(!offsetof(struct client, state.client), "the client id is the key");

static void *find(void *const *tree, uint64_t key)
{
	void **found = tfind(&key, tree, compare_keys);

	return found ? *found : NULL;
}

static void *find_or_add(void **tree, uint64_t key, size_t size)
{
	uint64_t *element = find(tree, key);

	if (element)
		return element;
	element = must(calloc(1, size));
	*element = key;
	must(tsearch(element, tree, compare_keys));
	return element;
}

static void copy_clients(struct rescue *rescue, const struct paxos_table *table)
{
	for (unsigned int i = 0; i < table->clients; i++) {
		struct client *copy;

		if (table->client[i].used <= rescue->copied)
			continue;
		copy = find_or_add(&rescue->clients, table->client[i].client, sizeof(*copy));
		if (!copy->rescued)
			copy->state = table->client[i];
	}
	rescue->copied = table->slot;
}

/*
 * A client without a copy was evicted before the first missing slot, or is a false positive of the
 * filter.  The old log may have accepted it as a new client, so its value cannot be judged.
 */
static enum novelty judge_client(struct rescue *rescue, uint64_t slot,
				 const struct paxos_proposal_id *id)
{
	struct client *copy = find(&rescue->clients, id->incarnation);
	u64 first;

	if (!copy || !copy->state.used)
		return NOVELTY_UNKNOWN;
	if (paxos_client_has(&copy->state, id->sequence, &first))
		return NOVELTY_DUPLICATE;
	paxos_client_record(&copy->state, id->sequence, slot, 0);
	copy->rescued = true;
	return NOVELTY_NEW;
}

static struct paxos_dedup *find_stranger(struct rescue *rescue, uint16_t node)
{
	for (unsigned int i = 0; i < rescue->strangers; i++)
		if (rescue->stranger[i].node == node)
			return &rescue->stranger[i];
	return NULL;
}

static enum novelty judge_origin(struct rescue *rescue, const struct paxos_table *table,
				 const struct paxos_proposal_id *id)
{
	struct paxos_dedup *stranger = find_stranger(rescue, id->origin);

	if (!stranger) {
		if (paxos_config_find(&table->newest, id->origin) >= 0)
			return NOVELTY_DUPLICATE;
		/* The old log may have refused the removal, for a change in a missing slot. */
		if (paxos_table_removed(table, id->origin) || rescue->strangers == STRANGERS_MAX)
			return NOVELTY_UNKNOWN;
		stranger = &rescue->stranger[rescue->strangers++];
		stranger->node = id->origin;
		stranger->wide = table->log_format >= PAXOS_LOG_FORMAT_CHECKED;
	}
	return paxos_dedup_deliver(stranger, id) ? NOVELTY_NEW : NOVELTY_DUPLICATE;
}

static bool assign_id(struct rescue *rescue, const struct paxos_table *table,
		      struct paxos_proposal_id *id)
{
	u64 first;

	rescue->unseen++;
	id->client = true;
	id->nonce = 0;
	id->sequence = table->slot + 1;
	for (unsigned int i = 0; i < ID_ATTEMPTS; i++, rescue->client++) {
		id->incarnation = rescue->client;
		if (!paxos_table_delivered(table, id, &first))
			return true;
	}
	return false;
}

/* FNV-1a. */
static uint64_t hash_value(const struct paxos_value *value)
{
	uint64_t hash = 0xcbf29ce484222325ull;

	for (uint32_t i = 0; i < value->length; i++)
		hash = (hash ^ value->data[i]) * 0x100000001b3ull;
	return hash;
}

/* Could PAXOS_CLIENTS_MAX other clients have been active in the old log since @client was? */
static bool may_be_evicted(const struct rescue *rescue, const struct paxos_table *table,
			   const struct client *client)
{
	uint64_t newer = rescue->unseen;

	for (unsigned int i = 0; i < table->clients; i++)
		newer += table->client[i].used > client->state.used;
	return newer >= PAXOS_CLIENTS_MAX;
}

/* Remembers the value of a doubtful client, and returns true if another client repeats one. */
static bool is_repetition(struct rescue *rescue, const struct paxos_entry *entry, bool doubtful)
{
	uint64_t hash = doubtful || rescue->digests ? hash_value(&entry->value) : 0;
	struct digest *digest = find(&rescue->digests, hash);

	if (digest && digest->client != entry->id.incarnation)
		return true;
	if (doubtful) {
		digest = find_or_add(&rescue->digests, hash, sizeof(*digest));
		digest->client = entry->id.incarnation;
	}
	return false;
}

bool rescue_entry(struct rescue *rescue, const struct paxos_table *table, struct paxos_entry *entry)
{
	struct paxos_proposal_id *id = &entry->id;
	enum novelty novelty = NOVELTY_NEW;
	struct client *client;
	bool discarded;
	u64 first;

	copy_clients(rescue, table);
	if (entry->type != PAXOS_ENTRY_VALUE)
		return true;
	client = id->client ? find(&rescue->clients, id->incarnation) : NULL;
	/* Its earlier values may all be in missing slots. */
	if (id->client && !client && id->sequence > 1)
		client = find_or_add(&rescue->clients, id->incarnation, sizeof(*client));
	if (client)
		client->doubtful |= may_be_evicted(rescue, table, client);
	discarded = paxos_table_delivered(table, id, &first);
	if (discarded || (id->client ? client && client->rescued :
				       !!find_stranger(rescue, id->origin)))
		novelty = id->client ? judge_client(rescue, table->slot + 1, id) :
				       judge_origin(rescue, table, id);
	if (novelty != NOVELTY_NEW)
		return novelty == NOVELTY_DUPLICATE && discarded;
	if (id->client && is_repetition(rescue, entry, client && client->doubtful))
		return false;
	entry->ordered &= !discarded;
	return !discarded || assign_id(rescue, table, id);
}

/* Could the slots that are missing after the newest value of @stream hold all that precedes @id? */
static bool gap_is_lost(const struct rescue *rescue, const struct paxos_table *table,
			const struct stream *stream, struct paxos_proposal_id id)
{
	uint64_t absent = 0, missing = rescue->missing - stream->missing;
	u64 first;

	if (!stream->sequence || !rescue->missing)
		return missing;
	while (--id.sequence > stream->sequence && absent <= missing)
		absent += !paxos_table_delivered(table, &id, &first);
	return absent <= missing;
}

static uint64_t value_key(const struct paxos_proposal_id *id)
{
	return id->incarnation * 0x9e3779b97f4a7c15ull + id->sequence;
}

static void note_overtaken(struct rescue *rescue, const struct paxos_table *table,
			   struct paxos_proposal_id id)
{
	uint64_t newest = paxos_client_newest(table, id.incarnation);

	for (unsigned int i = 0; i < OVERTAKEN_MAX && --id.sequence > newest; i++)
		find_or_add(&rescue->overtaken, value_key(&id), sizeof(uint64_t));
}

/* Returns true if @entry is the first copy of a client's value that a later one has overtaken. */
static bool keep_overtaken(struct rescue *rescue, const struct paxos_table *table,
			   struct paxos_entry *entry)
{
	uint64_t *key = find(&rescue->overtaken, value_key(&entry->id));
	u64 first;

	if (!key)
		return false;
	tdelete(key, &rescue->overtaken, compare_keys);
	free(key);
	entry->ordered = false;
	if (paxos_table_delivered(table, &entry->id, &first))
		assign_id(rescue, table, &entry->id);
	return true;
}

void rescue_order(struct rescue *rescue, const struct paxos_table *table, struct paxos_entry *entry)
{
	const struct paxos_proposal_id *id = &entry->id;
	struct stream *stream;
	u64 first;

	if (!entry->ordered || (id->client && keep_overtaken(rescue, table, entry)) ||
	    paxos_table_delivered(table, id, &first))
		return;
	stream = find_or_add(&rescue->streams, id->client ? id->incarnation : id->nonce,
			     sizeof(*stream));
	if (paxos_table_is_early(table, entry)) {
		if (!gap_is_lost(rescue, table, stream, *id))
			return;
		if (id->client)
			note_overtaken(rescue, table, *id);
		entry->ordered = false;
	}
	stream->sequence = port_max(stream->sequence, (uint64_t)id->sequence);
	stream->missing = rescue->missing;
}
