// SPDX-License-Identifier: GPL-2.0
/*
 * Checks the guarantees of the kernel API about waiting, callbacks and their order; README.md lists
 * them.  Writing a name to the parameter "step" runs that step on groups kv and spare of the
 * writer's network namespace.  The write fails if a check does.  The checks need virtual time.
 *
 * A step holds a callback at a chosen call, so that each interleaving occurs in every run.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/delay.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>

#define MOMENT		(HZ / 8)	/* longer than a commit, and than a learner's retry */
#define PATIENCE	(15 * HZ)
#define FOREVER		(600 * HZ)
#define MANY		1000		/* requests; more than the core takes at once */

enum kind { PROPOSAL, BARRIER, KINDS };

/* Records the calls of a callback, and controls them. */
struct probe {
	int hold;			/* the call with this number waits until this is cleared */
	int result;			/* of a learner's callback */
	int calls, returns, errors;
	int cancelled;			/* calls with -EINTR */
	int err;			/* this and the rest are of the latest call */
	u64 slot;
	struct task_struct *task;
	unsigned long time;
};

/* A call that may block, in a task of its own. */
struct job {
	struct work_struct work;
	int (*call)(void *ctx);
	void *ctx;
	int result;
	bool returned;
};

static struct paxos_group *group, *spare;
static struct paxos_learner learner;
static struct job jobs[3];
static struct {
	struct probe a, b, c, value, trimmed, snapshot, stopped;
} probes;
static DEFINE_SPINLOCK(lock);		/* serializes the updates of the probes */
static DECLARE_WAIT_QUEUE_HEAD(changed);
static bool failed, cleaning;

#define comes_true(condition)	wait_event_timeout(changed, condition, failed ? MOMENT : PATIENCE)
#define stays_false(condition)	(!wait_event_timeout(changed, condition, MOMENT))
#define CHECK(condition)	check(condition, __LINE__)

static void check(bool holds, int line)
{
	if (!holds && !xchg(&failed, true))
		pr_err("line %d FAILED\n", line);
}

static int record(struct probe *probe, int err, u64 slot)
{
	int call;

	CHECK(in_task() && !irqs_disabled());
	spin_lock(&lock);
	probe->err = err;
	probe->slot = slot;
	probe->task = current;
	probe->time = jiffies;
	probe->errors += !!err;
	probe->cancelled += err == -EINTR;
	call = ++probe->calls;
	spin_unlock(&lock);
	wake_up_all(&changed);
	CHECK(comes_true(READ_ONCE(probe->hold) != call || READ_ONCE(cleaning)));
	spin_lock(&lock);
	probe->returns++;
	spin_unlock(&lock);
	wake_up_all(&changed);
	return READ_ONCE(probe->result);
}

static void release(struct probe *probe)
{
	WRITE_ONCE(probe->hold, 0);
	wake_up_all(&changed);
}

static void done(void *probe, int err, u64 slot)
{
	record(probe, err, slot);
}

/* To paxos.ko, this is another caller. */
static void other_done(void *probe, int err, u64 slot)
{
	record(probe, err, slot);
}

static int request(struct paxos_group *to, enum kind kind, unsigned long timeout,
		   struct module *owner, paxos_done_fn callback, void *ctx)
{
	struct paxos_proposal proposal = {
		.value = "value", .length = 5, .timeout = timeout, .owner = owner,
	};

	if (kind == BARRIER)
		return paxos_barrier_async(to, timeout, owner, GFP_KERNEL, callback, ctx);
	return paxos_propose_async(to, &proposal, GFP_KERNEL, callback, ctx);
}

static int submit(enum kind kind, paxos_done_fn callback, void *ctx)
{
	return request(group, kind, FOREVER, NULL, callback, ctx);
}

/* Block the thread of a group in a callback, until @probe is released. */
static void block(struct paxos_group *which, paxos_done_fn callback, struct probe *probe)
{
	probe->hold = 1;
	CHECK(!request(which, BARRIER, 1, NULL, callback, probe) && comes_true(probe->calls));
}

static void run_job(struct work_struct *work)
{
	struct job *job = container_of(work, struct job, work);

	job->result = job->call(job->ctx);
	smp_store_release(&job->returned, true);	/* after the result */
	wake_up_all(&changed);
}

/* Start a call, which must then block. */
static void start_blocked(struct job *job, int (*call)(void *ctx), void *ctx)
{
	job->call = call;
	job->ctx = ctx;
	job->returned = false;
	queue_work(system_unbound_wq, &job->work);
	CHECK(stays_false(job->returned));
}

