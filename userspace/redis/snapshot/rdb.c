// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the structure of an RDB file without loading it.
 *
 * Redis loads only its configured file, discards its data first, and exits if it then fails.  A
 * peer's snapshot must be checked before it replaces either, so it is parsed here.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "parser.h"
#include "rdb.h"
#include "snapshot.h"

#define FORMAT_BITS 10		/* of a module type id */
#define CHECKSUM_SINCE 5	/* RDB version */

/* Positions of fields, from the start and from the end of the record: see snapshot.c. */
enum { AT_WHEN, AT_CLUSTER, AT_SLOT, AT_CLOCK, HEAD_FIELDS };
enum { AT_ID_NAME, AT_ID, AT_SAVE_TIME, AT_DEADLINES, TAIL_FIELDS };

static const char type_digits[] =
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

uint64_t rdb_record_id(void)
{
	uint64_t id = 0;

	for (const char *at = SNAPSHOT_TYPE; *at; at++)
		id = id << 6 | (strchr(type_digits, *at) - type_digits);
	return id << FORMAT_BITS | SNAPSHOT_FORMAT;
}

static void read_record(struct parser *in, struct rdb *rdb)
{
	struct rdb_field head[HEAD_FIELDS], tail[TAIL_FIELDS + 1] = { 0 };
	struct rdb_field *next = &tail[TAIL_FIELDS];
	struct source *source = &rdb->source;

	for (int i = 0; i < HEAD_FIELDS; i++) {
		if (!parser_field(in, &head[i]))
			return;
	}
	while (parser_field(in, next)) {
		if (!strcmp(next[-1].text, RDB_MODULES_NAME) && next->size == RDB_MODULES_BYTES) {
			rdb->has_modules = true;
			memcpy(rdb->modules, next->text, RDB_MODULES_BYTES);
		}
		if (!strcmp(next[-1].text, RDB_IMPORT_NAME))
			rdb->importing = next->text[0];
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

static void read_module_data(struct parser *in, struct rdb *rdb)
{
	uint64_t id = parser_length(in);

	if (id == rdb_record_id()) {
		read_record(in, rdb);
		return;
	}
	for (int i = 0; i < 9; i++)
		rdb->module_type[i] = type_digits[id >> (58 - 6 * i) & 63];
	parser_skip_layout(in, "m");
}

/* False at the end, and at a type of a later server version, whose length is unknown. */
static bool read_element(struct parser *in, struct rdb *rdb, uint8_t type)
{
	if (type == RDB_OPCODE_SELECT) {
		uint64_t database = parser_length(in);

		if (database >= rdb->databases)
			rdb->databases = database + 1;
	} else if (type == RDB_OPCODE_MODULE_AUX || type == RDB_TYPE_MODULE) {
		parser_skip_layout(in, type == RDB_TYPE_MODULE ? "s" : "");
		read_module_data(in, rdb);
	} else if (type == RDB_OPCODE_AUX) {
		struct rdb_field name;

		parser_string(in, &name);
		rdb->portable |= !strcmp(name.text, RDB_PORTABLE_NAME);
		parser_skip_layout(in, "s");
	} else if (!parser_skip_element(in, type, rdb->valkey)) {
		return false;
	}
	return !in->bad;
}

static bool checksum_matches(int fd)
{
	struct parser in;
	uint64_t sum = 0;

	parser_open(&in, fd, 0);
	while (!in.bad && in.at + RDB_CHECKSUM_BYTES < in.size) {
		uint64_t size = in.size - RDB_CHECKSUM_BYTES - in.at;
		const uint8_t *chunk = parser_chunk(&in, &size);

		sum = parser_checksum(sum, chunk, size);
	}
	return parser_checksum_is(&in, sum);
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
	struct parser in;

	rdb_read_version(fd, rdb);
	parser_open(&in, fd, RDB_MAGIC_BYTES);
	while (rdb->version && !rdb->has_source) {
		uint8_t type = parser_number(&in, 1);

		if ((type != RDB_OPCODE_AUX && type != RDB_OPCODE_MODULE_AUX) ||
		    !read_element(&in, rdb, type))
			break;
	}
}

void rdb_scan(int fd, struct rdb *rdb)
{
	struct parser in;

	rdb_read_version(fd, rdb);
	if (!rdb->version || (rdb->version >= CHECKSUM_SINCE && !checksum_matches(fd)))
		return;
	parser_open(&in, fd, RDB_MAGIC_BYTES);
	while (read_element(&in, rdb, parser_number(&in, 1)))
		;
	rdb->intact = !in.bad;
}
