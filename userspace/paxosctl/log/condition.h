/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_CONDITION_H
#define PAXOSCTL_CONDITION_H

#include "pipeline.h"

/* Fails with advice unless the module and the log support conditions.  Returns an exit status. */
int condition_begin(const struct pipeline *pipeline);
/* Reports a @flight whose condition has failed, and returns an exit status; 0 for any other. */
int condition_report(const struct pipeline *pipeline, const struct flight *flight);

#endif
