// SPDX-License-Identifier: GPL-2.0
/* Whether a journal is large enough for retain: before it is formatted, and in the status. */
#include <inttypes.h>
#include <sys/param.h>

#include "../../../kmod/core/trimming/rules.h"
#include "../../lib/journal.h"
#include "../application/application.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "../core.h"
#include "retain.h"
#include "why.h"

#define MIB (1ull << 20)
/* The smallest journal is trimmed for space when it is two thirds full, so this leaves time. */
#define WARN_PERCENT 33
/* libpaxos and Redis trim a journal that is 40% full. */
#define APPLICATION_FACTOR 3

/* The journal, in whole MiB, for @retain values of which each takes these bytes; 0: none. */
static uint64_t size_for(uint64_t retain, uint64_t bytes, uint64_t value_bytes)
{
	if (retain > PAXOS_RETAINED_MAX)
		return 0;
	return (paxos_trimming_capacity_for(retain * bytes, retain * value_bytes) +
		JOURNAL_RESERVE + JOURNAL_MARGIN + MIB - 1) / MIB * MIB;
}

/* Such a value takes a block, and so does its commit.  Mode basic adds one for the promise. */
uint64_t retain_journal_size(const struct ipc_group_add *add)
{
	return size_for(add->retain, (add->mode == PAXOS_MODE_BASIC ? 3 : 2) * PAXOS_BLOCK_SIZE,
			PAXOS_BLOCK_SIZE);
}

void retain_warn_of_size(const struct ipc_group_add *add, uint64_t size, const char *file)
{
	uint64_t needed = retain_journal_size(add);

	if (!needed)
		warning("no journal keeps more than about %u values, so this node will keep fewer than retain = %"
			PRIu64 ": lower that setting in %s", PAXOS_RETAINED_MAX, add->retain, file);
	else if (size < needed)
		warning("retain = %" PRIu64 " needs a journal of %" PRIu64 " MiB for small values that are written singly, and this one has %"
			PRIu64 " MiB; it may keep fewer: enlarge it with paxosctl resize, or lower retain in %s",
			add->retain, (uint64_t)(needed / MIB), (uint64_t)(size / MIB), file);
}

/* Does @peer lack slots whose space the journal may soon need, or has already taken? */
static bool is_at_risk(const struct ipc_status *status, const struct ipc_peer *peer)
{
	return status->retain && peer->member && peer->health != PAXOS_HEALTH_OK &&
	       peer->durable < status->delivered &&
	       (journal_filled(status) >= WARN_PERCENT ||
		(status->lacks_space && peer->durable + 1 < status->first));
}

void retain_list_flaws(const struct ipc_status *status, FILE *file)
{
	if (status->lacks_space)
		fprintf(file, "; the journal keeps only %" PRIu64 " of the %" PRIu64
			" values of retain, and needs %s", status->retained, status->retain,
			status->retain > PAXOS_RETAINED_MAX ? "a lower setting" : "paxosctl resize");
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (is_at_risk(status, at))
			fprintf(file, "; node %u lacks slots that %s", at->node,
				at->durable + 1 < status->first ?
				"are trimmed" : "will be trimmed when the journal needs space");
}

/* For @count values like the present ones.  Batching varies their bytes, hence the margin. */
static uint64_t size_like_present(const struct ipc_status *status, uint64_t count)
{
	uint64_t bytes = status->disk_used * 5 / 4 / (status->retained ?: 1) + 1;

	return size_for(count, (has_application(status) ? APPLICATION_FACTOR : 1) * bytes, bytes);
}

static void advise_size(json_t *list, const struct ipc_status *status)
{
	uint64_t size = size_like_present(status, status->retain);
	uint64_t fit = MIN(status->retain, PAXOS_RETAINED_MAX);

	while (fit > 1 && size_like_present(status, fit) > status->disk_size)
		fit -= fit / 32 + 1;
	if (size > status->disk_size && size < PAXOS_RING_LIMIT)
		say(list, "to keep %" PRIu64 " values like the present ones: paxosctl resize %s --size %"
		    PRIu64 "M", status->retain, FILE_ARGUMENT(status), (uint64_t)(size / MIB));
	else if (size && size < PAXOS_RING_LIMIT)
		say(list, "the present values fit, so this ends once there are %" PRIu64 " of them; if larger ones recur, use paxosctl resize",
		    status->retain);
	if (fit < status->retain)
		say(list, "only if fewer values suffice, set retain = %" PRIu64
		    " in the configuration file, and reload the node", fit);
}

void retain_advise(json_t *list, const struct ipc_status *status)
{
	if (status->lacks_space)
		advise_size(list, status);
	if (status->retain && status->untrimmed && journal_filled(status) >= 100 && !status->claims)
		say(list, "elections have filled the journal, and retain trims it only for a new value: write one, or resize, before reads stop");
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (is_at_risk(status, at) && at->durable + 1 >= status->first)
			say(list, "the journal is %u%% full, and keeps the slots after %" PRIu64
			    " for node %u: bring that node back, or gain time with paxosctl resize; if it is gone for good, remove it",
			    journal_percent(status), at->durable, at->node);
}
