/* SPDX-License-Identifier: GPL-2.0 */
/* Shows the entries of libpaxos, for learn. */
#ifndef PAXOSCTL_DECODE_H
#define PAXOSCTL_DECODE_H

#include "../../lib/ipc.h"
#include "../../lib/log/entry.h"
#include "../cli/option.h"

struct decoded {
	struct entry_head head;
	struct reader body;
};

/* False unless @entry is a well-formed entry of libpaxos. */
bool decode_entry(const struct ipc_entry *entry, struct decoded *decoded);
/* False for the marker of a start, whose clock is negative. */
bool decode_has_time(const struct entry_head *head);
/* Prints one line for each value. */
void decode_print(const struct ipc_entry *entry, struct decoded decoded);
/* Adds "time_ms" and "values" to @json. */
void decode_json(json_t *json, struct decoded decoded);

/* Parses a local date and time into an int64_t, in milliseconds since 1970. */
bool decode_parse_time(struct value *value);

#endif
