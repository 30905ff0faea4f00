/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/*
 * /dev/paxos-lock: cluster-wide locks that the kernel enforces.
 *
 * To run a command under a lock, a process enters a cgroup of its own, opens the device, and calls
 * PAXOS_LOCK_SELECT and PAXOS_LOCK_ACQUIRE.  It then polls for POLLPRI, and starts the command if
 * PAXOS_LOCK_STATUS reports PAXOS_LOCK_HELD.  Only PAXOS_LOCK_DETACH waits for the network.
 *
 * The lock covers that cgroup and the request's lineage: the caller and the descendants that it
 * starts after the request, in whichever cgroup they are.  If the caller lacks CAP_KILL in its user
 * namespace, the request is fenced as soon as one of them leaves the cgroup.  Until it calls exec,
 * the caller may move itself out of the cgroup, which also takes it out of the lineage.  Lineages
 * need CONFIG_TRACEPOINTS.
 *
 * The lock is granted only during such a poll or PAXOS_LOCK_STATUS.  A request that is first and is
 * not granted within its lease, or 20 s at most, leaves the table.  It stays PAXOS_LOCK_PENDING,
 * and is queued again by a later call.  That time doubles whenever the caller has missed its turn
 * by not making such a call.
 *
 * Group names refer to the caller's network namespace.  Names end with a null byte.  Reserved
 * fields and unknown flags must be zero.
 */
#ifndef _UAPI_LINUX_PAXOS_LOCK_H
#define _UAPI_LINUX_PAXOS_LOCK_H

#include <linux/ioctl.h>
#include <linux/types.h>

#define PAXOS_LOCK_DEVICE		"/dev/paxos-lock"
#define PAXOS_LOCK_OWNER		"paxos_lock"	/* in PAXOS_STATUS_A_OWNER */

#define PAXOS_LOCK_NAME_MAX		55	/* printable ASCII characters other than space */
#define PAXOS_LOCK_REQUESTS_MAX		256	/* holders, waiters and notes in a group */
#define PAXOS_LOCK_LEASE_DEFAULT_MS	5000
#define PAXOS_LOCK_MARGIN_DEFAULT_MS	1000
#define PAXOS_LOCK_MARGIN_MIN_MS	100
#define PAXOS_LOCK_TIME_MAX_MS		3600000	/* of a lease, and of a margin */

/**
 * struct paxos_lock_group - names a group
 * @name: the name of the group
 */
struct paxos_lock_group {
	char name[32];
};

#define PAXOS_LOCK_NONBLOCK	(1U << 0)	/* give up if another request is ahead */
#define PAXOS_LOCK_RESET	(1U << 1)	/* reboot if the holder outlives the margin */
#define PAXOS_LOCK_POST		(1U << 2)	/* post a note; see PAXOS_LOCK_ACQUIRE */

/**
 * struct paxos_lock_acquire - a request for a lock
 * @name: the name of the lock
 * @cgroup: descriptor of a cgroup v2 directory that contains the caller.  Do not reuse the cgroup
 *	after the holder has been fenced
 * @flags: PAXOS_LOCK_NONBLOCK, PAXOS_LOCK_RESET; or PAXOS_LOCK_POST alone
 * @lease_ms: the cgroup is killed after this long without a renewal; at least the table's
 *	@lease_min_ms
 * @margin_ms: the time that killed processes have to exit
 */
struct paxos_lock_acquire {
	char name[PAXOS_LOCK_NAME_MAX + 1];
	__s32 cgroup;
	__u32 flags;
	__u32 lease_ms;
	__u32 margin_ms;
};

