// SPDX-License-Identifier: GPL-2.0
/*
 * A replicated key-value server.  Run it on every host of a group:
 *
 *	gcc kv.c $(pkg-config --cflags --libs libpaxos) -o kv
 *	./kv [-l ADDRESS] [-p PORT] [-i BACKUP] GROUP DIRECTORY
 *	echo 'INCR visits' | nc -N 127.0.0.1 7379
 *
 * A request is a line of text, and replies have the format of Redis.  There is no authentication.
 *
 *	SET KEY VALUE, INCR KEY		writes
 *	MULTI, commands, EXEC		lines that are applied atomically; send them together
 *	GET KEY, DUMP			linearizable reads of one key and of all keys
 *	SAVE				updates DIRECTORY/snapshot
 *	INFO				the state of this host
 *
 * -i imports the output of "paxosctl backup" into a new group.
 * After an error reply nothing has changed.  If the outcome is unknown, the connection is closed.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libpaxos.h>
#include <limits.h>
#include <poll.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CLIENTS_MAX 128
#define REQUEST_MAX 65536

struct pair {
	char *key, *value;
};

/* A client has one request at a time, which stays at the start of @input until it is answered. */
struct client {
	enum { UNUSED, RECEIVING, WAITING, SENDING } state;
	int fd;
	size_t received, request_length;
	FILE *reply;		/* writes to @output */
	char *output;
	size_t output_length, sent;
	char input[REQUEST_MAX + 1];
};

static struct paxos *paxos;
static void *pairs;		/* the replicated state: a tree for tsearch() */
static FILE *discard;		/* takes the replies to requests of other hosts */
static struct client clients[CLIENTS_MAX];

/* A host that cannot apply a value must stop, or its state would differ from the others'. */
static void *must(void *allocated)
{
	if (!allocated)
		errx(1, "out of memory");
	return allocated;
}

/* The state machine.  Its results depend only on the state and the request. */

static int compare_keys(const void *a, const void *b)
{
	return strcmp(((const struct pair *)a)->key, ((const struct pair *)b)->key);
}

static void free_pair(void *item)
{
	struct pair *pair = item;

	free(pair->key);
	free(pair->value);
	free(pair);
}

static const char *get(char *key)
{
	struct pair wanted = { .key = key }, **found = tfind(&wanted, &pairs, compare_keys);

	return found ? (*found)->value : NULL;
}

static void set(const char *key, const char *value)
{
	struct pair *pair = must(malloc(sizeof(*pair))), **place;

	*pair = (struct pair){ must(strdup(key)), must(strdup(value)) };
	place = must(tsearch(pair, &pairs, compare_keys));
	if (*place != pair)
		free_pair(*place);
	*place = pair;
}

static void increment(char *key, FILE *reply)
{
	const char *old = get(key);
	char text[24], *end;
	long long number = strtoll(old ? old : "0", &end, 10);

	if (*end || number == LLONG_MIN || number == LLONG_MAX) {
		fputs("-ERR the value is not an integer or is out of range\r\n", reply);
		return;
	}
	snprintf(text, sizeof(text), "%lld", number + 1);
	set(key, text);
	fprintf(reply, ":%s\r\n", text);
}

static void reply_string(FILE *reply, const char *text)
{
	if (text)
		fprintf(reply, "$%zu\r\n%s\r\n", strlen(text), text);
	else
		fputs("$-1\r\n", reply);
}

static void execute_line(char *line, FILE *reply)
{
	char *rest = strsep(&line, "\r\n");
	char *command = strsep(&rest, " ");
	char *key = strsep(&rest, " ");

	if (!strcmp(command, "SET") && rest) {
		set(key, rest);
		fputs("+OK\r\n", reply);
	} else if (!strcmp(command, "INCR") && key && !rest) {
		increment(key, reply);
	} else if (!strcmp(command, "GET") && key && !rest) {
		reply_string(reply, get(key));
	} else {
		fputs("-ERR expected SET KEY VALUE, INCR KEY or GET KEY\r\n", reply);
	}
}

static bool is_command(const char *line, const char *name)
{
	size_t length = strcspn(line, " \r\n");

	return length == strlen(name) && !memcmp(line, name, length);
}

static void execute_transaction(char *lines, FILE *reply)
{
	int count = 0;

	fputs("+OK\r\n", reply);
	strsep(&lines, "\n");
	for (char *at = lines; at && !is_command(at, "EXEC") && (at = strchr(at, '\n')); at++) {
		fputs("+QUEUED\r\n", reply);
		count++;
	}
	fprintf(reply, "*%d\r\n", count);
	while (count--)
		execute_line(strsep(&lines, "\n"), reply);
}

static void execute(const char *request, size_t length, FILE *reply)
{
	char *copy = must(strndup(request, length));

	if (is_command(copy, "MULTI"))
		execute_transaction(copy, reply);
	else
		execute_line(copy, reply);
	free(copy);
}

