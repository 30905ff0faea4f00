// SPDX-License-Identifier: GPL-2.0
/*
 * client IPV4 [IPV6]: probe floating addresses in turn, with ICMP echo requests that carry the
 * observer's challenge.  Each round sends one to every host's MAC address, and one through the
 * neighbor cache like an ordinary client.  A reply is credited to the contender on the host that
 * sent it.
 */
#include <arpa/inet.h>
#include <err.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/ip_icmp.h>
#include <netpacket/packet.h>
#include <stdbool.h>
#include <stddef.h>
#include <unistd.h>

#include "board.h"

#define PAUSE_US	10000
#define OWN_ADDRESS	"10.77.0.4"
#define OWN_ADDRESS6	"fd77::4"

static const uint16_t protocols[FAMILIES] = { ETH_P_IP, ETH_P_IPV6 };

struct echo {
	struct icmphdr icmp;
	uint32_t challenge[2];
	uint32_t contender[HOSTS];
	uint32_t routed;
};

struct packet {
	struct iphdr ip;
	struct echo echo;
};

struct packet6 {
	struct ip6_hdr ip;
	struct echo echo;
};

struct client {
	struct board *board;
	struct sockaddr_in floating;
	struct sockaddr_in6 floating6;
	int link[FAMILIES], icmp[FAMILIES], interface;
};

static uint16_t checksum(const void *data, size_t size, uint32_t sum)
{
	const uint8_t *bytes = data;

	for (size_t i = 0; i < size; i += 2)
		sum += bytes[i] << 8 | bytes[i + 1];
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return htons(~sum);
}

static struct echo make_echo(const struct board *board, uint8_t type, bool routed)
{
	uint64_t challenge = board->challenge;
	struct echo echo = {
		.icmp.type = type,
		.challenge = { challenge, challenge >> 32 },
		.routed = routed,
	};

	for (int i = 0; i < HOSTS; i++)
		echo.contender[i] = board->newest[i];
	return echo;
}

static void send_frame(const struct client *client, enum family family, int host,
		       const void *packet, size_t size)
{
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(protocols[family]),
		.sll_ifindex = client->interface,
		.sll_halen = ETH_ALEN,
		.sll_addr = { 0x52, 0x54, 0x00, 0x77, 0x00, host },
	};

	sendto(client->link[family], packet, size, MSG_DONTWAIT, (void *)&to, sizeof(to));
}

/* Errors are expected while no host has the address. */
static void probe_ipv4(const struct client *client)
{
	struct echo routed = make_echo(client->board, ICMP_ECHO, true);
	struct packet packet = {
		.ip = {
			.version = IPVERSION,
			.ihl = sizeof(packet.ip) / 4,
			.tot_len = htons(sizeof(packet)),
			.ttl = IPDEFTTL,
			.protocol = IPPROTO_ICMP,
			.saddr = inet_addr(OWN_ADDRESS),
			.daddr = client->floating.sin_addr.s_addr,
		},
		.echo = make_echo(client->board, ICMP_ECHO, false),
	};

	packet.ip.check = checksum(&packet.ip, sizeof(packet.ip), 0);
	packet.echo.icmp.checksum = checksum(&packet.echo, sizeof(packet.echo), 0);
	routed.icmp.checksum = checksum(&routed, sizeof(routed), 0);
	for (int host = 1; host <= HOSTS; host++)
		send_frame(client, IPV4, host, &packet, sizeof(packet));
	sendto(client->icmp[IPV4], &routed, sizeof(routed), MSG_DONTWAIT, (void *)&client->floating,
	       sizeof(client->floating));
}

