// SPDX-License-Identifier: LGPL-2.1-only
/* Increments a replicated counter and prints its new value. */
#include <errno.h>
#include <libpaxos.h>
#include <stdio.h>
#include <unistd.h>

static long long count;

static void apply(void *user, const void *value, size_t length, void *request)
{
	count++;
	if (request)	/* the value was submitted by this process */
		*(long long *)request = count;
}

static int save(void *user, int fd)
{
	return dprintf(fd, "%lld\n", count) < 0 ? -errno : 0;
}

static int restore(void *user, int fd)
{
	char text[32] = "";

	return read(fd, text, sizeof(text) - 1) > 0 && sscanf(text, "%lld", &count) == 1 ? 0 : -EIO;
}

int main(int argc, char **argv)
{
	struct paxos_options options = { .size = sizeof(options),
					 .apply = apply, .save = save, .restore = restore };
	struct paxos *paxos;
	long long result = 0;

	if (argc != 3) {
		fputs("usage: counter GROUP DIRECTORY\n", stderr);
		return 1;
	}
	options.group = argv[1];
	options.directory = argv[2];
	if (paxos_open(&paxos, &options) || paxos_submit(paxos, "+1", 2, &result) ||
	    paxos_wait(paxos))
		fprintf(stderr, "counter: %s\n", paxos_error(paxos));
	else
		printf("%lld\n", result);
	paxos_close(paxos);
	return !result;
}
