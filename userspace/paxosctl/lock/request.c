// SPDX-License-Identifier: GPL-2.0
/* Parses and checks the command line of paxosctl lock.  The option names follow flock(1). */
#include <errno.h>
#include <math.h>
#include <paths.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include <linux/paxos_lock.h>

#include "../cli/output.h"
#include "../commands.h"
#include "note.h"
#include "request.h"

#define WAIT_MAX_MS (365 * 86400 * 1000ll)
#define CHECK_TIME_MIN_MS 50
#define CHECK_TIMEOUT_DEFAULT_MS 2000
#define CHECK_STREAK_MAX 1000
#define DEFAULT_PATH "/bin:/usr/bin"

enum {
	OPTION_VERBOSE = OPTION_FIRST,
	OPTION_LEASE,
	OPTION_MARGIN,
	OPTION_RESET,
	OPTION_MIN_HOLD,
	OPTION_ADDRESS,
	OPTION_USER,
	OPTION_PRIVATE_MOUNTS,
	OPTION_GRACE,
	OPTION_KILL_REST,
	OPTION_MOVABLE,
	OPTION_CHECK,
	OPTION_CHECK_HOLDER,
	/* The settings of checks come last. */
	OPTION_CHECK_INTERVAL,
	OPTION_CHECK_TIMEOUT,
	OPTION_CHECK_START,
	OPTION_CHECK_FAILURES,
	OPTION_CHECK_PASSES,
};

const struct option lock_options[] = {
	{ "nonblock", no_argument, NULL, 'n' },
	{ "nonblocking", no_argument, NULL, 'n' },
	{ "nb", no_argument, NULL, 'n' },
	{ "wait", required_argument, NULL, 'w' },
	{ "conflict-exit-code", required_argument, NULL, 'E' },
	{ "no-fork", no_argument, NULL, 'F' },
	{ "exclusive", no_argument, NULL, 'x' },
	{ "command", required_argument, NULL, 'c' },
	{ "verbose", no_argument, NULL, OPTION_VERBOSE },
	{ "lease", required_argument, NULL, OPTION_LEASE },
	{ "margin", required_argument, NULL, OPTION_MARGIN },
	{ "reset", no_argument, NULL, OPTION_RESET },
	{ "min-hold", required_argument, NULL, OPTION_MIN_HOLD },
	{ "address", required_argument, NULL, OPTION_ADDRESS },
	{ "user", required_argument, NULL, OPTION_USER },
	{ "private-mounts", no_argument, NULL, OPTION_PRIVATE_MOUNTS },
	{ "grace", required_argument, NULL, OPTION_GRACE },
	{ "kill-rest", no_argument, NULL, OPTION_KILL_REST },
	{ "movable", no_argument, NULL, OPTION_MOVABLE },
	{ "check", required_argument, NULL, OPTION_CHECK },
	{ "check-holder", required_argument, NULL, OPTION_CHECK_HOLDER },
	{ "check-interval", required_argument, NULL, OPTION_CHECK_INTERVAL },
	{ "check-timeout", required_argument, NULL, OPTION_CHECK_TIMEOUT },
	{ "check-start", required_argument, NULL, OPTION_CHECK_START },
	{ "check-failures", required_argument, NULL, OPTION_CHECK_FAILURES },
	{ "check-passes", required_argument, NULL, OPTION_CHECK_PASSES },
	{ 0 },
};

int lock_check_name(const struct args *args, const char *name)
{
	size_t length = 0;

	while (name[length] > ' ' && name[length] <= '~')
		length++;
	if (length && length <= PAXOS_LOCK_NAME_MAX && !name[length])
		return EXIT_DONE;
	return args_fail(args,
			 "invalid lock name: use 1 to %u printable ASCII characters without spaces",
			 PAXOS_LOCK_NAME_MAX);
}

static int take_seconds(const struct args *args, const char *option, const char *text,
			int64_t least_ms, int64_t most_ms, int64_t *value_ms)
{
	char *end;
	double ms = strtod(text, &end) * 1000;

	if (end == text || *end || text[strspn(text, "0123456789.")] ||
	    ms < least_ms || ms > most_ms)
		return args_fail(args, "--%s expects %.10g to %.10g seconds, not '%s'", option,
				 least_ms / 1000.0, most_ms / 1000.0, text);
	*value_ms = llround(ms);
	return EXIT_DONE;
}

static int take_term(const struct args *args, const char *option, const char *text,
		     int64_t least_ms, uint32_t *value_ms)
{
	int64_t ms = 0;
	int code = take_seconds(args, option, text, least_ms, PAXOS_LOCK_TIME_MAX_MS, &ms);

	*value_ms = ms;
	return code;
}

