/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_ALIKE_H
#define PAXOS_REDIS_ALIKE_H

#include <stdint.h>

#include "../clients/command.h"
#include "../expiry/remaining.h"
#include "../server/api.h"

/* A time as commands name it: from now or since 1970, in seconds or milliseconds. */
struct unit {
	const char *option, *commands;
	bool from_now;
	bool seconds;
};

/* The unit of EXPIRE, TTL, HEXPIRE, HTTL or one of their variants; NULL for any other @command. */
const struct unit *alike_unit(const struct redis_string *command);
/* EX, PX, EXAT or PXAT; NULL: @word is none of them. */
const struct unit *alike_option(const struct redis_string *word);
/* In ms since 1970, by the entry's clock. */
int64_t alike_moment(const struct unit *unit, int64_t value);
/* The first GT or LT among these options. */
enum comparison alike_comparison(struct redis_string **options, int count);

/* Tells command.c which commands are changed before they run, and makes those that replace some. */
void alike_open(void);

#endif
