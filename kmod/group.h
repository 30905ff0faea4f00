/* SPDX-License-Identifier: GPL-2.0 */
/*
 * struct paxos_group, which is this host's node of one Paxos group in one network namespace, and
 * the functions that create, find and end groups.
 */
#ifndef _PAXOS_GROUP_H
#define _PAXOS_GROUP_H

#include <linux/kref.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/rbtree.h>
#include <linux/rcuwait.h>
#include <linux/rwsem.h>
#include <linux/socket.h>
#include <linux/spinlock.h>
#include <linux/uidgid.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "calls.h"
#include "container.h"
#include "core/format/datagram.h"
#include "core/replica.h"
#include "core/transport/fragment.h"
#include "engine/backing.h"
#include "engine/claims.h"
#include "engine/disktest.h"
#include "engine/diskwork.h"
#include "engine/engine.h"
#include "engine/handover.h"
#include "engine/join.h"
#include "engine/profiles.h"
#include "engine/reports.h"
#include "engine/resume.h"
#include "engine/retain.h"
#include "engine/serve.h"
#include "engine/watchdog.h"
#include "learners.h"
#include "machine/link.h"
#include "net/peers.h"
#include "net/seal.h"
#include "net/strays.h"
#include "net/transmit.h"
#include "netlink/announce.h"
#include "netlink/budget.h"
#include "netlink/channel.h"
#include "pins.h"
#include "request.h"
#include "status/diagnose.h"
#include "status/events.h"
#include "status/notices.h"
#include "status/progress.h"
#include "status/publish.h"
#include "status/stats.h"

struct net;
struct netlink_ext_ack;
struct paxos_requester;
struct paxos_group_request;
struct paxos_journal;
struct paxos_log;
struct task_struct;

/* The datagram being processed.  It is kept across runs if the core has no room for its message. */
struct paxos_incoming {
	bool kept;			/* @message waits to be stepped */
	struct paxos_address source;
	struct paxos_hdr hdr;
	struct paxos_message message;
	union {
		u8 datagram[PAXOS_DATAGRAM_MAX + 1];	/* one more detects an oversized one */
		struct paxos_join_datagram join;
	};
};

struct paxos_group {
	/* Set by "group add", and constant afterwards. */
	char name[PAXOS_NAME_MAX + 1];
	u64 generation;			/* random, not 0; differs when a name is reused */
	u32 heartbeat_ms;
	u32 election_ms;
	u8 mode;			/* enum paxos_mode */
	u8 learn;			/* enum paxos_learn */
	kgid_t gid;			/* Unix group that may use this group, or INVALID_GID */
	bool gid_snapshots;		/* that Unix group may also trim and install snapshots */
	bool exclusive;			/* only the holder of the exclusive pin changes the log */
	u8 kernel;			/* enum paxos_kernel, or 0; implies @exclusive */
	u8 cluster[16];
	u16 node;
	struct paxos_address listen;	/* its scope follows the interface */
	bool join;			/* formatted to join: the members are not on the disk */
	bool first_start;		/* the disk has never been started before */
	u8 members;			/* entries in @member, from the superblock */
	struct paxos_member_settings member[PAXOS_NODES_MAX];
	struct paxos_journal *journal;	/* freed by @end_work; see @readers */
	struct paxos_log *log;		/* freed by @end_work; see @readers */
	struct task_struct *thread;
	struct paxos_container container;

	/* Protected by paxos_net.lock.  @list and @ready are also read without it. */
	struct list_head list;
	long number;			/* increases along the list; the cursor of dumps */
	bool ready;			/* the group can be found by name; never cleared */
	bool known;			/* @cluster and @node are valid and were checked */

	struct hlist_node by_name;	/* see groups.c */
	struct hlist_node in_memory;	/* likewise */
	struct rcu_head rcu;
	struct kref refs;
	/*
	 * Held for reading while using @log or @journal.  The engine and its work items do not need
	 * it, because @end_work stops them first.
	 */
	struct rw_semaphore readers;
	bool gone;			/* set under @readers before those two are freed */
	bool stop;			/* the group is ending: abort replay and table builds */
	u8 progress;			/* progress of the replay, in percent */

