// SPDX-License-Identifier: GPL-2.0
/* The settings of a group: one row each, for group add, files, config check and reloads. */
#include <assert.h>
#include <string.h>
#include <strings.h>
#include <uuid/uuid.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "setting.h"

static bool parse_device(struct value *value)
{
	if (!*value->text || strlen(value->text) > PAXOS_DEVICE_PATH_MAX)
		return value_expects(value, "a path of 1 to %u bytes", PAXOS_DEVICE_PATH_MAX);
	return value_text(value);
}

static bool parse_key_file(struct value *value)
{
	return *value->text ? value_text(value) : value_expects(value, "the path of a key file");
}

static bool parse_cluster(struct value *value)
{
	return (!uuid_parse(value->text, value->field) && !uuid_is_null(value->field)) ||
	       value_expects(value, "a UUID (see uuidgen)");
}

static bool parse_listen(struct value *value)
{
	char room[ADDRESS_INPUT_MAX];
	const char *text = address_with_port(value->text, room);

	return (address_parse(text, value->field) && !address_lacks_interface(value->field)) ||
	       value_refuse(value, "expects " ADDRESS_FORMS ", not '%s'%s", value->text,
			    *text != ':' && *text != '*' ? address_hint(text) :
			    ": to listen on all addresses, write 0.0.0.0:PORT or [::]:PORT");
}

static bool parse_gid(struct value *value)
{
	((struct ipc_group_add *)value->base)->shared = true;
	return value_gid(value);
}

static bool parse_retain(struct value *value)
{
	*(uint64_t *)value->field = 0;
	if (!strcasecmp(value->text, "off") || parse_u64(value->text, 1, INT64_MAX, value->field))
		return true;
	return value_expects(value, "a positive number of slots, or off");
}

static uint64_t load(const struct value *value)
{
	return value->row->size == sizeof(uint8_t) ? *(uint8_t *)value->field :
	       value->row->size == sizeof(uint16_t) ? *(uint16_t *)value->field :
	       value->row->size == sizeof(uint32_t) ? *(uint32_t *)value->field :
						      *(uint64_t *)value->field;
}

static json_t *show_flag(const struct value *value)
{
	return json_boolean(load(value));
}

static json_t *show_keep_copy(const struct value *value)
{
	return json_boolean(load(value) != IPC_COPY_ALLOW);
}

static json_t *show_number(const struct value *value)
{
	return load(value) < value->row->least ? NULL : json_integer(load(value));
}

static json_t *show_choice(const struct value *value)
{
	const char *word = value->row->placeholder;

	for (const uint8_t *choice = value->row->choices; *word; choice++) {
		size_t length = strcspn(word, "|");

		if (*choice == load(value))
			return json_stringn(word, length);
		word += length + !!word[length];
	}
	return NULL;
}

static json_t *show_path(const struct value *value)
{
	return *(char **)value->field ? json_text(*(char **)value->field) : NULL;
}

static json_t *show_cluster(const struct value *value)
{
	char text[UUID_TEXT_MAX];

	return uuid_is_null(value->field) ? NULL : json_string(text_uuid(value->field, text));
}

static json_t *show_address(const struct value *value)
{
	const union address *address = value->field;
	char text[ADDRESS_TEXT_MAX];

	return address->family ? json_string(address_print(address, text)) : NULL;
}

static json_t *show_gid(const struct value *value)
{
	return ((struct ipc_group_add *)value->base)->shared ? show_number(value) : NULL;
}

#define OPTIONS_OF struct ipc_group_add
#define RELOADABLE .change = CHANGE_RELOAD
#define SHOW(name, formatter) .json = name, .format = formatter
/* The member of the status must have the same type as the setting; drift.c handles the device. */
#define RUNNING(member) .running = offsetof(struct ipc_status, member)

