// SPDX-License-Identifier: GPL-2.0
/*
 * Runs a struct sm on a group.  One work item attaches the machine, reads the log, makes the
 * requests and reports the result.  It waits for no request, so it never depends on a peer.  Only
 * an update that finds the machine idle is proposed by the engine, which saves a task switch.
 *
 * The work item and the requests may outlast paxos_machine_close(), but no longer use the caller's
 * code or data then.
 */
#define pr_fmt(fmt) "paxos: " fmt

#include <linux/jiffies.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "../../include/linux/paxos.h"
#include "../disk/log.h"
#include "../engine/priority.h"
#include "../group.h"
#include "driver.h"

#define SLOTS_PER_RUN	64u
#define RUN_MS		100u	/* a run begins no further update after this time */
#define REPORT_MS	500u

struct call {
	struct paxos_request request;
	struct list_head node;		/* in the machine's @calls or @answered */
	struct paxos_machine *machine;
	enum sm_lane lane;		/* SM_LANES: the barrier of admission.c */
};

/* Never 0. */
static u64 now_ms(void)
{
	return jiffies64_to_msecs(get_jiffies_64());
}

static void free_machine(struct kref *refs)
{
	struct paxos_machine *machine = container_of(refs, struct paxos_machine, refs);

	kfree(machine->spare);
	vfree(machine->sm.shared.ring);
	vfree(machine);
}

void paxos_driver_put(struct paxos_machine *machine)
{
	kref_put(&machine->refs, free_machine);
}

/* Queue the work item, which takes over the caller's reference. */
static void hand_to_work(struct paxos_machine *machine)
{
	if (!queue_work(machine->queue, &machine->work))
		paxos_driver_put(machine);
}

/* Any context.  Another reference must last until this returns. */
void paxos_driver_wake(struct paxos_machine *machine)
{
	kref_get(&machine->refs);
	hand_to_work(machine);
}

/* ---- requests ---- */

static void call_done(struct paxos_request *request)
{
	struct call *call = container_of(request, struct call, request);
	struct paxos_machine *machine = call->machine;

	spin_lock_irq(&machine->lock);
	list_move_tail(&call->node, &machine->answered);
	spin_unlock_irq(&machine->lock);
	hand_to_work(machine);
}

/* Will this run of the engine wake the machine of @group by completing one of its requests? */
bool paxos_driver_is_answered(const struct paxos_group *group)
{
	const struct paxos_request *request;

	list_for_each_entry(request, &group->queue.done, list)
		if (request->done == call_done &&
		    container_of(request, struct call, request)->machine ==
		    READ_ONCE(group->link.machine))
			return true;
	return false;
}

static struct call *alloc_call(struct paxos_machine *machine)
{
	struct call *call = machine->spare;

	machine->spare = NULL;
	return call ? memset(call, 0, sizeof(*call)) : kzalloc(sizeof(*call), GFP_KERNEL);
}

static void free_call(struct paxos_machine *machine, struct call *call)
{
	if (machine->spare)
		kfree(call);
	else
		machine->spare = call;
}

static void make_call(struct paxos_machine *machine, struct call *call)
{
	LIST_HEAD(requests);

	kref_get(&machine->refs);
	call->machine = machine;
	call->request.done = call_done;
	spin_lock_irq(&machine->lock);
	list_add_tail(&call->node, &machine->calls);
	spin_unlock_irq(&machine->lock);
	list_add(&call->request.list, &requests);
	if (!paxos_queue_add(&machine->at.group->queue, &requests))
		return;
	call->request.error = -ESHUTDOWN;
	paxos_requests_complete(&requests);
}

/* Make @machine->request.  Returns false if it has failed at once. */
static bool make_request(struct paxos_machine *machine)
{
	const struct sm_request *from = &machine->request;
	struct call *call = alloc_call(machine);
	struct paxos_buf *buf = NULL;

	if (call && from->length)
		buf = paxos_buf_alloc(from->length, GFP_KERNEL);
	if (!call || (from->length && !buf)) {
		free_call(machine, call);
		sm_answer(&machine->sm, from->lane, -ENOMEM, 0, now_ms());
		return false;
	}
	call->lane = from->lane;
	call->request.kind = buf ? PAXOS_KIND_PROPOSE : PAXOS_KIND_BARRIER;
	call->request.timeout_ms = from->timeout_ms;
	call->request.value = buf;
	call->request.data = buf ? memcpy(buf->data, from->value, from->length) : NULL;
	call->request.length = from->length;
	make_call(machine, call);
	return true;
}

