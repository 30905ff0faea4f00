// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl propose: values in, slots out.
 *
 * The sending is pipeline.c's; here is where the values come from, how results
 * are printed (in the order of the input) and what a failure is called.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../commands.h"
#include "../core.h"
#include "../health/queued.h"
#include "condition.h"
#include "interrupt.h"
#include "outcome.h"
#include "../cli/output.h"
#include "pipeline.h"
#include "position.h"
#include "../cli/text.h"
#include "stream.h"

struct propose {
	struct pipeline pipeline;
	struct input input;
	struct stream stream;
	struct progress progress;
	const char *path;
	uint8_t log[16];	/* --log, or zeroes */
	uint64_t since;
	bool rows;		/* a row per value, else a summary */
	bool many;
	uint64_t started_us;
	uint64_t chosen;
	uint64_t first_slot;
	uint64_t last_slot;
	uint64_t ballot;	/* of the last row; formatting it for each row would be slow */
	char ballot_text[BALLOT_TEXT_MAX];
	uint64_t prefix;	/* the values through this line are known to be chosen */
	uint64_t possible;	/* none after this one can be chosen */
	struct flight failed;	/* the first that was not chosen */
};

static enum outcome flight_outcome(const struct flight *flight)
{
	return flight->refused ? OUTCOME_NEVER : outcome_of(flight->error);
}

static int failure_status(const struct flight *flight)
{
	return flight->refused ? ipc_exit_status(-flight->error) : outcome_status(flight->error);
}

static const char *noun(const struct propose *propose)
{
	return propose->input.lines ? "line" : "value";
}

static void failure_text(const struct propose *propose, const struct flight *flight, char *text,
			 size_t size)
{
	const struct pipeline *pipeline = &propose->pipeline;
	/* A node that skips the value's slot, or is removed, does not wait for the timeout. */
	bool early = flight->latency_us < pipeline->timeout_ms * 1000ull;

	/* The usual text advises trying again, which would repeat the earlier values. */
	if (flight->refused && flight->error == ENOMEM && propose->many)
		snprintf(text, size, "out of memory");
	else if (flight->refused)
		snprintf(text, size, "%s", pipeline->refusal);
	else
		outcome_text(flight->error, pipeline->withdrawal, early ? 0 : pipeline->timeout_ms,
			     text, size);
}

static void print_failed_row(struct propose *propose, const struct flight *flight)
{
	char text[256];
	json_t *json;

	if (!settings.json || !propose->many)
		return;
	failure_text(propose, flight, text, sizeof(text));
	json = json_pack("{s:o,s:s}", "error", error_json(failure_status(flight), text),
			 "outcome", flight_outcome(flight) == OUTCOME_NEVER ? "never" : "unknown");
	if (propose->input.lines)
		json_object_set_new(json, "line", json_integer(flight->line));
	print_json(json);
}

static void print_row(struct propose *propose, const struct flight *flight)
{
	char *ballot = propose->ballot_text;

	if (!ballot[0] || flight->ballot != propose->ballot)
		text_ballot(flight->ballot, ballot);
	propose->ballot = flight->ballot;
	if (settings.json) {
		json_t *json = json_pack("{s:I,s:s,s:I}", "slot", (json_int_t)flight->slot,
					 "ballot", ballot,
					 "latency_us", (json_int_t)flight->latency_us);

		if (propose->input.lines)
			json_object_set_new(json, "line", json_integer(flight->line));
		print_json(json);
	} else if (settings.brief) {
		printf("%" PRIu64 "\n", flight->slot);
	} else {
		printf("slot %" PRIu64 "  ballot %s  %" PRIu64 ".%03u ms%s\n", flight->slot, ballot,
		       flight->latency_us / 1000, (unsigned int)(flight->latency_us % 1000),
		       flight_is_duplicate(flight) ? "  duplicate" : "");
	}
}

static uint64_t rate(const struct propose *propose)
{
	uint64_t elapsed_us = now_us() - propose->started_us;

	return elapsed_us ? propose->chosen * 1000000 / elapsed_us : 0;
}

