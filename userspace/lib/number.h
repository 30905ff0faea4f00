/* SPDX-License-Identifier: LGPL-2.1-only */
/* Number parsing. */
#ifndef PAXOS_LIB_NUMBER_H
#define PAXOS_LIB_NUMBER_H

#include <stdint.h>

/* Returns false and leaves *@value unchanged unless @text is a number within the limits. */
bool parse_u64(const char *text, uint64_t least, uint64_t most, uint64_t *value);

#endif