/* The claim holds back no slots.  It outlasts a reboot, so that a missing module is reported. */
static bool make_claim(struct paxos_machine *machine)
{
	struct call *call = alloc_call(machine);

	if (!call)
		return false;
	call->request.kind = PAXOS_KIND_CLAIM_SET;
	call->request.timeout_ms = PAXOS_TIMEOUT_MAX_MS;
	strscpy(call->request.claim, PAXOS_MACHINE_CLAIM, sizeof(call->request.claim));
	make_call(machine, call);
	return true;
}

static bool find_end_of_log(struct paxos_machine *machine)
{
	struct call *call = alloc_call(machine);

	if (!call) {
		paxos_admission_answer(machine, -ENOMEM, 0, now_ms());
		return false;
	}
	call->lane = SM_LANES;
	call->request.kind = PAXOS_KIND_BARRIER;
	call->request.timeout_ms = PAXOS_TIMEOUT_DEFAULT_MS;
	make_call(machine, call);
	return true;
}

/* Returns true if there were any. */
static bool make_requests(struct paxos_machine *machine)
{
	struct sm *sm = &machine->sm;
	bool any = false;

	for (; sm_next(sm, now_ms(), &machine->request); any = true)
		make_request(machine);
	if (!machine->at.claimed && !sm_is_raw(sm) && sm->confirmed.began_ms) {
		machine->at.claimed = make_claim(machine);
		any = true;
	}
	return any;
}

static void take_input(struct paxos_machine *machine)
{
	spin_lock_irq(&machine->lock);
	sm_take_input(&machine->sm);
	spin_unlock_irq(&machine->lock);
}

/*
 * The engine of @group proposes a batch.  It must neither wait for a callback nor run one, so it
 * leaves the updates to the work item if the mutex is taken or anything else is needed first.
 * One batch is enough, because a second update in the queue has woken the work item.
 */
void paxos_driver_propose(struct paxos_machine *machine, const struct paxos_group *group)
{
	struct sm *sm = &machine->sm;
	bool made = false;

	if (mutex_trylock(&machine->mutex)) {
		take_input(machine);
		made = machine->at.group == group && sm_next_batch(sm, &machine->request) &&
		       make_request(machine);
		mutex_unlock(&machine->mutex);
	}
	if (!made)
		paxos_driver_wake(machine);
}

static void take_answers(struct paxos_machine *machine)
{
	struct call *call, *next;
	LIST_HEAD(answered);

	spin_lock_irq(&machine->lock);
	machine->running = true;
	list_splice_init(&machine->answered, &answered);
	spin_unlock_irq(&machine->lock);
	list_for_each_entry_safe(call, next, &answered, node) {
		const struct paxos_request *request = &call->request;

		/* A silenced machine may have no buffers. */
		if (call->lane == SM_LANES)
			paxos_admission_answer(machine, request->error, request->slot, now_ms());
		else if (request->kind != PAXOS_KIND_CLAIM_SET && !machine->silenced)
			sm_answer(&machine->sm, call->lane, request->error, request->slot,
				  now_ms());
		free_call(machine, call);
	}
}

/* ---- the group ---- */

/* Cancel the requests and leave the group, if there is one.  The caller holds the mutex. */
void paxos_driver_detach(struct paxos_machine *machine)
{
	struct paxos_group *group = machine->at.group;
	struct call *call;

	if (!group)
		return;
	spin_lock_irq(&machine->lock);
	machine->engine = NULL;
	list_for_each_entry(call, &machine->calls, node)
		paxos_queue_abandon(&group->queue, &call->request);
	spin_unlock_irq(&machine->lock);
	paxos_reports_set_machine(group, NULL);
	spin_lock(&group->link.lock);
	WRITE_ONCE(group->link.machine, NULL);
	WRITE_ONCE(group->link.works, false);
	spin_unlock(&group->link.lock);
	paxos_engine_wake(group);
	paxos_group_drop(group);
	/* A group that has ended has answered every request. */
	take_answers(machine);
	machine->at = (struct paxos_attachment) {};
	sm_detach(&machine->sm);
}