static int cancel(void *ctx)
{
	paxos_cancel(group, done, ctx);
	return 0;
}

static int stop(void *unused)
{
	paxos_learn_stop(&learner);
	return 0;
}

static int wait_for_proposal(void *unused)
{
	return paxos_propose(group, "value", 5, FOREVER, NULL);
}

static int wait_for_barrier(void *unused)
{
	return paxos_barrier(group, FOREVER, NULL);
}

static void cancel_in_done(void *ctx, int err, u64 slot)
{
	cancel(ctx);
	record(&probes.c, err, slot);
}

/* End whatever a case has left, also after a failed check. */
static void clean_up(void)
{
	int i;

	WRITE_ONCE(cleaning, true);
	wake_up_all(&changed);
	for (i = 0; i < 2; i++) {
		paxos_cancel(i ? spare : group, cancel_in_done, NULL);
		paxos_cancel(i ? spare : group, done, NULL);
		paxos_cancel(i ? spare : group, other_done, NULL);
	}
	for (i = 0; i < ARRAY_SIZE(jobs); i++)
		flush_work(&jobs[i].work);
	paxos_learn_stop(&learner);
	msleep(20);
	memset(&probes, 0, sizeof(probes));
	WRITE_ONCE(cleaning, false);
}

/* Two tasks cancel while the group's thread is in a selected callback. */
static void cancel_running(enum kind kind, void *ctx, bool more, struct module *owner)
{
	int references = module_refcount(THIS_MODULE);
	struct probe *held = &probes.a;

	held->hold = 1;
	CHECK(!request(group, kind, MOMENT, owner, done, held) && comes_true(held->calls));
	CHECK(!more || !request(group, kind, FOREVER, owner, done, held));
	CHECK(module_refcount(THIS_MODULE) == references + (owner ? 1 + more : 0));
	start_blocked(&jobs[0], cancel, ctx);
	start_blocked(&jobs[1], cancel, ctx);
	CHECK(held->cancelled == more);
	CHECK(request(group, PROPOSAL, FOREVER, owner, done, held) == -ENODEV);
	CHECK(request(group, BARRIER, FOREVER, owner, done, held) == -ENODEV);
	CHECK(submit(kind, done, &probes.b) == (ctx ? 0 : -ENODEV));
	CHECK(!submit(kind, other_done, &probes.b));
	CHECK(!request(spare, kind, FOREVER, NULL, done, &probes.c));
	CHECK(!jobs[0].returned && !jobs[1].returned);
	release(held);
	CHECK(comes_true(jobs[0].returned && jobs[1].returned));
	CHECK(module_refcount(THIS_MODULE) == references);
	CHECK(stays_false(held->calls != 1 + more) && !probes.b.cancelled);
	CHECK(!submit(kind, done, held));
}

static void step_running(void)
{
	int i;

	for (i = 0; i < 16 && !failed; i++) {
		cancel_running(i & 1, i & 2 ? &probes.a : NULL, i & 4, i & 8 ? THIS_MODULE : NULL);
		clean_up();
	}
}

/* One callback runs in the group's thread, and one in another cancellation. */
static void cancel_overlapping(struct probe *first, struct probe *second, void *ctx)
{
	block(group, done, &probes.a);
	probes.b.hold = 1;
	CHECK(!submit(PROPOSAL, done, &probes.b));
	start_blocked(&jobs[0], cancel, &probes.b);
	start_blocked(&jobs[1], cancel, ctx);
	CHECK(submit(PROPOSAL, done, &probes.b) == -ENODEV);
	release(first);
	CHECK(first != &probes.b || comes_true(jobs[0].returned));
	CHECK(stays_false(jobs[1].returned));
	CHECK(submit(BARRIER, done, second) == -ENODEV);
	release(second);
	CHECK(comes_true(jobs[0].returned && jobs[1].returned));
	CHECK(probes.a.calls == 1 && probes.b.calls == 1);
	clean_up();
}

static void step_overlapping(void)
{
	cancel_overlapping(&probes.a, &probes.b, NULL);
	cancel_overlapping(&probes.a, &probes.b, &probes.b);
	cancel_overlapping(&probes.b, &probes.a, NULL);
	cancel_overlapping(&probes.b, &probes.a, &probes.a);
}

