/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of a group that kmod/engine/retain.c uses, for its unit tests and the simulator. */
#ifndef _KUNIT_RETAIN_GROUP_H
#define _KUNIT_RETAIN_GROUP_H

#include "kernel.h"

#define _PAXOS_GROUP_H
#define _PAXOS_REQUEST_H
#define LIST_HEAD(name)			struct list_head name
#define list_add(entry, list)		((list)->next = (entry))

enum paxos_kind { PAXOS_KIND_TRIM = 1, PAXOS_KIND_INSTALLED };
enum { PAXOS_PHASE_RUNNING = 1 };

struct paxos_request {
	struct list_head list;
	u8 kind;
	u64 through;
	u32 timeout_ms;
	int error;
	bool abandoned;
	void (*done)(struct paxos_request *request);
};

struct paxos_group;
#include "../../../kmod/engine/retain.h"

struct paxos_group {
	spinlock_t lock;	/* protects @published */
	struct {
		struct paxos_view view;
	} published;
	struct paxos_journal *journal;
	struct paxos_log *log;
	struct paxos_retain retain;
	struct list_head queue;
	u64 now_us;
	u32 heartbeat_ms, election_ms;
	u8 phase;
	bool viewed, failed, exclusive;
	struct {
		bool never;
	} leadership;
	/* Returned by the fakes below. */
	struct {
		const struct paxos_super_claim *lowest;
	} claims;
	struct {
		u64 checkpoint;
	} diskwork;
	struct {
		u64 trim, skip;
	} link;
};

static int paxos_queue_add(struct list_head *queue, struct list_head *requests)
{
	queue->next = requests->next;
	return 0;
}

static void paxos_engine_wake(struct paxos_group *group)
{
}

static void paxos_queue_abandon(struct list_head *queue, struct paxos_request *request)
{
	request->abandoned = true;
}

#define paxos_claims_lowest(claims)		((claims)->lowest)
#define paxos_diskwork_checkpoint(diskwork)	((diskwork)->checkpoint)
#define paxos_link_trim_point(group)		((group)->link.trim)
#define paxos_link_skip_point(group)		((group)->link.skip)

#endif /* _KUNIT_RETAIN_GROUP_H */
