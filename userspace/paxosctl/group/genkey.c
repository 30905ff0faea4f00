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
#include "keyfile.h"

/* A file that was just made for it is for nobody else's eyes; key files must not be. */
static void hide_output(void)
{
	struct stat stat;

	if (!fstat(STDOUT_FILENO, &stat) && S_ISREG(stat.st_mode) && !stat.st_size)
		fchmod(STDOUT_FILENO, S_IRUSR | S_IWUSR);
}

int keyfile_generate(char **text)
{
	uint8_t key[PAXOS_KEY_SIZE];

	/* So few bytes come whole, once the kernel has gathered its randomness. */
	if (getrandom(key, sizeof(key), 0) != sizeof(key))
		return fail(EXIT_REFUSED, "cannot get random bytes: %s", strerror(errno));
	*text = text_base64(key, sizeof(key));
	explicit_bzero(key, sizeof(key));
	return EXIT_DONE;
}

static int genkey_run(const struct args *args)
{
	char *text = NULL;
	int code = args_words(args, 0, 0) ?: keyfile_generate(&text);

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

COMMAND(genkey, "genkey", genkey_run, CATEGORY_KEYS, "", "print a new random key", .example = "");
