// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl salvage: one node continues alone, as a new cluster, after its group is lost.
 *
 * An intact disk is salvaged in place.  Only its superblock changes, and startup does the rest
 * (core/membership/members.c).  With --to, the disks may be damaged: survey.c reads them, merge.c
 * combines them, and rebuild.c writes a new disk.
 *
 * The new cluster UUID is always random, so two salvaged survivors are two clusters.  Nothing is
 * written without --force.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../commands.h"
#include "../config/conf.h"
#include "../disk/device.h"
#include "../inspect/inspect.h"
#include "../disk/layout.h"
#include "../disk/holder.h"
#include "rebuild.h"
#include "salvage.h"
#include "../cli/text.h"

/* What of the log is on the disk, be it chosen or not. */
static uint64_t last_slot(const struct inspection *seen)
{
	return seen->slot_last > seen->delivered ? seen->slot_last : seen->delivered;
}

static bool is_sole_voter(const struct inspection *seen)
{
	return seen->voters == 1 && seen->is_voter;
}

/* Is it a disk to go on with, and is there need to? */
static int check(const struct inspection *seen)
{
	const char *path = seen->image.path;
	char cluster[UUID_TEXT_MAX];

	if (!seen->readable)
		return fail(EXIT_UNHEALTHY, "%s cannot be salvaged: %s", path, seen->reason);
	if (seen->outcome != OUTCOME_OK)
		return fail(EXIT_UNHEALTHY,
			    "%s cannot be salvaged in place: %s; to rebuild its log on a blank device or a new file, add --to BLANK, and --from DISK for each other member's disk",
			    path, seen->lost ? "it has corrupt values" : seen->reason);
	if (seen->state == PAXOS_STATE_UNCONFIRMED)
		return fail(EXIT_REFUSED, "%s never completed bootstrap and has no log: reformat it",
			    path);
	if (seen->state == PAXOS_STATE_JOINING || seen->state == PAXOS_STATE_REMOVED)
		return fail(EXIT_REFUSED, "%s is not a member's disk: the node was still joining, or was removed",
			    path);
	/* That of a salvage that was cut off, maybe, which told nobody. */
	if (is_sole_voter(seen) && !(settings.idempotent && seen->super->alone))
		return fail(EXIT_REFUSED,
			    "%s does not need salvage: it is the only voter of its cluster, %s; set that cluster in the configuration file and start the group",
			    path, text_uuid(seen->super->cluster, cluster));
	return EXIT_DONE;
}

/* The log contains the checkpoints of a kernel state machine, so it needs no snapshot. */
static bool has_machine(const struct inspection *seen)
{
	for (unsigned int i = 0; i < PAXOS_DISK_CLAIMS; i++)
		if (paxos_is_machine(seen->super->claim[i].name))
			return true;
	return le64toh(seen->super->applications) >> PAXOS_MACHINE_INDEX & 1;
}

static int warn(const struct inspection *seen)
{
	return fail(EXIT_REFUSED,
		    "salvage only if a majority is permanently lost: %s has slots through %"
		    PRIu64 ", chosen through %" PRIu64
		    "; chosen values missing from it will be lost permanently. Use the disk with the highest chosen slot, and never start the other disks again. %sTo proceed, add --force",
		    seen->image.path, last_slot(seen), seen->delivered,
		    !seen->trim || has_machine(seen) ? "" :
		    "This disk is trimmed, so keep the application's snapshots on all hosts, and prefer a host that has one. ");
}

/* The copies that do not say what the one that counts says. */
static unsigned int stale(const struct inspection *seen)
{
	unsigned int mask = 0;

	for (unsigned int i = 0; i < PAXOS_SUPER_COPIES; i++)
		if (seen->status[i] != COPY_COUNTS && seen->status[i] != COPY_SAME)
			mask |= 1u << i;
	return mask;
}

static void missing_json(json_t *json, const struct merge *merge)
{
	json_t *ranges = json_array();

	for (size_t i = 0; i < merge->ranges; i++)
		json_array_append_new(ranges,
				      json_pack("{s:I,s:I}",
						"first", (json_int_t)merge->missing[i].first,
						"last", (json_int_t)merge->missing[i].last));
	json_object_set_new(json, "identical", json_integer(merge->identical));
	json_object_set_new(json, "missing", ranges);
	json_object_set_new(json, "unconfirmed", json_integer(merge->unconfirmed));
	json_object_set_new(json, "end_missing", json_boolean(merge->end_missing));
	json_object_set_new(json, "table_missing", json_boolean(merge->table_missing));
}

