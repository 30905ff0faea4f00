/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_STAY_H
#define PAXOSCTL_STAY_H

#include "../config/conf.h"

/* Pauses before another attempt to start.  Returns false at once if systemd is not waiting. */
bool stay_await_retry(void);
/* Tells systemd that the group of @conf is up, and returns when it is gone.  An exit status. */
int stay(struct ipc *ipc, struct conf *conf);

#endif
