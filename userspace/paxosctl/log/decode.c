// SPDX-License-Identifier: GPL-2.0
/* The time and the values in an entry of libpaxos.  The parts of a long value are not joined. */
#include <inttypes.h>
#include <time.h>

#include "../../lib/machine/machine.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "decode.h"

#define TIME_FORMAT "%Y-%m-%d %H:%M:%S"

bool decode_entry(const struct ipc_entry *entry, struct decoded *decoded)
{
	const struct entry_head *head = &decoded->head;
	struct reader rest;
	size_t size;

	decoded->body = (struct reader) { .at = entry->value, .left = entry->length };
	if (entry->type != PAXOS_ENTRY_VALUE ||
	    !entry_read_head(&decoded->body, &machine_format, &decoded->head))
		return false;
	/* The first part begins with the value's length. */
	if (head->kind == ENTRY_PART)
		return head->part || read_u32(&decoded->body);
	rest = decoded->body;
	for (uint32_t i = 0; i < head->count && !rest.bad; i++)
		read_block(&rest, &size);
	return head->kind <= ENTRY_IMPORT && !rest.bad && !rest.left;
}

bool decode_has_time(const struct entry_head *head)
{
	return head->clock_ms >= 0;
}

static void print_prefix(const struct ipc_entry *entry, const struct entry_head *head)
{
	time_t seconds = head->clock_ms / 1000;
	char text[64] = "-";
	struct tm local;

	if (decode_has_time(head) && localtime_r(&seconds, &local))
		strftime(text, sizeof(text), TIME_FORMAT " %z", &local);
	if (!settings.brief)
		printf("%" PRIu64 "  %s  node %u  ", entry->slot, text, entry->origin);
}

void decode_print(const struct ipc_entry *entry, struct decoded decoded)
{
	const struct entry_head *head = &decoded.head;

	do {
		print_prefix(entry, head);
		if (head->kind == ENTRY_PART) {
			printf("(part %u of %u) ", head->part + 1, head->count);
			text_print_value(stdout, decoded.body.at, decoded.body.left);
		} else if (head->kind == ENTRY_IMPORT) {
			fputs("(import of a backup)", stdout);
		} else if (!head->count) {
			fputs("(no values)", stdout);
		} else {
			size_t size;
			const char *value = read_block(&decoded.body, &size);

			text_print_value(stdout, value, size);
		}
		putchar('\n');
	} while (head->kind == ENTRY_BATCH && decoded.body.left);
}

void decode_json(json_t *json, struct decoded decoded)
{
	json_t *values = json_array();

	while (decoded.head.kind == ENTRY_BATCH && decoded.body.left) {
		json_t *one = json_object();
		size_t size;
		const char *value = read_block(&decoded.body, &size);

		text_json_value(one, value, size);
		json_array_append_new(values, one);
	}
	json_object_set_new(json, "time_ms", json_integer(decoded.head.clock_ms));
	json_object_set_new(json, "values", values);
}

bool decode_parse_time(struct value *value)
{
	static const char *const formats[] = { TIME_FORMAT, "%Y-%m-%d %H:%M", "%Y-%m-%d", NULL };
	struct tm zoned = { 0 };
	const char *rest = strptime(value->text, TIME_FORMAT " %z", &zoned);
	long offset = zoned.tm_gmtoff;

	/* This is the form that is printed. */
	if (rest && !*rest && timegm(&zoned) > offset) {
		*(int64_t *)value->field = (timegm(&zoned) - offset) * 1000;
		return true;
	}
	for (const char *const *format = formats; *format; format++) {
		struct tm local = { .tm_isdst = -1 };
		const char *end = strptime(value->text, *format, &local);
		int day = local.tm_mday;
		int64_t seconds = end && !*end ? mktime(&local) : 0;

		/* mktime() moves February 30 into March. */
		if (seconds > 0 && local.tm_mday == day) {
			*(int64_t *)value->field = seconds * 1000;
			return true;
		}
	}
	return value_expects(value, "a local time such as '2025-03-14 09:30'");
}
