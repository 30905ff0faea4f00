// SPDX-License-Identifier: GPL-2.0
/*
 * Phase 1 with corrupt values (rule 9).
 *
 * Paxos Made Simple assumes that an acceptor never loses an accepted value.  Here a value may be
 * corrupt while its record still identifies the slot and the ballot.  The acceptor's promise then
 * reports the slot as FAULTY.  The vote remains valid, so the slot must not be treated as free, but
 * the value has to come from another member.
 *
 * This file owns @r->phase1.fault.  prepare.c adds the reports as promises arrive, and propose.c
 * checks them before each proposal.  repair.c restores this node's own values.
 */
#include "../state/state.h"

/* Record that @member's promise reports FAULTY(@slot, @ballot); false if the list is full. */
bool paxos_faulty_report(struct paxos_replica *r, u64 slot, u64 ballot, u8 member)
{
	if (r->phase1.faults == PAXOS_FAULTS_MAX)
		return false;
	r->phase1.fault[r->phase1.faults++] = (struct paxos_fault) {
		.slot = slot, .ballot = ballot, .member = member,
	};
	return true;
}

/* Discard @member's FAULTY reports, because the reply that held them is replaced or dropped. */
void paxos_faulty_forget_reports(struct paxos_replica *r, u8 member)
{
	u32 from, to = 0;

	for (from = 0; from < r->phase1.faults; from++)
		if (r->phase1.fault[from].member != member)
			r->phase1.fault[to++] = r->phase1.fault[from];
	r->phase1.faults = to;
}

/*
 * Rule 9: do the promises determine which entry may be proposed in @slot?  That needs a majority of
 * the slot's configuration, without the members that report FAULTY at a higher ballot than any
 * intact entry.  Such a member may have been part of a majority that chose the value it lost.
 */
bool paxos_faulty_allows(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);
	u64 intact = at ? at->report_ballot : 0;
	u32 members = r->phase1.promises, i;

	/* The slot is chosen, so it is not free even though no intact copy has been reported. */
	if (at && at->chosen && at->faulty && !at->report_ballot)
		return false;
	if (!r->phase1.faults || (at && at->chosen && !at->faulty))
		return true;
	for (i = 0; i < r->phase1.faults; i++)
		if (r->phase1.fault[i].slot == slot && r->phase1.fault[i].ballot > intact)
			members &= ~paxos_bit(r->phase1.fault[i].member);
	return paxos_is_majority(r, slot, members);
}

/* The slot in which this leader cannot propose because its value is lost; 0 if there is none. */
u64 paxos_faulty_blocked(const struct paxos_replica *r)
{
	if (!paxos_leads(r) || r->proposer.next_slot > r->delivered + paxos_window(r) ||
	    paxos_faulty_allows(r, r->proposer.next_slot))
		return 0;
	return r->proposer.next_slot;
}
