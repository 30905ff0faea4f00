// SPDX-License-Identifier: GPL-2.0
/*
 * Sends the netlink requests on standard input, and compares each whole reply with a pattern.
 * Commands and attributes have the names of the uapi header, in lower case.  The lines are:
 *
 *	[until] [dump] COMMAND ATTRIBUTE... [=> PATTERN]
 *				send a request; by default, it only has to succeed.  With "until",
 *				repeat it until the reply matches
 *	send COMMAND ATTRIBUTE...	only send a request, with NLM_F_ACK
 *	post COMMAND ATTRIBUTE...	the same, without that flag
 *	again			send the last request again, with the same sequence number
 *	message => PATTERN	read one datagram, which must hold one message
 *	kept => PATTERN		the same, but ignore ENOBUFS, and send RESULTS if none is there
 *	results COUNT => PATTERN	read that many results of queued commands
 *	nothing			no message arrives within 100 ms
 *	overrun			wait until the socket reports ENOBUFS
 *	event => PATTERN	wait until an event of this run matches
 *	socket NUMBER [small]	use another socket from here on; with the least receive buffer
 *	close			close the socket
 *
 * An attribute is "flag", "name=value" or "name{ ATTRIBUTE... }".  The value "#N" is N bytes long.
 * A reply lists its attributes by number, and ends with "ok" or with the error and its text.
 * Each word of a pattern is a glob, and "..." matches any number of words.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <linux/paxos.h>

#include "raw.h"

#define PATIENCE_S	30
#define EVENTS_MAX	1000

/* In the order of their numbers.  The @type of a nest is the @set of its attributes. */
static const struct name {
	const char *set, *name, *type;
	int number;
} names[] = {
#include "../names.h"
	{}
};

static char reply[65536];
static FILE *out;
static const char *pattern;
static int results, failures;

static bool is(const char *word, const char *text)
{
	return word && !strcmp(word, text);
}

static const struct name *find(const char *set, const char *word)
{
	for (const struct name *name = names; name->set; name++)
		if (is(name->set, set) && is(word, name->name))
			return name;
	fprintf(stderr, "unknown name %s\n", word);
	exit(2);
}

static void put_address(int number, char *text)
{
	struct sockaddr_in in = { .sin_family = AF_INET };

	inet_pton(AF_INET, strsep(&text, ":"), &in.sin_addr);
	in.sin_port = htons(atoi(text));
	raw_put(number, &in, sizeof(in));
}

static void put_value(const struct name *name, char *text)
{
	static char filler[PAXOS_VALUE_MAX + 2];
	uint64_t number = strtoull(text, NULL, 0);

	if (*text == '#') {
		filler[atoi(text + 1)] = '\0';
		text = memset(filler, 'x', atoi(text + 1));
	}
	if (is(name->type, "string"))
		raw_put_string(name->number, text);
	else if (is(name->type, "binary") && strchr(text, ':'))
		put_address(name->number, text);
	else if (is(name->type, "binary") || is(name->type, "flag"))
		raw_put(name->number, text, strlen(text));
	else if (*text == '/')
		raw_put(name->number, &(int){ open(text, O_RDWR | O_EXCL) }, sizeof(int));
	else	/* little-endian */
		raw_put(name->number, &number, atoi(name->type + 1) / 8);
}

static void put_attributes(const char *set)
{
	const struct name *name;
	struct nlattr *nest;
	char *word;

	while ((word = strtok(NULL, " \t")) && !is(word, "}")) {
		bool nested = strchr(word, '{');

		name = find(set, strsep(&word, "={"));
		if (!nested) {
			put_value(name, word ?: "");
			continue;
		}
		nest = raw_put(name->number | NLA_F_NESTED, NULL, 0);
		put_attributes(name->type);
		raw_end_nest(nest);
	}
}

static void print_attributes(const char *set, const char *from, const char *end);

