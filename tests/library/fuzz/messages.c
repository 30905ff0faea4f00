// SPDX-License-Identifier: GPL-2.0
/*
 * Transfer messages.  One host fetches a snapshot and its tail from another.  For each message, in
 * either direction, the input has an action byte and a mask, so the changed messages carry current
 * serial numbers and ids.  When the input ends, the transfer must succeed with the right state,
 * unless the input has forged the header of an offer.
 */
#include <stdlib.h>

#include "program.h"
#include "snapshot/message.h"

enum action { KEEP_ORIGINAL = 1, REFLECT = 2, RESIZE = 4, SEAL = 8 };

static struct reader input;
static bool forged;

static bool tamper(struct node *from, struct node *to, const void *data, size_t size)
{
	static unsigned char copy[PAXOS_VALUE_MAX];
	uint8_t action = input_byte(&input);
	struct reader mask = input_piece(&input);

	memset(copy, 0, smaller(mask.left, sizeof(copy)));
	memcpy(copy, data, size);
	if (action & RESIZE)
		size = smaller(mask.left, sizeof(copy));
	apply_mask(copy, size, mask);
	if (action & SEAL && size == TRANSFER_HEAD_BYTES + HEADER_BYTES) {
		seal_header(copy + TRANSFER_HEAD_BYTES);
		forged = true;
	}
	if (action & REFLECT)
		link_post_message(from->listener, to->id, copy, size);
	else
		link_post_message(to->listener, from->id, copy, size);
	return action & KEEP_ORIGINAL;
}

static void submit(struct program *program)
{
	program_started(program, paxos_submit(enter(program->host), "value", 5, program));
	require(!program_finish(program));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct program sender, receiver;
	int steps = 0;

	input = (struct reader) { data, size };
	forged = false;
	make_world(2);
	program_open(&sender, &world.host[0]);
	submit(&sender);
	program_started(&sender, paxos_snapshot(enter(sender.host), &sender));
	require(!program_finish(&sender));
	submit(&sender);
	node_stop(&group.node[1]);
	node_replace(&group.node[1]);
	node_trim(&group.node[0], 1);
	node_start(&group.node[1], 0);
	group.on_message = tamper;
	program_open(&receiver, &world.host[1]);
	for (int i = 0; i < 60 && input.left && !receiver.restores; i++)
		world_step(100 * MS);
	group.on_message = NULL;
	while (!forged && (!program_info(&receiver).ready || receiver.hash != sender.hash)) {
		if (++steps == 300)
			fail("the transfer does not recover: %s", program_info(&receiver).reason);
		world_step(200 * MS);
	}
	world_destroy();
	return 0;
}

void make_seeds(void)
{
	static const unsigned char zeroes[TRANSFER_HEAD_BYTES + HEADER_BYTES];
	static const unsigned char longer[] = { [TRANSFER_HEAD_BYTES + 9] = 1 };
	static const uint8_t actions[] = { 0, KEEP_ORIGINAL, SEAL };

	for (size_t i = 0; i < COUNT(actions); i++) {
		for (int message = 0; message < 8; message++) {
			seed_byte(actions[i]);
			seed_piece(zeroes, i ? sizeof(zeroes) : TRANSFER_HEAD_BYTES + 8);
		}
		seed_end();
	}
	/* One of these makes the first record of the tail seem longer than the tail. */
	for (int message = 0; message < 8; message++) {
		for (int before = 0; before < message; before++) {
			seed_byte(0);
			seed_piece(NULL, 0);
		}
		seed_byte(0);
		seed_piece(longer, sizeof(longer));
		seed_end();
	}
}
