/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_INFO_H
#define PAXOS_REDIS_INFO_H

#include "server/api.h"

/* INFO paxos */
void info_open(void);
/* Adds @message without its commas, which clients parse as list separators. */
void info_message(struct redis_info *info, const char *field, const char *message);

#endif
