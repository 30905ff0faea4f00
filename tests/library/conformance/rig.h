/* SPDX-License-Identifier: GPL-2.0 */
/* The group that suite.c runs on: three nodes with journals of 16 MiB.  True means success. */
#ifndef CONFORMANCE_RIG_H
#define CONFORMANCE_RIG_H

#include <stdbool.h>
#include <stdint.h>

#define NODES 3

bool rig_create(void);
void rig_destroy(void);
const char *rig_group(int node);
bool rig_stop(int node);
bool rig_start(int node);
/* Trims the first @nodes, which are all that run, through the last slot.  Each has saved it. */
bool rig_trim(int nodes, uint64_t slot);

#endif
