// SPDX-License-Identifier: GPL-2.0
/* The set of outstanding client proposals, compared with scans of its array. */
#include "../fixture.h"

static struct paxos_replica replica;

static u32 draw(u64 *random, u32 below)
{
	*random = *random * 6364136223846793005ull + 1442695040888963407ull;
	return (*random >> 33) % below;
}

static struct paxos_outstanding *scan_free(struct paxos_clientset *set, u32 limit)
{
	u32 i;

	for (i = 0; i < limit; i++)
		if (!set->element[i].entry.type)
			return &set->element[i];
	return NULL;
}

static struct paxos_outstanding *scan_id(struct paxos_clientset *set,
					 const struct paxos_proposal_id *id)
{
	u32 i;

	for (i = 0; i < PAXOS_CLIENTS_OUTSTANDING; i++)
		if (set->element[i].entry.type && paxos_id_equal(&set->element[i].entry.id, id))
			return &set->element[i];
	return NULL;
}

static u32 scan_end(const struct paxos_clientset *set)
{
	u32 end = PAXOS_CLIENTS_OUTSTANDING;

	while (end && !set->element[end - 1].entry.type)
		end--;
	return end;
}

static void take(struct kunit *test, struct paxos_clientset *set, u32 limit,
		 const struct paxos_proposal_id *id)
{
	struct paxos_outstanding *o;

	o = paxos_clientset_take(&replica, limit, id->incarnation, id->sequence);
	KUNIT_ASSERT_TRUE(test, o == scan_free(set, limit));
	if (o)
		o->entry = (struct paxos_entry) { .type = PAXOS_ENTRY_VALUE, .id = *id };
}

static void release(struct paxos_clientset *set, struct paxos_outstanding *o)
{
	if (!o->entry.type)
		return;
	paxos_clientset_release(&replica, o);
	memset(o, 0, sizeof(*o));
}

/* The set fills and drains in turns.  With few @clients and @sequences, many ids are repeated. */
static void compare_with_scans(struct kunit *test, u32 limit, u32 clients, u32 sequences)
{
	struct paxos_clientset *set = &replica.pending.clients;
	struct paxos_proposal_id id = { .client = true };
	u32 step, full = 0, i;
	u64 random = clients;

	memset(set, 0, sizeof(*set));
	for (step = 0; step < 8000; step++) {
		id.incarnation = 1 + draw(&random, clients);
		id.sequence = 1 + draw(&random, sequences);
		KUNIT_ASSERT_TRUE(test, paxos_clientset_find(&replica, &id, NULL) ==
					scan_id(set, &id));
		if (draw(&random, 10) < (step / 1000 % 2 ? 1 : 8))
			take(test, set, limit, &id);
		else
			release(set, &set->element[draw(&random, limit)]);
		KUNIT_ASSERT_EQ(test, set->end, scan_end(set));
		full += !scan_free(set, limit);
	}
	KUNIT_EXPECT_LT(test, 0, full);
	for (i = 0; i < limit; i++)
		release(set, &set->element[i]);
	for (i = 0; i < PAXOS_CLIENTS_OUTSTANDING; i++)
		KUNIT_ASSERT_EQ(test, set->head[i] | set->next[i], 0);
	KUNIT_EXPECT_EQ(test, set->end, 0);
}

static void the_set_agrees_with_a_scan(struct kunit *test)
{
	lab_skip_in_guest(test);
	compare_with_scans(test, PAXOS_CLIENTS_OUTSTANDING, 1, 600);
	compare_with_scans(test, PAXOS_CLIENTS_OUTSTANDING, 600, 1);
	compare_with_scans(test, PAXOS_CLIENTS_OUTSTANDING, 3, 4);
	compare_with_scans(test, 64, 12, 30);
}

static struct kunit_case cases[] = {
	KUNIT_CASE(the_set_agrees_with_a_scan),
	{}
};

static struct kunit_suite clientset_suite = {
	.name = "paxos_clientset",
	.test_cases = cases,
};

kunit_test_suite(clientset_suite);
