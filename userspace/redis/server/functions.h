/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The functions of the module API that every supported server has: each one's name after
 * "RedisModule_", and its member of struct redis_api.  api.h and api.c define FUNCTION().
 */
FUNCTION(SetModuleAttribs,
	 int (*set_attributes)(struct redis_ctx *ctx, const char *name, int version, int api));
FUNCTION(IsModuleNameBusy, int (*is_loaded)(const char *name));
FUNCTION(CreateCommand,
	 int (*create_command)(struct redis_ctx *ctx, const char *name, redis_command command,
			       const char *flags, int first_key, int last_key, int step));
FUNCTION(CreateDataType, void *(*create_type)(struct redis_ctx *ctx, const char *name, int version,
					      struct redis_type_methods *methods));
FUNCTION(RegisterCommandFilter,
	 void *(*register_filter)(struct redis_ctx *ctx,
				  void (*filter)(struct redis_filter *filter), int flags));
FUNCTION(RegisterInfoFunc,
	 int (*register_info)(struct redis_ctx *ctx, void (*info)(struct redis_info *, int crash)));
FUNCTION(SubscribeToKeyspaceEvents,
	 int (*subscribe_keys)(struct redis_ctx *ctx, int types,
			       int (*notify)(struct redis_ctx *, int type, const char *event,
					     struct redis_string *key)));
FUNCTION(SubscribeToServerEvent,
	 int (*subscribe_event)(struct redis_ctx *ctx, struct redis_event event,
				void (*notify)(struct redis_ctx *, struct redis_event, uint64_t sub,
					       void *data)));

FUNCTION(EventLoopAdd,
	 int (*event_loop_add)(int fd, int mask, void (*ready)(int fd, void *user, int mask),
			       void *user));
FUNCTION(EventLoopDel, int (*event_loop_del)(int fd, int mask));
FUNCTION(EventLoopAddOneShot, int (*event_loop_one_shot)(void (*run)(void *user), void *user));
/* These two follow the wall clock: use timer.h instead. */
FUNCTION(CreateTimer,
	 uint64_t (*create_timer)(struct redis_ctx *ctx, long long ms,
				  void (*run)(struct redis_ctx *, void *user), void *user));
FUNCTION(StopTimer, int (*stop_timer)(struct redis_ctx *ctx, uint64_t timer, void **user));
FUNCTION(GetDetachedThreadSafeContext, struct redis_ctx *(*detached_ctx)(struct redis_ctx *ctx));
FUNCTION(Log, void (*log)(struct redis_ctx *ctx, const char *level, const char *format, ...)
	 __attribute__((format(printf, 3, 4))));
/* These count towards used_memory, and abort the server if they fail. */
FUNCTION(Alloc, void *(*alloc)(size_t size));
FUNCTION(Realloc, void *(*realloc)(void *memory, size_t size));
FUNCTION(Free, void (*free)(void *memory));
FUNCTION(GetServerVersion, int (*server_version)(void));

FUNCTION(CommandFilterArgsCount, int (*filter_count)(struct redis_filter *filter));
FUNCTION(CommandFilterArgGet,
	 struct redis_string *(*filter_get)(struct redis_filter *filter, int at));
FUNCTION(CommandFilterArgInsert,
	 int (*filter_insert)(struct redis_filter *filter, int at, struct redis_string *string));
FUNCTION(CommandFilterArgReplace,
	 int (*filter_replace)(struct redis_filter *filter, int at, struct redis_string *string));
FUNCTION(CommandFilterArgDelete, int (*filter_delete)(struct redis_filter *filter, int at));

FUNCTION(BlockClient,
	 struct redis_blocked *(*block_client)(struct redis_ctx *ctx, redis_command reply,
					       redis_command timeout,
					       void (*free)(struct redis_ctx *, void *data),
					       long long timeout_ms));
FUNCTION(UnblockClient, int (*unblock_client)(struct redis_blocked *client, void *data));
FUNCTION(SetDisconnectCallback,
	 void (*on_disconnect)(struct redis_blocked *client,
			       void (*gone)(struct redis_ctx *, struct redis_blocked *)));
FUNCTION(GetBlockedClientPrivateData, void *(*blocked_data)(struct redis_ctx *ctx));
FUNCTION(DeauthenticateAndCloseClient, int (*close_client)(struct redis_ctx *ctx, uint64_t id));
FUNCTION(GetClientId, unsigned long long (*client_id)(struct redis_ctx *ctx));
FUNCTION(GetClientInfoById, int (*client_info)(struct redis_client_info *info, uint64_t id));
FUNCTION(GetContextFlags, int (*ctx_flags)(struct redis_ctx *ctx));
FUNCTION(AvoidReplicaTraffic, int (*clients_paused)(void));
FUNCTION(GetSelectedDb, int (*selected_db)(struct redis_ctx *ctx));
FUNCTION(SelectDb, int (*select_db)(struct redis_ctx *ctx, int database));

