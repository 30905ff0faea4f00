// SPDX-License-Identifier: GPL-2.0
/*
 * A released core and the current one apply the same log.  They must deliver the same entries
 * in every log format that both support, and the released core must stop at the entry that
 * raises the format beyond those.  Prints TAP.
 *
 *	tables RELEASED.so TODAY.so [SEED]
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <linux/types.h>
#include "include/paxos/disk.h"
#include "include/uapi/linux/paxos.h"
#include "core.h"

#define SLOTS		200000u		/* of the common log */
#define TABLE_MAX	(1u << 20)	/* bytes; more than any */

typedef unsigned long long ull;

static const struct core *released, *today;
static uint64_t state;
static unsigned int tests, failed;

static uint64_t drawn(void)
{
	state ^= state >> 12;
	state ^= state << 25;
	state ^= state >> 27;
	return state * 0x2545f4914f6cdd1dull;
}

static void ok(bool good, const char *what)
{
	printf("%sok %u - %s\n", good ? "" : "not ", ++tests, what);
	failed += !good;
}

/* A new release has the same library as the tree, but the two cores need separate state. */
static const struct core *load(const char *path)
{
	void *library = dlmopen(LM_ID_NEWLM, path, RTLD_NOW);
	const struct core *core = library ? dlsym(library, "core") : NULL;

	if (!core) {
		fprintf(stderr, "tables: %s\n", dlerror());
		exit(1);
	}
	return core;
}

/* ---- entries, as they are on the wire ---- */

struct entry {
	struct paxos_entry_hdr head;
	union {
		char value[8];
		struct {
			struct paxos_config_hdr config;
			struct paxos_config_node node[4];
		};
	};
	uint32_t length;
};

static struct entry entry_of(uint8_t type, uint16_t origin, uint64_t incarnation, uint64_t nonce,
			     uint64_t sequence, uint32_t value)
{
	return (struct entry) {
		.head = {
			.type = type,
			.origin = htole16(origin),
			.length = htole32(value),
			.incarnation = htole64(incarnation),
			.nonce = htole64(nonce),
			.sequence = htole64(sequence),
		},
		.length = sizeof(struct paxos_entry_hdr) + value,
	};
}

static struct entry client_entry(uint64_t client, uint64_t sequence)
{
	struct entry entry = entry_of(PAXOS_ENTRY_VALUE, 1, client, 0, sequence, 5);

	entry.head.flags = PAXOS_ENTRY_CLIENT;
	return entry;
}

static struct entry format_entry(unsigned int format)
{
	/* In slot 1, the incarnation and the nonce become the seed of the log. */
	return entry_of(PAXOS_ENTRY_FORMAT, 1, 11, 12, format, 0);
}

static uint64_t newest;			/* slot of the newest configuration */

/* 1, 2, 3 stay, another comes and goes; now and then it does not follow from the newest. */
static struct entry config_entry(uint64_t incarnation, uint64_t sequence)
{
	static uint16_t fourth = 4;
	unsigned int nodes = 3 + drawn() % 2, i;
	struct entry entry;

	fourth += drawn() % 2;
	entry = entry_of(PAXOS_ENTRY_CONFIG, 1, incarnation, 7, sequence,
			 sizeof(entry.config) + nodes * sizeof(entry.node[0]));
	entry.config = (struct paxos_config_hdr) {
		.base = htole64(drawn() % 4 ? newest : newest / 2), .members = nodes,
	};
	for (i = 0; i < nodes; i++) {
		entry.node[i] = (struct paxos_config_node) {
			.node = htole16(i < 3 ? i + 1 : fourth), .voter = i < 3 || drawn() % 2,
		};
		memcpy(entry.node[i].disk, &entry.node[i].node, sizeof(entry.node[i].node));
	}
	return entry;
}

/* One that a log may hold: retries, sequences out of order, clients that come back. */
static struct entry some_entry(uint64_t slot)
{
	static uint64_t sequence[4];
	uint64_t incarnation = 1 + slot / 50000;
	uint16_t origin = 1 + drawn() % 3;