/* Without a quorum, some of the requests are in the core, and the others in the backlogs. */
static void step_unanswered(void)
{
	unsigned long began;
	int i;

	block(spare, other_done, &probes.value);
	CHECK(!request(spare, PROPOSAL, FOREVER, NULL, done, &probes.c));
	for (i = 0; i < MANY; i++)
		CHECK(!submit(i % KINDS, done, &probes.a) && !submit(i % KINDS, done, &probes.b) &&
		      !submit(i % KINDS, other_done, &probes.a));
	CHECK(stays_false(probes.a.calls || probes.b.calls));
	began = jiffies;
	cancel(&probes.a);
	CHECK(probes.a.cancelled == MANY && probes.a.task == current && !probes.b.calls);
	cancel(NULL);
	CHECK(probes.b.cancelled == MANY && probes.b.task == current);
	CHECK(time_before(jiffies, began + MOMENT));
	CHECK(stays_false(probes.a.calls != MANY || probes.b.calls != MANY || probes.c.calls));
}

/* Without a quorum, only the cancellation can end the requests. */
static void cancel_nested(struct paxos_group *from, bool in_cancel, void *ctx)
{
	int kind;

	for (kind = 0; kind < KINDS; kind++)
		CHECK(!submit(kind, done, &probes.a) && !submit(kind, done, &probes.b) &&
		      !submit(kind, other_done, &probes.value));
	CHECK(!request(from, BARRIER, in_cancel ? FOREVER : 1, NULL, cancel_in_done, ctx));
	if (in_cancel)
		paxos_cancel(from, cancel_in_done, NULL);
	CHECK(comes_true(probes.c.calls));
	msleep(jiffies_to_msecs(MOMENT));
	CHECK(probes.a.errors == KINDS && !probes.a.cancelled);
	CHECK(probes.b.calls == (ctx ? 0 : KINDS) && !probes.value.calls);
	clean_up();
}

static void step_nested(void)
{
	int i;

	for (i = 0; i < 6; i++)
		cancel_nested(i / 2 == 1 ? spare : group, i / 2 == 2, i % 2 ? &probes.a : NULL);
}

static bool ended_after(unsigned long began, unsigned long ended, unsigned long timeout)
{
	return time_in_range(ended, began + timeout - 1, began + timeout + MOMENT);
}

static struct paxos_proposal retried = {
	.value = "retried", .length = 7, .timeout = HZ, .client = 1, .sequence = 1,
};

static void step_timeouts(void)
{
	unsigned long first = jiffies, began = first;
	u64 slot = 0;

	CHECK(!request(group, PROPOSAL, 0, NULL, done, &probes.a));
	CHECK(!request(group, BARRIER, 0, NULL, done, &probes.b));
	CHECK(!request(group, PROPOSAL, HZ, NULL, done, &probes.c));
	CHECK(!request(group, BARRIER, HZ, NULL, done, &probes.value));
	CHECK(paxos_propose(group, "value", 5, HZ, &slot) == -EHOSTUNREACH);
	CHECK(ended_after(began, jiffies, HZ));
	began = jiffies;
	CHECK(paxos_barrier(group, HZ, &slot) == -EHOSTUNREACH && ended_after(began, jiffies, HZ));
	began = jiffies;
	CHECK(paxos_propose_sync(group, &retried, &slot) == -ETIMEDOUT);
	CHECK(ended_after(began, jiffies, HZ) && !slot);
	CHECK(ended_after(first, probes.c.time, HZ) && ended_after(first, probes.value.time, HZ));
	CHECK(comes_true(probes.a.errors && probes.b.errors));
	CHECK(ended_after(first, probes.a.time, 10 * HZ));
	CHECK(ended_after(first, probes.b.time, 10 * HZ));
}

static void step_retry(void)
{
	struct paxos_proposal ordered = { .value = "value", .length = 5, .client = 2 };
	u64 slot = 0, again = 0;
	int i;

	CHECK(!paxos_propose_sync(group, &retried, &slot));
	CHECK(!paxos_propose_sync(group, &retried, &again) && slot && again == slot);
	for (i = 1; i <= 10; i++) {
		ordered.sequence = i | PAXOS_ORDERED;
		CHECK(!paxos_propose_sync(group, &ordered, NULL) || i <= 2);
	}
	ordered.sequence = 1 | PAXOS_ORDERED;
	CHECK(paxos_propose_sync(group, &ordered, &slot) == -EALREADY && slot == 10);
	ordered.sequence = 0;
	CHECK(paxos_propose_sync(group, &ordered, NULL) == -EINVAL);
}

