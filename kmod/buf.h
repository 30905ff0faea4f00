/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reference-counted buffers that values point into.  A value is copied into a buffer once, and is
 * then shared by the journal, the send path and the readers.
 */
#ifndef _PAXOS_BUF_H
#define _PAXOS_BUF_H

#include <linux/refcount.h>
#include <linux/types.h>

struct paxos_buf {
	refcount_t refs;
	u32 length : 28;		/* bytes of @data */
	/* The number of pages of @data if it may be cached; else 0. */
	u32 spare : 4;
	u8 *data;			/* follows this struct, or is a separate allocation */
};

void *paxos_kvmalloc(size_t size, gfp_t gfp);

/* Return a buffer with one reference, or NULL if memory is short.  Any context that @gfp allows. */
struct paxos_buf *paxos_buf_alloc(size_t length, gfp_t gfp);

/* Serves a series of small allocations from shared buffers of at most a page. */
struct paxos_pool {
	gfp_t gfp;
	struct paxos_buf *buf;		/* current buffer, with a reference; NULL: none yet */
	u32 used;			/* bytes of @buf that are allocated */
	u32 footprint;			/* bytes that all its buffers took from the allocator */
};

void *paxos_pool_take(struct paxos_pool *pool, u32 size, u32 expected, struct paxos_buf **buf);
void paxos_pool_end(struct paxos_pool *pool);

void paxos_spares_begin(void);
void paxos_spares_end(void);

/* Defined for paxos.ko.  Tests that build the core have their own buffers: see core/port.h. */
#ifdef PAXOS_INLINE_BUFFERS
void paxos_buf_free(struct paxos_buf *buf);

static __always_inline void paxos_buf_get(struct paxos_buf *buf)
{
	if (buf)
		refcount_inc(&buf->refs);
}

/* Process context, unless @buf was allocated with flags that forbid blocking. */
static __always_inline void paxos_buf_put(struct paxos_buf *buf)
{
	if (buf && refcount_dec_and_test(&buf->refs))
		paxos_buf_free(buf);
}
#endif

#endif /* _PAXOS_BUF_H */
