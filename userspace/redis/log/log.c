// SPDX-License-Identifier: GPL-2.0
/*
 * The log, from the kernel module by netlink.
 *
 * What is chosen is pulled from the slot after the last, woken by the multicast "learned", which
 * may be lost: so it is looked at now and then without it.
 *
 * A value is proposed as number N of a client that is this process.  The kernel module lets it be
 * chosen once, however often it is proposed, so it is proposed until its outcome is known.  Only
 * what never left this host may be called refused.
 *
 * Proposals, barriers, dumps, claims and rare requests have a connection each, since one waits for
 * nothing that another asked.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "../../lib/ipc.h"
#include "../../lib/journal.h"
#include "../../lib/history.h"
#include "../server/host.h"
#include "../../lib/names.h"
#include "../server/api.h"
#include "../server/call.h"
#include "log.h"

#define TICK_MS 100
#define LOOK_US 1000000		/* between looks without news */
#define AGAIN_US 200000		/* until a value is proposed again that could not be */
#define PROPOSE_TIMEOUT_MS 5000	/* of a try; then who waits for it is told that nobody knows */
#define BARRIER_TIMEOUT_MS 5000
#define LOST_US 6000000		/* then the answer to a barrier was */
#define CHORE_TIMEOUT_MS 10000
#define PULL_SLOTS 256		/* before other clients have a turn */
#define END_TIMEOUT_MS 1000	/* of log_end(), which blocks the server */
#define WHY_MAX 256
#define CLAIM_NAME "redis"

struct proposal {
	uint64_t number;
	uint64_t client;
	struct bytes value;
	uint32_t message;	/* that took it to the kernel; an answer is awaited.  0: none */
	bool doubtful;		/* an earlier try may have been chosen */
	uint64_t again_us;	/* when to try again; 0: at once */
	struct proposal *next;
};

static const struct log_events *events;
static char group[PAXOS_NAME_MAX + 1];
static struct ipc *writer, *asker, *reader, *keeper, *claimer;
static struct ipc **const connections[] = { &writer, &asker, &reader, &keeper, &claimer, NULL };

static uint64_t client;
static struct proposal *first, **end = &first;

static bool following, paused, pulling, one_shot;
static uint64_t last, generation, looked_us;

static bool barrier_asked, trimming, claiming;
static uint64_t barrier_us;	/* when it was asked for */

static const char *why(struct ipc *ipc, int error)
{
	static char text[WHY_MAX];

	snprintf(text, sizeof(text), "%s", ipc_error_text(ipc, error));
	return text;
}

static const char *result_text(const struct ipc_result *result)
{
	static char text[WHY_MAX];

	snprintf(text, sizeof(text), "%s", result->message[0] ? result->message :
		 result->error == EHOSTUNREACH ? "no quorum" :
		 result->error == ENOSPC ? "the log is full" : strerror(result->error));
	return text;
}

/* Proposals */

static struct proposal *proposal_of(uint64_t number)
{
	struct proposal *proposal = first;

	while (proposal && proposal->number != number)
		proposal = proposal->next;
	return proposal;
}

static void end_proposal(struct proposal *proposal)
{
	struct proposal **at = &first;

	while (*at != proposal)
		at = &(*at)->next;
	*at = proposal->next;
	if (!*at)
		end = at;
	bytes_free(&proposal->value);
	free(proposal);
}

static void new_client(void)
{
	do {
		if (getrandom(&client, sizeof(client), 0) != sizeof(client))
			abort();
	} while (!client);
}

static void try_later(struct proposal *proposal)
{
	proposal->message = 0;
	proposal->again_us = now_us() + AGAIN_US;
}

static void try(struct proposal *proposal)
{
	const struct ipc_proposal request = {
		.value = proposal->value.at,
		.length = proposal->value.size,
		.cookie = proposal->number,
		.timeout_ms = PROPOSE_TIMEOUT_MS,
		.client = proposal->client,
		.sequence = proposal->number,
	};

	/* A retry must not carry a write over into a different log. */
	if ((proposal->doubtful && (log_check() || paused)) ||
	    ipc_propose_begin(writer, group, request.length + 2 * IPC_PROPOSAL_OVERHEAD)) {
		try_later(proposal);
		return;
	}
	ipc_propose_add(writer, &request);
	proposal->again_us = 0;
	if (ipc_propose_send(writer, &proposal->message))
		try_later(proposal);
}

static void try_all(void)
{
	uint64_t now = now_us();

	for (struct proposal *proposal = first; proposal; proposal = proposal->next) {
		if (proposal->number >= first->number + LOG_WINDOW)
			return;
		if (!proposal->message && proposal->again_us <= now)
			try(proposal);
	}
}

