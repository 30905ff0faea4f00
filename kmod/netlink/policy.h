/* SPDX-License-Identifier: GPL-2.0 */
/* Generated from include/netlink/paxos.yaml by "make netlink".  Do not edit. */
#ifndef _PAXOS_NETLINK_POLICY_H
#define _PAXOS_NETLINK_POLICY_H

#include <net/genetlink.h>
#include <uapi/linux/paxos.h>

/* Indices into paxos_family.mcgrps. */
enum paxos_multicast {
	PAXOS_MULTICAST_LEARNED,
	PAXOS_MULTICAST_EVENTS,
};

extern const struct genl_multicast_group paxos_multicasts[2];

extern const struct nla_policy paxos_group_add_policy[PAXOS_A_GID_NAME + 1];
extern const struct nla_policy paxos_group_del_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_peer_add_policy[PAXOS_A_SECOND_ADDRESS + 1];
extern const struct nla_policy paxos_peer_del_policy[PAXOS_A_NODE + 1];
extern const struct nla_policy paxos_peer_get_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_propose_policy[PAXOS_A_STREAM + 1];
extern const struct nla_policy paxos_learn_policy[PAXOS_A_COUNT + 1];
extern const struct nla_policy paxos_status_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_barrier_policy[PAXOS_A_TIMEOUT_MS + 1];
extern const struct nla_policy paxos_leader_transfer_policy[PAXOS_A_TIMEOUT_MS + 1];
extern const struct nla_policy paxos_member_change_policy[PAXOS_A_FORCE + 1];
extern const struct nla_policy paxos_member_get_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_trim_policy[PAXOS_A_ALL + 1];
extern const struct nla_policy paxos_snapshot_installed_policy[PAXOS_A_TIMEOUT_MS + 1];
extern const struct nla_policy paxos_stats_policy[PAXOS_A_RESET + 1];
extern const struct nla_policy paxos_key_add_policy[PAXOS_A_KEY + 1];
extern const struct nla_policy paxos_key_use_policy[PAXOS_A_KEY_ID + 1];
extern const struct nla_policy paxos_key_drop_policy[PAXOS_A_KEY_ID + 1];
extern const struct nla_policy paxos_claim_set_policy[PAXOS_A_CLAIM + 1];
extern const struct nla_policy paxos_claim_del_policy[PAXOS_A_CLAIM + 1];
extern const struct nla_policy paxos_finalize_policy[PAXOS_A_TIMEOUT_MS + 1];
extern const struct nla_policy paxos_group_set_policy[PAXOS_A_JOINING + 1];
extern const struct nla_policy paxos_channel_open_policy[PAXOS_A_CHANNEL + 1];
extern const struct nla_policy paxos_channel_send_policy[PAXOS_A_DATA + 1];
extern const struct nla_policy paxos_claim_report_policy[PAXOS_A_REPORT + 1];
extern const struct nla_policy paxos_disk_test_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_proposal_policy[PAXOS_PROPOSAL_A_AFTER + 1];
extern const struct nla_policy paxos_report_request_policy[PAXOS_REPORT_A_UNAPPLIED + 1];

#endif /* _PAXOS_NETLINK_POLICY_H */
