/* SPDX-License-Identifier: GPL-2.0 */
/* A lock machine on a struct sm without a group, for tests that supply the log themselves. */
#ifndef _SIM_LOCKS_DIRECT_H
#define _SIM_LOCKS_DIRECT_H

#include "../../../kmod/lock/machine.h"
#include "../../../kmod/machine/sm.h"

struct direct {
	struct lock_machine machine;
	struct sm sm;
	u64 now;
	struct sm_request request;
	u8 buffer[sizeof(struct sm_writers) + LOCK_ENTRY_SIZE(LOCK_REQUESTS)];
};

static int direct_command(void *ctx, const struct paxos_update *update)
{
	struct direct *d = ctx;

	lock_apply(&d->machine, update, d->now);
	return 0;
}

static int direct_save(void *ctx, void *buffer, u64 slot)
{
	struct direct *d = ctx;

	return lock_save(&d->machine, buffer, slot);
}

static int direct_restore(void *ctx, const void *buffer, size_t length)
{
	struct direct *d = ctx;

	lock_restore(&d->machine, buffer, d->now);
	return 0;
}

/* The node leads a group of two, with empty journals of 16 MiB. */
static void direct_init(struct direct *d, u16 node, u64 owner)
{
	static const struct paxos_machine_ops ops = {
		.name = "locks", .state_max = LOCK_ENTRY_SIZE(LOCK_REQUESTS),
		.apply = direct_command, .save = direct_save, .restore = direct_restore,
		.parse = lock_entry_parse,
	};
	struct sm_view view = { .serves = true, .leader = node, .election_ms = 1000 };
	static u8 ring[PAXOS_QUEUE_BYTES];

	for (; view.members < 2; view.members++)
		view.member[view.members] = (struct sm_member) {
			.node = node + view.members, .voter = true, .up = true, .listed = true,
			.runs = true, .size = 16 << 20,
		};
	lock_init(&d->machine, node, owner, view.election_ms);
	sm_init(&d->sm, &ops, d, 0, ring, d->buffer);
	sm_look(&d->sm, &view);
}

static void direct_follow(struct direct *d)
{
	sm_exchange(&d->sm);
	lock_follow(&d->machine, &d->sm.shared.info, d->now);
}

/* Returns true if the value was restored as a checkpoint. */
static bool direct_apply(struct direct *d, const void *value, size_t length)
{
	bool restoring = sm_is_restoring(&d->sm);

	sm_apply(&d->sm, value, length);
	direct_follow(d);
	return restoring && !sm_is_restoring(&d->sm);
}

static void direct_trimmed(struct direct *d, u64 first)
{
	sm_trimmed(&d->sm, first);
	direct_follow(d);
}

/* Answer barriers with @slot.  Returns true if a proposal follows, which is in @d->request. */
static bool direct_proposes(struct direct *d, u64 slot)
{
	sm_exchange(&d->sm);
	while (sm_next(&d->sm, d->now, &d->request)) {
		if (d->request.length)
			return true;
		sm_answer(&d->sm, SM_LANE_BARRIER, 0, slot, d->now);
	}
	return false;
}

#endif /* _SIM_LOCKS_DIRECT_H */
