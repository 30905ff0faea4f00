/* SPDX-License-Identifier: GPL-2.0 */
/* Recovery from an endless script that the step limit does not stop. */
#ifndef PAXOS_REDIS_STUCK_H
#define PAXOS_REDIS_STUCK_H

#include "../server/api.h"

void stuck_open(void);
/* Takes the value of the module argument skip-script.  False if it is malformed. */
bool stuck_skip(const char *position);
/* Call for each script or function of the log.  Replaces it with an error if it is skipped. */
void stuck_note(struct redis_filter *filter);

#endif
