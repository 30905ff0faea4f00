// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl compare: do the programs of all members have the same state?
 *
 * Each program computes a digest at the slot of a marker, and puts it into its report.  A report
 * has only the newest digest, so if another command's marker follows, that slot is compared instead.
 */
#include <inttypes.h>

#include "../../lib/log/reporter.h"
#include "../cli/node.h"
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
	const struct ipc_peer *peer;	/* NULL: this node */
	const struct ipc_claim *claim;	/* NULL: none is known */
	enum answer answer;
	char reason[PAXOS_REASON_MAX + 128];
};

struct comparison {
	struct queued queued;
	struct ipc_status before, status;
	uint64_t slot;
	unsigned int hosts;
	struct host host[PAXOS_NODES_MAX + 1];
	unsigned int count[ANSWER_EXEMPT + 1];
	bool different;
};

static const struct ipc_claim *claim_of(const struct ipc_status *status, uint16_t node)
{
	if (node == status->node)
		return program_find(status->claim, status->claims + status->unclaimed);
	for (const struct ipc_peer *peer = status->peer; peer < status->peer + status->peers; peer++)
		if (peer->node == node)
			return program_find(peer->claim, peer->claims + peer->unclaimed);
	return NULL;
}

static void add_host(struct comparison *comparison, uint16_t node, const struct ipc_peer *peer)
{
	const struct ipc_claim *claim = claim_of(&comparison->status, node);
	struct host *host = &comparison->host[comparison->hosts++];

	for (; host > comparison->host && host[-1].node > node; host--)
		*host = host[-1];
	*host = (struct host){ .node = node, .peer = peer, .claim = claim };
	if (claim && claim->report.digest_slot > comparison->slot)
		comparison->slot = claim->report.digest_slot;
}

static enum answer explain(struct host *host, enum answer answer, const char *reason)
{
	const char *error = host->claim ? host->claim->report.error : "";

	if (!strcmp(error, REPORTER_CLOSED))
		error = "";
	snprintf(host->reason, sizeof(host->reason), "%s%s%s", reason,
		 error[0] ? "; it last reported: " : "", error);
	return answer;
}

static enum answer judge(const struct comparison *comparison, struct host *host)
{
	const struct ipc_claim *claim = host->claim;
	const struct ipc_claim *before = claim_of(&comparison->before, host->node);

	if (claim && claim->report.digest_slot == comparison->slot)
		return ANSWER_GIVEN;
	if (host->peer && host->peer->reports && !claim)
		return explain(host, ANSWER_EXEMPT, "it runs no program");
	if (host->peer && !peer_is_up(host->peer))
		return explain(host, ANSWER_MISSING, "it is unreachable");
	if (host->peer && !host->peer->reports)
		return explain(host, ANSWER_MISSING, "its module sends no reports: upgrade it");
	if (!claim)
		return explain(host, ANSWER_EXEMPT, "it runs no program");
	if (!claim->reported)
		return explain(host, ANSWER_MISSING,
			       "its program is stopped, or its libpaxos sends no reports");
	if (!strcmp(claim->report.error, REPORTER_CLOSED))
		return explain(host, ANSWER_MISSING, "its program is stopped");
	if (claim->report.applied >= comparison->slot)
		return explain(host, ANSWER_MISSING,
			       "its program has no digest callback, or passed the slot without it");
	/* A program does not report while it computes a digest. */
	if (!ipc_claim_running(claim) && !(before && ipc_claim_running(before)))
		return explain(host, ANSWER_MISSING, "its program is stopped or hangs");
	return explain(host, ANSWER_AWAITED, "its program did not get there in time");
}

static int collect(struct comparison *comparison)
{
	const struct queued *queued = &comparison->queued;
	struct ipc_status *status = &comparison->status;
	int error = ipc_status(queued->ipc, queued->group, status);
	const struct ipc_report *first = NULL;

	if (error)
		return ipc_fail(queued->ipc, error);
	comparison->hosts = 0;
	comparison->different = false;
	memset(comparison->count, 0, sizeof(comparison->count));
	add_host(comparison, status->node, NULL);
	for (unsigned int i = 0; i < status->peers; i++)
		if (status->peer[i].member)
			add_host(comparison, status->peer[i].node, &status->peer[i]);
	for (unsigned int i = 0; i < comparison->hosts; i++) {
		struct host *host = &comparison->host[i];

		host->answer = judge(comparison, host);
		comparison->count[host->answer]++;
		if (host->answer != ANSWER_GIVEN)
			continue;
		first = first ?: &host->claim->report;
		comparison->different |= host->claim->report.digest != first->digest;
	}
	return EXIT_DONE;
}

static json_t *hosts_json(const struct comparison *comparison)
{
	json_t *list = json_array();

	for (unsigned int i = 0; i < comparison->hosts; i++) {
		const struct host *host = &comparison->host[i];
		bool given = host->answer == ANSWER_GIVEN;
		json_t *digest = given ? json_sprintf(DIGEST_FORMAT, host->claim->report.digest) :
					 json_null();

		json_array_append_new(list,
				      json_pack("{s:i,s:o,s:o}", "id", host->node, "digest", digest,
						"reason", given ? json_null() :
								  json_text(host->reason)));
	}
	return list;
}

static void print_text(const struct comparison *comparison, const char *summary)
{
	for (unsigned int i = 0; i < comparison->hosts; i++) {
		const struct host *host = &comparison->host[i];

		if (host->answer == ANSWER_GIVEN)
			printf("node %u: " DIGEST_FORMAT "\n", host->node, host->claim->report.digest);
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

	if (comparison->different)
		verdict = &different;
	else if (count[ANSWER_AWAITED] || count[ANSWER_MISSING] || !count[ANSWER_GIVEN])
		verdict = &incomplete;
	if (settings.json)
		print_json(json_pack("{s:s,s:I,s:s,s:o}", "group", comparison->queued.group,
				     "slot", (json_int_t)comparison->slot, "result", verdict->result,
				     "nodes", hosts_json(comparison)));
	else if (settings.brief)
		puts(verdict->result);
	else
		print_text(comparison, verdict->summary);
	return verdict->code;
}

int compare_run(const struct args *args)
{
	struct comparison comparison = { 0 };
	struct queued *queued = &comparison.queued;
	int code = args_words(args, 1, 1);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	queued_start(queued, ipc, args->word[0], PROGRAM_WAIT_MS);
	code = program_check(queued, &comparison.before,
			     "its servers compare their results by themselves; see paxos-redis(7)") ?:
	       program_ask(queued, MARKER_DIGEST, 0, &comparison.slot);
	while (!code) {
		code = collect(&comparison);
		if (!comparison.count[ANSWER_AWAITED] || !program_pause(queued))
			break;
	}
	return code ?: conclude(&comparison);
}