FUNCTION(Call, struct redis_reply *(*call)(struct redis_ctx *ctx, const char *command,
					   const char *format, ...));
FUNCTION(FreeCallReply, void (*free_reply)(struct redis_reply *reply));
FUNCTION(CallReplyType, int (*reply_type)(struct redis_reply *reply));
FUNCTION(CallReplyLength, size_t (*reply_length)(struct redis_reply *reply));
FUNCTION(CallReplyArrayElement,
	 struct redis_reply *(*reply_element)(struct redis_reply *reply, size_t at));
FUNCTION(CallReplyStringPtr, const char *(*reply_text)(struct redis_reply *reply, size_t *size));
FUNCTION(CallReplyProto, const char *(*reply_protocol)(struct redis_reply *reply, size_t *size));
FUNCTION(CallReplyInteger, long long (*reply_integer)(struct redis_reply *reply));

FUNCTION(ReplyWithCallReply, int (*answer_reply)(struct redis_ctx *ctx, struct redis_reply *reply));
FUNCTION(ReplyWithError, int (*answer_error)(struct redis_ctx *ctx, const char *text));
FUNCTION(ReplyWithSimpleString, int (*answer_status)(struct redis_ctx *ctx, const char *text));
FUNCTION(ReplyWithStringBuffer,
	 int (*answer_text)(struct redis_ctx *ctx, const char *text, size_t size));
FUNCTION(ReplyWithString, int (*answer_string)(struct redis_ctx *ctx, struct redis_string *string));
FUNCTION(ReplyWithVerbatimString,
	 int (*answer_verbatim)(struct redis_ctx *ctx, const char *text, size_t size));
FUNCTION(ReplyWithLongLong, int (*answer_integer)(struct redis_ctx *ctx, long long value));
FUNCTION(ReplyWithArray, int (*answer_array)(struct redis_ctx *ctx, long length));
FUNCTION(ReplySetArrayLength, void (*set_array_length)(struct redis_ctx *ctx, long length));
FUNCTION(ReplyWithMap, int (*answer_map)(struct redis_ctx *ctx, long length));
FUNCTION(ReplyWithSet, int (*answer_set)(struct redis_ctx *ctx, long length));
FUNCTION(ReplyWithNull, int (*answer_null)(struct redis_ctx *ctx));
FUNCTION(ReplyWithNullArray, int (*answer_null_array)(struct redis_ctx *ctx));
FUNCTION(WrongArity, int (*wrong_arity)(struct redis_ctx *ctx));

FUNCTION(CreateString,
	 struct redis_string *(*string)(struct redis_ctx *ctx, const char *text, size_t size));
FUNCTION(CreateStringPrintf,
	 struct redis_string *(*string_printf)(struct redis_ctx *ctx, const char *format, ...));
FUNCTION(CreateStringFromString,
	 struct redis_string *(*string_copy)(struct redis_ctx *ctx, const struct redis_string *of));
FUNCTION(CreateStringFromLongLong,
	 struct redis_string *(*string_integer)(struct redis_ctx *ctx, long long value));
FUNCTION(RetainString, void (*retain_string)(struct redis_ctx *ctx, struct redis_string *string));
FUNCTION(FreeString, void (*free_string)(struct redis_ctx *ctx, struct redis_string *string));
FUNCTION(StringPtrLen, const char *(*text)(const struct redis_string *string, size_t *size));
FUNCTION(StringToLongLong, int (*to_integer)(const struct redis_string *string, long long *value));
FUNCTION(StringCompare, int (*compare)(struct redis_string *a, struct redis_string *b));

FUNCTION(OpenKey,
	 struct redis_key *(*open_key)(struct redis_ctx *ctx, struct redis_string *name, int mode));
FUNCTION(CloseKey, void (*close_key)(struct redis_key *key));
FUNCTION(KeyType, int (*key_type)(struct redis_key *key));
FUNCTION(ValueLength, size_t (*key_length)(struct redis_key *key));
FUNCTION(GetAbsExpire, long long (*key_deadline)(struct redis_key *key));
FUNCTION(SetAbsExpire, int (*set_key_deadline)(struct redis_key *key, long long at));
FUNCTION(UnlinkKey, int (*unlink_key)(struct redis_key *key));
FUNCTION(NotifyKeyspaceEvent, int (*notify_key)(struct redis_ctx *ctx, int type, const char *event,
						struct redis_string *key));
