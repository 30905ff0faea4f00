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
 * not change any more, and the output limit.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/close_range.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../server/host.h"
#include "../server/bytes.h"
#include "../server/call.h"
#include "access.h"
#include "command.h"
#include "consumers.h"
#include "../log/entry.h"
#include "../log/sets.h"
#include "listeners.h"
#include "memory.h"
#include "pipelines.h"
#include "request.h"
#include "resp.h"
#include "session.h"
#include "transaction.h"

#define JOINED_MAX 1000		/* commands */
#define JOINED_BYTES (512u << 10)	/* of them: below the least client-query-buffer-limit */
#define READ_BYTES 65536
#define WAITING_BYTES (1u << 30)	/* of one side, or for it; then the link ends */
#define BACKLOG_BYTES (256u << 10)	/* see is_throttled() */
#define EVENTS 64
#define SEPARATELY "PAXOSPIPE send these commands separately"

/* Bytes that come at one end, and go at the other. */
struct queue {
	struct bytes bytes;
	size_t gone;		/* of them */
};

struct side {
	int fd;
	struct queue in, out;
	bool ended;		/* the peer sends nothing more */
	uint32_t events;	/* being polled */
	struct link *link;	/* NULL for a listener */
};

struct link {
	struct side client, server;
	bool plain;		/* they just talk to each other */
	bool streaming;		/* it is plain because of a command such as SUBSCRIBE */
	bool shut;		/* the server has been sent the end of the stream */
	size_t awaited;		/* reply elements that are still to come */
	size_t pushed;		/* the same for a push message, which is not a reply */
	size_t taken;		/* bytes of client.in that they are for */
	size_t sent;		/* bytes of an incomplete command that the server already has */
	int joined;		/* commands in a PAXOS.PIPE whose reply has not begun */
	bool authenticated;	/* a reply has proved it; until then, the server's limits apply */
	bool may_block;		/* the command in flight can wait for ever */
	bool gone;
};

static struct {
	struct side listeners[LISTENERS_MAX];
	int keepalive_s;	/* tcp-keepalive at startup */
	int epoll, spare;	/* in the thread's own table of descriptors */
} proxy;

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
	if (!bytes->size && size > BACKLOG_BYTES)
		bytes_free(bytes);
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

static bool is(struct resp_word word, const char *text)
{
	return word.size == strlen(text) && !strncasecmp(word.at, text, word.size);
}

/* After this command, the server no longer sends exactly one reply for each command. */
static bool changes_connection(const struct resp_command *command)
{
	static const char *const names[] = {
		"monitor", "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe",
		"sunsubscribe", "sync", "replconf",
	};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (is(command->first, names[i]))
			return true;
	}
	return is(command->first, "client") &&
	       (is(command->second, "reply") || is(command->second, "tracking"));
}

