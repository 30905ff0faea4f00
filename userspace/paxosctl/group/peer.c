// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl peer add|del|list: where the other nodes of a group are reached.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "../commands.h"
#include "../config/candidate.h"
#include "keys.h"
#include "../cli/node.h"
#include "../cli/output.h"
#include "peers.h"
#include "../config/resolve.h"
#include "../cli/text.h"

#define LOSS_WARN_PPM 10000

const char *addresses_print(const union address *first, const union address *second,
			    char text[ADDRESSES_TEXT_MAX])
{
	char a[ADDRESS_TEXT_MAX], b[ADDRESS_TEXT_MAX];

	snprintf(text, ADDRESSES_TEXT_MAX, second->family ? "%s and %s" : "%s",
		 address_print(first, a), address_print(second, b));
	return text;
}

static int peer_add_run(const struct args *args)
{
	char text[ADDRESS_TEXT_MAX], both[ADDRESSES_TEXT_MAX];
	union address address, second = {};
	struct ipc_status status;
	bool answers = true;
	uint16_t node;
	struct ipc *ipc;
	int error, code = args_words(args, 3, 4);

	if (!code)
		code = args_node(args, 1, &node);
	if (!code)
		code = resolve_argument(args, 2, &address);
	if (!code && args->count > 3)
		code = resolve_argument(args, 3, &second);
	if (code)
		return code;
	ipc = ipc_get(&code);
	if (!ipc)
		return code;
	error = ipc_peer_add(ipc, args->word[0], node, &address, &second);
	if (error)
		return ipc_fail(ipc, error);
	if (!ipc_status(ipc, args->word[0], &status))
		answers = candidate_await_given(ipc, args->word[0], node,
						candidate_deadline_us(&status));
	address_print(&address, text);
	if (settings.json)
		print_json(json_pack("{s:s,s:i,s:s}", "group", args->word[0], "id", node,
				     "address", text));
	else if (!settings.brief)
		printf("group %s: node %u is %s %s\n", args->word[0], node,
		       answers ? "at" : "also tried at", addresses_print(&address, &second, both));
	return EXIT_DONE;
}

static int peer_del_run(const struct args *args)
{
	struct ipc_status status;
	uint16_t node;
	struct ipc *ipc;
	int error, code = args_words(args, 2, 2);

	if (!code)
		code = args_node(args, 1, &node);
	if (code)
		return code;
	ipc = ipc_get(&code);
	if (!ipc)
		return code;
	error = ipc_peer_del(ipc, args->word[0], node);
	/* ENOENT means that either the address or the whole group is missing. */
	if (error == -ENOENT && settings.idempotent)
		error = ipc_status(ipc, args->word[0], &status);
	if (error)
		return ipc_fail(ipc, error);
	if (settings.json)
		print_json(json_pack("{s:s,s:i}", "group", args->word[0], "id", node));
	else if (!settings.brief)
		printf("group %s: address of node %u removed\n", args->word[0], node);
	return EXIT_DONE;
}

static json_t *path_figure(const struct ipc_peer *peer, uint64_t value)
{
	return peer->window ? json_integer(value) : json_null();
}

static json_t *monitored_json(const union address *address, bool up)
{
	char text[ADDRESS_TEXT_MAX];

	return json_pack("{s:s,s:b}", "address", address_print(address, text), "up", up);
}

json_t *peer_json(const struct ipc_peer *peer)
{
	char text[ADDRESS_TEXT_MAX], disk[UUID_TEXT_MAX];
	json_t *json = json_pack("{s:i}", "id", peer->node);

	json_object_set_new(json, "address", peer->address.family ?
			    json_string(address_print(&peer->address, text)) : json_null());
	json_object_set_new(json, "voter", json_boolean(peer->voter));
	json_object_set_new(json, "health", json_string(text_health(peer->health)));
	json_object_set_new(json, "rtt_us",
			    peer->rtt_us ? json_integer(peer->rtt_us) : json_null());
	json_object_set_new(json, "heard_ms",
			    peer->heard ? json_integer(peer->heard_ms) : json_null());
	json_object_set_new(json, "used_permille",
			    peer->told_used ? json_integer(peer->used) : json_null());
	json_object_set_new(json, "full", json_boolean(peer->full));
	json_object_set_new(json, "chosen", json_integer(peer->chosen));
	json_object_set_new(json, "member", json_boolean(peer->member));
	json_object_set_new(json, "disk", peer->confirmed ?
			    json_string(text_uuid(peer->disk, disk)) : json_null());
	keys_json(json, &peer->keys);
	json_object_set_new(json, "format", peer->keys.format ? json_integer(peer->keys.format) :
								json_null());
	json_object_set_new(json, "window", path_figure(peer, peer->window));
	json_object_set_new(json, "loss_ppm", path_figure(peer, peer->loss_ppm));
	json_object_set_new(json, "retransmitted", path_figure(peer, peer->retransmitted));
	if (peer->second.family)
		json_object_set_new(json, "addresses",
				    json_pack("[o,o]", monitored_json(&peer->first, peer->first_up),
					      monitored_json(&peer->second, peer->second_up)));
	return json;
}

