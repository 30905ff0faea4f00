// SPDX-License-Identifier: GPL-2.0
/*
 * What somebody on the path can do to the datagrams of a group, for whoever tests that.  Each
 * is on the host's side of a node's cable, where all that the node is sent goes out.
 *
 *	wire hear INTERFACE SECONDS TEXT	exit status 0 when TEXT goes by, 1 if it did not
 *	wire keep INTERFACE FILE COUNT [TYPE]	write down so many datagrams that the node gets
 *	wire send INTERFACE FILE [BIT]		send them to it again, with that bit the other one
 *	wire change INTERFACE FILE bits|words|length
 *						send it the longest of them with each bit changed in
 *						turn, each two words behind its head swapped, or cut
 *						short at each byte; print how many that were
 *	wire back INTERFACE FILE		send them back to who sent them, there
 *	wire flood INTERFACE FILE SECONDS [noise] send them again and again, as fast as it goes, from
 *						an address that nobody has; or what is as long, but
 *						for the head.  Exit status 1 when that is answered
 *	wire count INTERFACE SECONDS TYPE	how many such datagrams the node gets meanwhile
 *
 * TYPE is the number of a message; only datagrams of format 2 are written down, and counted.
 */
#include <arpa/inet.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PORT 7400
#define FRAME_MAX 65600	/* pieces that go together come as one */
#define DATAGRAM_MAX 1232
#define TYPE_OFFSET 4	/* in a datagram of format 2 */
#define HEAD_SIZE 56
#define NOBODY 0x0a010063	/* 10.1.0.99 */
#define FRAMES_MAX 64
#define KEEP_S 90	/* what has not come by then does not come */

struct frame {
	uint32_t length;
	uint8_t bytes[FRAME_MAX];
};

static void die(const char *what)
{
	perror(what);
	exit(2);
}

static int open_wire(const char *interface)
{
	struct timeval second = { .tv_sec = 1 };
	struct sockaddr_ll address = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ALL),
		.sll_ifindex = if_nametoindex(interface),
	};
	/* With a protocol, the socket would capture the frames of all interfaces until bind(). */
	int fd = socket(AF_PACKET, SOCK_RAW, 0);

	if (fd < 0 || !address.sll_ifindex || bind(fd, (struct sockaddr *)&address, sizeof(address)) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &second, sizeof(second)))
		die(interface);
	return fd;
}

/* Where the datagram in a frame of IPv4 begins; 0: there is none of a group. */
static size_t datagram_of(const struct frame *frame)
{
	const struct iphdr *ip = (const void *)(frame->bytes + ETH_HLEN);
	size_t at = ETH_HLEN + ip->ihl * 4;
	const struct udphdr *udp = (const void *)(frame->bytes + at);

	at += sizeof(*udp);
	if (frame->length < at || ip->version != 4 || ip->protocol != IPPROTO_UDP ||
	    udp->dest != htons(PORT))
		return 0;
	return at;
}

/* The next frame that the node gets; false: there was none within a second. */
static bool next_frame(int fd, struct frame *frame)
{
	struct sockaddr_ll from;
	socklen_t size = sizeof(from);
	ssize_t length = recvfrom(fd, frame->bytes, sizeof(frame->bytes), 0,
				  (struct sockaddr *)&from, &size);

	frame->length = length > 0 && from.sll_pkttype == PACKET_OUTGOING ? length : 0;
	return length > 0;
}

static int hear(int fd, int seconds, const char *text)
{
	static struct frame frame;
	time_t end = time(NULL) + seconds;

	while (time(NULL) < end)
		if (next_frame(fd, &frame) &&
		    memmem(frame.bytes, frame.length, text, strlen(text)))
			return 0;
	return 1;
}

/* Where the next datagram of @type (0: any) begins that the node gets in one piece; 0: none did. */
static size_t next_datagram(int fd, struct frame *frame, int type)
{
	size_t at = 0;

	next_frame(fd, frame);
	if (frame->length > ETH_HLEN + sizeof(struct iphdr))
		at = datagram_of(frame);
	if (!at || frame->length - at > DATAGRAM_MAX || memcmp(frame->bytes + at, "PPX2", 4) ||
	    (type && frame->bytes[at + TYPE_OFFSET] != type))
		return 0;
	return at;
}

