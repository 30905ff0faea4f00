// SPDX-License-Identifier: GPL-2.0
/* Allocation failures, and temporary texts. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "api.h"
#include "host.h"

/* Redis, too, ends itself when there is none. */
void *must(void *memory)
{
	if (!memory) {
		redis.log(NULL, "warning", "paxos: out of memory");
		abort();
	}
	return memory;
}

const char *formatted(const char *format, ...)
{
	static char result[512];
	char text[sizeof(result)];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	return strcpy(result, text);
}
