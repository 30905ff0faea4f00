// SPDX-License-Identifier: GPL-2.0
/*
 * Log claims: an application's statement that it still needs every slot after a given one on this
 * node.  This file owns struct paxos_claims.  Apart from loading and writing the claims, it runs in
 * the engine thread under the engine lock.
 *
 * Claims are stored in the superblock, so they can be changed while the journal is full.  One
 * change is written at a time, by the work item that writes all superblocks.
 *
 * A change starts only when no automatic trim that would pass it is in flight, and until it is
 * durable, retain.c respects both the old and the new claims.  Automatic trimming therefore keeps
 * every slot that is after both the claim and the trim point in the reply.
 */
#include <linux/string.h>

#include "../disk/journal.h"
#include "../group.h"

static_assert(PAXOS_CLAIMS_MAX == PAXOS_DISK_CLAIMS);
static_assert(sizeof_field(struct paxos_super_claim, name) == PAXOS_NAME_MAX + 1);

/* Called once, before the group becomes visible. */
void paxos_claims_load(struct paxos_group *group)
{
	struct paxos_claims *claims = &group->claims;
	u32 i;

	memcpy(claims->next, paxos_journal_super(group->journal)->claim, sizeof(claims->next));
	for (i = 0; i < PAXOS_CLAIMS_MAX; i++)
		claims->next[i].name[PAXOS_NAME_MAX] = 0;
	memcpy(claims->durable, claims->next, sizeof(claims->durable));
}

/* The claim @name among the PAXOS_CLAIMS_MAX at @claim, or NULL.  "" finds an unused one. */
const struct paxos_super_claim *paxos_claims_find(const struct paxos_super_claim *claim,
						  const char *name)
{
	u32 i;

	for (i = 0; i < PAXOS_CLAIMS_MAX; i++)
		if (claim[i].name[0] == name[0] && !strcmp(claim[i].name, name))
			return &claim[i];
	return NULL;
}

static struct paxos_super_claim *find_claim(struct paxos_claims *claims, const char *name)
{
	return (struct paxos_super_claim *)paxos_claims_find(claims->next, name);
}

static int apply_change(struct paxos_claims *claims, const struct paxos_request *request)
{
	struct paxos_super_claim *claim = find_claim(claims, request->claim);

	if (request->kind == PAXOS_KIND_CLAIM_DEL) {
		if (!claim)
			return -ENOENT;
		memset(claim, 0, sizeof(*claim));
		return 0;
	}
	claim = claim ?: find_claim(claims, "");
	if (!claim)
		return -ENOSPC;
	strscpy_pad(claim->name, request->claim, sizeof(claim->name));
	claim->slot = cpu_to_le64(request->through);
	return 0;
}

static void finish_change(struct paxos_group *group, struct paxos_request *request, int error)
{
	if (!error || error == -ENOENT)
		paxos_reports_on_claim(group, request->claim,
				       request->kind == PAXOS_KIND_CLAIM_DEL);
	/* Unlike the journal's trim point, this one includes a trim that is being written. */
	request->slot = paxos_replica_base(group->replica)->slot;
	paxos_queue_finish(&group->queue, request, error);
}

/* Start a CLAIM_SET or CLAIM_DEL.  Returns false if @request has to keep waiting. */
bool paxos_claims_change(struct paxos_group *group, struct paxos_request *request)
{
	struct paxos_claims *claims = &group->claims;
	int err;

	lockdep_assert_held(&group->lock);
	if (READ_ONCE(claims->writing) != PAXOS_WORK_IDLE ||
	    (request->kind == PAXOS_KIND_CLAIM_SET && paxos_retain_cancel(group, request->through)))
		return false;
	err = apply_change(claims, request);
	if (err || !memcmp(claims->next, claims->durable, sizeof(claims->next))) {
		finish_change(group, request, err);
		return true;
	}
	paxos_queue_offer(&group->queue, request);
	paxos_queue_given(&group->queue, request);
	claims->cookie = request->cookie;
	/* Pairs with paxos_claims_write(). */
	smp_store_release(&claims->writing, PAXOS_WORK_QUEUED);
	queue_work(paxos_diskwork_workqueue, &group->diskwork.super_work);
	return true;
}

/* Write the pending change, if any.  Called by the superblock work item; sleeps. */
void paxos_claims_write(struct paxos_group *group)
{
	struct paxos_claims *claims = &group->claims;

	/* Pairs with paxos_claims_change(). */
	if (smp_load_acquire(&claims->writing) != PAXOS_WORK_QUEUED)
		return;
	claims->error = paxos_journal_set_claims(group->journal, claims->next);
	/* Pairs with paxos_claims_complete(). */
	smp_store_release(&claims->writing, PAXOS_WORK_DONE);
	paxos_engine_wake(group);
}

/* If a write has finished, publish its claims and reply, unless the request has timed out. */
void paxos_claims_complete(struct paxos_group *group)
{
	struct paxos_claims *claims = &group->claims;
	struct paxos_request *request;

	lockdep_assert_held(&group->lock);
	/* Pairs with paxos_claims_write(). */
	if (smp_load_acquire(&claims->writing) != PAXOS_WORK_DONE)
		return;
	spin_lock(&group->published.lock);
	if (claims->error)
		memcpy(claims->next, claims->durable, sizeof(claims->next));
	else
		memcpy(claims->durable, claims->next, sizeof(claims->durable));
	spin_unlock(&group->published.lock);
	WRITE_ONCE(claims->writing, PAXOS_WORK_IDLE);
	paxos_reports_hurry(group);
	request = paxos_queue_find(&group->queue, claims->cookie);
	if (request)
		finish_change(group, request, claims->error ? -EIO : 0);
}
