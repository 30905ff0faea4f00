// SPDX-License-Identifier: GPL-2.0
/*
 * The settings of a group, from text: one at a time, as group add has them on its
 * command line and a configuration file has them in its lines.
 */
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <uuid/uuid.h>

#include "../cli/args.h"
#include "setting.h"

#define ROUNDING_ERROR_MS 0.000000001

const char *const setting_names[SETTINGS + 1] = {
	[SETTING_DEVICE] = "device",
	[SETTING_LISTEN] = "listen",
	[SETTING_INSECURE] = "insecure",
	[SETTING_HEARTBEAT] = "heartbeat",
	[SETTING_ELECTION] = "election",
	[SETTING_MODE] = "mode",
	[SETTING_LEARN] = "learn",
	[SETTING_ROLE] = "role",
	[SETTING_NODE] = "node",
	[SETTING_GID] = "gid",
	[SETTING_RETAIN] = "retain",
	[SETTING_GID_SNAPSHOTS] = "gid-snapshots",
	[SETTING_KEY_FILE] = "key_file",
	[SETTING_NEXT_KEY_FILE] = "next_key_file",
	[SETTING_PRIORITY] = "priority",
	[SETTING_LEADER] = "leader",
	[SETTING_LOCKS] = "locks",
	[SETTING_CLUSTER] = "cluster",
};

static bool take_device(const char *text, struct ipc_group_add *add, char *wants)
{
	size_t length = strlen(text);

	snprintf(wants, SETTING_WANTS_MAX, "a path of 1 to %u bytes", PAXOS_DEVICE_PATH_MAX);
	if (!length || length > PAXOS_DEVICE_PATH_MAX)
		return false;
	add->device = text;
	return true;
}

static bool take_path(const char *text, const char **path, char *wants)
{
	snprintf(wants, SETTING_WANTS_MAX, "the path of a key file");
	*path = text;
	return *text;
}

/* 500, 500ms, 0.5s, 0.5 s. */
static bool take_ms(const char *text, uint32_t most, uint32_t *value_ms, char *wants)
{
	size_t digits = strspn(text, "0123456789.");
	const char *unit = text + digits + strspn(text + digits, " \t");
	bool seconds = !strcasecmp(unit, "s");
	double ms;
	char *end;

	snprintf(wants, SETTING_WANTS_MAX, "a time of at most %u ms, such as 500, 500ms or 0.5s",
		 most);
	if (!digits || (!seconds && *unit && strcasecmp(unit, "ms")))
		return false;
	/* In binary floating point, 2.01 * 1000 is slightly less than 2010. */
	ms = strtod(text, &end) * (seconds ? 1000 : 1) + ROUNDING_ERROR_MS;
	if (end != text + digits || ms < 1 || ms >= most + 1.0 ||
	    ms - (uint32_t)ms > 2 * ROUNDING_ERROR_MS)
		return false;
	*value_ms = ms;
	return true;
}

/* One of two words, in any case, and what they stand for. */
struct choice {
	const char *word[2];
	uint8_t number[2];
};

static bool take_choice(const char *text, const struct choice *choice, uint8_t *number,
			char *wants)
{
	snprintf(wants, SETTING_WANTS_MAX, "%s or %s", choice->word[0], choice->word[1]);
	for (int i = 0; i < 2; i++) {
		if (!strcasecmp(text, choice->word[i])) {
			*number = choice->number[i];
			return true;
		}
	}
	return false;
}

static const struct choice yes_choice = {
	{ "yes", "no" }, { true, false }
};

static const struct choice mode_choice = {
	{ "multi", "basic" }, { PAXOS_MODE_MULTI, PAXOS_MODE_BASIC }
};

static const struct choice learn_choice = {
	{ "leader", "broadcast" }, { PAXOS_LEARN_LEADER, PAXOS_LEARN_BROADCAST }
};

static const struct choice role_choice = {
	{ "voter", "learner" }, { PAXOS_ROLE_FOLLOWER, PAXOS_ROLE_LEARNER }
};

/* Other programs' files have other words for it. */
static const struct choice other_choices[] = {
	{ { "true", "false" }, { true, false } },
	{ { "on", "off" }, { true, false } },
	{ { "1", "0" }, { true, false } },
};

static bool take_yes(const char *text, bool *yes, char *wants)
{
	uint8_t number;
	bool taken = false;

	for (size_t i = 0; !taken && i < sizeof(other_choices) / sizeof(other_choices[0]); i++)
		taken = take_choice(text, &other_choices[i], &number, wants);
	if (!taken && !take_choice(text, &yes_choice, &number, wants))
		return false;
	*yes = number;
	return true;
}