/* For twalk_r(), which visits the keys in order.  A snapshot is a list of SET commands. */
static void print_pair(const void *node, VISIT visit, void *file)
{
	const struct pair *pair = *(struct pair *const *)node;

	if (visit == postorder || visit == leaf)
		fprintf(file, "SET %s %s\n", pair->key, pair->value);
}

/* The callbacks of libpaxos. */

static void apply(void *user, const void *value, size_t length, void *request)
{
	struct client *client = request;

	(void)user;
	execute(value, length, client ? client->reply : discard);
}

static int save(void *user, int fd)
{
	FILE *file = fdopen(dup(fd), "w");
	int error;

	(void)user;
	if (!file)
		return -errno;
	twalk_r(pairs, print_pair, file);
	error = fflush(file) || ferror(file) ? -errno : 0;
	fclose(file);
	if (error)
		warnx("cannot write a snapshot: %s", strerror(-error));
	else
		warnx("saved a snapshot");
	return error;
}

static int restore(void *user, int fd)
{
	FILE *file = fdopen(dup(fd), "r");
	char *line = NULL;
	size_t size = 0;
	int error;

	(void)user;
	if (!file)
		return -errno;
	tdestroy(pairs, free_pair);
	pairs = NULL;
	while (getline(&line, &size, file) > 0)
		execute_line(line, discard);
	error = feof(file) ? 0 : -errno;
	free(line);
	fclose(file);
	if (error)
		warnx("cannot read a snapshot: %s", strerror(-error));
	else
		warnx("read a snapshot");
	return error;
}

/* FNV-1a, over the pairs in order. */
static void hash_pair(const void *node, VISIT visit, void *context)
{
	const struct pair *pair = *(struct pair *const *)node;
	const char *texts[2] = { pair->key, pair->value };
	uint64_t *hash = context;

	for (int i = 0; i < 2 && (visit == postorder || visit == leaf); i++)
		for (size_t at = 0, length = strlen(texts[i]); at <= length; at++)
			*hash = (*hash ^ (unsigned char)texts[i][at]) * 0x100000001b3;
}

static int digest(void *user, uint64_t *hash)
{
	(void)user;
	*hash = 0xcbf29ce484222325;
	twalk_r(pairs, hash_pair, hash);
	return 0;
}

static void reply_dump(FILE *reply)
{
	char *text;
	size_t length;
	FILE *file = must(open_memstream(&text, &length));

	twalk_r(pairs, print_pair, file);
	fclose(file);
	reply_string(reply, must(text));
	free(text);
}

static void finish_reply(struct client *client)
{
	fclose(client->reply);
	must(client->output);
	client->sent = 0;
	client->state = SENDING;
}

static void disconnect(struct client *client)
{
	if (client->state == SENDING)
		free(client->output);
	close(client->fd);
	client->state = UNUSED;
}

/* apply() has already written the reply to a write.  A read may now use the local state. */
static void done(void *user, void *request, int error, const char *message)
{
	struct client *client = request;

	(void)user;
	if (!client)
		return;
	if (error)
		fprintf(client->reply, "-ERR %s\r\n", message);
	else if (is_command(client->input, "GET"))
		execute(client->input, client->request_length, client->reply);
	else if (is_command(client->input, "DUMP"))
		reply_dump(client->reply);
	else if (is_command(client->input, "SAVE"))
		fputs("+OK\r\n", client->reply);
	finish_reply(client);
	if (error == -ETIMEDOUT)
		disconnect(client);
}

/* The server. */

static void reply_info(FILE *reply)
{
	struct paxos_info info = { .size = sizeof(info) };

	if (paxos_info(paxos, &info)) {
		fprintf(reply, "-ERR %s\r\n", paxos_error(paxos));
		return;
	}
	fprintf(reply, "+ready=%d applied=%" PRIu64 " saved=%" PRIu64 " skipped=%" PRIu64 " %s\r\n",
		info.ready, info.applied, info.saved, info.skipped, info.reason);
}

static void start_request(struct client *client)
{
	const char *line = client->input;
	int error = 0;

	client->reply = must(open_memstream(&client->output, &client->output_length));
	client->state = WAITING;
	if (is_command(line, "SET") || is_command(line, "INCR") || is_command(line, "MULTI")) {
		error = paxos_submit(paxos, line, client->request_length, client);
	} else if (is_command(line, "GET") || is_command(line, "DUMP")) {
		error = paxos_read(paxos, client);
	} else if (is_command(line, "SAVE")) {
		error = paxos_snapshot(paxos, client);
	} else if (is_command(line, "INFO")) {
		reply_info(client->reply);
		finish_reply(client);
	} else {
		done(NULL, client, -EINVAL, "unknown command");
	}
	if (error)
		done(NULL, client, error, paxos_error(paxos));
}

