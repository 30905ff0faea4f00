// SPDX-License-Identifier: GPL-2.0
/*
 * A load generator for paxos.ko, Redis and etcd, with a closed or an open loop.  After a warm-up it
 * measures consecutive windows, and prints one JSON object for each when the load has ended.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <math.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "loadgen.h"

#define MS 1000000ull
#define WINDOWS_MAX 100
/* A window ends with a reply, so that it holds whole batches, unless none comes for this long. */
#define STALL_NS (5000 * MS)
#define REPLIES_AFTER_SIGNAL 20

static const char usage[] =
	"loadgen CLIENT [OPTION]...\n"
	"  CLIENT      paxos (netlink), library (event loop), blocking (paxos_wait), redis,\n"
	"              pipeline (the Redis module's pipeline port) or etcd\n"
	"  -a ADDRESS  of etcd or Redis (127.0.0.1)\n"
	"  -P PORT     of etcd (2379)\n"
	"  -g GROUP    for netlink (kv)\n"
	"  -D PATH     the directory of libpaxos (none)\n"
	"  -R          linearizable reads instead of writes\n"
	"  -d DEPTH    requests in flight (1); with 0, libpaxos only applies values\n"
	"  -s BYTES    size of a value (64)\n"
	"  -i MS       send no more than one batch of requests in this interval\n"
	"  -r RATE     open loop: Poisson arrivals per second, timed from when they are due\n"
	"  -p MS       send a new request after this long without a successful reply\n"
	"  -T MS       timeout of a proposal through netlink or libpaxos (10000)\n"
	"  -w MS       warm-up (0)\n"
	"  -N          print an empty line when the warm-up has ended\n"
	"  -l MS       after the warm-up, print the number of replies in each such interval\n"
	"  -u          report how much of each window the CPU was busy\n"
	"  -k WINDOWS  number of windows (1)\n"
	"  -t MS       a window ends after this long (60000),\n"
	"  -n COUNT    or after this many replies, or 20 replies after SIGTERM\n";

struct options {
	unsigned int depth, windows, count, rate;
	uint64_t interval, patience, warm_up, length, report;
	bool notify, utilization;
};

struct window {
	uint64_t start, end;
	uint64_t pause;			/* the longest time without a successful reply */
	unsigned int first, count;	/* its part of latencies[] */
	unsigned int errors;
	double idle_s;			/* of the CPU; only with -u */
};

static struct options options = { .depth = 1, .windows = 1, .length = 60000 * MS };
static struct connection connection = {
	.address = "127.0.0.1", .port = 2379, .group = "kv", .size = 64,
};

static struct window windows[1 + WINDOWS_MAX], *window = windows;	/* the first: warm-up */
static uint64_t sent_at[REQUESTS_MAX], latencies[REQUESTS_MAX];
static uint64_t last_request, last_reply, next_report = UINT64_MAX;
static unsigned int requests, replies;
static unsigned int awaited, oldest_awaited;	/* older requests were given up */
static volatile sig_atomic_t signalled;

int connect_tcp(const char *address, uint16_t port)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(port) };
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0)
		die("socket");
	errno = EINVAL;
	if (!inet_aton(address, &to.sin_addr) || connect(fd, (struct sockaddr *)&to, sizeof(to)))
		die(address);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	return fd;
}

void flush(struct connection *connection)
{
	if (connection->used &&
	    write(connection->fd, connection->out, connection->used) != (ssize_t)connection->used)
		die("write");
	connection->used = 0;
}

static void note_pause(uint64_t now)
{
	if (now - last_reply > window->pause)
		window->pause = now - last_reply;
}

void answered(uint32_t id, enum outcome outcome, uint64_t now)
{
	if (id >= requests || (outcome == FAILED && !options.patience && !options.rate)) {
		fprintf(stderr, "loadgen: request %u failed\n", id);
		exit(1);
	}
	/* With -p, a request that fails is not replaced any sooner than one that is lost. */
	if (id >= oldest_awaited && (outcome == SUCCEEDED || !options.patience))
		awaited--;
	if (outcome != SUCCEEDED) {
		window->errors++;
		return;
	}
	latencies[replies++] = now - sent_at[id];
	window->count++;
	note_pause(now);
	last_reply = now;
}

