// SPDX-License-Identifier: GPL-2.0
/*
 * Redis keeps reading from a blocked client, and moves all unprocessed input to the front of the
 * buffer each time that the client blocks again.  A pipeline would therefore cost quadratic time.
 * Redis also drops the unprocessed input as soon as it reads the end of the stream.
 *
 * The module API cannot suspend reading, but the server exports the functions with which it does
 * so during a slow script.  They cannot be used with I/O threads, which own their connections.
 * They also cost two system calls, so a second epoll instance finds the few waiting clients that
 * have sent more.
 */
#include <stdlib.h>
#include <sys/epoll.h>

#include "../server/call.h"
#include "../server/connections.h"
#include "../server/host.h"
#include "../server/version.h"
#include "consumers.h"
#include "input.h"
#include "session.h"

static struct {
	void (*protect)(void *client);	/* also postpones freeing the client */
	void (*unprotect)(void *client);
	int epoll;			/* -1 if input cannot be suspended */
	struct epoll_event *events;
	unsigned int capacity, polled, suspended;
	const char *problem;
} inputs = { .epoll = -1 };

/* Valkey 9 stops answering a pipeline after it has read more of it from a blocked client. */
const char *input_refuses_threads(long long threads)
{
	if (!redis.valkey || redis.server_version() < VERSION(9, 0, 0) || threads == 1)
		return NULL;
	return "pipelines can hang on the normal port: set io-threads 1, and restart Valkey";
}

const char *input_problem(void)
{
	return inputs.problem;
}

void input_open(void)
{
	if (input_refuses_threads(call_number("io-threads"))) {
		redis.log(call_ctx, "warning",
			  "paxos: setting io-threads to 1, because pipelines can hang with I/O threads");
		call_set("io-threads", "1");
	}
	inputs.protect = redis_find_internal("protectClient");
	inputs.unprotect = redis_find_internal("unprotectClient");
	if (inputs.protect && inputs.unprotect && call_number("io-threads") == 1)
		inputs.epoll = epoll_create1(EPOLL_CLOEXEC);
	inputs.problem = input_refuses_threads(call_number("io-threads"));
	if (inputs.problem)
		redis.log(call_ctx, "warning", "paxos: %s", inputs.problem);
	if (inputs.epoll < 0)
		redis.log(call_ctx, "warning",
			  "paxos: long pipelines are slow with I/O threads or this server version: send them to the pipeline port (see paxos-redis(7))");
}

static void take_socket(const struct connection *connection, void *input)
{
	((struct input *)input)->fd = connection->fd;
}

static void start_polling(struct input *input, struct redis_ctx *ctx)
{
	struct epoll_event event = { .events = EPOLLIN | EPOLLRDHUP, .data.ptr = input };

	input->client = redis_client_of(ctx);
	input->fd = -1;
	connections_visit(redis.client_id(ctx), take_socket, input);
	if (epoll_ctl(inputs.epoll, EPOLL_CTL_ADD, input->fd, &event)) {
		input->fd = -1;
		return;
	}
	if (++inputs.polled > inputs.capacity) {
		inputs.capacity = 2 * inputs.polled;
		inputs.events = must(realloc(inputs.events, inputs.capacity * sizeof(event)));
	}
}

static void set_suspended(struct input *input, bool suspended)
{
	inputs.suspended += suspended - input->suspended;
	input->suspended = suspended;
}

void input_suspend(struct redis_ctx *ctx)
{
	struct input *input;

	if (inputs.epoll < 0)
		return;
	input = &session_make(ctx)->input;
	if (!input->client)
		start_polling(input, ctx);
	set_suspended(input, input->fd >= 0);
}

void input_resume(uint64_t id)
{
	struct session *session = session_of(id);

	if (!session || !session->input.suspended)
		return;
	set_suspended(&session->input, false);
	inputs.unprotect(session->input.client);
}

bool input_has_ended(uint64_t id)
{
	const struct session *session = session_of(id);

	return session && session->input.ended;
}

void input_disconnect(uint64_t id)
{
	input_resume(id);
	redis.close_client(NULL, id);
}

void input_after_poll(void)
{
	int count = 0;

	if (inputs.suspended)
		count = epoll_wait(inputs.epoll, inputs.events, inputs.polled, 0);
	for (int i = 0; i < count; i++) {
		struct input *input = inputs.events[i].data.ptr;

		if (!input->suspended)
			continue;
		inputs.protect(input->client);
		if (!input->ended && inputs.events[i].events & EPOLLRDHUP) {
			input->ended = true;
			consumers_note_hangup();
		}
	}
}

void input_close(struct input *input)
{
	if (!input->client || input->fd < 0)
		return;
	set_suspended(input, false);
	epoll_ctl(inputs.epoll, EPOLL_CTL_DEL, input->fd, NULL);
	inputs.polled--;
}
