// SPDX-License-Identifier: GPL-2.0
/* Loads the module in $FAKE_MODULE as if the server were $FAKE_SERVER, such as "valkey 9.2.0". */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef int (*finder)(const char *name, void *function);

static finder real_find;
static char product[16];
static int major, minor, patch;

static int server_version(void)
{
	return major << 16 | minor << 8 | patch;
}

static int find(const char *name, void *function)
{
	if (!strncmp(name, "ValkeyModule_", strlen("ValkeyModule_")))
		return strcmp(product, "valkey") != 0;
	if (strcmp(name, "RedisModule_GetServerVersion"))
		return real_find(name, function);
	*(void **)function = server_version;
	return 0;
}

int RedisModule_OnLoad(finder *ctx, void *argv, int argc);

int RedisModule_OnLoad(finder *ctx, void *argv, int argc)
{
	int (*load)(finder *ctx, void *argv, int argc) =
		dlsym(dlopen(getenv("FAKE_MODULE"), RTLD_NOW), "RedisModule_OnLoad");

	if (sscanf(getenv("FAKE_SERVER"), "%15s %d.%d.%d", product, &major, &minor, &patch) != 4)
		return 1;
	real_find = *ctx;
	*ctx = find;
	return load(ctx, argv, argc);
}