static int take_check(const struct args *args, const char *option, const char *text,
		      const char **command)
{
	if (*command)
		return args_fail(args, "--%s can be given only once; join commands with &&",
				 option);
	if (!text[strspn(text, " \t\n")])
		return args_fail(args, "--%s expects a shell command", option);
	*command = text;
	return EXIT_DONE;
}

static int take_streak(const struct args *args, const char *option, const char *text,
		       unsigned int *count)
{
	uint64_t number;

	if (!parse_u64(text, 1, CHECK_STREAK_MAX, &number))
		return args_fail(args, "--%s expects 1 to %u, not '%s'", option, CHECK_STREAK_MAX,
				 text);
	*count = number;
	return EXIT_DONE;
}

static int take_check_option(const struct args *args, int id, const char *value,
			     struct check_options *checks)
{
	switch (id) {
	case OPTION_CHECK:
		return take_check(args, "check", value, &checks->command[CHECK_HOST]);
	case OPTION_CHECK_HOLDER:
		return take_check(args, "check-holder", value, &checks->command[CHECK_HOLDER]);
	case OPTION_CHECK_INTERVAL:
		return take_seconds(args, "check-interval", value, CHECK_TIME_MIN_MS,
				    PAXOS_LOCK_TIME_MAX_MS, &checks->interval_ms);
	case OPTION_CHECK_TIMEOUT:
		return take_seconds(args, "check-timeout", value, CHECK_TIME_MIN_MS,
				    PAXOS_LOCK_TIME_MAX_MS, &checks->timeout_ms);
	case OPTION_CHECK_START:
		return take_seconds(args, "check-start", value, 0, PAXOS_LOCK_TIME_MAX_MS,
				    &checks->start_ms);
	case OPTION_CHECK_FAILURES:
		return take_streak(args, "check-failures", value, &checks->failures);
	case OPTION_CHECK_PASSES:
		return take_streak(args, "check-passes", value, &checks->passes);
	}
	return EXIT_DONE;
}

static int take_option(const struct args *args, int id, const char *value,
		       struct lock_request *request)
{
	uint64_t number;

	switch (id) {
	case 'w':
		return take_seconds(args, "wait", value, 0, WAIT_MAX_MS, &request->wait_ms);
	case 'E':
		if (!parse_u64(value, 0, 255, &number))
			return args_fail(args, "--conflict-exit-code expects 0 to 255, not '%s'",
					 value);
		request->conflict_code = number;
		break;
	case 'o':
		return args_fail(args,
				 "-o is not supported: child processes keep the lock, unless --kill-rest ends them");
	case 's':
		return args_fail(args, "-s is not supported: all locks are exclusive");
	case 'u':
		return args_fail(args, "-u is not supported: a lock ends with its processes");
	case 'F':
		request->no_fork = true;
		break;
	case 'c':
		request->shell_argv[2] = (char *)value;
		break;
	case OPTION_VERBOSE:
		request->verbose = true;
		break;
	case OPTION_LEASE:
		return take_term(args, "lease", value, 1, &request->lease_ms);
	case OPTION_MARGIN:
		return take_term(args, "margin", value, PAXOS_LOCK_MARGIN_MIN_MS,
				 &request->margin_ms);
	case OPTION_RESET:
		request->reset = true;
		break;
	case OPTION_USER:
		request->context.user = value;
		break;
	case OPTION_PRIVATE_MOUNTS:
		request->context.private_mounts = true;
		break;
	case OPTION_GRACE:
		return take_seconds(args, "grace", value, 1, PAXOS_LOCK_TIME_MAX_MS / 2,
				    &request->grace_ms);
	case OPTION_KILL_REST:
		request->kill_rest = true;
		break;
	case OPTION_MOVABLE:
		request->movable = true;
		break;
	case OPTION_MIN_HOLD:
		return take_seconds(args, "min-hold", value, 0, WAIT_MAX_MS, &request->min_hold_ms);
	case OPTION_ADDRESS:
		return floating_parse(args, value, &request->addresses);
	}
	return take_check_option(args, id, value, &request->checks);
}

static int complete_checks(const struct args *args, struct lock_request *request)
{
	struct check_options *checks = &request->checks;

	for (unsigned int i = 0; i < args->options; i++) {
		int id = args->option[i].id;

		if (id == OPTION_CHECK_START && !checks->command[CHECK_HOLDER])
			return args_fail(args, "--check-start needs --check-holder");
		if (id >= OPTION_CHECK_INTERVAL && !lock_has_checks(request))
			return args_fail(args, "check settings need --check or --check-holder");
	}
	if (!checks->timeout_ms)
		checks->timeout_ms = MAX(checks->interval_ms, CHECK_TIMEOUT_DEFAULT_MS);
	request->movable |= lock_has_checks(request);
	if (request->movable && strlen(request->name) > NOTE_LOCK_NAME_MAX)
		return args_fail(args,
				 "with --movable or a check, a name has at most %u characters",
				 NOTE_LOCK_NAME_MAX);
	return EXIT_DONE;
}

