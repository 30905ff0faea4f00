/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_WHY_H
#define PAXOSCTL_WHY_H

#include <jansson.h>

#include "../../lib/ipc.h"

#define WHY_RECENT_MS 60000	/* a stray that came longer ago asks for nothing any more */

/* Appends a line of advice to @list. */
void say(json_t *list, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Why nothing is chosen: what to do about it, and whose datagrams were dropped. */
json_t *why_advice_json(const struct ipc_status *status);
json_t *why_strays_json(const struct ipc_status *status);
/* Both, for people: lines "dropped: ..." and "do: ...". */
void why_print(const struct ipc_status *status);

#endif
