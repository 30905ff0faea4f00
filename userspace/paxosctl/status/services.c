// SPDX-License-Identifier: GPL-2.0
/* Finds the locks of services in a lock table, and judges them for the metrics. */
#include <string.h>
#include <unistd.h>

#include "../lock/note.h"
#include "../application/table.h"
#include "services.h"

void services_read(const char *group, struct lock_queue *queue)
{
	int device = lock_device_call(PAXOS_LOCK_SELECT, group);

	if (device < 0 || lock_queue_read(device, queue) ||
	    queue->head.health != PAXOS_LOCK_CURRENT)
		queue->head.count = 0;
	if (device >= 0)
		close(device);
}

static bool find_next_name(const struct lock_queue *queue, char name[PAXOS_LOCK_NAME_MAX + 1])
{
	struct note note, next = { 0 };

	for (const struct paxos_lock_detail *row = queue->row; row < lock_queue_end(queue); row++)
		if (note_parse(row, &note) &&
		    (note.kind == NOTE_MOVABLE || note_is_absence(note.kind)) &&
		    strcmp(note.lock, name) > 0 && (!next.kind || strcmp(note.lock, next.lock) < 0))
			next = note;
	memcpy(name, next.lock, sizeof(next.lock));
	return next.kind;
}

static void escape(const char *name, char *label)
{
	for (; *name; *label++ = *name++)
		if (*name == '"' || *name == '\\')
			*label++ = '\\';
	*label = '\0';
}

bool service_next(const struct lock_queue *queue, struct service *service)
{
	const struct paxos_lock_detail *holder, *row;

	if (!find_next_name(queue, service->name))
		return false;
	escape(service->name, service->label);
	holder = lock_queue_find(queue, service->name, 0, 0);
	/* Only its own host knows that a holder was killed, and cannot exit. */
	service->held = holder && !(holder->entry.flags & PAXOS_LOCK_CHALLENGED) &&
			(holder->entry.node != queue->head.node || holder->left_ms);
	service->standbys = 0;
	for (row = holder; row; row = lock_queue_find(queue, service->name, 0, row->entry.token))
		service->standbys += row->entry.node != holder->entry.node &&
				     !(row->entry.flags & PAXOS_LOCK_CHALLENGED);
	return true;
}
