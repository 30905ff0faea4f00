// SPDX-License-Identifier: GPL-2.0
/*
 * Faulty: values that rotted on the disk, here or at a peer (rule 9).
 *
 * A record whose value is lost still says which slot was accepted at which ballot.
 * That is a vote like any other; only the value has to come from somebody else.
 */
#include "../state/state.h"

/* A promise of @member says FAULTY(@slot, @ballot); false without room for it. */
bool paxos_faulty_report(struct paxos_replica *r, u64 slot, u64 ballot, u8 member)
{
	if (r->phase1.faults == PAXOS_FAULTS_MAX)
		return false;
	r->phase1.fault[r->phase1.faults++] = (struct paxos_fault) {
		.slot = slot, .ballot = ballot, .member = member,
	};
	return true;
}

/* @member answers anew: what its last answer said counts no more. */
void paxos_faulty_forget_reports(struct paxos_replica *r, u8 member)
{
	u32 from, to = 0;

	for (from = 0; from < r->phase1.faults; from++)
		if (r->phase1.fault[from].member != member)
			r->phase1.fault[to++] = r->phase1.fault[from];
	r->phase1.faults = to;
}

/*
 * Rule 9: is it known what may be proposed in @slot?  A majority of its
 * configuration decides, without those that lost a value accepted at a higher
 * ballot than any value that is left.  Those that are left out may have been part
 * of a majority that chose what they lost.
 */
bool paxos_faulty_decided(const struct paxos_replica *r, u64 slot)
{
	const struct paxos_slot *at = paxos_slot_at(r, slot);
	u64 intact = at ? at->report_ballot : 0;
	u32 members = r->phase1.promises, i;

	/* It has a value, which is lost here: it is not free, whatever promises say. */
	if (at && at->chosen && at->faulty && !at->report_ballot)
		return false;
	if (!r->phase1.faults || (at && at->chosen && !at->faulty))
		return true;
	for (i = 0; i < r->phase1.faults; i++)
		if (r->phase1.fault[i].slot == slot && r->phase1.fault[i].ballot > intact)
			members &= ~paxos_bit(r->phase1.fault[i].member);
	return paxos_is_majority(r, slot, members);
}

/* The slot that keeps a leader from proposing, for want of its value; 0: none. */
u64 paxos_faulty_blocked(const struct paxos_replica *r)
{
	if (!paxos_leads(r) || r->proposer.next_slot > r->delivered + PAXOS_WINDOW ||
	    paxos_faulty_decided(r, r->proposer.next_slot))
		return 0;
	return r->proposer.next_slot;
}
