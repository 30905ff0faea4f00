/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The steps of a procedure, which is a command that makes several changes.  A procedure derives
 * what is left to do from the actual state, and announces only the steps that it takes.
 */
#ifndef PAXOSCTL_STEP_H
#define PAXOSCTL_STEP_H

#include <jansson.h>

/* Announces a change that is about to be made.  @name is stable, because scripts may use it. */
void step(const char *name, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The same for a step that changes nothing, such as a wait. */
void step_wait(const char *name, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Advice for a person.  It is not a step, and --json omits it. */
void step_note(const char *format, ...) __attribute__((format(printf, 1, 2)));

/*
 * Ends a procedure that has succeeded, and returns EXIT_DONE.  Prints the summary line, or with
 * --json the object @result, to which it adds "changed" and "steps".  Takes the reference.
 */
int step_finish(json_t *result, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Forgets the steps of an earlier command in the same batch.  Call it first. */
void step_reset(void);

#endif
