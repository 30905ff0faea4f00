// SPDX-License-Identifier: LGPL-2.1-only
/* Journal usage, computed from a status reply. */
#include "journal.h"

unsigned int journal_filled(const struct ipc_status *status)
{
	return status->fullness / 10;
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
