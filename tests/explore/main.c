// SPDX-License-Identifier: GPL-2.0
/* Searches the budget on the command line, and prints one TAP result. */
#include <stdarg.h>
#include <time.h>

#include "explore.h"

static char **words;

static void begin_result(bool ok)
{
	printf("%s -", ok ? "ok" : "not ok");
	for (char **word = words; *word; word++)
		printf(" %s", *word);
	printf(" # ");
}

/* The search itself has failed; this says nothing about the core. */
void fatal(const char *format, ...)
{
	va_list arguments;

	begin_result(false);
	printf("error: ");
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	printf("\n");
	exit(STATUS_ERROR);
}

/* Search again for a shortest schedule, and replay that one if the limit of states allows it. */
static void report_violation(const struct result *first, struct node *nodes, struct world *world)
{
	struct result shortest = search(nodes, world, ORDER_SHORTEST);
	const struct result *told = shortest.status == STATUS_VIOLATION ? &shortest : first;
	const char *replayed = story_replay(nodes, world, told->schedule, told->steps);

	if (!replayed || strcmp(replayed, told->violation))
		fatal("the replay does not confirm '%s'; fingerprint.c clears a field that matters",
		      told->violation);
	printf("# Failed check: %s.\n", replayed);
	if (told == first)
		printf("# A shorter schedule may exist; raise states=%u to find it.\n",
		       budget.states);
	begin_result(false);
	printf("%llu states, %u steps: %s\n", first->states, told->steps, replayed);
}

/* Leaving out covered states must lose nothing but sets of messages. */
static void check_covering(const struct result *fastest, struct node *nodes, struct world *world)
{
	struct result plain = search(nodes, world, ORDER_PLAIN);

	if (plain.status == STATUS_STATE_LIMIT)
		fatal("the crosscheck needs more than states=%u", budget.states);
	if (plain.status != STATUS_EXHAUSTED || plain.combinations != fastest->combinations)
		fatal("the crosscheck failed: covered states lead to states that the search misses");
	printf("# Without covering, %llu states have the same %llu combinations of nodes and votes.\n",
	       plain.states, plain.combinations);
}

static void report_exhausted(const struct result *result, struct node *nodes, struct world *world)
{
	if (budget.crosscheck)
		check_covering(result, nodes, world);
	if (budget.audit)
		printf("# The audit compared %llu transitions of merged nodes and messages.\n",
		       audit_fingerprints());
	begin_result(true);
	printf("%llu states, exhausted; %u node states, %llu steps cut off, %.1f s of CPU time\n",
	       result->states, transition_node_states(), result->cut_off,
	       (double)clock() / CLOCKS_PER_SEC);
}

int main(int argc, char **argv)
{
	static struct node nodes[NODES];
	struct world world = {};
	struct result result;
	const char *early;

	if (argc < 2) {
		fprintf(stderr, "usage: explore WORD[=NUMBER]...; see tests/explore/README.md\n");
		return STATUS_ERROR;
	}
	words = argv + 1;
	budget_parse(words);
	early = start_group(nodes, &world);
	result = search(nodes, &world, ORDER_FASTEST);
	if (result.status == STATUS_VIOLATION) {
		report_violation(&result, nodes, &world);
	} else if (early) {
		fatal("a check failed only before the search began: %s", early);
	} else if (result.status == STATUS_EXHAUSTED) {
		report_exhausted(&result, nodes, &world);
	} else {
		begin_result(false);
		printf("%llu states, not exhausted\n", result.states);
	}
	return result.status;
}