	struct paxos_queue queue;
	struct paxos_calls calls;
	struct paxos_budgets budgets;
	struct paxos_published published;
	struct paxos_server server;
	struct paxos_diskwork diskwork;
	struct paxos_disktest disktest;
	struct paxos_peers peers;
	struct paxos_resume resume;
	struct paxos_backing backing;
	struct paxos_retain retain;
	struct paxos_claims claims;
	struct paxos_reports reports;
	struct paxos_profiles profiles;
	struct paxos_channels channels;
	struct paxos_learners learners;
	struct paxos_machine_link link;
	struct paxos_pins pins;
	struct paxos_stats stats;
	struct paxos_watchdog watchdog;

	/* Used by paxos_engine_wake(), from any context. */
	struct rcuwait wait;
	unsigned long work;		/* bit 0 is set if the engine has new work */

	/*
	 * The engine lock, and the fields that it protects.  It is never held while waiting for a
	 * disk.
	 */
	struct mutex lock;
	struct net *net;		/* NULL once the namespace has exited; read by lookups */
	enum paxos_phase phase;
	struct paxos_replica *replica;	/* owned by @start_work until the phase is RUNNING */
	struct paxos_batch *batch;
	struct paxos_effects *fx;
	struct paxos_engine engine;
	struct paxos_transmit transmit;
	struct paxos_keys *keys;
	struct paxos_incoming *incoming;
	struct paxos_events events;
	struct paxos_announcer announcer;
	struct paxos_leadership leadership;
	struct paxos_joins joins;
	u64 nonce;			/* this node's session; 0 until the replica is set up */
	u64 now_us;			/* when this run began, or last read a datagram */
	u64 durable;			/* messages that wait for an LSN up to this may be sent */
	bool failed;			/* the journal has failed; nothing is written again */
	bool blocked;			/* in this run, a step or flush had no room (step.c) */
	bool viewed;			/* this run has published the whole view */
	struct paxos_strays strays;
	struct paxos_stall stall;
	struct paxos_progress advance;

	struct paxos_group_request *request;	/* for @start_work; NULL once answered */
	struct work_struct start_work;
	struct work_struct end_work;
	/* The reply to "group del", which @end_work sends.  Set before @end_work is queued. */
	struct {
		struct net *net;	/* holds a reference; NULL: no reply is due */
		struct paxos_requester *requester;
		struct sk_buff *reply, *ack;
	} end;
};

/* The parameters of "group add".  They must stay valid until @done is called. */
struct paxos_group_request {
	/*
	 * Called once, in process context, with the result.  If @err is not 0, @extack describes
	 * it.  The caller of paxos_group_create() then owns the request again.
	 */
	void (*done)(struct paxos_group_request *request, const struct paxos_group *group,
		     int err, struct netlink_ext_ack *extack);
	const char *name;
	const char *device;		/* the device's path, for messages */
	int device_fd;
	int backing_fd;			/* negative: none */
	struct paxos_address listen;
	u32 heartbeat_ms;
	u32 election_ms;
	u8 mode, learn;
	u8 role;			/* enum paxos_role that the caller expects; 0: any */
	u16 node;			/* node that the device must belong to; 0: any */
	kgid_t gid;			/* or INVALID_GID */
	char gid_name[PAXOS_NAME_MAX + 1];
	bool gid_snapshots;		/* @gid may also trim and install snapshots */
	bool exclusive;			/* the log is reserved for a kernel module */
	u8 kernel;			/* enum paxos_kernel, or 0 */
	u64 retain;			/* values to keep; 0: retain is disabled */
	u8 priority;
	bool never_lead;
	bool keep_copy;
	bool confined;			/* the caller has no CAP_NET_ADMIN on the host */
	bool insecure;			/* datagrams are neither encrypted nor authenticated */
	const u8 *key, *next_key;	/* PAXOS_KEY_SIZE bytes each; NULL: none */
	const struct nlattr *name_attr, *device_attr, *listen_attr, *role_attr, *node_attr;
};

