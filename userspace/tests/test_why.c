// SPDX-License-Identifier: GPL-2.0
/* The advice of status where it depends on the host's files, and on dropped datagrams. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <paxos/version.h>

#include "captured.h"
#include "cli/node.h"
#include "group/restart.h"
#include "health/why.h"
#include "tap.h"

#define JOURNAL "/data/journal"

static struct ipc_status node;
static bool has_file;
static mode_t journal_type;	/* 0: it does not exist */
static long json_blocks;

bool restart_find_file(const struct ipc_status *status, char path[PATH_MAX])
{
	(void)status;
	strcpy(path, has_file ? "/conf/kv.conf" : "");
	return has_file;
}

bool restart_has_file(const struct ipc_status *status)
{
	(void)status;
	return has_file;
}

int stat(const char *path, struct stat *file)
{
	*file = (struct stat) { .st_mode = journal_type };
	errno = ENOENT;
	return journal_type && !strcmp(path, JOURNAL) ? 0 : -1;
}

static void *counted_malloc(size_t size)
{
	json_blocks++;
	return malloc(size);
}

static void counted_free(void *block)
{
	json_blocks -= !!block;
	free(block);
}

static bool prints(void (*print)(const struct ipc_status *), const char *text)
{
	capture();
	print(&node);
	release();
	return strstr(printed, text);
}

static bool advises(const char *text)
{
	return prints(why_print, text);
}

static void begin(uint16_t reason)
{
	node = (struct ipc_status) {
		.group = "kv", .node = 1, .state = reason ? PAXOS_STATE_SUSPENDED : PAXOS_STATE_OK,
		.reason_code = reason, .voter = true, .voters = 3, .device = JOURNAL, .peers = 1,
		.peer = { { .node = 2, .member = true, .health = PAXOS_HEALTH_UNREACHABLE } },
	};
	address_parse("192.0.2.2:7400", &node.peer[0].address);
	has_file = true;
}

static struct ipc_stray *add_stray(unsigned int kind)
{
	node.stray[kind - 1] = (struct ipc_stray) { .count = 1, .address = node.peer[0].address };
	return &node.stray[kind - 1];
}

static void test_differing_log(void)
{
	begin(PAXOS_REASON_HISTORY_DIFFERS);
	tap_ok(advises("save the other nodes' logs too, and stop every node: paxosctl down kv\n"
		       "do: then see how this node can continue alone: "
		       "paxosctl recover /conf/kv.conf\n"),
	       "a log that differs is recovered only after all logs are saved");
	node.keys.key = 1;
	node.peer[0].can_vote = true;
	tap_ok(advises("paxosctl join /conf/kv.conf 192.0.2.2:7400 "), "join names a voter");
	node.peers = 0;
	tap_ok(advises("paxosctl join /conf/kv.conf OTHER_HOST "), "but not a former one");
	has_file = false;
	tap_ok(advises("continue alone: paxosctl salvage " JOURNAL "\n"),
	       "without a configuration file, the journal is salvaged");
}

static void test_deleted_journal(void)
{
	begin(PAXOS_REASON_JOURNAL_DELETED);
	tap_ok(advises("write the journal back"), "a deleted journal is written back");
	journal_type = S_IFREG;
	tap_ok(advises("write the journal back"), "also if another file has its name");
	journal_type = S_IFBLK;
	tap_ok(advises("move its journal: paxosctl resize /conf/kv.conf NEW_FILE\n") &&
	       !advises("dd if="), "a block device is not overwritten with itself");
	journal_type = 0;
}

static void test_other_cluster(void)
{
	struct ipc_stray *stray;

	begin(0);
	tap_ok(!prints(why_warn_of_other_cluster, "warning"), "no datagram, no warning");
	stray = add_stray(PAXOS_STRAY_CLUSTER);
	stray->ago_ms = WHY_RECENT_MS;
	tap_ok(prints(why_warn_of_other_cluster,
		      "warning: 192.0.2.2:7400, the address of node 2, belongs to another cluster"),
	       "a datagram from another cluster is reported for a minute");
	tap_ok(advises("formatted with --cluster"), "a random cluster id comes from format");
	node.cluster[6] = 0x80;
	tap_ok(advises("repeat paxosctl create"), "a derived one comes from create");
	has_file = false;
	tap_ok(advises("formatted with --cluster"), "unless the node has no configuration file");
	stray->ago_ms++;
	tap_ok(!prints(why_warn_of_other_cluster, "warning"), "an older datagram is not reported");
}

static void test_old_module(void)
{
	struct ipc_stray *stray;

	begin(0);
	stray = add_stray(PAXOS_STRAY_REFUSED);
	stray->node = 2;
	stray->refusal = PAXOS_REFUSAL_VERSION;
	tap_ok(advises("192.0.2.2:7400 runs node 2 with a module that is too old: "
		       PAXOS_UPGRADE_ADVICE), "a peer with an old module must be upgraded");
}

int main(void)
{
	setenv("PAXOS_STATE_DIR", "/nonexistent", 1);
	json_set_alloc_funcs(counted_malloc, counted_free);
	test_differing_log();
	test_deleted_journal();
	test_other_cluster();
	test_old_module();
	tap_ok(!json_blocks, "all advice is freed");
	return tap_done();
}
