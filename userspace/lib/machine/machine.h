/* SPDX-License-Identifier: LGPL-2.1-only */
/* The handle behind libpaxos.h, shared by the files of this directory. */
#ifndef PAXOS_LIB_MACHINE_H
#define PAXOS_LIB_MACHINE_H

#include <libpaxos.h>

#include "../health.h"
#include "../log/batch.h"
#include "../log/reporter.h"
#include "../snapshot/receiver.h"
#include "../snapshot/sender.h"
#include "../snapshot/space.h"
#include "../snapshot/trash.h"
#include "backup.h"
#include "fingerprint.h"
#include "marker.h"
#include "pace.h"
#include "stored.h"
#include "verify.h"

#define MACHINE_NAME "libpaxos"		/* of the claim and the channel */
#define MACHINE_COMMAND_MS 5000		/* timeout of claims, trims and installations */
#define MACHINE_RETRY_US 1000000	/* after a file error */
#define MACHINE_TEXT_MAX 512
#define SAVE_TAIL "tail.saving"
/* For a state that does not belong to the log.  The second takes the directory. */
#define ADVICE_SNAPSHOT \
	"If another host has the state, move the directory aside; otherwise save it with paxosctl backup --offline, and import that into a new group"
#define ADVICE_STORAGE \
	"If another host has the state, move the storage and %s aside; otherwise see paxos_position(3)"

extern const struct entry_format machine_format;

/* The replicated state, apart from the application's. */
struct replica {
	uint64_t applied;
	uint8_t log[16];	/* the slots came from this log; valid if there are any */
	bool used;		/* a value or an import was applied */
	bool applying;		/* the values of slot @applied */
	struct parts parts;
};

/* The last status of the node. */
struct view {
	struct ipc_status status;
	bool valid;		/* false: @problem says why it could not be read */
	bool stale;		/* read it again as soon as possible */
	uint64_t read_us;
	uint64_t growth;	/* estimated journal bytes since then */
	char problem[IPC_PROBLEM_MAX];
};

struct waiter {
	struct waiter *next;
	void *request;
	uint64_t since_us;
	uint64_t slot;
};

struct waiters {
	struct waiter *first, *last;
};

/* A read moves through these queues in order. */
struct reads {
	struct waiters fresh, asked, granted;
	uint64_t retry_us;
	uint64_t advanced;	/* the applied slot at @advanced_us */
	uint64_t advanced_us;
};

struct recovery {
	bool running;		/* the state is restored, and follows the log */
	bool restarted;		/* the group was restarted since the last round */
	uint64_t ready_slot;	/* the end of the log when it began to follow */
	uint64_t wanted;	/* the kernel refused to install an earlier slot */
	uint64_t retry_us;	/* of an installation */
	uint64_t replay_id;	/* the snapshot whose tail @replay refers to */
	struct snap_mark replay;
	const char *activity;
};

/* Restores that have failed since the last one that succeeded. */
struct trial {
	unsigned int rejections;
	bool dirty;		/* the application's state may be half replaced */
	uint64_t rejected;	/* the id of a snapshot that waits until @retry_us; 0: none */
	uint64_t retry_us;
	/* The host's own snapshot, if that was rejected, and the last slot of its tail. */
	uint64_t own_id, own_last;
	int own_error;		/* 0: restore() has not returned */
};

enum save_phase {
	SAVE_IDLE,
	SAVE_WRITING,		/* the application is writing */
	SAVE_WRITTEN,
	SAVE_SUMMING,
	SAVE_COPYING,		/* the entries that the old tail has gained meanwhile */
};

struct save {
	enum save_phase phase;
	int error;		/* from the application */
	struct snap snap;
	uint64_t split;		/* offset in the old tail of the entry after the new snapshot */
	uint64_t copied;
	bool following;		/* with sync(): the new tail receives the slots that are trimmed */
	bool for_peer;		/* this host does not need it */
	uint64_t begun_us;
	unsigned int failures;	/* in a row */
	uint64_t failed_us, pause_us;
	struct waiters waiters;
};

enum restore_phase {
	RESTORE_IDLE,
	RESTORE_RUNNING,	/* the application is restoring in the background */
	RESTORE_ENDED,
};

struct restore {
	enum restore_phase phase;
	int error;		/* from the application */
	uint64_t extracting;	/* the id of the snapshot that the scratch file is for; 0: none */
	uint64_t retry_us;	/* of the extraction */
	struct position position;	/* that the application must store */
};

struct initial {
	enum { INITIAL_DUE, INITIAL_SAVING, INITIAL_BACKGROUND, INITIAL_DONE } phase;
};

struct keeper {
	uint64_t trimmed;	/* the status shows this trim point only after another disk write */
	uint64_t small_trim_us;	/* a trim that frees little waits until then */
	struct space space;
	bool missing;		/* the snapshot was deleted, so only memory has the state */
	uint64_t look_us;	/* when to check that next */
	bool awaited;		/* a recovering peer may need the tail to grow */
	uint64_t patience_us;	/* until then, without a limit on its size; 0: none does */
	bool shortening;	/* the tail's file has entries that await their removal */
	uint64_t quiet_us;	/* a peer's request before this time continues a transfer */
	/* After a failure, each operation waits until its time. */
	uint64_t spill_us, claim_us, trim_us;
};

