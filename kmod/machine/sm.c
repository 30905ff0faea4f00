// SPDX-License-Identifier: GPL-2.0
/*
 * Follows the log, passes its entries to updates.c and checkpoints.c, and collects their requests.
 * This file also runs the barriers, and derives what the caller is told.
 */
#include "sm.h"
#include "../../include/paxos/application.h"

/* A restart replays about this much journal, unless the state is large or a journal is small. */
#define INTERVAL	(64u << 20)
/* Raw entries are few and small, and the journal can move about this much during an outage. */
#define INTERVAL_RAW	(1024u * 1024)

/* @nonce must be random.  The caller's state must be the initial one. */
void sm_init(struct sm *sm, const struct paxos_machine_ops *ops, void *ctx, u64 nonce, u8 *ring,
	     u8 *buffer)
{
	memset(sm, 0, sizeof(*sm));
	sm->ops = *ops;
	sm->ctx = ctx;
	sm->magic = SM_MAGIC ^ port_crc(ops->name, strlen(ops->name));
	sm->activity = SM_FOLLOWING;
	sm->next = 1;
	sm->shared.ring = ring;
	sm->updates.nonce = nonce;
	sm->checkpoints.buffer = buffer;
	sm->space.interval = sm_is_raw(sm) ? INTERVAL_RAW : INTERVAL;
}

static void follow(struct sm *sm)
{
	sm->activity = SM_FOLLOWING;
	sm->next = sm->slot + 1;
	sm->search_from = 0;
}

/* The node has stopped.  The machine continues at @sm->next when sm_look() is called again. */
void sm_detach(struct sm *sm)
{
	enum sm_lane lane;

	memset(&sm->view, 0, sizeof(sm->view));
	sm->reading.began_ms = 0;
	sm->confirmed.began_ms = 0;
	/* A salvage may discard any slot that is not applied, including a checkpoint's parts. */
	for (lane = 0; lane < SM_LANES; lane++)
		sm->flight[lane].slot = 0;
	if (sm_is_restoring(sm) || sm->checkpoints.newest.slot > sm->slot)
		sm_checkpoints_forget(sm);
	sm->history.part = 0;
	/* An overruled state stays unusable until it is restored. */
	if (sm->activity == SM_OVERRULED)
		sm_search(sm, SM_OVERRULED, sm->slot + 1);
	else
		follow(sm);
}

/* Record the result of an attempt at slot @sm->next.  Returns true if it is an error. */
bool sm_fail(struct sm *sm, enum sm_fault fault, int error)
{
	sm->error = error > 0 ? -EINVAL : error;
	sm->fault = fault;
	return error;
}

/* ---- the log ---- */

/* Read the log from slot @first, and restore the first complete checkpoint. */
void sm_search(struct sm *sm, enum sm_activity why, u64 first)
{
	sm->activity = why;
	sm->next = first;
	sm->search_from = first;
	sm->confirmed.began_ms = 0;
	sm_checkpoints_forget(sm);
}

/* Slot @sm->next has been trimmed, and the log now begins at @first. */
void sm_trimmed(struct sm *sm, u64 first)
{
	sm->error = 0;
	/* A checkpoint with a later base exists, so the one that is compared no longer matters. */
	if (sm->activity == SM_COMPARING) {
		sm->history.writers = sm->writers;
		follow(sm);
		return;
	}
	sm->next = first;
	/* Nothing is proposed in slot 1, so that log needs no checkpoint. */
	if (first == 2)
		sm->slot = 1;
	else
		sm_search(sm, sm->activity == SM_OVERRULED ? SM_OVERRULED : SM_SEARCHING, first);
}

/* Returns the type of the entry, -EPROTONOSUPPORT or -EINVAL. */
static int parse(const struct sm *sm, const u8 *value, u32 length, struct sm_header *header)
{
	u32 skip;

	if (length < offsetof(struct sm_header, type))
		return -EINVAL;
	memcpy(header, value, port_min(length, sizeof(*header)));
	if (le32_to_cpu(header->magic) != sm->magic)
		return -EINVAL;
	if (header->version > SM_VERSION)
		return -EPROTONOSUPPORT;
	skip = sm_header_size(sm, header->type);
	if (length <= skip)
		return -EINVAL;
	length -= skip;
	if (header->type == SM_PART)
		return sm_part_is_valid(header, length) ? SM_PART : -EINVAL;
	if (header->type == SM_MORE_UPDATES)
		header->after = cpu_to_le64(le64_to_cpu(header->id) - length);
	else if (header->type != SM_UPDATES)
		return -EINVAL;
	return header->index && sm_updates_are_valid(value + skip, length) ? header->type : -EINVAL;
}

