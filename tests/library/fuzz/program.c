// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <unistd.h>
#include <xxhash.h>

#include "program.h"

static void apply(void *user, const void *value, size_t length, void *request)
{
	struct program *program = user;
	void *copy = duplicate(value, length);

	program->hash = XXH64(copy, length, program->hash);
	free(copy);
}

static int save(void *user, int fd)
{
	struct program *program = user;

	require(write(fd, &program->hash, sizeof(program->hash)) == sizeof(program->hash));
	return 0;
}

static int restore(void *user, int fd)
{
	static unsigned char data[64 * KIB];
	ssize_t size = read(fd, data, sizeof(data));
	struct program *program = user;

	require(size >= 0);
	program->hash = 0;
	memcpy(&program->hash, data, smaller(size, sizeof(program->hash)));
	program->restored = XXH64(data, size, 0);
	program->restores++;
	return 0;
}

static void done(void *user, void *request, int error, const char *message)
{
	struct program *program = user;

	require(request == program && program->pending--);
	program->error = error;
}

void make_world(unsigned int nodes)
{
	world_create(1, nodes, MIB);
	world.audit = 0;
	group.latency_us = 0;
}

void program_open(struct program *program, struct host *host)
{
	const struct paxos_options options = {
		.size = sizeof(options),
		.group = GROUP_NAME,
		.directory = host->no_directory ? NULL : host->process.disk.path,
		.user = program,
		.apply = apply,
		.save = save,
		.restore = restore,
		.done = done,
		.timeout_ms = 300,
	};

	host_close(host);
	*program = (struct program) { .host = host };
	host->error = 0;
	require(!paxos_open(&host->paxos, &options));
}

struct paxos_info program_info(struct program *program)
{
	struct paxos_info info = { .size = sizeof(info) };

	require(!paxos_info(enter(program->host), &info));
	return info;
}

void program_started(struct program *program, int error)
{
	program->error = error;
	program->pending += !error;
}

int program_finish(struct program *program)
{
	for (int steps = 0; program->pending; steps++) {
		if (steps == 200)
			fail("a request is never completed");
		world_step(50 * MS);
	}
	return program->error;
}

void run_steps(unsigned int count, uint64_t us)
{
	while (count--)
		world_step(us);
}

void apply_mask(unsigned char *data, size_t size, struct reader mask)
{
	for (size_t i = 0; i < smaller(size, mask.left); i++)
		data[i] ^= mask.at[i];
}

void seal_header(unsigned char *header)
{
	write_u64(header + HEADER_ID, XXH64(header, HEADER_ID, 0));
}

/* A piece fits into one block of the checksum. */
static uint64_t section_sum(struct reader section)
{
	return section.left ? XXH64(section.at, section.left, 0) : 0;
}

struct image image_build(struct reader *input)
{
	struct reader mask = input_piece(input), parts = input_piece(input);
	struct reader data = input_piece(input), field;
	struct image image = {
		.file.size = HEADER_BYTES + parts.left + data.left,
		.data_sum = XXH64(data.left ? (const void *)data.at : "", data.left, 0),
		.forged = mask.left > HEADER_SIZES,
	};
	unsigned char *header = allocate(image.file.size);

	write_u32(write_u32(write_bytes(header, "PAXOSLIB", 8), 1), 1);
	memcpy(header + HEADER_LOG, group.lineage.id, sizeof(group.lineage.id));
	write_u64(header + HEADER_SLOT, 1);
	write_u64(write_u64(header + HEADER_SIZES, parts.left), data.left);
	write_u64(write_u64(header + HEADER_SUMS, section_sum(parts)), section_sum(data));
	apply_mask(header, HEADER_BYTES, mask);
	seal_header(header);
	write_bytes(write_bytes(header + HEADER_BYTES, parts.at, parts.left), data.at, data.left);
	field = (struct reader) { header + HEADER_SLOT, sizeof(uint64_t) };
	image.slot = read_u64(&field);
	image.id = XXH64(header, HEADER_ID, 0);
	apply_mask(header, image.file.size, input_piece(input));
	image.file.data = header;
	return image;
}

/* It has one unfinished value, whose second part is missing. */
void image_seed(void)
{
	static const unsigned char zeroes[160];
	static unsigned int seeds;
	unsigned char parts[64], *at = parts;

	at = write_u32(write_u64(write_u64(write_u64(at, 1), 1), 1), 2);
	at = write_u32(write_bytes(write_u32(at, 6), "\4\0\0\0ab", 6), 0);
	seed_piece(zeroes, seeds++ % 2 ? HEADER_BYTES : HEADER_SIZES);
	seed_piece(parts, at - parts);
	seed_piece("the state", 9);
	seed_piece(zeroes, sizeof(zeroes));
}
