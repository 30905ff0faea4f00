// SPDX-License-Identifier: GPL-2.0
/*
 * Each host sends its digests when it executes a check, and the hosts that were faster reply with
 * theirs.  Any difference raises an alert.  A host replaces its data only if more than half of the
 * voters, and more hosts than side with it, agree on other digests.
 *
 * Release series format numbers differently, so only hosts of one series are compared.  A majority
 * may merely share a patch release, or have shared one.  So nothing is repaired while versions
 * differ, and afterwards only from a host with the same pedigree.
 *
 * Each host reports its digests of the last disputed check to the group, until its data is
 * replaced.  paxosctl compares those reports, so it shows a difference that nothing has repaired.
 */
#include <stdio.h>

#include "../clients/command.h"
#include "../log/log.h"
#include "../log/peers.h"
#include "../log/rules.h"
#include "../log/run.h"
#include "../log/switch.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/version.h"
#include "../snapshot/away.h"
#include "../snapshot/invalid.h"
#include "pedigree.h"
#include "results.h"
#include "vote.h"

#define MAGIC 0x31445850	/* "PXD1" */
#define MESSAGE_BYTES 44
#define ROUNDS 32		/* checks that a lagging host can still compare */
#define REPEATS 3
#define ALERT_MS 60000		/* between warnings in the server's log */

enum {
	FLAG_ASKS = 1,
	FLAG_RESULTS = 2,
};

struct vote {
	uint16_t node;
	struct pedigree pedigree;
	struct digests digests;
};

struct round {
	uint64_t token;		/* 0: unused */
	uint64_t slot;
	struct digests own;
	unsigned int repeats;
	bool confirmed;		/* a majority agrees with this host */
	bool disputed;
	unsigned int votes;
	struct vote vote[PAXOS_NODES_MAX];
};

static struct {
	struct round round[ROUNDS];
	unsigned int last;
	struct dispute dispute;
	bool lasting;		/* versions may have caused it, so it is saved with the data */
} poll;

static struct {
	uint64_t confirmed, disputed, repairs;
	uint64_t confirmed_slot;
	int64_t alert_ms;
	char text[192];
} report;

static bool agree(const struct digests *a, const struct digests *b)
{
	return a->data == b->data &&
	       (!a->has_results || !b->has_results || a->results == b->results);
}

static void send_vote(const struct round *round, uint16_t node)
{
	unsigned char message[MESSAGE_BYTES], *at = write_u32(message, MAGIC);

	at = write_u32(at, redis.server_version());
	at = write_u32(at, (node ? 0 : FLAG_ASKS) | (round->own.has_results ? FLAG_RESULTS : 0));
	at = write_u64(at, round->token);
	at = write_u64(at, round->own.data);
	at = write_u64(at, round->own.results);
	write_u64(at, pedigree_own().earlier);
	peers_send(node, message, sizeof(message));
}

void vote_cast(uint64_t token, const struct digests *digests)
{
	poll.last = (poll.last + 1) % ROUNDS;
	poll.round[poll.last] = (struct round){ .token = token, .slot = run.slot, .own = *digests };
	send_vote(&poll.round[poll.last], 0);
}

void vote_repeat(void)
{
	struct round *round = &poll.round[poll.last];

	if (round->token && !round->confirmed && round->repeats++ < REPEATS)
		send_vote(round, 0);
}

static void forget(void)
{
	memset(&poll, 0, sizeof(poll));
}

void vote_save(struct bytes *bytes)
{
	bytes_put_u64(bytes, poll.lasting ? poll.dispute.slot : 0);
	bytes_put_u64(bytes, poll.lasting ? poll.dispute.digest : 0);
}

void vote_load(struct reader *reader)
{
	forget();
	poll.dispute.slot = read_u64(reader);
	poll.dispute.digest = read_u64(reader);
	poll.lasting = poll.dispute.slot;
}

struct dispute vote_dispute(void)
{
	return poll.dispute;
}

static void alert(struct round *round, const struct vote *vote)
{
	bool shared = pedigree_is_shared(vote->pedigree);
	int64_t now = clock_steady_ms();

	snprintf(report.text, sizeof(report.text), "%s from those of node %u at slot %llu%s",
		 vote->digests.data == round->own.data ? "results differ" : "keys differ",
		 vote->node, (unsigned long long)round->slot,
		 shared ? "" : "; server versions may be the cause: see DIVERGENCE in paxos-redis(7)");
	poll.lasting |= !shared;
	report.disputed += !round->disputed;
	round->disputed = true;
	if (round->own.has_results && round->slot > poll.dispute.slot)
		poll.dispute = (struct dispute){
			round->slot, results_chain(round->own.data, round->own.results)
		};
	if (report.alert_ms && now - report.alert_ms < ALERT_MS)
		return;
	report.alert_ms = now;
	redis.log(NULL, "warning", "paxos: divergence: this host's %s", report.text);
}

