// SPDX-License-Identifier: GPL-2.0
/*
 * A machine outlives the stops of its group, so it checks each new log before it continues.
 *
 * The identity shows a log that was created again or salvaged.  Restored disks keep it, however.
 * The log must therefore also have the last value that was applied, and must reach the state's
 * slot.  Trimmed slots cannot be compared; a checkpoint replaces or overrules the state then.
 */
#include "../../include/linux/paxos.h"
#include "../group.h"
#include "driver.h"

/* Does @log contain everything that was applied?  A salvaged log may. */
static bool continues(const struct paxos_machine *machine, const struct paxos_log_identity *log)
{
	const u8 *id = machine->applied.log;
	u64 slot = sm_depends_on(&machine->sm);
	unsigned int i;

	for (i = 0; i < log->ancestors; i++)
		if (!memcmp(log->ancestor[i].id, id, sizeof(log->id)))
			return slot <= log->ancestor[i].through;
	return !slot || !memcmp(log->id, id, sizeof(log->id));
}

static void advance(struct paxos_machine *machine, u64 next)
{
	struct paxos_admission *admission = &machine->at.admission;

	admission->next = next;
	admission->admitted = next > sm_depends_on(&machine->sm);
	if (admission->admitted)
		memcpy(machine->applied.log, admission->log, sizeof(admission->log));
}

/* A log has no identity before its first slot, which in mode basic needs a barrier. */
void paxos_admission_begin(struct paxos_machine *machine)
{
	struct paxos_admission *admission = &machine->at.admission;
	struct paxos_group *group = machine->at.group;
	struct paxos_log_identity log;

	if (admission->next)
		return;
	if (sm_is_raw(&machine->sm) ? !paxos_group_has_owner(group) :
				      group->kernel != PAXOS_KERNEL_MACHINE) {
		admission->refusal = -EOPNOTSUPP;
		return;
	}
	if (paxos_group_identity(group, &log))
		return;
	admission->refusal = continues(machine, &log) ? 0 : -ESTALE;
	if (admission->refusal)
		return;
	memcpy(admission->log, log.id, sizeof(log.id));
	advance(machine, machine->applied.from ?: 1);
}

static bool matches(const struct paxos_applied *applied, u64 slot, const u8 *value, u32 length)
{
	if (slot > applied->through)
		return true;
	if (slot > applied->from)
		return !length;
	return min_t(u32, length, sizeof(applied->head)) == applied->length &&
	       (!length || !memcmp(value, applied->head, applied->length));
}

static bool is_comparing(const struct paxos_admission *admission)
{
	return admission->next && !admission->admitted && !admission->refusal;
}

static bool is_damaged(struct paxos_machine_link *link)
{
	bool damaged;

	spin_lock(&link->lock);
	damaged = link->view.damaged;
	spin_unlock(&link->lock);
	return damaged;
}

/* Compare one slot, and return true if that was possible.  The machine may be closed meanwhile. */
bool paxos_admission_compare(struct paxos_machine *machine)
{
	struct paxos_admission *admission = &machine->at.admission;
	u64 slot = admission->next, first;
	struct paxos_value value;
	int err;

	if (!is_comparing(admission))
		return false;
	err = paxos_driver_read(machine, slot, &value, &first);
	/* A corrupt value may be lost for good, unless this machine writes a checkpoint. */
	if (err == -ESTALE || (err == -EAGAIN && is_damaged(&machine->at.group->link))) {
		advance(machine, max(first, slot + 1));
		return true;
	}
	if (err)
		return false;
	if (matches(&machine->applied, slot, value.data, value.length))
		advance(machine, slot + 1);
	else
		admission->refusal = -ESTALE;
	paxos_buf_put(value.buf);
	return true;
}

/* If the node lacks the next slot, only a barrier shows whether it lags or the log is shorter. */
bool paxos_admission_next_barrier(struct paxos_admission *admission, u64 now_ms)
{
	if (!is_comparing(admission) || now_ms < admission->barrier_ms)
		return false;
	admission->barrier_ms = U64_MAX;
	return true;
}

void paxos_admission_answer(struct paxos_machine *machine, int error, u64 slot, u64 now_ms)
{
	struct paxos_admission *admission = &machine->at.admission;

	if (error)
		admission->barrier_ms = now_ms + SM_RETRY_MS;
	else if (is_comparing(admission) && slot < sm_depends_on(&machine->sm))
		admission->refusal = -ESTALE;
}

/* The machine has processed @slot.  @length is 0 if that has no value. */
void paxos_admission_note(struct paxos_machine *machine, u64 slot, const u8 *value, u32 length)
{
	struct paxos_applied *applied = &machine->applied;

	if (slot != machine->sm.slot + !!machine->sm.offset)
		return;
	/* A restore can move the state in either direction. */
	if (length || !applied->from || slot <= applied->from || slot > applied->through + 1) {
		applied->from = slot;
		applied->length = min_t(u32, length, sizeof(applied->head));
		if (length)
			memcpy(applied->head, value, applied->length);
	}
	applied->through = slot;
}