/* The values "b" and "c" differ in one bit. */
static void step_different(void)
{
	struct paxos_proposal proposal = { .value = "b", .length = 1, .client = 4 };
	u64 slot = U64_MAX;
	int i;

	for (i = 1; i <= 10; i++) {
		proposal.sequence = i | PAXOS_ORDERED;
		CHECK(!paxos_propose_sync(group, &proposal, NULL));
	}
	proposal.value = "c";
	CHECK(paxos_propose_sync(group, &proposal, &slot) == -EEXIST && slot == U64_MAX);
	proposal.sequence = 1 | PAXOS_ORDERED;
	CHECK(!paxos_propose_async(group, &proposal, GFP_KERNEL, done, &probes.a));
	CHECK(comes_true(probes.a.calls) && probes.a.err == -EEXIST);
}

static void step_conditional(void)
{
	struct paxos_proposal proposal = { .value = "b", .length = 1, .conditional = true };
	u64 last = 0, slot = 0;

	CHECK(!paxos_propose(group, "value", 5, HZ, &last));
	CHECK(!paxos_last_value(group, HZ, &slot) && slot == last);
	CHECK(paxos_propose_sync(group, &proposal, &slot) == -EBADSLT && slot == last);
	proposal.after = last;
	CHECK(!paxos_propose_async(group, &proposal, GFP_KERNEL, done, &probes.a));
	CHECK(!paxos_propose_async(group, &proposal, GFP_KERNEL, done, &probes.b));
	CHECK(comes_true(probes.a.calls && probes.b.calls) && probes.a.slot > last);
	CHECK(!probes.a.err && probes.b.err == -EBADSLT && probes.b.slot == probes.a.slot);

	proposal.after = PAXOS_AFTER_MAX;
	CHECK(paxos_propose_sync(group, &proposal, NULL) == -EBADSLT);
	proposal.after = PAXOS_AFTER_MAX + 1;
	CHECK(paxos_propose_sync(group, &proposal, NULL) == -ERANGE);
	proposal.after = last;
	proposal.conditional = false;
	CHECK(paxos_propose_sync(group, &proposal, NULL) == -EINVAL);
	proposal.conditional = true;
	proposal.client = 5;
	proposal.sequence = 1 | PAXOS_ORDERED;
	CHECK(paxos_propose_sync(group, &proposal, NULL) == -EINVAL);
}

static int fill(enum kind kind, paxos_done_fn callback, struct probe *probe)
{
	int count = 0;

	while (count < 10000 && !submit(kind, callback, probe))
		count++;
	return count;
}

/* Each request is its callback's only one, but counts until the group's thread has freed it. */
static int fill_reserve(enum kind kind)
{
	int count = 0;

	for (; count < 10000 && !submit(kind, done, &probes.value); count++)
		cancel(NULL);
	return count;
}

/* One callback has as many requests as it can get. */
static void crowd(enum kind kind)
{
	block(group, other_done, &probes.c);
	CHECK(fill(PROPOSAL, done, &probes.a) == 4096 && fill(BARRIER, done, &probes.a) == 256);
	CHECK(fill(kind, other_done, &probes.b) == 1);
	start_blocked(&jobs[0], wait_for_proposal, NULL);
	start_blocked(&jobs[1], wait_for_barrier, NULL);
	cancel(NULL);
	/* The other callback and the two waiting tasks have three places in the reserve. */
	CHECK(fill_reserve(PROPOSAL) == 256 - 3 && fill_reserve(BARRIER) == 256);
	CHECK(submit(kind, done, &probes.value) == -ENOBUFS);
	release(&probes.c);
	CHECK(comes_true(probes.b.calls && jobs[0].returned && jobs[1].returned));
	CHECK(!probes.b.err && !jobs[0].result && !jobs[1].result);
	CHECK(probes.a.calls == 4096 + 256 && probes.b.calls == 1);
	clean_up();
}

static void step_crowded(void)
{
	crowd(PROPOSAL);
	crowd(BARRIER);
}

static int on_value(void *ctx, const struct paxos_learned *learned)
{
	return record(&probes.value, 0, learned->slot);
}

static int on_trimmed(void *ctx, u64 first)
{
	return record(&probes.trimmed, 0, first);
}

static int on_snapshot_needed(void *ctx, u64 slot)
{
	return record(&probes.snapshot, 0, slot);
}

static void on_stopped(void *ctx, int err)
{
	record(&probes.stopped, err, 0);
}

static const struct paxos_learner_ops ops = {
	.value = on_value, .trimmed = on_trimmed, .stopped = on_stopped,
	.snapshot_needed = on_snapshot_needed,
};

