// SPDX-License-Identifier: LGPL-2.1-only
/* Decodes a delivered slot.  The result depends only on the log, so all hosts agree on it. */
#include <errno.h>
#include <stdlib.h>

#include "batch.h"

static void drop_parts(struct outbox *outbox, struct parts *parts, uint64_t slot)
{
	uint64_t origin, number;

	while (parts_drop(parts, outbox->format, slot, &origin, &number))
		if (origin == outbox->origin)
			outbox_dropped(outbox, number);
}

static bool is_complete(struct reader values, uint32_t count)
{
	size_t size;

	while (count && read_block(&values, &size))
		count--;
	return !count && !values.left;
}

/* Leaves the count at 0 until the value is complete. */
static int take_part(struct batch *batch, struct parts *parts, uint64_t slot)
{
	struct part whole = { 0 };
	int error = parts_take(parts, slot, &batch->head, &batch->values, &whole);

	batch->joined = whole.data;
	batch->values = (struct reader){ .at = whole.data, .left = whole.data ? whole.size : 0 };
	batch->count = whole.data ? 1 : 0;
	return error;
}

static void find_requests(struct batch *batch, struct outbox *outbox)
{
	outbox_delivered(outbox, batch->head.number);
	if (!batch->count)
		return;
	batch->sent = outbox_take(outbox, batch->head.number);
	if (!batch->sent || batch->sent->count == batch->count)
		return;
	/* Another program has used this origin and number. */
	for (unsigned int i = 0; i < batch->sent->count; i++)
		outbox->failed(outbox->context, batch->sent->request[i], -ETIMEDOUT,
			       "another program imitated this proposal");
	sent_free(batch->sent);
	batch->sent = NULL;
}

int batch_open(struct batch *batch, struct outbox *outbox, struct parts *parts, uint64_t slot,
	       const void *value, size_t size)
{
	const struct entry_format *format = outbox->format;
	struct entry_head *head = &batch->head;
	int error = 0;

	*batch = (struct batch){ .values = { .at = value, .left = size } };
	drop_parts(outbox, parts, slot);
	if (!value)
		return 0;
	if (!entry_read_head(&batch->values, format, head)) {
		*batch = (struct batch){ .foreign = true };
		return 0;
	}
	if (head->kind > ENTRY_IMPORT)
		return -EPROTO;
	if (head->kind != ENTRY_PART)
		batch->count = head->count;
	else if (head->count <= format->parts_max && batch->values.left)
		error = take_part(batch, parts, slot);
	else
		batch->foreign = true;
	if (error)
		return error;
	if (batch->foreign || !is_complete(batch->values, batch->count)) {
		batch->foreign = true;
		batch->count = 0;
	} else if (head->origin == outbox->origin) {
		find_requests(batch, outbox);
	}
	return 0;
}

void batch_close(struct batch *batch)
{
	sent_free(batch->sent);
	free(batch->joined);
}
