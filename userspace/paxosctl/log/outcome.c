// SPDX-License-Identifier: GPL-2.0
/*
 * What became of a proposal that was not chosen, or not known to be: what that is
 * called, for whoever proposes.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "outcome.h"
#include "../cli/output.h"
#include "../cli/queued.h"

int outcome_status(int error)
{
	return error == ESTALE ? EXIT_UNKNOWN : queued_status(error);
}

void outcome_text(int error, uint32_t timeout_ms, char *text, size_t size)
{
	const char *known = strerror(error);

	switch (error) {
	case ETIMEDOUT:
		snprintf(text, size,
			 "timed out after %.*f s: outcome unknown, the value may still be chosen",
			 timeout_ms < 100 ? 3 : 1, timeout_ms / 1000.0);
		return;
	case EHOSTUNREACH:
		known = "no quorum: the value was never sent and is withdrawn";
		break;
	case ENOSPC:
		known = "the journal is full until the log is trimmed";
		break;
	case EIO:
		known = "this node is suspended: outcome unknown, the value may still be chosen";
		break;
	case ESTALE:
		known = "the client's sequence number is too old: "
			"outcome unknown, the value may have been chosen";
		break;
	case ESHUTDOWN:
		known = "the group was stopped before it replied";
		break;
	}
	snprintf(text, size, "%s", known);
}