static void learn(const struct paxos_learner_ops *with, u64 from)
{
	learner.ops = with;
	CHECK(!paxos_learn_start(group, from, &learner));
}

static struct paxos_status status(void)
{
	struct paxos_status now = {};

	CHECK(!paxos_group_status(group, &now));
	return now;
}

static int on_number(void *ctx, const struct paxos_learned *learned)
{
	u32 expected = probes.c.calls + 1;

	CHECK(learned->slot == probes.value.slot + 1);
	if (learned->length == sizeof(expected)) {
		CHECK(!memcmp(learned->value, &expected, sizeof(expected)));
		record(&probes.c, 0, learned->slot);
	}
	return on_value(ctx, learned);
}

/* Two callbacks share a stream, and all values come from one buffer. */
static void step_ordered(void)
{
	static const struct paxos_learner_ops numbers = { .value = on_number };
	u32 number;
	struct paxos_proposal proposal = { .value = &number, .length = 4, .client = 3 };

	probes.value.slot = status().delivered;
	block(group, done, &probes.b);
	for (number = 1; number <= MANY; number++) {
		proposal.sequence = number | PAXOS_ORDERED;
		CHECK(!paxos_propose_async(group, &proposal, GFP_KERNEL,
					   number % 2 ? done : other_done, &probes.a));
	}
	release(&probes.b);
	CHECK(comes_true(probes.a.calls == MANY) && !probes.a.errors);
	learn(&numbers, probes.value.slot + 1);
	CHECK(comes_true(probes.c.calls == MANY));
	CHECK(!submit(BARRIER, done, &probes.b) && comes_true(probes.b.calls == 2));
	CHECK(!probes.b.err && probes.b.slot >= probes.c.slot);
}

/* The callback of @probe is the first that a learner at @from gets, and has the argument @slot. */
static void check_learner_callback(struct probe *probe, u64 from, u64 slot)
{
	static const int results[] = { 0, -EAGAIN, -EXDEV };
	unsigned long began;
	int i, calls;

	/* It is repeated after -EAGAIN: later, or at once on request, but not after a stop. */
	probe->result = -EAGAIN;
	learn(&ops, from);
	CHECK(comes_true(probe->returns >= 3) && probe->slot == slot);
	began = jiffies;
	for (i = 0; i < 10 && !failed; i++) {
		calls = probe->returns;
		paxos_learn_resume(&learner);
		CHECK(comes_true(probe->returns > calls));
	}
	CHECK(time_before(jiffies, began + MOMENT));
	paxos_learn_stop(&learner);
	calls = probe->calls;
	paxos_learn_resume(&learner);
	CHECK(stays_false(probe->calls != calls || probes.stopped.calls));
	clean_up();

	/* It runs alone.  A stop waits for it, and no callback follows, whatever it returns. */
	for (i = 0; i < ARRAY_SIZE(results); i++) {
		probe->hold = 1;
		probe->result = results[i];
		learn(&ops, from);
		CHECK(comes_true(probe->calls));
		paxos_learn_resume(&learner);
		start_blocked(&jobs[0], stop, NULL);
		release(probe);
		CHECK(comes_true(jobs[0].returned));
		CHECK(stays_false(probes.value.calls + probes.trimmed.calls +
				  probes.snapshot.calls + probes.stopped.calls != 1));
		clean_up();
	}

	/* Its error is passed to stopped(), which is the last call.  A stop waits for that too. */
	for (i = 0; i < 2; i++) {
		probe->hold = 1;
		probe->result = i ? 1 : -EXDEV;
		probes.stopped.hold = i;
		learn(&ops, from);
		CHECK(comes_true(probe->calls));
		paxos_learn_resume(&learner);
		release(probe);
		CHECK(comes_true(probes.stopped.calls));
		CHECK(probes.stopped.err == (i ? -EINVAL : -EXDEV));
		if (i)
			start_blocked(&jobs[0], stop, NULL);
		else
			paxos_learn_resume(&learner);
		release(&probes.stopped);
		CHECK(stays_false(probe->calls != 1 || probes.stopped.calls != 1));
		clean_up();
	}
}

/* Slot 1 is trimmed. */
static void step_learner(void)
{
	u64 first = status().first;

	check_learner_callback(&probes.value, first, first);
	check_learner_callback(&probes.trimmed, 1, first);
	probes.value.result = -EAGAIN;
	learn(&ops, 1);
	CHECK(comes_true(probes.value.calls) && probes.value.slot == first);
	CHECK(probes.trimmed.calls == 1 && !probes.snapshot.calls);
}