/* Identifies the contents of a backup. */
struct backup {
	uint64_t size, sum;
};

enum import_phase {
	IMPORT_IDLE,
	IMPORT_STAGING,
	IMPORT_STAGED,		/* until the recovery shows whether the group has a state */
	IMPORT_PROPOSED,
	IMPORT_CHOSEN,
};

struct import {
	/* The request of this handle. */
	enum import_phase phase;
	void *request;
	struct backup backup;
	struct backup_writer writer;	/* while staging */
	struct snap_header staged;

	/* A backup that this host has yet to restore. */
	uint64_t awaited_slot;	/* 0: none */
	struct backup awaited;
	bool continued;		/* the log continues it, instead of having its import */
	struct snap found;	/* the staged file, while it is verified */
	bool searched;		/* there is no usable staged file */
	bool cleaned;		/* the staged files are removed */
};

struct markers {
	/* Markers through this slot of this log were chosen before the handle was opened. */
	uint64_t old_slot;
	uint8_t old_log[16];
	uint64_t save_slot, save_us;	/* a snapshot through that slot is wanted until then */
};

struct paxos {
	struct paxos_options options;
	char *directory;
	struct session *session;
	struct outbox outbox;
	struct store store;
	struct sender sender;
	struct receiver receiver;
	struct replica replica;
	struct fingerprint fingerprint;
	struct view view;
	struct reads reads;
	struct recovery recovery;
	struct trial trial;
	struct save save;
	struct restore restore;
	struct initial initial;
	struct stored stored;
	struct scratch scratch;
	struct trash trash;
	struct keeper keeper;
	struct import import;
	struct markers markers;
	struct verify verify;
	struct pace pace;
	struct reporter reporter;

	uint64_t now_us;	/* when this round's tasks began */
	uint64_t awake_us;	/* busy time is accounted for until then */
	uint64_t tick_us;
	uint64_t progress_us;	/* when a recovery last advanced */
	uint64_t skipped;
	unsigned int depth;	/* fork_depth() of the process that opened the handle */
	unsigned int pending;	/* requests */
	bool processing;	/* callbacks may be running */
	bool receiving;		/* the tasks have yet to run in this round */
	int fatal;		/* the permanent error */
	int outcome;		/* for paxos_wait() */
	char fatal_text[MACHINE_TEXT_MAX];
	char outcome_text[MACHINE_TEXT_MAX];
	char error[MACHINE_TEXT_MAX];
	char warning[MACHINE_TEXT_MAX];
};

/* The last slot that a restart would not need from the log. */
static inline uint64_t machine_saved(const struct paxos *paxos)
{
	uint64_t slot = paxos->store.durable.last;

	return paxos->stored.slot > slot ? paxos->stored.slot : slot;
}

/* True if requests may use the state. */
static inline bool machine_serves(const struct paxos *paxos)
{
	return paxos->recovery.running && paxos->fingerprint.confirmed &&
	       paxos->verify.phase == VERIFY_IDLE;
}

#define __printf(a, b) __attribute__((format(printf, a, b)))

/* report.c.  The first two return @error: of the current call, or of the handle for good. */
int machine_refuse(struct paxos *paxos, int error, const char *format, ...) __printf(3, 4);
int machine_fail(struct paxos *paxos, int error, const char *format, ...) __printf(3, 4);
void machine_warn(struct paxos *paxos, const char *format, ...) __printf(2, 3);
/* The current warning, which may be empty. */
const char *machine_warning(const struct paxos *paxos);
/* Completes a request. */
void machine_done(struct paxos *paxos, void *request, int error, const char *why);
/* Restarts the timeouts of the requests that have not left this host. */
void machine_progress(struct paxos *paxos);
/* Returns true if the handle is ready, and otherwise describes why it is not. */
bool machine_ready(const struct paxos *paxos, char *why, size_t size);
/* Returns @why, or a better description if the journal is full, which may be in @text. */
const char *machine_explain(const struct paxos *paxos, int error, const char *why,
			    char text[MACHINE_TEXT_MAX]);
/* Tells the group how this handle is doing, if that is due. */
void machine_report(struct paxos *paxos);

/* process.c */
extern const struct session_events machine_events;
void machine_value_failed(void *context, void *request, int error, const char *why);
/* Reads the status, and starts a recovery if the node needs one. */
void machine_look(struct paxos *paxos);
void machine_process(struct paxos *paxos, int timeout_ms);

/* replica.c */
/* Returns 0 if the slot was applied.  Otherwise the handle has failed, or awaits an import. */
int replica_apply(void *context, uint64_t slot, const void *value, size_t size);
/* Calls apply(), unless the storage has the value.  @left is as in struct position. */
bool replica_apply_value(struct paxos *paxos, uint32_t left, const void *value, size_t size,
			 void *request);