static void refuse(struct proposal *proposal, const char *text)
{
	uint64_t number = proposal->number;

	end_proposal(proposal);
	events->refused(number, text);
}

static void on_result(void *context, const struct ipc_result *result)
{
	struct proposal *proposal = proposal_of(result->cookie);

	(void)context;
	if (!proposal)
		return;		/* it came as an entry before */
	switch (result->error) {
	case 0:
		end_proposal(proposal);
		return;
	case EHOSTUNREACH:
	case ENOSPC:
		if (!proposal->doubtful) {
			refuse(proposal, result_text(result));
			return;
		}
		break;
	case ESTALE:
		/* The kernel knows this client no more: it will not be chosen, if it was not. */
		events->unknown(proposal->number);
		if (proposal->client == client)
			new_client();
		end_proposal(proposal);
		return;
	default:
		proposal->doubtful = true;
		events->unknown(proposal->number);
	}
	try_later(proposal);
}

/* The group is not there, or busy. */
static void on_refused(void *context, uint32_t message, int error)
{
	struct proposal *proposal = first;

	(void)context;
	while (proposal && proposal->message != message)
		proposal = proposal->next;
	if (!proposal)
		return;
	if (error == -ENOBUFS || error == -ENOMEM || proposal->doubtful)
		try_later(proposal);
	else
		refuse(proposal, why(writer, error));
}

/* Answers that found no room are kept, and sent again. */
static void read_answers(struct ipc *ipc, const struct ipc_answers *answers)
{
	if (ipc_answers(ipc, answers, 0) == -ENOBUFS)
		ipc_results_again(ipc);
}

static void on_answers(int fd, void *user, int mask)
{
	static const struct ipc_answers answers = { .result = on_result, .refused = on_refused };

	(void)fd;
	(void)user;
	(void)mask;
	read_answers(writer, &answers);
	try_all();
}

bool log_has_room(void)
{
	unsigned int count = 0;

	for (struct proposal *proposal = first; proposal; proposal = proposal->next)
		count++;
	return count < LOG_WINDOW;
}

void log_propose(uint64_t number, struct bytes *value)
{
	struct proposal *proposal = must(calloc(1, sizeof(*proposal)));

	proposal->number = number;
	proposal->client = client;
	proposal->value = *value;
	memset(value, 0, sizeof(*value));
	*end = proposal;
	end = &proposal->next;
	if (number < first->number + LOG_WINDOW)
		try(proposal);
}

void log_chosen(uint64_t number)
{
	struct proposal *proposal = proposal_of(number);

	if (proposal)
		end_proposal(proposal);
}

/* Barriers, and what is rarely asked for: the answer is with the acknowledgment, or comes later. */

static void end_barrier(void *context, const struct ipc_result *result)
{
	(void)context;
	if (!barrier_asked)
		return;
	barrier_asked = false;
	/* No entry has to be read for this barrier, so nothing else would detect a shorter log. */
	if (!result->error && result->slot < last)
		log_check();
	if (result->error)
		events->denied(result_text(result));
	else
		events->granted(result->slot);
}

static void end_trim(void *context, const struct ipc_result *result)
{
	(void)context;
	if (trimming && result->error)
		redis.log(NULL, "notice", "paxos: the log was not trimmed: %s",
			  result_text(result));
	trimming = false;
}

static void end_claim(void *context, const struct ipc_result *result)
{
	(void)context;
	if (claiming)
		events->claimed(result->error ? result_text(result) : NULL);
	claiming = false;
}

/* Only after an acknowledgment: there is nothing to refuse. */
static void nothing_refused(void *context, uint32_t message, int error)
{
	(void)context;
	(void)message;
	(void)error;
}

static void on_later_answer(int fd, void *user, int mask)
{
	const struct ipc_answers answers = {
		.result = user == asker ? end_barrier : user == claimer ? end_claim : end_trim,
		.refused = nothing_refused,
	};

	(void)mask;
	(void)fd;
	read_answers(user, &answers);
}

/* What came in the middle of another exchange, or was lost. */
static void look_for_answers(void)
{
	struct ipc_result result;

	if (barrier_asked && !ipc_await(asker, &result, 0))
		end_barrier(NULL, &result);
	if (trimming && !ipc_await(keeper, &result, 0))
		end_trim(NULL, &result);
	if (claiming && !ipc_await(claimer, &result, 0))
		end_claim(NULL, &result);
	if (barrier_asked && now_us() - barrier_us > LOST_US) {
		barrier_us = now_us();
		ipc_results_again(asker);
	}
}

void log_barrier(void)
{
	int error = ipc_barrier(asker, group, BARRIER_TIMEOUT_MS);

	if (error) {
		events->denied(why(asker, error));
		return;
	}
	barrier_asked = true;
	barrier_us = now_us();
	look_for_answers();
}

