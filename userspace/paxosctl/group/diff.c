// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl config diff: shows how a configuration file differs from the running group,
 * and therefore what a reload or the next restart would change.
 */
#include <stdio.h>

#include "../cli/output.h"
#include "../commands.h"
#include "../config/candidate.h"
#include "drift.h"
#include "groups.h"
#include "up.h"

static json_t *drift_json(const struct drift *drift)
{
	json_t *list = json_array();

	for (unsigned int i = 0; i < drift->count; i++) {
		const struct difference *at = &drift->difference[i];
		json_t *json = json_pack("{s:s,s:o,s:o,s:o,s:s?}", "setting", at->name,
					 "line", at->line ? json_integer(at->line) : json_null(),
					 "configured", json_text(at->file),
					 "running", json_text(at->running),
					 "obstacle", at->obstacle[0] ? at->obstacle : NULL);

		json_array_append_new(list, json);
	}
	return json_pack("{s:s,s:o,s:o}", "group", drift->conf->group,
			 "file", json_text(drift->conf->path), "differences", list);
}

/* The kernel may still have the address of a former member, which the file rightly omits. */
static void omit_former_members(struct drift *drift)
{
	unsigned int kept = 0;

	for (unsigned int i = 0; i < drift->count; i++) {
		const struct difference *at = &drift->difference[i];

		if (at->kind != DIFFERENCE_PEER || at->member || at->after.family)
			drift->difference[kept++] = *at;
	}
	drift->count = kept;
}

static int print_drift(struct drift *drift)
{
	char text[DRIFT_TEXT_MAX];

	omit_former_members(drift);
	candidate_check_records(drift->ipc, &drift->status);
	if (settings.json)
		print_json(drift_json(drift));
	else if (!drift->count && !settings.brief)
		output_line("group %s: matches %s", drift->conf->group, drift->conf->path);
	for (unsigned int i = 0; !settings.json && i < drift->count; i++)
		output_line("%s", settings.brief ? drift->difference[i].name :
			    drift_describe(&drift->difference[i], text));
	return drift->count ? EXIT_UNHEALTHY : EXIT_DONE;
}

static int config_diff_run(const struct args *args)
{
	struct drift drift = { 0 };
	struct up up;
	int code = args_words(args, 1, 1);

	if (code)
		return code;
	code = up_open(&up, args->word[0], true);
	if (!code)
		code = up_prepare(&up);
	if (!code)
		code = drift_find(&drift, up.ipc, &up.conf, args->force);
	if (!code)
		code = print_drift(&drift);
	drift_free(&drift);
	group_wipe_keys(&up.conf.add);
	return code;
}

COMMAND(config_diff, "config diff", config_diff_run, CATEGORY_SETUP, "GROUP|FILE",
	"compare a file with the running group", .example = "kv",
	.notes = "The exit status is 4 if they differ.");