/**
 * enum paxos_lock_state - the state of a request
 * @PAXOS_LOCK_PENDING: it is not in the table yet, or it is first and waits for a quorum
 * @PAXOS_LOCK_QUEUED: it waits behind another request, or it is a note in the table
 * @PAXOS_LOCK_HELD: it has the lock
 * @PAXOS_LOCK_FENCED: it has lost the lock, and its remaining processes are killed
 * @PAXOS_LOCK_BUSY: another request was ahead, and it had PAXOS_LOCK_NONBLOCK
 * @PAXOS_LOCK_FULL: the table had no space for it
 * @PAXOS_LOCK_FAILED: the table has halted; see enum paxos_lock_health
 * @PAXOS_LOCK_RELEASED: its processes have ended by themselves, or it was withdrawn
 */
enum paxos_lock_state {
	PAXOS_LOCK_PENDING,
	PAXOS_LOCK_QUEUED,
	PAXOS_LOCK_HELD,
	PAXOS_LOCK_FENCED,
	PAXOS_LOCK_BUSY,
	PAXOS_LOCK_FULL,
	PAXOS_LOCK_FAILED,
	PAXOS_LOCK_RELEASED,
};

#define PAXOS_LOCK_ESCAPED	(1U << 0)	/* fenced because a process left the cgroup */
#define PAXOS_LOCK_UNFED	(1U << 1)	/* fenced at the deadline of PAXOS_LOCK_FEED */

/**
 * struct paxos_lock_status - the request that was made through this descriptor
 * @token: the fencing token once the lock was granted, or 0.  Only @state shows if it is held
 * @state: enum paxos_lock_state
 * @flags: PAXOS_LOCK_ESCAPED or PAXOS_LOCK_UNFED
 * @reserved: the same field, for programs that use this name
 */
struct paxos_lock_status {
	__u64 token;
	__u32 state;
	union {
		__u32 flags;
		__u32 reserved;
	};
};

#define PAXOS_LOCK_FIRST	(1U << 0)	/* it holds the lock, or is about to take it */
#define PAXOS_LOCK_CHALLENGED	(1U << 1)	/* it will be evicted unless its node replies */
#define PAXOS_LOCK_NOTE		(1U << 2)	/* it is a note */
#define PAXOS_LOCK_ADMIN	(1U << 3)	/* the note was posted with CAP_NET_ADMIN */

/**
 * struct paxos_lock_entry - a request in the table
 * @name: the name of the lock
 * @token: the slot at which it was queued, which is its fencing token
 * @term_ms: its lease plus its margin; unspecified for a note
 * @node: the node that made it
 * @flags: PAXOS_LOCK_FIRST, PAXOS_LOCK_CHALLENGED, PAXOS_LOCK_NOTE, PAXOS_LOCK_ADMIN
 */
struct paxos_lock_entry {
	char name[PAXOS_LOCK_NAME_MAX + 1];
	__u64 token;
	__u32 term_ms;
	__u16 node;
	__u16 flags;
};

/**
 * struct paxos_lock_detail - a request or a note, with what only this node knows about it
 * @entry: the replicated part
 * @age_ms: the time since this node entered it in its table
 * @pid: for a request of this node, the process that made it, in the reader's PID namespace; or 0
 * @left_ms: for a holder on this node that has not been fenced, the rest of its lease; or 0
 */
struct paxos_lock_detail {
	struct paxos_lock_entry entry;
	__u64 age_ms;
	__u32 pid;
	__u32 left_ms;
};

/**
 * enum paxos_lock_health - the state of this node's table, which has halted in the last three
 * @PAXOS_LOCK_CURRENT: the node has a quorum, and is at most 256 slots behind its commit index
 * @PAXOS_LOCK_STALE: it has no quorum, or is catching up
 * @PAXOS_LOCK_RESTORING: it is searching the log for a checkpoint, and lists no entries
 * @PAXOS_LOCK_FOREIGN: the log holds the data of another application
 * @PAXOS_LOCK_TOO_NEW: the log has an entry that needs a newer paxos_lock.ko
 * @PAXOS_LOCK_STOPPED: the group has ended or was detached, its log is unreadable or differs from
 *	the majority's, or the node was removed
 */
