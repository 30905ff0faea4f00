// SPDX-License-Identifier: GPL-2.0
/*
 * An implementation of userspace/lib/log/link.h for tests on one host, without the kernel module.
 * The log is a file that several servers append to, and inotify wakes them.
 *
 * The group's name is the directory of that file.  An entry is chosen once it is in the file.
 * Host N of 3 is at 127.0.0.N.  As with the kernel, one node leads, even while its server is
 * stopped.  README.md lists the other files, with which tests control the log.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include <paxos/version.h>

#include "../../../userspace/lib/clock.h"
#include "../../../userspace/lib/log/link.h"
#include "../../../userspace/lib/testing/model/derived.h"
#include "../../../userspace/redis/server/call.h"
#include "../../../userspace/redis/server/host.h"

#define HOSTS 3
#define ANSWERS_MAX PAXOS_INFLIGHT_MAX
#define MESSAGES_MAX 64		/* in one link_receive() */
#define CHUNK_BYTES 16384	/* or more */
#define CLAIM_NAME "redis"

/* A slot, and the file offset at which the next one begins. */
struct position {
	uint64_t slot;
	uint64_t offset;
};

struct answer {
	uint32_t ticket;
	int refusal;
	struct ipc_result result;
};

struct link {
	int directory, log;
	int running;		/* each running server locks the byte at its node id */
	int poll, news, bell;	/* @poll watches the other two */
	int channel;
	bool listening;
	unsigned int node;
	char claim[16];		/* the name of this host's file */
	uint64_t generation;	/* that the positions belong to */
	struct derived_progress progress;
	struct position end;
	struct position read;	/* the last entry that was learned */
	bool reading;		/* @read is valid */
	uint32_t tickets;
	uint64_t chunks;	/* long messages sent */
	unsigned int answers;
	struct answer answer[ANSWERS_MAX];
};

static bool exists(const struct link *link, const char *name)
{
	return !faccessat(link->directory, name, F_OK, 0);
}

static bool is_cut(const struct link *link, unsigned int node)
{
	char name[16];

	snprintf(name, sizeof(name), "cut%u", node);
	return exists(link, "cut") || exists(link, name);
}

/* The size of a file is a number that all hosts see. */
static uint64_t number_in(const struct link *link, const char *name)
{
	struct stat status;

	return fstatat(link->directory, name, &status, 0) ? 0 : status.st_size;
}