/* A vote that lacks results may agree with both sides, and then counts for this host. */
static bool supports(const struct digests *vote, const struct digests *digests,
		     const struct digests *own)
{
	return agree(vote, digests) && !agree(vote, own);
}

static void replace(uint64_t slot, const char *trusted)
{
	report.repairs++;
	forget();
	away_replace("this host's data has diverged", slot, trusted);
	switch_announce();
}

static void repair(const struct round *round, const struct digests *majority)
{
	char trusted[INVALID_NODES_BYTES] = "", *end = trusted;

	for (unsigned int i = 0; i < round->votes; i++)
		if (supports(&round->vote[i].digests, majority, &round->own) &&
		    pedigree_is_shared(round->vote[i].pedigree))
			end += sprintf(end, " %u ", round->vote[i].node);
	if (!trusted[0])
		return;
	redis.log(NULL, "warning",
		  "paxos: divergence: this host differs from the majority at slot %llu; replacing its data",
		  (unsigned long long)round->slot);
	replace(round->slot, trusted);
}

static void judge(struct round *round, const struct vote *latest)
{
	unsigned int with = 1, against = 0;
	struct log_status status;

	if (log_status(&status))
		return;
	for (unsigned int i = 0; i < round->votes; i++) {
		with += agree(&round->vote[i].digests, &round->own);
		against += supports(&round->vote[i].digests, &latest->digests, &round->own);
	}
	if (against > status.voters / 2 && against > with) {
		if (!switch_node_of_other_version())
			repair(round, &latest->digests);
	} else if (with > status.voters / 2 && with > 1 && !round->confirmed) {
		round->confirmed = true;
		report.confirmed++;
		if (report.confirmed_slot < round->slot)
			report.confirmed_slot = round->slot;
	}
}

static void take_vote(struct round *round, const struct vote *vote)
{
	for (unsigned int i = 0; i < round->votes; i++)
		if (round->vote[i].node == vote->node)
			return;
	if (round->votes == PAXOS_NODES_MAX)
		return;
	round->vote[round->votes++] = *vote;
	if (!agree(&vote->digests, &round->own))
		alert(round, vote);
	judge(round, vote);
}

static void on_vote(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	struct vote vote = { .node = node };
	uint32_t version, flags;
	uint64_t token;

	read_u32(&reader);
	version = read_u32(&reader);
	flags = read_u32(&reader);
	token = read_u64(&reader);
	vote.digests.data = read_u64(&reader);
	vote.digests.results = read_u64(&reader);
	vote.digests.has_results = flags & FLAG_RESULTS;
	if (reader.bad || !token)
		return;
	switch_note_version(node, version);
	if (!version_is_comparable(version))
		return;
	vote.pedigree = (struct pedigree){ version, read_u64(&reader) };
	for (struct round *round = poll.round; round < poll.round + ROUNDS; round++) {
		if (round->token != token)
			continue;
		if (flags & FLAG_ASKS)
			send_vote(round, node);
		take_vote(round, &vote);
		return;
	}
}

/* PAXOS.RESYNC NODE: the administrator decides where there is no majority. */
static int resync(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct log_status status;
	char trusted[INVALID_NODES_BYTES];
	long long node = 0;

	redis.to_integer(argv[1], &node);
	log_status(&status);
	if (!peers_include(&status.kernel, node))
		return redis.answer_error(ctx, "ERR paxos: give the node id of another member");
	if (!rules_finalized())
		return redis.answer_error(ctx, "ERR paxos: " RULES_ADVICE);
	if (switch_node_of_other_version())
		return answer_errorf(ctx,
				     "ERR paxos: node %u has another server version: install the same one on all hosts first",
				     switch_node_of_other_version());
	if (switch_lacks_data(&status.kernel, node))
		return answer_errorf(ctx,
				     "ERR paxos: node %lld has no running server with valid data: name one that has",
				     node);
	sprintf(trusted, " %u ", (uint16_t)node);
	replace(run.slot, trusted);
	return redis.answer_status(ctx, "OK");
}

void vote_info(struct redis_info *info)
{
	redis.info_integer(info, "checks", report.confirmed);
	redis.info_integer(info, "checked_slot", report.confirmed_slot);
	redis.info_integer(info, "divergences", report.disputed);
	redis.info_text(info, "last_divergence", report.text);
	redis.info_integer(info, "repairs", report.repairs);
	redis.info_integer(info, "diverged_copies", invalid_copies());
}

void vote_open(void)
{
	command_add_admin("paxos.resync", 2, resync, resync);
	peers_listen(MAGIC, on_vote);
}
