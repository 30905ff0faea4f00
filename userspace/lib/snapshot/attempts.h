/* SPDX-License-Identifier: LGPL-2.1-only */
/* A file that counts the attempts to load a snapshot, so that crashes do not repeat for ever. */
#ifndef PAXOS_LIB_ATTEMPTS_H
#define PAXOS_LIB_ATTEMPTS_H

#include <stdint.h>

#define ATTEMPTS_MAX 2		/* a single one may have been ended by a kill or a power cut */

struct attempts {
	uint64_t id;		/* of the last snapshot */
	uint32_t count;		/* of the attempts that did not end well */
	uint32_t turn;		/* of the receiver, so that a restart asks the next peer */
};

/* The file has to survive only its process.  It reads as zeroes if it is missing. */
struct attempts attempts_read(int directory, const char *name);
void attempts_write(int directory, const char *name, struct attempts attempts);
/* The pause before the next transfer, after a failure that followed @failures other ones. */
uint64_t attempts_pause_us(unsigned int failures);

#endif
