/* SPDX-License-Identifier: GPL-2.0 */
/* The replicated table of script texts.  Only log entries and snapshots change it. */
#ifndef PAXOS_REDIS_TEXTS_H
#define PAXOS_REDIS_TEXTS_H

#include "../server/api.h"
#include "../server/bytes.h"
#include "sha1.h"

struct script {
	char name[SHA1_TEXT + 1];
	struct bytes text;
	bool flushed;		/* EVALSHA does not find it */
	bool recent;		/* used in the current generation */

	/* Derived from @text. */
	bool draws;		/* it may call math.random() */
	bool configures;	/* it may change a setting of cjson */
	bool prepared;		/* @limited is valid */
	struct bytes limited;	/* see steps.h; empty if @text is run as it is */

	struct script *next;
};

void texts_open(void);
/* By SHA-1, including flushed scripts.  NULL if there is none. */
struct script *texts_find(const char *name, size_t size);
/* Adds a script, or finds it, and uses it. */
struct script *texts_learn(const char *text, size_t size);
/* Marks @script as loaded and recent.  Other scripts may be freed. */
void texts_use(struct script *script);
void texts_flush(void);
/* For struct script. */
bool texts_configures(const char *text, size_t size);
/* Loads @text into the server's own cache.  False if it does not compile. */
bool texts_compile(const struct bytes *text);

#endif