/* Creates the file @name for a snapshot of the applied slot, and writes the unfinished values. */
int replica_create_file(struct paxos *paxos, struct snap *snap, const char *name);
/* Adds the unfinished values of @snap to @parts. */
int replica_read_parts(const struct snap *snap, struct parts *parts);
/* Replaces all state with the current snapshot, in steps.  SNAP_MORE: not yet. */
int replica_restore(struct paxos *paxos);
/* True if a restore has begun, and its next step is not due. */
bool replica_is_waiting(struct paxos *paxos);

/* submitter.c: a handle without apply() uses these instead of the events and the tasks. */
extern const struct session_events submitter_events;
void submitter_step(struct paxos *paxos);
/* Proposes the waiting values, if that is possible.  It calls no callback. */
void submitter_flush(struct paxos *paxos);

/* waiters.c */
int waiters_add(struct waiters *waiters, void *request, uint64_t slot);
/* Completes the waiters at the front whose slot is at most @slot. */
void waiters_complete(struct paxos *paxos, struct waiters *waiters, uint64_t slot, int error,
		      const char *why);
/* Fails the waiters whose timeout has passed since both their start and @progress_us. */
void waiters_expire(struct paxos *paxos, struct waiters *waiters, uint64_t progress_us,
		    int error, const char *why);
void waiters_postpone(struct waiters *waiters, uint64_t us, uint64_t now);
void waiters_move(struct waiters *from, struct waiters *to);
void waiters_clear(struct waiters *waiters);

/* reads.c */
void reads_step(struct paxos *paxos);
void reads_answered(struct paxos *paxos, int error, uint64_t slot);
/* Moves all reads to the first queue, because their barriers are void. */
void reads_restart(struct reads *reads);
void reads_expire(struct paxos *paxos, const char *why);

/* recovery.c */
void recovery_begin(struct paxos *paxos);
void recovery_step(struct paxos *paxos);
void recovery_installed(struct paxos *paxos, int error, uint64_t slot);
/* True if the node needs a snapshot, and that concerns this handle. */
bool recovery_needed(const struct paxos *paxos);
/* True if the handle may use the group.  Fails the handle if another application has the group. */
bool recovery_owns_log(struct paxos *paxos);

/* trial.c */
/* These enclose restore().  If the first returns false, restore() must not be called now. */
bool trial_begin(struct paxos *paxos);
void trial_end(struct paxos *paxos, int error);
/* True while the current snapshot is rejected, so that a different one has to be fetched. */
bool trial_needs_peer(struct paxos *paxos);
/* True once each peer has had its turn. */
bool trial_is_stuck(const struct paxos *paxos);

/* save.c */
void save_begin(struct paxos *paxos);
/* The same, at the expense of struct pace.  Returns false if no save can begin now. */
bool save_begin_for_peer(struct paxos *paxos);
void save_step(struct paxos *paxos);
/* Pauses the handle until the save has ended, if it could take the storage's last free space. */
void save_guard_storage(struct paxos *paxos);
/* Removes the files of a save in progress. */
void save_discard(struct paxos *paxos);
/* Extends the tail of a save in progress, in steps.  True once a trim to @goal may follow. */
bool save_follow(struct paxos *paxos, uint64_t goal);

/* initial.c */
/* True if slot 1 must wait for initial_begin(). */
bool initial_is_due(const struct paxos *paxos);
void initial_begin(struct paxos *paxos);
/* Takes the result of that save, or NULL if it failed. */
void initial_end(struct paxos *paxos, struct snap *saved);

/* keeper.c */
void keeper_step(struct paxos *paxos);
void keeper_claim(struct paxos *paxos);
void keeper_answered(struct paxos *paxos, enum link_command command, int error, uint64_t slot,
		     const char *why);
/* True if the log's entries can extend the current snapshot's tail. */
bool keeper_extensible(const struct paxos *paxos);

/* marker.c */
void marker_open(struct paxos *paxos);
/* Answers @batch if it is a marker.  The application's state must be that of @slot. */
void marker_apply(struct paxos *paxos, uint64_t slot, const struct batch *batch);
bool marker_wants_save(const struct paxos *paxos);

/* import.c */
int import_begin(struct paxos *paxos, int fd, void *request);
void import_step(struct paxos *paxos);
/* Reads the value of an import entry.  False if it is malformed. */
bool import_decode(struct batch *batch, struct backup *backup);
/* Takes an import entry.  Returns true if it takes effect, so that its state has to be restored. */
bool import_apply(struct paxos *paxos, uint64_t slot, struct batch *batch);
/* True if import_adopt() can supply the state through @slot, which the log no longer has. */
bool import_supplies(struct paxos *paxos, uint64_t slot);
/* Makes the awaited backup the current snapshot, in steps.  -ENOENT: it is not staged here. */
int import_adopt(struct paxos *paxos);
/* Applies the values that @snap carries, after its data was restored.  An error is fatal. */
int import_replay(struct paxos *paxos, const struct snap *snap);
void import_end(struct paxos *paxos, int error, const char *why);
/* Fails a request that has made no progress.  @why is the handle's condition. */
void import_expire(struct paxos *paxos, const char *why);
void import_close(struct paxos *paxos);

#endif
