// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl stats: what groups have counted on this node, as text, JSON, or in
 * Prometheus' format, to which the status' figures are added.  With --textfile it replaces a file
 * for node_exporter, which also reports the configured groups that are down.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../commands.h"
#include "../config/conf.h"
#include "histogram.h"
#include "../cli/output.h"
#include "prometheus.h"
#include "services.h"

/* Figures that belong together, and their names. */
static const struct figures {
	const char *name;
	struct {
		const char *name;
		unsigned int which;	/* enum paxos_stats_attr */
	} figure[9];
} figures[] = {
	{ "proposals", { { "chosen", PAXOS_STATS_A_CHOSEN }, { "unknown", PAXOS_STATS_A_UNKNOWN },
			 { "withdrawn", PAXOS_STATS_A_WITHDRAWN }, { "full", PAXOS_STATS_A_FULL },
			 { "stale", PAXOS_STATS_A_STALE } } },
	{ "barriers", { { "granted", PAXOS_STATS_A_BARRIERS } } },
	{ "delivered", { { "values", PAXOS_STATS_A_VALUES }, { "noops", PAXOS_STATS_A_NOOPS },
			 { "configs", PAXOS_STATS_A_CONFIGS },
			 { "bytes", PAXOS_STATS_A_VALUE_BYTES } } },
	{ "leaders", { { "changes", PAXOS_STATS_A_LEADERS } } },
	{ "datagrams", { { "received", PAXOS_STATS_A_RECEIVED },
			 { "malformed", PAXOS_STATS_A_MALFORMED },
			 { "foreign", PAXOS_STATS_A_FOREIGN },
			 { "no_memory", PAXOS_STATS_A_NO_MEMORY }, { "sent", PAXOS_STATS_A_SENT },
			 { "unsent", PAXOS_STATS_A_UNSENT },
			 { "broken", PAXOS_STATS_A_BROKEN },
			 { "no_key", PAXOS_STATS_A_NO_KEY },
			 { "replayed", PAXOS_STATS_A_REPLAYED } } },
	{ "journal", { { "writes", PAXOS_STATS_A_WRITES },
		       { "bytes", PAXOS_STATS_A_WRITTEN_BYTES } } },
};

#define FIGURES (sizeof(figures) / sizeof(figures[0]))
#define FIGURE_MAX (sizeof(figures[0].figure) / sizeof(figures[0].figure[0]))

static json_t *stats_json(const struct ipc_stats *stats)
{
	json_t *json = json_pack("{s:s,s:i,s:I}", "group", stats->group, "node", stats->node,
				 "since_ms", (json_int_t)stats->count[PAXOS_STATS_A_SINCE_MS]);

	for (size_t i = 0; i < FIGURES; i++) {
		json_t *part = json_object();

		for (size_t k = 0; k < FIGURE_MAX && figures[i].figure[k].name; k++)
			json_object_set_new(part, figures[i].figure[k].name,
					    json_integer(stats->count[figures[i].figure[k].which]));
		json_object_set_new(json, figures[i].name, part);
	}
	json_object_set_new(json, "commit_us", histogram_json(&stats->commit));
	json_object_set_new(json, "write_us", histogram_json(&stats->write));
	return json;
}

static void print_stats(const struct ipc_stats *stats)
{
	uint64_t since_ms = stats->count[PAXOS_STATS_A_SINCE_MS];

	printf("%sgroup %s%s  node %u  counted for %" PRIu64 ".%03u s\n", color_on(COLOR_HEAD),
	       stats->group, color_off(COLOR_HEAD), stats->node, since_ms / 1000,
	       (unsigned int)(since_ms % 1000));
	for (size_t i = 0; i < FIGURES; i++) {
		printf("%-10s", figures[i].name);
		for (size_t k = 0; k < FIGURE_MAX && figures[i].figure[k].name; k++)
			printf("  %s %" PRIu64, figures[i].figure[k].name,
			       stats->count[figures[i].figure[k].which]);
		putchar('\n');
	}
	if (settings.brief)
		return;
	histogram_print("commit", &stats->commit);
	histogram_print("journal write", &stats->write);
}

static void print_all(const struct ipc_stats *stats, unsigned int count, bool named)
{
	json_t *array;

	if (!settings.json) {
		for (unsigned int i = 0; i < count; i++) {
			if (i && !settings.brief)
				putchar('\n');
			print_stats(&stats[i]);
		}
		return;
	}
	if (named) {
		print_json(stats_json(stats));
		return;
	}
	array = json_array();
	for (unsigned int i = 0; i < count; i++)
		json_array_append_new(array, stats_json(&stats[i]));
	print_json(array);
}

/* The status of each; of all groups, those that went away meanwhile are left out. */
static int observe(struct ipc *ipc, const struct ipc_stats *stats, unsigned int *count, bool named,
		   struct observed *groups)
{
	unsigned int found = 0;

	for (unsigned int i = 0; i < *count; i++) {
		int error = ipc_status(ipc, stats[i].group, &groups[found].status);

		if (error && (named || ipc_exit_status(error) != EXIT_MISSING))
			return error;
		groups[found].stats = stats[i];
		groups[found].attached = !error && groups[found].status.locks &&
					 !lock_table_peek(stats[i].group, &groups[found].locks);
		groups[found].queue.head.count = 0;
		if (groups[found].attached)
			services_read(stats[i].group, &groups[found].queue);
		if (!error)
			verdict_of(&groups[found].status, &groups[found].verdict);
		found += !error;
	}
	*count = found;
	return 0;
}