/* With --brief, a script captures the standard output, but its user must still see the losses. */
static void missing_print(const struct merge *merge)
{
	uint64_t first = merge->ranges ? merge->missing[0].first : UINT64_MAX;
	FILE *to = settings.brief ? stderr : stdout;

	first = port_max(merge->table_missing ? 0 : first, merge->trim + 1);
	if (merge->table_missing)
		fprintf(to, "missing: the table at slot %" PRIu64 ", so earlier proposals may be delivered again\n",
			merge->trim);
	for (size_t i = 0; i < merge->ranges; i++) {
		const struct slot_range *range = &merge->missing[i];

		if (range->first == range->last)
			fprintf(to, "missing: slot %" PRIu64 "\n", range->first);
		else
			fprintf(to, "missing: slots %" PRIu64 " to %" PRIu64 "\n", range->first,
				range->last);
	}
	if (merge->end_missing)
		fprintf(to, "missing: any slots after %" PRIu64 "\n", merge->last);
	if (merge->unconfirmed)
		fprintf(to, "note: --latest recovers %" PRIu64 " of the missing slots; use it only if no disk is a backup or an earlier image\n",
			merge->unconfirmed);
	for (unsigned int i = 0; i < merge->disks; i++)
		if (merge->outdated >> i & 1)
			output_line_to(to, "note: %s lacks votes and may be an earlier image; if so, use the member's disk or a new image",
				       merge->disk[i].seen->image.path);
	for (unsigned int i = 1; i < merge->disks; i++)
		if (merge->disk[i].trim >= first)
			output_line_to(to, "note: %s is trimmed through slot %" PRIu64 "; salvaging it instead needs only the later slots%s",
				       merge->disk[i].seen->image.path, merge->disk[i].trim,
				       has_machine(merge->disk->seen) ? "" :
				       ", and its application's snapshot");
	if (merge->ranges && has_machine(merge->disk->seen))
		fputs("note: a missing slot can cost a kernel state machine later updates too, or its only checkpoint; keep the old disks\n",
		      to);
	if (!merge->disk->seen->good)
		output_line_to(to, "note: %s: %s, so its claims may be out of date",
			       merge->disk->seen->image.path, merge->disk->seen->reason);
}

/* A trimmed disk without a claim, such as a tie-breaker's, may be on a host with no snapshot. */
static bool may_lack_snapshot(const struct inspection *seen)
{
	for (unsigned int i = 0; i < PAXOS_DISK_CLAIMS; i++)
		if (seen->super->claim[i].name[0])
			return false;
	return seen->trim;
}

void salvage_advise_snapshots(const struct inspection *seen)
{
	if (may_lack_snapshot(seen))
		printf("do: keep the snapshots of all hosts, because this log is trimmed through slot %"
		       PRIu64 "; if this host has no snapshot, copy the newest one from a server before you start the application\n",
		       seen->trim);
}

/*
 * @seen is the salvaged disk, and @merge is NULL if it was salvaged in place.  Version 0.1.0
 * recorded no ancestors.
 */
static void print(const struct inspection *seen, const struct merge *merge)
{
	const struct paxos_super *super = seen->super;
	const uint8_t *previous = uuid_is_null(super->ancestor[0].cluster) ? super->ring_cluster :
				  super->ancestor[0].cluster;
	char cluster[UUID_TEXT_MAX], before[UUID_TEXT_MAX];
	uint64_t last = last_slot(seen);

	text_uuid(super->cluster, cluster);
	if (settings.json) {
		json_t *json = json_pack("{s:o,s:i,s:s,s:s,s:I,s:I}",
					 "device", json_text(seen->image.path),
					 "node", le16toh(super->node), "cluster", cluster,
					 "before", text_uuid(previous, before),
					 "chosen", (json_int_t)seen->delivered,
					 "last", (json_int_t)last);

		inspect_log_json(json, seen);
		if (merge)
			missing_json(json, merge);
		print_json(json);
		return;
	}
	if (settings.brief) {
		puts(cluster);
		if (merge)
			missing_print(merge);
		return;
	}
	output_line("%s: node %u is now the only member of the new cluster %s, with slots through %"
		    PRIu64, seen->image.path, le16toh(super->node), cluster, last);
	inspect_log_print(seen);
	if (merge) {
		const char *quote = conf_quote_for(seen->image.path) ?: "";

		missing_print(merge);
		output_line("do: in the configuration file, set device = %s%s%s", quote,
			    seen->image.path, quote);
	}
	if (has_machine(seen))
		puts("do: keep kernel = machine, and wherever status reports a state from another log, export that state if you can, and then reload its module");
	else
		salvage_advise_snapshots(seen);
	printf("do: in the configuration file, set cluster = %s, remove the other peers, and start the group\n"
	       "do: run paxosctl join on each other host; without a key, use init --join with an unused node id, then member add and member promote\n",
	       cluster);
}

