/* SPDX-License-Identifier: GPL-2.0 */
/* The syntax of RDB files.  These functions may run in any thread. */
#ifndef PAXOS_REDIS_PARSER_H
#define PAXOS_REDIS_PARSER_H

#include <stddef.h>
#include <stdint.h>

#define RDB_CHECKSUM_BYTES 8
#define RDB_SHORT_BYTES 20	/* Redis does not compress strings up to this size */

enum rdb_type {
	RDB_TYPE_MODULE = 7,
	RDB_TYPE_EXPIRING_HASH = 24,
	RDB_TYPE_EXPIRING_LISTPACK = 25,
	RDB_OPCODE_FIRST = 244,
	RDB_OPCODE_MODULE_AUX = 247,
	RDB_OPCODE_AUX = 250,
	RDB_OPCODE_EXPIRY = 252,
	RDB_OPCODE_SELECT = 254,
	RDB_OPCODE_END = 255,
};

/* The first byte of a length or a string. */
enum rdb_encoding {
	RDB_LENGTH_14 = 0x40,
	RDB_LENGTH_32 = 0x80,
	RDB_LENGTH_64 = 0x81,
	RDB_STRING_INT8 = 0xc0,
	RDB_STRING_LZF = 0xc3,
};

/* A position in a file.  Callers may move @at forward. */
struct parser {
	int fd;
	bool bad;		/* the file is truncated, malformed or unreadable */
	uint64_t size;
	uint64_t at;
	uint64_t start, end;	/* of the bytes in @buffer */
	uint8_t buffer[32 << 10];
};

struct rdb_field {
	uint64_t number;
	size_t size;		/* of @text; 0 if the string was skipped */
	char text[RDB_SHORT_BYTES + 1];
};

void parser_open(struct parser *in, int fd, uint64_t at);
/* Consumes up to *@size bytes, and sets *@size to their number.  That is 0 only on failure. */
const uint8_t *parser_chunk(struct parser *in, uint64_t *size);
/* A big-endian number. */
uint64_t parser_number(struct parser *in, unsigned int bytes);
uint64_t parser_length(struct parser *in);
/* The same, if the length's @first byte has been consumed. */
uint64_t parser_length_after(struct parser *in, uint8_t first);
void parser_string(struct parser *in, struct rdb_field *field);
/* One field of a module's data.  False at their end. */
bool parser_field(struct parser *in, struct rdb_field *field);
/* See the layouts in parser.c for the notation. */
void parser_skip_layout(struct parser *in, const char *layout);
/* Skips what follows @type.  False if the type is unknown.  @valkey: see struct rdb. */
bool parser_skip_element(struct parser *in, uint8_t type, bool valkey);
/* Would it succeed for this type? */
bool parser_knows(uint8_t type, bool valkey);
/* Continues the checksum of an RDB file, which starts at 0. */
uint64_t parser_checksum(uint64_t sum, const uint8_t *data, size_t size);
/* Consumes the stored checksum, and compares it with @sum. */
bool parser_checksum_is(struct parser *in, uint64_t sum);

#endif