static void print_attribute(const struct name *name, const struct nlattr *attr)
{
	const struct sockaddr_in *in = raw_data(attr);
	const char *data = raw_data(attr);

	fputs(name->name, out);
	if (attr->nla_type & NLA_F_NESTED) {
		fputs("{ ", out);
		print_attributes(name->type, data, data + raw_size(attr));
		fputs("}", out);
	} else if (is(name->type, "string")) {
		fprintf(out, "=%s", data);
	} else if (strstr(name->name, "address") || is(name->name, "listen")) {
		fprintf(out, "=%s:%u", inet_ntoa(in->sin_addr), ntohs(in->sin_port));
	} else if (is(name->type, "binary")) {
		fprintf(out, "=#%zu", raw_size(attr));
	} else if (!is(name->type, "flag")) {
		fprintf(out, "=%llu", (unsigned long long)raw_number(attr));
	}
	fputs(" ", out);
}

static void print_attributes(const char *set, const char *from, const char *end)
{
	const struct nlattr *attr;

	for (const struct name *name = names; name->set; name++) {
		if (!is(name->set, set))
			continue;
		for (const char *at = from; at < end; at += NLA_ALIGN(attr->nla_len)) {
			attr = (const struct nlattr *)at;
			if ((attr->nla_type & NLA_TYPE_MASK) == name->number)
				print_attribute(name, attr);
		}
	}
}

static bool matches(const char *glob, const char *text)
{
	size_t globbed, length;

	glob += strspn(glob, " \t");
	text += strspn(text, " ");
	globbed = strcspn(glob, " \t");
	length = strcspn(text, " ");
	if (globbed == 3 && !strncmp(glob, "...", 3))
		return matches(glob + 3, text) || (length && matches(glob, text + length));
	if (!globbed || !length)
		return globbed == length;
	return !fnmatch(strndupa(glob, globbed), strndupa(text, length), 0) &&
	       matches(glob + globbed, text + length);
}

/* Compare what has been printed since the last call. */
static bool reply_matches(void)
{
	fputc('\0', out);
	rewind(out);
	return matches(pattern, reply);
}

static void complain(const char *what)
{
	printf("%s\nwanted: %s\ngot:    %s\n", what, pattern, reply);
	failures++;
}

static bool take_reply(const struct nlmsghdr *header, void *one)
{
	const struct nlmsghdr *echo = &((const struct nlmsgerr *)NLMSG_DATA(header))->msg;
	char text[RAW_TEXT_MAX];
	int error;

	if (header->nlmsg_type == raw_family) {
		print_attributes("", (char *)NLMSG_DATA(header) + 4,
				 (char *)header + header->nlmsg_len);
		return one;
	}
	if (header->nlmsg_type == NLMSG_ERROR &&
	    (echo->nlmsg_type != raw_family || echo->nlmsg_seq != header->nlmsg_seq))
		raw_refused(EPROTO, "an acknowledgment does not quote its request");
	error = raw_error(header, text);
	fprintf(out, "%s %s", error ? strerrorname_np(error) : "ok", text);
	return true;
}

static void check_result(const struct nlattr *result, void *unused __attribute__((unused)))
{
	print_attributes("result", raw_data(result), (char *)result + result->nla_len);
	results--;
	if (!reply_matches())
		complain("result");
}

static bool take_results(const struct nlmsghdr *header, void *unused)
{
	raw_each(header, PAXOS_A_RESULT, check_result, unused);
	return true;
}

static void use_socket(unsigned int number)
{
	static int fds[8];

	if (!fds[number]) {
		raw_open();
		fds[number] = raw_fd;
		setsockopt(raw_fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){ PATIENCE_S, 0 },
			   sizeof(struct timeval));
	}
	raw_fd = fds[number];
}

static void build_request(const char *command, uint16_t flags)
{
	raw_begin(raw_family, flags, find("cmd", command)->number, PAXOS_GENL_VERSION);
	put_attributes("");
}

static bool take_all(const struct nlmsghdr *header, void *unused)
{
	take_reply(header, unused);
	return false;
}