static void take_answer(struct propose *propose, const struct flight *flight)
{
	enum outcome outcome = flight_outcome(flight);
	char note[64];

	if (stream_skips(&propose->stream, &propose->pipeline, flight)) {
		propose->prefix = propose->stream.skipped_line;
		return;
	}
	if (outcome != OUTCOME_NEVER)
		propose->possible = flight->line;
	if (outcome != OUTCOME_CHOSEN) {
		if (!propose->failed.error)
			propose->failed = *flight;
		print_failed_row(propose, flight);
		return;
	}
	if (stream_is_intact(&propose->stream))
		propose->prefix = flight->line;
	/* A concurrent run of this client has overtaken this one, so the slot is unknown. */
	if (flight->error)
		return;
	propose->last_slot = flight->slot;
	if (!propose->chosen++)
		propose->first_slot = flight->slot;
	if (propose->rows)
		print_row(propose, flight);
	if (!propose->progress.active)
		return;
	snprintf(note, sizeof(note), "%" PRIu64 " chosen, %" PRIu64 "/s", propose->chosen,
		 rate(propose));
	progress_update(&propose->progress, propose->input.consumed, note);
}

/* For a slot that has left its memory, the module has compared a retry only by its checksum. */
static void on_done(void *context, const struct flight *flight)
{
	struct propose *propose = context;
	struct flight answer = *flight;
	bool found;

	if (propose->pipeline.sequence && !flight->error && flight_is_duplicate(flight) &&
	    stream_slot_differs(&propose->pipeline, flight->slot, &found))
		answer.error = EEXIST;
	take_answer(propose, &answer);
}

/*
 * Another run with this client id may have added more lines.  The client can be evicted at any
 * time, also while its producer waits for input, so a repeated run is never safe unconditionally.
 */
static int fail_client(const struct propose *propose, int code, const char *text)
{
	const struct flight *failed = &propose->failed;
	const char *advice = "repeat the same input";
	char known[64] = "no line is known to be chosen";

	if (propose->prefix)
		snprintf(known, sizeof(known), "at least the first %" PRIu64 " lines are chosen",
			 propose->prefix);
	if (failed->error == EMSGSIZE)
		advice = "shorten or remove that line, and repeat the run";
	else if (!failed->error && propose->input.error == ENODATA)
		advice = "then repeat the run";
	if (propose->stream.differs)
		return fail(code, "%s; %s, but do not repeat this run: " STREAM_RIVAL, text, known);
	if (!failed->refused && (failed->error == ESTALE || failed->error == ENOLINK))
		return fail(code, "%s; %s, but do not repeat this run: " STREAM_USE_NEW_ID,
			    text, known);
	return fail(code, "%s; %s; %s, unless %u other client ids have been used since this one last added a line",
		    text, known, advice, PAXOS_CLIENTS_MAX);
}

/*
 * Report the failure @text, and how much of the input is in the log.  The exit status is @code
 * only if the rest of the input can safely be proposed again.
 */
static int fail_input(const struct propose *propose, int code, const char *text)
{
	char rest[96] = "no others: propose only the rest";

	if (propose->possible > propose->prefix) {
		code = EXIT_UNKNOWN;
		snprintf(rest, sizeof(rest), "up to %" PRIu64 " more may follow them in order",
			 propose->possible - propose->prefix);
	}
	if (!propose->many)
		return fail(code, "%s", text);
	if (propose->pipeline.client)
		return fail_client(propose, code, text);
	return fail(code, "%s; the first %" PRIu64 " %ss are chosen, and %s", text, propose->prefix,
		    noun(propose), rest);
}

/* After a signal or a failure of the connection, the values in flight get no answer. */
static int report_broken(struct propose *propose, int error)
{
	const struct pipeline *pipeline = &propose->pipeline;

	if (pipeline->head < pipeline->tail)
		propose->possible = propose->input.line;
	if (interrupt_signal())
		return fail_input(propose, EXIT_REFUSED, strsignal(interrupt_signal()));
	return fail_input(propose, ipc_exit_status(error), ipc_error_text(pipeline->ipc, error));
}

