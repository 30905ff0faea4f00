// SPDX-License-Identifier: GPL-2.0
/* Finds the elements of an RDB file without decoding their values. */
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "parser.h"

#define CRC_POLYNOMIAL 0x95ac9329ac4bc9b5	/* CRC-64 by Jones, reflected */
#define TYPE_LAST_SHARED 21	/* Valkey gives later numbers other meanings */
#define TYPE_PATH_HASH 23

/* Every field of a module's data has a type tag. */
enum { TAG_END, TAG_SIGNED, TAG_UNSIGNED, TAG_FLOAT, TAG_DOUBLE, TAG_STRING };
enum { SCORE_NAN = 253 };
enum { ELEMENT_STRING, ELEMENT_INTEGER, ELEMENT_DOUBLE, ELEMENT_SHORT_STRING };

/*
 * What follows each type or opcode: s is a string, n a length, d a score in text, m the fields of a
 * module, a an array, a digit that many bytes, and parentheses a count and that many repetitions.
 */
static const char *const layouts[256] = {
	[0] = "ss", [1] = "s(s)", [2] = "s(s)", [3] = "s(sd)", [4] = "s(ss)", [5] = "s(s8)",
	[7] = "snm", [9 ... 13] = "ss", [14] = "s(s)", [16 ... 17] = "ss", [18] = "s(ns)",
	[20] = "ss",
	/* Streams, with their groups, pending entries and consumers. */
	[15] = "s(ss)nnn(snn(888n)(s8(88)))",
	[19] = "s(ss)nnnnnnnn(snnn(888n)(s8(88)))",
	[21] = "s(ss)nnnnnnnn(snnn(888n)(s88(88)))",
	/* Hashes with field expiry. */
	[24] = "s8(nss)", [25] = "s8s",
	/* Streams with idempotent producers, and then also with released entries. */
	[26] = "s(ss)nnnnnnnn(snnn(888n)(s88(88)))nn(s(snn))nn",
	[27] = "s(ss)nnnnnnnn(snnn(888n)(s88(88))(88))nn(s(snn))nn",
	[28] = "sa",
	/* Valkey's path hashes, and compressed bitmaps. */
	[TYPE_PATH_HASH] = "s(s(ss))", [33] = "sns",
	[244] = "nnn", [245] = "s", [247] = "nm", [248] = "n", [249] = "1", [250] = "ss",
	[251] = "nn", [252] = "8", [253] = "4", [254] = "n",
};

static uint64_t crc_table[256];

void parser_open(struct parser *in, int fd, uint64_t at)
{
	struct stat status;

	*in = (struct parser){ .fd = fd, .at = at };
	in->size = fstat(fd, &status) ? 0 : status.st_size;
	in->bad = at > in->size;
}

static bool fill(struct parser *in)
{
	ssize_t count = pread(in->fd, in->buffer, sizeof(in->buffer), in->at);

	if (count <= 0) {
		in->bad = true;
		return false;
	}
	in->start = in->at;
	in->end = in->at + count;
	return true;
}

static uint8_t get_byte(struct parser *in)
{
	return in->at < in->end || fill(in) ? in->buffer[in->at++ - in->start] : 0;
}

const uint8_t *parser_chunk(struct parser *in, uint64_t *size)
{
	uint64_t from = in->at;

	if (from >= in->end && !fill(in)) {
		*size = 0;
		return in->buffer;
	}
	if (*size > in->end - from)
		*size = in->end - from;
	in->at += *size;
	return in->buffer + (from - in->start);
}

uint64_t parser_number(struct parser *in, unsigned int bytes)
{
	uint64_t value = 0;

	while (bytes--)
		value = value << 8 | get_byte(in);
	return value;
}

static void skip(struct parser *in, uint64_t bytes)
{
	in->bad |= bytes > in->size - in->at;
	if (!in->bad)
		in->at += bytes;
}

uint64_t parser_length_after(struct parser *in, uint8_t first)
{
	if (first < RDB_LENGTH_14)
		return first;
	if (first < RDB_LENGTH_32)
		return (first - RDB_LENGTH_14) << 8 | get_byte(in);
	in->bad |= first > RDB_LENGTH_64;
	return parser_number(in, first == RDB_LENGTH_32 ? 4 : 8);
}

uint64_t parser_length(struct parser *in)
{
	return parser_length_after(in, get_byte(in));
}