/* By name, as chgrp(1) prefers, or by number; -1 is no group. */
static bool take_gid(const char *text, struct ipc_group_add *add, char *wants)
{
	const struct group *group = getgrnam(text);
	uint64_t number;

	snprintf(wants, SETTING_WANTS_MAX, "a Unix group name or id that exists on this host");
	if (group)
		number = group->gr_gid;
	else if (!parse_u64(text, 0, UINT32_MAX - 1, &number))
		return false;
	add->gid = number;
	add->shared = true;
	return true;
}

bool setting_take_priority(const char *text, uint8_t *priority, char wants[SETTING_WANTS_MAX])
{
	uint64_t number;

	snprintf(wants, SETTING_WANTS_MAX, "a number from 0 to %u", PAXOS_PRIORITY_MAX);
	if (!parse_u64(text, 0, PAXOS_PRIORITY_MAX, &number))
		return false;
	*priority = number;
	return true;
}

static const struct choice leader_choice = { { "allowed", "never" }, { false, true } };

bool setting_take_leader(const char *text, bool *never, char wants[SETTING_WANTS_MAX])
{
	uint8_t number;

	if (!take_choice(text, &leader_choice, &number, wants))
		return false;
	*never = number;
	return true;
}

const char *setting_leader_text(bool never)
{
	return leader_choice.word[never];
}

bool setting_take(enum setting setting, const char *text, struct ipc_group_add *add,
		  char wants[SETTING_WANTS_MAX])
{
	switch (setting) {
	case SETTING_DEVICE:
		return take_device(text, add, wants);
	case SETTING_LISTEN:
		snprintf(wants, SETTING_WANTS_MAX, "%s", ADDRESS_FORMS);
		return address_parse(text, &add->listen) && !address_lacks_interface(&add->listen);
	case SETTING_INSECURE:
		return take_yes(text, &add->insecure, wants);
	case SETTING_HEARTBEAT:
		return take_ms(text, PAXOS_HEARTBEAT_MAX_MS, &add->heartbeat_ms, wants);
	case SETTING_ELECTION:
		return take_ms(text, PAXOS_ELECTION_MAX_MS, &add->election_ms, wants);
	case SETTING_MODE:
		return take_choice(text, &mode_choice, &add->mode, wants);
	case SETTING_LEARN:
		return take_choice(text, &learn_choice, &add->learn, wants);
	case SETTING_ROLE:
		return take_choice(text, &role_choice, &add->role, wants);
	case SETTING_NODE:
		snprintf(wants, SETTING_WANTS_MAX, "a node id, 1 to %u", PAXOS_NODE_ID_MAX);
		return parse_node(text, &add->node);
	case SETTING_GID:
		return take_gid(text, add, wants);
	case SETTING_RETAIN:
		snprintf(wants, SETTING_WANTS_MAX, "a positive number of slots, or off");
		add->retain = 0;
		return !strcasecmp(text, "off") || parse_u64(text, 1, INT64_MAX, &add->retain);
	case SETTING_GID_SNAPSHOTS:
		return take_yes(text, &add->gid_snapshots, wants);
	case SETTING_KEY_FILE:
		return take_path(text, &add->key_file, wants);
	case SETTING_NEXT_KEY_FILE:
		return take_path(text, &add->next_key_file, wants);
	case SETTING_PRIORITY:
		return setting_take_priority(text, &add->priority, wants);
	case SETTING_LEADER:
		return setting_take_leader(text, &add->never_lead, wants);
	case SETTING_LOCKS:
		return take_yes(text, &add->locks, wants);
	case SETTING_CLUSTER:
		snprintf(wants, SETTING_WANTS_MAX, "a UUID (see uuidgen)");
		return !uuid_parse(text, add->cluster) && !uuid_is_null(add->cluster);
	case SETTINGS:
		break;
	}
	return false;
}

enum setting setting_against_locks(const struct ipc_group_add *add)
{
	if (!add->locks)
		return SETTINGS;
	return add->retain ? SETTING_RETAIN : add->gid_snapshots ? SETTING_GID_SNAPSHOTS : SETTINGS;
}

const char *setting_hint(enum setting setting, const char *text)
{
	if (setting != SETTING_LISTEN)
		return "";
	if (*text == ':' || *text == '*')
		return ": to listen on all addresses, write 0.0.0.0:PORT or [::]:PORT";
	return address_hint(text);
}