static bool may_block(const struct resp_command *from, const char *end)
{
	const struct command *command = command_of(from);

	if (!is(from->first, "xread") && !is(from->first, "xreadgroup"))
		return command && command->waits_for;
	for (const char *at = from->words; at + 7 <= end; at++) {
		if (!strncasecmp(at, "\nblock\r", 7))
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
	int commands = 0;
	bool blocks, joins;
	char head[64];

	link->taken = 0;
	/* The client is not reading its errors: let the server buffer them, or disconnect it. */
	link->plain = !link->authenticated && left_in(&link->client.out) > BACKLOG_BYTES;
	if (link->plain)
		return;
	while ((more = resp_command(at + link->taken, size - link->taken, &command))) {
		if (more == RESP_BROKEN || changes_connection(&command)) {
			/* What is before it goes first. */
			link->plain = !commands;
			link->streaming = link->plain && more != RESP_BROKEN;
			break;
		}
		blocks = may_block(&command, at + link->taken + more);
		joins = !blocks && command_joins(command_of(&command));
		if (commands &&
		    (!joins || commands == JOINED_MAX || words.size + more > JOINED_BYTES))
			break;
		link->taken += more;
		commands++;
		link->may_block = blocks;
		if (is(command.first, "reset"))
			link->authenticated = false;
		if (!joins || !link->authenticated || link->sent)
			break;
		resp_put_entry(&words, &command, at + link->taken);
	}
	link->awaited = !!commands;
	if (!more && !commands && !link->authenticated && size) {
		/* The server refuses a long command before AUTH as soon as it sees the length. */
		put(&link->server.out, at + link->sent, size - link->sent);
		link->sent = size;
	} else if (commands == 1) {
		put(&link->server.out, at + link->sent, link->taken - link->sent);
		link->sent = 0;
	} else if (commands) {
		link->joined = commands;
		snprintf(head, sizeof(head), "*2\r\n$10\r\nPAXOS.PIPE\r\n$%zu\r\n", words.size);
		put_text(&words, "\r\n");
		put_text(&link->server.out.bytes, head);
		put(&link->server.out, words.at, words.size);
	}
	bytes_free(&words);
}

static bool begins(const char *at, size_t size, const char *text)
{
	return size >= strlen(text) && !memcmp(at, text, strlen(text));
}

/* The first element of the reply to PAXOS.PIPE.  After any other error, no command has run. */
static void take_batch_head(struct link *link, const char *at, size_t size)
{
	if (begins(at, size, "-TRYAGAIN") || begins(at, size, "-" CLIENT_UNKNOWN)) {
		for (int i = 0; i < link->joined; i++)
			put(&link->client.out, at, size);
	} else if (*at == '-') {
		/* Let the server judge each command, or queue it in a transaction. */
		put(&link->server.out, head_of(&link->client.in), link->taken);
		link->awaited += link->joined;
	}
	link->joined = 0;
}

/* Forwards the elements that have arrived.  True after the last one of a reply. */
static bool take_answer(struct link *link)
{
	for (;;) {
		const char *at = head_of(&link->server.in);
		size_t children, size = left_in(&link->server.in);

		/* Before AUTH, the only replies are errors and that of RESET. */
		if (size && *at != '-' && strncmp(at, "+RESET", size < 6 ? size : 6))
			link->authenticated = true;
		if (link->plain && link->authenticated)
			return false;
		size = resp_element(at, size, &children);
		if (!size)
			return false;
		/* A tracking client can redirect its invalidations to any RESP3 connection. */
		if (link->pushed || *at == '>' || !link->awaited) {
			link->pushed += children - !!link->pushed;
			put(&link->client.out, at, size);
			drop(&link->server.in, size);
			continue;
		}
		link->awaited += children - 1;
		if (link->joined)
			take_batch_head(link, at, size);
		else
			put(&link->client.out, at, size);
		drop(&link->server.in, size);
		if (!link->awaited) {
			drop(&link->client.in, link->taken);
			return true;
		}
	}
}

static void move(struct queue *from, struct queue *to)
{
	size_t size = left_in(from);

	put(to, head_of(from), size);
	drop(from, size);
}

/*
 * Unrequested output stays in the server, which has limits for it, until the client reads.  Before
 * AUTH so does all output, and input is read only as fast as the server takes it.
 */
static bool is_throttled(const struct side *side)
{
	const struct link *link = side->link;

	if (side == &link->server)
		return (link->streaming || !link->authenticated) &&
		       left_in(&link->client.out) > BACKLOG_BYTES;
	return !link->authenticated &&
	       (link->server.ended || left_in(&link->server.out) > BACKLOG_BYTES ||
		left_in(&side->in) - link->sent > BACKLOG_BYTES);
}

/* The server cannot apply its limit to replies that this thread has already read. */
static uint64_t backlog_limit(const struct side *side)
{
	uint64_t limit = memory_output_limit();

	if (side != &side->link->client || side->link->streaming || !limit)
		return WAITING_BYTES;
	return limit < WAITING_BYTES ? limit : WAITING_BYTES;
}

static void flush(struct side *side)
{
	size_t left = left_in(&side->out);
	ssize_t size = left ? send(side->fd, head_of(&side->out), left, MSG_NOSIGNAL) : 0;

	/* Like Redis, run what has been received even if the replies cannot be delivered. */
	if (size < 0 && errno != EAGAIN)
		size = left;
	if (size > 0)
		drop(&side->out, size);
	if (left_in(&side->out) > backlog_limit(side))
		side->link->gone = true;
}

static void poll_for(struct side *side)
{
	struct epoll_event event = { .data.ptr = side };

	/* Edge-triggered while not reading, because a hangup cannot be masked. */
	event.events = side->ended || is_throttled(side) ? EPOLLET : EPOLLIN;
	event.events |= left_in(&side->out) ? EPOLLOUT : 0;
	if (event.events != side->events)
		epoll_ctl(proxy.epoll, EPOLL_CTL_MOD, side->fd, &event);
	side->events = event.events;
}

static void go_on(struct link *link)
{
	do {
		if (!link->awaited && !link->plain)
			ask(link);
	} while (take_answer(link));
	if (link->plain) {
		drop(&link->client.in, link->sent);
		link->sent = 0;
		move(&link->client.in, &link->server.out);
	}
	if (link->plain && link->authenticated)
		move(&link->server.in, &link->client.out);
	flush(&link->client);
	flush(&link->server);
	poll_for(&link->client);
	poll_for(&link->server);
	/* Pass on the end of the stream after the last command, or to end a blocking command. */
	if (link->client.ended && !link->shut && !left_in(&link->server.out) &&
	    (!link->awaited || link->may_block)) {
		/* Only once, because each call raises another event. */
		shutdown(link->server.fd, SHUT_WR);
		link->shut = true;
	}
	if (link->server.ended && !left_in(&link->client.out))
		link->gone = true;
}

static void fill(struct side *side)
{
	static char buffer[READ_BYTES];
	ssize_t size = read(side->fd, buffer, sizeof(buffer));

	if (size > 0)
		put(&side->in, buffer, size);
	if (left_in(&side->in) > WAITING_BYTES)
		side->link->gone = true;
	if (side->ended || size > 0 || (size < 0 && errno == EAGAIN))
		return;
	side->ended = true;
	/* The server may see the end of the stream only after it has replied. */
	if (side->link->awaited)
		consumers_note_hangup();
}

/* A forked child shares the socket, so close() alone would neither end it nor stop its events. */
static void free_side(struct side *side)
{
	if (side->fd >= 0) {
		epoll_ctl(proxy.epoll, EPOLL_CTL_DEL, side->fd, NULL);
		shutdown(side->fd, SHUT_RDWR);
		close(side->fd);
	}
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
	side->events = event.events;
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	return !fcntl(fd, F_SETFL, O_NONBLOCK) &&
	       !epoll_ctl(proxy.epoll, EPOLL_CTL_ADD, fd, &event);
}

/* The server's own probes end at this thread, so they cannot detect a client that has vanished. */
static void keep_alive(int fd)
{
	int on = !!proxy.keepalive_s, probes = 3, interval = proxy.keepalive_s / probes ?: 1;

	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &proxy.keepalive_s, sizeof(int));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof(interval));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
}