/* Without "--", paxosctl would take the command's options for its own. */
static int take_command(const struct args *args, struct lock_request *request)
{
	char *shell = getenv("SHELL");

	if (request->shell_argv[2]) {
		request->shell_argv[0] = shell && *shell ? shell : _PATH_BSHELL;
		request->shell_argv[1] = "-c";
		request->argv = request->shell_argv;
		return args_words(args, 2, 2);
	}
	if (args->count == 2)
		return args_fail(args, "the command is missing");
	if (args->literal && args->count - args->literal > 2)
		return args_fail(args,
				 "expected only GROUP and NAME before --; quote an option's value if it has spaces");
	if (args->count - args->literal > 2)
		return args_fail(args, "put -- before the command '%s'", args->word[2]);
	if (args->count - args->literal < 2)
		return args_fail(args, "GROUP and NAME must come before --");
	request->argv = args->word + 2;
	return EXIT_DONE;
}

int lock_parse(const struct args *args, struct lock_request *request)
{
	int code = args_words(args, 2, INT_MAX);
	bool nonblock = false;

	*request = (struct lock_request) {
		.wait_ms = settings.timeout_ms ?: LOCK_WAIT_FOREVER,
		.conflict_code = 1,
		.margin_ms = PAXOS_LOCK_MARGIN_DEFAULT_MS,
		.checks = { .interval_ms = 1000, .start_ms = 30000, .failures = 2, .passes = 2 },
		.began_us = now_us(),
	};
	for (unsigned int i = 0; !code && i < args->options; i++) {
		nonblock |= args->option[i].id == 'n';
		code = take_option(args, args->option[i].id, args->option[i].value, request);
	}
	if (code)
		return code;
	if (nonblock)
		request->wait_ms = 0;
	if (request->no_fork && args->in_batch)
		return args_fail(args, "--no-fork cannot be used in a batch");
	request->group = args->word[0];
	request->name = args->word[1];
	return take_command(args, request) ?: lock_check_name(args, request->name) ?:
	       complete_checks(args, request);
}

int lock_cannot_run(const struct lock_request *request, int error)
{
	return fail(error == ENOENT ? EXIT_NO_COMMAND : EXIT_CANNOT_RUN, "cannot run %s: %s",
		    request->argv[0], strerror(error));
}

/* Returns 0 or a positive errno. */
static int try_program(struct lock_request *request, const char *directory, int length)
{
	struct stat status;

	if ((size_t)snprintf(request->program, sizeof(request->program), "%.*s%s%s", length,
			     directory, length ? "/" : "", request->argv[0]) >=
	    sizeof(request->program))
		return ENAMETOOLONG;
	if (stat(request->program, &status))
		return errno;
	return S_ISREG(status.st_mode) && !eaccess(request->program, X_OK) ? 0 : EACCES;
}

int lock_find_program(struct lock_request *request)
{
	const char *path = getenv("PATH") ?: DEFAULT_PATH;
	int error = ENOENT;

	if (!*request->argv[0] || strchr(request->argv[0], '/')) {
		error = try_program(request, "", 0);
		return error ? lock_cannot_run(request, error) : EXIT_DONE;
	}
	do {
		int length = strcspn(path, ":");
		int result = try_program(request, length ? path : ".", length ?: 1);

		if (!result)
			return EXIT_DONE;
		/* A directory that cannot be searched does not show that the program exists. */
		if (result == EACCES && !eaccess(request->program, F_OK))
			error = EACCES;
		path += length;
	} while (*path++);
	return lock_cannot_run(request, error);
}

int lock_choose_lease(struct lock_request *request, uint32_t least_ms)
{
	/* The part of the lease before the SIGTERM must outlast an election. */
	if (!request->lease_ms)
		request->lease_ms = MAX(least_ms, PAXOS_LOCK_LEASE_DEFAULT_MS) + request->grace_ms;
	if (request->lease_ms >= least_ms + request->grace_ms)
		return EXIT_DONE;
	if (request->grace_ms)
		return fail(EXIT_REFUSED,
			    "a lease of %g s is too short for --grace %g, because an election would stop the command: the minimum is %g s",
			    request->lease_ms / 1000.0, request->grace_ms / 1000.0,
			    (least_ms + request->grace_ms) / 1000.0);
	return fail(EXIT_REFUSED,
		    "a lease of %g s is too short for the election timeout of group %s: the minimum is %g s",
		    request->lease_ms / 1000.0, request->group, least_ms / 1000.0);
}
