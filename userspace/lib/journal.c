// SPDX-License-Identifier: LGPL-2.1-only
/* Journal usage, computed from a status reply. */
#include "journal.h"

unsigned int journal_percent(const struct ipc_status *status)
{
	return status->disk_size ? status->disk_used / (status->disk_size / 100 + 1) : 0;
}

static unsigned int bytes_filled(const struct ipc_status *status)
{
	uint64_t reserve = status->disk_size / 4;

	if (reserve > JOURNAL_RESERVE)
		reserve = JOURNAL_RESERVE;
	reserve += JOURNAL_MARGIN;
	if (status->disk_size <= reserve)
		return 0;
	return status->disk_used * 100 / (status->disk_size - reserve);
}

unsigned int journal_filled(const struct ipc_status *status)
{
	unsigned int bytes = bytes_filled(status), slots = 0;

	if (status->delivered > status->first)
		slots = (status->delivered - status->first) * 100 / JOURNAL_SLOTS_MAX;
	return bytes > slots ? bytes : slots;
}

bool journal_fills(const struct ipc_status *status)
{
	return bytes_filled(status) >= 75;
}

bool journal_full(const struct ipc_status *status)
{
	return status->room == PAXOS_ROOM_FULL || status->room == PAXOS_ROOM_LOW;
}
