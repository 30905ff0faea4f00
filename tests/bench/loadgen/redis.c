// SPDX-License-Identifier: GPL-2.0
/*
 * The load generator's clients of the Redis module, which send SET or GET.  A server runs one
 * command of each connection at a time, and the pipeline port one batch, so a deep load needs many
 * connections.  On that port each carries PIPELINE commands, and the depth must be a multiple.
 */
#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "loadgen.h"

#define PORT 6379
#define PIPELINE_PORT 6380
#define PIPELINE 3
#define LINKS_MAX 2048
#define EVENTS_MAX 64

struct link {
	int fd;
	uint32_t next, end;	/* the ids of the requests that await a reply */
	size_t received;
	char in[1024];
};

static struct link links[LINKS_MAX], *idle[LINKS_MAX];
static unsigned int link_count, idle_count, port = PORT, commands = 1;
static char pipeline[PIPELINE * (VALUE_MAX + 64)];
static size_t pipeline_size;

static void redis_open(struct connection *connection)
{
	for (unsigned int i = 0; i < commands; i++)
		pipeline_size += sprintf(pipeline + pipeline_size, connection->reads ?
					 "*2\r\n$3\r\nGET\r\n$3\r\nnil\r\n" :
					 "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$%u\r\n%.*s\r\n",
					 connection->size, connection->size, connection->value);
	connection->fd = epoll_create1(0);
	if (connection->fd < 0)
		die("epoll_create1");
}

static void pipeline_open(struct connection *connection)
{
	port = PIPELINE_PORT;
	commands = PIPELINE;
	redis_open(connection);
}

static struct link *add_link(struct connection *connection)
{
	struct link *link = &links[link_count];
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = link };

	errno = E2BIG;
	if (link_count++ == LINKS_MAX)
		die("too many connections");
	link->fd = connect_tcp(connection->address, port);
	if (epoll_ctl(connection->fd, EPOLL_CTL_ADD, link->fd, &event))
		die("epoll_ctl");
	return link;
}

/* The last request of a pipeline sends all of it. */
static bool redis_request(struct connection *connection, uint32_t id)
{
	struct link *link;

	if ((id + 1) % commands)
		return true;
	link = idle_count ? idle[--idle_count] : add_link(connection);
	link->end = id + 1;
	link->next = link->end - commands;
	if (write(link->fd, pipeline, pipeline_size) != (ssize_t)pipeline_size)
		die("write");
	return true;
}

static enum outcome outcome_of(const char *line, const char *end)
{
	if (*line != '-')
		return SUCCEEDED;
	fprintf(stderr, "loadgen: %.*s\n", (int)(end - line), line);
	return FAILED;
}

static void take_replies(struct link *link, uint64_t now)
{
	ssize_t got = read(link->fd, link->in + link->received, sizeof(link->in) - link->received);
	char *line = link->in, *end;

	if (!got)
		errno = ECONNRESET;
	if (got <= 0)
		die("Redis");
	for (link->received += got; (end = memchr(line, '\n', link->received)); line = end + 1) {
		answered(link->next++, outcome_of(line, end), now);
		link->received -= end + 1 - line;
	}
	memmove(link->in, line, link->received);
	if (link->next == link->end)
		idle[idle_count++] = link;
}

static void redis_receive(struct connection *connection)
{
	struct epoll_event events[EVENTS_MAX];
	int count = epoll_wait(connection->fd, events, EVENTS_MAX, 0);
	uint64_t now = now_ns();

	for (int i = 0; i < count; i++)
		take_replies(events[i].data.ptr, now);
}

const struct client redis_client = { redis_open, redis_request, redis_receive, false };
const struct client pipeline_client = { pipeline_open, redis_request, redis_receive, false };
