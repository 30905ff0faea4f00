// SPDX-License-Identifier: GPL-2.0
/*
 * Delaying a fatal signal until the command has said how far it got.  The process still ends with
 * that signal, or with SIGALRM if the report blocks.
 */
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "interrupt.h"

#define REPORT_S 2

static const int signals[] = { SIGINT, SIGTERM, SIGHUP, SIGPIPE };
#define SIGNALS (sizeof(signals) / sizeof(signals[0]))

static volatile sig_atomic_t caught;

static void on_signal(int number)
{
	if (caught)
		return;
	caught = number;
	alarm(REPORT_S);
}

/* A signal that the caller ignores stays ignored. */
static void replace_handlers(void (*from)(int), void (*to)(int))
{
	struct sigaction action = { .sa_handler = to }, old;

	for (size_t i = 0; i < SIGNALS; i++)
		if (!sigaction(signals[i], NULL, &old) && old.sa_handler == from)
			sigaction(signals[i], &action, NULL);
}

void interrupt_catch(void)
{
	replace_handlers(SIG_DFL, on_signal);
}

int interrupt_signal(void)
{
	return caught;
}

void interrupt_finish(void)
{
	if (caught)
		fflush(stdout);
	replace_handlers(on_signal, SIG_DFL);
	if (caught)
		raise(caught);
}