static void await_overrun(void)
{
	struct pollfd poller = { .fd = raw_fd };

	if (poll(&poller, 1, PATIENCE_S * 1000) != 1 ||
	    recv(raw_fd, NULL, 0, MSG_PEEK) >= 0 || errno != ENOBUFS)
		raw_refused(EPROTO, "the socket reports no overrun");
}

/* How many kept messages fit into a small buffer at once depends on the kernel's version. */
static void fetch_kept(void)
{
	while (recv(raw_fd, NULL, 0, MSG_PEEK | MSG_DONTWAIT) < 0) {
		if (errno == ENOBUFS)
			continue;
		raw_begin(raw_family, 0, PAXOS_CMD_RESULTS, PAXOS_GENL_VERSION);
		raw_send();
		if (!raw_ready(PATIENCE_S * 1000))
			raw_refused(ETIMEDOUT, "no message was kept");
	}
}

static void request(char *word)
{
	bool until = is(word, "until"), dump;
	int tries = until ? 10 * PATIENCE_S : 1;

	word = until ? strtok(NULL, " \t") : word;
	dump = is(word, "dump");
	word = dump ? strtok(NULL, " \t") : word;
	build_request(word, dump ? NLM_F_DUMP : NLM_F_ACK);
	do {
		raw_send();
		while (!raw_receive(take_reply, NULL))
			;
		if (reply_matches())
			return;
	} while (--tries && !usleep(100000));
	complain(word);
	if (until)
		exit(1);
}

/* The order of events depends on timing, so earlier ones count too.  A timeout ends the process. */
static void await_event(void)
{
	static char *seen[EVENTS_MAX];

	printf("waiting for%s\n", pattern);
	for (int i = 0; i < EVENTS_MAX; i++) {
		if (!seen[i]) {
			raw_receive(take_reply, out);
			fputc('\0', out);
			rewind(out);
			seen[i] = strdup(reply);
		}
		if (matches(pattern, seen[i]))
			return;
	}
	printf("none of %d events matches\n", EVENTS_MAX);
	exit(1);
}

int main(void)
{
	char *line = NULL, *arrow, *word;
	uint32_t group;
	size_t size;
	int events;

	out = fmemopen(reply, sizeof(reply), "w");
	setlinebuf(stdout);
	use_socket(7);
	events = raw_fd;
	group = raw_resolve(PAXOS_MCGRP_EVENTS_NAME);
	if (setsockopt(events, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &group, sizeof(group)))
		raw_die("setsockopt");
	use_socket(0);
	while (getline(&line, &size, stdin) > 0) {
		line[strcspn(line, "\n")] = '\0';
		arrow = strstr(line, "=>");
		pattern = arrow ? arrow + 2 : "... ok";
		if (arrow)
			*arrow = '\0';
		word = strtok(line, " \t");
		if (is(word, "socket")) {
			use_socket(atoi(strtok(NULL, " ")));
			if (is(strtok(NULL, " "), "small"))
				setsockopt(raw_fd, SOL_SOCKET, SO_RCVBUF, &(int){ 1 }, sizeof(int));
		} else if (is(word, "close")) {
			close(raw_fd);
		} else if (is(word, "send") || is(word, "post")) {
			build_request(strtok(NULL, " \t"), is(word, "send") ? NLM_F_ACK : 0);
			raw_send();
		} else if (is(word, "again")) {
			raw_send();
		} else if (is(word, "message") || is(word, "kept")) {
			if (is(word, "kept"))
				fetch_kept();
			raw_receive(take_all, NULL);
			if (!reply_matches())
				complain(word);
		} else if (is(word, "nothing")) {
			if (raw_ready(100))
				raw_refused(EPROTO, "an unexpected message has arrived");
		} else if (is(word, "overrun")) {
			await_overrun();
		} else if (is(word, "results")) {
			for (results = atoi(strtok(NULL, " ")); results > 0;)
				raw_receive(take_results, NULL);
		} else if (is(word, "event")) {
			int own = raw_fd;

			raw_fd = events;
			await_event();
			raw_fd = own;
		} else if (word) {
			request(word);
		}
	}
	return failures > 0;
}
