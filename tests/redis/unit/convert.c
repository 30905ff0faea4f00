// SPDX-License-Identifier: GPL-2.0
/*
 * Runs the module's RDB parser and converter outside a server.
 *
 *	convert to|from FILE	writes the converted file to standard output
 *	convert SEED FILE	parses and converts damaged copies of the file
 */
#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../../userspace/redis/migrate/portable.h"
#include "../../../userspace/redis/snapshot/parser.h"
#include "../../../userspace/redis/snapshot/rdb.h"

#define ROUNDS 300

static unsigned char original[1 << 20], copy[sizeof(original)];

static int file_of(const void *data, size_t size)
{
	int fd = memfd_create("rdb", 0);

	assert(write(fd, data, size) == (ssize_t)size);
	return fd;
}

/* True if the damaged file was converted.  The result must then be well formed. */
static bool try_copy(size_t size, enum portable_direction direction)
{
	int from = file_of(copy, size), to = file_of("", 0);
	bool converted = !portable_convert(from, to, direction);
	struct rdb rdb;

	rdb_read_source(from, &rdb);
	rdb_scan(from, &rdb);
	rdb_scan(to, &rdb);
	assert(rdb.intact || !converted);
	close(from);
	close(to);
	return converted;
}

static void fuzz(size_t size)
{
	static const unsigned char special[] = { 0, 25, 0x7f, 0x80, 0x81, 0xc3, 0xf4, 0xf7, 0xff };
	size_t body = size - RDB_CHECKSUM_BYTES;

	for (int round = 0; round < ROUNDS; round++) {
		enum portable_direction direction = random() % 2 ? TO_PORTABLE : FROM_PORTABLE;

		memcpy(copy, original, size);
		assert(!try_copy(random() % size, direction));
		for (int changes = 1 + random() % 3; changes; changes--)
			copy[random() % body] = random() % 2 ? random() :
							       special[random() % sizeof(special)];
		assert(!try_copy(size, direction) || !memcmp(copy, original, size));
		/* Without a checksum, only the structure can reveal the damage. */
		memset(copy + body, 0, RDB_CHECKSUM_BYTES);
		try_copy(size, direction);
	}
}

int main(int argc, char **argv)
{
	const char *error;
	int fd;

	assert(argc == 3);
	fd = open(argv[2], O_RDONLY);
	assert(fd >= 0);
	if (atoi(argv[1])) {
		srandom(atoi(argv[1]));
		fuzz(read(fd, original, sizeof(original)));
		return 0;
	}
	error = portable_convert(fd, STDOUT_FILENO,
				 strcmp(argv[1], "to") ? FROM_PORTABLE : TO_PORTABLE);
	if (error)
		fprintf(stderr, "%s\n", error);
	return !!error;
}
