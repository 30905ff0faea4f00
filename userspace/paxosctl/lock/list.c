// SPDX-License-Identifier: GPL-2.0
/* paxosctl locks: shows the holders and waiters in this node's copy of a lock table. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "../commands.h"
#include "request.h"
#include "table.h"

const struct option locks_options[] = {
	{ "watch", no_argument, NULL, OPTION_FIRST },
	{ 0 },
};

/* Tokens rise in queue order. */
static int compare_entries(const void *left, const void *right)
{
	const struct paxos_lock_entry *a = left, *b = right;

	return strcmp(a->name, b->name) ?: (a->token > b->token) - (a->token < b->token);
}

/* Keeps the requests for @name (NULL: all), with each holder directly before its waiters. */
static void select_entries(struct lock_table *table, const char *name)
{
	unsigned int kept = 0;

	for (unsigned int i = 0; i < table->head.count; i++)
		if (!name || !strcmp(table->entry[i].name, name))
			table->entry[kept++] = table->entry[i];
	table->head.count = kept;
	qsort(table->entry, kept, sizeof(table->entry[0]), compare_entries);
}

static json_t *entry_json(const struct paxos_lock_entry *entry)
{
	return json_pack("{s:i,s:I,s:I,s:b}", "node", entry->node,
			 "token", (json_int_t)entry->token, "term_ms", (json_int_t)entry->term_ms,
			 "challenged", entry->flags & PAXOS_LOCK_CHALLENGED);
}

static json_t *table_json(const char *group, const struct lock_table *table)
{
	const struct paxos_lock_table *head = &table->head;
	json_t *locks = json_array(), *waiters = NULL;
	char cluster[UUID_TEXT_MAX];

	for (const struct paxos_lock_entry *e = table->entry; e < table->entry + head->count; e++) {
		if (!(e->flags & PAXOS_LOCK_FIRST)) {
			json_array_append_new(waiters, entry_json(e));
			continue;
		}
		waiters = json_array();
		json_array_append_new(locks, json_pack("{s:s,s:o,s:o}", "name", e->name,
						       "holder", entry_json(e),
						       "waiters", waiters));
	}
	return json_pack("{s:s,s:i,s:s,s:I,s:s,s:b,s:o}", "group", group, "node", head->node,
			 "cluster", text_uuid(head->cluster, cluster),
			 "slot", (json_int_t)head->slot, "health", lock_health_name(head->health),
			 "stale", head->health != PAXOS_LOCK_CURRENT, "locks", locks);
}

static void add_row(struct table *rows, const struct paxos_lock_entry *entry)
{
	bool challenged = entry->flags & PAXOS_LOCK_CHALLENGED;
	bool holds = entry->flags & PAXOS_LOCK_FIRST;

	table_cell(rows, COLOR_NONE, "%s", entry->name);
	table_cell(rows, COLOR_NONE, "%u", entry->node);
	table_cell(rows, COLOR_NONE, "%" PRIu64, (uint64_t)entry->token);
	table_cell(rows, challenged ? COLOR_WARN : holds ? COLOR_GOOD : COLOR_NONE, "%s%s",
		   holds ? "held" : "waiting", challenged ? ", challenged" : "");
}

static void print_rows(const struct lock_table *table)
{
	static const char *const head[] = { "NAME", "NODE", "TOKEN", "STATE" };
	struct table *rows = table_new(4);

	for (int i = 0; i < 4; i++)
		table_cell(rows, COLOR_HEAD, "%s", head[i]);
	for (unsigned int i = 0; i < table->head.count; i++)
		add_row(rows, &table->entry[i]);
	table_print(rows);
}

static void print_holders(const struct lock_table *table)
{
	for (unsigned int i = 0; i < table->head.count; i++)
		if (table->entry[i].flags & PAXOS_LOCK_FIRST)
			printf("%s %u %" PRIu64 "\n", table->entry[i].name, table->entry[i].node,
			       (uint64_t)table->entry[i].token);
}

static void print_table(const char *group, const char *name, const struct lock_table *table)
{
	if (settings.json) {
		print_json(table_json(group, table));
		return;
	}
	if (table->head.health != PAXOS_LOCK_CURRENT)
		warning("the list may be stale: %s", lock_health_text(table->head.health));
	if (settings.brief)
		print_holders(table);
	else if (table->head.count)
		print_rows(table);
	else if (name)
		printf("lock %s is not held\n", name);
	else
		puts("no locks are held");
}

static bool looks_same(const struct lock_table *a, const struct lock_table *b)
{
	return a->head.health == b->head.health && a->head.count == b->head.count &&
	       !memcmp(a->entry, b->entry, a->head.count * sizeof(a->entry[0]));
}

/* Ends when the table halts or nobody reads the output any more. */
static int watch(const char *group, const char *name, int device, struct lock_table *shown)
{
	struct pollfd fds[] = { { .fd = device, .events = POLLIN }, { .fd = STDOUT_FILENO } };
	struct lock_table table;
	bool gone;
	int code;

	while (!(code = output_flush_followed(&gone)) && !gone) {
		if (poll(fds, 2, -1) < 0 && errno != EINTR)
			return fail(EXIT_REFUSED, "cannot wait for changes: %s", strerror(errno));
		code = lock_table_refresh(group, device, &table);
		if (code)
			break;
		select_entries(&table, name);
		if (looks_same(&table, shown))
			continue;
		*shown = table;
		if (!settings.json)
			putchar('\n');
		print_table(group, name, shown);
	}
	return code;
}

int locks_run(const struct args *args)
{
	const char *name = args->count > 1 ? args->word[1] : NULL;
	int device, code = args_words(args, 1, 2);
	struct lock_table table;

	if (!code && name)
		code = lock_check_name(args, name);
	if (!code)
		code = lock_table_open(args->word[0], &device, &table);
	if (code)
		return code;
	select_entries(&table, name);
	print_table(args->word[0], name, &table);
	if (args->options)
		code = watch(args->word[0], name, device, &table);
	close(device);
	return code;
}