enum paxos_lock_health {
	PAXOS_LOCK_CURRENT,
	PAXOS_LOCK_STALE,
	PAXOS_LOCK_RESTORING,
	PAXOS_LOCK_FOREIGN,
	PAXOS_LOCK_TOO_NEW,
	PAXOS_LOCK_STOPPED,
};

/**
 * struct paxos_lock_counters - events since the group was attached
 * @grants: locks granted to this node
 * @fenced: holders that this node has killed
 * @overdue: killed holders that outlived their margin
 * @challenges: challenges applied to any node's requests
 * @evictions: evictions applied to any node's requests
 * @renewal_gap_max_ms: the largest part of a lease that had passed before a renewal
 * @sweep_max_us: the longest time that the timer has taken to kill holders, in any group
 * @reserved: 0
 */
struct paxos_lock_counters {
	__u64 grants, fenced, overdue, challenges, evictions;
	__u64 renewal_gap_max_ms, sweep_max_us;
	__u64 reserved[5];
};

/**
 * struct paxos_lock_table - this node's copy of a group's table
 * @entries: in: address of an array of struct paxos_lock_entry, which is filled in queue order
 * @capacity: in: its length; may be 0
 * @count: requests in the table, even if that is more than @capacity
 * @slot: the last slot that was applied
 * @cluster: the cluster's UUID.  Tokens are comparable only within one cluster
 * @lease_min_ms: the shortest lease that this node's election timeout allows
 * @node: this node's id
 * @health: enum paxos_lock_health
 * @counters: events since the group was attached
 */
struct paxos_lock_table {
	__aligned_u64 entries;
	__u32 capacity;
	__u32 count;
	__u64 slot;
	__u8 cluster[16];
	__u32 lease_min_ms;
	__u16 node;
	__u16 health;
	struct paxos_lock_counters counters;
};

#define PAXOS_LOCK_IOCTL	0xb9

/*
 * Serve locks from a group, which cannot be deleted until it is detached.  Needs CAP_NET_ADMIN.
 * Repeating it has no effect.  ENOENT: no such group; EOPNOTSUPP: it was not added with
 * PAXOS_A_EXCLUSIVE or PAXOS_A_KERNEL, or it has PAXOS_KERNEL_MACHINE; EBUSY: another module uses
 * it, or it is being detached.
 */
#define PAXOS_LOCK_ATTACH	_IOW(PAXOS_LOCK_IOCTL, 0x80, struct paxos_lock_group)

/*
 * Undo PAXOS_LOCK_ATTACH, if it was done.  Waits up to two seconds for this node's releases to be
 * chosen.  Needs CAP_NET_ADMIN.  ENOENT: no such group; EBUSY: this node has holders, waiters or
 * notes, or another call has detached the group meanwhile.  A lock that only lingers does not
 * count; see PAXOS_LOCK_LINGER.
 */
#define PAXOS_LOCK_DETACH	_IOW(PAXOS_LOCK_IOCTL, 0x81, struct paxos_lock_group)

/*
 * Bind the descriptor to a group, for the ioctls below; they fail with EBADFD otherwise.  Needs
 * CAP_NET_ADMIN or the group's gid.  ENOENT: no such group; ENXIO: it is not attached; EALREADY:
 * the descriptor is bound.
 */
#define PAXOS_LOCK_SELECT	_IOW(PAXOS_LOCK_IOCTL, 0x82, struct paxos_lock_group)

/* Read the table.  poll() reports POLLIN if its entries or its health have changed since then. */
#define PAXOS_LOCK_LIST		_IOWR(PAXOS_LOCK_IOCTL, 0x83, struct paxos_lock_table)

