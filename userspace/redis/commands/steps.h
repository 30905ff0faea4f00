/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_STEPS_H
#define PAXOS_REDIS_STEPS_H

#include "../server/bytes.h"

/*
 * Fills @limited with the Lua script @text, changed to fail after a fixed number of loop iterations
 * and function calls.  It stays empty if the script has neither loops nor functions.
 */
void steps_limit(const struct bytes *text, struct bytes *limited);

#endif
