// SPDX-License-Identifier: GPL-2.0
/* Where a node listens and finds its peers, for the answers that resolvers give. */
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/conf.h"
#include "cli/output.h"
#include "config/resolve.h"
#include "group/drift.h"
#include "tap.h"

#define ADDRESSES_MAX 8
#define TWO_HOSTS "[peer 1]\naddress = host1\n[peer 2]\naddress = host2\n"

/* Lists of addresses, separated by spaces. */
static const char *interfaces, *own_answer, *peer_answer;
static const char *host_name = "host1";
static unsigned int lookups;
static int interface_lists;	/* not yet freed */
static struct conf conf;

static unsigned int parse_list(const char *text, int family, union address list[ADDRESSES_MAX])
{
	unsigned int count = 0;
	char word[64];

	for (int length; sscanf(text, "%63s%n", word, &length) == 1; text += length) {
		union address *at = memset(&list[count], 0, sizeof(*at));

		at->family = strchr(word, ':') ? AF_INET6 : AF_INET;
		inet_pton(at->family, word, at->family == AF_INET ? (void *)&at->v4.sin_addr :
								    &at->v6.sin6_addr);
		count += !family || family == at->family;
	}
	return count;
}

/* The name server is down, so a lookup that the local sources cannot answer fails temporarily. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
		struct addrinfo **list)
{
	static union address address[ADDRESSES_MAX];
	static struct addrinfo info[ADDRESSES_MAX];
	unsigned int count = parse_list(strncmp(name, "host2", 5) ? own_answer : peer_answer,
					hints->ai_family, address);

	(void)service;
	lookups++;
	for (unsigned int i = 0; i < count; i++)
		info[i] = (struct addrinfo) {
			.ai_family = address[i].family, .ai_addr = (void *)&address[i],
			.ai_next = i + 1 < count ? &info[i + 1] : NULL,
		};
	*list = info;
	return count ? 0 : EAI_AGAIN;
}

void freeaddrinfo(struct addrinfo *list)
{
	(void)list;
}

/* The last interface has no address. */
int getifaddrs(struct ifaddrs **list)
{
	static union address address[ADDRESSES_MAX];
	static struct ifaddrs info[ADDRESSES_MAX + 1];
	unsigned int count = parse_list(interfaces, AF_UNSPEC, address);

	for (unsigned int i = 0; i < count; i++) {
		if (address[i].family == AF_INET6 && address_lacks_interface(&address[i]))
			address[i].v6.sin6_scope_id = 2;
		info[i] = (struct ifaddrs) {
			.ifa_addr = (void *)&address[i], .ifa_next = &info[i + 1],
		};
	}
	info[count] = (struct ifaddrs) { 0 };
	interface_lists++;
	*list = info;
	return 0;
}

void freeifaddrs(struct ifaddrs *list)
{
	(void)list;
	interface_lists--;
}

int gethostname(char *name, size_t size)
{
	snprintf(name, size, "%s", host_name);
	return 0;
}

/* The listen address and the first peer's address of @node, or "error". */
static const char *place(const char *peers, uint16_t node)
{
	static char result[2 * ADDRESS_TEXT_MAX];
	char text[256], listen[ADDRESS_TEXT_MAX], peer[ADDRESS_TEXT_MAX];

	snprintf(text, sizeof(text), "[group]\ndevice = /no/disk\ninsecure = yes\n%s", peers);
	memset(&conf, 0, sizeof(conf));
	lookups = 0;
	if (conf_read_text("kv", text, &conf))
		return "unreadable";
	conf.quiet = true;
	if (conf_place(&conf, node))
		return "error";
	snprintf(result, sizeof(result), "%s %s", address_print(&conf.add.listen, listen),
		 conf.peers ? address_print(&conf.peer[0].address, peer) : "-");
	return result;
}

static void check(const char *name, const char *got, const char *wanted)
{
	tap_ok(!strcmp(got, wanted), name);
	if (strcmp(got, wanted))
		printf("# wanted %s, got %s\n", wanted, got);
}

static void test_answers(void)
{
	static const char wildcard[] = "0.0.0.0:7400 10.0.0.2:7400";
	static const char bound[] = "10.0.0.1:7400 10.0.0.2:7400";
	static const struct {
		const char *name, *interfaces, *own, *peer, *wanted;
	} rows[] = {
		{ "a fixed record binds its address",
		  "127.0.0.1 10.0.0.1 fe80::1", "10.0.0.1", "10.0.0.2", bound },
		{ "so does one of two addresses",
		  "10.0.0.1 172.17.0.1", "10.0.0.1", "10.0.0.2", bound },
		{ "IPv4 is preferred, wherever it is in the answer",
		  "10.0.0.1 fd00::1 fe80::1", "fd00::1 10.0.0.1", "fd00::2 10.0.0.2", bound },
		{ "all addresses of the host mean the wildcard",
		  "127.0.0.1 ::1 172.17.0.1 fe80::1", "172.17.0.1 fe80::1", "10.0.0.2", wildcard },
		{ "so do several, if the answer omits a deprecated one",
		  "10.0.0.1 172.17.0.1 10.0.0.9", "10.0.0.1 172.17.0.1", "10.0.0.2", wildcard },
		{ "and a link-local address alone", "fe80::1", "fe80::1", "10.0.0.2", wildcard },
		{ "and the answer without any address",
		  "127.0.0.1 ::1", "127.0.0.2 ::1", "10.0.0.2", wildcard },
		{ "an address of another host keeps the name ambiguous",
		  "10.0.0.1", "10.0.0.1 10.0.0.9", "10.0.0.2", "error" },
		{ "IPv6 names need no name server",
		  "fd00::1 fe80::1", "fd00::1", "fd00::2", "[fd00::1]:7400 [fd00::2]:7400" },
		{ "an IPv4 bridge does not decide the group's family", "fd00::1 172.17.0.1",
		  "172.17.0.1 fd00::1", "fd00::2", "[::]:7400 [fd00::2]:7400" },
		{ "neither does IPv6 loopback", "10.0.0.1", "::1", "10.0.0.2", wildcard },
		{ "a peer with several addresses gets none",
		  "10.0.0.1 fe80::1", "10.0.0.1", "10.0.0.2 10.0.0.3", "10.0.0.1:7400 -" },
	};
	bool once = true;

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		interfaces = rows[i].interfaces;
		own_answer = rows[i].own;
		peer_answer = rows[i].peer;
		check(rows[i].name, place(TWO_HOSTS, 1), rows[i].wanted);
		once &= lookups == 2;
	}
	tap_ok(once, "each name is looked up once");
}