/* Reads the disk again to find the new log identity, as the module will. */
static int read_back(struct inspection *seen)
{
	int code = image_open(seen->image.path, &seen->image) ?: inspect_replay(seen, NULL);

	image_close(&seen->image);
	if (!code && !seen->good)
		code = fail(EXIT_UNHEALTHY, "%s cannot be read back: %s", seen->image.path,
			    seen->reason);
	return code;
}

static int salvage(struct inspection *seen)
{
	const char *path = seen->image.path;
	struct paxos_super super = *seen->super;
	uint8_t cluster[16];
	uint64_t size;
	int fd, error, code;

	uuid_generate_random(cluster);
	paxos_super_salvage(&super, cluster, seen->delivered, last_slot(seen));
	code = device_open(path, &fd, &size);
	if (code)
		return code;
	error = super_replace(fd, seen->super, stale(seen), &super, seen->image.size);
	if (close(fd) && !error)
		error = -errno;
	if (error)
		return fail(EXIT_REFUSED, "cannot write %s: %s", path, strerror(-error));
	return read_back(seen);
}

static void report(const struct inspection *seen, const struct merge *merge,
		   const struct salvage_request *request)
{
	if (!request->result) {
		print(seen, merge);
		return;
	}
	if (merge)
		missing_json(request->result, merge);
	if (merge && !settings.json)
		missing_print(merge);
}

static int salvage_in_place(struct inspection *seen, const struct salvage_request *request)
{
	const char *path = request->source[0];
	int code = image_open(path, &seen->image);

	if (!code) {
		code = seen->image.in_use && !request->preview ?
			holder_fail(path, ": stop its group first") :
			inspect_replay(seen, NULL);
		image_close(&seen->image);
	}
	if (!code)
		code = check(seen);
	if (!code && !is_sole_voter(seen))
		code = !request->force ? warn(seen) : request->preview ? EXIT_DONE : salvage(seen);
	if (!code)
		report(seen, NULL, request);
	return code;
}

static void print_plan(const struct merge *merge)
{
	json_t *json;

	if (settings.json) {
		json = json_pack("{s:I}", "last", (json_int_t)merge->last);
		missing_json(json, merge);
		print_json(json);
	} else {
		if (!settings.brief)
			printf("the merged log has slots through %" PRIu64 ", and is identical to the old log through %"
			       PRIu64 "\n", merge->last, merge->identical);
		missing_print(merge);
	}
	fflush(stdout);
}

/* Refuses, after showing what the merge would produce, unless the options accept all of that. */
static int check_plan(const struct merge *merge, const struct salvage_request *request)
{
	bool incomplete = merge->ranges || merge->end_missing || merge->table_missing;

	if (!merge->last)
		return fail(EXIT_REFUSED, "no slot is readable, so there is no log to salvage");
	if (request->force && (request->skip_missing || !incomplete))
		return EXIT_DONE;
	print_plan(merge);
	if (merge->unconfirmed && !request->skip_missing)
		return fail(EXIT_UNHEALTHY,
			    "part of the log is missing: if no disk is a backup or an image from before its node last ran, add --latest; then add --from DISK for every other member's disk; only if neither helps, add --skip-missing --force to continue without that part");
	if (incomplete && !request->skip_missing)
		return fail(EXIT_UNHEALTHY,
			    "part of the log is missing: add --from DISK for every other member's disk; only if there is none, add --skip-missing --force to continue without that part");
	return fail(EXIT_REFUSED,
		    "salvage only if the group cannot recover: values that only other disks hold will be lost, and the old disks must never be started again. To write %s, add --force",
		    request->target);
}

