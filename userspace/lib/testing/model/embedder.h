/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * The functions that the model expects from the code around it.  The test backend defines them in
 * ../embedder.c, and the project's own tests in tests/library/model/embedder.c.
 */
#ifndef MODEL_EMBEDDER_H
#define MODEL_EMBEDDER_H

#include "base.h"

/* The node for a new link, or NULL.  With *@misnamed, the link's requests find no group there. */
struct node *embedder_node(const char *name, bool *misnamed);
/* False if the calling process has died, so that its request must have no effect. */
bool embedder_alive(void);
/* A request of the calling process fails because of group.faults. */
void embedder_injected(void);
/* Lets time pass and other programs run while a link blocks. */
void embedder_wait(void);
/* Zeroed memory that is charged to the calling process. */
void *embedder_allocate(size_t size);
void embedder_free(void *memory);

/* The library has broken a rule of log/link.h.  This may return. */
void embedder_violation(const char *file, int line, const char *rule);
#define model_expect(rule) ((rule) ? (void)0 : embedder_violation(__FILE__, __LINE__, #rule))

void trace(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