/* The same for the caller's own format, in which a checkpoint has a single part. */
static int parse_raw(const struct sm *sm, const u8 *value, u32 length, struct sm_header *header)
{
	u64 base = 0;
	int result = sm->ops.parse(value, length, &base);

	if (result <= 0)
		return result ?: SM_UPDATES;
	header->base = cpu_to_le64(base);
	header->cost = cpu_to_le64(sm->cost);
	header->size = cpu_to_le32(length);
	header->digest = cpu_to_le32(sm_digest(value, length));
	return sm_part_is_valid(header, length) ? SM_PART : -EINVAL;
}

static bool apply_value(struct sm *sm, const u8 *value, u32 length)
{
	struct sm_header header = {};
	u32 skip;
	int type;

	type = (sm_is_raw(sm) ? parse_raw : parse)(sm, value, length, &header);
	if (type == -EPROTONOSUPPORT)
		return !sm_fail(sm, SM_FAULT_LOG, type);
	sm->stray |= type < 0;
	/* Another application's log must not be written to or trimmed.  Skip a stray value. */
	if (type < 0)
		return sm->used || sm_is_restoring(sm) || !sm_fail(sm, SM_FAULT_LOG, -EMEDIUMTYPE);
	sm->used = true;
	skip = sm_header_size(sm, type);
	if (type != SM_PART)
		return sm_is_restoring(sm) ||
		       sm_updates_apply(sm, &header, value + skip, length - skip);
	return sm_part_apply(sm, &header, value + skip, length - skip);
}

static void replay_slot(struct sm *sm, const u8 *value, u32 length)
{
	struct sm_header header = {};
	int type = parse(sm, value, length, &header);

	if (type >= 0 && type != SM_PART)
		sm_updates_replay(&sm->history.writers, &header, sm->next);
	if (++sm->next > sm->slot)
		follow(sm);
}

/*
 * Process slot @sm->next; @length is 0 if it has no value.  Returns false if the machine cannot
 * continue now.  Comparing, searching for or restoring a checkpoint moves @sm->next back.
 * A pause within a batch leaves it unchanged.
 */
bool sm_apply(struct sm *sm, const u8 *value, u32 length)
{
	enum sm_activity before = sm->activity;

	if (sm_is_halted(sm))
		return false;
	sm->error = 0;
	if (sm->activity == SM_COMPARING) {
		replay_slot(sm, value, length);
		return true;
	}
	if (length && !apply_value(sm, value, length))
		return !sm->error;
	if (before == SM_FOLLOWING) {
		/* A comparison or a search has begun, and has set the next slot. */
		if (sm->activity != SM_FOLLOWING)
			return true;
		sm->slot = sm->next;
		sm->cost += sm_cost(length);
	}
	sm->next = (sm_is_restoring(sm) ? sm->next : sm->slot) + 1;
	return true;
}

/* ---- keeping up ---- */

/*
 * A machine has caught up when it reaches a commit index within an election timeout of noting it.
 * It lags only after two, so that a backlog of about one does not make its phase alternate.
 */
static void measure_pace(struct sm *sm, u64 now_ms)
{
	const struct sm_view *view = &sm->view;
	struct sm_pace *pace = &sm->pace;
	u64 age_ms = now_ms - pace->since_ms;

	/* After an outage, the view's commit index may be old.  Locks do not use the phase. */
	if (!view->serves && !sm_is_raw(sm))
		pace->barrier = sm->reading.number + 1;
	if (sm->slot < port_min(pace->slot, view->commit)) {
		pace->lags |= age_ms > 2ull * view->election_ms;
		return;
	}
	pace->lags &= age_ms > view->election_ms && sm->slot < view->commit;
	pace->slot = view->commit;
	pace->since_ms = now_ms;
}

/* Has an outage ended, after which the state has not reached a barrier yet? */
static bool is_returning(const struct sm *sm)
{
	return sm->view.serves && sm->confirmed.number < sm->pace.barrier;
}

static bool has_caught_up(const struct sm *sm)
{
	return sm->view.serves && sm->confirmed.began_ms && !is_returning(sm) && !sm->pace.lags;
}