static void attach(struct paxos_machine *machine)
{
	struct net *net = READ_ONCE(machine->net);
	struct paxos_group *group = net ? paxos_group_find(net, machine->name) : NULL;

	if (!group)
		return;
	machine->at.group = group;
	spin_lock(&group->link.lock);
	WRITE_ONCE(group->link.machine, machine);
	spin_unlock(&group->link.lock);
	spin_lock_irq(&machine->lock);
	machine->engine = group;
	spin_unlock_irq(&machine->lock);
	/* The group may have ended before it could wake this machine. */
	paxos_driver_wake(machine);
}

static void follow_group(struct paxos_machine *machine)
{
	struct paxos_attachment *at = &machine->at;
	struct paxos_machine_link *link;

	if (at->group && READ_ONCE(at->group->gone))
		paxos_driver_detach(machine);
	/* Only the next run can use the memory reserves of a storage group. */
	if (!at->group) {
		attach(machine);
		return;
	}
	if (at->views == READ_ONCE(at->group->link.views))
		return;
	paxos_admission_begin(machine);
	if (!at->admission.admitted && (at->admission.refusal || sm_depends_on(&machine->sm)))
		return;
	link = &at->group->link;
	spin_lock(&link->lock);
	at->views = link->views;
	sm_look(&machine->sm, &link->view);
	spin_unlock(&link->lock);
}

bool paxos_driver_must_pause(struct sm *sm)
{
	const struct paxos_machine *machine = container_of(sm, struct paxos_machine, sm);

	return READ_ONCE(machine->closed) || time_after_eq(jiffies, machine->run_end);
}

/*
 * Like paxos_learners_read(), but @value has no length unless the slot is delivered as a value.
 * The mutex is released meanwhile.  If the machine is closed then, the result is -ESHUTDOWN.
 */
int paxos_driver_read(struct paxos_machine *machine, u64 slot, struct paxos_value *value,
		      u64 *first)
{
	struct paxos_group *group = machine->at.group;
	struct paxos_chosen chosen;
	int err;

	kref_get(&group->refs);
	mutex_unlock(&machine->mutex);
	cond_resched();
	err = paxos_learners_read(group, slot, &chosen, first);
	mutex_lock(&machine->mutex);
	paxos_group_drop(group);
	if (READ_ONCE(machine->closed)) {
		if (!err)
			paxos_buf_put(chosen.entry.value.buf);
		return -ESHUTDOWN;
	}
	if (err)
		return err;
	*value = chosen.entry.value;
	if (chosen.type != PAXOS_ENTRY_VALUE)
		value->length = 0;
	return 0;
}

/* Apply some slots, and return true if there may be more.  The machine may be closed meanwhile. */
static bool learn(struct paxos_machine *machine)
{
	struct sm *sm = &machine->sm;
	bool more = true, resumed = sm->offset;
	struct paxos_value value;
	u64 slot, first;
	int i, err;

	machine->run_end = jiffies + msecs_to_jiffies(RUN_MS);
	for (i = 0; i < SLOTS_PER_RUN && more && !sm_is_halted(sm); i++) {
		slot = sm->next;
		err = paxos_driver_read(machine, slot, &value, &first);
		if (err == PAXOS_NOT_YET || err == -ESHUTDOWN)
			return false;
		if (err == -ESTALE) {
			sm_trimmed(sm, first);
		} else if (err) {
			more = !sm_fail(sm, SM_FAULT_READ, err);
		} else {
			/* The engine wakes the machine again for any later slot. */
			more = sm_apply(sm, value.data, value.length) &&
			       sm->next <= READ_ONCE(machine->at.group->link.announced);
			paxos_admission_note(machine, slot, value.data, value.length);
			paxos_buf_put(value.buf);
		}
		/* Nothing is saved or proposed within a batch, so some runs must end after one. */
		if (more && (paxos_driver_must_pause(sm) || (resumed && !sm->offset)))
			break;
	}
	return more && !sm_is_halted(sm);
}