FUNCTION(GetNotifyKeyspaceEvents, int (*notified_types)(void));
FUNCTION(PublishMessage, int (*publish)(struct redis_ctx *ctx, struct redis_string *channel,
					struct redis_string *message));
/* Redis runs a command once more, to be told where among its arguments keys are. */
FUNCTION(IsKeysPositionRequest, int (*wants_keys)(struct redis_ctx *ctx));
FUNCTION(KeyAtPos, void (*key_at)(struct redis_ctx *ctx, int at));
FUNCTION(GetCommandKeysWithFlags,
	 int *(*command_keys)(struct redis_ctx *ctx, struct redis_string **argv, int argc,
			      int *count, int **flags));

FUNCTION(CreateDict, struct redis_dict *(*create_dict)(struct redis_ctx *ctx));
FUNCTION(FreeDict, void (*free_dict)(struct redis_ctx *ctx, struct redis_dict *dict));
FUNCTION(DictGetC,
	 void *(*dict_get)(struct redis_dict *dict, void *key, size_t size, int *missing));
FUNCTION(DictSetC, int (*dict_set)(struct redis_dict *dict, void *key, size_t size, void *value));
FUNCTION(DictDelC, int (*dict_delete)(struct redis_dict *dict, void *key, size_t size, void *old));
FUNCTION(DictIteratorStartC,
	 struct redis_dict_iterator *(*dict_iterate)(struct redis_dict *dict, const char *from,
						     void *key, size_t size));
FUNCTION(DictNextC,
	 void *(*dict_next)(struct redis_dict_iterator *iterator, size_t *size, void **value));
FUNCTION(DictIteratorStop, void (*dict_iterate_end)(struct redis_dict_iterator *iterator));

FUNCTION(ScanCursorCreate, struct redis_cursor *(*create_cursor)(void));
FUNCTION(ScanCursorDestroy, void (*free_cursor)(struct redis_cursor *cursor));
FUNCTION(DbSize, unsigned long long (*db_size)(struct redis_ctx *ctx));
FUNCTION(Scan, int (*scan)(struct redis_ctx *ctx, struct redis_cursor *cursor,
			   void (*found)(struct redis_ctx *, struct redis_string *name,
					 struct redis_key *, void *user), void *user));
FUNCTION(ScanKey,
	 int (*scan_key)(struct redis_key *key, struct redis_cursor *cursor,
			 void (*found)(struct redis_key *, struct redis_string *field,
				       struct redis_string *value, void *user), void *user));
FUNCTION(ListGet, struct redis_string *(*list_get)(struct redis_key *key, long index));
FUNCTION(HashGet, int (*hash_get)(struct redis_key *key, int flags, ...));

FUNCTION(GetCurrentUserName, struct redis_string *(*user_name)(struct redis_ctx *ctx));
FUNCTION(GetClientUserNameById,
	 struct redis_string *(*client_user)(struct redis_ctx *ctx, uint64_t id));
FUNCTION(ACLAddLogEntry, int (*log_denial)(struct redis_ctx *ctx, struct redis_user *user,
					   struct redis_string *object, enum redis_denial reason));
FUNCTION(GetModuleUserFromUserName, struct redis_user *(*user_by_name)(struct redis_string *name));
FUNCTION(CreateModuleUser, struct redis_user *(*create_user)(const char *name));
FUNCTION(SetContextUser, void (*set_user)(struct redis_ctx *ctx, const struct redis_user *user));
FUNCTION(FreeModuleUser, void (*free_user)(struct redis_user *user));
FUNCTION(SetModuleUserACLString,
	 int (*set_user_rules)(struct redis_ctx *ctx, struct redis_user *user, const char *rules,
			       struct redis_string **error));
FUNCTION(ACLCheckCommandPermissions,
	 int (*may_run)(struct redis_user *user, struct redis_string **argv, int argc));

FUNCTION(InfoAddSection, int (*info_section)(struct redis_info *info, const char *name));
FUNCTION(InfoAddFieldCString,
	 int (*info_text)(struct redis_info *info, const char *field, const char *value));
FUNCTION(InfoAddFieldULongLong,
	 int (*info_integer)(struct redis_info *info, const char *field, unsigned long long value));

FUNCTION(SaveUnsigned, void (*save_unsigned)(struct redis_io *io, uint64_t value));
FUNCTION(SaveStringBuffer, void (*save_text)(struct redis_io *io, const char *text, size_t size));
FUNCTION(LoadUnsigned, uint64_t (*load_unsigned)(struct redis_io *io));
FUNCTION(LoadStringBuffer, char *(*load_text)(struct redis_io *io, size_t *size));
