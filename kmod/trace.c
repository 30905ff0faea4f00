// SPDX-License-Identifier: GPL-2.0
/* Instantiates the tracepoints that trace.h declares. */
#include "disk/journal.h"

#define CREATE_TRACE_POINTS
#include "trace.h"
