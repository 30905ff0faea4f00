/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Lazy buffers: large buffers that are allocated on first use and freed when they are idle.
 * The owner of a buffer serializes all calls.  Process context.
 */
#ifndef _PAXOS_LAZY_H
#define _PAXOS_LAZY_H

#include <linux/gfp.h>
#include <linux/vmalloc.h>

/* Callers hold locks that writeback may need, so they fail instead of waiting for memory. */
#define PAXOS_LAZY_GFP	(GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN)

struct paxos_lazy {
	void *memory;			/* page-aligned; NULL: not allocated */
	u32 size;			/* bytes at @memory */
	bool used;			/* used since the last paxos_lazy_expire() */
};

/*
 * Is there free memory outside the reserves?  Test this before an allocation that writeback does
 * not need; under PF_MEMALLOC, that allocation may still overdraw the free memory by its own size.
 * There is no exact way: vmalloc does not support __GFP_NOMEMALLOC, and without PF_MEMALLOC it
 * waits indefinitely for a page table.
 */
static inline bool paxos_has_free_memory(void)
{
	unsigned long page = __get_free_page(PAXOS_LAZY_GFP | __GFP_NOMEMALLOC);

	free_page(page);
	return page;
}

/*
 * Return a buffer of at least @size bytes.  A smaller one is replaced, and its contents are lost.
 * If the allocation fails, return NULL and keep the present buffer.
 */
static inline void *paxos_lazy_alloc(struct paxos_lazy *lazy, size_t size, gfp_t gfp)
{
	void *memory;

	lazy->used = true;
	if (size <= lazy->size)
		return lazy->memory;
	memory = __vmalloc(size, PAXOS_LAZY_GFP | gfp);
	if (!memory)
		return NULL;
	vfree(lazy->memory);
	lazy->memory = memory;
	lazy->size = size;
	return memory;
}

/* Like paxos_lazy_alloc(), but a newly allocated buffer is zeroed. */
static inline void *paxos_lazy_get(struct paxos_lazy *lazy, size_t size)
{
	return paxos_lazy_alloc(lazy, size, __GFP_ZERO);
}

static inline void paxos_lazy_free(struct paxos_lazy *lazy)
{
	vfree(lazy->memory);
	lazy->memory = NULL;
	lazy->size = 0;
}

/* Free the buffer unless it was used since the last call.  Return true if none is allocated. */
static inline bool paxos_lazy_expire(struct paxos_lazy *lazy)
{
	if (!lazy->used)
		paxos_lazy_free(lazy);
	lazy->used = false;
	return !lazy->memory;
}

#endif /* _PAXOS_LAZY_H */
