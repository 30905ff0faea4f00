// SPDX-License-Identifier: GPL-2.0
/* The output of learn for seeded random entries, compared with jansson and with plain stdio. */
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#include "../paxosctl/log/printer.c"
#include "tap.h"

#define ROUNDS 4000
#define LOG_ID "6f1c2a9e-4b7d-4e53-9a08-d3c5e17b42f6"

typedef void (*print_fn)(struct printer *printer, const struct ipc_entry *entry);

static uint64_t seed = 1;

static uint64_t draw(uint64_t below)
{
	seed = seed * 6364136223846793005ull + 1442695040888963407ull;
	return (seed >> 33) % below;
}

/* Stores one character of up to four bytes.  Those that need an escape are frequent. */
static size_t draw_character(char *to)
{
	static const wchar_t edges[] = {
		0, '"', '\\', '/', '\n', 0x1f, ' ', 0x7e, 0x7f, 0x80, 0x9f, 0xa0, 0x7ff, 0x800,
		0x2028, 0xd7ff, 0xe000, 0xffff, 0x10000, 0x10ffff,
	};
	static const uint32_t limits[] = { 0x80, 0x80, 0x100, 0xd800, 0x110000 };
	wchar_t code = draw(4) ? (wchar_t)draw(limits[draw(5)]) :
				 edges[draw(sizeof(edges) / sizeof(edges[0]))];

	return wcrtomb(to, code >= 0xd800 && code < 0xe000 ? '?' : code, NULL);
}

/* Returns the length of a value that is valid UTF-8, or has one random byte, or is cut short. */
static size_t draw_value(char value[PAXOS_VALUE_MAX])
{
	static const char *const starts[] = {
		"base64:", "(no-op)", "(configuration)", "(lost in a salvage)", "base64",
	};
	size_t goal = 1 + draw(draw(100) ? 1 + draw(300) : PAXOS_VALUE_MAX - 4);
	size_t length = draw(10) ? 0 : stpcpy(value, starts[draw(5)]) - value;

	for (size_t ascii = draw(2) ? 0 : draw(goal); length < ascii; length++)
		value[length] = draw(0x80);
	while (length < goal)
		length += draw_character(value + length);
	if (!draw(4))
		value[draw(length)] = draw(256);
	return draw(8) ? length : goal;
}

static void print_by_jansson(struct printer *printer, const struct ipc_entry *entry)
{
	print_json_entry(printer, entry, NULL);
}

/* The brief text of a value.  jansson validates it, and the C library decodes it. */
static void print_by_character(struct printer *printer, const struct ipc_entry *entry)
{
	const char *at = entry->value, *end = at + entry->length;
	json_t *valid = json_stringn(at, entry->length);
	char *copy = valid ? strndup(at, entry->length) : text_base64(at, entry->length);
	bool special = !strncmp(copy, "base64:", 7) || !strncmp(copy, "(no-op)", 7) ||
		       !strncmp(copy, "(configuration)", 15) ||
		       !strncmp(copy, "(lost in a salvage)", 19);
	wchar_t code;

	(void)printer;
	if (!valid)
		printf("base64:%s", copy);
	for (size_t step; valid && at < end; at += step, special = false) {
		step = mbrtowc(&code, at, end - at, NULL) ?: 1;
		if (code == '\\' || code == '\n' || code == '\r')
			printf("\\%c", code == '\n' ? 'n' : code == '\r' ? 'r' : '\\');
		else if (code < 0x20 || code == 0x7f || special)
			printf("\\x%02x", (unsigned int)code);
		else if (code >= 0x80 && code < 0xa0)
			printf("\\u%04x", (unsigned int)code);
		else
			fwrite(at, 1, step, stdout);
	}
	putchar('\n');
	json_decref(valid);
	free(copy);
}

static char *capture(print_fn print, struct printer *printer, const struct ipc_entry *entry,
		     size_t *size)
{
	FILE *terminal = stdout;
	char *printed;

	stdout = open_memstream(&printed, size);
	print(printer, entry);
	fclose(stdout);
	stdout = terminal;
	return printed;
}

