/* SPDX-License-Identifier: GPL-2.0 */
/* Generated from include/netlink/paxos.yaml by "make netlink".  Do not edit. */
/* The operation table.  Only family.c includes it, and defines DOIT() and START(). */

DOIT(group_add)
DOIT(group_del)
DOIT(peer_add)
DOIT(peer_del)
START(peer_get, paxos_nl_peer_get_start)
DOIT(propose)
DOIT(results)
START(learn, paxos_nl_learn_start)
DOIT(status)
START(status, paxos_nl_status_start)
DOIT(barrier)
DOIT(leader_transfer)
DOIT(member_change)
START(member_get, paxos_nl_member_get_start)
DOIT(trim)
DOIT(snapshot_installed)
DOIT(stats)
START(stats, paxos_nl_stats_start)
DOIT(key_add)
DOIT(key_use)
DOIT(key_drop)
DOIT(claim_set)
DOIT(claim_del)
DOIT(finalize)
DOIT(group_set)
DOIT(channel_open)
DOIT(channel_send)
DOIT(claim_report)
DOIT(disk_test)

static const struct genl_ops operations[] = {
	{
		.cmd = PAXOS_CMD_GROUP_ADD,
		.doit = group_add_doit,
		.policy = paxos_group_add_policy,
		.maxattr = PAXOS_A_GID_NAME,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_GROUP_DEL,
		.doit = group_del_doit,
		.policy = paxos_group_del_policy,
		.maxattr = PAXOS_A_GROUP,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_GROUP_GET,
		.dumpit = paxos_nl_group_get_dump,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_PEER_ADD,
		.doit = peer_add_doit,
		.policy = paxos_peer_add_policy,
		.maxattr = PAXOS_A_SECOND_ADDRESS,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_PEER_DEL,
		.doit = peer_del_doit,
		.policy = paxos_peer_del_policy,
		.maxattr = PAXOS_A_NODE,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_PEER_GET,
		.start = peer_get_start,
		.dumpit = paxos_nl_peer_get_dump,
		.done = paxos_nl_group_dump_done,
		.policy = paxos_peer_get_policy,
		.maxattr = PAXOS_A_GROUP,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_PROPOSE,
		.doit = propose_doit,
		.policy = paxos_propose_policy,
		.maxattr = PAXOS_A_STREAM,
	}, {
		.cmd = PAXOS_CMD_RESULTS,
		.doit = results_doit,
	}, {
		.cmd = PAXOS_CMD_LEARN,
		.start = learn_start,
		.dumpit = paxos_nl_learn_dump,
		.done = paxos_nl_learn_done,
		.policy = paxos_learn_policy,
		.maxattr = PAXOS_A_COUNT,
	}, {
		.cmd = PAXOS_CMD_STATUS,
		.doit = status_doit,
		.start = status_start,
		.dumpit = paxos_nl_status_dump,
		.policy = paxos_status_policy,
		.maxattr = PAXOS_A_GROUP,
	}, {
		.cmd = PAXOS_CMD_BARRIER,
		.doit = barrier_doit,
		.policy = paxos_barrier_policy,
		.maxattr = PAXOS_A_TIMEOUT_MS,
	}, {
		.cmd = PAXOS_CMD_LEADER_TRANSFER,
		.doit = leader_transfer_doit,
		.policy = paxos_leader_transfer_policy,
		.maxattr = PAXOS_A_TIMEOUT_MS,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_MEMBER_CHANGE,
		.doit = member_change_doit,
		.policy = paxos_member_change_policy,
		.maxattr = PAXOS_A_FORCE,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_MEMBER_GET,
		.start = member_get_start,
		.dumpit = paxos_nl_member_get_dump,
		.done = paxos_nl_group_dump_done,
		.policy = paxos_member_get_policy,
		.maxattr = PAXOS_A_GROUP,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_TRIM,
		.doit = trim_doit,
		.policy = paxos_trim_policy,
		.maxattr = PAXOS_A_ALL,
	}, {
		.cmd = PAXOS_CMD_SNAPSHOT_INSTALLED,
		.doit = snapshot_installed_doit,
		.policy = paxos_snapshot_installed_policy,
		.maxattr = PAXOS_A_TIMEOUT_MS,
	}, {
		.cmd = PAXOS_CMD_STATS,
		.doit = stats_doit,
		.start = stats_start,
		.dumpit = paxos_nl_stats_dump,
		.policy = paxos_stats_policy,
		.maxattr = PAXOS_A_RESET,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_KEY_ADD,
		.doit = key_add_doit,
		.policy = paxos_key_add_policy,
		.maxattr = PAXOS_A_KEY,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_KEY_USE,
		.doit = key_use_doit,
		.policy = paxos_key_use_policy,
		.maxattr = PAXOS_A_KEY_ID,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_KEY_DROP,
		.doit = key_drop_doit,
		.policy = paxos_key_drop_policy,
		.maxattr = PAXOS_A_KEY_ID,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_CLAIM_SET,
		.doit = claim_set_doit,
		.policy = paxos_claim_set_policy,
		.maxattr = PAXOS_A_CLAIM,
	}, {
		.cmd = PAXOS_CMD_CLAIM_DEL,
		.doit = claim_del_doit,
		.policy = paxos_claim_del_policy,
		.maxattr = PAXOS_A_CLAIM,
	}, {
		.cmd = PAXOS_CMD_FINALIZE,
		.doit = finalize_doit,
		.policy = paxos_finalize_policy,
		.maxattr = PAXOS_A_TIMEOUT_MS,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_GROUP_SET,
		.doit = group_set_doit,
		.policy = paxos_group_set_policy,
		.maxattr = PAXOS_A_JOINING,
		.flags = GENL_UNS_ADMIN_PERM,
	}, {
		.cmd = PAXOS_CMD_CHANNEL_OPEN,
		.doit = channel_open_doit,
		.policy = paxos_channel_open_policy,
		.maxattr = PAXOS_A_CHANNEL,
	}, {
		.cmd = PAXOS_CMD_CHANNEL_SEND,
		.doit = channel_send_doit,
		.policy = paxos_channel_send_policy,
		.maxattr = PAXOS_A_DATA,
	}, {
		.cmd = PAXOS_CMD_CLAIM_REPORT,
		.doit = claim_report_doit,
		.policy = paxos_claim_report_policy,
		.maxattr = PAXOS_A_REPORT,
	}, {
		.cmd = PAXOS_CMD_DISK_TEST,
		.doit = disk_test_doit,
		.policy = paxos_disk_test_policy,
		.maxattr = PAXOS_A_GROUP,
	},
};