/* The node needs a snapshot.  Its peers have trimmed further than it knows. */
static void step_behind(void)
{
	static const struct paxos_learner_ops older = { .value = on_value, .stopped = on_stopped };
	struct paxos_status now = status();

	check_learner_callback(&probes.snapshot, now.delivered + 1, now.snapshot);
	learn(&older, now.delivered + 1);
	CHECK(stays_false(probes.stopped.calls));
	clean_up();

	probes.value.result = -EAGAIN;
	learn(&ops, now.delivered);
	CHECK(stays_false(probes.snapshot.calls));
	WRITE_ONCE(probes.value.result, 0);
	CHECK(comes_true(probes.snapshot.calls) && probes.snapshot.slot == now.snapshot);
	paxos_learn_resume(&learner);
	CHECK(stays_false(probes.snapshot.calls != 1));
	paxos_learn_stop(&learner);
	learn(&ops, now.delivered);
	CHECK(comes_true(probes.snapshot.calls == 2));
	CHECK(paxos_snapshot_installed(group, now.snapshot) == -ESTALE);
	CHECK(comes_true(probes.snapshot.calls == 3) && probes.snapshot.slot > now.snapshot);
	CHECK(!paxos_snapshot_installed(group, probes.snapshot.slot));
	CHECK(comes_true(probes.trimmed.calls) && probes.trimmed.slot == probes.snapshot.slot + 1);
	CHECK(stays_false(probes.snapshot.calls != 3));
}

/* The group has no quorum, and is deleted during this step. */
static void step_deleted(void)
{
	int i;

	/* Only a callback that a cancellation has taken can outlast the deletion. */
	probes.b.hold = 1;
	CHECK(!submit(PROPOSAL, done, &probes.b));
	start_blocked(&jobs[2], cancel, &probes.b);
	probes.a.hold = MANY;
	for (i = 0; i < MANY; i++)
		CHECK(!submit(i % KINDS, done, &probes.a));
	start_blocked(&jobs[0], wait_for_proposal, NULL);
	learn(&ops, status().delivered + 1);
	pr_info("waiting for the deletion\n");
	CHECK(comes_true(probes.a.calls == MANY) && probes.a.err == -ESHUTDOWN);
	start_blocked(&jobs[1], cancel, &probes.a);
	release(&probes.a);
	CHECK(comes_true(jobs[0].returned && jobs[1].returned && probes.stopped.calls));
	CHECK(jobs[0].result == -ESHUTDOWN && probes.stopped.err == -ESHUTDOWN);
	CHECK(submit(PROPOSAL, done, &probes.a) == -ESHUTDOWN);
	CHECK(stays_false(probes.a.calls != MANY) && probes.a.errors == MANY);
	start_blocked(&jobs[1], cancel, NULL);
	release(&probes.b);
	CHECK(comes_true(jobs[1].returned && jobs[2].returned));
	CHECK(probes.b.calls == 1 && probes.b.cancelled == 1);
}

static const struct {
	const char *name;
	void (*run)(void);
} steps[] = {
	{ "running", step_running },
	{ "overlapping", step_overlapping },
	{ "unanswered", step_unanswered },
	{ "nested", step_nested },
	{ "timeouts", step_timeouts },
	{ "retry", step_retry },
	{ "different", step_different },
	{ "conditional", step_conditional },
	{ "crowded", step_crowded },
	{ "ordered", step_ordered },
	{ "learner", step_learner },
	{ "behind", step_behind },
	{ "deleted", step_deleted },
};

static int set_step(const char *name, const struct kernel_param *param)
{
	int i, err = -ENOENT;

	group = paxos_group_get(current->nsproxy->net_ns, "kv");
	spare = paxos_group_get(current->nsproxy->net_ns, "spare");
	failed = false;
	for (i = 0; i < ARRAY_SIZE(jobs); i++)
		INIT_WORK(&jobs[i].work, run_job);
	for (i = 0; group && spare && i < ARRAY_SIZE(steps); i++) {
		if (!sysfs_streq(name, steps[i].name))
			continue;
		steps[i].run();
		clean_up();
		err = failed ? -EIO : 0;
	}
	paxos_group_put(group);
	paxos_group_put(spare);
	return err;
}
module_param_call(step, set_step, NULL, NULL, 0200);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Test of the waits and callbacks of paxos.ko");