/*
 * Connects to the address that the client reached.  Protected mode trusts connections over the
 * loopback address, so it still refuses a client that came from another host.
 */
static bool connect_for(struct link *link)
{
	union {
		struct sockaddr any;
		struct sockaddr_in6 in6;	/* IPv4 has its port at the same offset */
	} address;
	socklen_t size = sizeof(address);

	if (getsockname(link->client.fd, &address.any, &size))
		return false;
	address.in6.sin6_port = htons(listeners.normal_port);
	link->server.fd = socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	return !connect(link->server.fd, &address.any, size);
}

static void begin_link(int listener)
{
	struct link *link;
	int client;

	/* With no descriptor left to accept and refuse a client, the thread would spin. */
	close(proxy.spare);
	client = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	proxy.spare = fcntl(listener, F_DUPFD_CLOEXEC, 0);
	if (client < 0)
		return;
	link = must(calloc(1, sizeof(*link)));
	link->client.fd = client;
	link->server.fd = -1;
	keep_alive(client);
	if (!connect_for(link) || !watch(&link->client, link, client) ||
	    !watch(&link->server, link, link->server.fd))
		end_link(link);
}

/*
 * The server refuses a client whose descriptor is much above maxclients, and a link takes two more.
 * So the thread gets its own table.  Kernels before 5.9 cannot do this, and the table stays shared.
 */
static void unshare_descriptors(void)
{
	int last = 0;

	for (int i = 0; i < listeners.count; i++)
		last = listeners.all[i].fd > last ? listeners.all[i].fd : last;
	if (syscall(SYS_close_range, last + 1, ~0U, CLOSE_RANGE_UNSHARE))
		return;
	for (int fd = STDERR_FILENO + 1; fd < last; fd++) {
		int i = 0;

		while (i < listeners.count && listeners.all[i].fd != fd)
			i++;
		if (i == listeners.count)
			close(fd);
	}
}

