// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl compare: do the programs of all members have the same state?
 *
 * Each program computes a digest at the slot of a marker, and puts it into its report.  A report
 * has only the newest digest, so if another command's marker follows, its slot is compared instead.
 */
#include <inttypes.h>

#include "../cli/output.h"
#include "../commands.h"
#include "request.h"

#define DIGEST_FORMAT "%016" PRIx64

enum answer {
	ANSWER_GIVEN,
	ANSWER_AWAITED,
	ANSWER_MISSING,
	ANSWER_EXEMPT,		/* the member has no state */
};

struct host {
	uint16_t node;
	enum answer answer;
	uint64_t digest;
	char reason[PAXOS_REASON_MAX + 128];
};

struct comparison {
	struct queued queued;
	struct ipc_status status;
	struct application before;	/* the marker was proposed */
	uint64_t slot;
	unsigned int hosts;
	struct host host[PAXOS_NODES_MAX + 1];
	unsigned int count[ANSWER_EXEMPT + 1];
};

static enum answer judge(const struct comparison *comparison, const struct replica *replica,
			 const char **why)
{
	const struct replica *before = application_on(&comparison->before, replica->node);
	const struct ipc_claim *claim = replica->claim;

	if (claim && claim->report.digest_slot == comparison->slot)
		return ANSWER_GIVEN;
	if (replica->known && (!claim || replica->condition == CONDITION_NONE)) {
		*why = "it runs no program";
		return ANSWER_EXEMPT;
	}
	if (!replica->up)
		*why = "it is down or unreachable";
	else if (!replica->known)
		*why = "its module sends no reports";
	else if (!claim->reported)
		*why = "its program is stopped, or its libpaxos sends no reports";
	else if (claim->report.applied >= comparison->slot)
		*why = "its program has no digest callback, or passed the slot without it";
	else if ((replica->condition == CONDITION_STOPPED && ipc_claim_fresh(claim)) ||
		 (claim->running_known && !claim->running))
		*why = "its program is stopped";
	/* A program does not report while it computes a digest. */
	else if (!ipc_claim_running(claim) &&
		 !(before && before->claim && ipc_claim_running(before->claim)))
		*why = "its program is stopped or hangs";
	else
		return ANSWER_AWAITED;
	return ANSWER_MISSING;
}

/* Keeps the hosts in the order of their ids. */
static void add_host(struct comparison *comparison, const struct replica *replica)
{
	const char *why = "its program did not get there in time", *error = replica_error(replica);
	struct host *host = &comparison->host[comparison->hosts++];

	for (; host > comparison->host && host[-1].node > replica->node; host--)
		*host = host[-1];
	host->node = replica->node;
	host->answer = judge(comparison, replica, &why);
	host->digest = replica->claim ? replica->claim->report.digest : 0;
	snprintf(host->reason, sizeof(host->reason), "%s%s%s", why,
		 error ? "; it last reported: " : "", error ?: "");
	comparison->count[host->answer]++;
}

static int collect(struct comparison *comparison)
{
	const struct queued *queued = &comparison->queued;
	int error = ipc_status(queued->ipc, queued->group, &comparison->status);
	struct application program;

	if (error)
		return ipc_fail(queued->ipc, error);
	program_find(&comparison->status, &program);
	for (unsigned int i = 0; i < program.replicas; i++) {
		const struct ipc_claim *claim = program.replica[i].claim;

		if (claim && claim->report.digest_slot > comparison->slot)
			comparison->slot = claim->report.digest_slot;
	}
	comparison->hosts = 0;
	memset(comparison->count, 0, sizeof(comparison->count));
	for (unsigned int i = 0; i < program.replicas; i++)
		add_host(comparison, &program.replica[i]);
	return EXIT_DONE;
}

static bool differ(const struct comparison *comparison)
{
	const struct host *first = NULL;

	for (unsigned int i = 0; i < comparison->hosts; i++) {
		const struct host *host = &comparison->host[i];

		if (host->answer != ANSWER_GIVEN)
			continue;
		first = first ?: host;
		if (host->digest != first->digest)
			return true;
	}
	return false;
}

static json_t *hosts_json(const struct comparison *comparison)
{
	json_t *list = json_array();

	for (unsigned int i = 0; i < comparison->hosts; i++) {
		const struct host *host = &comparison->host[i];
		bool given = host->answer == ANSWER_GIVEN;
		json_t *digest = given ? json_sprintf(DIGEST_FORMAT, host->digest) : json_null();
		json_t *reason = given ? json_null() : json_text(host->reason);

		json_array_append_new(list, json_pack("{s:i,s:o,s:o}", "id", host->node,
						      "digest", digest, "reason", reason));
	}
	return list;
}

static void print_text(const struct comparison *comparison, const char *summary)
{
	for (unsigned int i = 0; i < comparison->hosts; i++) {
		const struct host *host = &comparison->host[i];

		if (host->answer == ANSWER_GIVEN)
			printf("node %u: " DIGEST_FORMAT "\n", host->node, host->digest);
		else
			output_line("node %u: no digest: %s", host->node, host->reason);
	}
	printf("group %s: %s at slot %" PRIu64 "; %u of %u hosts answered\n",
	       comparison->queued.group, summary, comparison->slot, comparison->count[ANSWER_GIVEN],
	       comparison->hosts - comparison->count[ANSWER_EXEMPT]);
}

static int conclude(const struct comparison *comparison)
{
	static const struct verdict {
		const char *result, *summary;
		int code;
	} equal = { "equal", "the states are equal", EXIT_DONE },
	  different = { "different", "the states differ", EXIT_UNHEALTHY },
	  incomplete = { "incomplete", "the comparison is incomplete", EXIT_UNKNOWN };
	const unsigned int *count = comparison->count;
	const struct verdict *verdict = &equal;

	if (differ(comparison))
		verdict = &different;
	else if (count[ANSWER_AWAITED] || count[ANSWER_MISSING] || !count[ANSWER_GIVEN])
		verdict = &incomplete;
	if (settings.json)
		print_json(json_pack("{s:s,s:I,s:s,s:o}", "group", comparison->queued.group,
				     "slot", (json_int_t)comparison->slot,
				     "result", verdict->result, "nodes", hosts_json(comparison)));
	else if (settings.brief)
		puts(verdict->result);
	else
		print_text(comparison, verdict->summary);
	return verdict->code;
}

static int compare_run(const struct args *args)
{
	struct comparison comparison = { 0 };
	struct queued *queued = &comparison.queued;
	struct ipc_status before;
	int code = args_words(args, 1, 1);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(queued, ipc, args->word[0], PROGRAM_WAIT_MS);
	code = program_check(queued, &before,
			     "its servers compare their results by themselves; see paxos-redis(7)");
	if (code)
		return code;
	program_find(&before, &comparison.before);
	code = program_ask(queued, MARKER_DIGEST, 0, &comparison.slot);
	while (!code) {
		code = collect(&comparison);
		if (!comparison.count[ANSWER_AWAITED] || !program_pause(queued))
			break;
	}
	return code ?: conclude(&comparison);
}

COMMAND(compare, "compare", compare_run, CATEGORY_RECOVERY, "GROUP",
	"compare the state of a libpaxos program on all hosts", .example = "kv",
	.notes = "The exit status is 4 if two hosts differ.");
