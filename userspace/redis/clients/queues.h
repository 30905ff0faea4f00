/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_QUEUES_H
#define PAXOS_REDIS_QUEUES_H

#include "../server/api.h"

/*
 * Who waits for a key, in the order in which they came.  Nothing here takes longer when more do.
 */
struct queue {
	int database;
	enum redis_key_type type;	/* that they want it to be of */
	struct redis_string *name;
	struct redis_string *group;	/* of a stream's consumers, or NULL */
	struct place *first;		/* who waits idly; who tries is only counted */
	struct place *back;		/* the last that was put there, if it still is */
	size_t trying;
	size_t changes;			/* of the key, since the queue was looked at */
	bool changed;			/* it is to be looked at */
	struct queue *next_changed;
	struct queue *next;		/* of the same hash */
};

/* A waiter's, in one queue. */
struct place {
	struct waiter *waiter;
	uint64_t number;		/* the lower came first */
	struct queue *queue;
	struct place *previous, *next;
};

/* Made, if there is none; to be settled some time, once nobody has a place in it. */
struct queue *queue_of(int database, enum redis_key_type type, struct redis_string *name,
		       struct redis_string *group);
void queue_put(struct place *place);
void queue_remove(struct place *place);

void queue_has_changed(struct queue *queue);
void queues_key_changed(int database, struct redis_string *name);
void queues_all_changed(void);
/* One that has changed since the last look at it, or NULL. */
struct queue *queue_next_changed(void);
/* After that look: it goes if it is of no use. */
void queue_settle(struct queue *queue);

#endif
