/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Named additions to the module's record in a snapshot.  They are stored as pairs in its list of
 * settings, where a reader skips unknown names.
 */
#ifndef PAXOS_REDIS_EXTRA_H
#define PAXOS_REDIS_EXTRA_H

#include "../server/api.h"
#include "../server/bytes.h"

struct extra {
	const char *name;
	/* May run in a forked child. */
	void (*save)(struct bytes *bytes);
	/* Called once for each load.  @reader is empty if the snapshot lacks this addition. */
	void (*load)(struct reader *reader);

	struct extra *next;
	bool loaded;
};

void extra_register(struct extra *extra);

/* For settings.c, which writes the list. */
unsigned int extra_count(void);
void extra_save(struct redis_io *io);
void extra_load(const char *name, size_t name_size, const char *value, size_t size);
void extra_load_end(void);

#endif
