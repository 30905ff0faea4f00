// SPDX-License-Identifier: GPL-2.0
/* Ends the commands that wait for this host to catch up, when it makes no progress. */
#include "../server/clock.h"
#include "../snapshot/away.h"
#include "log.h"
#include "read.h"
#include "run.h"
#include "stall.h"
#include "write.h"

void stall_check(void)
{
	static const char why[] = "this host is behind the log, and is not catching up";
	static int64_t advanced_ms;
	static uint64_t slot;

	if (!(read_awaits_slot() || write_awaits_replay()) || slot != run.slot ||
	    (away() && !away_overdue())) {
		advanced_ms = clock_steady_ms();
	} else if (clock_steady_ms() - advanced_ms >= LOG_TIMEOUT_MS) {
		read_refuse_granted(why);
		if (write_awaits_replay())
			write_refuse_unsent(why);
	}
	slot = run.slot;
}