/* ---- reporting ---- */

static noinline void report(struct paxos_machine *machine, const struct paxos_machine_info *info)
{
	struct paxos_report report = {
		.ready = info->phase == PAXOS_MACHINE_READY, .applied = info->slot,
	};

	if (machine->at.admission.refusal)
		strscpy(report.error, machine->at.admission.refusal == -ESTALE ?
			"its state is from another log; export it, since a reload discards it" :
			"the group needs the setting kernel = machine on all hosts",
			sizeof(report.error));
	else if (sm_explain(&machine->sm, report.error, sizeof(report.error)))
		report.no_space = sm_lacks_space(&machine->sm);
	if (info->error && info->error != machine->told.error && __ratelimit(&machine->errors))
		pr_warn("group %s: %s: %s\n", machine->name, machine->sm.ops.name, report.error);
	if (!sm_is_raw(&machine->sm))
		paxos_reports_set_machine(machine->at.group, &report);
	machine->at.reported_ms = now_ms();
}

static void tell_group(struct paxos_machine *machine, const struct paxos_machine_info *info)
{
	struct paxos_machine_link *link = &machine->at.group->link;
	const struct sm *sm = &machine->sm;

	WRITE_ONCE(link->trim, machine->at.admission.admitted ? sm_trim_point(sm) : 0);
	WRITE_ONCE(link->works, sm_works(sm));
	WRITE_ONCE(link->eager, sm_is_raw(sm) || sm->reading.began_ms);
	if (info->phase != machine->told.phase || info->error != machine->told.error ||
	    now_ms() >= machine->at.reported_ms + REPORT_MS)
		report(machine, info);
}

/* Returns true if callers have added work.  From now on, they must wake the machine. */
static bool exchange(struct paxos_machine *machine)
{
	struct sm_shared *shared = &machine->sm.shared;
	int refusal = machine->at.admission.refusal;
	bool more;

	spin_lock_irq(&machine->lock);
	more = sm_exchange(&machine->sm);
	if (refusal) {
		shared->info.error = refusal;
		shared->refusal = refusal;
	}
	machine->running = false;
	spin_unlock_irq(&machine->lock);
	return more;
}

/* Returns true if another run should follow. */
static bool run(struct paxos_machine *machine)
{
	const struct paxos_machine_info *info = &machine->sm.shared.info;
	bool more, requests;

	follow_group(machine);
	more = machine->at.admission.admitted ? learn(machine) : paxos_admission_compare(machine);
	if (READ_ONCE(machine->closed))
		return false;
	take_input(machine);
	requests = make_requests(machine);
	if (!more && paxos_admission_next_barrier(&machine->at.admission, now_ms()))
		requests |= find_end_of_log(machine);
	more |= exchange(machine);
	if (requests)
		paxos_engine_wake(machine->at.group);
	if (wq_has_sleeper(&machine->wait))
		wake_up_all(&machine->wait);
	if (machine->at.group)
		tell_group(machine, info);
	if (machine->sm.ops.changed && memcmp(info, &machine->told, sizeof(*info)) &&
	    !READ_ONCE(machine->closed))
		machine->sm.ops.changed(machine->sm.ctx, info);
	machine->told = *info;
	return more;
}

void paxos_driver_run(struct work_struct *work)
{
	struct paxos_machine *machine = container_of(work, struct paxos_machine, work);
	unsigned long memory = current->flags;
	struct paxos_work_priority priority;

	mutex_lock(&machine->mutex);
	paxos_priority_begin_work(&priority,
				  machine->at.group && machine->at.group->container.confined);
	if (machine->queue == paxos_storage_workqueue && machine->at.group)
		paxos_memory_begin(&machine->at.group->pins);
	take_answers(machine);
	if (!READ_ONCE(machine->closed) && run(machine))
		paxos_driver_wake(machine);
	paxos_memory_end(memory);
	paxos_priority_end_work(&priority);
	mutex_unlock(&machine->mutex);
	paxos_driver_put(machine);
}
