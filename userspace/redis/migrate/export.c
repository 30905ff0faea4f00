// SPDX-License-Identifier: GPL-2.0
/*
 * An export first waits for a save.  A thread then converts the file into a socket pair, from which
 * a timer refills the client's output buffer, so memory use does not grow with the data.
 *
 * The reply has the format of diskless replication: a random mark, the file, and the mark again.
 * After a failure the connection is closed without the second mark.
 */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../clients/input.h"
#include "../clients/output.h"
#include "../log/run.h"
#include "../server/call.h"
#include "../server/clock.h"
#include "../server/host.h"
#include "../server/timer.h"
#include "../snapshot/guard.h"
#include "../snapshot/rdb.h"
#include "../snapshot/saving.h"
#include "../snapshot/snapshot.h"
#include "export.h"
#include "import.h"
#include "portable.h"

#define EXPORTS_MAX 8
#define WINDOW_BYTES (128 << 10)	/* of unsent output */
#define STEP_CHUNKS 8
#define MARK_BYTES 40
#define WAITING_MS 20			/* between steps */
#define SENDING_MS 1
#define KEEPALIVE_MS 1000
#define SAVES_MAX 3			/* FLUSHALL cancels a save */
#define FAILURE_MS 60000

enum export_state {
	EXPORT_WAITING,
	EXPORT_SENDING,
	EXPORT_JOINING,		/* the thread has finished, or has been told to */
	EXPORT_DONE,
};

struct export {
	enum export_state state;
	uint64_t client;
	struct redis_blocked *blocked;
	int64_t active_ms;	/* the last keepalive, or when the window last had room */

	uint64_t slot;		/* that the file must include */
	int previous;		/* the old file, held open so that its inode is not reused */
	bool failed_before;	/* Redis would report that failure for a cancelled save too */
	unsigned int saves;	/* that this export has started */

	int file;
	int sockets[2];		/* the timer's end and the thread's */
	pthread_t thread;
	const char *result;	/* of the thread */
	const char *aborted;	/* NULL, or why the export must fail */
	int64_t timeout_ms;
	char mark[MARK_BYTES + 1];
};

static struct export *exports[EXPORTS_MAX];
static int64_t failure_ends_ms;

static void put_text(const struct export *export, const char *text)
{
	output_add(export->client, text, strlen(text));
}

/* Only before the first mark. */
static void refuse(struct export *export, const char *code, const char *why)
{
	put_text(export, formatted("-%s paxos: %.250s\r\n", code, why));
	export->state = EXPORT_DONE;
}

static void *convert(void *user)
{
	struct export *export = user;

	export->result = portable_convert(export->file, export->sockets[1], TO_PORTABLE);
	/* Unlike close(), this works although a forked child shares the socket. */
	shutdown(export->sockets[1], SHUT_WR);
	return NULL;
}

static bool make_mark(char mark[MARK_BYTES])
{
	if (getrandom(mark, MARK_BYTES, 0) != MARK_BYTES)
		return false;
	for (int i = 0; i < MARK_BYTES; i++)
		mark[i] = "0123456789abcdef"[mark[i] & 15];
	return true;
}

static void begin_sending(struct export *export)
{
	int error;

	if (!make_mark(export->mark) ||
	    socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, export->sockets))
		error = errno;
	else
		error = pthread_create(&export->thread, NULL, convert, export);
	if (error) {
		refuse(export, "ERR", strerror(error));
		return;
	}
	export->timeout_ms = 1000 * call_number("repl-timeout");
	export->active_ms = clock_steady_ms();
	export->state = EXPORT_SENDING;
	put_text(export, "$EOF:");
	put_text(export, export->mark);
	put_text(export, "\r\n");
}

static void close_fd(int *fd)
{
	if (*fd >= 0)
		close(*fd);
	*fd = -1;
}

static ino_t inode_of(int fd)
{
	struct stat status;

	return fstat(fd, &status) ? 0 : status.st_ino;
}

/* A save that was already running may lack the last writes. */
static bool open_new_file(struct export *export, struct rdb *rdb)
{
	export->file = open(snapshot_file(), O_RDONLY | O_CLOEXEC);
	if (export->file >= 0 && inode_of(export->file) != inode_of(export->previous)) {
		rdb_read_source(export->file, rdb);
		if (rdb->has_source && rdb->source.slot >= export->slot &&
		    !memcmp(rdb->source.id, source_of_data()->id, SOURCE_ID_BYTES))
			return true;
	}
	close_fd(&export->file);
	return false;
}

bool export_cannot_save(void)
{
	return clock_steady_ms() < failure_ends_ms && saving_failed();
}

static void request_save(struct export *export)
{
	if (export->saves > export->failed_before && saving_failed()) {
		failure_ends_ms = clock_steady_ms() + FAILURE_MS;
		refuse(export, "ERR",
		       "the save failed (see the server's log); repeat this command within a minute to get a snapshot that plain Redis cannot load");
	} else if (export->saves++ == SAVES_MAX) {
		refuse(export, "TRYAGAIN", "the save was cancelled repeatedly");
	} else {
		redis.free_reply(call_plain(call_ctx, "BGSAVE", "E"));
	}
}

