/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_SYSTEMD_H
#define PAXOSCTL_SYSTEMD_H

#include <stdint.h>

/* As sd_notify(3).  Without systemd it does nothing. */
void systemd_notify(const char *state);
/* Did systemd itself start this process? */
bool systemd_started_this_process(void);
/* Feeds the unit's watchdog, if that watches this process.  Returns when to repeat it, or -1. */
int64_t systemd_feed_watchdog_ms(void);
/* Is the unit of @group masked?  A recovery masks the units of the old nodes. */
bool systemd_masks_group(const char *group);

/* These take the group's name three times. */
#define MASK_COMMAND "systemctl stop paxos@%s && systemctl mask paxos@%s && sync && paxosctl --idempotent down %s"
#define MASKED_TEXT "paxos@%s is masked, as for an old node during a recovery, and starting it could continue a second log: run paxosctl join %s HOST once the group is recovered, or repeat an interrupted paxosctl recover. Only if the group was not recovered anywhere, or this host has joined the recovered group already, run systemctl unmask paxos@%s"

#endif
