/* SPDX-License-Identifier: GPL-2.0 */
/* One reader's buffers and read-ahead for old batches.  Private to the journal. */
#ifndef _PAXOS_STREAM_H
#define _PAXOS_STREAM_H

#include <linux/mutex.h>

#include "../core/format/record.h"
#include "../lazy.h"

struct paxos_journal;

struct paxos_stream {
	struct paxos_journal *journal;
	bool essential;			/* the fallback of all streams when memory is low */

	struct mutex lock;		/* protects the fields below */
	struct paxos_lazy buffers;	/* holds @raw and @view */
	u32 batch_max;			/* the largest batch that the buffers take, bytes */
	u8 *raw;			/* data of the ring */
	u64 address;			/* device offset of @raw; 0: it is empty */
	u32 filled;			/* valid bytes at @raw */
	u32 pending;			/* bytes after those that the read in flight will fill */
	struct paxos_batch_view *view;	/* the last batch parsed; none if .sectors is 0 */
	u64 freed;			/* the journal's @freed before @raw and @view were read */
};

void paxos_stream_init(struct paxos_stream *stream, struct paxos_journal *journal, bool essential);
void paxos_stream_exit(struct paxos_stream *stream);
bool paxos_stream_free_idle(struct paxos_stream *stream, bool reserve);
int paxos_stream_load(struct paxos_stream *stream, u64 address, bool reread);
int paxos_stream_rebuild(struct paxos_stream *stream, u64 address);

#endif /* _PAXOS_STREAM_H */
