// SPDX-License-Identifier: GPL-2.0
/*
 * Redis's functions, found by name when the module is loaded.
 */
#include <dlfcn.h>

#include "api.h"
#include "version.h"

struct redis_api redis;

#define FUNCTION(member, name) { offsetof(struct redis_api, member), "RedisModule_" name }

static const struct {
	size_t at;
	const char *name;
} functions[] = {
	FUNCTION(set_attributes, "SetModuleAttribs"),
	FUNCTION(create_command, "CreateCommand"),
	FUNCTION(create_type, "CreateDataType"),
	FUNCTION(register_filter, "RegisterCommandFilter"),
	FUNCTION(register_info, "RegisterInfoFunc"),
	FUNCTION(subscribe_keys, "SubscribeToKeyspaceEvents"),
	FUNCTION(subscribe_event, "SubscribeToServerEvent"),
	FUNCTION(event_loop_add, "EventLoopAdd"),
	FUNCTION(event_loop_del, "EventLoopDel"),
	FUNCTION(event_loop_one_shot, "EventLoopAddOneShot"),
	FUNCTION(create_timer, "CreateTimer"),
	FUNCTION(stop_timer, "StopTimer"),
	FUNCTION(detached_ctx, "GetDetachedThreadSafeContext"),
	FUNCTION(log, "Log"),
	FUNCTION(alloc, "Alloc"),
	FUNCTION(realloc, "Realloc"),
	FUNCTION(free, "Free"),
	FUNCTION(server_version, "GetServerVersion"),
	FUNCTION(filter_count, "CommandFilterArgsCount"),
	FUNCTION(filter_get, "CommandFilterArgGet"),
	FUNCTION(filter_insert, "CommandFilterArgInsert"),
	FUNCTION(filter_replace, "CommandFilterArgReplace"),
	FUNCTION(filter_delete, "CommandFilterArgDelete"),
	FUNCTION(block_client, "BlockClient"),
	FUNCTION(unblock_client, "UnblockClient"),
	FUNCTION(on_disconnect, "SetDisconnectCallback"),
	FUNCTION(blocked_data, "GetBlockedClientPrivateData"),
	FUNCTION(close_client, "DeauthenticateAndCloseClient"),
	FUNCTION(client_id, "GetClientId"),
	FUNCTION(client_info, "GetClientInfoById"),
	FUNCTION(ctx_flags, "GetContextFlags"),
	FUNCTION(selected_db, "GetSelectedDb"),
	FUNCTION(select_db, "SelectDb"),
	FUNCTION(call, "Call"),
	FUNCTION(free_reply, "FreeCallReply"),
	FUNCTION(reply_type, "CallReplyType"),
	FUNCTION(reply_length, "CallReplyLength"),
	FUNCTION(reply_element, "CallReplyArrayElement"),
	FUNCTION(reply_text, "CallReplyStringPtr"),
	FUNCTION(reply_protocol, "CallReplyProto"),
	FUNCTION(reply_integer, "CallReplyInteger"),
	FUNCTION(answer_reply, "ReplyWithCallReply"),
	FUNCTION(answer_error, "ReplyWithError"),
	FUNCTION(answer_status, "ReplyWithSimpleString"),
	FUNCTION(answer_text, "ReplyWithStringBuffer"),
	FUNCTION(answer_verbatim, "ReplyWithVerbatimString"),
	FUNCTION(answer_integer, "ReplyWithLongLong"),
	FUNCTION(answer_array, "ReplyWithArray"),
	FUNCTION(answer_map, "ReplyWithMap"),
	FUNCTION(answer_set, "ReplyWithSet"),
	FUNCTION(answer_null, "ReplyWithNull"),
	FUNCTION(answer_null_array, "ReplyWithNullArray"),
	FUNCTION(wrong_arity, "WrongArity"),
	FUNCTION(string, "CreateString"),
	FUNCTION(string_copy, "CreateStringFromString"),
	FUNCTION(string_integer, "CreateStringFromLongLong"),
	FUNCTION(retain_string, "RetainString"),
	FUNCTION(free_string, "FreeString"),
	FUNCTION(text, "StringPtrLen"),
	FUNCTION(to_integer, "StringToLongLong"),
	FUNCTION(compare, "StringCompare"),
	FUNCTION(open_key, "OpenKey"),
	FUNCTION(close_key, "CloseKey"),
	FUNCTION(key_type, "KeyType"),
	FUNCTION(key_length, "ValueLength"),
	FUNCTION(key_deadline, "GetAbsExpire"),
	FUNCTION(set_key_deadline, "SetAbsExpire"),
	FUNCTION(unlink_key, "UnlinkKey"),
	FUNCTION(notify_key, "NotifyKeyspaceEvent"),
	FUNCTION(notified_types, "GetNotifyKeyspaceEvents"),
	FUNCTION(publish, "PublishMessage"),
	FUNCTION(wants_keys, "IsKeysPositionRequest"),
	FUNCTION(key_at, "KeyAtPos"),
	FUNCTION(command_keys, "GetCommandKeysWithFlags"),
	FUNCTION(create_dict, "CreateDict"),
	FUNCTION(free_dict, "FreeDict"),
	FUNCTION(dict_get, "DictGetC"),
	FUNCTION(dict_set, "DictSetC"),
	FUNCTION(dict_delete, "DictDelC"),
	FUNCTION(create_cursor, "ScanCursorCreate"),
	FUNCTION(free_cursor, "ScanCursorDestroy"),
	FUNCTION(db_size, "DbSize"),
	FUNCTION(scan, "Scan"),
	FUNCTION(scan_key, "ScanKey"),
	FUNCTION(list_get, "ListGet"),
	FUNCTION(hash_get, "HashGet"),
	FUNCTION(user_name, "GetCurrentUserName"),
	FUNCTION(client_user, "GetClientUserNameById"),
	FUNCTION(log_denial, "ACLAddLogEntry"),
	FUNCTION(user_by_name, "GetModuleUserFromUserName"),
	FUNCTION(create_user, "CreateModuleUser"),
	FUNCTION(free_user, "FreeModuleUser"),
	FUNCTION(set_user_rules, "SetModuleUserACLString"),
	FUNCTION(may_run, "ACLCheckCommandPermissions"),
	FUNCTION(info_section, "InfoAddSection"),
	FUNCTION(info_text, "InfoAddFieldCString"),
	FUNCTION(info_integer, "InfoAddFieldULongLong"),
	FUNCTION(save_unsigned, "SaveUnsigned"),
	FUNCTION(save_text, "SaveStringBuffer"),
	FUNCTION(load_unsigned, "LoadUnsigned"),
	FUNCTION(load_text, "LoadStringBuffer"),
};