/* The length of the first request, or 0 if it is incomplete. */
static size_t request_length(const char *input)
{
	for (const char *line = input, *end; (end = strchr(line, '\n')); line = end + 1)
		if (!is_command(input, "MULTI") || is_command(line, "EXEC"))
			return end + 1 - input;
	return 0;
}

/* Returns false if the client has left, or its request is too long. */
static bool receive_input(struct client *client)
{
	ssize_t count = read(client->fd, client->input + client->received,
			     REQUEST_MAX - client->received);

	if (count <= 0)
		return count < 0 && errno == EAGAIN;
	client->received += count;
	return true;
}

static bool send_output(struct client *client)
{
	ssize_t count = send(client->fd, client->output + client->sent,
			     client->output_length - client->sent, MSG_NOSIGNAL);

	if (count < 0)
		return errno == EAGAIN;
	client->sent += count;
	if (client->sent == client->output_length) {
		free(client->output);
		client->received -= client->request_length;
		memmove(client->input, client->input + client->request_length, client->received);
		client->state = RECEIVING;
	}
	return true;
}

static void serve(struct client *client)
{
	if (!(client->state == SENDING ? send_output(client) : receive_input(client)))
		disconnect(client);
	if (client->state != RECEIVING)
		return;
	client->input[client->received] = '\0';
	client->request_length = request_length(client->input);
	if (client->request_length)
		start_request(client);
}

static void accept_client(int listener)
{
	int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);

	if (fd < 0)
		return;
	for (struct client *client = clients; client < clients + CLIENTS_MAX; client++) {
		if (client->state == UNUSED) {
			client->state = RECEIVING;
			client->fd = fd;
			client->received = 0;
			return;
		}
	}
	close(fd);
}

static void run(int listener)
{
	struct pollfd fds[2 + CLIENTS_MAX] = {
		{ .fd = paxos_fd(paxos), .events = POLLIN },
		{ .fd = listener, .events = POLLIN },
	};
	struct client *polled[2 + CLIENTS_MAX];

	if (fds[0].fd < 0)
		errx(1, "%s", paxos_error(paxos));
	for (;;) {
		int count = 2;

		for (struct client *client = clients; client < clients + CLIENTS_MAX; client++) {
			if (client->state == UNUSED || client->state == WAITING)
				continue;
			fds[count].fd = client->fd;
			fds[count].events = client->state == SENDING ? POLLOUT : POLLIN;
			polled[count++] = client;
		}
		if (poll(fds, count, -1) < 0)
			err(1, "poll");
		for (int i = 2; i < count; i++)
			if (fds[i].revents)
				serve(polled[i]);
		if (fds[1].revents)
			accept_client(listener);
		if (fds[0].revents && paxos_process(paxos, 0))
			errx(1, "%s", paxos_error(paxos));
	}
}

static int listen_on(const char *host, const char *port)
{
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), on = 1;
	char *end;
	long number = strtol(port, &end, 10);
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(number) };

	if (inet_pton(AF_INET, host, &address.sin_addr) != 1)
		errx(2, "'%s' is not an IPv4 address", host);
	if (*end || number < 1 || number > 65535)
		errx(2, "'%s' is not a port number", port);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) ||
	    bind(fd, (struct sockaddr *)&address, sizeof(address)) || listen(fd, SOMAXCONN))
		err(1, "cannot listen on %s:%s", host, port);
	return fd;
}

static void import(const char *backup)
{
	int fd = open(backup, O_RDONLY);

	if (fd < 0)
		err(1, "%s", backup);
	if (paxos_import(paxos, fd, NULL) || paxos_wait(paxos))
		errx(1, "%s: %s", backup, paxos_error(paxos));
	close(fd);
}

int main(int argc, char **argv)
{
	struct paxos_options options = {
		.size = sizeof(options),
		.apply = apply, .save = save, .restore = restore, .done = done, .digest = digest,
	};
	const char *host = "127.0.0.1", *port = "7379", *backup = NULL;
	int option, listener;

	while ((option = getopt(argc, argv, "l:p:i:")) > 0 && option != '?') {
		if (option == 'l')
			host = optarg;
		else if (option == 'p')
			port = optarg;
		else
			backup = optarg;
	}
	if (option == '?' || optind + 2 != argc)
		errx(2, "usage: kv [-l ADDRESS] [-p PORT] [-i BACKUP] GROUP DIRECTORY");
	options.group = argv[optind];
	options.directory = argv[optind + 1];
	discard = must(fopencookie(NULL, "w", (cookie_io_functions_t){ 0 }));
	listener = listen_on(host, port);
	if (paxos_open(&paxos, &options))
		errx(1, "%s", paxos_error(paxos));
	if (backup)
		import(backup);
	run(listener);
}
