/* SPDX-License-Identifier: GPL-2.0 */
/* Whether a machine's state continues in the log of a group that has started. */
#ifndef _PAXOS_MACHINE_ADMISSION_H
#define _PAXOS_MACHINE_ADMISSION_H

#include "format.h"

struct paxos_machine;

/* The end of the log that a machine has applied: a value or a no-op, and then only no-ops. */
struct paxos_applied {
	u8 log[16];			/* its identity */
	u64 from, through;		/* those slots; 0: none */
	u32 length;			/* of @head; 0: slot @from has no value */
	u8 head[sizeof(struct sm_header)];	/* has the value's random id */
};

/* The check for one start of the group.  It begins as zeroes. */
struct paxos_admission {
	bool admitted;
	int refusal;			/* why the machine must not use the group, or 0 */
	u8 log[16];
	u64 next;			/* the slot to compare; 0: the log id is unchecked */
	u64 barrier_ms;			/* none is requested before this time */
};

/* All need the machine's mutex, and a group. */
void paxos_admission_begin(struct paxos_machine *machine);
bool paxos_admission_compare(struct paxos_machine *machine);
bool paxos_admission_next_barrier(struct paxos_admission *admission, u64 now_ms);
void paxos_admission_answer(struct paxos_machine *machine, int error, u64 slot, u64 now_ms);
void paxos_admission_note(struct paxos_machine *machine, u64 slot, const u8 *value, u32 length);

#endif /* _PAXOS_MACHINE_ADMISSION_H */
