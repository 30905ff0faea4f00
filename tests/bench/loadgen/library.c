// SPDX-License-Identifier: GPL-2.0
/* The load generator's clients of libpaxos.  The replicated state is the number of values. */
#include <errno.h>
#include <libpaxos.h>
#include <unistd.h>

#include "loadgen.h"

static struct paxos *paxos;
static uint64_t values;

static void check(int result)
{
	if (result < 0) {
		fprintf(stderr, "loadgen: %s\n", paxos_error(paxos));
		exit(1);
	}
}

static void apply(void *user, const void *value, size_t length, void *request)
{
	(void)user, (void)value, (void)length, (void)request;
	values++;
}

static int save(void *user, int fd)
{
	(void)user;
	return write(fd, &values, sizeof(values)) == sizeof(values) ? 0 : -EIO;
}

static int restore(void *user, int fd)
{
	(void)user;
	return read(fd, &values, sizeof(values)) == sizeof(values) ? 0 : -EIO;
}

static void done(void *user, void *request, int error, const char *message)
{
	(void)user;
	if (error && error != -ETIMEDOUT)
		fprintf(stderr, "loadgen: %s\n", message);
	answered((uintptr_t)request - 1,
		 !error ? SUCCEEDED : error == -ETIMEDOUT ? TIMED_OUT : FAILED, now_ns());
}

static void blocking_open(struct connection *connection)
{
	const struct paxos_options options = {
		.size = sizeof(options), .group = "kv", .directory = connection->directory,
		.apply = apply, .save = save, .restore = restore, .done = done,
		.timeout_ms = connection->timeout_ms,
	};

	check(paxos_open(&paxos, &options));
}

static void library_open(struct connection *connection)
{
	blocking_open(connection);
	connection->fd = paxos_fd(paxos);
	check(connection->fd);
}

static bool library_request(struct connection *connection, uint32_t id)
{
	void *request = (void *)(uintptr_t)(id + 1);
	int error = connection->reads ? paxos_read(paxos, request) :
		    paxos_submit(paxos, connection->value, connection->size, request);

	if (error == -EAGAIN)
		return false;
	check(error);
	return true;
}

static void library_receive(struct connection *connection)
{
	(void)connection;
	check(paxos_process(paxos, 0));
}

static void blocking_receive(struct connection *connection)
{
	(void)connection;
	check(paxos_wait(paxos));
}

const struct client library_client = { library_open, library_request, library_receive, false };
const struct client blocking_client = { blocking_open, library_request, blocking_receive, true };