/* Returns false if the depth or flow control allows no further request. */
static bool send_request(const struct client *client, uint64_t due)
{
	if (awaited == options.depth)
		return false;
	if (requests == REQUESTS_MAX) {
		errno = E2BIG;
		die("too many requests");
	}
	if (!client->request(&connection, requests))
		return false;
	sent_at[requests++] = due;
	last_request = due;
	awaited++;
	if (connection.used > VALUE_MAX)
		flush(&connection);
	return true;
}

/* Both loops return the time at which to call them again even if no reply arrives. */
static uint64_t send_closed_loop(const struct client *client, uint64_t now)
{
	if (options.patience && now >= last_request + options.patience) {
		oldest_awaited = requests;
		awaited = 0;
		last_request = now;
	}
	if (awaited < options.depth && now < last_request + options.interval)
		return last_request + options.interval;
	while (send_request(client, now))
		;
	return options.patience ? last_request + options.patience : UINT64_MAX;
}

/* A request that cannot be sent yet keeps its time, so a stall counts for every arrival in it. */
static uint64_t send_open_loop(const struct client *client, uint64_t now)
{
	static uint64_t due;

	for (due = due ?: now; due <= now && send_request(client, due);) {
		due += (uint64_t)(-log(1 - drand48()) * 1e9 / options.rate);
		/* Distinct values make a comparison of the logs meaningful. */
		memcpy(connection.value, &requests, sizeof(requests));
	}
	return due > now ? due : UINT64_MAX;
}

static uint64_t send_requests(const struct client *client, uint64_t now)
{
	uint64_t until = (options.rate ? send_open_loop : send_closed_loop)(client, now);

	flush(&connection);
	return until;
}

static void report_replies(void)
{
	static unsigned int reported;

	if (!reported)
		reported = windows[0].count;
	dprintf(STDOUT_FILENO, "%u\n", replies - reported);
	reported = replies;
	next_report += options.report;
}

static double idle_seconds(void)
{
	FILE *file = fopen("/proc/uptime", "r");
	double idle;

	if (!file || fscanf(file, "%*f %lf", &idle) != 1)
		die("/proc/uptime");
	fclose(file);
	return idle;
}

static void run_window(const struct client *client, uint64_t length, unsigned int count)
{
	uint64_t now = window->start, due = now + length, limit = due + STALL_NS;
	double idle_s = options.utilization ? idle_seconds() : 0;

	window->first = replies;
	while (last_reply < due && now < limit && (!count || window->count < count)) {
		struct pollfd input = { .fd = connection.fd, .events = POLLIN };
		uint64_t until = send_requests(client, now), wait;
		struct timespec timeout;

		now = now_ns();
		until = until < limit ? until : limit;
		until = until < next_report ? until : next_report;
		wait = until > now ? until - now : 0;
		timeout.tv_sec = wait / (1000 * MS);
		timeout.tv_nsec = wait % (1000 * MS);
		if (client->blocks || ppoll(&input, 1, &timeout, NULL) > 0)
			client->receive(&connection);
		if (signalled) {
			count = window->count + REPLIES_AFTER_SIGNAL;
			signalled = false;
		}
		now = now_ns();
		if (now >= next_report)
			report_replies();
	}
	if (options.utilization)
		window->idle_s = idle_seconds() - idle_s;
	note_pause(now);
	window->end = now;
}

/* If there was no reply, the window's length is a lower bound of every percentile. */
static double percentile_ms(const struct window *w, unsigned int per_mille)
{
	if (!w->count)
		return (w->end - w->start) / 1e6;
	return latencies[w->first + ((uint64_t)w->count * per_mille + 999) / 1000 - 1] / 1e6;
}

