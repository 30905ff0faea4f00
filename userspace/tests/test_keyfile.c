// SPDX-License-Identifier: GPL-2.0
/* Reading a key, and wiping the registers that it has passed through. */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "captured.h"
#include "cli/output.h"
#include "config/keyfile.h"
#include "fake_clock.h"
#include "tap.h"

static void (*handler)(void);
static unsigned int handlers;
static uint8_t key[PAXOS_KEY_SIZE];

int atexit(void (*function)(void))
{
	handler = function;
	handlers++;
	return 0;
}

static int read_key(const char *text)
{
	int code, fd = memfd_create("key", 0);
	char path[32];

	if (fchmod(fd, 0600) || write(fd, text, strlen(text)) < 0)
		abort();
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	capture();
	code = keyfile_read(path, key);
	release();
	close(fd);
	return code;
}

int main(void)
{
	tap_ok(!read_key("AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAI=\n") && key[0] == 1 &&
	       key[PAXOS_KEY_SIZE - 1] == 2, "a key is decoded from base64");
	tap_ok(read_key("AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA==\n") == EXIT_USAGE &&
	       strstr(printed, "does not contain a valid key"), "one of 31 bytes is refused");
	tap_ok(handlers == 1 && !fake_clock.us, "one exit handler serves all keys");
	if (handler)
		handler();
	tap_ok(fake_clock.us, "it sleeps, so that the kernel overwrites the saved registers");
	return tap_done();
}