static int report(struct propose *propose)
{
	char text[256], reason[STATUS_REASON_MAX] = "", which[64] = "";
	char message[sizeof(which) + sizeof(text) + sizeof(reason)];
	const struct flight *failed = &propose->failed;

	if (propose->input.error == EILSEQ)
		return fail(EXIT_USAGE,
			    "the lines %s, or propose the file as one value, without --lines",
			    propose->input.wrong);
	if (propose->input.error == ENODATA && !failed->error) {
		snprintf(text, sizeof(text),
			 "the last line has no ending and may be incomplete, so it was not proposed; once it is complete, end it with %s",
			 propose->input.null ? "a NUL byte (printf '\\0' >>FILE)" :
					       "a newline (echo >>FILE)");
		return fail_input(propose, EXIT_REFUSED, text);
	}
	if (propose->input.error && !failed->error) {
		snprintf(text, sizeof(text), "cannot read the input: %s",
			 strerror(propose->input.error));
		return fail_input(propose, EXIT_REFUSED, text);
	}
	if (!failed->error) {
		if (!propose->rows && !propose->chosen)
			puts("0 values chosen");
		else if (!propose->rows)
			printf("%" PRIu64 " values chosen, slots %" PRIu64 "..%" PRIu64 ", %"
			       PRIu64 "/s\n", propose->chosen, propose->first_slot,
			       propose->last_slot, rate(propose));
		return EXIT_DONE;
	}
	/* A later value of the ordered stream is chosen, so this one must not be proposed again. */
	if (failed->error == ETIMEDOUT && failed->line <= propose->prefix) {
		snprintf(text, sizeof(text), "%s %" PRIu64 " timed out, but was chosen later",
			 noun(propose), failed->line);
		return fail_input(propose, failure_status(failed), text);
	}
	if (propose->many)
		snprintf(which, sizeof(which), "%s %" PRIu64 " is the first that failed: ",
			 noun(propose), failed->line);
	failure_text(propose, failed, text, sizeof(text));
	if (!failed->refused)
		status_reason(propose->pipeline.ipc, propose->pipeline.group, failed->error,
			      reason);
	snprintf(message, sizeof(message), "%s%s%s", which, text, reason);
	return fail_input(propose, failure_status(failed), message);
}

static int propose_input(struct propose *propose)
{
	bool shown = !settings.json && !settings.brief && isatty(STDOUT_FILENO);
	int error, code = propose->many ? stream_begin(&propose->stream, &propose->pipeline) : 0;

	if (propose->pipeline.conditional)
		code = condition_begin(&propose->pipeline, "--after");
	if (code)
		return code;
	propose->rows = !propose->input.lines || !shown;
	propose->pipeline.singly |= propose->pipeline.sequence != 0;
	propose->started_us = now_us();
	progress_start(&propose->progress, "proposing", propose->input.total);
	if (!propose->input.lines || (propose->rows && isatty(STDOUT_FILENO)))
		propose->progress.active = false;
	if (propose->many)
		interrupt_catch();
	error = pipeline_run(&propose->pipeline);
	progress_end(&propose->progress);
	if (error)
		code = report_broken(propose, error);
	else
		code = stream_end(&propose->stream, &propose->pipeline) ?:
		       condition_report(&propose->pipeline, &propose->failed) ?: report(propose);
	interrupt_finish();
	return code;
}

static int open_input(struct propose *propose, const struct args *args, const char *path,
		      bool lines)
{
	bool standard = path ? !strcmp(path, "-") :
			       args->count == 1 || !strcmp(args->word[1], "-");
	int fd = STDIN_FILENO;

	if (!path && !lines && args->count == 1)
		return args_fail(args, "a value is missing");
	if (args->count > 1 && (path || lines))
		return args_fail(args, "value arguments cannot be combined with --file or --lines; name a file with --file");
	if (!path && args->count > 1 && !(args->count == 2 && standard)) {
		input_words(&propose->input, args->word + 1, args->count - 1);
		propose->many = args->count > 2;
		return EXIT_DONE;
	}
	if (standard && settings.batch_on_stdin)
		return fail(EXIT_USAGE, "standard input holds the batch, so it cannot supply values: use --file");
	if (!standard)
		fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return fail(errno == ENOENT ? EXIT_MISSING : EXIT_USAGE, "cannot open %s: %s",
			    path, strerror(errno));
	input_file(&propose->input, fd, lines);
	propose->input.null = args_has(args, "null");
	/* The writer may not have finished, and a fragment would differ in the repeated run. */
	propose->input.terminated = propose->pipeline.client;
	propose->many = lines;
	return EXIT_DONE;
}

