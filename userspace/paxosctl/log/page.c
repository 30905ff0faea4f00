// SPDX-License-Identifier: GPL-2.0
/*
 * Reads a part of the log into memory.  An unfinished dump keeps the module loaded, so a reader
 * must not wait for its output during one.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "page.h"

struct page {
	const struct ipc_reader *reader;
	struct ipc_entry entry[PAGE_SLOTS];
	unsigned int entries;
	size_t used;
	char bytes[PAGE_SLOTS * PAXOS_VALUE_MAX];	/* only the used part occupies memory */
};

static int on_head(void *context, const struct ipc_log *log)
{
	const struct page *page = context;

	return page->reader->head(page->reader->context, log);
}

static int on_entry(void *context, const struct ipc_entry *entry)
{
	struct page *page = context;
	struct ipc_entry *copy = &page->entry[page->entries];

	if (page->entries == PAGE_SLOTS || entry->length > PAXOS_VALUE_MAX)
		return -EPROTO;
	*copy = *entry;
	if (entry->length)
		copy->value = memcpy(page->bytes + page->used, entry->value, entry->length);
	page->used += entry->length;
	page->entries++;
	return 0;
}

int page_read(struct ipc *ipc, const char *group, uint64_t from, uint64_t count,
	      const struct ipc_reader *reader)
{
	static struct page *page;
	int error, result = 0;

	page = page ?: malloc(sizeof(*page));
	if (!page)
		return -ENOMEM;
	page->reader = reader;
	page->entries = 0;
	page->used = 0;
	error = ipc_learn(ipc, group, from, count && count < PAGE_SLOTS ? count : PAGE_SLOTS,
			  &(struct ipc_reader) { page, on_head, on_entry });
	for (unsigned int i = 0; !result && i < page->entries; i++)
		result = reader->entry(reader->context, &page->entry[i]);
	return result ?: error;
}
