/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_CONDITION_H
#define PAXOSCTL_CONDITION_H

#include "pipeline.h"

/* Fails with advice unless the module and the log support conditions.  Returns an exit status. */
int condition_begin(const struct pipeline *pipeline, const char *option);
/* Fails unless the group has log @id, and ties @pipeline to this run of the node. */
int condition_check_log(struct pipeline *pipeline, const uint8_t id[16]);
/* Fails if the log may have forgotten the client, which proposed nothing through slot @since. */
int condition_check_client(struct pipeline *pipeline, uint64_t since);
/* Reports a @flight whose condition has failed, and returns an exit status; 0 for any other. */
int condition_report(const struct pipeline *pipeline, const struct flight *flight);

#endif
