// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the structure of an RDB file without loading it.
 *
 * Redis loads only its configured file, discards its data first, and exits if it then fails.  A
 * peer's snapshot must be checked before it replaces either, so it is parsed here.  Every field of
 * a module's data has a type tag, and Redis does not compress strings of up to 20 bytes.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "rdb.h"
#include "snapshot.h"

#define FORMAT_BITS 10		/* of a module type id */
#define CHECKSUM_BYTES 8
#define CHECKSUM_SINCE 5	/* RDB version */
#define CRC_POLYNOMIAL 0x95ac9329ac4bc9b5	/* CRC-64 by Jones, reflected */
#define TYPE_LAST_SHARED 21	/* Valkey gives later numbers other meanings */

enum { OPCODE_FIRST = 244, OPCODE_MODULE_AUX = 247, OPCODE_AUX = 250, OPCODE_SELECT = 254 };
enum { TYPE_MODULE = 7 };
enum { TAG_END, TAG_SIGNED, TAG_UNSIGNED, TAG_FLOAT, TAG_DOUBLE, TAG_STRING };
enum { LENGTH_14 = 0x40, LENGTH_32 = 0x80, LENGTH_64 = 0x81 };
enum { STRING_INT8 = 0xc0, STRING_LZF = 0xc3 };
enum { SCORE_NAN = 253 };

/* Positions of fields, from the start and from the end of the record: see snapshot.c. */
enum { AT_WHEN, AT_CLUSTER, AT_SLOT, AT_CLOCK, HEAD_FIELDS };
enum { AT_ID_NAME, AT_ID, AT_SAVE_TIME, AT_DEADLINES, TAIL_FIELDS };

/*
 * What follows each type or opcode: s is a string, n a length, d a score in text, a digit that many
 * bytes, and parentheses a count and that many repetitions.
 */
static const char *const layouts[256] = {
	[0] = "ss", [1] = "s(s)", [2] = "s(s)", [3] = "s(sd)", [4] = "s(ss)", [5] = "s(s8)",
	[9 ... 13] = "ss", [14] = "s(s)", [16 ... 17] = "ss", [18] = "s(ns)", [20] = "ss",
	/* Streams, with their groups, pending entries and consumers. */
	[15] = "s(ss)nnn(snn(888n)(s8(88)))",
	[19] = "s(ss)nnnnnnnn(snnn(888n)(s8(88)))",
	[21] = "s(ss)nnnnnnnn(snnn(888n)(s88(88)))",
	/* Hashes with field expiry. */
	[24] = "s8(nss)", [25] = "s8s",
	[244] = "nnn", [245] = "s", [248] = "n", [249] = "1", [250] = "ss", [251] = "nn",
	[252] = "8", [253] = "4",
};

static const char type_digits[] =
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

struct input {
	int fd;
	bool bad;
	uint64_t size;
	uint64_t at;
	uint64_t start, end;	/* of the bytes in @buffer */
	uint8_t buffer[32 << 10];
};

struct field {
	uint64_t number;
	size_t size;		/* of @text; 0 if the string was skipped */
	char text[SOURCE_ID_BYTES + 1];
};

static void input_open(struct input *in, int fd, uint64_t at)
{
	struct stat status;

	*in = (struct input){ .fd = fd, .at = at };
	in->size = fstat(fd, &status) ? 0 : status.st_size;
	in->bad = at > in->size;
}

static uint8_t get_byte(struct input *in)
{
	if (in->at >= in->end) {
		ssize_t count = pread(in->fd, in->buffer, sizeof(in->buffer), in->at);

		if (count <= 0) {
			in->bad = true;
			return 0;
		}
		in->start = in->at;
		in->end = in->at + count;
	}
	return in->buffer[in->at++ - in->start];
}

static uint64_t get(struct input *in, unsigned int bytes)
{
	uint64_t value = 0;

	while (bytes--)
		value = value << 8 | get_byte(in);
	return value;
}

static void skip(struct input *in, uint64_t bytes)
{
	in->bad |= bytes > in->size - in->at;
	if (!in->bad)
		in->at += bytes;
}

static uint64_t finish_length(struct input *in, uint8_t first)
{
	if (first < LENGTH_14)
		return first;
	if (first < LENGTH_32)
		return (first - LENGTH_14) << 8 | get(in, 1);
	in->bad |= first > LENGTH_64;
	return get(in, first == LENGTH_32 ? 4 : 8);
}

static uint64_t get_length(struct input *in)
{
	return finish_length(in, get(in, 1));
}

static void get_string(struct input *in, struct field *field)
{
	uint8_t first = get(in, 1);

	if (first <= SOURCE_ID_BYTES) {
		for (field->size = 0; field->size < first; field->size++)
			field->text[field->size] = get_byte(in);
	} else if (first == STRING_LZF) {
		uint64_t compressed = get_length(in);

		get_length(in);
		skip(in, compressed);
	} else if (first >= STRING_INT8 && first < STRING_LZF) {
		skip(in, 1 << (first - STRING_INT8));
	} else {
		skip(in, finish_length(in, first));
	}
}

/* False at the end of the record. */
static bool get_field(struct input *in, struct field *field)
{
	uint64_t tag = get_length(in);

	memset(field, 0, sizeof(*field));
	if (tag == TAG_SIGNED || tag == TAG_UNSIGNED)
		field->number = get_length(in);
	else if (tag == TAG_FLOAT || tag == TAG_DOUBLE)
		skip(in, tag == TAG_FLOAT ? 4 : 8);
	else if (tag == TAG_STRING)
		get_string(in, field);
	else if (tag != TAG_END)
		in->bad = true;
	return tag != TAG_END && !in->bad;
}