/* A link may have two events at once: it ends after the last. */
static void *work(void *user)
{
	struct epoll_event events[EVENTS];
	sigset_t signals;

	/* The server's signal handlers use descriptors that this thread's table lacks. */
	sigfillset(&signals);
	sigdelset(&signals, SIGSEGV);
	pthread_sigmask(SIG_BLOCK, &signals, NULL);
	unshare_descriptors();
	proxy.spare = -1;
	proxy.epoll = epoll_create1(EPOLL_CLOEXEC);
	for (int i = 0; i < listeners.count; i++)
		watch(&proxy.listeners[i], NULL, listeners.all[i].fd);
	for (;;) {
		int count = epoll_wait(proxy.epoll, events, EVENTS, -1);

		for (int i = 0; i < count; i++) {
			struct side *side = events[i].data.ptr;

			if (!side->link) {
				begin_link(side->fd);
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

/* Consumes one command.  NULL if it must be sent alone. */
static const struct command *joining(struct redis_ctx *ctx, struct reader *reader,
				     uint64_t *growth)
{
	const struct command *known = NULL;
	struct entry_command command;

	if (!entry_read_command(reader, &command))
		return NULL;
	if (request_may_join(ctx, command.argv, command.argc, growth))
		known = command_find(command.argv[0]);
	entry_free_command(&command);
	return known;
}

static bool take_batch(struct redis_ctx *ctx, struct reader *reader, struct queued *queued)
{
	uint32_t accepted_forms = 0, database = redis.selected_db(ctx);
	uint64_t growth = 0;

	while (reader->left) {
		const unsigned char *start = reader->at;
		struct reader after_set = *reader;
		uint32_t form = sets_read_form(&after_set);
		const struct command *command = NULL;
		struct bytes *into;

		/* Without ACL limits, all SETs of one form get the same verdict. */
		if (form & accepted_forms) {
			*reader = after_set;
		} else {
			command = joining(ctx, reader, &growth);
			if (!command)
				return false;
			accepted_forms |= access_is_unlimited() ? form : 0;
		}
		into = queued_add(queued, command);
		bytes_put(into, start, reader->at - start);
		write_u32(into->at + into->size - (reader->at - start), database);
	}
	return true;
}

/* PAXOS.PIPE commands, encoded as in the log.  Their replies are one array. */
static int join(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	bool local = session_reads_locally(session_find(ctx));
	struct reader reader = { 0 };
	struct queued queued = { 0 };

	if (argc != 2)
		return redis.wrong_arity(ctx);
	reader.at = (const unsigned char *)redis.text(argv[1], &reader.left);
	/* Local reads need neither a barrier nor a quorum. */
	if (take_batch(ctx, &reader, &queued) && (queued.logged_count || !local))
		return transaction_batch(ctx, &queued);
	queued_free(&queued);
	return redis.answer_error(ctx, SEPARATELY);
}

bool pipelines_is_batch(const struct command *command)
{
	return command && command->handle == join;
}

bool pipelines_batch_writes(struct redis_filter *filter)
{
	struct reader reader = { 0 };

	if (redis.filter_count(filter) == 2)
		reader.at = (const unsigned char *)redis.text(redis.filter_get(filter, 1),
							      &reader.left);
	while (reader.left && !reader.bad) {
		uint32_t words = read_u64(&reader) >> 32;	/* after the database */
		size_t size;
		const char *name = read_block(&reader, &size);
		const struct command *command = name ? command_look(name, size) : NULL;

		if (command && command->class == COMMAND_WRITE)
			return true;
		for (; words > 1 && !reader.bad; words--)
			read_block(&reader, &size);
	}
	return false;
}

static void start(void *user)
{
	struct rlimit files;
	pthread_t thread;
	char text[16];

	listeners_listen();
	/* The server raises the limit only to one descriptor for each client. */
	if (!getrlimit(RLIMIT_NOFILE, &files)) {
		files.rlim_cur = files.rlim_max;
		setrlimit(RLIMIT_NOFILE, &files);
	}
	call_setting("tcp-keepalive", text, sizeof(text));
	proxy.keepalive_s = atoi(text);
	/* Redis forks to save: a child that outlives it must not keep the port. */
	pthread_atfork(NULL, NULL, listeners_close);
	errno = pthread_create(&thread, NULL, work, NULL);
	if (errno) {
		redis.log(call_ctx, "warning", "paxos: cannot serve the pipeline port: %s",
			  strerror(errno));
		listeners_close();
		return;
	}
	pthread_detach(thread);
}

const char *pipelines_open(struct redis_ctx *ctx, int port, bool offered)
{
	if (command_create(ctx, "paxos.pipe", join, "deny-script", 0))
		return "cannot register the PAXOS.PIPE command";
	command_named("paxos.pipe")->class = COMMAND_OWN;
	command_named("paxos.pipe")->handle = join;
	if ((port || offered) && !listeners_bind(port, offered))
		return "the pipeline port is not available: change the argument pipelines";
	/* This runs as soon as the server accepts clients, even if it is still loading. */
	if (listeners.count)
		redis.event_loop_one_shot(start, NULL);
	return NULL;
}
