// SPDX-License-Identifier: GPL-2.0
/*
 * How values, ballots, UUIDs and the kernel's enumerations are written.
 *
 * A value is any bytes.  UTF-8 is shown as it is, all else as base64.  For
 * people, control characters are escaped, since a value comes from elsewhere
 * and must not be able to drive the terminal; JSON and --raw lose nothing.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <uuid/uuid.h>

#include <linux/paxos.h>

#include "text.h"

#define ESCAPE_MAX 6	/* the length of \u001f */
#define HEX_LOWER "0123456789abcdef"
#define HEX_UPPER "0123456789ABCDEF"

/* Appends the six bits of @byte to *@code, if it is a continuation byte. */
static bool utf8_continue(uint8_t byte, uint32_t *code)
{
	*code = *code << 6 | (byte & 0x3f);
	return (byte & 0xc0) == 0x80;
}

/* Length of the UTF-8 sequence at @byte, its code point in *@code; 0: not UTF-8. */
static inline size_t utf8_next(const uint8_t *byte, size_t left, uint32_t *code)
{
	*code = byte[0];
	if (byte[0] < 0x80)
		return 1;
	if (byte[0] < 0xc2 || left < 2 || !utf8_continue(byte[1], code))
		return 0;
	if (byte[0] < 0xe0) {
		*code &= 0x7ff;
		return 2;
	}
	if (left < 3 || !utf8_continue(byte[2], code))
		return 0;
	if (byte[0] < 0xf0) {
		*code &= 0xffff;
		return *code >= 0x800 && (*code < 0xd800 || *code > 0xdfff) ? 3 : 0;
	}
	if (left < 4 || !utf8_continue(byte[3], code))
		return 0;
	*code &= 0x3fffff;
	return *code >= 0x10000 && *code <= 0x10ffff ? 4 : 0;
}

static bool are_8_ascii(const uint8_t *byte)
{
	uint64_t word;

	memcpy(&word, byte, sizeof(word));
	return !(word & 0x8080808080808080ull);
}

bool text_is_utf8(const void *bytes, size_t length)
{
	const uint8_t *byte = bytes, *end = byte + length;
	uint32_t code;

	while (end - byte >= 8 && are_8_ascii(byte))
		byte += 8;
	while (byte < end) {
		size_t step = utf8_next(byte, end - byte, &code);

		if (!step)
			return false;
		byte += step;
	}
	return true;
}

