// SPDX-License-Identifier: GPL-2.0
/* Tells the peers what this server supports, and combines their answers into a profile. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "../clients/command.h"
#include "../commands/verdicts.h"
#include "../server/call.h"
#include "../server/timer.h"
#include "../server/version.h"
#include "entry.h"
#include "log.h"
#include "peers.h"
#include "profile.h"
#include "rules.h"

#define MAGIC 0x31465850	/* "PXF1" */
#define ANNOUNCE_MS 2000
#define DEFAULT_DATABASES 16
#define TRAILER (3 * sizeof(uint32_t))

struct profile profile_offered, profile_current;
uint32_t profile_databases;

/* A member stays here while it is down, because it will probably return as it was. */
static struct member {
	uint16_t node;
	uint32_t databases, rdb_version;
	struct bytes names;
} self, members[PAXOS_NODES_MAX];

static struct bytes allowed, offered;

bool profile_allow(const char *names)
{
	if (!*names)
		return false;
	for (; *names; names++) {
		char c = *names == ',' ? ' ' : tolower((unsigned char)*names);

		if (!isgraph((unsigned char)*names))
			return false;
		bytes_put(&allowed, &c, 1);
	}
	bytes_put(&allowed, " ", 1);
	return true;
}

bool profile_allows(const char *name)
{
	return names_holds(&allowed, name);
}

bool profile_has(const struct profile *profile, const char *name)
{
	int bit = command_optional(name);

	if (bit < 0)
		return names_find(profile->names, profile->size, name, strlen(name));
	for (; verdicts_optional[bit]; bit++)
		if (profile->optional & 1u << bit && names_has(verdicts_optional[bit], name))
			return true;
	return false;
}

unsigned int profile_node_without(const char *name)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node && !names_holds(&member->names, name))
			return member->node;
	return 0;
}

unsigned int profile_node_rejecting(unsigned int version)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node && member->rdb_version &&
		    !version_is_readable(version, member->rdb_version))
			return member->node;
	return 0;
}

static bool all_have(const char *names)
{
	for (struct names each = names_in(names); names_next(&each);)
		if (!names_holds(&self.names, each.name) || profile_node_without(each.name))
			return false;
	return true;
}

/* One host suffices to remove a command, but all must have an addition. */
static void offer(const struct member *member)
{
	for (struct names each = names_of(&member->names); names_next(&each);) {
		const char *name = each.name;

		if (name[0] != '-' && (member != &self || profile_node_without(name)))
			continue;
		if ((name[0] == '-' || profile_allows(name)) && !names_holds(&offered, name))
			names_add(&offered, name);
	}
	if (member->databases < profile_offered.databases)
		profile_offered.databases = member->databases;
}

void profile_combine(void)
{
	offered.size = 0;
	profile_offered = (struct profile){ .databases = self.databases };
	for (int bit = 0; verdicts_optional[bit]; bit++)
		if ((bit < VERDICTS_OF_RULES_6 || rules_version() >= 6) &&
		    all_have(verdicts_optional[bit]))
			profile_offered.optional |= 1u << bit;
	offer(&self);
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node)
			offer(member);
	profile_offered.names = (const char *)offered.at;
	profile_offered.size = offered.size;
}

/* To all members if @node is 0. */
static void announce(uint16_t node)
{
	struct bytes message = { 0 };

	bytes_put_u32(&message, MAGIC);
	bytes_put_u32(&message, !node);
	bytes_put_u32(&message, self.databases);
	bytes_put_u32(&message, self.rdb_version);
	bytes_put_block(&message, self.names.at, self.names.size);
	peers_send(node, message.at, message.size);
	bytes_free(&message);
}

static struct member *member_of(uint16_t node)
{
	for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
		if (member->node == node)
			return member;
	return NULL;
}

static void on_announcement(uint16_t node, const void *message, size_t size)
{
	struct reader reader = { .at = message, .left = size };
	struct member *member = member_of(node) ?: member_of(0);
	uint32_t asks, databases, version;
	const char *names;

	read_u32(&reader);
	asks = read_u32(&reader);
	databases = read_u32(&reader);
	version = read_u32(&reader);
	names = read_block(&reader, &size);
	if (reader.bad || !member || !databases)
		return;
	member->node = node;
	member->databases = databases;
	member->rdb_version = version;
	member->names.size = 0;
	bytes_put(&member->names, names, size);
	profile_combine();
	if (asks)
		announce(node);
}

static void tick(struct redis_ctx *ctx, void *user)
{
	struct log_status status;

	if (!log_status(&status))
		for (struct member *member = members; member < members + PAXOS_NODES_MAX; member++)
			if (!peers_include(&status.kernel, member->node))
				member->node = 0;
	profile_combine();
	announce(0);
	timer_start(ANNOUNCE_MS, tick, NULL);
}

void profile_refresh(void)
{
	self.names.size = 0;
	command_list_differences(&self.names);
	profile_combine();
	announce(0);
}

void profile_open(void)
{
	profile_databases = call_number("databases");
	self.databases = profile_databases;
	self.rdb_version = version_of_server();
	command_list_differences(&self.names);
	profile_combine();
	peers_listen(MAGIC, on_announcement);
	timer_start(0, tick, NULL);
}

uint32_t profile_attach(struct bytes *operation)
{
	const struct profile *profile = &profile_offered;

	if (!profile->optional && !profile->size && profile->databases == DEFAULT_DATABASES)
		return 0;
	bytes_put(operation, profile->names, profile->size);
	bytes_put_u32(operation, profile->size);
	bytes_put_u32(operation, profile->optional);
	bytes_put_u32(operation, profile->databases);
	return OPERATION_PROFILE;
}

void profile_begin(uint32_t operation, struct reader *reader)
{
	struct reader trailer = { .left = TRAILER };
	struct profile profile;

	profile_current = (struct profile){ .databases = DEFAULT_DATABASES };
	if (!(operation & OPERATION_PROFILE) || reader->left < TRAILER)
		return;
	trailer.at = reader->at + reader->left - TRAILER;
	profile.size = read_u32(&trailer);
	profile.optional = read_u32(&trailer);
	profile.databases = read_u32(&trailer);
	if (profile.size > reader->left - TRAILER)
		return;
	reader->left -= TRAILER + profile.size;
	profile.names = (const char *)reader->at + reader->left;
	profile_current = profile;
}

void profile_end(void)
{
	profile_current = (struct profile){ 0 };
}
