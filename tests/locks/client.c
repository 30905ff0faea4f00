// SPDX-License-Identifier: GPL-2.0
/*
 * client ADDRESS: probe a floating address with ICMP echo requests that carry the observer's
 * challenge.  Each round sends one to every host's MAC address, and one through the ARP cache like
 * an ordinary client.  A reply is credited to the contender on the host that sent it.
 */
#include <arpa/inet.h>
#include <err.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <netpacket/packet.h>
#include <stdbool.h>
#include <unistd.h>

#include "board.h"

#define PAUSE_US	10000
#define OWN_ADDRESS	"10.77.0.4"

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

struct client {
	struct board *board;
	struct sockaddr_in floating;
	int link, icmp, interface;
};

static uint16_t checksum(const void *data, size_t size)
{
	const uint8_t *bytes = data;
	uint32_t sum = 0;

	for (size_t i = 0; i < size; i += 2)
		sum += bytes[i] << 8 | bytes[i + 1];
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return htons(~sum);
}

static struct echo make_echo(const struct board *board, bool routed)
{
	uint64_t challenge = board->challenge;
	struct echo echo = {
		.icmp.type = ICMP_ECHO,
		.challenge = { challenge, challenge >> 32 },
		.routed = routed,
	};

	for (int i = 0; i < HOSTS; i++)
		echo.contender[i] = board->newest[i];
	echo.icmp.checksum = checksum(&echo, sizeof(echo));
	return echo;
}

static void probe_host(const struct client *client, int host)
{
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_IP),
		.sll_ifindex = client->interface,
		.sll_halen = ETH_ALEN,
		.sll_addr = { 0x52, 0x54, 0x00, 0x77, 0x00, host },
	};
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
		.echo = make_echo(client->board, false),
	};

	packet.ip.check = checksum(&packet.ip, sizeof(packet.ip));
	sendto(client->link, &packet, sizeof(packet), MSG_DONTWAIT, (void *)&to, sizeof(to));
}

/* Errors are expected while no host has the address. */
static void probe_routed(const struct client *client)
{
	struct echo echo = make_echo(client->board, true);

	sendto(client->icmp, &echo, sizeof(echo), MSG_DONTWAIT, (void *)&client->floating,
	       sizeof(client->floating));
}

static void credit(struct board *board, const struct echo *echo, int host)
{
	struct contender *contender = &board->contender[echo->contender[host - 1]];
	uint64_t challenge = (uint64_t)echo->challenge[1] << 32 | echo->challenge[0];

	if (echo->routed && challenge > contender->routed)
		contender->routed = challenge;
	if (!echo->routed && challenge > contender->direct)
		contender->direct = challenge;
}

static void read_replies(const struct client *client)
{
	struct sockaddr_ll from;
	socklen_t size = sizeof(from);
	struct packet packet;
	ssize_t length;

	while ((length = recvfrom(client->link, &packet, sizeof(packet), MSG_DONTWAIT,
				  (void *)&from, &size)) >= 0) {
		int host = from.sll_addr[ETH_ALEN - 1];

		if (length == sizeof(packet) && packet.ip.protocol == IPPROTO_ICMP &&
		    packet.ip.saddr == client->floating.sin_addr.s_addr &&
		    packet.echo.icmp.type == ICMP_ECHOREPLY && host >= 1 && host <= HOSTS)
			credit(client->board, &packet.echo, host);
	}
}

int main(int argc, char **argv)
{
	struct client client = {
		.board = board_map(),
		.floating.sin_family = AF_INET,
		.link = socket(AF_PACKET, SOCK_DGRAM, htons(ETH_P_IP)),
		.icmp = socket(AF_INET, SOCK_RAW, IPPROTO_ICMP),
		.interface = if_nametoindex("eth0"),
	};

	if (argc != 2 || !inet_aton(argv[1], &client.floating.sin_addr))
		errx(2, "usage: client ADDRESS");
	if (client.link < 0 || client.icmp < 0 || !client.interface)
		err(1, "cannot open the sockets");
	for (;;) {
		for (int host = 1; host <= HOSTS; host++)
			probe_host(&client, host);
		probe_routed(&client);
		usleep(PAUSE_US);
		read_replies(&client);
	}
}