static void await_file(struct export *export)
{
	struct rdb rdb;

	if (!output_is_connected(export->client)) {
		export->state = EXPORT_DONE;
	} else if (export->aborted || !guard_verified()) {
		refuse(export, "TRYAGAIN", export->aborted ?: GUARD_UNVERIFIED);
	} else if (open_new_file(export, &rdb)) {
		if (rdb.importing)
			refuse(export, "TRYAGAIN", IMPORT_UNFINISHED);
		else
			begin_sending(export);
	} else if (redis.ctx_flags(call_ctx) & REDIS_CTX_ACTIVE_CHILD) {
		if (clock_steady_ms() - export->active_ms < KEEPALIVE_MS)
			return;
		export->active_ms = clock_steady_ms();
		put_text(export, "\n");
	} else {
		request_save(export);
	}
}

static void stop_sending(struct export *export, const char *aborted)
{
	shutdown(export->sockets[0], SHUT_RDWR);
	export->aborted = aborted;
	export->state = EXPORT_JOINING;
}

static void send_more(struct export *export)
{
	static char chunk[64 << 10];

	if (!output_is_connected(export->client)) {
		stop_sending(export, "the client disconnected");
		return;
	}
	/* A client that is being closed accepts no output, so the count must be limited too. */
	for (size_t i = 0; i < STEP_CHUNKS; i++) {
		ssize_t size;

		if (output_pending(export->client) >= WINDOW_BYTES)
			break;
		export->active_ms = clock_steady_ms();
		size = recv(export->sockets[0], chunk, sizeof(chunk), MSG_DONTWAIT);
		if (size < 0 && errno == EAGAIN)
			return;
		if (size <= 0) {
			stop_sending(export, size ? "cannot read from the converter" : NULL);
			return;
		}
		output_add(export->client, chunk, size);
	}
	if (clock_steady_ms() - export->active_ms > export->timeout_ms)
		stop_sending(export, "the client has read nothing for repl-timeout");
}

static void join(struct export *export)
{
	const char *why;

	if (pthread_tryjoin_np(export->thread, NULL))
		return;
	export->state = EXPORT_DONE;
	why = export->aborted ?: export->result;
	if (!why) {
		put_text(export, export->mark);
		return;
	}
	redis.log(call_ctx, "warning", "paxos: cannot send the RDB file to a client: %s", why);
	input_disconnect(export->client);
}

static void step(struct redis_ctx *ctx, void *user)
{
	struct export **place = user, *export = *place;

	if (export->state == EXPORT_WAITING)
		await_file(export);
	if (export->state == EXPORT_SENDING)
		send_more(export);
	if (export->state == EXPORT_JOINING)
		join(export);
	if (export->state != EXPORT_WAITING)
		close_fd(&export->previous);
	if (export->state != EXPORT_DONE) {
		timer_start(export->state == EXPORT_WAITING ? WAITING_MS : SENDING_MS, step, place);
		return;
	}
	redis.unblock_client(export->blocked, NULL);
	close_fd(&export->file);
	close_fd(&export->sockets[0]);
	close_fd(&export->sockets[1]);
	free(export);
	*place = NULL;
}

int export_start(struct redis_ctx *ctx)
{
	struct export **place = exports;
	struct redis_blocked *blocked;

	while (*place && ++place < exports + EXPORTS_MAX)
		;
	if (place == exports + EXPORTS_MAX)
		return redis.answer_error(ctx,
					  "TRYAGAIN paxos: too many clients are receiving RDB files");
	blocked = redis.block_client(ctx, NULL, NULL, NULL, 0);
	if (!blocked)
		return redis.answer_error(ctx, "ERR paxos: a subscribed connection cannot use SYNC");
	*place = must(malloc(sizeof(**place)));
	**place = (struct export){
		.client = redis.client_id(ctx),
		.blocked = blocked,
		.active_ms = clock_steady_ms(),
		.slot = run.slot,
		.previous = open(snapshot_file(), O_RDONLY | O_CLOEXEC),
		.failed_before = saving_failed(),
		.file = -1,
		.sockets = { -1, -1 },
	};
	timer_start(0, step, place);
	return REDIS_OK;
}

bool export_has(uint64_t client)
{
	for (int i = 0; i < EXPORTS_MAX; i++) {
		if (exports[i] && exports[i]->client == client)
			return true;
	}
	return false;
}

void export_abort_all(const char *why)
{
	for (int i = 0; i < EXPORTS_MAX; i++) {
		if (exports[i] && exports[i]->state == EXPORT_SENDING)
			stop_sending(exports[i], why);
		else if (exports[i])
			exports[i]->aborted = why;
	}
}