/* Entries */

/* Each start of a group has its own generation. */
static int on_head(void *context, const struct ipc_log *log)
{
	bool restarted = generation && log->generation != generation;

	(void)context;
	generation = log->generation;
	if (restarted)
		events->restarted();
	return restarted;
}

struct visit {
	void (*visit)(void *context, uint64_t slot, const void *value, size_t size);
	void *context;
	uint64_t count;
};

static int visit_entry(void *context, const struct ipc_entry *entry)
{
	struct visit *visit = context;

	visit->visit(visit->context, entry->slot,
		     entry->type == PAXOS_ENTRY_VALUE ? entry->value : NULL, entry->length);
	visit->count++;
	return 0;
}

/* Leaves a restart to be reported by the next check, after the caller has finished. */
static int visit_head(void *context, const struct ipc_log *log)
{
	(void)context;
	return log->generation != generation;
}

bool log_read(uint64_t from, uint64_t count,
	      void (*visit)(void *context, uint64_t slot, const void *value, size_t size),
	      void *context)
{
	struct visit state = { .visit = visit, .context = context };
	const struct ipc_reader taker = { &state, visit_head, visit_entry };

	return !ipc_learn(keeper, group, from, count, &taker) && state.count == count;
}

/* A dump from beyond the end of the log consists of its head. */
const char *log_check(void)
{
	static const struct ipc_reader taker = { .head = on_head };
	int error = ipc_learn(keeper, group, UINT64_MAX, 1, &taker);

	if (error > 0)
		return "the group was restarted";
	return error ? why(keeper, error) : NULL;
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	unsigned int *count = context;

	if (entry->slot != last + 1)
		return entry->slot > last;	/* a gap: from there again */
	events->entry(entry->slot, entry->type == PAXOS_ENTRY_VALUE ? entry->value : NULL,
		      entry->length);
	last = entry->slot;
	++*count;
	return !following;
}

static void pull(void);

static void pull_on(void *user)
{
	(void)user;
	one_shot = false;
	pull();
}

/* A script that runs long lets the event loop turn: entries wait for its end. */
static void pull(void)
{
	unsigned int count = 0;
	const struct ipc_reader taker = { .context = &count, .head = on_head, .entry = on_entry };
	int error;

	if (!following || pulling || call_under_way())
		return;
	pulling = true;
	error = ipc_learn(reader, group, last + 1, PULL_SLOTS, &taker);
	pulling = false;
	looked_us = now_us();
	if (error == -ESTALE && !log_check() && following)
		events->trimmed();
	if (count == PULL_SLOTS && !one_shot) {
		one_shot = true;
		redis.event_loop_one_shot(pull_on, NULL);
	}
}

static void on_news(int fd, void *user, int mask)
{
	(void)fd;
	(void)user;
	(void)mask;
	if (pulling || call_under_way())
		return;
	ipc_learned_wait(reader, 0);
	pull();
}

void log_follow(uint64_t slot)
{
	last = slot;
	following = true;
	paused = false;
	pull();
}

void log_pause(void)
{
	paused = last;		/* with no entry applied, any log is the right one */
	following = false;
}

/* The rest */

const char *log_status(struct log_status *status)
{
	const struct ipc_claim *claim;
	struct ipc_status from;
	int error = ipc_status(keeper, group, &from);

	memset(status, 0, sizeof(*status));
	status->state = "gone";
	if (error)
		return why(keeper, error);
	claim = claim_find(&from, CLAIM_NAME);
	memcpy(status->cluster, from.cluster, sizeof(status->cluster));
	status->lineage = from.lineage;
	status->has_claims = from.version;
	status->claimed = claim;
	status->claim = claim ? claim->slot : 0;
	status->retain = from.retain;
	status->ready = from.state == PAXOS_STATE_OK;
	status->node = from.node;
	status->leader = from.leader;
	status->voters = from.voters;
	status->state = name_of_state(from.state);
	snprintf(status->reason, sizeof(status->reason), "%s", from.reason);
	status->needs_snapshot = from.state == PAXOS_STATE_SNAPSHOT_NEEDED;
	status->snapshot = from.snapshot;
	status->first = from.first;
	status->durable = from.durable;
	status->chosen = from.delivered;
	status->filled = journal_full(&from) ? 100 : journal_filled(&from);
	for (unsigned int i = 0; i < from.peers && i < LOG_PEERS_MAX; i++) {
		status->peer[status->peers++] = from.peer[i].address;
		status->rank += from.peer[i].node < from.node;
	}
	return NULL;
}

bool log_end(uint64_t *slot)
{
	struct ipc_result result;

	if (ipc_barrier(keeper, group, END_TIMEOUT_MS) ||
	    ipc_await(keeper, &result, 2 * END_TIMEOUT_MS))
		return false;
	*slot = result.slot;
	return !result.error;
}

