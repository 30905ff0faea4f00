// SPDX-License-Identifier: GPL-2.0
/* The calls of ipc.h, answered from stored replies: see fake_node.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "application/table.h"
#include "cli/output.h"
#include "fake_node.h"

struct fake_node fake;

#define record(...) \
	(snprintf(fake.request, sizeof(fake.request), __VA_ARGS__), fake.requests++, fake.error)

/* ---- the host ---- */

/* No marker can be read or created below this path.  A test can set a directory of its own. */
[[gnu::constructor]] static void hide_markers(void)
{
	setenv("PAXOS_STATE_DIR", "/dev/null/paxos", 1);
}

int lock_device_call(unsigned long, const char *) { return -ENXIO; }
bool ipc_module_loaded(void) { return fake.open_error != -ENOPKG; }
bool ipc_module_too_old(const char *) { return false; }

/* ---- the connection ---- */

const char *ipc_error_text(struct ipc *, int error) { return fake.error_text ?: strerror(-error); }
void ipc_free(struct ipc *) { }
bool ipc_reconnect(struct ipc *) { return false; }
int ipc_fd(struct ipc *) { return fake.fd; }
int ipc_events_join(struct ipc *) { return 0; }
int ipc_learned_join(struct ipc *, const char *) { return 0; }
int ipc_learned_wait(struct ipc *, int timeout_ms) { return usleep(timeout_ms * 1000); }
int ipc_disk_test(struct ipc *, const char *) { return 0; }

struct ipc *ipc_open(int *error, char problem[IPC_PROBLEM_MAX])
{
	fake.opens++;
	if (fake.open_error) {
		*error = fake.open_error;
		snprintf(problem, IPC_PROBLEM_MAX, "%s", ipc_error_text(NULL, *error));
		return NULL;
	}
	return (struct ipc *)&fake;
}

/* ---- reading ---- */

static bool is_other(const char *group)
{
	return fake.other.group[0] && !strcmp(group, fake.other.group);
}

int ipc_status(struct ipc *, const char *group, struct ipc_status *status)
{
	struct ipc_status reply = is_other(group) ? fake.other : fake.status;
	int error = is_other(group) ? fake.other_error : fake.status_error;

	snprintf(reply.group, sizeof(reply.group), "%s", group);
	if (!error || error == -EOPNOTSUPP)
		*status = reply;
	return error;
}

int ipc_status_list(struct ipc *, struct ipc_status **list, unsigned int *count)
{
	*list = must(calloc(2, sizeof(**list)));
	*count = 0;
	if (fake.status.group[0] && !fake.status_error)
		(*list)[(*count)++] = fake.status;
	if (fake.other.group[0] && !fake.other_error)
		(*list)[(*count)++] = fake.other;
	return 0;
}

int ipc_stats(struct ipc *, const char *group, bool reset, struct ipc_stats *stats)
{
	*stats = is_other(group) ? fake.other_stats : fake.stats;
	fake.resets += reset;
	return record("stats %s", group);
}

int ipc_stats_list(struct ipc *, struct ipc_stats **list, unsigned int *count)
{
	if (fake.error)
		return fake.error;
	*list = must(calloc(2, sizeof(**list)));
	*count = 0;
	if (fake.stats.group[0])
		(*list)[(*count)++] = fake.stats;
	if (fake.other_stats.group[0])
		(*list)[(*count)++] = fake.other_stats;
	return 0;
}

int ipc_peer_list(struct ipc *, const char *, struct ipc_peer **list, unsigned int *count)
{
	*list = memcpy(must(malloc(sizeof(fake.peer))), fake.peer, sizeof(fake.peer));
	*count = fake.peers;
	return 0;
}

int ipc_member_list(struct ipc *, const char *group, struct ipc_peer **list, unsigned int *count,
		    uint64_t *slot)
{
	*list = memcpy(must(malloc(sizeof(fake.member))), fake.member, sizeof(fake.member));
	*count = fake.members;
	*slot = fake.members_slot;
	return record("members %s", group);
}

