// SPDX-License-Identifier: GPL-2.0
/*
 * The load generator's client of etcd: Put and Range as streams of one connection, like etcd's own
 * client.  It implements only the parts of HTTP/2 (RFC 9113) and gRPC that this needs.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "loadgen.h"

#define FRAME_HEADER 9
#define FRAME_MAX 16384
#define GRPC_HEADER 5
#define PREFACE "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

/* HPACK: POST and http by index; :path, :authority, content-type and te as literals. */
#define OTHER_HEADERS "\001\004etcd\017\020\020application/grpc\000\002te\010trailers"
static const char put_headers[] = "\x83\x86\x04\x14/etcdserverpb.KV/Put" OTHER_HEADERS;
static const char range_headers[] = "\x83\x86\x04\x16/etcdserverpb.KV/Range" OTHER_HEADERS;

enum frame { DATA, HEADERS, RST_STREAM = 3, SETTINGS, PING = 6, GOAWAY, WINDOW_UPDATE };
enum { ACK = 1, END_STREAM = 1, END_HEADERS = 4 };

static uint8_t body[VALUE_MAX + 32];
static size_t body_size, received;
static size_t send_window = 65535;	/* the connection's; one request fits a stream's */
static bool has_body[REQUESTS_MAX];	/* the reply to a failed call has none */

static uint32_t get_be32(const uint8_t *bytes)
{
	uint32_t value;

	memcpy(&value, bytes, sizeof(value));
	return ntohl(value);
}

static void put_frame(struct connection *connection, enum frame type, int flags, uint32_t stream,
		      const void *payload, size_t size)
{
	uint8_t header[FRAME_HEADER] = { size >> 16, size >> 8, size, type, flags, stream >> 24,
					 stream >> 16, stream >> 8, stream };

	memcpy(mempcpy(connection->out + connection->used, header, FRAME_HEADER), payload, size);
	connection->used += FRAME_HEADER + size;
}

/* Field 1 is the key and field 2 the value.  Reads name an absent key: a barrier has no value. */
static void make_body(const struct connection *connection)
{
	uint8_t *at = mempcpy(body + GRPC_HEADER, connection->reads ? "\x0a\x03nil" : "\x0a\x03key",
			      5);
	unsigned int length;

	if (!connection->reads) {
		*at++ = 0x12;
		for (length = connection->size; length > 127; length >>= 7)
			*at++ = length | 128;
		*at++ = length;
		at = mempcpy(at, connection->value, connection->size);
	}
	body_size = at - body;
	body[3] = (body_size - GRPC_HEADER) >> 8;
	body[4] = body_size - GRPC_HEADER;
}

static void etcd_open(struct connection *connection)
{
	make_body(connection);
	connection->fd = connect_tcp(connection->address, connection->port);
	connection->used = strlen(PREFACE);
	memcpy(connection->out, PREFACE, connection->used);
	put_frame(connection, SETTINGS, 0, 0, "", 0);
	/* 1 GiB is enough for all replies. */
	put_frame(connection, WINDOW_UPDATE, 0, 0, "\x40\0\0\0", 4);
	flush(connection);
}

static bool etcd_request(struct connection *connection, uint32_t id)
{
	uint32_t stream = 2 * id + 1;

	if (send_window < body_size)
		return false;
	send_window -= body_size;
	put_frame(connection, HEADERS, END_HEADERS, stream,
		  connection->reads ? range_headers : put_headers,
		  (connection->reads ? sizeof(range_headers) : sizeof(put_headers)) - 1);
	for (size_t at = 0, size; at < body_size; at += size) {
		size = body_size - at > FRAME_MAX ? FRAME_MAX : body_size - at;
		put_frame(connection, DATA, at + size == body_size ? END_STREAM : 0, stream,
			  body + at, size);
	}
	return true;
}

static void take_frame(struct connection *connection, const uint8_t *frame, size_t size,
		       uint64_t now)
{
	uint32_t stream = get_be32(frame + 5), id = stream / 2 % REQUESTS_MAX;
	const uint8_t *payload = frame + FRAME_HEADER;
	int type = frame[3], flags = frame[4];

	if ((type == SETTINGS || type == PING) && !(flags & ACK))
		put_frame(connection, type, ACK, 0, payload, type == PING ? size : 0);
	else if (type == WINDOW_UPDATE && !stream)
		send_window += get_be32(payload);
	else if (type == DATA)
		has_body[id] |= size > 0;
	else if (type == HEADERS && (flags & END_STREAM))
		answered(id, has_body[id] ? SUCCEEDED : FAILED, now);
}

static void etcd_receive(struct connection *connection)
{
	ssize_t got = read(connection->fd, connection->in + received, BUFFER_SIZE - received);
	uint64_t now = now_ns();
	size_t at = 0;

	if (!got)
		errno = ECONNRESET;
	if (got <= 0)
		die("etcd");
	for (received += got; received - at >= FRAME_HEADER;) {
		size_t size = get_be32(connection->in + at) >> 8;

		if (received - at < FRAME_HEADER + size)
			break;
		take_frame(connection, connection->in + at, size, now);
		at += FRAME_HEADER + size;
	}
	received -= at;
	memmove(connection->in, connection->in + at, received);
}

const struct client etcd_client = { etcd_open, etcd_request, etcd_receive, false };
