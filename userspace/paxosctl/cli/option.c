// SPDX-License-Identifier: GPL-2.0
/* Parses the value of an option or a setting into the member that its row names. */
#include <ctype.h>
#include <grp.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "args.h"

/* In binary floating point, 2.01 * 1000 is slightly less than 2010. */
#define ROUNDING_ERROR_MS 0.000000002

bool value_parse(struct value *value, const struct option_row *row, const char *text, void *base)
{
	*value = (struct value) {
		row, text ?: row->implied ?: "yes", base, .field = (char *)base + row->offset,
	};
	return !row->parse || row->parse(value);
}

bool value_refuse(struct value *value, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	vsnprintf(value->problem, sizeof(value->problem), format, list);
	va_end(list);
	return false;
}

bool value_expects(struct value *value, const char *format, ...)
{
	char wanted[128];
	va_list list;

	va_start(list, format);
	vsnprintf(wanted, sizeof(wanted), format, list);
	va_end(list);
	return value_refuse(value, "expects %s, not '%s'", wanted, value->text);
}

static bool store(struct value *value, uint64_t number)
{
	if (value->row->size == sizeof(uint8_t))
		*(uint8_t *)value->field = number;
	else if (value->row->size == sizeof(uint16_t))
		*(uint16_t *)value->field = number;
	else if (value->row->size == sizeof(uint32_t))
		*(uint32_t *)value->field = number;
	else
		*(uint64_t *)value->field = number;
	return true;
}

/* Returns the position of @word in "first|second|...", ignoring case, or -1. */
static int find_word(const char *words, const char *word)
{
	for (int i = 0; *words; i++) {
		size_t length = strcspn(words, "|");

		if (length == strlen(word) && !strncasecmp(words, word, length))
			return i;
		words += length + !!words[length];
	}
	return -1;
}

bool value_flag(struct value *value)
{
	int at = find_word("no|yes|false|true|off|on|0|1", value->text);

	return at < 0 ? value_expects(value, "yes or no") : store(value, at % 2);
}

bool value_text(struct value *value)
{
	*(const char **)value->field = value->text;
	return true;
}

bool value_choice(struct value *value)
{
	const char *words = value->row->placeholder, *last = strrchr(words, '|');
	int at = find_word(words, value->text);

	if (at < 0 && last != strchr(words, '|'))
		return value_expects(value, "one of %s", words);
	if (at < 0)
		return value_expects(value, "%.*s or %s", (int)(last - words), words, last + 1);
	return store(value, value->row->choices[at]);
}

bool value_number(struct value *value)
{
	uint64_t number, least = value->row->least, most = value->row->most;

	if (parse_u64(value->text, least, most, &number))
		return store(value, number);
	if (least == 1 && most >= INT64_MAX)
		return value_expects(value, "a positive number");
	return value_expects(value, "a number from %" PRIu64 " to %" PRIu64, least, most);
}

bool value_size(struct value *value)
{
	uint64_t bytes;

	if (!parse_size(value->text, &bytes))
		return value_expects(value, "a size such as 512M, 1.5G or 2GiB, in powers of 1024");
	if (bytes < value->row->least)
		return value_expects(value, "%" PRIu64 "M or more", value->row->least >> 20);
	return store(value, bytes);
}

/* Returns milliseconds, or -1.  A number without a unit is a multiple of @bare_ms. */
static double parse_duration(const char *text, int bare_ms)
{
	const int unit_ms[] = { bare_ms, 1, 1000, 60000, 60000, 3600000, 86400000 };
	char *end;
	double number = strtod(text, &end);
	int unit = find_word("|ms|s|m|min|h|d", end + strspn(end, " \t"));

	if ((!isdigit((unsigned char)*text) && *text != '.') || end == text || unit < 0)
		return -1;
	return number * unit_ms[unit];
}

bool value_time(struct value *value)
{
	const struct option_row *row = value->row;
	bool in_ms = !strcmp(row->placeholder, "MS");
	double bare_ms = in_ms ? 1 : 1000, slack = in_ms ? ROUNDING_ERROR_MS : 0;
	double ms = parse_duration(value->text, bare_ms);

	if (ms >= row->least - slack && ms <= row->most + slack) {
		uint64_t whole = ms + 0.5;

		/* Seconds are rounded, but 1.5 milliseconds was probably meant as seconds. */
		if (!in_ms || (ms >= whole - slack && ms <= whole + slack))
			return store(value, whole);
	}
	return value_expects(value, "a time of %.10g to %.10g %s, such as 500ms or 1.5s",
			     row->least / bare_ms, row->most / bare_ms,
			     in_ms ? "whole milliseconds" : "seconds");
}

/* A name takes precedence over a number, as in chgrp(1). */
bool value_gid(struct value *value)
{
	const struct group *group = getgrnam(value->text);
	uint64_t number;

	if (!group && !parse_u64(value->text, 0, UINT32_MAX - 1, &number))
		return value_expects(value, "a Unix group name or id that exists on this host");
	return store(value, group ? group->gr_gid : number);
}
