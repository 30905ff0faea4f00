// SPDX-License-Identifier: GPL-2.0
/*
 * The port for pipelines: a thread that stands between its clients and the server's own port.
 *
 * Redis lets a client's next command wait until the one before is answered.  So what a client has
 * sent in the meantime goes as one, PAXOS.PIPE, and its answers come back as one array.  What
 * cannot be joined goes alone.  After a command that changes what a connection is, like SUBSCRIBE,
 * the two sides just talk to each other.
 *
 * The thread uses nothing of Redis and nothing of the module but the table of commands, which does
 * not change any more.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../server/host.h"
#include "../server/bytes.h"
#include "../server/call.h"
#include "command.h"
#include "../log/entry.h"
#include "pipelines.h"
#include "request.h"
#include "resp.h"

#define JOINED_MAX 1000		/* commands */
#define JOINED_BYTES 24000	/* of them: a slot holds 32768 */
#define READ_BYTES 65536
#define WAITING_BYTES (1u << 30)	/* of one side, or for it; then the link ends */
#define EVENTS 64
#define CANNOT "-PAXOSPIPE"	/* what cannot be joined after all; it goes one by one */

/* Bytes that come at one end, and go at the other. */
struct queue {
	struct bytes bytes;
	size_t gone;		/* of them */
};

struct side {
	int fd;
	struct queue in, out;
	struct link *link;
};

struct link {
	struct side client, server;
	bool plain;		/* they just talk to each other */
	bool asked;		/* an answer is awaited */
	size_t taken;		/* bytes of client.in that it is for */
	int count;		/* commands in them */
	int alone;		/* that are left to go one by one */
	bool gone;
};

static int port, listener = -1, events_fd;
static struct sockaddr_in server = { .sin_family = AF_INET };

static const char *head_of(const struct queue *queue)
{
	return (char *)queue->bytes.at + queue->gone;
}

static size_t left_in(const struct queue *queue)
{
	return queue->bytes.size - queue->gone;
}

/* The rest moves up when it is the smaller part: so a byte is moved once, as a rule. */
static void drop(struct queue *queue, size_t size)
{
	struct bytes *bytes = &queue->bytes;

	queue->gone += size;
	if (left_in(queue) > queue->gone)
		return;
	bytes->size -= queue->gone;
	memmove(bytes->at, bytes->at + queue->gone, bytes->size);
	queue->gone = 0;
}

static void put(struct queue *queue, const void *from, size_t size)
{
	bytes_put(&queue->bytes, from, size);
}

static void put_text(struct bytes *bytes, const char *text)
{
	bytes_put(bytes, text, strlen(text));
}

static struct command *command_of(const struct resp_command *command)
{
	return command_look(command->first.at, command->first.size);
}

/* It has other than one answer, or changes what those after it mean. */
static bool changes_connection(const struct resp_command *from)
{
	static const char *const names[] = {
		"multi", "watch", "monitor", "subscribe", "psubscribe", "ssubscribe", "sync",
		"client", "reset", "quit",
	};
	const struct command *command = command_of(from);

	for (size_t i = 0; command && i < sizeof(names) / sizeof(names[0]); i++) {
		if (!strcmp(command->name, names[i]))
			return true;
	}
	return false;
}

/* Sends what the client has sent, as far as it can go together. */
static void ask(struct link *link)
{
	struct bytes words = { 0 };
	const char *at = head_of(&link->client.in);
	size_t size = left_in(&link->client.in), more;
	struct resp_command command;
	int count = 0;
	char head[64];

	link->taken = 0;
	link->count = 0;
	while ((more = resp_command(at + link->taken, size - link->taken, &command))) {
		if (more == RESP_BROKEN || changes_connection(&command)) {
			/* What is before it goes first. */
			link->plain = !link->count;
			break;
		}
		if (link->count && (link->alone || !command_joins(command_of(&command)) ||
				    link->count == JOINED_MAX ||
				    words.size + more > JOINED_BYTES))
			break;
		snprintf(head, sizeof(head), "$%d\r\n%d\r\n",
			 snprintf(NULL, 0, "%d", command.count), command.count);
		put_text(&words, head);
		bytes_put(&words, command.words, at + link->taken + more - command.words);
		count += command.count + 1;
		link->taken += more;
		link->count++;
		if (!command_joins(command_of(&command)))
			break;
	}
	link->asked = link->count;
	if (link->count == 1) {
		put(&link->server.out, at, link->taken);
	} else if (link->count) {
		snprintf(head, sizeof(head), "*%d\r\n$10\r\nPAXOS.PIPE\r\n", count + 1);
		put_text(&link->server.out.bytes, head);
		put(&link->server.out, words.at, words.size);
	}
	bytes_free(&words);
}