static int print_prometheus(struct ipc *ipc, const struct ipc_stats *stats, unsigned int count,
			    bool named)
{
	struct observed *groups = must(calloc(count ? count : 1, sizeof(*groups)));
	int error = observe(ipc, stats, &count, named, groups);

	if (!error)
		prometheus_print(groups, count);
	free(groups);
	return error ? ipc_fail(ipc, error) : EXIT_DONE;
}

/* Each group's own figures; the list is made anew, so that each is read and reset at once. */
static int reset_each(struct ipc *ipc, struct ipc_stats *stats, unsigned int *count)
{
	unsigned int kept = 0;
	int error;

	for (unsigned int i = 0; i < *count; i++) {
		error = ipc_stats(ipc, stats[i].group, true, &stats[kept]);
		if (!error)
			kept++;
		else if (ipc_exit_status(error) != EXIT_MISSING)
			return error;
	}
	*count = kept;
	return 0;
}

static int read_stats(struct ipc *ipc, const char *group, bool reset, struct ipc_stats **stats,
		      unsigned int *count)
{
	int error;

	if (group) {
		*count = 1;
		*stats = must(calloc(1, sizeof(**stats)));
		return ipc_stats(ipc, group, reset, *stats);
	}
	error = ipc_stats_list(ipc, stats, count);
	return error || !reset ? error : reset_each(ipc, *stats, count);
}

/* Observes all groups; none after a failure.  Returns an exit status. */
static int observe_host(struct observed **groups, unsigned int *count)
{
	struct ipc_stats *stats = NULL;
	int error, code = EXIT_DONE;
	/* A request would load the module, even while an administrator is replacing it. */
	struct ipc *ipc = ipc_module_loaded() ? ipc_get(&code) : NULL;

	if (!ipc)
		return code;
	error = ipc_stats_list(ipc, &stats, count);
	if (!error) {
		*groups = must(calloc(*count ?: 1, sizeof(**groups)));
		error = observe(ipc, stats, count, false, *groups);
	}
	free(stats);
	if (!error)
		return EXIT_DONE;
	*count = 0;
	return ipc_fail(ipc, error);
}

/* Prints the metrics into @fd instead of standard output.  Returns 0 or -errno. */
static int print_into(int fd, const struct observed *groups, unsigned int count)
{
	int error = 0, saved = dup(STDOUT_FILENO);

	if (saved < 0)
		return -errno;
	fflush(stdout);
	dup2(fd, STDOUT_FILENO);
	prometheus_print(groups, count);
	prometheus_print_host(groups, count, CONF_FOLDER);
	if (fflush(stdout) || ferror(stdout))
		error = errno ? -errno : -EIO;
	__fpurge(stdout);
	clearerr(stdout);
	dup2(saved, STDOUT_FILENO);
	close(saved);
	return error;
}

/* Returns 0 or -errno.  The collector ignores the temporary file, because of its suffix. */
static int replace_file(const char *path, const struct observed *groups, unsigned int count)
{
	char temporary[PATH_MAX];
	int fd, error;

	if ((size_t)snprintf(temporary, sizeof(temporary), "%s.XXXXXX", path) >= sizeof(temporary))
		return -ENAMETOOLONG;
	fd = mkstemp(temporary);
	if (fd < 0)
		return -errno;
	error = fchmod(fd, 0644) ? -errno : print_into(fd, groups, count);
	if (close(fd) && !error)
		error = -errno;
	if (!error && rename(temporary, path))
		error = -errno;
	if (error)
		unlink(temporary);
	return error;
}

/* Whatever fails, the previous metrics must not remain: they may say that all is well. */
static int write_textfile(const struct args *args, const char *path)
{
	const char *suffix = strrchr(path, '.');
	struct observed *groups = NULL;
	unsigned int count = 0;
	int error, code;

	if (args->count || args->options > 1)
		return args_fail(args,
				 "--textfile cannot be combined with a group or another option");
	if (!suffix || strcmp(suffix, ".prom"))
		return args_fail(args, "--textfile expects a name that ends in .prom, not '%s'",
				 path);
	code = observe_host(&groups, &count);
	error = replace_file(path, groups, count);
	free(groups);
	if (!error)
		return code;
	unlink(path);
	return fail(error == -ENOENT ? EXIT_MISSING : EXIT_REFUSED, "cannot write %s: %s", path,
		    strerror(-error));
}

struct request {
	bool prometheus, reset;
	const char *textfile;
};

#define OPTIONS_OF struct request
static const struct option_row stats_options[] = {
	{ "prometheus", NULL, "print Prometheus metrics, with status gauges", AS_FLAG(prometheus) },
	{ "reset", NULL, "then zero the counters for all readers", AS_FLAG(reset) },
	{ "textfile", "FILE", "replace a .prom file with the metrics of all groups; use it alone",
	  AS_TEXT(textfile) },
	{ 0 },
};

static int stats_run(const struct args *args)
{
	const char *group = args->count ? args->word[0] : NULL;
	struct request request = { 0 };
	int error, code = args_words(args, 0, 1) ?: args_store(args, &request);
	struct ipc_stats *stats = NULL;
	unsigned int count = 0;
	struct ipc *ipc;

	if (!code && request.textfile)
		return write_textfile(args, request.textfile);
	if (!code && request.prometheus && settings.json)
		code = args_fail(args, "--prometheus cannot be combined with --json");
	ipc = code ? NULL : ipc_get(&code);
	if (!ipc)
		return code;
	error = read_stats(ipc, group, request.reset, &stats, &count);
	if (error)
		code = ipc_fail(ipc, error);
	else if (request.prometheus)
		code = print_prometheus(ipc, stats, count, group);
	else
		print_all(stats, count, group);
	free(stats);
	return code;
}

COMMAND(stats, "stats", stats_run, CATEGORY_MONITOR, "[GROUP]",
	"show counters and latency histograms", .example = "kv --prometheus",
	.options = stats_options);
