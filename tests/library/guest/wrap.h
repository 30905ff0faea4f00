/* SPDX-License-Identifier: GPL-2.0 */
/* The library's own function, for the programs that are linked with --wrap. */
#ifndef GUEST_WRAP_H
#define GUEST_WRAP_H

#include <libpaxos.h>

int __real_paxos_open(struct paxos **paxos, const struct paxos_options *options);

#endif