void parser_string(struct parser *in, struct rdb_field *field)
{
	uint8_t first = get_byte(in);

	memset(field, 0, sizeof(*field));
	if (first <= RDB_SHORT_BYTES) {
		for (field->size = 0; field->size < first; field->size++)
			field->text[field->size] = get_byte(in);
	} else if (first == RDB_STRING_LZF) {
		uint64_t compressed = parser_length(in);

		parser_length(in);
		skip(in, compressed);
	} else if (first >= RDB_STRING_INT8 && first < RDB_STRING_LZF) {
		skip(in, 1 << (first - RDB_STRING_INT8));
	} else {
		skip(in, parser_length_after(in, first));
	}
}

/* False at the end of the record. */
bool parser_field(struct parser *in, struct rdb_field *field)
{
	uint64_t tag = parser_length(in);

	memset(field, 0, sizeof(*field));
	if (tag == TAG_SIGNED || tag == TAG_UNSIGNED)
		field->number = parser_length(in);
	else if (tag == TAG_FLOAT || tag == TAG_DOUBLE)
		skip(in, tag == TAG_FLOAT ? 4 : 8);
	else if (tag == TAG_STRING)
		parser_string(in, field);
	else if (tag != TAG_END)
		in->bad = true;
	return tag != TAG_END && !in->bad;
}

/* A count, an optional insertion cursor, and elements that each have an index and a type tag. */
static void skip_array(struct parser *in)
{
	uint64_t count = parser_length(in), tag;

	if (parser_length(in))
		parser_length(in);
	for (; count && !in->bad; count--) {
		parser_length(in);
		tag = parser_length(in);
		in->bad |= tag > ELEMENT_SHORT_STRING;
		parser_skip_layout(in, tag == ELEMENT_INTEGER || tag == ELEMENT_DOUBLE ? "8" : "s");
	}
}

/* Skips one item of a layout, unless @dry, and returns the next. */
static const char *skip_item(struct parser *in, const char *item, bool dry)
{
	struct rdb_field ignored;

	if (*item == '(') {
		uint64_t count = dry ? 0 : parser_length(in);
		const char *next;

		do {
			for (next = item + 1; *next != ')';)
				next = skip_item(in, next, !count);
		} while (count && --count && !in->bad);
		return next + 1;
	}
	if (dry)
		return item + 1;
	if (*item == 's') {
		parser_string(in, &ignored);
	} else if (*item == 'n') {
		parser_length(in);
	} else if (*item == 'm') {
		while (parser_field(in, &ignored))
			;
	} else if (*item == 'a') {
		skip_array(in);
	} else if (*item == 'd') {
		uint8_t length = get_byte(in);

		skip(in, length < SCORE_NAN ? length : 0);
	} else {
		skip(in, *item - '0');
	}
	return item + 1;
}

void parser_skip_layout(struct parser *in, const char *layout)
{
	while (*layout)
		layout = skip_item(in, layout, false);
}

bool parser_knows(uint8_t type, bool valkey)
{
	return layouts[type] && (type <= TYPE_LAST_SHARED || type >= RDB_OPCODE_FIRST ||
				 valkey == (type == TYPE_PATH_HASH));
}

bool parser_skip_element(struct parser *in, uint8_t type, bool valkey)
{
	if (!parser_knows(type, valkey))
		return false;
	parser_skip_layout(in, layouts[type]);
	return true;
}

static void make_crc_table(void)
{
	for (unsigned int i = 0; i < 256; i++) {
		uint64_t value = i;

		for (int bit = 0; bit < 8; bit++)
			value = value >> 1 ^ (value & 1 ? CRC_POLYNOMIAL : 0);
		crc_table[i] = value;
	}
}

uint64_t parser_checksum(uint64_t sum, const uint8_t *data, size_t size)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, make_crc_table);
	for (size_t i = 0; i < size; i++)
		sum = crc_table[(uint8_t)sum ^ data[i]] ^ sum >> 8;
	return sum;
}

/* Redis writes a checksum of 0 if the option rdbchecksum is off. */
bool parser_checksum_is(struct parser *in, uint64_t sum)
{
	uint64_t stored = __builtin_bswap64(parser_number(in, RDB_CHECKSUM_BYTES));

	return !in->bad && (!stored || stored == sum);
}
