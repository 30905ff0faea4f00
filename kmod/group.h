/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Group: one node of one group of hosts, in one network namespace.
 */
#ifndef _PAXOS_GROUP_H
#define _PAXOS_GROUP_H

#include <linux/kref.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/rcuwait.h>
#include <linux/rwsem.h>
#include <linux/socket.h>
#include <linux/spinlock.h>
#include <linux/uidgid.h>
#include <linux/wait.h>
#include <linux/workqueue.h>

#include "core/format/datagram.h"
#include "core/replica.h"
#include "core/transport/fragment.h"
#include "engine/claims.h"
#include "engine/diskwork.h"
#include "engine/engine.h"
#include "engine/handover.h"
#include "engine/resume.h"
#include "engine/retain.h"
#include "engine/serve.h"
#include "engine/watchdog.h"
#include "learners.h"
#include "net/peers.h"
#include "net/seal.h"
#include "net/strays.h"
#include "net/transmit.h"
#include "netlink/channel.h"
#include "pins.h"
#include "request.h"
#include "status/diagnose.h"
#include "status/events.h"
#include "status/notices.h"
#include "status/publish.h"
#include "status/stats.h"

struct net;
struct netlink_ext_ack;
struct paxos_requester;
struct paxos_group_request;
struct paxos_journal;
struct paxos_log;
struct task_struct;

/* The datagram at hand: kept if the core has no room for its message yet. */
struct paxos_incoming {
	bool kept;			/* @message waits to be stepped */
	struct paxos_address source;
	struct paxos_hdr hdr;
	struct paxos_message message;
	u8 datagram[PAXOS_DATAGRAM_MAX + 1];	/* one that is longer than any shows it */
};

/*
 * Other modules see struct paxos_group only as an opaque pointer.  Hide its definition from
 * genksyms, or every change to it would alter the CRCs of the exported symbols, and force those
 * modules to be rebuilt.
 */
#ifndef __GENKSYMS__
struct paxos_group {
	/* Set by group add, constant then. */
	char name[PAXOS_NAME_MAX + 1];
	u64 generation;
	u32 heartbeat_ms;
	u32 election_ms;
	u8 mode;			/* enum paxos_mode */
	u8 learn;			/* enum paxos_learn */
	kgid_t gid;			/* its members may use the group; or INVALID_GID */
	bool gid_snapshots;		/* and say what snapshots there are */
	bool exclusive;			/* only the holder of the exclusive pin changes the log */
	u8 cluster[16];
	u16 node;
	struct paxos_address listen;
	bool join;			/* formatted to join: the members are not on the disk */
	bool first_start;
	u8 members;			/* as formatted */
	struct paxos_member_settings member[PAXOS_NODES_MAX];
	struct paxos_journal *journal;	/* these two: while @readers is held and not @gone */
	struct paxos_log *log;
	struct task_struct *thread;

	/* Guarded by the namespace's lock. */
	struct list_head list;
	long number;			/* those later on the list have higher ones */
	bool ready;			/* visible by name */
	bool known;			/* cluster and node are filled in */

	struct rcu_head rcu;
	struct kref refs;
	struct rw_semaphore readers;	/* of the log and the journal */
	bool gone;
	bool stop;			/* replay shall end early */
	u8 progress;			/* of the replay, percent */

	struct paxos_queue queue;
	struct paxos_published published;
	struct paxos_server server;
	struct paxos_diskwork diskwork;
	struct paxos_peers peers;
	struct paxos_resume resume;
	struct paxos_retain retain;
	struct paxos_claims claims;
	struct paxos_channels channels;
	struct paxos_learners learners;
	struct paxos_pins pins;
	struct paxos_stats stats;
	struct paxos_watchdog watchdog;

	/* How the engine is woken: any context. */
	struct rcuwait wait;
	unsigned long work;		/* bit 0: there is some */

	/*
	 * The engine's lock, and what it guards.  Never held while a disk is
	 * waited for.
	 */
	struct mutex lock;
	struct net *net;		/* NULL: the namespace is gone */
	enum paxos_phase phase;
	struct paxos_replica *replica;	/* the start's until running */
	struct paxos_batch *batch;
	struct paxos_effects *fx;
	struct paxos_engine engine;
	struct paxos_transmit transmit;
	struct paxos_keys *keys;
	struct paxos_incoming *incoming;
	struct paxos_events events;
	struct paxos_leadership leadership;
	u64 nonce;
	u64 now_us;			/* of this run */
	u64 durable;			/* LSN: sends that wait for no more than it may leave */
	bool failed;			/* the journal did: nothing is written again */
	bool blocked;			/* this run met a refusal for want of room */
	bool viewed;			/* this run has published the whole view */
	struct paxos_strays strays;
	struct paxos_stall stall;

