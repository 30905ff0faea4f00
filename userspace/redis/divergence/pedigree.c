// SPDX-License-Identifier: GPL-2.0
/*
 * Two patch releases may execute an entry differently, and either result may have been
 * acknowledged.  Checks only sample large keys, so they can find the difference at any later time.
 * The record of the versions therefore stays with the data, also in a peer that loads its snapshot.
 */
#include "../log/run.h"
#include "../log/series.h"
#include "pedigree.h"
#include "results.h"

static uint64_t earlier;

struct pedigree pedigree_own(void)
{
	return (struct pedigree){ redis.server_version(), earlier };
}

bool pedigree_is_shared(struct pedigree other)
{
	return other.version == pedigree_own().version && other.earlier == earlier;
}

void pedigree_save(struct bytes *bytes)
{
	bytes_put_u32(bytes, pedigree_own().version);
	bytes_put_u64(bytes, earlier);
	bytes_put_u64(bytes, series.written);
}

void pedigree_load(struct reader *reader, uint32_t version)
{
	uint64_t written = run.slot;

	earlier = 0;
	if (reader->left) {
		version = read_u32(reader);
		earlier = read_u64(reader);
		written = read_u64(reader);
	}
	if (version && version != pedigree_own().version)
		earlier = results_chain(results_chain(earlier, version), written);
}