static void probe_ipv6(const struct client *client)
{
	struct echo routed = make_echo(client->board, ICMP6_ECHO_REQUEST, true);
	struct packet6 packet = {
		.ip.ip6_ctlun.ip6_un1 = { htonl(6 << 28), htons(sizeof(packet.echo)),
					  IPPROTO_ICMPV6, IPDEFTTL },
		.ip.ip6_dst = client->floating6.sin6_addr,
		.echo = make_echo(client->board, ICMP6_ECHO_REQUEST, false),
	};
	size_t from = offsetof(struct packet6, ip.ip6_src);

	inet_pton(AF_INET6, OWN_ADDRESS6, &packet.ip.ip6_src);
	/* The pseudo-header consists of the addresses, the length and the protocol. */
	packet.echo.icmp.checksum = checksum((char *)&packet + from, sizeof(packet) - from,
					     sizeof(packet.echo) + IPPROTO_ICMPV6);
	for (int host = 1; host <= HOSTS; host++)
		send_frame(client, IPV6, host, &packet, sizeof(packet));
	sendto(client->icmp[IPV6], &routed, sizeof(routed), MSG_DONTWAIT,
	       (void *)&client->floating6, sizeof(client->floating6));
}

static void credit(struct board *board, enum family family, const struct echo *echo, int host)
{
	struct contender *contender = &board->contender[echo->contender[host - 1]];
	uint64_t challenge = (uint64_t)echo->challenge[1] << 32 | echo->challenge[0];

	if (echo->routed && challenge > contender->family[family].routed)
		contender->family[family].routed = challenge;
	if (!echo->routed && challenge > contender->family[family].direct)
		contender->family[family].direct = challenge;
}

static const struct echo *reply_ipv4(const struct client *client, const struct packet *packet,
				     size_t length)
{
	return length == sizeof(*packet) && packet->ip.protocol == IPPROTO_ICMP &&
	       packet->ip.saddr == client->floating.sin_addr.s_addr &&
	       packet->echo.icmp.type == ICMP_ECHOREPLY ? &packet->echo : NULL;
}

static const struct echo *reply_ipv6(const struct client *client, const struct packet6 *packet,
				     size_t length)
{
	return length == sizeof(*packet) && packet->ip.ip6_nxt == IPPROTO_ICMPV6 &&
	       IN6_ARE_ADDR_EQUAL(&packet->ip.ip6_src, &client->floating6.sin6_addr) &&
	       packet->echo.icmp.type == ICMP6_ECHO_REPLY ? &packet->echo : NULL;
}

static void read_replies(const struct client *client, enum family family)
{
	struct sockaddr_ll from;
	socklen_t size = sizeof(from);
	union {
		struct packet v4;
		struct packet6 v6;
	} packet;
	ssize_t length;

	while ((length = recvfrom(client->link[family], &packet, sizeof(packet), MSG_DONTWAIT,
				  (void *)&from, &size)) >= 0) {
		const struct echo *echo = family == IPV4 ? reply_ipv4(client, &packet.v4, length) :
							   reply_ipv6(client, &packet.v6, length);
		int host = from.sll_addr[ETH_ALEN - 1];

		if (echo && host >= 1 && host <= HOSTS)
			credit(client->board, family, echo, host);
	}
}

int main(int argc, char **argv)
{
	struct client client = {
		.board = board_map(),
		.floating.sin_family = AF_INET,
		.floating6.sin6_family = AF_INET6,
		.icmp = { socket(AF_INET, SOCK_RAW, IPPROTO_ICMP),
			  socket(AF_INET6, SOCK_RAW, IPPROTO_ICMPV6) },
		.interface = if_nametoindex("eth0"),
	};
	int families = argc - 1;

	if (families < 1 || families > FAMILIES || !inet_aton(argv[1], &client.floating.sin_addr) ||
	    (argv[2] && !inet_pton(AF_INET6, argv[2], &client.floating6.sin6_addr)))
		errx(2, "usage: client IPV4 [IPV6]");
	for (int family = 0; family < families; family++) {
		client.link[family] = socket(AF_PACKET, SOCK_DGRAM, htons(protocols[family]));
		if (client.link[family] < 0 || client.icmp[family] < 0 || !client.interface)
			err(1, "cannot open the sockets");
	}
	for (int family = 0;; family = (family + 1) % families) {
		if (family == IPV4)
			probe_ipv4(&client);
		else
			probe_ipv6(&client);
		usleep(PAUSE_US);
		read_replies(&client, family);
	}
}
