// SPDX-License-Identifier: GPL-2.0
/*
 * Values of the log, written and read.  Anybody with the right to propose may have written one, so
 * every length is checked.
 */
#include <stdlib.h>

#include "../server/host.h"
#include "entry.h"

void entry_put_head(struct bytes *bytes, const struct entry_head *head)
{
	bytes_put_u32(bytes, ENTRY_MAGIC);
	bytes_put_u32(bytes, head->kind);
	bytes_put_u64(bytes, head->origin);
	bytes_put_u64(bytes, head->number);
	bytes_put_u64(bytes, head->clock_ms);
	bytes_put_u32(bytes, head->count);
	bytes_put_u32(bytes, head->part);
}

bool entry_read_head(struct reader *reader, struct entry_head *head)
{
	if (read_u32(reader) != ENTRY_MAGIC)
		return false;
	head->kind = read_u32(reader);
	head->origin = read_u64(reader);
	head->number = read_u64(reader);
	head->clock_ms = read_u64(reader);
	head->count = read_u32(reader);
	head->part = read_u32(reader);
	if (head->kind == ENTRY_PART && head->part >= head->count)
		return false;
	return !reader->bad && (head->kind == ENTRY_OPERATIONS || head->kind == ENTRY_PART);
}

void entry_put_command(struct bytes *bytes, int database, struct redis_string **argv, int argc)
{
	bytes_put_u32(bytes, database);
	bytes_put_u32(bytes, argc);
	for (int i = 0; i < argc; i++) {
		size_t size;
		const char *text = redis.text(argv[i], &size);

		bytes_put_block(bytes, text, size);
	}
}

bool entry_read_command(struct reader *reader, struct entry_command *command)
{
	uint32_t argc;

	command->database = read_u32(reader);
	argc = read_u32(reader);
	/* Each argument has a length at least. */
	if (reader->bad || !argc || argc > reader->left / sizeof(uint32_t))
		return false;
	command->argv = must(malloc(argc * sizeof(*command->argv)));
	for (command->argc = 0; command->argc < (int)argc; command->argc++) {
		size_t size;
		const char *text = read_block(reader, &size);

		if (!text)
			break;
		command->argv[command->argc] = redis.string(NULL, text, size);
	}
	if (!reader->bad)
		return true;
	for (int i = 0; i < command->argc; i++)
		redis.free_string(NULL, command->argv[i]);
	free(command->argv);
	return false;
}
