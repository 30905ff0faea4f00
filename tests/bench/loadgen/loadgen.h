/* SPDX-License-Identifier: GPL-2.0 */
/* The interface between the load generator's loop and the client of each system. */
#ifndef BENCH_LOADGEN_H
#define BENCH_LOADGEN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "../times.h"

#define REQUESTS_MAX (1u << 20)
#define VALUE_MAX 32768
#define BUFFER_SIZE (1 << 18)

struct connection {
	const char *address;	/* of etcd or Redis */
	uint16_t port;		/* of etcd */
	const char *group;	/* for netlink */
	const char *directory;	/* of libpaxos */
	bool reads;		/* linearizable reads instead of writes */
	unsigned int size;	/* of a value */
	uint32_t timeout_ms;	/* of a proposal to paxos.ko; 0: the default */
	int fd;
	size_t used;		/* bytes of @out that have not been sent */
	uint8_t out[BUFFER_SIZE];
	uint8_t in[BUFFER_SIZE];
	uint8_t value[VALUE_MAX];
};

enum outcome { SUCCEEDED, TIMED_OUT, FAILED };

struct client {
	void (*open)(struct connection *connection);
	/* Appends a request to the output; returns false if flow control does not allow one. */
	bool (*request)(struct connection *connection, uint32_t id);
	/* Reads the replies that have arrived, and calls answered() for each. */
	void (*receive)(struct connection *connection);
	bool blocks;		/* receive() waits for the replies itself */
};

extern const struct client paxos_client, library_client, blocking_client, redis_client,
	pipeline_client, etcd_client;

int connect_tcp(const char *address, uint16_t port);
void flush(struct connection *connection);
void answered(uint32_t id, enum outcome outcome, uint64_t now);

#endif /* BENCH_LOADGEN_H */