/*
 * Queue a request, and return a new descriptor (close-on-exec) that keeps it alive.  A request that
 * was not granted is withdrawn when that descriptor is closed.  A lock is released when the
 * descriptor is closed, the cgroup is empty and the lineage has ended.  The device's own descriptor
 * keeps nothing alive, so a supervisor can retain it for PAXOS_LOCK_STATUS.  poll() on it reports
 * POLLPRI once the state is neither PAXOS_LOCK_PENDING nor PAXOS_LOCK_QUEUED, and POLLRDHUP once
 * the lineage has ended.
 *
 * The caller needs the same permission as for PAXOS_LOCK_SELECT, and must be in the same network
 * namespace (EPERM).  It must be able to write to the cgroup's cgroup.kill (EACCES), and needs
 * CAP_SYS_BOOT for PAXOS_LOCK_RESET (EPERM).  EINVAL: bad name or flags; ERANGE: bad lease or
 * margin; EBADF: not a cgroup v2 directory; ESRCH: the caller is not in it, or it is threaded;
 * ENOSPC: this node has PAXOS_LOCK_REQUESTS_MAX requests, or the host has 32767 in all groups;
 * ESHUTDOWN: the table has halted; EALREADY: the descriptor has a request.
 *
 * With PAXOS_LOCK_POST the request is a note: a name that all nodes can read for as long as the new
 * descriptor is open and its node is reachable.  It takes a place in the table, but is never
 * granted and means nothing to the module.  The cgroup, the lease and the margin must be 0.  Older
 * modules list it as a lock.
 */
#define PAXOS_LOCK_ACQUIRE	_IOW(PAXOS_LOCK_IOCTL, 0x84, struct paxos_lock_acquire)

/* ENOENT: the descriptor has no request. */
#define PAXOS_LOCK_STATUS	_IOR(PAXOS_LOCK_IOCTL, 0x85, struct paxos_lock_status)

/* As PAXOS_LOCK_LIST, but the entries are of type struct paxos_lock_detail, and include notes. */
#define PAXOS_LOCK_DESCRIBE	_IOWR(PAXOS_LOCK_IOCTL, 0x86, struct paxos_lock_table)

/*
 * Delay the release of this descriptor's lock until that many milliseconds from now, even if its
 * processes are gone.  Each call replaces that time.  The delay ends early if the lease expires.
 * If the group is detached meanwhile, the lock stays in the table until it is evicted, which begins
 * when the node stops or another request waits.  ENOENT: the descriptor holds no lock.
 *
 * If the descriptor's request waits instead, a time of 0 ends the delay of this node's holder of
 * that name.  This needs CAP_NET_ADMIN.  The holder's later calls fail with ECANCELED.
 */
#define PAXOS_LOCK_LINGER	_IOW(PAXOS_LOCK_IOCTL, 0x87, __u32)

/*
 * Send a signal to each process in the lineage of this descriptor's request, except the caller and
 * those that kill(2) would refuse.  A child that is being forked may be missed.  Signal 0 only
 * checks.  ESRCH: the lineage has ended; ENOENT: the descriptor has no request; EINVAL: bad signal;
 * EOPNOTSUPP: the kernel has no tracepoints.
 */
#define PAXOS_LOCK_SIGNAL	_IOW(PAXOS_LOCK_IOCTL, 0x88, __u32)

/*
 * Fence the holder of this descriptor's request that many milliseconds from now, or from the grant
 * if it is still waiting.  Each call replaces that deadline, so a supervisor repeats it while the
 * holder should run.  It never extends the lease.  ENOENT: the descriptor has no request for a
 * lock, or the request has ended; ERANGE: the time is 0 or exceeds PAXOS_LOCK_TIME_MAX_MS.
 */
#define PAXOS_LOCK_FEED		_IOW(PAXOS_LOCK_IOCTL, 0x89, __u32)

/*
 * Delete the tun device with this interface index, and so its addresses, if the holder is fenced.
 * Needs CAP_NET_ADMIN in the caller's network namespace, where the device is.  ENOENT: the
 * descriptor holds no lock; ENODEV: no such tun device; EALREADY: the lock has a device.
 */
#define PAXOS_LOCK_NETDEV	_IOW(PAXOS_LOCK_IOCTL, 0x8a, __u32)

#endif /* _UAPI_LINUX_PAXOS_LOCK_H */
