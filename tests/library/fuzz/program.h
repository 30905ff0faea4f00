/* SPDX-License-Identifier: GPL-2.0 */
/* A program that accepts any value and any snapshot, on a host of the model. */
#ifndef FUZZ_PROGRAM_H
#define FUZZ_PROGRAM_H

#include "../model/host.h"
#include "fuzz.h"

struct program {
	struct host *host;
	uint64_t hash;		/* of the values; this is its snapshot */
	uint64_t restored;	/* checksum of the bytes that restore() last read */
	unsigned int restores;
	unsigned int pending;
	int error;		/* of the last request */
};

/* A group without audits, whose nodes all run. */
void make_world(unsigned int nodes);
void program_open(struct program *program, struct host *host);
struct paxos_info program_info(struct program *program);
/* Takes the result of starting a request with @program as its pointer. */
void program_started(struct program *program, int error);
/* Runs the world until no request is pending. */
int program_finish(struct program *program);
void run_steps(unsigned int count, uint64_t us);

/* The fields of a snapshot header that tests change. */
#define HEADER_BYTES	80
#define HEADER_LOG	16
#define HEADER_SLOT	32
#define HEADER_SIZES	40
#define HEADER_SUMS	56
#define HEADER_ID	72

void seal_header(unsigned char *header);

/* A snapshot file, built independently of the library. */
struct image {
	struct bytes file;
	uint64_t id, slot;
	uint64_t data_sum;	/* as in program.restored */
	bool forged;		/* the input has changed the header before it was sealed */
};

/*
 * Reads four pieces: a mask for the header before it is sealed, the unfinished values, the data,
 * and a mask for the finished file.  All checksums are correct unless that mask breaks them.
 */
struct image image_build(struct reader *input);
void image_seed(void);
void apply_mask(unsigned char *data, size_t size, struct reader mask);

#endif