	switch (drawn() % 16) {
	case 0:
		return entry_of(PAXOS_ENTRY_NOOP, origin, 0, 0, 0, 0);
	case 1: case 2: case 3: case 4:
		sequence[origin] += drawn() % 3;
		return entry_of(PAXOS_ENTRY_VALUE, origin, incarnation, 7,
				1 + sequence[origin] + drawn() % 40, 3);
	case 5:
		sequence[1] += 41;
		return config_entry(incarnation, sequence[1]);
	default:
		/* Most are new, some were there lately, some long ago. */
		return client_entry(1 + slot / 2 - drawn() % (1 + slot / (drawn() % 2 ? 500 : 4)) / 2,
				    1 + drawn() % 12);
	}
}

/* ---- what must hold ---- */

static bool same_tables(void)
{
	static uint8_t one[TABLE_MAX], other[TABLE_MAX];
	uint32_t length = released->write(one);

	/* And each goes on from what the other wrote. */
	return today->write(other) == length && !memcmp(one, other, length) &&
	       released->read(other, length) && today->read(one, length);
}

/* The log has format 1 until @format_slot, and then the newest format of the released core. */
static void one_log(uint64_t format_slot, const char *what)
{
	uint64_t slot, first[2], values = 0, configs = 0;
	struct entry entry;
	int type[2];

	newest = 0;
	released->begin(3);
	today->begin(3);
	for (slot = 1; slot <= SLOTS; slot++) {
		if (slot == format_slot && released->format > 1)
			entry = format_entry(released->format);
		else
			entry = some_entry(slot);
		type[0] = released->apply(&entry, entry.length, &first[0]);
		type[1] = today->apply(&entry, entry.length, &first[1]);
		values += type[0] == PAXOS_ENTRY_VALUE;
		if (type[0] == PAXOS_ENTRY_CONFIG) {
			newest = slot;
			configs++;
		}
		if (!type[0] || type[0] != type[1] || first[0] != first[1] ||
		    (!(slot % 1000) && !same_tables()))
			break;
	}
	printf("# %llu slots, %llu values and %llu configurations delivered\n", (ull)slot - 1,
	       (ull)values, (ull)configs);
	ok(slot > SLOTS && values > SLOTS / 8 && configs > 100, what);
}

/* From here on the released one must not go on. */
static void newer_rules(void)
{
	struct entry entry = format_entry(today->format), conditional = client_entry(1, 1);
	static uint8_t table[TABLE_MAX];
	uint64_t first;

	conditional.head.flags |= PAXOS_ENTRY_CONDITIONAL;
	ok(!released->apply(&conditional, conditional.length, &first),
	   "the released core rejects a conditional entry");
	ok(!released->apply(&entry, entry.length, &first),
	   "the released core rejects the entry that raises the log format");
	ok(today->apply(&entry, entry.length, &first) == PAXOS_ENTRY_NOOP,
	   "the current core delivers that entry as a no-op");
	ok(!released->read(table, today->write(table)),
	   "the released core rejects a table in the new format");
}

static void clients_are_well(uint32_t clients, const char *what)
{
	uint32_t refused = 0, i;
	struct entry entry;
	uint64_t first;

	for (i = 0; i < clients; i++) {
		entry = client_entry(drawn() | 1ull << 63, 1);
		refused += today->apply(&entry, entry.length, &first) != PAXOS_ENTRY_VALUE;
	}
	printf("# %u of %u refused\n", refused, clients);
	ok(!refused, what);
}

int main(int argc, char **argv)
{
	if (argc < 3)
		return 2;
	released = load(argv[1]);
	today = load(argv[2]);
	state = argc > 3 ? strtoull(argv[3], NULL, 0) : 1;
	one_log(SLOTS / 2, "both cores deliver the same entries and write the same tables");
	if (released->format < today->format) {
		newer_rules();
		clients_are_well(100000, "100,000 new clients are accepted after finalizing");
	}
	/* This takes seconds and involves only the current core, so one release is enough. */
	if (released->format == 1)
		clients_are_well(1000000, "none of 1,000,000 more is mistaken for an evicted one");
	if (released->format > 1)
		one_log(1, "they also agree on a log that begins in the release's format");
	printf("1..%u\n", tests);
	return failed != 0;
}