/* ---- requests ---- */

/* Complete the proposal @request, whose @length bytes of data follow the space for @header. */
void sm_put_entry(const struct sm *sm, struct sm_request *request, struct sm_header *header,
		  u32 length)
{
	request->lane = header->type == SM_PART ? SM_LANE_PARTS : SM_LANE_UPDATES;
	request->length = sm_header_size(sm, header->type) + length;
	/* The node repeats a proposal even after its timeout, so copies would pile up. */
	request->timeout_ms = PAXOS_TIMEOUT_MAX_MS;
	header->magic = cpu_to_le32(sm->magic);
	header->version = SM_VERSION;
	memcpy(request->value, header, sm_header_size(sm, header->type));
}

static bool next_barrier(struct sm *sm, u64 now_ms, struct sm_request *request)
{
	if (!sm_is_settled(sm, SM_LANE_BARRIER) || sm->flight[SM_LANE_BARRIER].resume_ms)
		return false;
	if (sm->confirmed.began_ms >= port_max(sm->checkpoints.start_ms, 1) &&
	    sm->confirmed.ticket == sm->wanted && !sm_checkpoint_waits(sm) && !is_returning(sm))
		return false;
	sm->reading = (struct sm_read) {
		.number = sm->reading.number + 1, .ticket = sm->wanted, .began_ms = now_ms,
	};
	request->lane = SM_LANE_BARRIER;
	request->timeout_ms = PAXOS_TIMEOUT_DEFAULT_MS;
	request->length = 0;
	return true;
}

/* Propose nothing in slot 1, nor before the log was read once, since it may be foreign. */
static bool may_propose(const struct sm *sm)
{
	return sm->confirmed.began_ms && sm->slot && !sm->error && !sm->offset;
}

/* Call this after any other call, until it returns false, and make each @request. */
bool sm_next(struct sm *sm, u64 now_ms, struct sm_request *request)
{
	u32 lane;

	if (!sm->view.members || sm_is_halted(sm))
		return false;
	measure_pace(sm, now_ms);
	for (lane = 0; lane < SM_LANES; lane++)
		if (sm_is_settled(sm, lane) && now_ms >= sm->flight[lane].resume_ms)
			sm->flight[lane].resume_ms = 0;
	if (sm->reading.began_ms && !sm_is_restoring(sm) && sm_is_settled(sm, SM_LANE_BARRIER)) {
		sm->confirmed = sm->reading;
		sm->reading.began_ms = 0;
	}
	if (!(may_propose(sm) && (sm_checkpoints_next(sm, now_ms, request) ||
				  sm_updates_next(sm, request))) &&
	    !next_barrier(sm, now_ms, request))
		return false;
	sm->flight[request->lane].count++;
	return true;
}

/* Like sm_next(), but only for updates, so that no callback runs. */
bool sm_next_batch(struct sm *sm, struct sm_request *request)
{
	if (!may_propose(sm) || !sm_updates_next(sm, request))
		return false;
	sm->flight[SM_LANE_UPDATES].count++;
	return true;
}

/* A request has ended.  Only the log shows whether a proposal has taken effect. */
void sm_answer(struct sm *sm, enum sm_lane lane, int error, u64 slot, u64 now_ms)
{
	struct sm_flight *flight = &sm->flight[lane];

	flight->count--;
	if (!error)
		flight->slot = port_max(flight->slot, slot);
	else if (lane != SM_LANE_UPDATES || !sm_is_raw(sm))
		flight->resume_ms = now_ms + SM_RETRY_MS;
	if (error && lane == SM_LANE_BARRIER)
		sm->reading.began_ms = 0;
}

/* ---- what the caller is told ---- */

static const char *describe_error(const struct sm *sm)
{
	switch (sm->fault) {
	case SM_FAULT_READ:
		return "cannot read the log";
	case SM_FAULT_APPLY:
		return "apply() has failed";
	case SM_FAULT_RESTORE:
		return "restore() has failed";
	case SM_FAULT_LOG:
		break;
	}
	if (sm->error == -EOVERFLOW)
		return "the checkpoint to restore exceeds state_max";
	if (sm->error == -ESTALE)
		return "the outcome of its pending updates is unknown; reload the module";
	return sm->error == -EMEDIUMTYPE ? "the log belongs to another application" :
					   "the log has a newer format; upgrade this host";
}

