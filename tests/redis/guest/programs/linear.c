// SPDX-License-Identifier: GPL-2.0
/*
 * linear <HISTORY: could one Redis, that does one thing after the other, have given these answers,
 * each between its question and its answer?  Exit 0: yes; 1: no, and the answer is shown that no
 * order explains.
 *
 * The search of Wing and Gong, with Lowe's memory of where it has been: an operation may be next if
 * none that is not done yet ended before it began.  One whose end is open may also never be done.
 */
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "history.h"

#define OPERATIONS_MAX 4096
#define SEEN_MAX (1u << 24)	/* configurations, before the search gives up */
#define NOTHING -1

struct place {
	uint64_t done[OPERATIONS_MAX / 64];
	long long value[KEYS];
};

static struct operation operations[OPERATIONS_MAX];
static unsigned int count, closed;	/* how many have an end: all of them must be done */

/* Where the search was, by a hash of 128 bits. */
static struct {
	uint64_t first, second;
} *seen;
static unsigned int places;

static int by_begin(const void *left, const void *right)
{
	const struct operation *a = left, *b = right;

	return (a->begin > b->begin) - (a->begin < b->begin);
}

static uint64_t mix(uint64_t hash, uint64_t value)
{
	hash = (hash ^ value) * 0x9e3779b97f4a7c15;
	return hash ^ hash >> 29;
}

/* False: it was here before. */
static bool is_new(const struct place *place)
{
	uint64_t first = 1, second = 2;

	for (unsigned int i = 0; i <= count / 64; i++) {
		first = mix(first, place->done[i]);
		second = mix(second, place->done[i] * 3 + i);
	}
	for (int i = 0; i < KEYS; i++) {
		first = mix(first, place->value[i]);
		second = mix(second, place->value[i] * 5 + i);
	}
	first |= 1;
	for (unsigned int at = first % SEEN_MAX;; at = (at + 1) % SEEN_MAX) {
		if (seen[at].first == first && seen[at].second == second)
			return false;
		if (seen[at].first)
			continue;
		if (++places > SEEN_MAX / 2) {
			fprintf(stderr, "linear: too many orders to look at\n");
			exit(2);
		}
		seen[at].first = first;
		seen[at].second = second;
		return true;
	}
}

static bool is_done(const struct place *place, unsigned int at)
{
	return place->done[at / 64] >> at % 64 & 1;
}

/* Does it as the next one.  False: then it would have answered something else. */
static bool perform(struct place *place, const struct operation *next)
{
	long long *value = &place->value[next->key], other = place->value[!next->key];
	bool told = next->end != OPEN_END;

	switch (next->kind) {
	case KIND_SET:
		*value = next->value;
		return true;
	case KIND_GET:
		return *value == next->result;
	case KIND_INCR:
	case KIND_BOTH:
		*value = *value == NOTHING ? 1 : *value + 1;
		if (next->kind == KIND_BOTH && told && other != next->value)
			return false;
		return !told || *value == next->result;
	}
	return false;
}

/* The deepest that the search came: what it could not get past is what is wrong. */
static unsigned int most;
static const struct operation *stuck;

static bool search(const struct place *place, unsigned int left, unsigned int first)
{
	int64_t earliest = OPEN_END;
	unsigned int last = first;

	if (!left)
		return true;
	if (!is_new(place))
		return false;
	while (first < count && is_done(place, first))
		first++;
	for (last = first; last < count && operations[last].begin <= earliest; last++) {
		if (is_done(place, last) || operations[last].end >= earliest)
			continue;
		earliest = operations[last].end;
		if (closed - left >= most) {
			most = closed - left;
			stuck = &operations[last];
		}
	}
	for (unsigned int i = first; i < last; i++) {
		struct place next = *place;

		if (is_done(place, i) || operations[i].begin > earliest ||
		    !perform(&next, &operations[i]))
			continue;
		next.done[i / 64] |= 1ull << i % 64;
		if (search(&next, left - (operations[i].end != OPEN_END), first))
			return true;
	}
	return false;
}

int main(void)
{
	struct place start = { .value = { NOTHING, NOTHING } };
	struct operation next;

	while (read_operation(stdin, &next)) {
		/* A read of which nobody knows the answer says nothing. */
		if (next.end == OPEN_END && next.kind == KIND_GET)
			continue;
		if (count == OPERATIONS_MAX)
			return fprintf(stderr, "linear: too long a history\n"), 2;
		closed += next.end != OPEN_END;
		operations[count++] = next;
	}
	qsort(operations, count, sizeof(*operations), by_begin);
	seen = calloc(SEEN_MAX, sizeof(*seen));
	if (!seen)
		return 2;
	if (search(&start, closed, 0)) {
		printf("%u operations, %u of them open, in an order\n", count, count - closed);
		return 0;
	}
	printf("no order of %u operations explains:\n", count);
	write_operation(stdout, stuck);
	return 1;
}
