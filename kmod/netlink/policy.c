// SPDX-License-Identifier: GPL-2.0
/* Generated from include/netlink/paxos.yaml by "make netlink".  Do not edit. */
/* Who may join each multicast group, and the attributes that each request accepts. */
#include "../compat.h"
#include "policy.h"

const struct genl_multicast_group paxos_multicasts[] = {
	[PAXOS_MULTICAST_LEARNED] = {
		.name = PAXOS_MCGRP_LEARNED_NAME,
	},
	[PAXOS_MULTICAST_EVENTS] = {
		.name = PAXOS_MCGRP_EVENTS_NAME,
		.flags = GENL_MCAST_CAP_NET_ADMIN,
	},
};

const struct nla_policy paxos_group_add_policy[PAXOS_A_GID_NAME + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_DEVICE]		= { .type = NLA_STRING },
	[PAXOS_A_DEVICE_FD]		= { .type = NLA_S32 },
	[PAXOS_A_LISTEN]		= { .type = NLA_BINARY },
	[PAXOS_A_INSECURE]		= { .type = NLA_FLAG },
	[PAXOS_A_HEARTBEAT_MS]		= { .type = NLA_U32 },
	[PAXOS_A_ELECTION_MS]		= { .type = NLA_U32 },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_MODE]			= { .type = NLA_U8 },
	[PAXOS_A_LEARN]			= { .type = NLA_U8 },
	[PAXOS_A_ROLE]			= { .type = NLA_U8 },
	[PAXOS_A_GID]			= { .type = NLA_U32 },
	[PAXOS_A_RETAIN]		= { .type = NLA_U64 },
	[PAXOS_A_GID_SNAPSHOTS]		= { .type = NLA_FLAG },
	[PAXOS_A_KEY]			= { .type = NLA_BINARY },
	[PAXOS_A_NEXT_KEY]		= { .type = NLA_BINARY },
	[PAXOS_A_PRIORITY]		= { .type = NLA_U8 },
	[PAXOS_A_EXCLUSIVE]		= { .type = NLA_FLAG },
	[PAXOS_A_NEVER_LEAD]		= { .type = NLA_U8 },
	[PAXOS_A_KEEP_COPY]		= { .type = NLA_U8 },
	[PAXOS_A_BACKING_FD]		= { .type = NLA_S32 },
	[PAXOS_A_KERNEL]		= { .type = NLA_U8 },
	[PAXOS_A_GID_NAME]		= { .type = NLA_STRING },
};

const struct nla_policy paxos_group_del_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_peer_add_policy[PAXOS_A_SECOND_ADDRESS + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_ADDRESS]		= { .type = NLA_BINARY },
	[PAXOS_A_SECOND_ADDRESS]	= { .type = NLA_BINARY },
};

const struct nla_policy paxos_peer_del_policy[PAXOS_A_NODE + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
};

const struct nla_policy paxos_peer_get_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_propose_policy[PAXOS_A_STREAM + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_PROPOSAL]		= { .type = NLA_NESTED },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_STREAM]		= { .type = NLA_U64 },
};

const struct nla_policy paxos_learn_policy[PAXOS_A_COUNT + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_SLOT]			= { .type = NLA_U64 },
	[PAXOS_A_COUNT]			= { .type = NLA_U64 },
};

const struct nla_policy paxos_status_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_barrier_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_leader_transfer_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_member_change_policy[PAXOS_A_FORCE + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_ADDRESS]		= { .type = NLA_BINARY },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
	[PAXOS_A_MEMBER_OP]		= { .type = NLA_U8 },
	[PAXOS_A_OTHER]			= { .type = NLA_U16 },
	[PAXOS_A_FORCE]			= { .type = NLA_FLAG },
};

const struct nla_policy paxos_member_get_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_trim_policy[PAXOS_A_ALL + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_SLOT]			= { .type = NLA_U64 },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
	[PAXOS_A_ALL]			= { .type = NLA_FLAG },
};