static int keep(int fd, FILE *file, int count, int type)
{
	static struct frame frame;
	size_t at;

	alarm(KEEP_S);
	while (count) {
		at = next_datagram(fd, &frame, type);
		if (!at)
			continue;
		/* The device was to sum it up; without a sum it goes as well. */
		((struct udphdr *)(frame.bytes + at) - 1)->check = 0;
		fwrite(&frame, sizeof(frame.length) + frame.length, 1, file);
		count--;
	}
	return fclose(file) ? 1 : 0;
}

static int count(int fd, int seconds, int type)
{
	static struct frame frame;
	time_t end = time(NULL) + seconds;
	int datagrams = 0;

	while (time(NULL) < end)
		datagrams += next_datagram(fd, &frame, type) > 0;
	printf("%d\n", datagrams);
	return 0;
}

static bool read_frame(FILE *file, struct frame *frame)
{
	return fread(&frame->length, sizeof(frame->length), 1, file) &&
	       fread(frame->bytes, frame->length, 1, file);
}

static void send_frame(int fd, const struct frame *frame)
{
	if (send(fd, frame->bytes, frame->length, 0) != frame->length)
		die("send");
}

static int again(int fd, FILE *file, int bit)
{
	static struct frame frame;

	while (read_frame(file, &frame)) {
		if (bit >= 0)
			frame.bytes[datagram_of(&frame) + bit / 8] ^= 1 << bit % 8;
		send_frame(fd, &frame);
	}
	return 0;
}

/* Its sum does not mind. */
static void turn_round(struct frame *frame)
{
	struct ethhdr *ethernet = (void *)frame->bytes;
	struct iphdr *ip = (void *)(frame->bytes + ETH_HLEN);
	uint8_t hardware[ETH_ALEN];
	uint32_t address = ip->saddr;

	memcpy(hardware, ethernet->h_source, ETH_ALEN);
	memcpy(ethernet->h_source, ethernet->h_dest, ETH_ALEN);
	memcpy(ethernet->h_dest, hardware, ETH_ALEN);
	ip->saddr = ip->daddr;
	ip->daddr = address;
}

static int back(int fd, FILE *file)
{
	static struct frame frame;

	while (read_frame(file, &frame)) {
		turn_round(&frame);
		send_frame(fd, &frame);
	}
	return 0;
}

static void sum_anew(struct iphdr *ip)
{
	uint32_t sum = 0;
	uint16_t word;

	ip->check = 0;
	for (int i = 0; i < ip->ihl * 4; i += sizeof(word)) {
		memcpy(&word, (uint8_t *)ip + i, sizeof(word));
		sum += word;
	}
	sum = (sum & 0xffff) + (sum >> 16);
	ip->check = ~(sum + (sum >> 16));
}

static void come_from_nobody(struct frame *frame)
{
	struct iphdr *ip = (void *)(frame->bytes + ETH_HLEN);

	ip->saddr = htonl(NOBODY);
	sum_anew(ip);
}

static void cut_short(struct frame *frame, size_t length)
{
	struct iphdr *ip = (void *)(frame->bytes + ETH_HLEN);
	size_t at = datagram_of(frame);

	frame->length = at + length;
	((struct udphdr *)(frame->bytes + at) - 1)->len = htons(sizeof(struct udphdr) + length);
	ip->tot_len = htons(frame->length - ETH_HLEN);
	sum_anew(ip);
}