static int write_target(struct inspection *seen, struct merge *merge,
			const struct salvage_request *request)
{
	int code;

	seen->image.path = request->target;
	code = rebuild_disk(merge, request->target, false) ?: read_back(seen);
	if (!code && (seen->outcome != OUTCOME_OK || seen->delivered != merge->last))
		code = fail(EXIT_UNHEALTHY, "%s does not hold the log that was written: do not use it",
			    request->target);
	if (!code)
		report(seen, merge, request);
	return code;
}

static int salvage_to_target(struct inspection *seen, const struct salvage_request *request)
{
	struct merge merge = {
		.disk = must(calloc(request->sources, sizeof(*merge.disk))),
		.latest = request->latest,
	};
	int code = EXIT_DONE;

	while (!code && merge.disks < request->sources) {
		struct survey *disk = &merge.disk[merge.disks];
		const char *path = request->source[merge.disks++];

		code = request->preview ? survey_peek(disk, path) : survey_open(disk, path);
	}
	code = code ?: merge_check_disks(&merge) ?: merge_run(&merge, NULL) ?:
	       check_plan(&merge, request);
	if (!code)
		code = request->preview ? rebuild_disk(&merge, request->target, true) :
					  write_target(seen, &merge, request);
	while (merge.disks)
		survey_close(&merge.disk[--merge.disks]);
	free(merge.missing);
	free(merge.disk);
	return code;
}

static bool add_source(struct value *value)
{
	struct salvage_request *request = value->base;

	request->source[request->sources++] = value->text;
	return true;
}

#define OPTIONS_OF struct salvage_request
const struct option_row salvage_options[] = {
	{ "to", "BLANK", "write the result to a blank device or a new file", AS_TEXT(target) },
	{ "from", "DISK", "also read this member's disk; may be repeated", .parse = add_source },
	{ "latest", NULL, "state that no disk is a backup or an older image", AS_FLAG(latest) },
	{ "skip-missing", NULL, "replace unrecoverable slots with no-ops", AS_FLAG(skip_missing) },
	{ 0 },
};

static int check_request(const struct args *args, const struct salvage_request *request)
{
	if (!request->target && args->options)
		return args_fail(args, "--from, --latest and --skip-missing require --to");
	if (!request->target)
		return EXIT_DONE;
	for (unsigned int i = 0; i < request->sources; i++) {
		if (device_same(request->source[i], request->target))
			return args_fail(args, "--to names %s, which is being read: use a blank device or a new file",
					 request->source[i]);
		for (unsigned int k = 0; k < i; k++)
			if (device_same(request->source[i], request->source[k]))
				return args_fail(args, "%s is given twice", request->source[i]);
	}
	return EXIT_DONE;
}

int salvage_disks(const struct args *args, struct salvage_request request)
{
	struct inspection *seen;
	int code = check_request(args, &request);

	if (code)
		return code;
	seen = must(calloc(1, sizeof(*seen)));
	code = request.target ? salvage_to_target(seen, &request) :
				salvage_in_place(seen, &request);
	free(seen->live);
	free(seen);
	return code;
}

static int salvage_run(const struct args *args)
{
	struct salvage_request request = { .source[0] = args->count ? args->word[0] : NULL,
					   .sources = 1, .force = args->force };
	char device[PAXOS_DEVICE_PATH_MAX + 1];

	return args_words(args, 1, 1) ?: args_store(args, &request) ?:
	       inspect_find_device(&request.source[0], device) ?: salvage_disks(args, request);
}

COMMAND(salvage, "salvage", salvage_run, CATEGORY_STEPS, "DEVICE|GROUP",
	"start a new cluster from a disk after a majority is lost",
	.example = "/dev/vdb --from node2.img --to /dev/vdc", .options = salvage_options,
	.changes = true,
	.notes = "This is a last resort: values that the disks lack are lost permanently. Use the "
		 "disk with the highest chosen slot, and never start the other disks again. "
		 "Without --to, DEVICE itself is changed; --from, --latest and --skip-missing "
		 "need --to.",
	.force = "write the result instead of only reporting it");