const struct nla_policy paxos_snapshot_installed_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_SLOT]			= { .type = NLA_U64 },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_stats_policy[PAXOS_A_RESET + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_RESET]			= { .type = NLA_FLAG },
};

const struct nla_policy paxos_key_add_policy[PAXOS_A_KEY + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_INSECURE]		= { .type = NLA_FLAG },
	[PAXOS_A_KEY]			= { .type = NLA_BINARY },
};

const struct nla_policy paxos_key_use_policy[PAXOS_A_KEY_ID + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_FORCE]			= { .type = NLA_FLAG },
	[PAXOS_A_KEY_ID]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_key_drop_policy[PAXOS_A_KEY_ID + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_FORCE]			= { .type = NLA_FLAG },
	[PAXOS_A_KEY_ID]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_claim_set_policy[PAXOS_A_CLAIM + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_SLOT]			= { .type = NLA_U64 },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
	[PAXOS_A_CLAIM]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_claim_del_policy[PAXOS_A_CLAIM + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
	[PAXOS_A_CLAIM]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_finalize_policy[PAXOS_A_TIMEOUT_MS + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_TIMEOUT_MS]		= { .type = NLA_U32 },
};

const struct nla_policy paxos_group_set_policy[PAXOS_A_JOINING + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_RETAIN]		= { .type = NLA_U64 },
	[PAXOS_A_PRIORITY]		= { .type = NLA_U8 },
	[PAXOS_A_NEVER_LEAD]		= { .type = NLA_U8 },
	[PAXOS_A_KEEP_COPY]		= { .type = NLA_U8 },
	[PAXOS_A_JOINING]		= { .type = NLA_U8 },
};

const struct nla_policy paxos_channel_open_policy[PAXOS_A_CHANNEL + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_CHANNEL]		= { .type = NLA_STRING },
};

const struct nla_policy paxos_channel_send_policy[PAXOS_A_DATA + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_NODE]			= { .type = NLA_U16 },
	[PAXOS_A_CHANNEL]		= { .type = NLA_STRING },
	[PAXOS_A_DATA]			= { .type = NLA_BINARY },
};

const struct nla_policy paxos_claim_report_policy[PAXOS_A_REPORT + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
	[PAXOS_A_GENERATION]		= { .type = NLA_U64 },
	[PAXOS_A_CLAIM]			= { .type = NLA_STRING },
	[PAXOS_A_REPORT]		= { .type = NLA_NESTED },
};

const struct nla_policy paxos_disk_test_policy[PAXOS_A_GROUP + 1] = {
	[PAXOS_A_GROUP]			= { .type = NLA_STRING },
};

const struct nla_policy paxos_proposal_policy[PAXOS_PROPOSAL_A_AFTER + 1] = {
	[PAXOS_PROPOSAL_A_VALUE]	= { .type = NLA_BINARY },
	[PAXOS_PROPOSAL_A_COOKIE]	= { .type = NLA_U64 },
	[PAXOS_PROPOSAL_A_TIMEOUT_MS]	= { .type = NLA_U32 },
	[PAXOS_PROPOSAL_A_CLIENT]	= { .type = NLA_U64 },
	[PAXOS_PROPOSAL_A_SEQUENCE]	= { .type = NLA_U64 },
	[PAXOS_PROPOSAL_A_ORDERED]	= { .type = NLA_FLAG },
	[PAXOS_PROPOSAL_A_AFTER]	= { .type = NLA_U64 },
};

const struct nla_policy paxos_report_request_policy[PAXOS_REPORT_A_UNAPPLIED + 1] = {
	[PAXOS_REPORT_A_APPLIED]	= { .type = NLA_U64 },
	[PAXOS_REPORT_A_READY]		= { .type = NLA_FLAG },
	[PAXOS_REPORT_A_DIGEST_SLOT]	= { .type = NLA_U64 },
	[PAXOS_REPORT_A_DIGEST]		= { .type = NLA_U64 },
	[PAXOS_REPORT_A_ERROR]		= { .type = NLA_STRING },
	[PAXOS_REPORT_A_UNAPPLIED]	= { .type = NLA_U32 },
};