/* Skips one item of a layout, unless @dry, and returns the next. */
static const char *skip_item(struct input *in, const char *item, bool dry)
{
	struct field ignored;

	if (*item == '(') {
		uint64_t count = dry ? 0 : get_length(in);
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
		get_string(in, &ignored);
	} else if (*item == 'n') {
		get_length(in);
	} else if (*item == 'd') {
		uint8_t length = get_byte(in);

		skip(in, length < SCORE_NAN ? length : 0);
	} else {
		skip(in, *item - '0');
	}
	return item + 1;
}

static void skip_layout(struct input *in, const char *layout)
{
	while (*layout)
		layout = skip_item(in, layout, false);
}

static uint64_t our_type_id(void)
{
	uint64_t id = 0;

	for (const char *at = SNAPSHOT_TYPE; *at; at++)
		id = id << 6 | (strchr(type_digits, *at) - type_digits);
	return id << FORMAT_BITS | SNAPSHOT_FORMAT;
}

static void read_record(struct input *in, struct rdb *rdb)
{
	struct field head[HEAD_FIELDS], tail[TAIL_FIELDS + 1] = { 0 };
	struct field *next = &tail[TAIL_FIELDS];
	struct source *source = &rdb->source;

	for (int i = 0; i < HEAD_FIELDS; i++) {
		if (!get_field(in, &head[i]))
			return;
	}
	while (get_field(in, next)) {
		if (!strcmp(next[-1].text, RDB_MODULES_NAME) && next->size == RDB_MODULES_BYTES) {
			rdb->has_modules = true;
			memcpy(rdb->modules, next->text, RDB_MODULES_BYTES);
		}
		memmove(tail, tail + 1, TAIL_FIELDS * sizeof(*tail));
	}
	*source = (struct source){
		.has_id = !strcmp(tail[AT_ID_NAME].text, SOURCE_ID_NAME) &&
			  tail[AT_ID].size == SOURCE_ID_BYTES,
		.slot = head[AT_SLOT].number,
		.clock_ms = head[AT_CLOCK].number,
	};
	memcpy(source->cluster, head[AT_CLUSTER].text, SOURCE_ID_BYTES);
	memcpy(source->id, source->has_id ? tail[AT_ID].text : head[AT_CLUSTER].text,
	       SOURCE_ID_BYTES);
	rdb->has_source = !in->bad && head[AT_CLUSTER].size == SOURCE_ID_BYTES;
}

static void read_module_data(struct input *in, struct rdb *rdb)
{
	uint64_t id = get_length(in);
	struct field ignored;

	if (id == our_type_id()) {
		read_record(in, rdb);
		return;
	}
	for (int i = 0; i < 9; i++)
		rdb->module_type[i] = type_digits[id >> (58 - 6 * i) & 63];
	while (get_field(in, &ignored))
		;
}

/* False at the end, and at a type of a later server version, whose length is unknown. */
static bool read_element(struct input *in, struct rdb *rdb, uint8_t type)
{
	if (type == OPCODE_SELECT) {
		uint64_t database = get_length(in);

		if (database >= rdb->databases)
			rdb->databases = database + 1;
	} else if (type == OPCODE_MODULE_AUX || type == TYPE_MODULE) {
		skip_layout(in, type == TYPE_MODULE ? "s" : "");
		read_module_data(in, rdb);
	} else if (layouts[type] &&
		   !(rdb->valkey && type > TYPE_LAST_SHARED && type < OPCODE_FIRST)) {
		skip_layout(in, layouts[type]);
	} else {
		return false;
	}
	return !in->bad;
}

/* Redis writes a checksum of 0 if the option rdbchecksum is off. */
static bool checksum_matches(int fd)
{
	uint64_t table[256], sum = 0, stored;
	struct input in;

	for (unsigned int i = 0; i < 256; i++) {
		table[i] = i;
		for (int bit = 0; bit < 8; bit++)
			table[i] = table[i] >> 1 ^ (table[i] & 1 ? CRC_POLYNOMIAL : 0);
	}
	input_open(&in, fd, 0);
	while (!in.bad && in.at + CHECKSUM_BYTES < in.size)
		sum = table[(uint8_t)sum ^ get_byte(&in)] ^ sum >> 8;
	stored = __builtin_bswap64(get(&in, CHECKSUM_BYTES));
	return !in.bad && (!stored || stored == sum);
}

void rdb_read_version(int fd, struct rdb *rdb)
{
	char magic[RDB_MAGIC_BYTES + 1] = "";

	memset(rdb, 0, sizeof(*rdb));
	if (pread(fd, magic, RDB_MAGIC_BYTES, 0) != RDB_MAGIC_BYTES)
		return;
	rdb->valkey = !memcmp(magic, "VALKEY", 6);
	if (rdb->valkey || !memcmp(magic, "REDIS", 5))
		rdb->version = strtoul(magic + (rdb->valkey ? 6 : 5), NULL, 10);
}

void rdb_read_source(int fd, struct rdb *rdb)
{
	struct input in;

	rdb_read_version(fd, rdb);
	input_open(&in, fd, RDB_MAGIC_BYTES);
	while (rdb->version && !rdb->has_source) {
		uint8_t type = get_byte(&in);

		if ((type != OPCODE_AUX && type != OPCODE_MODULE_AUX) ||
		    !read_element(&in, rdb, type))
			break;
	}
}

void rdb_scan(int fd, struct rdb *rdb)
{
	struct input in;

	rdb_read_version(fd, rdb);
	if (!rdb->version || (rdb->version >= CHECKSUM_SINCE && !checksum_matches(fd)))
		return;
	input_open(&in, fd, RDB_MAGIC_BYTES);
	while (read_element(&in, rdb, get_byte(&in)))
		;
	rdb->intact = !in.bad;
}
