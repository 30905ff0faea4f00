// SPDX-License-Identifier: GPL-2.0
/*
 * Progress and results of procedures.
 *
 * Tests interrupt a procedure with PAXOSCTL_KILL_AT or PAXOSCTL_STOP_AT.  The value is a step's
 * name, or its number in this run, from 1.  The process sends itself SIGKILL or SIGSTOP after it
 * has announced that step, and before it takes it.  The last step of every procedure is "done".
 */
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "output.h"
#include "step.h"

static struct {
	json_t *names;
	bool changed;
} taken;

void step_reset(void)
{
	json_decref(taken.names);
	taken.names = json_array();
	taken.changed = false;
}

static bool is_selected(const char *variable, const char *name)
{
	const char *value = secure_getenv(variable);

	return value && (!strcmp(value, name) ||
			 strtoul(value, NULL, 10) == json_array_size(taken.names) + 1);
}

static void interrupt_at(const char *name)
{
	if (is_selected("PAXOSCTL_KILL_AT", name))
		raise(SIGKILL);
	if (is_selected("PAXOSCTL_STOP_AT", name))
		raise(SIGSTOP);
}

/* A reader that has gone must not end the procedure halfway. */
static void print_line(const char *name, const char *format, va_list list)
{
	char text[1024];

	signal(SIGPIPE, SIG_IGN);
	if (settings.json || settings.brief)
		return;
	vsnprintf(text, sizeof(text), format, list);
	output_line("%s%s%s", name, *name ? ": " : "", text);
	fflush(stdout);
}

static void announce(const char *name, const char *format, va_list list)
{
	if (!taken.names)
		step_reset();
	print_line(name, format, list);
	interrupt_at(name);
	json_array_append_new(taken.names, json_string(name));
}

void step(const char *name, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	announce(name, format, list);
	va_end(list);
	taken.changed = true;
}

void step_wait(const char *name, const char *format, ...)
{
	va_list list;

	va_start(list, format);
	announce(name, format, list);
	va_end(list);
}

void step_note(const char *format, ...)
{
	va_list list;

	va_start(list, format);
	print_line("note", format, list);
	va_end(list);
}

int step_finish(json_t *result, const char *format, ...)
{
	va_list list;

	interrupt_at("done");
	json_object_set_new(result, "changed", json_boolean(taken.changed));
	json_object_set_new(result, "steps", json_incref(taken.names) ?: json_array());
	if (settings.json)
		print_json(result);
	else
		json_decref(result);
	va_start(list, format);
	print_line("", format, list);
	va_end(list);
	step_reset();
	return EXIT_DONE;
}
