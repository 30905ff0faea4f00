// SPDX-License-Identifier: GPL-2.0
/* What create does about senders that are not on its list, and listed hosts that are no members. */
#include "../paxosctl/enroll/create.c"

#include "captured.h"
#include "fake_node.h"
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

union address host_wildcard(const struct host *, const struct conf_peer *, unsigned int)
{
	return (union address) { 0 };
}

int roster_fetch(struct roster *, const struct device_label *)
{
	return EXIT_DONE;
}

void overhear_begin(struct overhearing *, const union address *)
{
}

/* The senders are in the roster already, after the listed seed. */
static unsigned int senders;

void overhear_collect(struct overhearing *, struct roster *roster)
{
	roster->seeds += senders;
}

void overhear_end(struct overhearing *)
{
}

static int search(unsigned int count, uint16_t first, uint16_t second)
{
	static struct host host;
	int code;

	host.roster = (struct roster) { .seeds = 1, .answered = { 1, first, second } };
	senders = count;
	capture();
	code = find_group(&host, true);
	release();
	return code;
}

static void test_search(void)
{
	tap_ok(!search(0, 0, 0) && !search(2, 1, 1), "a group is new if no unlisted node sends");
	tap_ok(search(2, 1, 3) == EXIT_REFUSED && strstr(printed, "but is not listed") &&
	       search(2, 3, 1) == EXIT_REFUSED && strstr(printed, "but is not listed"),
	       "one unlisted sender among several is enough to refuse");
}

static bool warns(const struct host *host)
{
	capture();
	warn_of_non_members(host);
	release();
	return printed[0];
}

/* This host is the first of two on the list. */
static void test_non_members(void)
{
	static struct host host = {
		.list = { .node = 1, .peers = 2, .peer = { { .node = 1 }, { .node = 2 } } },
		.roster.members = 1,
	};
	union address *listed = &host.list.peer[1].address, other;
	struct ipc_peer *peer = fake.status.peer;

	address_parse("10.0.0.1:7400", &host.list.peer[0].address);
	address_parse("10.0.0.3:7400", &other);
	host.roster.member[0].first = other;
	tap_ok(!warns(&host), "a listed host without an address may be a member");
	address_parse("10.0.0.2:7400", listed);
	tap_ok(warns(&host) && strstr(printed, "no member at 10.0.0.2:7400"),
	       "one at no member's address causes a warning");
	host.roster.member[0].first = *listed;
	tap_ok(!warns(&host), "a member does not");

	host.roster.members = 0;
	fake.status = (struct ipc_status) { .voters = 2, .peers = 1 };
	*peer = (struct ipc_peer) { .member = true, .first = other };
	peer[1].member = true;		/* beyond the end of the list */
	tap_ok(warns(&host), "if no member answers, this host's node is consulted");
	fake.status_error = -ENOENT;
	tap_ok(!warns(&host), "unless it is stopped");
	fake.status_error = 0;
	fake.status.voters = 0;
	tap_ok(!warns(&host), "or knows no members yet");
	fake.status.voters = 2;
	peer->first.family = 0;
	tap_ok(!warns(&host), "a member without an address may be any host");
	peer->first = *listed;
	tap_ok(!warns(&host), "a member is recognized by its address");
	peer->member = false;
	tap_ok(warns(&host), "a mere peer does not count");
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
	test_search();
	test_non_members();
	return tap_done();
}
