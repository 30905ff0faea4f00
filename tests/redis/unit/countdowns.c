// SPDX-License-Identifier: GPL-2.0
/* countdowns SEED: compares expiry/countdowns.c with an array, while the set grows and shrinks. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "../../../userspace/redis/expiry/countdowns.h"
#include "../../../userspace/redis/server/api.h"

#define NAMES 3000
#define STEPS 100000
#define PHASE 20000
#define TIMES 1000

struct redis_api redis = { .alloc = malloc, .realloc = realloc, .free = free };

static int64_t model[NAMES];	/* 0: absent */

static void compare(const struct countdowns *set, int64_t by, size_t room)
{
	static struct countdown *due[NAMES];
	size_t count = 0, overdue = 0, found = countdowns_due(set, by, due, room);
	int64_t earliest = INT64_MAX;

	for (int name = 0; name < NAMES; name++) {
		const struct countdown *countdown = countdown_find(set, &name, sizeof(name));

		assert((countdown ? countdown->at : 0) == model[name]);
		if (!countdown)
			continue;
		count++;
		overdue += model[name] <= by;
		earliest = model[name] < earliest ? model[name] : earliest;
	}
	assert(set->count == count && set->room <= 4 * count + 16);
	assert(countdowns_earliest(set) == earliest);
	assert(found == (overdue < room ? overdue : room));
	for (size_t i = 0; i < found; i++)
		assert(due[i]->at <= by &&
		       (!i || (due[i - 1]->at <= due[i]->at && due[i - 1] != due[i])));
}

int main(int argc, char **argv)
{
	struct countdowns set = { 0 };

	assert(argc == 2);
	srandom(atoi(argv[1]));
	for (int step = 0; step < STEPS; step++) {
		int name = random() % NAMES;

		model[name] = step / PHASE % 2 || !(random() % 4) ? 0 : 1 + random() % TIMES;
		if (model[name])
			countdown_set(&set, &name, sizeof(name), model[name], TRUST_NONE);
		else
			countdown_remove(&set, countdown_find(&set, &name, sizeof(name)));
		if (!(step % 500))
			compare(&set, random() % TIMES, random() % NAMES);
	}
	countdowns_clear(&set, false);
	memset(model, 0, sizeof(model));
	compare(&set, TIMES, NAMES);
	return 0;
}