void log_claim(uint64_t slot)
{
	int error = ipc_claim_set(claimer, group, CLAIM_NAME, slot, CHORE_TIMEOUT_MS);

	claiming = !error;
	if (error)
		events->claimed(why(claimer, error));
	look_for_answers();
}

void log_trim(uint64_t slot)
{
	int error;

	if (log_check())
		return;
	error = ipc_trim(keeper, group, slot, false, CHORE_TIMEOUT_MS);
	trimming = !error;
	if (error)
		redis.log(NULL, "warning", "paxos: cannot trim the log: %s",
			  why(keeper, error));
	look_for_answers();
}

const char *log_snapshot_installed(uint64_t slot)
{
	struct ipc_result result = { 0 };
	int error = ipc_snapshot_installed(keeper, group, slot, CHORE_TIMEOUT_MS);

	if (!error)
		error = ipc_await(keeper, &result, CHORE_TIMEOUT_MS);
	if (error)
		return why(keeper, error);
	return result.error ? result_text(&result) : NULL;
}

static void close_connections(void)
{
	redis.event_loop_del(ipc_learned_fd(reader), REDIS_READABLE);
	for (size_t i = 0; connections[i]; i++) {
		redis.event_loop_del(ipc_fd(*connections[i]), REDIS_READABLE);
		ipc_free(*connections[i]);
	}
}

static const char *open_connections(void)
{
	static char problem[IPC_PROBLEM_MAX];
	int error;

	for (size_t i = 0; connections[i]; i++) {
		*connections[i] = ipc_open(&error, problem);
		if (!*connections[i])
			return problem;
	}
	error = ipc_learned_join(reader);
	if (error)
		return why(reader, error);
	return NULL;
}

static const char *watch_connections(void)
{
	if (redis.event_loop_add(ipc_fd(writer), REDIS_READABLE, on_answers, NULL) ||
	    redis.event_loop_add(ipc_fd(asker), REDIS_READABLE, on_later_answer, asker) ||
	    redis.event_loop_add(ipc_fd(keeper), REDIS_READABLE, on_later_answer, keeper) ||
	    redis.event_loop_add(ipc_fd(claimer), REDIS_READABLE, on_later_answer, claimer) ||
	    redis.event_loop_add(ipc_learned_fd(reader), REDIS_READABLE, on_news, NULL))
		return "the server's event loop has no free descriptors: raise maxclients";
	return NULL;
}

/* A reloaded kernel module has a new netlink family, which only new connections can reach. */
static bool module_was_reloaded(void)
{
	char problem[IPC_PROBLEM_MAX];
	struct ipc_status status;
	int code;
	struct ipc *probe = ipc_module_loaded() ? ipc_open(&code, problem) : NULL;
	bool found = probe && !ipc_status(probe, group, &status);

	ipc_free(probe);
	return found && ipc_status(keeper, group, &status);
}

static void reconnect(void)
{
	struct ipc_result lost = { .error = ESHUTDOWN, .message = "the module was reloaded" };
	const char *problem;

	close_connections();
	problem = open_connections() ?: watch_connections();
	if (problem) {
		redis.log(NULL, "warning", "paxos: cannot reconnect to the kernel: %s; exiting",
			  problem);
		exit(1);
	}
	end_barrier(NULL, &lost);
	end_trim(NULL, &lost);
	end_claim(NULL, &lost);
	for (struct proposal *proposal = first; proposal; proposal = proposal->next) {
		lost.cookie = proposal->number;
		if (proposal->message)
			on_result(NULL, &lost);
	}
	log_check();
}

/* A node that was away too long learns nothing, and says what it lacks. */
static void look(void)
{
	struct log_status status;

	looked_us = now_us();
	pull();
	if (log_status(&status)) {
		if (module_was_reloaded())
			reconnect();
	} else if (following && status.needs_snapshot) {
		events->trimmed();
	}
}

static void tick(struct redis_ctx *ctx, void *user)
{
	(void)user;
	try_all();
	look_for_answers();
	if (!pulling && now_us() - looked_us > LOOK_US)
		look();
	redis.create_timer(ctx, TICK_MS, tick, NULL);
}

const char *log_open(struct redis_ctx *ctx, const char *name, const struct log_events *handlers)
{
	struct log_status status;
	const char *problem;

	if (strlen(name) > PAXOS_NAME_MAX)
		return "the group name is too long";
	snprintf(group, sizeof(group), "%s", name);
	events = handlers;
	problem = open_connections() ?: log_status(&status) ?: watch_connections();
	if (problem)
		return problem;
	new_client();
	redis.create_timer(ctx, TICK_MS, tick, NULL);
	return NULL;
}