/* A sequence number is that of one value.  Non-empty lines are numbered from 1. */
static int check_client(const struct args *args, const struct propose *propose)
{
	if (args_has(args, "since") && !(propose->pipeline.client && propose->input.lines))
		return args_fail(args, "--since needs --client and --lines");
	if (propose->input.lines && !propose->pipeline.sequence)
		return EXIT_DONE;
	if (propose->input.lines)
		return args_fail(args, "--seq applies to a single value: with --lines, give only --client");
	if (!propose->pipeline.client != !propose->pipeline.sequence)
		return args_fail(args, "--client and --seq must be used together; with --lines, give only --client");
	if (propose->pipeline.client && propose->many)
		return args_fail(args, "--client and --seq apply to a single value");
	return EXIT_DONE;
}

/* If one word, or one line of a file, cannot be a value, none is proposed. */
static int check_values(struct propose *propose)
{
	size_t length;
	uint64_t line = input_find_bad_value(&propose->input, PAXOS_VALUE_MAX, &length);

	if (!line)
		return EXIT_DONE;
	pipeline_describe_length(&propose->pipeline, length);
	return fail(EXIT_REFUSED, "nothing was proposed: %s %" PRIu64 ": %s", noun(propose), line,
		    propose->pipeline.refusal);
}

#define OPTIONS_OF struct propose
static const struct option_row propose_options[] = {
	{ "file", "FILE", "propose the contents of FILE", AS_TEXT(path) },
	{ "lines", .help = "propose each non-empty line of FILE or of standard input" },
	{ "null", .letter = 'z', .help = "like --lines, but each value ends in a NUL byte" },
	{ "client", "ID", "make a retry safe; needs --lines or --seq",
	  AS_NUMBER(pipeline.client, 1, UINT64_MAX) },
	{ "seq", "N", "a number that rises with each new value; repeat it only in a retry",
	  AS_NUMBER(pipeline.sequence, 1, PAXOS_SLOT_LIMIT) },
	{ "after", "SLOT", "append only if the last value is in SLOT; 0: if there is none",
	  AS_NUMBER(pipeline.after, 0, PAXOS_AFTER_MAX) },
	{ "log", "ID", "fail if the group has another log", AS(position_parse_log, log) },
	{ "since", "SLOT", "the client is newer than SLOT; fail if it may be forgotten",
	  AS_NUMBER(since, 0, PAXOS_AFTER_MAX) },
	{ 0 },
};

static int check_guards(struct propose *propose, const struct args *args)
{
	int code = EXIT_DONE;

	if (args_has(args, "log"))
		code = condition_check_log(&propose->pipeline, propose->log);
	if (code || !args_has(args, "since"))
		return code;
	return condition_check_client(&propose->pipeline, propose->since);
}

static int propose_run(const struct args *args)
{
	struct propose propose = { .input.fd = -1 };
	int code = args_words(args, 1, args->count) ?: args_store(args, &propose);

	if (!code)
		code = open_input(&propose, args, propose.path,
				  args_has(args, "lines") || args_has(args, "null"));
	if (!code)
		code = check_client(args, &propose);
	propose.pipeline.conditional = args_has(args, "after");
	if (!code && propose.pipeline.conditional && propose.many)
		code = args_fail(args, "--after applies to a single value, so it cannot be combined with --lines, --null or several values");
	if (!code && args->force && propose.input.words)
		code = args_fail(args, "-f means --force, which propose does not accept: use --file to read a file");
	if (code)
		return code;
	propose.pipeline.group = args->word[0];
	propose.pipeline.input = &propose.input;
	propose.pipeline.timeout_ms = settings.timeout_ms ? settings.timeout_ms :
							    PAXOS_TIMEOUT_DEFAULT_MS;
	propose.pipeline.context = &propose;
	propose.pipeline.done = on_done;
	propose.pipeline.ipc = ipc_get(&code);
	if (propose.pipeline.ipc)
		code = check_values(&propose) ?: check_guards(&propose, args) ?:
		       propose_input(&propose);
	/* This withdraws the values that still wait, also if a batch continues. */
	if (propose.pipeline.gave_up)
		ipc_close();
	input_free(&propose.input);
	if (propose.input.fd > STDIN_FILENO)
		close(propose.input.fd);
	return code;
}

COMMAND(propose, "propose", propose_run, CATEGORY_LOG, "GROUP [VALUE...]",
	"append values to the log and print their slots", .example = "kv hello",
	.options = propose_options, .changes = true,
	.notes = "A single VALUE of - proposes all of standard input. Several values are "
		 "chosen in their order. After a timeout, a value may still be chosen. If the "
		 "condition of --after fails, the exit status is 7.");
