// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl salvage: a majority of a group is gone for good, and one disk goes on alone, as
 * a new cluster with the log that it has.
 *
 * Only the superblock changes: the rest is a start's (core/membership/members.c).  The new
 * cluster's UUID is drawn, never given: two survivors that are salvaged are two clusters.  Nothing
 * happens without --force, which is for whoever has read what may be lost.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../commands.h"
#include "device.h"
#include "../inspect/inspect.h"
#include "layout.h"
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

	if (!seen->good || (seen->outcome != OUTCOME_OK && seen->outcome != OUTCOME_REPAIR))
		return fail(EXIT_UNHEALTHY, "%s cannot be salvaged: %s", path, seen->reason);
	if (seen->lost)
		return fail(EXIT_UNHEALTHY,
			    "%" PRIu64 " values on %s are corrupt (see paxosctl inspect): use another disk, or create a new cluster from an application snapshot",
			    seen->lost, path);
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

static int warn(const struct inspection *seen)
{
	return fail(EXIT_REFUSED,
		    "salvage only if a majority is permanently lost: %s has slots through %"
		    PRIu64 ", chosen through %" PRIu64
		    "; chosen values missing from it will be lost permanently. Use the disk with the highest chosen slot, and never start the other disks again. To proceed, add --force",
		    seen->image.path, last_slot(seen), seen->delivered);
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

/* @seen is the salvaged disk.  Version 0.1.0 recorded no ancestors. */
static void print(const struct inspection *seen)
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
		print_json(json);
		return;
	}
	if (settings.brief) {
		puts(cluster);
		return;
	}
	printf("%s: node %u is now the only member of the new cluster %s, with slots through %"
	       PRIu64 "\n", seen->image.path, le16toh(super->node), cluster, last);
	inspect_log_print(seen);
	printf("do: in the configuration file, set cluster = %s, remove the other peers, and start the group\n"
	       "do: add other hosts under unused node ids: run paxosctl init --join on each, then member add and member promote\n",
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

int salvage_run(const struct args *args)
{
	struct inspection *seen;
	int code = args_words(args, 1, 1);

	if (code)
		return code;
	seen = must(calloc(1, sizeof(*seen)));
	code = image_open(args->word[0], &seen->image);
	if (!code) {
		code = seen->image.in_use ?
			fail(EXIT_REFUSED, "%s is in use: stop its group first", args->word[0]) :
			inspect_replay(seen, NULL);
		image_close(&seen->image);
	}
	if (!code)
		code = check(seen);
	if (!code && !is_sole_voter(seen))
		code = settings.force ? salvage(seen) : warn(seen);
	if (!code)
		print(seen);
	free(seen->live);
	free(seen);
	return code;
}
