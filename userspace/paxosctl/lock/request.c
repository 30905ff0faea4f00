// SPDX-License-Identifier: GPL-2.0
/* Parses and checks the command line of paxosctl lock.  The option names follow flock(1). */
#include <errno.h>
#include <math.h>
#include <paths.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <linux/paxos_lock.h>

#include "../cli/output.h"
#include "../commands.h"
#include "request.h"

#define WAIT_MAX_MS (365 * 86400 * 1000ll)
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
	case OPTION_MIN_HOLD:
		return take_seconds(args, "min-hold", value, 0, WAIT_MAX_MS, &request->min_hold_ms);
	case OPTION_ADDRESS:
		return floating_parse(args, value, &request->addresses);
	}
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
	return take_command(args, request) ?: lock_check_name(args, request->name);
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
	if (!request->lease_ms)
		request->lease_ms = least_ms > PAXOS_LOCK_LEASE_DEFAULT_MS ?
				    least_ms : PAXOS_LOCK_LEASE_DEFAULT_MS;
	if (request->lease_ms >= least_ms)
		return EXIT_DONE;
	return fail(EXIT_REFUSED,
		    "a lease of %g s is too short for the election timeout of group %s: the minimum is %g s",
		    request->lease_ms / 1000.0, request->group, least_ms / 1000.0);
}