static bool prints_like(print_fn reference, const void *value, size_t length)
{
	struct printer printer = { .log_id = LOG_ID };
	struct ipc_entry entry = {
		.type = PAXOS_ENTRY_VALUE, .value = value, .length = length,
	};
	size_t size, expected_size;
	char *printed, *expected;
	bool same;

	entry.slot = (uint64_t)INT64_MAX >> draw(63);
	entry.ballot = seed >> draw(64);
	entry.origin = draw(65536);
	if (!draw(4))
		printer.log_id[0] = '\0';
	printed = capture(printer_add, &printer, &entry, &size);
	expected = capture(reference, &printer, &entry, &expected_size);
	same = size == expected_size && !memcmp(printed, expected, size);
	if (!same)
		printf("# printed  %.200s\n# expected %.200s\n", printed, expected);
	free(printed);
	free(expected);
	return same;
}

static bool short_values_print_like(print_fn reference)
{
	for (unsigned int pair = 0; pair < 65536; pair++) {
		uint8_t value[] = { pair, pair >> 8 };

		if (!prints_like(reference, value, 2) || !prints_like(reference, value, 1))
			return false;
	}
	return true;
}

/* Sequences of three and four bytes at the limits of each kind of byte. */
static bool long_sequences_print_like(print_fn reference)
{
	static const uint8_t limits[] = { 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0 };

	for (unsigned int i = 0; i < 32 * 8 * 8 * 8; i++) {
		uint8_t value[] = {
			0xe0 + i / 512, limits[i / 64 % 8], limits[i / 8 % 8], limits[i % 8],
		};

		if (!prints_like(reference, value, 4) || !prints_like(reference, value, 3))
			return false;
	}
	return true;
}

static bool random_values_print_like(print_fn reference)
{
	static char value[PAXOS_VALUE_MAX];

	for (int round = 0; round < ROUNDS; round++)
		if (!prints_like(reference, value, draw_value(value)))
			return false;
	return true;
}

static bool json_ends_with(uint8_t type, uint16_t origin, uint64_t ballot, const char *end)
{
	struct ipc_entry entry = {
		.slot = 3, .type = type, .origin = origin, .ballot = ballot,
		.value = "v", .length = 1,
	};
	size_t size;
	char *printed = capture(printer_add, &(struct printer) { 0 }, &entry, &size);
	bool same = size > strlen(end) && !strcmp(printed + size - strlen(end), end);

	free(printed);
	return same;
}

static void test_lost_slots(void)
{
	const uint16_t origin = PAXOS_LOST_ORIGIN;
	const uint64_t ballot = PAXOS_LOST_BALLOT;

	tap_ok(json_ends_with(PAXOS_ENTRY_NOOP, origin, ballot, "\"noop\",\"lost\":true}\n"),
	       "JSON marks a slot that a salvage lost");
	tap_ok(json_ends_with(PAXOS_ENTRY_NOOP, 1, ballot, "\"noop\"}\n") &&
	       json_ends_with(PAXOS_ENTRY_NOOP, origin, 1 << 16 | origin, "\"noop\"}\n") &&
	       json_ends_with(PAXOS_ENTRY_CONFIG, origin, ballot, "\"config\"}\n") &&
	       json_ends_with(PAXOS_ENTRY_VALUE, origin, ballot, "\"v\"}\n"),
	       "other slots have no such field");
}

int main(void)
{
	if (!setlocale(LC_CTYPE, "C.UTF-8")) {
		puts("Bail out! no locale C.UTF-8");
		return 1;
	}
	settings = (struct settings) { .brief = true };
	tap_ok(short_values_print_like(print_by_character), "text: all values of 1 and 2 bytes");
	tap_ok(long_sequences_print_like(print_by_character), "text: the limits of UTF-8");
	tap_ok(random_values_print_like(print_by_character), "text: random values");
	settings = (struct settings) { .json = true };
	tap_ok(short_values_print_like(print_by_jansson), "JSON: all values of 1 and 2 bytes");
	tap_ok(random_values_print_like(print_by_jansson), "JSON: random values");
	test_lost_slots();
	settings.pretty = true;
	tap_ok(prints_like(print_by_jansson, "hello", 5), "JSON: --pretty still indents a value");
	return tap_done();
}
