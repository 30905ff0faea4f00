/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_PIPELINE_H
#define PAXOSCTL_PIPELINE_H

#include <stdint.h>

#include "backlog.h"
#include "input.h"
#include "../../lib/ipc.h"

/* One proposal and what became of it. */
struct flight {
	uint64_t number;	/* of the value in the input, from 1 */
	uint64_t line;		/* see struct input */
	uint32_t length;
	uint32_t ahead;		/* bytes that were in flight when it was sent */
	uint32_t sequence;	/* of the message that carried it; 0: not sent */
	uint64_t sent_us;
	bool answered;
	bool refused;		/* @error is the kernel's answer to the request */
	int error;		/* positive errno */
	uint64_t slot;
	uint64_t ballot;
	uint64_t newest;	/* this and the next: see struct ipc_result */
	uint64_t checksum;
	uint64_t preceding;	/* the input's stream checksum before this value */
	uint64_t latency_us;
};

/* Was the chosen value a client's retry, which needed no slot of its own? */
static inline bool flight_is_duplicate(const struct flight *flight)
{
	return !flight->ballot;
}

/*
 * Many proposals in flight, in order.  pipeline_run() returns when all of the
 * input was answered, or when one failed and those sent with it were answered.
 */
struct pipeline {
	struct ipc *ipc;
	const char *group;
	struct input *input;
	uint32_t timeout_ms;
	uint64_t client;	/* whose proposal this is; 0: nobody's in particular */
	uint64_t sequence;	/* of @client; 0: each value's number */
	bool ordered;		/* ask the kernel to keep the values in order */
	bool conditional;	/* the log's last value must be in slot @after */
	uint64_t after;
	uint64_t generation;	/* that the group must have; 0: any */
	uint64_t checksum;	/* of the values taken from the input so far; 0: not computed */
	bool singly;		/* keep only one in flight; done() may then use @value */
	uint64_t skip_through;	/* do not propose the values through this number */
	void *context;
	/* Each answered proposal, in the order of the input. */
	void (*done)(void *context, const struct flight *flight);

	uint32_t window;	/* what the latest result reported; 0: nothing */
	uint64_t head;		/* oldest not given to done() */
	uint64_t tail;		/* next to be sent */
	uint64_t base;		/* cookie of value 0 */
	uint64_t stream;	/* the first flight of the current stream, without @client */
	const void *value;	/* the last one that was sent */
	size_t length;
	struct backlog backlog;
	uint64_t message;	/* the first flight of the latest message */
	uint64_t built_us;	/* when it was first sent */
	uint64_t resend_us;	/* a full queue has refused it, so repeat it then; else 0 */
	enum {
		OVERFLOW_NONE,
		OVERFLOW_SEEN,	/* the module keeps answers for this socket */
		OVERFLOW_ASKED,
	} overflow;
	uint64_t heard_us;
	uint64_t progress_us;	/* when a value was last reported as chosen */
	bool idle;		/* the input has paused, with nothing in flight */
	bool gave_up;		/* the module may still hold some of the values */
	bool stop;		/* send nothing more */
	char refusal[PAXOS_MESSAGE_TEXT_MAX + 64];	/* why a request was refused */
	char withdrawal[PAXOS_MESSAGE_TEXT_MAX + 1];	/* why the first value was withdrawn */
};

/* Explains in @pipeline->refusal why the input's last value, of @length bytes, is refused. */
void pipeline_describe_length(struct pipeline *pipeline, uint64_t length);
/* 0 or a negative errno of the connection itself; -EINTR after interrupt_signal(). */
int pipeline_run(struct pipeline *pipeline);

#endif
