// SPDX-License-Identifier: GPL-2.0
/* A second module for the tests: DOC.SET key value stores a string. */

static void *(*open_key)(void *ctx, void *name, int mode);
static void (*close_key)(void *key);
static int (*set_string)(void *key, void *value);
static int (*answer_status)(void *ctx, const char *text);

static int store(void *ctx, void **argv, int argc)
{
	void *key;

	if (argc != 3)
		return answer_status(ctx, "usage");
	key = open_key(ctx, argv[1], 3);
	set_string(key, argv[2]);
	close_key(key);
	return answer_status(ctx, "OK");
}

int RedisModule_OnLoad(void *ctx);

int RedisModule_OnLoad(void *ctx)
{
	int (*find)(const char *name, void *function) = *(void **)ctx;
	void (*attributes)(void *ctx, const char *name, int version, int api);
	int (*create)(void *ctx, const char *name, void *run, const char *flags, int first,
		      int last, int step);

	find("RedisModule_SetModuleAttribs", &attributes);
	find("RedisModule_CreateCommand", &create);
	find("RedisModule_OpenKey", &open_key);
	find("RedisModule_StringSet", &set_string);
	find("RedisModule_CloseKey", &close_key);
	find("RedisModule_ReplyWithSimpleString", &answer_status);
	attributes(ctx, "doc", 1, 1);
	return create(ctx, "doc.set", store, "write", 1, 1, 1);
}
