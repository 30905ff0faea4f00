// SPDX-License-Identifier: GPL-2.0
/* How a new replica tells another application's log from one that only had a benchmark. */
#include <errno.h>
#include <string.h>

#include "../lib/filler.h"
#include "../lib/machine/machine.h"
#include "tap.h"

#define SLOTS 200

static struct paxos paxos;
static const char *first_value, *other_values;

int session_read(struct session *, uint64_t from, uint64_t count,
		 int (*visit)(void *context, uint64_t slot, const void *value, size_t size),
		 void *context)
{
	for (uint64_t slot = from; slot < from + count; slot++) {
		const char *value = slot == 1 ? first_value : other_values;

		visit(context, slot, value, strlen(value));
	}
	return 0;
}

int machine_fail(struct paxos *, int error, const char *, ...)
{
	return error;
}

static void test_filler(void)
{
	static const struct {
		const char *name, *value;
		size_t size;
		enum filler_match match;
	} cases[] = {
		{ "a number, a space and dots are filler", "0189 ...", 8, FILLER_YES },
		{ "the dots may be cut off", "00000000000000000009 ", 21, FILLER_YES },
		{ "dots after the value's end are not read", "1 ...", 3, FILLER_YES },
		{ "a number alone may be filler", "09", 2, FILLER_MAYBE },
		{ "digits after the value's end are not read", "123", 2, FILLER_MAYBE },
		{ "an empty value may be filler", "", 0, FILLER_MAYBE },
		{ "a number of 21 digits is not", "000000000000000000001", 21, FILLER_NO },
		{ "nor is a word", "abc", 3, FILLER_NO },
		{ "nor are the characters before the digits", "//", 2, FILLER_NO },
		{ "nor are dots without a number", " ...", 4, FILLER_NO },
		{ "nor are dots without the space", "1...", 4, FILLER_NO },
		{ "nor is a number with other text", "1 ..a", 5, FILLER_NO },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(filler_match(cases[i].value, cases[i].size) == cases[i].match,
		       cases[i].name);
}

static int check_log(const char *first, const char *others, struct ipc_peer peer)
{
	first_value = first;
	other_values = others;
	memset(&paxos, 0, sizeof(paxos));
	paxos.directory = (char *)"unused";
	paxos.view.status.first = 1;
	paxos.view.status.delivered = SLOTS;
	paxos.view.status.peers = 1;
	paxos.view.status.peer[0] = peer;
	return owner_check(&paxos);
}

static void test_logs(void)
{
	static const struct {
		const char *name, *first, *others;
		int error;
	} cases[] = {
		{ "a log of filler is accepted", "1 ..", "2 ..", 0 },
		{ "so is one of padded numbers", "000", "123", 0 },
		{ "so is one of empty values", "", "", 0 },
		{ "a log of other text is refused", "set a", "set b", -EMEDIUMTYPE },
		{ "so is one of text that begins with a zero", "0 a", "0 b", -EMEDIUMTYPE },
		{ "so is one of numbers without padding", "100", "123", -EMEDIUMTYPE },
		{ "padding counts only for numbers of its size", "00", "123", -EMEDIUMTYPE },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(check_log(cases[i].first, cases[i].others, (struct ipc_peer) { 0 }) ==
		       cases[i].error, cases[i].name);
}

static void test_peers(void)
{
	static const struct {
		const char *name;
		bool member;
		uint8_t health;
		bool reports;
		int error;
	} cases[] = {
		{ "a refusal waits for the claims of a reachable member",
		  true, PAXOS_HEALTH_OK, false, -EAGAIN },
		{ "but not once they have arrived", true, PAXOS_HEALTH_OK, true, -EMEDIUMTYPE },
		{ "nor for an unreachable member",
		  true, PAXOS_HEALTH_UNREACHABLE, false, -EMEDIUMTYPE },
		{ "nor for a peer that is no member", false, PAXOS_HEALTH_OK, false, -EMEDIUMTYPE },
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		tap_ok(check_log("set a", "set b", (struct ipc_peer) {
			.member = cases[i].member,
			.health = cases[i].health,
			.reports = cases[i].reports,
		}) == cases[i].error, cases[i].name);
}

int main(void)
{
	test_filler();
	test_logs();
	test_peers();
	return tap_done();
}
