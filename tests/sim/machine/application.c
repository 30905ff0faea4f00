// SPDX-License-Identifier: GPL-2.0
/*
 * A state is a prefix of one history of updates.  The first machine to apply an update appends it
 * to the history, and all others must agree.  A saved state is the prefix's length, and filler.
 */
#include "application.h"

#define HISTORY_MAX	(1u << 20)

#define expect(condition, ...) ((condition) ? (void)0 : sim_fail(users.sim, __VA_ARGS__))

/* The first bytes of an update or a state, which determine the rest. */
struct label {
	u32 source;			/* the index of the user; in a state, a salt */
	u32 number;			/* among that user's updates; in a state, its count */
	u32 length;
};

struct users users;
struct totals totals;

static struct {
	u32 count;
	u64 closed;			/* no more updates can appear through this slot */
	u64 restorable;			/* the last trim point that was checked */
	struct { struct label label; u64 slot; } update[HISTORY_MAX];
} history;

/* The result is valid until the next call. */
static const void *bytes_of(const struct label *label)
{
	u64 seed = (u64)label->source << 32 | label->number, step = random_next(&seed);
	static u64 words[DEVICE_MAX / sizeof(u64)];
	u32 i;

	for (i = 0; i <= label->length / sizeof(u64); i++)
		words[i] = i * step;
	return memcpy(words, label, sizeof(*label));
}

static struct label read_label(const void *data, size_t length)
{
	struct label label = {};

	memcpy(&label, data, port_min(length, sizeof(label)));
	expect(label.length == length && !memcmp(data, bytes_of(&label), length),
	       "bytes: an update or a state of %zu bytes was altered", length);
	return label;
}

static u16 id_of(const struct user *user)
{
	return user->driver->node->id;
}

static void check_state(u32 count, u64 slot)
{
	expect((!count || history.update[count - 1].slot <= slot) &&
	       (count == history.count || history.update[count].slot > slot),
	       "states: the first %u updates are not the state at slot %llu", count, slot);
	history.closed = port_max(history.closed, slot);
}

static void advance(struct user *user, u32 count)
{
	for (; user->count < count; user->count++)
		user->reflected += &users.user[history.update[user->count].label.source] == user;
}

/* ---- the callbacks ---- */

static bool fails(u32 weight)
{
	bool result = users.sim->faults && sim_chance(users.sim, weight * users.failure_ppm);

	totals.failures += result;
	return result;
}

static void append(const struct label *label, u64 slot)
{
	struct user *writer = &users.user[label->source];

	expect(label->number == writer->effective, "order: update %u of n%u takes the place of %u",
	       label->number, id_of(writer), writer->effective);
	expect(slot > history.closed, "states: only some machines skip slot %llu", slot);
	assert(history.count < HISTORY_MAX);
	writer->effective++;
	history.update[history.count].label = *label;
	history.update[history.count++].slot = slot;
	totals.updates++;
}

static int apply(void *ctx, const struct paxos_update *update)
{
	struct label label = read_label(update->value, update->length);
	struct user *user = ctx;

	if (fails(1))
		return -ENOMEM;
	if (user->count == history.count)
		append(&label, update->slot);
	expect(!memcmp(&label, &history.update[user->count].label, sizeof(label)) &&
	       update->slot == history.update[user->count].slot,
	       "states: n%u applies another update in slot %llu", id_of(user), update->slot);
	expect(update->local == (&users.user[label.source] == user),
	       "local: the flag is wrong on n%u in slot %llu", id_of(user), update->slot);
	advance(user, user->count + 1);
	return 0;
}

static void count_attempt(const struct sm *sm, u64 slot)
{
	if (sm->checkpoints.newest.base > users.attempts.after) {
		users.attempts.after = sm->checkpoints.newest.base;
		users.attempts.count = 0;
	}
	if (slot > users.attempts.slot) {
		users.attempts.slot = slot;
		users.attempts.count++;
	}
}

static int save(void *ctx, void *buffer, u64 slot)
{
	const struct user *user = ctx;
	struct label label = { .number = user->count, .length = users.state_max };
	u64 seed = user->count;

	check_state(user->count, slot);
	if (fails(100))
		return -ENOMEM;
	if (!users.full_states)
		label.length -= random_next(&seed) % (users.state_max - sizeof(label));
	if (users.unstable_save)
		label.source = sim_random(users.sim);
	trace(users.sim, "n%u: machine saves %u bytes at slot %llu", id_of(user), label.length,
	      slot);
	memcpy(buffer, bytes_of(&label), label.length);
	count_attempt(user->driver->sm, slot);
	totals.saves++;
	return label.length;
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	struct label label = read_label(buffer, length);
	struct user *user = ctx;

	if (fails(100))
		return -ENOMEM;
	expect(label.number >= user->count, "states: n%u restores an older one", id_of(user));
	trace(users.sim, "n%u: machine restores %u updates", id_of(user), label.number);
	advance(user, label.number);
	totals.restores++;
	return 0;
}

