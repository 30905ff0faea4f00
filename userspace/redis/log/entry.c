// SPDX-License-Identifier: GPL-2.0
/*
 * Values of the log, written and read.  Anybody with the right to propose may have written one, so
 * every length is checked.
 */
#include <stdlib.h>

#include "../server/host.h"
#include "entry.h"

const struct entry_format entry_format = {
	.magic = 0x31525850,	/* "PXR1" */
	.parts_max = 65536,	/* 2 GiB */
};

/* Every host must skip the same entries, and version 0.1.0 knows only these two kinds. */
bool entry_is_ours(const void *value, size_t size, struct entry_head *head)
{
	struct reader reader = { .at = value, .left = size };

	return value && entry_read_head(&reader, &entry_format, head) &&
	       (head->kind == ENTRY_BATCH || head->kind == ENTRY_PART);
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

bool entry_pack(struct redis_ctx *ctx, struct redis_string **argv, int argc, struct bytes *bytes)
{
	entry_put_command(bytes, redis.selected_db(ctx), argv, argc);
	return true;
}

void entry_visit_arguments(const struct bytes *operation,
			   void (*visit)(int database, const char *text, size_t size, void *user),
			   void *user)
{
	struct reader reader = { .at = operation->at, .left = operation->size };
	uint32_t kind = read_u32(&reader) & OPERATION_KIND, commands = 1, database;
	const char *text;
	size_t size;

	if (kind != OPERATION_COMMAND && kind != OPERATION_EXEC)
		return;
	read_block(&reader, &size);
	if (kind == OPERATION_EXEC) {
		for (uint32_t watched = read_u32(&reader); watched; watched--) {
			read_bytes(&reader, ENTRY_WATCH_HEAD);
			database = read_u32(&reader);
			text = read_block(&reader, &size);
			visit(database, text, size, user);
		}
		commands = read_u32(&reader);
	}
	while (commands--) {
		database = read_u32(&reader);
		for (uint32_t words = read_u32(&reader); words; words--) {
			text = read_block(&reader, &size);
			visit(database, text, size, user);
		}
	}
}

void entry_free_command(struct entry_command *command)
{
	for (int i = 0; i < command->argc; i++)
		redis.free_string(NULL, command->argv[i]);
	free(command->argv);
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
	entry_free_command(command);
	return false;
}