/* The role is only checked at startup, and keys are compared by their ids. */
const struct option_row group_settings[SETTINGS_MAX] = {
	{ "device", "DEV", "the formatted block device or file", .required = true,
	  AS(parse_device, device), SHOW("device", show_path), RUNNING(device) },
	{ .key = "cluster", .change = CHANGE_FORMAT,
	  AS(parse_cluster, cluster), SHOW("cluster", show_cluster), RUNNING(cluster) },
	{ "listen", "ADDR:PORT", "the address and UDP port of this node", .required = true,
	  AS(parse_listen, listen), SHOW("listen", show_address), RUNNING(listen) },
	{ "node", "ID", "refuse a disk that has another node id", .change = CHANGE_FORMAT,
	  AS_NUMBER(node, 1, PAXOS_NODE_ID_MAX), SHOW("node", show_number), RUNNING(node) },
	{ "mode", "multi|basic", "propose through a leader (default), or from each node",
	  AS_CHOICE(mode, PAXOS_MODE_MULTI, PAXOS_MODE_BASIC),
	  SHOW("mode", show_choice), RUNNING(mode) },
	{ "learn", "leader|broadcast", "learn from the leader (default), or from all votes",
	  AS_CHOICE(learn, PAXOS_LEARN_LEADER, PAXOS_LEARN_BROADCAST),
	  SHOW("learn", show_choice), RUNNING(learn) },
	{ "role", "voter|learner", "refuse a disk that records another role",
	  AS_CHOICE(role, PAXOS_ROLE_FOLLOWER, PAXOS_ROLE_LEARNER), SHOW("role", show_choice) },
	{ "heartbeat", "MS", "the interval between heartbeats (default 100)",
	  AS_TIME(heartbeat_ms, 1, PAXOS_HEARTBEAT_MAX_MS),
	  SHOW("heartbeat_ms", show_number), RUNNING(heartbeat_ms) },
	{ "election", "MS", "the election timeout (default 1000, or ten heartbeats if longer)",
	  AS_TIME(election_ms, 1, PAXOS_ELECTION_MAX_MS),
	  SHOW("election_ms", show_number), RUNNING(election_ms) },
	{ "gid", "GID", "let this Unix group propose and read, or take locks",
	  AS(parse_gid, gid), SHOW("gid", show_gid), RUNNING(gid) },
	{ "gid-snapshots", NULL, "also let it trim and install snapshots",
	  AS_FLAG(gid_snapshots), SHOW("gid_snapshots", show_flag), RUNNING(gid_snapshots) },
	{ "retain", "COUNT|off", "keep this many values, and trim older ones", RELOADABLE,
	  AS(parse_retain, retain), .least = 1, SHOW("retain", show_number), RUNNING(retain) },
	{ "key-file", "FILE", "encrypt with this key", .key = "key_file", RELOADABLE,
	  AS(parse_key_file, key_file), SHOW("key_file", show_path) },
	{ "next-key-file", "FILE", "also accept this key", .key = "next_key_file",
	  RELOADABLE, AS(parse_key_file, next_key_file), SHOW("next_key_file", show_path) },
	{ "insecure", NULL, "send and accept unencrypted, unauthenticated datagrams",
	  RELOADABLE, AS_FLAG(insecure) },
	{ "priority", "N", "the voter with the highest one is the preferred leader",
	  RELOADABLE, AS_NUMBER(priority, 0, PAXOS_PRIORITY_MAX),
	  SHOW("priority", show_number), RUNNING(priority) },
	{ "locks", NULL, "reserve the log for locks",
	  AS_FLAG(locks), SHOW("locks", show_flag), RUNNING(locks) },
	{ "leader", "allowed|never", "whether this node may become the leader", RELOADABLE,
	  AS_CHOICE(never_lead, false, true), SHOW("never_lead", show_flag), RUNNING(never_lead) },
	{ "single-copy", "allow|refuse", "whether a full tie-breaker trims what servers lack",
	  RELOADABLE, AS_CHOICE(copy_rule, IPC_COPY_ALLOW, IPC_COPY_REFUSE),
	  SHOW("keep_copy", show_keep_copy), RUNNING(copy_rule) },
	{ KERNEL_OPTION, SHOW("kernel", show_choice), RUNNING(kernel) },
	{ 0 },
};

int setting_at(size_t offset)
{
	int setting = 0;

	for (; group_settings[setting].offset != offset; setting++)
		assert(setting_key(setting));
	return setting;
}

const char *setting_key(int setting)
{
	return group_settings[setting].key ?: group_settings[setting].name;
}

static json_t *show(const struct option_row *row, const struct ipc_group_add *add, bool as_word)
{
	struct value value = { row, .base = (void *)add, .field = (char *)add + row->offset };

	return as_word && row->parse == value_choice ? show_choice(&value) : row->format(&value);
}

json_t *setting_json(int setting, const struct ipc_group_add *add)
{
	return show(&group_settings[setting], add, false) ?: json_null();
}

const char *setting_text(int setting, const struct ipc_group_add *add, char *text, size_t size)
{
	json_t *json = show(&group_settings[setting], add, true);

	if (json_is_integer(json))
		snprintf(text, size, "%" JSON_INTEGER_FORMAT, json_integer_value(json));
	else if (json_is_boolean(json))
		snprintf(text, size, json_is_true(json) ? "yes" : "no");
	else
		snprintf(text, size, "%s", json_string_value(json) ?: UNSET);
	json_decref(json);
	return text;
}

int setting_reserving(const struct ipc_group_add *add)
{
	return add->kernel ? SETTING(kernel) : SETTING(locks);
}

int setting_conflict(const struct ipc_group_add *add)
{
	if (!log_is_reserved(add))
		return -1;
	if (add->kernel && add->locks)
		return SETTING(locks);
	return add->retain ? SETTING(retain) : add->gid_snapshots ? SETTING(gid_snapshots) : -1;
}