static void print_window(const struct window *w)
{
	double seconds = (w->end - w->start) / 1e9;

	qsort(latencies + w->first, w->count, sizeof(*latencies), compare_times);
	printf("{\"count\":%u,\"errors\":%u,\"seconds\":%.6f,\"per_s\":%.3f,", w->count, w->errors,
	       seconds, w->count / seconds);
	if (options.utilization)
		printf("\"busy_percent\":%.0f,", 100 - 100 * w->idle_s / seconds);
	if (options.rate)
		printf("\"max_ms\":%.4f,", percentile_ms(w, 1000));
	printf("\"p50_ms\":%.4f,\"p99_ms\":%.4f,\"p999_ms\":%.4f,\"pause_ms\":%.4f}\n",
	       percentile_ms(w, 500), percentile_ms(w, 990), percentile_ms(w, 999), w->pause / 1e6);
}

static void bad_usage(void)
{
	fputs(usage, stderr);
	exit(2);
}

static unsigned int number(unsigned int least, unsigned int most)
{
	char *end;
	unsigned long value = strtoul(optarg, &end, 10);

	if (end == optarg || *end || value < least || value > most)
		bad_usage();
	return value;
}

static void parse_option(int option)
{
	switch (option) {
	case 'a':
		connection.address = optarg;
		break;
	case 'P':
		connection.port = number(1, UINT16_MAX);
		break;
	case 'g':
		connection.group = optarg;
		break;
	case 'D':
		connection.directory = optarg;
		break;
	case 'R':
		connection.reads = true;
		break;
	case 'd':
		options.depth = number(0, 65536);
		break;
	case 's':
		connection.size = number(1, VALUE_MAX);
		break;
	case 'i':
		options.interval = number(1, UINT32_MAX) * MS;
		break;
	case 'r':
		options.rate = number(1, UINT32_MAX);
		break;
	case 'p':
		options.patience = number(1, UINT32_MAX) * MS;
		break;
	case 'T':
		connection.timeout_ms = number(1, UINT32_MAX);
		break;
	case 'l':
		options.report = number(1, UINT32_MAX) * MS;
		break;
	case 'u':
		options.utilization = true;
		break;
	case 'w':
		options.warm_up = number(0, UINT32_MAX) * MS;
		break;
	case 'N':
		options.notify = true;
		break;
	case 'k':
		options.windows = number(1, WINDOWS_MAX);
		break;
	case 't':
		options.length = number(1, UINT32_MAX) * MS;
		break;
	case 'n':
		options.count = number(1, REQUESTS_MAX);
		break;
	default:
		bad_usage();
	}
}

static void on_signal(int number)
{
	(void)number;
	signalled = true;
}

int main(int argc, char **argv)
{
	const struct client *client = NULL;
	int option;

	while ((option = getopt(argc, argv, "a:P:g:D:Rd:s:i:r:p:T:l:uw:Nk:t:n:")) > 0)
		parse_option(option);
	if (optind == argc - 1 && !strcmp(argv[optind], "paxos"))
		client = &paxos_client;
	else if (optind == argc - 1 && !strcmp(argv[optind], "library"))
		client = &library_client;
	else if (optind == argc - 1 && !strcmp(argv[optind], "blocking"))
		client = &blocking_client;
	else if (optind == argc - 1 && !strcmp(argv[optind], "redis"))
		client = &redis_client;
	else if (optind == argc - 1 && !strcmp(argv[optind], "pipeline"))
		client = &pipeline_client;
	else if (optind == argc - 1 && !strcmp(argv[optind], "etcd"))
		client = &etcd_client;
	else
		bad_usage();

	memset(connection.value, 'v', connection.size);
	prctl(PR_SET_TIMERSLACK, 1);
	signal(SIGTERM, on_signal);
	client->open(&connection);
	last_reply = now_ns();
	window->start = last_reply;
	run_window(client, options.warm_up, 0);
	if (options.notify && write(STDOUT_FILENO, "\n", 1) != 1)
		die("stdout");
	if (options.report)
		next_report = window->end + options.report;
	while (window < windows + options.windows) {
		window[1].start = window->end;
		window++;
		run_window(client, options.length, options.count);
	}
	for (unsigned int i = 1; i <= options.windows; i++)
		print_window(&windows[i]);
	return 0;
}
