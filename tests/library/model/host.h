/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A program on each node that uses the public interface.  Its callbacks compare everything they
 * see with one global history, so every test checks all invariants.
 */
#ifndef MODEL_HOST_H
#define MODEL_HOST_H

#include <libpaxos.h>

#include "group.h"
#include "system.h"

#define VALUE_MIN sizeof(uint64_t)	/* a value begins with the number of its request */
#define REJECTED_BYTES 9		/* a program with sync() stores nothing for such a value */

/* The program's state.  A snapshot is @ballast bytes, followed by this. */
struct state {
	uint64_t count;		/* of values */
	uint64_t hash;		/* of their sequence */
	uint64_t ballast;
	uint64_t format;	/* unless it is 0, only a program of the same format restores it */
};

enum request_kind { SUBMIT, READ, SNAPSHOT, IMPORT };
enum outcome { PENDING, SUCCEEDED, REFUSED, UNKNOWN };

struct request {
	uint64_t number;
	enum request_kind kind;
	struct host *host;
	enum outcome outcome;
	int error;
	size_t length;
	bool applied;		/* it is in the history */
	bool reported;		/* apply() was given this request */
	uint64_t floor;		/* the count that a read or a snapshot must reach */
	uint64_t started_us, ended_us;
};

/* What a program with sync() stores in one transaction. */
struct record {
	struct state state;
	struct paxos_position position;
};

struct storage {
	/* Behavior, which a test sets. */
	bool enabled;		/* the program has sync() */
	bool paths;		/* it has save_path() and restore_path() */
	bool fails;		/* sync() does */
	bool clears;		/* a failed restore leaves it without a position */
	bool forgets;		/* to store the position of a restore */
	uint64_t damage;	/* a part of the storage that only digest() reads */

	struct record current, written, synced;	/* a power cut leaves one of the last two */
	uint64_t ahead;		/* the state may have this count before the library gets there */
	uint64_t applies;
	struct paxos_options inner;
	int fd;			/* of a path; 0: none */
	bool restoring;		/* in the background, until @due_us */
	uint64_t due_us;
	struct paxos_position restored;
};

struct host {
	struct process process;
	unsigned int index;
	struct paxos *paxos;	/* NULL: the program is not running */
	struct state state;
	struct storage storage;
	int error;		/* the permanent error of the handle */
	unsigned int pending;

	/* Behavior, which a test sets.  Probabilities are per mille. */
	bool no_directory;
	bool keeps_state;	/* between handles, although it has no sync() */
	bool submits_only;	/* it has no apply(), and is not one of world.host */
	bool digests;		/* it has digest() */
	uint64_t flags;		/* of its options */
	bool polls;		/* it calls paxos_process() only when paxos_fd() is readable */
	uint64_t timeout_ms;
	uint64_t stalled_us;	/* it does not run until then */
	unsigned int defer_save, fail_save, fail_restore;
	unsigned int format;	/* of the snapshots that it saves */
	bool restore_crashes;	/* instead of failing */
	uint64_t save_us;	/* the longest time for a deferred save */
	uint64_t block_us;	/* the longest time that save() and restore() block */
	uint64_t digest_us;	/* the time that digest() blocks */
	uint64_t apply_us;	/* the time that the next apply() takes */
	void (*on_callback)(struct host *host);

	/* A deferred save. */
	bool saving;
	int save_fd;
	uint64_t save_due_us;
	struct state save_state;

	bool inside;		/* paxos_process() or paxos_wait() */
	bool diverged;		/* its state is not a prefix of the history */
	bool tampered;		/* a test has changed its files behind the library's back */
	uint64_t saved;		/* the slot through which its directory is known to be durable */
	uint64_t last_saved;	/* that this handle reported */
	uint64_t first_end;	/* the node's last slot when the handle was opened */
	uint64_t impaired_us;	/* since when it has seen its node without a quorum or the log */
	uint64_t calls, saves, restores, rejections, digested, blocked_us;
};

struct history_entry {
	struct request *request;
	uint64_t slot;
	uint64_t hash;
};

struct world {
	struct host host[NODES_MAX + 1];	/* by node */
	uint64_t ballast;	/* of new snapshots */
	unsigned int audit;	/* per mille of the trims and claims that are audited */
	uint64_t audits;

	struct request **request;
	size_t requests;

	struct state base;	/* before the first entry: empty, or imported */
	struct state offered;	/* the state in the backup that is being imported */
	struct history_entry *history;
	size_t length;
};

extern struct world world;

static inline bool is_host(const struct host *host)
{
	return host < world.host + group.nodes;
}

void world_create(uint64_t seed, unsigned int nodes, uint64_t capacity);
void world_destroy(void);
/* Advances the time, and gives every program a turn. */
void world_step(uint64_t us);
void world_run(uint64_t us);
void world_salvage(struct host *source);
/* Formats all disks for a new log. */
void world_format(void);

/* Makes @host the current process, and returns its handle. */
struct paxos *enter(struct host *host);
int host_open(struct host *host);
void host_close(struct host *host);
void host_turn(struct host *host);
int host_wait(struct host *host);
struct paxos_info host_info(struct host *host);
/* Removes the directory of a program that is not running. */
void host_wipe(struct host *host);

/* If the library refuses a request at once, it is returned with the outcome REFUSED. */
struct request *host_submit(struct host *host, size_t length);
struct request *host_read(struct host *host);
struct request *host_snapshot(struct host *host);
struct request *host_import(struct host *host, struct bytes backup);

/* storage.c */
void storage_open(struct host *host, struct paxos_options *options);
void storage_close(struct host *host);
void storage_turn(struct host *host);
/* Adds the rejected values through @slot that directly follow the state. */
void storage_settle(struct host *host, uint64_t slot);
/* Replaces the storage durably. */
void storage_set(struct host *host, struct record record);
void storage_cut_power(struct host *host);

/* history.c */
/* True if @state is that of a prefix of the history. */
bool history_has(const struct state *state);
struct state history_end(void);
/* The number of values through @slot. */
uint64_t history_count(uint64_t slot);
void history_apply(struct host *host, struct request *request, uint64_t slot);
void history_restore(struct host *host, const struct state *state);
void history_truncate(uint64_t slot);
/* The state in a snapshot file. */
struct state state_in(const struct bytes *snapshot);

#endif