static bool is_justified(const struct user *user, int error)
{
	const struct sm_member *self = user->driver->link.view.member;

	if (error == -ENOSPC)
		return self->used > self->size / 2;
	return !error || (error == -ENOMEM && users.failure_ppm) ||
	       (error == -EFBIG && users.small);
}

static void changed(void *ctx, const struct paxos_machine_info *info)
{
	const struct user *user = ctx;
	const struct paxos_machine_info *last = &user->driver->told;

	expect(info->acknowledged <= user->reflected && info->acknowledged >= last->acknowledged,
	       "acknowledged: n%u reports %llu updates, and its state has %u", id_of(user),
	       info->acknowledged, user->reflected);
	expect(info->error == last->error || is_justified(user, info->error),
	       "error: n%u reports %d", id_of(user), info->error);
}

/* ---- the driver's hooks ---- */

static void applied(struct driver *driver)
{
	const struct user *user = driver->sm->ctx;

	check_state(user->count, driver->sm->slot);
}

static void ran(struct driver *driver)
{
	struct user *user = driver->sm->ctx;

	if (!user->sync.ticket || !driver_synced(driver, &user->sync))
		return;
	expect(user->count >= user->sync_count && user->reflected >= user->sync_submitted,
	       "sync: n%u reads a stale state", id_of(user));
	user->sync.ticket = 0;
	totals.syncs++;
}

static int restore_count(void *count, const void *buffer, size_t length)
{
	*(u32 *)count = read_label(buffer, length).number;
	return 0;
}

/* A new machine on a log that begins after @slot must get the state as of that slot. */
static void trims(struct driver *driver, u64 slot, bool skip)
{
	struct paxos_machine_ops ops = { "sim", users.state_max, .restore = restore_count };
	static u8 buffer[DEVICE_MAX];
	u32 count = 0, length;
	const u8 *entry;
	struct sm sm;

	trace(users.sim, "n%u: machine %s slot %llu", driver->node->id,
	      skip ? "skips to" : "trims through", slot);
	if (slot == history.restorable)
		return;
	history.restorable = slot;
	sm_init(&sm, &ops, &count, 0, NULL, buffer);
	sm_trimmed(&sm, slot + 1);
	while (sm_is_restoring(&sm) && !sm.error && sm.next <= users.sim->model.top) {
		entry = drivers_entry(users.sim, sm.next, &length);
		sm_apply(&sm, entry, length);
	}
	expect(sm.slot == slot, "trim: no checkpoint has the base %llu, which n%u uses", slot,
	       driver->node->id);
	check_state(count, slot);
}

/* ---- what a user does ---- */

/* Replace the node's machine, if it has one, with a blank one. */
void user_open(struct driver *driver)
{
	struct paxos_machine_ops ops = {
		"sim", users.state_max, apply, save, restore, .changed = changed,
	};

	assert(users.opens < OPENS_MAX);
	trace(users.sim, "n%u: machine is opened", driver->node->id);
	driver_close(driver);
	users.user[users.opens].driver = driver;
	driver_open(driver, &ops, &users.user[users.opens++]);
	totals.opens++;
}

/* @length must suffice for a label. */
bool user_submit(struct user *user, u32 length)
{
	struct label label = { user - users.user, user->submitted, length };
	int error = driver_submit(user->driver, bytes_of(&label), label.length);

	expect(error == -ENOBUFS || is_justified(user, error), "error: n%u refuses an update: %d",
	       id_of(user), error);
	totals.overloads += error == -ENOBUFS;
	user->submitted += !error;
	return !error;
}

/* A pending sync is given up. */
void user_sync(struct user *user)
{
	user->sync = driver_sync(user->driver);
	user->sync_count = history.count;
	user->sync_submitted = user->submitted;
}

void users_begin(struct sim *sim)
{
	users.sim = sim;
	drivers.hooks = (struct driver_hooks) { .applied = applied, .ran = ran, .trims = trims };
}

void users_exit(void)
{
	totals.trims = trimmer_trims;
	totals.skips = trimmer_skips;
	drivers_exit();
	memset(&users, 0, sizeof(users));
	memset(&history, 0, offsetof(typeof(history), update));
}
