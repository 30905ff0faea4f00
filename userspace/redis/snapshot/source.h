/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_SOURCE_H
#define PAXOS_REDIS_SOURCE_H

#include "../log/log.h"
#include "../server/api.h"

#define SOURCE_ID_BYTES 16
#define SOURCE_RECENT 512	/* slots with a fingerprint */
#define SOURCE_PAIRS 2		/* that source_save() writes */
#define SOURCE_ID_NAME "paxos-log-id"

enum {
	FINGERPRINT_UNKNOWN,
	FINGERPRINT_NO_COMMAND,
};

/* The log that a data set was built from, and its position in that log. */
struct source {
	uint8_t cluster[SOURCE_ID_BYTES];
	bool has_id;			/* false in snapshots of version 0.1.0 */
	uint8_t id[SOURCE_ID_BYTES];	/* without @has_id, a copy of @cluster */
	uint64_t slot;
	int64_t clock_ms;		/* timestamp of the last command entry; 0: none */
	uint32_t recent[SOURCE_RECENT];	/* fingerprints, by slot modulo SOURCE_RECENT */
};

/* The source of the data in memory. */
const struct source *source_of_data(void);
/* The data in memory was verified to belong to this log. */
void source_adopt(const struct log_status *status);
/* Records the entry that is being applied; @value may be NULL. */
void source_note(uint64_t slot, const void *value, size_t size);

uint32_t source_fingerprint(const void *value, size_t size);
uint32_t source_fingerprint_at(const struct source *source, uint64_t slot);

/* Snapshot support.  Loading is source_reset(), then source_load() for each name-value pair. */
void source_save(struct redis_io *io);
void source_reset(const void *cluster);
void source_load(const char *name, size_t name_size, const char *value, size_t size);

#endif
