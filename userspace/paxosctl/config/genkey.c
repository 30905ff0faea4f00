// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl genkey: a new key for a group, 32 random bytes in base64.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../commands.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "../cli/file.h"
#include "../cli/step.h"
#include "keyfile.h"

/* A file that was just made for it is for nobody else's eyes; key files must not be. */
static void hide_output(void)
{
	struct stat stat;

	if (!fstat(STDOUT_FILENO, &stat) && S_ISREG(stat.st_mode) && !stat.st_size)
		fchmod(STDOUT_FILENO, S_IRUSR | S_IWUSR);
}

int keyfile_draw(uint8_t key[PAXOS_KEY_SIZE])
{
	/* So few bytes come whole, once the kernel has gathered its randomness. */
	if (getrandom(key, PAXOS_KEY_SIZE, 0) != PAXOS_KEY_SIZE)
		return fail(EXIT_REFUSED, "cannot get random bytes: %s", strerror(errno));
	return EXIT_DONE;
}

int keyfile_generate(char **text)
{
	uint8_t key[PAXOS_KEY_SIZE];
	int code = keyfile_draw(key);

	if (code)
		return code;
	*text = text_base64(key, sizeof(key));
	explicit_bzero(key, sizeof(key));
	return EXIT_DONE;
}

int keyfile_create(const char *path, const uint8_t key[PAXOS_KEY_SIZE])
{
	char *text = text_base64(key, PAXOS_KEY_SIZE);
	size_t length = strlen(text);
	int code;

	text[length] = '\n';
	code = file_create(path, text, length + 1);
	explicit_bzero(text, length);
	free(text);
	return code;
}

/* An existing key is kept, because a group may depend on it. */
static int ensure_key(const char *path)
{
	uint8_t key[PAXOS_KEY_SIZE];
	int code;

	step_reset();
	if (!access(path, F_OK)) {
		code = keyfile_read(path, key);
	} else {
		step("key", "creating %s", path);
		code = keyfile_draw(key) ?: keyfile_create(path, key);
	}
	explicit_bzero(key, sizeof(key));
	return code ?: step_finish(json_pack("{s:o}", "file", json_text(path)), "%s holds a key",
				   path);
}

struct request {
	const char *output;
};

#define OPTIONS_OF struct request
static const struct option_row genkey_options[] = {
	{ "output", "FILE", "create this file instead of printing; keeps an existing key",
	  AS_TEXT(output) },
	{ 0 },
};

static int genkey_run(const struct args *args)
{
	char *text = NULL;
	struct request request = { 0 };
	int code = args_words(args, 0, 0) ?: args_store(args, &request);

	if (!code && request.output)
		return ensure_key(request.output);
	code = code ?: keyfile_generate(&text);
	if (!text)
		return code;
	hide_output();
	if (settings.json)
		print_json(json_pack("{s:s}", "key", text));
	else
		puts(text);
	explicit_bzero(text, strlen(text));
	free(text);
	return EXIT_DONE;
}

COMMAND(genkey, "genkey", genkey_run, CATEGORY_KEYS, "", "print a new random key",
	.example = "--output /etc/paxos/kv.key", .options = genkey_options);
