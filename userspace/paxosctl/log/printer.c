// SPDX-License-Identifier: GPL-2.0
/* Prints the entries of a log in the formats of learn. */
#include <inttypes.h>
#include <stdio.h>

#include "../cli/output.h"
#include "../../../include/paxos/lost.h"
#include "decode.h"
#include "printer.h"

static const char *type_name(unsigned int type)
{
	switch (type) {
	case PAXOS_ENTRY_VALUE:
		return "value";
	case PAXOS_ENTRY_CONFIG:
		return "config";
	}
	return "noop";
}

/* Does this no-op replace a slot that a salvage could not recover? */
static bool is_lost(const struct ipc_entry *entry)
{
	return paxos_slot_is_lost(entry->type, entry->origin, entry->ballot);
}

static void print_json_entry(const struct printer *printer, const struct ipc_entry *entry,
			     const struct decoded *decoded)
{
	char ballot[BALLOT_TEXT_MAX];
	json_t *json = json_pack("{s:I,s:s?,s:s,s:i,s:s}", "slot", (json_int_t)entry->slot,
				 "log_id", printer->log_id[0] ? printer->log_id : NULL,
				 "ballot", text_ballot(entry->ballot, ballot),
				 "origin", entry->origin, "type", type_name(entry->type));

	if (entry->type == PAXOS_ENTRY_VALUE)
		text_json_value(json, entry->value, entry->length);
	if (is_lost(entry))
		json_object_set_new(json, "lost", json_true());
	if (decoded)
		decode_json(json, *decoded);
	print_json(json);
}

/* The output of print_json_entry() for a value on one line, without the cost of an object. */
static void print_json_value(const struct printer *printer, const struct ipc_entry *entry)
{
	const char *quote = printer->log_id[0] ? "\"" : "";
	char ballot[BALLOT_TEXT_MAX];

	printf("{\"slot\":%" PRIu64 ",\"log_id\":%s%s%s,"
	       "\"ballot\":\"%s\",\"origin\":%u,\"type\":\"value\",",
	       entry->slot, quote, *quote ? printer->log_id : "null", quote,
	       text_ballot(entry->ballot, ballot), entry->origin);
	text_print_json_value(stdout, entry->value, entry->length);
	fputs("}\n", stdout);
}

static void print_line(const struct ipc_entry *entry)
{
	char ballot[BALLOT_TEXT_MAX];
	bool value = entry->type == PAXOS_ENTRY_VALUE;

	if (!settings.brief)
		printf("%" PRIu64 "  %s  node %u  ", entry->slot,
		       text_ballot(entry->ballot, ballot), entry->origin);
	if (value)
		text_print_value(stdout, entry->value, entry->length);
	else
		printf("%s(%s)%s", color_on(COLOR_WARN),
		       entry->type == PAXOS_ENTRY_CONFIG ? "configuration" :
		       is_lost(entry) ? "lost in a salvage" : "no-op",
		       color_off(COLOR_WARN));
	putchar('\n');
}

/* New leaders and quiet times leave many in a row, which say nothing to people. */
void printer_flush(struct printer *printer)
{
	if (printer->noops == 1)
		print_line(&printer->noop);
	else if (printer->noops)
		printf("%" PRIu64 "..%" PRIu64 "  %s(%" PRIu64 " %s)%s\n", printer->noop.slot,
		       printer->noop.slot + printer->noops - 1, color_on(COLOR_WARN),
		       printer->noops,
		       is_lost(&printer->noop) ? "slots lost in a salvage" : "no-ops",
		       color_off(COLOR_WARN));
	printer->noops = 0;
}

void printer_add(struct printer *printer, const struct ipc_entry *entry)
{
	struct decoded decoded;
	bool known = printer->decode && decode_entry(entry, &decoded);

	if (printer->raw) {
		if (entry->type == PAXOS_ENTRY_VALUE) {
			fwrite(entry->value, 1, entry->length, stdout);
			putchar(printer->null ? '\0' : '\n');
		}
	} else if (settings.json && !settings.pretty && !known &&
		   entry->type == PAXOS_ENTRY_VALUE) {
		print_json_value(printer, entry);
	} else if (settings.json) {
		print_json_entry(printer, entry, known ? &decoded : NULL);
	} else if (known) {
		printer_flush(printer);
		decode_print(entry, decoded);
	} else if (entry->type == PAXOS_ENTRY_NOOP && !settings.brief) {
		if (is_lost(entry) != is_lost(&printer->noop))
			printer_flush(printer);
		if (!printer->noops++)
			printer->noop = *entry;
	} else {
		printer_flush(printer);
		print_line(entry);
	}
}