static void set_number(const struct link *link, const char *name, uint64_t number)
{
	int fd = openat(link->directory, name, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	if (ftruncate(fd, number))
		abort();
	close(fd);
}

static uint64_t generation_of(const struct link *link)
{
	return number_in(link, "generation") + 1;
}

/* Moves @at over one entry, which is copied to @value unless that is NULL. */
static bool advance(const struct link *link, struct position *at, void *value, uint32_t *size)
{
	if (pread(link->log, size, sizeof(*size), at->offset) != sizeof(*size))
		return false;
	if (value && (*size > PAXOS_VALUE_MAX ||
		      pread(link->log, value, *size, at->offset + sizeof(*size)) != (ssize_t)*size))
		return false;
	at->offset += sizeof(*size) + *size;
	at->slot++;
	return true;
}

static uint64_t count_slots(struct link *link)
{
	uint64_t generation = generation_of(link);
	uint32_t size;

	if (generation != link->generation) {
		link->generation = generation;
		link->end = (struct position){ 0 };
		link->read = link->end;
		link->reading = false;
	}
	while (advance(link, &link->end, NULL, &size))
		;
	return link->end.slot;
}

static bool poll_add(const struct link *link, int fd)
{
	struct epoll_event event = { .events = EPOLLIN };

	return !epoll_ctl(link->poll, EPOLL_CTL_ADD, fd, &event);
}

/* With F_GETLK, true if another process has the lock. */
static bool lock_byte(const struct link *link, int command, unsigned int node)
{
	struct flock lock = { .l_type = F_WRLCK, .l_start = node, .l_len = 1 };

	return !fcntl(link->running, command, &lock) && lock.l_type != F_UNLCK;
}

/* PAXOS.PLANT COMMAND...: changes the data of this host alone, to test the divergence checks. */
static int plant(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply;

	if (argc < 2)
		return redis.wrong_arity(ctx);
	reply = call_plain(ctx, redis.text(argv[1], NULL), "Ev", argv + 2, (size_t)argc - 2);
	redis.answer_reply(ctx, reply);
	redis.free_reply(reply);
	return REDIS_OK;
}

int link_open(struct link **opened, const char *group, char problem[IPC_PROBLEM_MAX])
{
	struct link *link = must(calloc(1, sizeof(*link)));
	char address[64], path[PATH_MAX];

	redis.create_command(call_ctx, "paxos.plant", plant, "deny-script", 0, 0, 0);
	call_setting("bind", address, sizeof(address));
	link->node = address[strlen(address) - 1] - '0';
	snprintf(link->claim, sizeof(link->claim), "claim%u", link->node);
	snprintf(path, sizeof(path), "../%s/log", group);
	link->log = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	link->news = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	link->bell = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	link->poll = epoll_create1(EPOLL_CLOEXEC);
	link->channel = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	setsockopt(link->channel, SOL_SOCKET, SO_SNDBUF, &(int){ 1 << 20 }, sizeof(int));
	link->directory = -1;
	if (inotify_add_watch(link->news, path, IN_MODIFY) >= 0) {
		*strrchr(path, '/') = '\0';
		link->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	}
	link->running = openat(link->directory, "running", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	lock_byte(link, F_SETLK, link->node);
	if (link->directory < 0 || !poll_add(link, link->news) || !poll_add(link, link->bell)) {
		snprintf(problem, IPC_PROBLEM_MAX, "cannot open the fake log: %m");
		link_close(link);
		return -EIO;
	}
	*opened = link;
	return 0;
}

void link_close(struct link *link)
{
	if (!link)
		return;
	close(link->directory);
	close(link->log);
	close(link->running);
	close(link->poll);
	close(link->news);
	close(link->bell);
	close(link->channel);
	free(link);
}

const char *link_error(struct link *link, int error)
{
	(void)link;
	return error == -EAGAIN ? "the group is starting" : strerror(-error);
}

bool link_outdated(struct link *link)
{
	(void)link;
	return false;
}

int link_fd(struct link *link)
{
	return link->poll;
}

static void receive_messages(struct link *link, const struct link_events *events)
{
	static unsigned char data[PAXOS_VALUE_MAX];
	uint16_t from;
	const struct iovec parts[] = { { &from, sizeof(from) }, { data, sizeof(data) } };
	ssize_t size;

	for (int i = 0; i < MESSAGES_MAX && (size = readv(link->channel, parts, 2)) > 0; i++)
		events->message(events->context, from, data, size - sizeof(from));
}

/* Surplus notifications do no harm. */
int link_subscribe(struct link *link, bool on)
{
	(void)link;
	(void)on;
	return 0;
}

int link_receive(struct link *link, const struct link_events *events, int timeout_ms)
{
	char buffer[4096];
	eventfd_t rings;

	if (timeout_ms)
		epoll_wait(link->poll, &(struct epoll_event){ 0 }, 1, timeout_ms);
	if (link->answers)
		eventfd_read(link->bell, &rings);
	/* A callback may queue further answers, which wait for the next call. */
	for (unsigned int count = link->answers; count; count--) {
		struct answer answer = link->answer[0];

		memmove(link->answer, link->answer + 1, --link->answers * sizeof(answer));
		if (answer.refusal)
			events->refused(events->context, answer.ticket, answer.refusal,
					link_error(link, answer.refusal));
		else
			events->result(events->context, answer.ticket, &answer.result);
	}
	receive_messages(link, events);
	if (read(link->news, buffer, sizeof(buffer)) > 0)
		events->learned(events->context, count_slots(link));
	return 0;
}

static int refusal(const struct link *link, uint64_t generation)
{
	return generation && generation != generation_of(link) ? -EIDRM : 0;
}

static struct answer *queue_answer(struct link *link, uint64_t generation, uint32_t *ticket)
{
	struct answer *answer = &link->answer[link->answers];

	if (link->answers == ANSWERS_MAX)
		return NULL;
	link->answers++;
	*ticket = ++link->tickets;
	*answer = (struct answer){ .ticket = *ticket, .refusal = refusal(link, generation) };
	eventfd_write(link->bell, 1);
	return answer;
}

/* Returns the slot.  O_APPEND makes the write atomic, and leaves the file offset at its end. */
static uint64_t append(struct link *link, const void *value, uint32_t size)
{
	const struct iovec entry[] = { { &size, sizeof(size) }, { (void *)value, size } };
	uint64_t end;

	count_slots(link);
	if (writev(link->log, entry, 2) != (ssize_t)(sizeof(size) + size))
		abort();
	end = lseek(link->log, 0, SEEK_CUR);
	while (link->end.offset < end && advance(link, &link->end, NULL, &size))
		;
	return link->end.slot;
}

int link_propose(struct link *link, const struct ipc_proposal *proposal, uint64_t generation,
		 uint32_t *ticket)
{
	struct answer *answer = queue_answer(link, generation, ticket);

	if (!answer)
		return -ENOBUFS;
	if (answer->refusal)
		return 0;
	answer->result.cookie = proposal->cookie;
	if (is_cut(link, link->node))
		answer->result.error = exists(link, "pending") ? ETIMEDOUT : EHOSTUNREACH;
	else if (exists(link, "journal-full"))
		answer->result.error = ENOSPC;
	else if (exists(link, "stalled"))
		answer->result.error = ETIMEDOUT;
	else
		answer->result.slot = append(link, proposal->value, proposal->length);
	return 0;
}

static void execute(struct link *link, const struct link_request *request,
		    struct ipc_result *result)
{
	if (request->command == LINK_BARRIER) {
		result->slot = count_slots(link) + number_in(link, "behind");
		result->error = is_cut(link, link->node) ? EHOSTUNREACH : 0;
	} else if (request->command == LINK_TRIM) {
		if (request->slot < number_in(link, "corrupt"))
			result->error = EUCLEAN;
		else if (request->slot > number_in(link, "trimmed"))
			set_number(link, "trimmed", request->slot);
	} else if (request->command == LINK_CLAIM && exists(link, "full")) {
		result->error = ENOSPC;
		strcpy(result->message, "too many claims");
	} else if (request->command == LINK_CLAIM) {
		set_number(link, link->claim, request->slot);
	}
}

int link_request(struct link *link, const struct link_request *request, uint32_t *ticket)
{
	struct answer *answer = queue_answer(link, request->generation, ticket);

	if (!answer)
		return -ENOBUFS;
	if (!answer->refusal)
		execute(link, request, &answer->result);
	return 0;
}

int link_call(struct link *link, const struct link_request *request, struct ipc_result *result)
{
	int error = refusal(link, request->generation);

	memset(result, 0, sizeof(*result));
	if (!error)
		execute(link, request, result);
	return error;
}

static void identify(const struct link *link, struct ipc_status *status)
{
	struct ipc_lineage *lineage = &status->lineage;
	uint64_t cluster = number_in(link, "cluster"), id = number_in(link, "id");
	uint64_t ancestor = number_in(link, "ancestor");

	memcpy(status->cluster, &cluster, sizeof(cluster));
	lineage->known = exists(link, "id");
	memcpy(lineage->id, &id, sizeof(id));
	lineage->ancestors = exists(link, "ancestor");
	memcpy(lineage->ancestor[0].id, &ancestor, sizeof(ancestor));
	lineage->ancestor[0].through = number_in(link, "through");
}

int link_report(struct link *link, const char *name, const struct ipc_report *report,
		uint64_t generation)
{
	char file[16];
	int fd;

	(void)name;
	(void)generation;
	snprintf(file, sizeof(file), "reports%u", link->node);
	fd = openat(link->directory, file, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (fd < 0 || write(fd, report, sizeof(*report)) != sizeof(*report))
		abort();
	return close(fd);
}

static bool read_last_report(const struct link *link, struct ipc_report *report)
{
	char file[16];
	bool found;
	int fd;

	snprintf(file, sizeof(file), "reports%u", link->node);
	fd = openat(link->directory, file, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	found = pread(fd, report, sizeof(*report), number_in(link, file) - sizeof(*report)) > 0;
	close(fd);
	return found;
}

/* For the module, the file "free-space" in the server's directory replaces the real figure. */
__attribute__((visibility("hidden"))) int fstatvfs(int fd, struct statvfs *status)
{
	struct stat file;

	(void)fd;
	*status = (struct statvfs){ .f_frsize = 1, .f_blocks = !stat("free-space", &file) };
	status->f_bavail = status->f_blocks ? file.st_size : 0;
	return 0;
}

/* The node named by the file "leader", by default node 1, or the next one that has a quorum. */
static unsigned int leader_of(const struct link *link)
{
	unsigned int node = number_in(link, "leader") ?: 1;

	if (is_cut(link, link->node))
		return 0;
	if (exists(link, "alone"))
		return link->node;
	while (is_cut(link, node) && node != link->node)
		node = node % HOSTS + 1;
	return node;
}

int link_status(struct link *link, struct ipc_status *status)
{
	memset(status, 0, sizeof(*status));
	identify(link, status);
	status->version = PAXOS_VERSION_CODE;
	status->claims = exists(link, link->claim);
	strcpy(status->claim[0].name, CLAIM_NAME);
	status->claim[0].slot = number_in(link, link->claim);
	status->claim[0].reported = read_last_report(link, &status->claim[0].report);
	if (exists(link, "reader"))
		status->claim[status->claims++] = (struct ipc_claim) {
			.name = "reader", .slot = number_in(link, "reader"),
		};
	status->state = is_cut(link, link->node) ? PAXOS_STATE_NO_QUORUM : PAXOS_STATE_OK;
	status->election_ms = PAXOS_ELECTION_DEFAULT_MS;
	status->node = link->node;
	status->leader = leader_of(link);
	status->voters = exists(link, "alone") ? 1 : HOSTS;
	status->disk_size = number_in(link, "size") ?: 64 << 20;
	status->disk_used = number_in(link, "used");
	status->room = exists(link, "journal-full") ? PAXOS_ROOM_FULL : PAXOS_ROOM_OK;
	status->first = number_in(link, "trimmed") + 1;
	status->chosen = count_slots(link);
	status->durable = status->chosen;
	status->delivered = status->chosen + number_in(link, "undelivered");
	for (unsigned int host = 1; host <= status->voters; host++) {
		struct ipc_peer *peer = &status->peer[status->peers];
		char claim[16];

		if (host == link->node)
			continue;
		snprintf(claim, sizeof(claim), "claim%u", host);
		peer->node = host;
		peer->never_lead = host == number_in(link, "tie-breaker");
		peer->reports = true;
		peer->claims = exists(link, claim);
		peer->claim[0].running_known = true;
		peer->claim[0].running = lock_byte(link, F_GETLK, host);
		peer->unclaimed = !peer->claims && peer->claim[0].running;
		strcpy(peer->claim[0].name, CLAIM_NAME);
		peer->chosen = exists(link, "stalled") ? status->delivered + 1 : 0;
		peer->health = is_cut(link, link->node) || is_cut(link, host) ?
			       PAXOS_HEALTH_UNREACHABLE : PAXOS_HEALTH_OK;
		peer->address.v4.sin_family = AF_INET;
		peer->address.v4.sin_addr.s_addr = htonl(0x7f000000 + host);
		status->peers++;
	}
	derive_status(&link->progress, status, now_us());
	return 0;
}

static int read_entries(struct link *link, uint64_t from, uint64_t count,
			const struct ipc_reader *reader)
{
	struct position at = link->read.slot < from ? link->read : (struct position){ 0 };
	unsigned char value[PAXOS_VALUE_MAX];
	struct ipc_entry entry = { .value = value };
	uint32_t size;
	int stop = 0;

	while (at.slot + 1 < from && advance(link, &at, NULL, &size))
		;
	while (!stop && (!count || at.slot + 1 < from + count) &&
	       advance(link, &at, value, &size)) {
		entry.slot = at.slot;
		entry.type = size ? PAXOS_ENTRY_VALUE : PAXOS_ENTRY_NOOP;
		entry.length = size;
		entry.origin = !size && at.slot == number_in(link, "missing") ? 65535 : 1;
		entry.ballot = 1 << 16 | 1;
		stop = reader->entry(reader->context, &entry);
	}
	link->read = at;
	link->reading = true;
	return stop;
}

/* The hosts share one trim point, so it does not affect a host that is already following. */
int link_learn(struct link *link, uint64_t from, uint64_t count, const struct ipc_reader *reader)
{
	struct ipc_log log = { .first = number_in(link, "trimmed") + 1 };
	int stop;

	log.chosen = count_slots(link);
	log.generation = link->generation;
	if (exists(link, "starting"))
		return -EAGAIN;
	from = from ?: log.first;
	if (from < log.first && !(link->reading && from > link->read.slot))
		return -ESTALE;
	stop = reader->head ? reader->head(reader->context, &log) : 0;
	if (stop || from > log.chosen + 1 || !reader->entry)
		return stop;
	return read_entries(link, from, count, reader);
}

/* Each host has a datagram socket in the abstract namespace, named after the log's directory. */
static struct sockaddr_un channel_address(const struct link *link, unsigned int node)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct stat status;

	fstat(link->directory, &status);
	snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1, "paxos-standin-%lx-%lx-%u",
		 (unsigned long)status.st_dev, (unsigned long)status.st_ino, node);
	return address;
}

int link_listen(struct link *link, const char *channel)
{
	struct sockaddr_un address = channel_address(link, link->node);

	(void)channel;
	if (exists(link, "no-channels"))
		return -EOPNOTSUPP;
	if (link->listening)
		return 0;
	if (bind(link->channel, (struct sockaddr *)&address, sizeof(address)))
		return -errno;
	link->listening = poll_add(link, link->channel);
	return 0;
}

static bool is_over_budget(struct link *link, size_t size)
{
	char name[16];

	snprintf(name, sizeof(name), "chunks%u", link->node);
	return size >= CHUNK_BYTES && exists(link, name) && link->chunks++ >= number_in(link, name);
}

int link_send(struct link *link, const char *channel, uint16_t node, const void *data, size_t size)
{
	struct sockaddr_un address = channel_address(link, node);
	uint16_t from = link->node;
	struct iovec parts[] = { { &from, sizeof(from) }, { (void *)data, size } };
	const struct msghdr message = {
		.msg_name = &address,
		.msg_namelen = sizeof(address),
		.msg_iov = parts,
		.msg_iovlen = 2,
	};

	(void)channel;
	if (!link->listening || is_cut(link, link->node) || is_cut(link, node) ||
	    is_over_budget(link, size))
		return 0;
	return sendmsg(link->channel, &message, 0) < 0 ? -errno : 0;
}