/* The module's state in one network namespace. */
struct paxos_net {
	struct mutex lock;		/* protects the next three fields */
	struct list_head groups;	/* read under RCU too */
	unsigned int count;
	long last_number;		/* the last paxos_group.number that was assigned */
	struct mutex sockets_lock;	/* protects @sockets; see netlink/requester.c */
	struct rb_root sockets;
};

/* Starts and ends groups.  It is freezable, so the host does not sleep during either. */
extern struct workqueue_struct *paxos_groups_workqueue;
/* Runs expensive announcements. */
extern struct workqueue_struct *paxos_workqueue;
/* Runs learners and state machines at high priority, which paxos_priority_begin_work() limits. */
extern struct workqueue_struct *paxos_callback_workqueue;
/* Runs the learners of groups that back storage, which must not wait for memory. */
extern struct workqueue_struct *paxos_storage_workqueue;
/*
 * Runs the work that frees journal space or lets peers catch up, and the watchdog.  Storage may
 * depend on that work, so it must not wait for memory.  The workqueue is named "paxos_chores".
 */
extern struct workqueue_struct *paxos_diskwork_workqueue;

/* The error message for a group whose "group add" has not completed. */
#define PAXOS_GROUP_BEING_ADDED	"group %s is being added: waiting for its disk"

/* groups.c */
extern unsigned int paxos_net_id;
struct paxos_net *paxos_net(struct net *net);
bool paxos_name_valid(const char *name);
struct paxos_group *paxos_group_find(struct net *net, const char *name);
bool paxos_group_is_being_added(struct net *net, const char *name);
void paxos_group_drop(struct paxos_group *group);
int paxos_group_enlist(struct paxos_net *pn, struct paxos_group *group,
		       const struct paxos_group_request *request, struct netlink_ext_ack *extack);
void paxos_group_unlist(struct paxos_net *pn, struct paxos_group *group);
struct paxos_group *paxos_group_next(struct paxos_group *group);
bool paxos_group_try_hold(struct paxos_group *group);

/* group.c */
int paxos_group_create(struct net *net, struct paxos_group_request *request,
		       struct netlink_ext_ack *extack);
struct paxos_group *paxos_group_detach(struct net *net, const char *name, const struct nlattr *attr,
				       struct netlink_ext_ack *extack);
void paxos_group_end(struct paxos_group *group, struct net *net, struct paxos_requester *requester,
		     struct sk_buff *answer, struct sk_buff *ack);
bool paxos_group_may_be_peer(struct paxos_group *group, u16 node);
void paxos_group_end_all(struct net *net);

/* Is the log reserved for the holder of an exclusive pin? */
static inline bool paxos_group_has_owner(const struct paxos_group *group)
{
	return group->exclusive && group->kernel != PAXOS_KERNEL_MACHINE;
}

/* Mark that there is work, and wake the engine thread.  Any context. */
static inline void paxos_engine_wake(struct paxos_group *group)
{
	/* Publish the work before the bit.  Pairs with paxos_engine_thread(). */
	smp_mb__before_atomic();
	set_bit(0, &group->work);
	rcuwait_wake_up(&group->wait);
}

/*
 * Try to hold the journal and the log for reading.  This does not sleep, so it suits netlink
 * handlers, which must not wait for a disk.  Returns false if they are being closed or are gone.
 */
static inline bool paxos_group_read_trylock(struct paxos_group *group)
{
	if (!down_read_trylock(&group->readers))
		return false;
	if (!group->gone)
		return true;
	up_read(&group->readers);
	return false;
}

static inline void paxos_group_read_unlock(struct paxos_group *group)
{
	up_read(&group->readers);
}

#endif /* _PAXOS_GROUP_H */