/* The start of the server's structure behind a struct redis_filter. */
struct filter_layout {
	struct redis_string **argv;
	int capacity, count;
};

static int (*server_insert)(struct redis_filter *filter, int at, struct redis_string *string);

/*
 * Valkey 9.1 lends a script's arguments to the filter, and copies the array at the first change.
 * It never enlarges that copy, so a later insertion writes past its end.  Enlarge it here.
 */
static int insert_with_room(struct redis_filter *filter, int at, struct redis_string *string)
{
	struct filter_layout *layout = (struct filter_layout *)filter;
	struct redis_string *first = redis.filter_get(filter, 0);

	if (layout->count == redis.filter_count(filter) && layout->capacity == layout->count) {
		/* After any replacement, the array is no longer borrowed. */
		redis.retain_string(NULL, first);
		redis.filter_replace(filter, 0, first);
		layout->argv = redis.realloc(layout->argv, ++layout->capacity * sizeof(first));
	}
	return server_insert(filter, at, string);
}

/* The first pointer of that context is the function that finds the others. */
const char *redis_find_api(struct redis_ctx *ctx)
{
	int (*find)(const char *name, void *function) = *(int (**)(const char *, void *))ctx;
	void *unused;

	for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
		if (find(functions[i].name, (char *)&redis + functions[i].at))
			return functions[i].name;
	}
	find("RedisModule_CommandFilterGetClientId", &redis.filter_client);
	find("RedisModule_HashFieldMinExpire", &redis.hash_first_deadline);
	redis.valkey = find("ValkeyModule_Alloc", &unused) == REDIS_OK;
	if (redis.valkey && redis.server_version() >= VERSION(9, 1, 0)) {
		server_insert = redis.filter_insert;
		redis.filter_insert = insert_with_room;
	}
	return NULL;
}

void *redis_find_internal(const char *name)
{
	return version_is_supported() ? dlsym(RTLD_DEFAULT, name) : NULL;
}
