// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Keeps a replica away from another application's group, such as one whose name was mistyped.
 *
 * A snapshot lacks the values of other programs, so a trim would destroy them.  Once any host has
 * the claim, even the nodes without a replica trim.  The log is therefore examined before the first
 * claim, and a group that has one is accepted.
 */
#include <errno.h>

#include "../filler.h"
#include "../history.h"
#include "machine.h"

#define SAMPLE_SLOTS 256
#define STRAY_MAX 100		/* values among those, for example from a test of a new group */
#define STEP_SLOTS 1024

static unsigned int list_applications(const struct ipc_claim *list, unsigned int claims,
				      unsigned int unclaimed)
{
	unsigned int set = 0;

	/* After the claims, an entry without a report stands for the claim of a silent peer. */
	for (unsigned int i = 0; i < claims + unclaimed; i++)
		if ((i < claims || !list[i].reported) && paxos_is_application(list[i].name))
			set |= 1u << paxos_application_index(list[i].name);
	return set;
}

/* The applications that have a claim on any host, as bits by their index. */
static unsigned int find_applications(const struct ipc_status *status)
{
	unsigned int set = list_applications(status->claim, status->claims, status->unclaimed);

	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		set |= list_applications(at->claim, at->claims, at->unclaimed);
	return set;
}

/* A short value of paxosctl bench is only a number.  It counts if such numbers are padded. */
static bool is_benchmark(struct log_sample *sample, const char *value, size_t size)
{
	enum filler_match match = filler_match(value, size);

	if (match != FILLER_MAYBE)
		return match == FILLER_YES;
	sample->padded |= (!size || value[0] == '0') << size;
	return sample->padded >> size & 1;
}

static int add_to_sample(void *context, uint64_t slot, const void *value, size_t size)
{
	struct reader reader = { .at = value, .left = size };
	struct log_sample *sample = context;
	struct entry_head head;

	sample->last = slot;
	if (sample->slots == SAMPLE_SLOTS || (value && is_benchmark(sample, value, size)))
		return 0;
	sample->slots++;
	sample->foreign += value && !entry_read_head(&reader, &machine_format, &head);
	return 0;
}

/*
 * Returns true if another step is needed.  An unreadable slot ends the sample, because its repair
 * may need this replica's snapshot.
 */
static bool extend_sample(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	struct log_sample *sample = &paxos->sample;
	uint64_t from = sample->last < status->first ? status->first : sample->last + 1;
	uint64_t slots = status->delivered + 1 - from;

	if (status->delivered < status->first + STRAY_MAX || status->delivered < from ||
	    sample->slots == SAMPLE_SLOTS)
		return false;
	return !session_read(paxos->session, from, slots < STEP_SLOTS ? slots : STEP_SLOTS,
			     add_to_sample, sample) && slots > STEP_SLOTS;
}

static bool has_libpaxos(unsigned int applications)
{
	return applications & 1u << paxos_application_index(MACHINE_NAME);
}

/* The handle's first report hides the entry for a silent peer, as on a recovered tie-breaker. */
void owner_open(struct paxos *paxos)
{
	paxos->recovery.owned = has_libpaxos(find_applications(&paxos->view.status));
}

int owner_check(struct paxos *paxos)
{
	const struct ipc_status *status = &paxos->view.status;
	unsigned int applications = find_applications(status);

	if (!paxos->directory || paxos->replica.applied || machine_saved(paxos) ||
	    paxos->recovery.owned || has_libpaxos(applications))
		return 0;
	if (!applications && extend_sample(paxos)) {
		machine_progress(paxos);
		session_wake(paxos->session);
		return -EAGAIN;
	}
	if (!applications && paxos->sample.foreign <= STRAY_MAX)
		return 0;
	if (reports_pending(status)) {
		paxos->recovery.activity = "waiting for the claims of the other hosts";
		return -EAGAIN;
	}
	/* The report of a failure would make that group unhealthy. */
	reporter_close(&paxos->reporter, 0, REPORTER_CLOSED);
	return machine_fail(paxos, -EMEDIUMTYPE,
			    "group %s belongs to another application: check the name. Only if its values may be discarded, run: paxosctl claim set %s "
			    MACHINE_NAME " 0", status->group, status->group);
}
