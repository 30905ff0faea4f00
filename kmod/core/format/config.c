// SPDX-License-Identifier: GPL-2.0
/*
 * The encoding of a configuration, which is the value of a CONFIG entry.  It lists all members, so
 * it can be read without the earlier configurations.
 *
 * This file has no state and may be called from any context.
 */
#include "table.h"

/* Returns the index of @node in @config, or -1 if it is not a member. */
int paxos_config_find(const struct paxos_config *config, u16 node)
{
	unsigned int i;

	for (i = 0; i < config->members; i++)
		if (config->member[i].node == node)
			return i;
	return -1;
}

/* Encode @member into @out as a struct paxos_config_node. */
void paxos_config_node_encode(const struct paxos_config_member *member, u8 *out)
{
	struct paxos_config_node node = {
		.node = cpu_to_le16(member->node),
		.voter = member->voter,
		.family = member->endpoint.family,
		.port = cpu_to_le16(member->endpoint.port),
	};

	memcpy(node.address, member->endpoint.address, sizeof(node.address));
	memcpy(node.disk, member->disk, sizeof(node.disk));
	memcpy(out, &node, sizeof(node));
}

/*
 * Encode @config as the replacement for the configuration in slot @base.  Returns the length, at
 * most PAXOS_CONFIG_SIZE_MAX bytes.
 */
u32 paxos_config_encode(const struct paxos_config *config, u64 base, u8 *out)
{
	struct paxos_config_hdr hdr = {
		.base = cpu_to_le64(base),
		.members = config->members,
	};
	u32 used = sizeof(hdr);
	unsigned int i;

	memcpy(out, &hdr, sizeof(hdr));
	for (i = 0; i < config->members; i++, used += sizeof(struct paxos_config_node))
		paxos_config_node_encode(&config->member[i], out + used);
	return used;
}

/* Decode the struct paxos_config_node at @data.  Returns false if its fields are invalid. */
bool paxos_config_node_decode(struct paxos_config_member *member, const u8 *data)
{
	struct paxos_config_node node;

	memcpy(&node, data, sizeof(node));
	*member = (struct paxos_config_member) {
		.node = le16_to_cpu(node.node),
		.voter = node.voter,
		.endpoint = { .family = node.family, .port = le16_to_cpu(node.port) },
	};
	memcpy(member->endpoint.address, node.address, sizeof(node.address));
	memcpy(member->disk, node.disk, sizeof(node.disk));
	return member->node && node.voter <= 1 &&
	       (node.family == 0 || node.family == 4 || node.family == 6);
}

/*
 * Decode a configuration and the slot *@base of the one that it replaces.  @config->slot is set to
 * 0.  Returns false if the encoding is malformed or the configuration is invalid.
 */
bool paxos_config_decode(struct paxos_config *config, u64 *base, const u8 *data, u32 length)
{
	struct paxos_reader reader = { .at = data, .left = length };
	struct paxos_config_hdr hdr;
	unsigned int voters = 0, i;
	const u8 *node;

	if (!paxos_read_into(&reader, &hdr, sizeof(hdr)) || !hdr.members ||
	    hdr.members > PAXOS_NODES_MAX)
		return false;
	*config = (struct paxos_config) { .members = hdr.members };
	for (i = 0; i < hdr.members; i++) {
		node = paxos_read(&reader, sizeof(struct paxos_config_node));
		if (!node || !paxos_config_node_decode(&config->member[i], node))
			return false;
		if (i && config->member[i].node <= config->member[i - 1].node)
			return false;
		voters += config->member[i].voter;
	}
	*base = le64_to_cpu(hdr.base);
	return !reader.left && voters && voters <= PAXOS_VOTERS_MAX;
}