static void hand_back(struct link *link, const char *answer, size_t size)
{
	const char *end = memchr(answer, '\n', size);

	/* One error for all of them. */
	if (link->count > 1 && *answer == '-') {
		for (int i = 0; i < link->count; i++)
			put(&link->client.out, answer, size);
	} else if (link->count > 1) {
		put(&link->client.out, end + 1, answer + size - end - 1);
	} else {
		put(&link->client.out, answer, size);
	}
}

/* True: there was an answer. */
static bool take_answer(struct link *link)
{
	const char *at = head_of(&link->server.in);
	size_t size = resp_answer(at, left_in(&link->server.in));

	if (!size)
		return false;
	if (size == RESP_BROKEN) {
		link->gone = true;
		return false;
	}
	link->asked = false;
	if (link->count > 1 && size > strlen(CANNOT) && !memcmp(at, CANNOT, strlen(CANNOT))) {
		link->alone = link->count;
	} else {
		hand_back(link, at, size);
		drop(&link->client.in, link->taken);
		link->alone -= !!link->alone;
	}
	drop(&link->server.in, size);
	return true;
}

static void move(struct queue *from, struct queue *to)
{
	size_t size = left_in(from);

	put(to, head_of(from), size);
	drop(from, size);
}

static void flush(struct side *side)
{
	size_t left = left_in(&side->out);
	ssize_t size = left ? write(side->fd, head_of(&side->out), left) : 0;
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = side };

	if (size < 0 && errno != EAGAIN)
		side->link->gone = true;
	if (size > 0)
		drop(&side->out, size);
	if (left_in(&side->out) > WAITING_BYTES)
		side->link->gone = true;
	if (left_in(&side->out))
		event.events |= EPOLLOUT;
	epoll_ctl(events_fd, EPOLL_CTL_MOD, side->fd, &event);
}

static void go_on(struct link *link)
{
	do {
		if (!link->asked && !link->plain)
			ask(link);
	} while (link->asked && take_answer(link));
	if (link->plain) {
		move(&link->client.in, &link->server.out);
		move(&link->server.in, &link->client.out);
	}
	flush(&link->client);
	flush(&link->server);
}

static void fill(struct side *side)
{
	static char buffer[READ_BYTES];
	ssize_t size = read(side->fd, buffer, sizeof(buffer));

	if (size > 0)
		put(&side->in, buffer, size);
	if (left_in(&side->in) > WAITING_BYTES)
		side->link->gone = true;
	if (!size || (size < 0 && errno != EAGAIN))
		side->link->gone = true;
}

static void free_side(struct side *side)
{
	if (side->fd >= 0)
		close(side->fd);
	bytes_free(&side->in.bytes);
	bytes_free(&side->out.bytes);
}

static void end_link(struct link *link)
{
	free_side(&link->client);
	free_side(&link->server);
	free(link);
}

static bool watch(struct side *side, struct link *link, int fd)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = side };
	int on = 1;

	side->fd = fd;
	side->link = link;
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	return !fcntl(fd, F_SETFL, O_NONBLOCK) &&
	       !epoll_ctl(events_fd, EPOLL_CTL_ADD, fd, &event);
}

static void begin_link(void)
{
	int client = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	struct link *link;
	int fd;

	if (client < 0)
		return;
	link = must(calloc(1, sizeof(*link)));
	link->client.fd = client;
	fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	link->server.fd = fd;
	if (fd < 0 || connect(fd, (struct sockaddr *)&server, sizeof(server)) ||
	    !watch(&link->client, link, client) || !watch(&link->server, link, fd))
		end_link(link);
}

