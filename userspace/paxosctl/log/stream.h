/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_STREAM_H
#define PAXOSCTL_STREAM_H

#include "pipeline.h"

/* A client that the log has forgotten would deliver every line again. */
#define STREAM_USE_NEW_ID "find the last chosen line with paxosctl learn, and propose " \
	"only the later lines, with a new client id"

#define STREAM_RIVAL "another run uses this client id with other input, so check the log with " \
	"paxosctl learn"

/* The search for the first value that an earlier run with the same client id did not deliver. */
struct stream {
	bool seeking;
	uint64_t slots;		/* in the log at the start, and so a bound on the earlier values */
	uint64_t skipped;	/* the values through this one were delivered earlier */
	uint64_t skipped_line;	/* that value's line */
	uint64_t overtaken;	/* later values that another run delivered, in unknown slots */
	uint64_t unverified;	/* the values through this one await a comparison with ... */
	uint64_t checksum;	/* ... this stream checksum of the log */
	bool unchecked;		/* the log lacks checksums, and no slot was compared instead */
	bool differs;		/* the log has another value in the place of one */
	struct flight old;	/* the last one with an unknown slot, unless already among them */
	int code;		/* exit status of a failure, which has been printed */
};

/* Sets up @pipeline to keep several values in order.  Returns an exit status. */
int stream_begin(struct stream *stream, struct pipeline *pipeline);
/* Must get each answer.  Returns true if it belongs to the search, and is not to be reported. */
bool stream_skips(struct stream *stream, struct pipeline *pipeline, const struct flight *flight);

/* Has the log another value than the last one sent in @slot?  Sets *@found if it could be read. */
bool stream_slot_differs(const struct pipeline *pipeline, uint64_t slot, bool *found);

/* If a value is reported as chosen now, are all earlier ones in the log too? */
static inline bool stream_is_intact(const struct stream *stream)
{
	return !stream->unverified && !stream->differs;
}

/* Must follow pipeline_run(), if that succeeded.  Returns an exit status. */
int stream_end(struct stream *stream, struct pipeline *pipeline);

#endif
