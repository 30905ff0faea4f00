/* SPDX-License-Identifier: LGPL-2.1-only */
#ifndef PAXOS_LIB_CLOCK_H
#define PAXOS_LIB_CLOCK_H

#include <stdint.h>

/* CLOCK_MONOTONIC.  It is alone in its file so that tests can replace it. */
uint64_t now_us(void);

#endif
