/* SPDX-License-Identifier: LGPL-2.1-only */
/* Stable names of states, reason codes and link faults.  An unlisted value is named "unknown". */
#ifndef PAXOS_LIB_NAMES_H
#define PAXOS_LIB_NAMES_H

const char *name_of_state(unsigned int state);
const char *name_of_reason(unsigned int code);
const char *name_of_link_fault(unsigned int fault);

#endif
