/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Replicated state machines for kernel code.  The caller applies updates, and saves and restores
 * its state.  paxos.ko orders the updates, trims the log and brings other hosts up to date.  See
 * the kernel-doc at each definition in kmod/machine/api.c.
 *
 * A module must close its machines, both in its exit function and when its init fails.  paxos.ko
 * stops any that are left before the module is freed, and logs a warning.  <linux/paxos.h> has the
 * rule for releasing.
 */
#ifndef _LINUX_PAXOS_MACHINE_H
#define _LINUX_PAXOS_MACHINE_H

#include <linux/types.h>

#define PAXOS_UPDATE_MAX	32000u		/* bytes in one update */
#define PAXOS_QUEUE_BYTES	(1024u << 10)	/* of pending updates; each takes two more */
#define PAXOS_STATE_BYTES_MAX	(256u << 20)

struct net;
struct paxos_machine;

/**
 * struct paxos_update - an update to apply
 * @value: the submitted bytes, which may be unaligned; valid until the callback returns
 * @length: the length of @value, at least 1
 * @slot: its slot in the log; several updates can share one
 * @local: it was submitted to this struct paxos_machine.  The state must not depend on this.
 *	With parse(), it is always false
 */
struct paxos_update {
	const void *value;
	size_t length;
	u64 slot;
	bool local;
};

/**
 * enum paxos_machine_phase - how current the state is
 * @PAXOS_MACHINE_DETACHED: the group does not run on this host, cannot be used, or has yet to
 *	deliver the slots that were applied before its restart
 * @PAXOS_MACHINE_RESTORING: the state is older than the log, and awaits a checkpoint
 * @PAXOS_MACHINE_STALE: the machine is catching up, or a fault keeps updates from taking effect
 * @PAXOS_MACHINE_READY: the machine has caught up, and lags by a few election timeouts at most.
 *	The phase does not change while a callback runs
 * @PAXOS_MACHINE_HALTED: the machine has stopped for good, and can only be closed
 */
enum paxos_machine_phase {
	PAXOS_MACHINE_DETACHED,
	PAXOS_MACHINE_RESTORING,
	PAXOS_MACHINE_STALE,
	PAXOS_MACHINE_READY,
	PAXOS_MACHINE_HALTED,
};

/**
 * struct paxos_machine_info - the progress of a machine
 * @slot: the state reflects the log through this slot
 * @acknowledged: this many of the machine's submissions, from the first one on, are durable and
 *	part of the state.  Some may have arrived in a checkpoint, without a call of apply().
 *	With parse(), this many are part of the state or have failed, in any order
 * @state_limit: the largest @state_max that the known journals allow; 0 if none is known
 * @phase: how current the state is
 * @error: 0, or a fault that `paxosctl status` and the kernel log explain.  -EOPNOTSUPP: the group
 *	lacks `kernel = machine`; -ESTALE: it has another log than the one that was applied, or a
 *	checkpoint has left the outcome of pending updates unknown, which halts the machine;
 *	-EXDEV: the node has stopped for good, because the majority has another history;
 *	-EMEDIUMTYPE: another application wrote the log; -EPROTONOSUPPORT: a newer module did;
 *	-EFBIG: @state_max is too large for a journal; -EOVERFLOW: a state exceeds @state_max;
 *	-ENOSPC: no checkpoint fits; -ENODATA: the log has none; or a callback's or a read's error
 * @node: this node's id; 0 while detached
 * @leader: the leader's id; 0 if none is known.  Do not base safety on it
 */
struct paxos_machine_info {
	u64 slot;
	u64 acknowledged;
	u32 state_limit;
	enum paxos_machine_phase phase;
	int error;
	u16 node, leader;
};

/**
 * struct paxos_machine_ops - a kind of state machine
 * @name: identifies the format of the updates and the state, and must never change.  A machine
 *	does not use a log that was written under another name
 * @state_max: the most bytes that @save ever writes, up to PAXOS_STATE_BYTES_MAX.  A buffer of this
 *	size is allocated.  Each journal needs eight times as much, plus 4 MiB.  With @parse, the
 *	limit is 32732 bytes
 * @apply: changes the state, identically on all hosts.  Return 0, also for an update that is
 *	rejected, for example because a table is full
 * @save: writes the state to @buffer, which has @state_max bytes, and returns its length.  Write
 *	equal states as equal bytes, so that another host can finish an interrupted checkpoint.
 *	An error is reported, and the save is repeated later
 * @restore: replaces the state with one that @save has written on any host.  That state is newer,
 *	unless a salvage has changed updates that this machine had applied
 * @changed: optional; reports that @info has changed, at most once for a series of updates
 * @parse: optional, and only for a module whose logs predate this API.  Each update and each state
 *	is then one log entry as it stands, so updates may be lost or reordered.  Return 0 for an
 *	update; 1 for a state, with *@slot set to the slot that @save was given; -EPROTONOSUPPORT
 *	for an entry of a newer version; or -EINVAL.  The caller holds the group's exclusive pin
 *
 * The callbacks of one machine run one at a time, in process context, and may sleep.  They may
 * call paxos_machine_submit() and paxos_machine_info(), but must not wait for a caller of
 * paxos_machine_sync() or paxos_machine_close().  They may run before paxos_machine_open() has
 * returned, so one that uses its result must wait for it, for example on a completion.
 *
 * If @apply or @restore returns -ENOMEM or -EAGAIN, the call is repeated later, so @apply must not
 * have changed anything.  Any other error halts the machine on this host, which suits an update or
 * a state of an unknown version.
 */
struct paxos_machine_ops {
	const char *name;
	size_t state_max;
	int (*apply)(void *ctx, const struct paxos_update *update);
	int (*save)(void *ctx, void *buffer, u64 slot);
	int (*restore)(void *ctx, const void *buffer, size_t length);
	void (*changed)(void *ctx, const struct paxos_machine_info *info);
	int (*parse)(const void *value, size_t length, u64 *slot);
};

struct paxos_machine *paxos_machine_open(struct net *net, const char *group,
					 const struct paxos_machine_ops *ops, void *ctx);
int paxos_machine_submit(struct paxos_machine *machine, const void *value, size_t length);
int paxos_machine_sync(struct paxos_machine *machine, unsigned long timeout);
void paxos_machine_info(struct paxos_machine *machine, struct paxos_machine_info *info);
void paxos_machine_close(struct paxos_machine *machine);

#endif /* _LINUX_PAXOS_MACHINE_H */
