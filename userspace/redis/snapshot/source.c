// SPDX-License-Identifier: GPL-2.0
/*
 * Tracks which log the data in memory came from.
 *
 * A snapshot records this source, never the identity of whichever log is running, so saving cannot
 * make foreign data look valid.  The identity and the fingerprints are stored as extra pairs in the
 * snapshot's list of settings.
 */
#include <string.h>

#include "../log/entry.h"
#include "../log/run.h"
#include "source.h"

#define RECENT_NAME "paxos-recent"

static struct source data;

const struct source *source_of_data(void)
{
	data.slot = run.slot;
	data.clock_ms = run.clock_ms;
	return &data;
}

void source_adopt(const struct log_status *status)
{
	memcpy(data.cluster, status->cluster, sizeof(data.cluster));
	data.has_id = status->lineage.known;
	memcpy(data.id, data.has_id ? status->lineage.id : data.cluster, sizeof(data.id));
}

/* A proposal is identified by its process's random number and its sequence number. */
uint32_t source_fingerprint(const void *value, size_t size)
{
	struct entry_head head;

	if (!entry_is_ours(value, size, &head))
		return FINGERPRINT_NO_COMMAND;
	return (uint32_t)(head.origin + head.number) | 1u << 31;
}

void source_note(uint64_t slot, const void *value, size_t size)
{
	data.recent[slot % SOURCE_RECENT] = source_fingerprint(value, size);
}

uint32_t source_fingerprint_at(const struct source *source, uint64_t slot)
{
	if (source->slot - slot >= SOURCE_RECENT)
		return FINGERPRINT_UNKNOWN;
	return source->recent[slot % SOURCE_RECENT];
}

/* rdb.c expects the identity to be the last pair. */
void source_save(struct redis_io *io)
{
	redis.save_text(io, RECENT_NAME, strlen(RECENT_NAME));
	redis.save_text(io, (const char *)data.recent, sizeof(data.recent));
	redis.save_text(io, SOURCE_ID_NAME, strlen(SOURCE_ID_NAME));
	redis.save_text(io, (const char *)data.id, data.has_id ? sizeof(data.id) : 0);
}

void source_reset(const void *cluster)
{
	memset(&data, 0, sizeof(data));
	memcpy(data.cluster, cluster, sizeof(data.cluster));
	memcpy(data.id, cluster, sizeof(data.id));
}

static bool is_name(const char *name, size_t size, const char *wanted)
{
	return size == strlen(wanted) && !memcmp(name, wanted, size);
}

void source_load(const char *name, size_t name_size, const char *value, size_t size)
{
	if (is_name(name, name_size, RECENT_NAME) && size == sizeof(data.recent))
		memcpy(data.recent, value, size);
	if (is_name(name, name_size, SOURCE_ID_NAME) && size == sizeof(data.id)) {
		memcpy(data.id, value, size);
		data.has_id = true;
	}
}
