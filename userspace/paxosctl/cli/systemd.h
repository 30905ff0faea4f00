/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_SYSTEMD_H
#define PAXOSCTL_SYSTEMD_H

#include <stdbool.h>
#include <stdint.h>

/* As sd_notify(3).  Without systemd it does nothing. */
void systemd_notify(const char *state);
/* Did systemd itself start this process? */
bool systemd_started_this_process(void);
/* Feeds the unit's watchdog, if that watches this process.  Returns when to repeat it, or -1. */
int64_t systemd_feed_watchdog_ms(void);

#endif
