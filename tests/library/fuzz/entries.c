// SPDX-License-Identifier: GPL-2.0
/*
 * Log entries and their parts.  An input is a series of operations, each a byte and a piece.  A
 * host that restarts from snapshots must end in the same state as one that only reads the log.
 */
#include "program.h"

enum operation { RAW, ENVELOPE, SUBMIT_VALUE, RESTART, FLOOD, OPERATIONS };

/* Origin 0 imitates the last entry that the library proposed. */
static uint64_t origin_for(uint8_t byte)
{
	for (uint64_t slot = group.chosen; slot && !byte; slot--) {
		struct reader head = { group.log[slot].value, group.log[slot].size };

		if (group.log[slot].client && read_u64(&head))
			return read_u64(&head);
	}
	return byte;
}

/* Five bytes stand for the fields of the head. */
static void append_envelope(struct reader piece, uint64_t origin_offset)
{
	static unsigned char entry[PAXOS_VALUE_MAX];
	unsigned char *at = write_bytes(entry, "PXL1", 4);

	at = write_u32(at, input_byte(&piece) % 4);
	at = write_u64(at, origin_for(input_byte(&piece)) + origin_offset);
	at = write_u64(write_u64(at, input_byte(&piece)), 0);
	at = write_u32(at, input_byte(&piece));
	at = write_u32(at, input_byte(&piece));
	at = write_bytes(at, piece.at, smaller(piece.left, entry + sizeof(entry) - at));
	group_append(entry, at - entry, 0, 0);
}

static void run(struct program *program, enum operation operation, struct reader piece)
{
	struct paxos *paxos = enter(program->host);

	if (operation == RAW && piece.left) {
		group_append(piece.at, smaller(piece.left, PAXOS_VALUE_MAX), 0, 0);
	} else if (operation == ENVELOPE) {
		append_envelope(piece, 0);
	} else if (operation == FLOOD) {
		for (int i = 0; i < 17; i++)
			append_envelope(piece, i);
	} else if (operation == SUBMIT_VALUE) {
		program_started(program, paxos_submit(paxos, piece.at, piece.left, program));
	} else if (operation == RESTART) {
		run_steps(3, MS);
		program_started(program, paxos_snapshot(enter(program->host), program));
		program_finish(program);
		program_open(program, program->host);
		run_steps(4, MS);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct reader input = { data, size };
	struct program restarted, reader;

	make_world(2);
	world.host[1].no_directory = true;
	program_open(&restarted, &world.host[0]);
	program_open(&reader, &world.host[1]);
	run_steps(2, MS);
	for (int i = 0; i < 20 && input.left && group.log[group.chosen].end < 300 * KIB; i++) {
		enum operation operation = input_byte(&input) % OPERATIONS;

		run(&restarted, operation, input_piece(&input));
	}
	program_finish(&restarted);
	run_steps(10, MS);
	require(program_info(&restarted).applied == program_info(&reader).applied);
	require(restarted.hash == reader.hash);
	world_destroy();
	return 0;
}

#define SEED(operation, text) (seed_byte(operation), seed_piece(text, sizeof(text) - 1))

void make_seeds(void)
{
	SEED(SUBMIT_VALUE, "value");
	SEED(ENVELOPE, "\1\1\1\2\0\1\0\0\0a\0\0\0\0");
	SEED(RESTART, "");
	SEED(ENVELOPE, "\1\0\2\1\0\1\0\0\0a");
	SEED(RAW, "PXL1\1\0\0\0origin..number..clock...\1\0\0\0\0\0\0\0\1\0\0\0a");
	seed_end();
	SEED(ENVELOPE, "\2\1\2\2\1cd");
	SEED(RESTART, "");
	SEED(ENVELOPE, "\2\1\1\2\0\4\0\0\0ab");
	seed_end();
	SEED(FLOOD, "\2\1\1\2\0\4\0\0\0ab");
	SEED(FLOOD, "\2\40\1\2\0\4\0\0\0ab");
	SEED(RESTART, "");
	SEED(FLOOD, "\2\1\2\2\1cd");
	seed_end();
	SEED(ENVELOPE, "\3\1\1\1\0\20\0\0\0size....sum.....");
	seed_end();
}