/* How long ago its last message came. */
void peer_heard_cell(struct table *table, const struct ipc_peer *peer)
{
	char text[AGE_TEXT_MAX];

	if (peer->heard)
		table_cell(table, COLOR_NONE, "%s", text_age(peer->heard_ms, text));
	else
		table_cell(table, COLOR_NONE, "never");
}

void peer_rtt_cell(struct table *table, const struct ipc_peer *peer)
{
	if (peer->rtt_us)
		table_cell(table, COLOR_NONE, "%u.%03u ms", peer->rtt_us / 1000,
			   peer->rtt_us % 1000);
	else
		table_cell(table, COLOR_NONE, "-");
}

void peer_path_cells(struct table *table, const struct ipc_peer *peer)
{
	if (!peer->window) {
		table_cell(table, COLOR_NONE, "-");
		table_cell(table, COLOR_NONE, "-");
		return;
	}
	table_cell(table, peer->loss_ppm >= LOSS_WARN_PPM ? COLOR_WARN : COLOR_NONE, "%.1f%%",
		   peer->loss_ppm / 1e4);
	table_cell(table, COLOR_NONE, "%.0f KiB", peer->window / 1024.0);
}

static void monitored_cells(struct table *table, const union address *address, bool up)
{
	char text[ADDRESS_TEXT_MAX];

	table_cell(table, COLOR_NONE, "%s", address_print(address, text));
	table_cell(table, up ? COLOR_NONE : COLOR_BAD, up ? "up" : "down");
}

void peer_print_networks(const struct ipc_peer *list, unsigned int count)
{
	static const char * const head[] = {
		"ID", "FIRST ADDRESS", "STATE", "SECOND ADDRESS", "STATE",
	};
	unsigned int columns = sizeof(head) / sizeof(head[0]);
	struct table *table = NULL;

	for (const struct ipc_peer *peer = list; peer < list + count; peer++) {
		if (!peer->second.family)
			continue;
		if (!table) {
			putchar('\n');
			table = table_new(columns);
			for (unsigned int i = 0; i < columns; i++)
				table_cell(table, COLOR_HEAD, "%s", head[i]);
		}
		table_cell(table, COLOR_NONE, "%u", peer->node);
		monitored_cells(table, &peer->first, peer->first_up);
		monitored_cells(table, &peer->second, peer->second_up);
	}
	if (table)
		table_print(table);
}

static void print_peers(const struct ipc_peer *list, unsigned int count)
{
	static const char * const head[] = {
		"ID", "ADDRESS", "VOTER", "HEALTH", "HEARD", "RTT", "CHOSEN", "LOSS", "WINDOW",
	};
	unsigned int columns = sizeof(head) / sizeof(head[0]);
	struct table *table = table_new(columns);
	char text[ADDRESS_TEXT_MAX];

	for (unsigned int i = 0; count && i < columns; i++)
		table_cell(table, COLOR_HEAD, "%s", head[i]);
	for (unsigned int i = 0; i < count; i++) {
		table_cell(table, COLOR_NONE, "%u", list[i].node);
		table_cell(table, COLOR_NONE, "%s", address_print(&list[i].address, text));
		table_cell(table, COLOR_NONE, "%s", list[i].voter ? "yes" : "no");
		table_cell(table, health_color(list[i].health), "%s",
			   peer_listed_health(&list[i]));
		peer_heard_cell(table, &list[i]);
		peer_rtt_cell(table, &list[i]);
		table_cell(table, COLOR_NONE, "%" PRIu64, list[i].chosen);
		peer_path_cells(table, &list[i]);
	}
	table_print(table);
	peer_print_networks(list, count);
}

static int peer_list_run(const struct args *args)
{
	struct ipc_peer *list;
	unsigned int count;
	int error, code = args_words(args, 1, 1);
	struct ipc *ipc = code ? NULL : ipc_get(&code);

	if (!ipc)
		return code;
	error = ipc_peer_list(ipc, args->word[0], &list, &count);
	if (error)
		return ipc_fail(ipc, error);
	if (settings.json) {
		json_t *array = json_array();

		for (unsigned int i = 0; i < count; i++)
			json_array_append_new(array, peer_json(&list[i]));
		print_json(array);
	} else if (settings.brief) {
		for (unsigned int i = 0; i < count; i++)
			printf("%u\n", list[i].node);
	} else {
		print_peers(list, count);
	}
	free(list);
	return EXIT_DONE;
}

COMMAND(peer_add, "peer add", peer_add_run, CATEGORY_MANUAL, "GROUP ID ADDR:PORT [ADDR:PORT]",
	"set the addresses of a peer, until this node restarts", .example = "kv 2 10.0.0.2:7400",
	.changes = true);
COMMAND(peer_del, "peer del", peer_del_run, CATEGORY_MANUAL, "GROUP ID",
	"delete the addresses of a peer on this node", .example = "kv 2", .changes = true);
COMMAND(peer_list, "peer list", peer_list_run, CATEGORY_MANUAL, "GROUP",
	"list the other nodes of a group", .example = "kv");