/* A link may have two events at once: it ends after the last. */
static void *work(void *user)
{
	struct epoll_event events[EVENTS], event = { .events = EPOLLIN };

	(void)user;
	epoll_ctl(events_fd, EPOLL_CTL_ADD, listener, &event);
	for (;;) {
		int count = epoll_wait(events_fd, events, EVENTS, -1);

		for (int i = 0; i < count; i++) {
			struct side *side = events[i].data.ptr;

			if (!side) {
				begin_link();
				continue;
			}
			if (events[i].events & ~EPOLLOUT)
				fill(side);
			if (!side->link->gone)
				go_on(side->link);
		}
		for (int i = 0; i < count; i++) {
			struct side *side = events[i].data.ptr;
			struct link *link = side ? side->link : NULL;

			if (!link || !link->gone)
				continue;
			for (int j = i; j < count; j++) {
				side = events[j].data.ptr;
				if (side && side->link == link)
					events[j].data.ptr = NULL;
			}
			end_link(link);
		}
	}
	return NULL;
}

/* PAXOS.PIPE count word... count word...: one entry, whose answers are an array. */
static int join(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct bytes operation = { 0 }, commands = { 0 };
	uint32_t joined = 0;
	long long count;

	for (int at = 1; at < argc; at += count) {
		if (redis.to_integer(argv[at++], &count) || count < 1 || count > argc - at) {
			bytes_free(&commands);
			return redis.wrong_arity(ctx);
		}
		if (!request_may_join(ctx, argv + at, count)) {
			bytes_free(&commands);
			return redis.answer_error(ctx, CANNOT + 1);
		}
		entry_put_command(&commands, redis.selected_db(ctx), argv + at, count);
		joined++;
	}
	bytes_put_u32(&operation, OPERATION_EXEC);
	bytes_put_u32(&operation, 0);		/* no rules: no scripts */
	bytes_put_u32(&operation, 0);		/* nothing was watched */
	bytes_put_u32(&operation, joined);
	bytes_put(&operation, commands.at, commands.size);
	bytes_free(&commands);
	request_send(ctx, &operation);
	return REDIS_OK;
}

const char *pipelines_open(struct redis_ctx *ctx, int at)
{
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(at) };
	char text[64], guarded[8];
	int on = 1;

	port = at;
	if (command_create(ctx, "paxos.pipe", join, "deny-script", 0))
		return "cannot register the PAXOS.PIPE command";
	command_named("paxos.pipe")->class = COMMAND_OWN;
	command_named("paxos.pipe")->handle = join;
	if (!port)
		return NULL;
	call_setting("bind", text, sizeof(text));
	call_setting("protected-mode", guarded, sizeof(guarded));
	text[strcspn(text, " ")] = '\0';
	if (inet_pton(AF_INET, text, &address.sin_addr) != 1)
		return "the pipeline port requires the first bind address to be IPv4";
	/* Its clients come to the server from this host, whom that mode trusts. */
	if (!address.sin_addr.s_addr && !strcmp(guarded, "yes"))
		return "a pipeline port on all addresses requires protected-mode no";
	server.sin_addr = address.sin_addr;
	if (!address.sin_addr.s_addr)
		server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	if (bind(listener, (struct sockaddr *)&address, sizeof(address)))
		return "the pipeline port is already in use";
	return NULL;
}

/* Redis forks to save: a child that outlives it must not keep the port. */
static void close_in_child(void)
{
	close(listener);
}

void pipelines_begin(void)
{
	char text[16];
	pthread_t thread;

	if (!port)
		return;
	call_setting("port", text, sizeof(text));
	server.sin_port = htons(atoi(text));
	events_fd = epoll_create1(EPOLL_CLOEXEC);
	pthread_atfork(NULL, NULL, close_in_child);
	if (listen(listener, SOMAXCONN) || pthread_create(&thread, NULL, work, NULL)) {
		redis.log(call_ctx, "warning",
			  "paxos: cannot serve the pipeline port: %s",
			  strerror(errno));
		return;
	}
	pthread_detach(thread);
}
