// SPDX-License-Identifier: GPL-2.0
/* One version's table as a struct core: compiled once with the headers of each. */
#include "table.h"
#include "core.h"

static struct paxos_table table, other;

static void begin(unsigned int members)
{
	struct paxos_config first = { .members = members };
	unsigned int i;

	for (i = 0; i < members; i++)
		first.member[i] = (struct paxos_config_member) { .node = i + 1, .voter = true };
	paxos_table_first(&table, &first);
}

static int apply(const void *data, uint32_t length, uint64_t *first)
{
	struct paxos_entry entry;
	u64 slot;
	u8 type;

	if (!paxos_entry_decode(&entry, data, length, NULL))
		return 0;
	type = paxos_table_apply(&table, &entry, &slot);
	*first = slot;
	return type;
}

static uint32_t write(uint8_t *out)
{
	return paxos_table_encode(&table, out);
}

static bool read(const uint8_t *data, uint32_t length)
{
	if (!paxos_table_decode(&other, data, length))
		return false;
	table = other;
	return true;
}

/* Two releases call the log format PAXOS_RULES.  The first release has only one log format. */
#if defined(PAXOS_RULES)
#define PAXOS_LOG_FORMAT PAXOS_RULES
#elif !defined(PAXOS_LOG_FORMAT)
#define PAXOS_LOG_FORMAT 1
#endif

const struct core core = {
	.format = PAXOS_LOG_FORMAT, .begin = begin, .apply = apply, .write = write, .read = read,
};