/* Make change number @n of the kind @how; false: there are not so many. */
static bool make_change(struct frame *frame, const char *how, size_t n)
{
	size_t at = datagram_of(frame), length = frame->length - at;
	uint8_t *datagram = frame->bytes + at;

	if (!strcmp(how, "bits") && n < 8 * length) {
		datagram[n / 8] ^= 1 << n % 8;
	} else if (!strcmp(how, "words") && HEAD_SIZE + 2 * n + 4 <= length) {
		uint8_t *two = datagram + HEAD_SIZE + 2 * n;
		uint8_t swapped[] = { two[2], two[3], two[0], two[1] };

		memcpy(two, swapped, sizeof(swapped));
	} else if (!strcmp(how, "length") && n < length) {
		cut_short(frame, n);
	} else {
		return false;
	}
	return true;
}

static int change(int fd, FILE *file, const char *how)
{
	static struct frame longest, frame;
	int sent = 0;

	while (read_frame(file, &frame))
		if (frame.length > longest.length)
			longest = frame;
	for (size_t n = 0;; n++) {
		size_t size = sizeof(frame.length) + longest.length;

		memcpy(&frame, &longest, size);
		if (!make_change(&frame, how, n))
			break;
		/* Words that are alike. */
		if (!memcmp(&frame, &longest, size))
			continue;
		send_frame(fd, &frame);
		/* So that the node's socket does not fill up. */
		if (!(++sent % FRAMES_MAX))
			usleep(2000);
	}
	printf("%d\n", sent);
	return !sent;
}

/* Did the node send something to nobody, or look for it?  Reads all that has come. */
static bool is_answered(int fd)
{
	const uint32_t nobody = htonl(NOBODY);
	struct sockaddr_ll from;
	uint8_t head[64];
	socklen_t size;
	ssize_t length;

	for (;;) {
		size = sizeof(from);
		length = recvfrom(fd, head, sizeof(head), MSG_DONTWAIT, (struct sockaddr *)&from,
				  &size);
		if (length < 0)
			return false;
		/* Where addresses of ARP's and IPv4's receivers stand. */
		if (from.sll_pkttype != PACKET_OUTGOING &&
		    (!memcmp(head + 38, &nobody, 4) || !memcmp(head + 30, &nobody, 4)))
			return true;
	}
}

static int flood(int fd, FILE *file, int seconds, bool noise)
{
	static struct frame frame[FRAMES_MAX];
	time_t end = time(NULL) + seconds;
	unsigned long sent = 0;
	bool answered = false;
	int frames = 0;

	while (frames < FRAMES_MAX && read_frame(file, &frame[frames]))
		come_from_nobody(&frame[frames++]);
	for (; frames && time(NULL) < end; sent++) {
		struct frame *next = &frame[sent % frames];

		for (size_t i = datagram_of(next) + HEAD_SIZE; noise && i < next->length; i++)
			next->bytes[i] += i * sent + 1;
		send_frame(fd, next);
		if (!(sent % FRAMES_MAX))
			answered |= is_answered(fd);
	}
	printf("%lu datagrams sent%s\n", sent, answered ? ", and answered" : "");
	return answered;
}

int main(int argc, char **argv)
{
	const char *what = argc >= 4 ? argv[1] : "";
	bool to_keep = !strcmp(what, "keep") && argc >= 5;
	FILE *file;
	int fd;

	if (argc < 4) {
		fputs("usage: wire hear|keep|send|change|back|flood|count INTERFACE ...\n", stderr);
		return 2;
	}
	fd = open_wire(argv[2]);
	if (!strcmp(what, "hear") && argc == 5)
		return hear(fd, atoi(argv[3]), argv[4]);
	if (!strcmp(what, "count") && argc == 5)
		return count(fd, atoi(argv[3]), atoi(argv[4]));
	file = fopen(argv[3], to_keep ? "w" : "r");
	if (!file)
		die(argv[3]);
	if (to_keep)
		return keep(fd, file, atoi(argv[4]), argc > 5 ? atoi(argv[5]) : 0);
	if (!strcmp(what, "change") && argc == 5)
		return change(fd, file, argv[4]);
	if (!strcmp(what, "back"))
		return back(fd, file);
	if (!strcmp(what, "flood") && argc >= 5)
		return flood(fd, file, atoi(argv[4]), argc > 5);
	return again(fd, file, argc > 4 ? atoi(argv[4]) : -1);
}
