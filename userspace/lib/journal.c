// SPDX-License-Identifier: LGPL-2.1-only
/* Journal usage, computed from a status reply. */
#include "journal.h"

/* The module's measure, for a module that does not report it. */
static unsigned int estimate_fullness(const struct ipc_status *status)
{
	uint64_t reserve = status->disk_size / 4, bytes = 0, slots = 0;

	if (reserve > JOURNAL_RESERVE)
		reserve = JOURNAL_RESERVE;
	reserve += JOURNAL_MARGIN;
	if (status->disk_size > reserve)
		bytes = status->disk_used * 1000 / (status->disk_size - reserve);
	if (status->delivered > status->first)
		slots = (status->delivered - status->first) * 1000 / JOURNAL_SLOTS_MAX;
	return bytes > slots ? bytes : slots;
}

unsigned int journal_fullness(const struct ipc_status *status)
{
	return status->fullness_known ? status->fullness : estimate_fullness(status);
}

unsigned int journal_filled(const struct ipc_status *status)
{
	return journal_fullness(status) / 10;
}

unsigned int journal_percent(const struct ipc_status *status)
{
	return journal_filled(status) < 100 ? journal_filled(status) : 100;
}

unsigned int journal_percent_of_size(const struct ipc_status *status)
{
	return status->disk_size ? status->disk_used / (status->disk_size / 100 + 1) : 0;
}

bool journal_fills(const struct ipc_status *status)
{
	return journal_filled(status) >= 75;
}

bool journal_full(const struct ipc_status *status)
{
	return status->room == PAXOS_ROOM_FULL || status->room == PAXOS_ROOM_LOW;
}
