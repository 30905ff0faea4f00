// SPDX-License-Identifier: GPL-2.0
/*
 * A client of NATS JetStream, which connects to the server on its own host:
 *
 *	publisher create	add a stream with three replicas
 *	publisher settle	wait until no follower lags, and print the leader's name
 *	publisher WINDOW FILE	publish each line of the file, and print its own CPU time per line
 *
 * It speaks the text protocol itself, because libnats limits the rate before the server does.
 * Publishing succeeds once the stream has acknowledged all lines with consecutive numbers.
 */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <string.h>
#include <unistd.h>

#include "../times.h"

#define STREAM "s"		/* also its subject */
#define PORT 4222
#define WAIT_S 30
#define CREATE_WAIT_S 2		/* a cluster without a leader drops the request */
#define RETRY_MS 100
#define BUFFER_BYTES 65536

static char input[BUFFER_BYTES], *unread = input, *input_end = input;
static char inbox[16];
static FILE *output;

static void connect_locally(time_t wait_s)
{
	struct sockaddr_in to = {
		.sin_family = AF_INET,
		.sin_port = htons(PORT),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	struct timeval patience = { .tv_sec = wait_s };
	static char buffer[BUFFER_BYTES];
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0 || connect(fd, (struct sockaddr *)&to, sizeof(to)))
		die("connect");
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	output = fdopen(fd, "w");
	if (!output || setvbuf(output, buffer, _IOFBF, sizeof(buffer)))
		die("fdopen");
	snprintf(inbox, sizeof(inbox), "i%d", getpid());
	/* With no_responders, a request that no server handles gets an empty reply at once. */
	fputs("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\n", output);
	fprintf(output, "SUB %s 1\r\n", inbox);
}

/* Requests are sent only when the input runs out, so that a batch of replies causes one write. */
static void read_more(void)
{
	size_t kept = input_end - unread;
	ssize_t got;

	if (fflush(output))
		die("write");
	unread = memmove(input, unread, kept);
	got = read(fileno(output), input + kept, sizeof(input) - kept);
	if (got < 0)
		die("read");
	if (!got)
		errx(1, "the server closed the connection");
	input_end = input + kept + got;
}

/* The line is valid until the next call. */
static char *read_line(void)
{
	char *line, *end;

	while (!(end = memchr(unread, '\n', input_end - unread)))
		read_more();
	line = unread;
	unread = end + 1;
	*end = '\0';
	return line;
}

/* JetStream replies with one line of JSON.  Only the server's own refusals have headers. */
static char *read_reply(void)
{
	for (;;) {
		char *line = read_line();

		if (!strncmp(line, "MSG ", 4))
			return read_line();
		if (!strncmp(line, "HMSG ", 5))
			errx(1, "JetStream is unavailable: %s", read_line());
		if (!strncmp(line, "-ERR", 4))
			errx(1, "%s", line);
		if (!strncmp(line, "PING", 4))
			fputs("PONG\r\n", output);
	}
}

static void send_message(const char *subject, const char *data, size_t size)
{
	fprintf(output, "PUB %s %s %zu\r\n", subject, inbox, size);
	fwrite(data, 1, size, output);
	fputs("\r\n", output);
}

static char *request(const char *subject, const char *json)
{
	char *reply;

	send_message(subject, json, strlen(json));
	reply = read_reply();
	if (strstr(reply, "\"error\""))
		errx(1, "%s failed: %s", subject, reply);
	return reply;
}

static char *after(char *text, const char *key)
{
	char *found = text ? strstr(text, key) : nullptr;

	return found ? found + strlen(key) : nullptr;
}

static void create(void)
{
	request("$JS.API.STREAM.CREATE." STREAM,
		"{\"name\":\"" STREAM "\",\"storage\":\"file\",\"num_replicas\":3}");
}

static void settle(void)
{
	static const char current[] = "\"current\":true";

	for (unsigned int ms = 0; ms < WAIT_S * 1000; ms += RETRY_MS) {
		char *info = request("$JS.API.STREAM.INFO." STREAM, "");
		char *leader = after(info, "\"leader\":\"");

		/* The reply lists the two followers, and omits a lag of zero. */
		if (after(after(leader, current), current) && !after(leader, "\"lag\":")) {
			puts(strsep(&leader, "\""));
			return;
		}
		usleep(RETRY_MS * 1000);
	}
	errx(1, "a follower of the stream lags");
}

static void read_acknowledgment(void)
{
	static unsigned long previous;
	char *reply = read_reply(), *text = after(reply, "\"seq\":");
	unsigned long sequence = text ? strtoul(text, nullptr, 10) : 0;

	if (!sequence || (previous && sequence != previous + 1))
		errx(1, "the stream refused or skipped a line: %s", reply);
	previous = sequence;
}

static void publish(unsigned int window, const char *path)
{
	FILE *file = fopen(path, "r");
	unsigned int lines = 0, pending = 0;
	char *line = nullptr;
	size_t size = 0;
	ssize_t length;

	if (!file)
		die(path);
	for (; (length = getline(&line, &size, file)) > 0; lines++) {
		send_message(STREAM, line, length - (line[length - 1] == '\n'));
		if (++pending == window) {
			read_acknowledgment();
			pending--;
		}
	}
	while (pending--)
		read_acknowledgment();
	printf("{\"each_us\":%.2f}\n", 1e6 * clock() / CLOCKS_PER_SEC / lines);
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], "create")) {
		connect_locally(CREATE_WAIT_S);
		create();
	} else if (argc == 2 && !strcmp(argv[1], "settle")) {
		connect_locally(WAIT_S);
		settle();
	} else if (argc == 3 && atoi(argv[1]) > 0) {
		connect_locally(WAIT_S);
		publish(atoi(argv[1]), argv[2]);
	} else {
		fputs("publisher create | settle | WINDOW FILE\n", stderr);
		return 2;
	}
	return 0;
}
