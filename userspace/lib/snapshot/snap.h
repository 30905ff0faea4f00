/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * A snapshot file and its tail, which holds the log entries after the snapshot.  ../README.md
 * describes both formats.  Functions return a negative errno on failure, and -EBADMSG means that
 * a file is damaged.  Those that work in steps return SNAP_MORE until they have finished.
 */
#ifndef PAXOS_LIB_SNAP_H
#define PAXOS_LIB_SNAP_H

#include <stddef.h>
#include <stdint.h>

#define SNAP_HEADER_BYTES 80
#define SNAP_BUFFER_BYTES (64u << 10)	/* also the block size of checksums */
#define SNAP_STEP_BYTES (1u << 20)
#define SNAP_MORE 1

struct snap_header {
	bool used;		/* a value or an import was applied */
	bool values;		/* the parts section holds values to apply after the data instead */
	bool blank;		/* there is no data: those values apply to the empty state */
	uint8_t log[16];
	uint64_t slot;
	uint64_t parts_size, data_size;
	uint64_t parts_sum, data_sum;
	uint64_t id;		/* checksum of the other fields, which identifies the snapshot */
};

/* Progress of the checksum of a range of a file. */
struct snap_sum {
	uint64_t at, end;
	uint64_t value;
};

/* A position in a tail: @size bytes hold the entries through slot @last. */
struct snap_mark {
	uint64_t size;
	uint64_t last;
};

struct snap {
	struct snap_header header;
	int fd, tail;		/* -1: none */
	bool bare;		/* the file lacks the header, and so keeps its owner's format */
	unsigned char *buffer;	/* SNAP_BUFFER_BYTES, shared by all snapshots of a store */
	struct snap_sum parts, data;
	struct snap_mark end;	/* of the verified part of the tail */
};

typedef int snap_visitor(void *context, uint64_t slot, const void *value, size_t size);

/* The offset of the application's data, and the size of the snapshot file. */
static inline uint64_t snap_data_offset(const struct snap_header *header)
{
	return SNAP_HEADER_BYTES + header->parts_size;
}

static inline uint64_t snap_size(const struct snap_header *header)
{
	return snap_data_offset(header) + header->data_size;
}

/* Where the byte at @offset of the snapshot is in its file. */
static inline uint64_t snap_position(const struct snap *snap, uint64_t offset)
{
	return snap->bare ? offset - SNAP_HEADER_BYTES : offset;
}

/* Also sets the id. */
void snap_encode(struct snap_header *header, unsigned char bytes[SNAP_HEADER_BYTES]);
/* -EPROTO: the format is newer than this library. */
int snap_decode(struct snap_header *header, const unsigned char bytes[SNAP_HEADER_BYTES]);
/* Also checks the size of the file. */
int snap_read_header(struct snap_header *header, int fd);
int snap_write_header(struct snap *snap);
/* Describes an error of this file's functions. */
const char *snap_error(int error);

/* Whole transfers.  Reading past the end is -EBADMSG. */
int snap_read(int fd, void *data, size_t size, uint64_t offset);
int snap_write(int fd, const void *data, size_t size, uint64_t offset);
/* Copies a step of @size bytes, and advances *@done. */
int snap_copy(unsigned char *buffer, int from, uint64_t from_offset, int to, uint64_t to_offset,
	      uint64_t size, uint64_t *done);

/* Starts the checksums and the tail from the beginning, after the header was set. */
void snap_rewind(struct snap *snap);
/* Computes the checksums of the first @limit bytes of the file, in steps. */
int snap_sum(struct snap *snap, uint64_t limit);
/* The same, and compares them with the header once the file is complete. */
int snap_verify(struct snap *snap, uint64_t limit);
bool snap_verified(const struct snap *snap);

/* Verifies and visits the entries from @mark to offset @limit in steps, and advances @mark. */
int snap_scan_tail(struct snap *snap, struct snap_mark *mark, uint64_t limit, snap_visitor *visit,
		   void *context);

/* The free space of the file system that holds the tail. */
uint64_t snap_free_space(const struct snap *snap);
/*
 * True if the next snapshot should fit after the tail has grown by @growth bytes.  The free space
 * must equal both this snapshot and its tail, because the entries may have enlarged the state.
 */
bool snap_leaves_room(const struct snap *snap, uint64_t growth);
/* Ends the tail at @mark, and frees the space after it. */
void snap_truncate(struct snap *snap, struct snap_mark mark);

/* Appends entries to a tail through the shared buffer.  -EXFULL: they would not leave room. */
struct snap_appender {
	struct snap *snap;
	struct snap_mark end;	/* including the buffered entries */
};

int snap_append(struct snap_appender *appender, const void *value, size_t size);
int snap_append_flush(struct snap_appender *appender);

void snap_close(struct snap *snap);

#endif