	struct paxos_group_request *request;	/* start_work's; NULL once it was answered */
	struct work_struct start_work;
	struct work_struct end_work;
	/* Whom to tell that the group is gone; set before end_work is queued. */
	struct {
		struct net *net;	/* with a reference; NULL: nobody */
		struct paxos_requester *requester;
		struct sk_buff *answer;
	} end;
};
#endif /* !__GENKSYMS__ */

/* What group add was asked for, until it is answered. */
struct paxos_group_request {
	/*
	 * The answer, once and in process context: the group, or an error, with what @extack
	 * says of it.  The request is its owner's again.
	 */
	void (*done)(struct paxos_group_request *request, const struct paxos_group *group,
		     int err, struct netlink_ext_ack *extack);
	const char *name;
	const char *device;		/* what users call it */
	int device_fd;
	struct paxos_address listen;
	u32 heartbeat_ms;
	u32 election_ms;
	u8 mode, learn;
	u8 role;			/* 0: not said */
	u16 node;			/* whose the device has to be; 0: not said */
	kgid_t gid;			/* or INVALID_GID */
	bool gid_snapshots;		/* its members may trim, too */
	bool exclusive;			/* the log is reserved for a kernel module */
	u64 retain;			/* slots to keep; 0: users trim */
	u8 priority;
	bool insecure;			/* datagrams are not sealed */
	const u8 *key, *next_key;	/* PAXOS_KEY_SIZE bytes each; NULL: none */
	const struct nlattr *name_attr, *device_attr, *listen_attr, *role_attr, *node_attr;
};

struct paxos_net {
	struct mutex lock;		/* of the list and who is on it */
	struct list_head groups;	/* read under RCU too */
	unsigned int count;
	long numbered;			/* so many ever were on the list */
	struct mutex sockets_lock;	/* netlink sockets that ask: netlink/requester.c */
	struct list_head sockets;
};

/* Starts and ends of groups: the host does not sleep until they are done. */
extern struct workqueue_struct *paxos_groups_workqueue;
/* Learners, which may wait for whatever they like. */
extern struct workqueue_struct *paxos_workqueue;
/* Those of a group that storage stands on, which wait for no memory. */
extern struct workqueue_struct *paxos_storage_workqueue;
/*
 * For what makes room on a full disk, and has peers catch up: storage may wait for that, so
 * it waits for no memory.
 */
extern struct workqueue_struct *paxos_diskwork_workqueue;

/* Why a group that is being added is not there yet. */
#define PAXOS_GROUP_COMING	"group %s is being added: waiting for its disk"

/* groups.c */
extern unsigned int paxos_net_id;
struct paxos_net *paxos_net(struct net *net);
bool paxos_name_valid(const char *name);
struct paxos_group *paxos_group_find(struct net *net, const char *name);
bool paxos_group_coming(struct net *net, const char *name);
void paxos_group_drop(struct paxos_group *group);
int paxos_group_enlist(struct paxos_net *pn, struct paxos_group *group,
		       const struct paxos_group_request *request, struct netlink_ext_ack *extack);
void paxos_group_unlist(struct paxos_net *pn, struct paxos_group *group);

/* group.c */
int paxos_group_create(struct net *net, struct paxos_group_request *request,
		       struct netlink_ext_ack *extack);
struct paxos_group *paxos_group_detach(struct net *net, const char *name, const struct nlattr *attr,
				       struct netlink_ext_ack *extack);
void paxos_group_end(struct paxos_group *group, struct net *net, struct paxos_requester *requester,
		     struct sk_buff *answer);
bool paxos_group_knows(struct paxos_group *group, u16 node);
void paxos_group_end_all(struct net *net);

/* There is work for the group's thread.  Any context. */
static inline void paxos_engine_wake(struct paxos_group *group)
{
	/* Publish the work before the bit.  Pairs with paxos_engine_thread(). */
	smp_mb__before_atomic();
	set_bit(0, &group->work);
	rcuwait_wake_up(&group->wait);
}

/*
 * Hold the journal and the log for reading.  Who must not wait for a disk
 * (a doit) tries; false: they are being closed, or gone.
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
