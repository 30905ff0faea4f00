// SPDX-License-Identifier: GPL-2.0
/*
 * Uses the client that ynl generates from the specification.
 *
 *	generated GROUP VALUE...	propose the values in one request, and then send a barrier;
 *					print the slot of each result, and the barrier's last value
 *	generated GROUP			print the last value, log id and snapshot of a dump
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <ynl.h>

#include "paxos-user.h"

static void print_slots(const struct paxos_result *result, unsigned int count)
{
	for (; count--; result++) {
		if (result->error)
			errx(1, "%s", result->message);
		printf("%llu\n", result->slot);
	}
}

static void print_head(struct ynl_sock *socket, const char *group)
{
	struct paxos_learn_req_dump *learn = paxos_learn_req_dump_alloc();
	struct paxos_learn_rsp_list *list;

	paxos_learn_req_dump_set_group(learn, group);
	paxos_learn_req_dump_set_count(learn, 1);
	list = paxos_learn_dump(socket, learn);
	if (!list)
		errx(1, "%s", socket->err.msg);
	printf("%llu,", list->obj.last_value);
	for (unsigned int i = 0; i < list->obj._present.log_id_len; i++)
		printf("%02x", ((unsigned char *)list->obj.log_id)[i]);
	putchar(',');
	if (list->obj._present.snapshot)
		printf("%llu", list->obj.snapshot);
	putchar('\n');
}

int main(int argc, char **argv)
{
	struct paxos_proposal *proposals = calloc(argc, sizeof(*proposals));
	struct paxos_propose_req *propose = paxos_propose_req_alloc();
	struct paxos_barrier_req *barrier = paxos_barrier_req_alloc();
	struct ynl_sock *socket = ynl_sock_create(&ynl_paxos_family, NULL);
	struct paxos_propose_rsp *proposed;
	struct paxos_barrier_rsp *confirmed;

	if (!socket)
		errx(1, "cannot open the family");
	if (argc == 2) {
		print_head(socket, argv[1]);
		return 0;
	}
	for (int i = 2; i < argc; i++) {
		proposals[i - 2].value = argv[i];
		proposals[i - 2]._present.value_len = strlen(argv[i]);
	}
	paxos_propose_req_set_group(propose, argv[1]);
	__paxos_propose_req_set_proposal(propose, proposals, argc - 2);
	proposed = paxos_propose(socket, propose);
	if (!proposed)
		errx(1, "%s", socket->err.msg);
	print_slots(proposed->result, proposed->n_result);
	paxos_barrier_req_set_group(barrier, argv[1]);
	confirmed = paxos_barrier(socket, barrier);
	if (!confirmed)
		errx(1, "%s", socket->err.msg);
	print_slots(confirmed->result, confirmed->n_result);
	printf("%llu\n", confirmed->result->last_value);
	return 0;
}