static void test_files(void)
{
	interfaces = "10.0.0.1 fe80::1";
	own_answer = interfaces;
	peer_answer = "10.0.0.2";
	check("the name identifies an unformatted host", place(TWO_HOSTS, 0),
	      "0.0.0.0:7400 10.0.0.2:7400");
	check("listen binds one address", place("listen = 10.0.0.1:7400\n" TWO_HOSTS, 0),
	      "10.0.0.1:7400 10.0.0.2:7400");
	check("two nodes on this host reach each other",
	      place("[peer 1]\naddress = host1:1\n[peer 2]\naddress = host1:2\n", 1),
	      "10.0.0.1:1 10.0.0.1:2");
	host_name = "HOST1.example.org";
	check("the first label of the host's name counts", place(TWO_HOSTS, 1),
	      "0.0.0.0:7400 10.0.0.2:7400");
	check("so does the whole name", place("[peer 1]\naddress = host1.example.org\n", 1),
	      "0.0.0.0:7400 -");
	check("and the name under .local", place("[peer 1]\naddress = host1.local\n", 1),
	      "0.0.0.0:7400 -");
	check("a name in another domain does not", place("[peer 1]\naddress = host1.net\n", 1),
	      "10.0.0.1:7400 -");
	host_name = "host10";
	check("nor does another name", place(TWO_HOSTS, 1), "10.0.0.1:7400 10.0.0.2:7400");
	host_name = "localhost";
	own_answer = "127.0.0.1";
	check("localhost is never the wildcard",
	      place("[peer 1]\naddress = [fd00::9]\n[peer 2]\naddress = localhost\n", 2), "error");

	host_name = "host1";
	interfaces = "127.0.0.1";
	own_answer = "127.0.0.2 ::1";
	check("a single node that starts before any address exists listens on all",
	      place("[peer 1]\naddress = host1\n", 1), "0.0.0.0:7400 -");
	own_answer = "127.0.1.1";
	check("but a fixed loopback address confines it", place("[peer 1]\naddress = host1\n", 1),
	      "127.0.1.1:7400 -");

	interfaces = "fd00::1";
	own_answer = "127.0.1.1";
	peer_answer = "fd00::2";
	check("127.0.1.1 identifies a later host of an IPv6 group",
	      place("[peer 1]\naddress = host2\n[peer 2]\naddress = host1\n", 2),
	      "[::]:7400 [fd00::2]:7400");
}

/* Does the placed file differ from a node that listens on @address? */
static bool listen_differs(const char *address)
{
	static struct drift drift;
	bool differs = false;

	drift = (struct drift) { .conf = &conf };
	address_parse(address, &drift.status.listen);
	drift_compare(&drift);
	for (unsigned int i = 0; i < drift.count; i++)
		differs |= !strcmp(drift.difference[i].name, "listen");
	drift_free(&drift);
	return differs;
}

static void test_running_nodes(void)
{
	interfaces = "10.0.0.1 fe80::1";
	own_answer = interfaces;
	peer_answer = "10.0.0.2";
	place(TWO_HOSTS, 1);
	tap_ok(!listen_differs("10.0.0.1:7400"), "the host's name agrees with its address");
	tap_ok(listen_differs("10.0.0.1:7401"), "but not with another port");
	tap_ok(listen_differs("10.0.0.2:7400"), "or another host's address");
	place("listen = 0.0.0.0:7400\n" TWO_HOSTS, 1);
	tap_ok(listen_differs("10.0.0.1:7400"), "a listen setting is compared exactly");
	interfaces = "10.0.0.1 10.0.0.5";
	own_answer = "10.0.0.1";
	place(TWO_HOSTS, 1);
	tap_ok(listen_differs("10.0.0.5:7400"), "so is a name with a fixed record");
}

static void test_rejections(void)
{
	struct conf_peer peer = { .host = "host1", .port = 7400 };

	interfaces = "10.0.0.1";
	own_answer = interfaces;
	resolve_peer(&peer, AF_INET);
	resolve_reject_own(&peer);
	tap_ok(peer.error == EXIT_USAGE && !peer.address.family &&
	       strstr(peer.problem, "whichever addresses"),
	       "a name that follows the host's addresses yields none");
	resolve_peer(&peer, AF_INET);
	resolve_peer(&peer, AF_INET6);
	tap_ok(peer.error == EXIT_MISSING && !peer.address.family,
	       "a failed lookup does not keep the earlier address");
	check("it names the missing family", peer.problem, "host1 has no IPv6 address");
}

int main(void)
{
	test_answers();
	test_files();
	test_running_nodes();
	test_rejections();
	tap_ok(!interface_lists, "every list of interfaces is freed");
	return tap_done();
}
