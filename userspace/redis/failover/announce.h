/* SPDX-License-Identifier: GPL-2.0 */
/* Sentinel's +switch-master event, which moves clients from a failed host to this one. */
#ifndef PAXOS_REDIS_ANNOUNCE_H
#define PAXOS_REDIS_ANNOUNCE_H

void announce_open(const char *service);
/* Call at each health check.  A peer has failed after @patience checks without its heartbeat. */
void announce_check(bool healthy, unsigned int patience);
/* Publishes the event at the next check that finds this host healthy. */
void announce_soon(void);

#endif
