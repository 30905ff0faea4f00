// SPDX-License-Identifier: GPL-2.0
/* Voter: what a leader, B, says to A; what A answers is lost. */
#include "disk.h"

/* A ballot of B's above all that A has promised. */
u64 voter_ballot(const struct lab *lab)
{
	return ballot_of(paxos_ballot_round(lab->node[A].replica->acceptor.promised.value) + 1, B);
}

/* What A was told is durable, or will never be. */
void voter_write(struct lab *lab)
{
	lab_write(lab, A);
	lab_drop(lab, A, B, 0);
	lab_drop(lab, A, C, 0);
}

void voter_tick(struct lab *lab, u32 ms)
{
	lab_tick(lab, A, ms);
	voter_write(lab);
}

/* Phase 1, and nothing comes of it: an election, or a barrier in mode basic.  Is it promised? */
bool voter_barrier(struct lab *lab)
{
	struct paxos_replica *r = lab->node[A].replica;
	u64 ballot = voter_ballot(lab);

	say_prepare(lab, B, A, ballot, r->commit + 1);
	voter_write(lab);
	voter_tick(lab, 10);
	return r->acceptor.promised.durable == ballot;
}

/* Is it accepted? */
bool voter_accept(struct lab *lab, u64 ballot, u64 slot, const char *text)
{
	say_accept(lab, B, A, ballot, slot, text, 0);
	voter_write(lab);
	return accepted_ballot(lab, A, slot) == ballot;
}

/* What was accepted at @ballot, through @slot, is chosen. */
void voter_chosen(struct lab *lab, u64 ballot, u64 slot)
{
	say_heartbeat(lab, B, A, ballot, slot);
	voter_tick(lab, 1000);
}
