// SPDX-License-Identifier: GPL-2.0
/*
 * A client of the reports of group kv.
 *
 *	report send NAME APPLIED ERROR [GENERATION]	report; ready unless there is an ERROR
 *	report claim NAME				set a claim; print the message of a refusal
 *	report show NODE				print what this node knows about NODE
 *	report age NODE					print the age of its reports, in seconds
 *	report stalled					print the time without progress, in ms
 *
 * An error ends it with the name of the error and the kernel's message.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <linux/paxos.h>

#include "raw.h"

static uint64_t node;
static bool ages, claiming, stalled;

static void each_inside(const struct nlattr *nest, uint16_t type,
			void (*take)(const struct nlattr *attr))
{
	const char *at = raw_data(nest), *end = at + raw_size(nest);

	for (; at < end; at += NLA_ALIGN(((const struct nlattr *)at)->nla_len))
		if ((((const struct nlattr *)at)->nla_type & NLA_TYPE_MASK) == type)
			take((const struct nlattr *)at);
}

static void print_number(const char *name, const struct nlattr *nest, uint16_t type)
{
	const struct nlattr *attr = raw_inside(nest, type);

	if (attr)
		printf("%s=%" PRIu64 " ", name, raw_number(attr));
}

static void print_claim(const struct nlattr *claim)
{
	const struct nlattr *report = raw_inside(claim, PAXOS_CLAIM_A_REPORT), *error;
	char text[RAW_TEXT_MAX];

	if (ages) {
		if (report)
			printf("%" PRIu64 "\n",
			       raw_number(raw_inside(report, PAXOS_REPORT_A_AGO_MS)) / 1000);
		return;
	}
	printf("%s ", raw_string(raw_inside(claim, PAXOS_CLAIM_A_NAME), text));
	print_number("slot", claim, PAXOS_CLAIM_A_SLOT);
	if (!report)
		return;
	print_number("applied", report, PAXOS_REPORT_A_APPLIED);
	print_number("digest_slot", report, PAXOS_REPORT_A_DIGEST_SLOT);
	print_number("digest", report, PAXOS_REPORT_A_DIGEST);
	if (raw_inside(report, PAXOS_REPORT_A_READY))
		printf("ready ");
	error = raw_inside(report, PAXOS_REPORT_A_ERROR);
	if (error)
		printf("error=%s ", raw_string(error, text));
}

static void print_peer(const struct nlattr *peer)
{
	if (raw_number(raw_inside(peer, PAXOS_PEER_A_NODE)) != node)
		return;
	each_inside(peer, PAXOS_PEER_A_CLAIM, print_claim);
	each_inside(peer, PAXOS_PEER_A_UNCLAIMED, print_claim);
	if (ages)
		return;
	print_number("wanted", peer, PAXOS_PEER_A_WANTED);
	print_number("trim", peer, PAXOS_PEER_A_TRIM);
}

static bool take_reply(const struct nlmsghdr *header, void *context)
{
	const struct nlattr *status;
	char text[RAW_TEXT_MAX];
	int error;

	(void)context;
	if (header->nlmsg_type == NLMSG_ERROR) {
		error = raw_error(header, text);
		if (error)
			raw_refused(error, text);
		return !claiming;
	}
	if (claiming) {
		puts(raw_string(raw_inside(raw_top(header, PAXOS_A_RESULT), PAXOS_RESULT_A_MESSAGE),
				text));
		return true;
	}
	status = raw_top(header, PAXOS_A_STATUS);
	if (stalled) {
		printf("%" PRIu64 "\n", raw_number(raw_inside(status, PAXOS_STATUS_A_STALLED_MS)));
		return false;
	}
	if (raw_number(raw_inside(status, PAXOS_STATUS_A_NODE)) == node) {
		each_inside(status, PAXOS_STATUS_A_CLAIM, print_claim);
		each_inside(status, PAXOS_STATUS_A_UNCLAIMED, print_claim);
	}
	each_inside(status, PAXOS_STATUS_A_PEER, print_peer);
	if (!ages)
		puts(".");
	return false;
}

static void put_report(uint64_t applied, const char *error)
{
	struct nlattr *nest = raw_put(PAXOS_A_REPORT | NLA_F_NESTED, NULL, 0);

	raw_put_u64(PAXOS_REPORT_A_APPLIED, applied);
	raw_put_u64(PAXOS_REPORT_A_DIGEST_SLOT, applied - 1);
	raw_put_u64(PAXOS_REPORT_A_DIGEST, applied + 1);
	if (*error)
		raw_put_string(PAXOS_REPORT_A_ERROR, error);
	else
		raw_put(PAXOS_REPORT_A_READY, NULL, 0);
	raw_end_nest(nest);
}

int main(int argc, char **argv)
{
	bool sending = (argc == 5 || argc == 6) && !strcmp(argv[1], "send");

	ages = argc == 3 && !strcmp(argv[1], "age");
	stalled = argc == 2 && !strcmp(argv[1], "stalled");
	claiming = argc == 3 && !strcmp(argv[1], "claim");
	if (!sending && !ages && !stalled && !claiming && (argc != 3 || strcmp(argv[1], "show"))) {
		fputs("usage: see the top of programs/report.c\n", stderr);
		return 2;
	}
	raw_open();
	raw_resolve(NULL);
	raw_begin(raw_family, NLM_F_ACK, sending ? PAXOS_CMD_CLAIM_REPORT :
		  claiming ? PAXOS_CMD_CLAIM_SET : PAXOS_CMD_STATUS, PAXOS_GENL_VERSION);
	raw_put_string(PAXOS_A_GROUP, "kv");
	if (sending) {
		raw_put_string(PAXOS_A_CLAIM, argv[2]);
		put_report(atoi(argv[3]), argv[4]);
	} else if (claiming) {
		raw_put_string(PAXOS_A_CLAIM, argv[2]);
		raw_put_u64(PAXOS_A_SLOT, 0);
	} else if (!stalled) {
		node = atoi(argv[2]);
	}
	if (argc == 6)
		raw_put_u64(PAXOS_A_GENERATION, strtoull(argv[5], NULL, 0));
	raw_send();
	while (!raw_receive(take_reply, NULL))
		;
	return 0;
}
