/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Buffers: reference-counted memory that values point into.  A value is copied
 * once, into one of these; journal, datagrams and readers share it.
 */
#ifndef _PAXOS_BUF_H
#define _PAXOS_BUF_H

#include <linux/refcount.h>
#include <linux/types.h>

struct paxos_buf {
	refcount_t refs;
	u32 length : 28;		/* bytes of @data */
	u32 spare : 4;			/* 1 + order of its memory, if that is used again; else 0 */
	u8 *data;			/* right behind this, or memory of its own */
};

/* NULL without memory.  Any context that @gfp allows. */
struct paxos_buf *paxos_buf_alloc(size_t length, gfp_t gfp);

/* Serves a series of small allocations from shared buffers of at most a page. */
struct paxos_pool {
	gfp_t gfp;
	struct paxos_buf *buf;		/* with a reference; NULL: none yet */
	u32 used;			/* bytes of @buf */
};

void *paxos_pool_take(struct paxos_pool *pool, u32 size, u32 expected, struct paxos_buf **buf);
void paxos_pool_end(struct paxos_pool *pool);

void paxos_spares_begin(void);
void paxos_spares_end(void);

/* Set for paxos.ko.  Tests that build the core have their own buffers: see core/port.h. */
#ifdef PAXOS_INLINE_BUFFERS
void paxos_buf_free(struct paxos_buf *buf);

static __always_inline void paxos_buf_get(struct paxos_buf *buf)
{
	if (buf)
		refcount_inc(&buf->refs);
}

/* Process context. */
static __always_inline void paxos_buf_put(struct paxos_buf *buf)
{
	if (buf && refcount_dec_and_test(&buf->refs))
		paxos_buf_free(buf);
}
#endif

#endif /* _PAXOS_BUF_H */