/* Has a search passed the end of the log, as a barrier found it after the last trim? */
static bool lacks_checkpoint(const struct sm *sm)
{
	u64 end = sm->flight[SM_LANE_BARRIER].slot;

	return sm_is_restoring(sm) && end + 1 >= sm->search_from && sm->next > end &&
	       sm->next > sm->view.commit && sm->view.serves && !sm->checkpoints.partial.size;
}

/* A new machine restores the first checkpoint of its log, which need not be the newest. */
static bool has_unusable_checkpoint(const struct sm *sm)
{
	const struct sm_checkpoints *c = &sm->checkpoints;

	return sm_is_too_large(sm, &c->newest) ||
	       (sm_is_too_large(sm, &c->previous) && sm->view.member[0].trim <= c->previous.base);
}

/* Whether updates fail only because the voters that can hold the state are not a majority. */
bool sm_lacks_space(const struct sm *sm)
{
	return !sm->error && sm->space.too_small && !sm->space.size;
}

/* Returns the machine's fault or 0, and describes a fault in @text, whose @size may be 0. */
int sm_explain(const struct sm *sm, char *text, size_t size)
{
	int error = sm->checkpoints.error;

	if (sm->error) {
		snprintf(text, size, "%s (slot %llu, error %d)", describe_error(sm),
			 (unsigned long long)sm->next, sm->error);
		return sm->error;
	}
	if (!sm->view.members)
		return 0;
	if (sm->view.diverged) {
		snprintf(text, size, "its state follows a log that the majority does not have");
		return -EXDEV;
	}
	if (sm->space.too_small) {
		snprintf(text, size, PAXOS_MACHINE_TOO_SMALL "; the state needs %llu MiB%s",
			 sm->space.too_small, (unsigned long long)(sm_space_needed(sm) >> 20),
			 sm_lacks_space(sm) ? "; updates fail" : "");
		return -EFBIG;
	}
	if (lacks_checkpoint(sm)) {
		snprintf(text, size, "the log is trimmed, and has no checkpoint of this module");
		return -ENODATA;
	}
	if (!error && has_unusable_checkpoint(sm)) {
		snprintf(text, size, "a checkpoint exceeds state_max, so a reload could fail");
		return -EOVERFLOW;
	}
	if (error)
		snprintf(text, size, "cannot write a checkpoint: %s (error %d)",
			 error == -ENOSPC ? "the journal is full" : "save() has failed", error);
	return error;
}

static enum paxos_machine_phase phase_of(const struct sm *sm)
{
	if (sm_is_halted(sm))
		return PAXOS_MACHINE_HALTED;
	if (!sm->view.members)
		return PAXOS_MACHINE_DETACHED;
	if (sm_is_restoring(sm))
		return PAXOS_MACHINE_RESTORING;
	if (!has_caught_up(sm) || sm->error || !sm->space.size ||
	    (sm->checkpoints.error && !sm_space_for_updates(sm)))
		return PAXOS_MACHINE_STALE;
	return PAXOS_MACHINE_READY;
}

/* Take the new updates and reads. */
void sm_take_input(struct sm *sm)
{
	sm->updates.end = sm->shared.end;
	sm->wanted = sm->shared.wanted;
}

/* Take the input, and publish the progress.  Returns true if there was new input. */
bool sm_exchange(struct sm *sm)
{
	const struct sm_flight *flight = &sm->flight[SM_LANE_UPDATES];
	struct sm_shared *shared = &sm->shared;
	bool more = sm->updates.end != shared->end || sm->wanted != shared->wanted;

	sm_take_input(sm);
	if (sm->slot >= flight->slot)
		sm->updates.answered = sm->updates.acknowledged - flight->count;
	shared->start = sm->updates.acked;
	shared->confirmed = sm->confirmed.ticket;
	shared->info = (struct paxos_machine_info) {
		.slot = sm->slot,
		.acknowledged = sm_is_raw(sm) ? sm->updates.answered : sm->updates.acknowledged,
		.state_limit = sm->space.limit,
		.phase = phase_of(sm),
		.error = sm_explain(sm, NULL, 0),
		.node = sm->view.member[0].node,
		.leader = sm->view.leader,
	};
	if (sm_is_halted(sm))
		shared->refusal = -EIO;
	else
		shared->refusal = sm->view.members && !sm->space.size ? -EFBIG : 0;
	return more;
}
