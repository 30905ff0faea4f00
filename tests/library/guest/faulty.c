// SPDX-License-Identifier: GPL-2.0
/*
 * Linked with --wrap, this makes a server differ from the others: it ignores writes to one key,
 * takes N milliseconds to apply "SET sleep N", and exits at "SET fatal".
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "wrap.h"

#define IGNORED "SET ignored "

static struct paxos_options opened;

static void apply(void *user, const void *value, size_t length, void *request)
{
	char text[32];
	unsigned int ms;

	snprintf(text, sizeof(text), "%.*s", (int)length, (const char *)value);
	if (sscanf(text, "SET sleep %u", &ms) == 1)
		usleep(ms * 1000);
	if (!strncmp(text, "SET fatal ", strlen("SET fatal ")))
		_exit(1);
	if (length < strlen(IGNORED) || memcmp(value, IGNORED, strlen(IGNORED)))
		opened.apply(user, value, length, request);
}

int __wrap_paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	struct paxos_options changed = *options;

	opened = *options;
	changed.apply = apply;
	return __real_paxos_open(paxos, &changed);
}
