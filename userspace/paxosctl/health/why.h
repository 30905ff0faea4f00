/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_WHY_H
#define PAXOSCTL_WHY_H

#include <jansson.h>

#include "../../lib/ipc.h"
#include "../cli/text.h"

/* The node's GROUP|FILE as an argument of a command.  It is valid until the end of the block. */
#define FILE_ARGUMENT(status) why_file(status, (char[SHELL_TEXT_MAX]) { 0 })
const char *why_file(const struct ipc_status *status, char text[SHELL_TEXT_MAX]);

/* Why nothing is chosen: what to do about it, and whose datagrams were dropped. */
json_t *why_advice_json(const struct ipc_status *status);
json_t *why_strays_json(const struct ipc_status *status);
/* Prints only the advice about datagrams of another cluster, as a warning. */
void why_warn_of_other_cluster(const struct ipc_status *status);
/* The advice and the dropped datagrams, for people: lines "dropped: ..." and "do: ...". */
void why_print(const struct ipc_status *status);

#endif