int ipc_learn(struct ipc *, const char *, uint64_t, uint64_t, const struct ipc_reader *reader)
{
	int error = reader->head(reader->context, &fake.log);

	return error || !fake.entry.slot ? error : reader->entry(reader->context, &fake.entry);
}

/* ---- changes ---- */

int ipc_group_add(struct ipc *, const struct ipc_group_add *add, struct ipc_group *group)
{
	*group = (struct ipc_group) { .node = fake.status.node };
	return record("add %s %u %u %u %u", add->name, add->mode, add->learn, add->role, add->node);
}

int ipc_set_joining(struct ipc *, const char *group, bool joining, uint16_t)
{
	return record("joining %s %d", group, joining);
}

int ipc_peer_add(struct ipc *, const char *, uint16_t node, const union address *address,
		 const union address *)
{
	char text[ADDRESS_TEXT_MAX];

	return record("peer add %u %s", node, address_print(address, text));
}

int ipc_key_add(struct ipc *, const char *group, const uint8_t key[PAXOS_KEY_SIZE], uint32_t *id)
{
	*id = key ? fake.key_id : 0;
	return record("key add %s %d", group, key ? key[0] : -1);
}

int ipc_key_change(struct ipc *, uint8_t command, const char *group, uint32_t id, bool force)
{
	return record("key %s %s %x%s", command == PAXOS_CMD_KEY_USE ? "use" : "drop", group, id,
		      force ? " force" : "");
}

/* ---- queued commands ---- */

int ipc_barrier(struct ipc *, const char *group, uint32_t timeout_ms)
{
	return record("barrier %s %u", group, timeout_ms);
}

int ipc_leader_transfer(struct ipc *, const char *group, uint16_t node, uint32_t timeout_ms)
{
	return record("transfer %s %u %u", group, node, timeout_ms);
}

int ipc_member_change(struct ipc *, const struct ipc_member_change *change)
{
	char text[ADDRESS_TEXT_MAX];

	return record("member %s %u %u %u %s%s", change->group, change->op, change->node,
		      change->other, address_print(&change->address, text),
		      change->force ? " force" : "");
}

int ipc_trim(struct ipc *, const char *group, uint64_t slot, bool all, uint32_t timeout_ms)
{
	return record("trim %s %" PRIu64 " %u%s", group, slot, timeout_ms, all ? " all" : "");
}

int ipc_snapshot_installed(struct ipc *, const char *group, uint64_t slot, uint32_t timeout_ms)
{
	return record("installed %s %" PRIu64 " %u", group, slot, timeout_ms);
}

int ipc_claim_set(struct ipc *, const char *group, const char *name, uint64_t slot,
		  uint32_t timeout_ms)
{
	return record("claim %s %s %" PRIu64 " %u", group, name, slot, timeout_ms);
}

int ipc_claim_del(struct ipc *, const char *group, const char *name, uint32_t timeout_ms)
{
	return record("claim del %s %s %u", group, name, timeout_ms);
}

int ipc_finalize(struct ipc *, const char *group, uint32_t timeout_ms)
{
	return record("finalize %s %u", group, timeout_ms);
}

int ipc_await(struct ipc *, struct ipc_result *result, int)
{
	*result = fake.result;
	fake.awaits++;
	if (fake.early) {
		fake.early--;
		result->error = EAGAIN;
	}
	return 0;
}

/* ---- proposals, one at a time ---- */

int ipc_propose_begin(struct ipc *, const char *, size_t) { return 0; }
bool ipc_propose_full(struct ipc *, size_t) { return false; }
void ipc_propose_stream(struct ipc *, uint64_t) { }
int ipc_results_again(struct ipc *) { return 0; }

void ipc_propose_add(struct ipc *, const struct ipc_proposal *proposal)
{
	fake.result.cookie = proposal->cookie;
	(void)record("propose %.*s %" PRIu64 " %" PRIu64, (int)proposal->length,
		     (const char *)proposal->value, proposal->client, proposal->sequence);
}

int ipc_propose_send(struct ipc *, uint32_t *sequence)
{
	*sequence = 1;
	return 0;
}

int ipc_answers(struct ipc *, const struct ipc_answers *answers, int)
{
	answers->result(answers->context, &fake.result);
	return 0;
}
