/* SPDX-License-Identifier: GPL-2.0 */
/* Stops the server from reading a connection whose command is waiting for the log. */
#ifndef PAXOS_REDIS_INPUT_H
#define PAXOS_REDIS_INPUT_H

#include "../server/api.h"

/* Part of a session. */
struct input {
	void *client;		/* the server's structure; NULL before the first input_suspend() */
	int fd;			/* -1 if it is not being polled */
	bool suspended;
	bool ended;		/* the end of the stream arrived while it was suspended */
};

/* NULL, or why this server should not have this value of io-threads. */
const char *input_refuses_threads(long long threads);
/* The same for the value that it has kept, if it refused to change it at startup. */
const char *input_problem(void);
void input_open(void);
void input_suspend(struct redis_ctx *ctx);
/* Does nothing if the input is not suspended. */
void input_resume(uint64_t id);
/* The client has closed or half-closed the connection, but the server has not noticed yet. */
bool input_has_ended(uint64_t id);
/* Closes a connection now, although the server would postpone that while it is suspended. */
void input_disconnect(uint64_t id);
/* The server has polled its sockets, and is about to read them. */
void input_after_poll(void);
/* The server is about to close the connection. */
void input_close(struct input *input);

#endif
