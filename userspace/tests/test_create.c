// SPDX-License-Identifier: GPL-2.0
/* What create does about a node that sends to this host, but is not on its list. */
#include "../paxosctl/enroll/create.c"

#include "captured.h"
#include "tap.h"

/* Seed 0 is listed, and answers as node 1.  Seed 1 is the sender. */
static struct host new_host = { .roster = { .seeds = 2, .answered = { 1 } } };

static bool sender_gives(uint16_t node, bool has_key, int wanted, const char *text)
{
	int code;

	new_host.roster.answered[1] = node;
	capture();
	code = check_sender(&new_host, 1, 1, has_key);
	release();
	if (code == wanted && strstr(printed, text))
		return true;
	printf("# exit %d, printed: %s\n", code, printed);
	return false;
}

int main(void)
{
	address_parse("10.0.0.9:7400", &new_host.roster.seed[1]);
	tap_ok(sender_gives(0, false, EXIT_REFUSED, "copy its key"),
	       "a new key is refused while a node sends to this host");
	tap_ok(sender_gives(0, true, EXIT_REFUSED, "use the same key"),
	       "a sender that does not answer may have another key");
	tap_ok(sender_gives(1, true, EXIT_DONE, ""), "a listed host may send from another address");
	tap_ok(sender_gives(3, true, EXIT_REFUSED, "10.0.0.9:7400 waits for this host"),
	       "an omitted host is named");
	new_host.configured = true;
	tap_ok(sender_gives(3, true, EXIT_DONE, ""), "a host that is set up may correct its list");
	return tap_done();
}