char *text_base64(const void *bytes, size_t length)
{
	static const char digit[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	char *text = malloc((length + 2) / 3 * 4 + 1), *out = text;
	const uint8_t *byte = bytes;

	if (!text)
		abort();
	for (; length >= 3; byte += 3, length -= 3) {
		*out++ = digit[byte[0] >> 2];
		*out++ = digit[(byte[0] & 3) << 4 | byte[1] >> 4];
		*out++ = digit[(byte[1] & 15) << 2 | byte[2] >> 6];
		*out++ = digit[byte[2] & 63];
	}
	if (length) {
		unsigned int second = length == 2 ? byte[1] : 0;

		*out++ = digit[byte[0] >> 2];
		*out++ = digit[(byte[0] & 3) << 4 | second >> 4];
		*out++ = length == 2 ? digit[(second & 15) << 2] : '=';
		*out++ = '=';
	}
	*out = '\0';
	return text;
}

static bool is_control(uint32_t code)
{
	return code < 0x20 || (code >= 0x7f && code < 0xa0);
}

/*
 * Text is escaped in memory, and then printed at once.  A call of stdio for each character would
 * cost several times as much as reading the value from the log.
 */
static char *escape_buffer(size_t length)
{
	char *buffer = malloc(ESCAPE_MAX * length + 1);

	if (!buffer)
		abort();
	return buffer;
}

static void print_and_free(FILE *file, char *buffer, const char *end)
{
	fwrite(buffer, 1, end - buffer, file);
	free(buffer);
}

/* Stores @prefix, and then @byte in two of the 16 @digits.  Returns the end. */
static inline char *put_hex(char *out, const char *prefix, uint8_t byte, const char *digits)
{
	out = mempcpy(out, prefix, strlen(prefix));
	*out++ = digits[byte >> 4];
	*out++ = digits[byte & 15];
	return out;
}

static inline char *put_control(char *out, uint8_t code)
{
	if (code == '\n' || code == '\r')
		return mempcpy(out, code == '\n' ? "\\n" : "\\r", 2);
	return code < 0x80 ? put_hex(out, "\\x", code, HEX_LOWER) :
			     put_hex(out, "\\u00", code, HEX_LOWER);
}

bool text_has_control(const char *text)
{
	const uint8_t *byte = (const uint8_t *)text;
	size_t left = strlen(text), step;
	uint32_t code;

	for (; left; byte += step, left -= step) {
		step = utf8_next(byte, left, &code);
		if (is_control(step ? code : *byte))
			return true;
		step = step ?: 1;
	}
	return false;
}

char *text_escape(const char *text)
{
	const uint8_t *byte = (const uint8_t *)text;
	size_t left = strlen(text), step;
	char *escaped = malloc(ESCAPE_MAX * left + 1), *out = escaped;
	uint32_t code;

	if (!escaped)
		return NULL;
	for (; left; byte += step, left -= step) {
		step = utf8_next(byte, left, &code);
		if (!step)
			out = put_hex(out, "\\x", *byte, HEX_LOWER);
		else if (is_control(code))
			out = put_control(out, code);
		else
			out = mempcpy(out, byte, step);
		step = step ?: 1;
	}
	*out = '\0';
	return escaped;
}

const char *text_shell(const char *path, char text[SHELL_TEXT_MAX])
{
	static const char plain[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789%+,-./:=@_";
	bool hex = text_has_control(path) || !text_is_utf8(path, strlen(path));
	char *out;

	if (!path[strspn(path, plain)])
		return path;
	out = stpcpy(text, hex ? "$'" : "'");
	for (; *path && out + 6 <= text + SHELL_TEXT_MAX; path++) {
		if (hex && !strchr(plain, *path))
			out += sprintf(out, "\\x%02x", (unsigned char)*path);
		else if (*path == '\'')
			out = stpcpy(out, "'\\''");
		else
			*out++ = *path;
	}
	/* A path that does not fit keeps its quote open, so that it cannot name another file. */
	stpcpy(out, *path ? "" : "'");
	return text;
}

/* Could this text be mistaken for a binary value, or for a slot that has no value? */
static bool looks_special(const void *bytes, size_t length)
{
	static const char *const prefixes[] = {
		"base64:", "(no-op)", "(configuration)", "(lost in a salvage)",
	};

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		if (length >= strlen(prefixes[i]) &&
		    !memcmp(bytes, prefixes[i], strlen(prefixes[i])))
			return true;
	return false;
}

void text_print_value(FILE *file, const void *bytes, size_t length)
{
	/* The bytes that may begin an escape.  0xc2 begins the characters U+0080 to U+00BF. */
	static const bool examine[256] = { [0 ... 0x1f] = 1, ['\\'] = 1, [0x7f] = 1, [0xc2] = 1 };
	const uint8_t *byte = bytes, *end = byte + length;
	char *buffer, *out;

	if (!text_is_utf8(bytes, length)) {
		char *base64 = text_base64(bytes, length);

		fprintf(file, "base64:%s", base64);
		free(base64);
		return;
	}
	buffer = escape_buffer(length);
	out = looks_special(bytes, length) ? put_hex(buffer, "\\x", *byte++, HEX_LOWER) : buffer;
	for (; byte < end; byte++) {
		if (!examine[*byte] || (*byte == 0xc2 && !is_control(byte[1])))
			*out++ = *byte;
		else if (*byte == '\\')
			out = mempcpy(out, "\\\\", 2);
		else
			out = put_control(out, *byte == 0xc2 ? *++byte : *byte);
	}
	print_and_free(file, buffer, out);
}

void text_json_value(json_t *object, const void *bytes, size_t length)
{
	char *base64;

	if (text_is_utf8(bytes, length)) {
		json_object_set_new(object, "value", json_stringn_nocheck(bytes, length));
		return;
	}
	base64 = text_base64(bytes, length);
	json_object_set_new(object, "value", json_string_nocheck(base64));
	json_object_set_new(object, "encoding", json_string("base64"));
	free(base64);
}

void text_print_json_value(FILE *file, const void *bytes, size_t length)
{
	/* The character that follows the backslash; 0: the byte needs no escape. */
	static const char escape[256] = {
		[0 ... 7] = 'u', ['\b'] = 'b', ['\t'] = 't', ['\n'] = 'n', ['\v'] = 'u',
		['\f'] = 'f', ['\r'] = 'r', [0x0e ... 0x1f] = 'u', ['"'] = '"', ['\\'] = '\\',
	};
	const uint8_t *byte = bytes, *end = byte + length;
	char *buffer, *out;

	if (!text_is_utf8(bytes, length)) {
		char *base64 = text_base64(bytes, length);

		fprintf(file, "\"value\":\"%s\",\"encoding\":\"base64\"", base64);
		free(base64);
		return;
	}
	buffer = escape_buffer(length);
	for (out = buffer; byte < end; byte++) {
		if (!escape[*byte])
			*out++ = *byte;
		else if (escape[*byte] == 'u')
			out = put_hex(out, "\\u00", *byte, HEX_UPPER);
		else
			out = mempcpy(out, (char []){ '\\', escape[*byte] }, 2);
	}
	*out++ = '"';
	fputs("\"value\":\"", file);
	print_and_free(file, buffer, out);
}

static char *put_decimal(char *out, uint64_t number)
{
	if (number >= 10)
		out = put_decimal(out, number / 10);
	*out = '0' + number % 10;
	return out + 1;
}

/* learn prints a ballot for each slot, so this avoids snprintf(). */
const char *text_ballot(uint64_t ballot, char text[BALLOT_TEXT_MAX])
{
	char *out = put_decimal(text, ballot >> 16);

	*out++ = '.';
	*put_decimal(out, ballot & 0xffff) = '\0';
	return text;
}

const char *text_key(uint32_t id, char text[KEY_TEXT_MAX])
{
	snprintf(text, KEY_TEXT_MAX, id ? "%08" PRIx32 : "none", id);
	return text;
}

const char *text_uuid(const uint8_t uuid[16], char text[UUID_TEXT_MAX])
{
	uuid_unparse_lower(uuid, text);
	return text;
}

const char *text_role(unsigned int role)
{
	switch (role) {
	case PAXOS_ROLE_FOLLOWER:
		return "follower";
	case PAXOS_ROLE_CANDIDATE:
		return "candidate";
	case PAXOS_ROLE_LEADER:
		return "leader";
	case PAXOS_ROLE_LEARNER:
		return "learner";
	}
	return "unknown";
}

const char *text_version(uint32_t code, char text[VERSION_TEXT_MAX])
{
	snprintf(text, VERSION_TEXT_MAX, "%u.%u.%u", code >> 16, code >> 8 & 0xff, code & 0xff);
	return text;
}

const char *text_health(unsigned int health)
{
	switch (health) {
	case PAXOS_HEALTH_OK:
		return "ok";
	case PAXOS_HEALTH_CATCH_UP:
		return "catch-up";
	case PAXOS_HEALTH_UNREACHABLE:
		return "unreachable";
	case PAXOS_HEALTH_REFUSED:
		return "refused";
	case PAXOS_HEALTH_FORGOTTEN:
		return "forgotten";
	}
	return "unknown";
}

const char *text_mode(unsigned int mode)
{
	return mode == PAXOS_MODE_BASIC ? "basic" : "multi";
}

const char *text_kernel(unsigned int kernel)
{
	return !kernel ? NULL : kernel == PAXOS_KERNEL_MACHINE ? "machine" : "exclusive";
}

const char *text_learn(unsigned int learn)
{
	return learn == PAXOS_LEARN_BROADCAST ? "broadcast" : "leader";
}

const char *text_room(unsigned int room)
{
	switch (room) {
	case PAXOS_ROOM_OK:
		return "ok";
	case PAXOS_ROOM_FULL:
		return "full";
	case PAXOS_ROOM_LOW:
		return "low";
	}
	return "unknown";
}

const char *text_stray(unsigned int kind)
{
	switch (kind) {
	case PAXOS_STRAY_CLUSTER:
		return "cluster";
	case PAXOS_STRAY_NODE:
		return "node";
	case PAXOS_STRAY_REFUSED:
		return "refused";
	case PAXOS_STRAY_MALFORMED:
		return "malformed";
	case PAXOS_STRAY_MOVED:
		return "moved";
	case PAXOS_STRAY_UNSENT:
		return "unsent";
	case PAXOS_STRAY_BROKEN:
		return "broken";
	case PAXOS_STRAY_NO_KEY:
		return "no-key";
	}
	return "unknown";
}

const char *text_age(uint64_t ms, char text[AGE_TEXT_MAX])
{
	uint64_t seconds = ms / 1000;

	if (seconds < 10)
		snprintf(text, AGE_TEXT_MAX, "%u.%u s", (unsigned int)seconds,
			 (unsigned int)(ms % 1000 / 100));
	else if (seconds < 180)
		snprintf(text, AGE_TEXT_MAX, "%" PRIu64 " s", seconds);
	else if (seconds < 3 * 3600)
		snprintf(text, AGE_TEXT_MAX, "%" PRIu64 " min", seconds / 60);
	else if (seconds < 3 * 86400)
		snprintf(text, AGE_TEXT_MAX, "%" PRIu64 " h", seconds / 3600);
	else
		snprintf(text, AGE_TEXT_MAX, "%" PRIu64 " d", seconds / 86400);
	return text;
}
