/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PRINTER_H
#define PAXOSCTL_PRINTER_H

#include "../../lib/ipc.h"
#include "../cli/text.h"

struct printer {
	bool raw;
	bool null;			/* a raw value ends with NUL instead of a newline */
	bool decode;
	char log_id[UUID_TEXT_MAX];	/* empty: unknown */
	uint64_t noops;			/* consecutive no-ops that are not printed yet */
	struct ipc_entry noop;		/* the first of them */
};

/* Prints the next entry.  A no-op may be held back until printer_flush(). */
void printer_add(struct printer *printer, const struct ipc_entry *entry);
void printer_flush(struct printer *printer);

#endif
