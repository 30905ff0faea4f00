// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl format: makes a block device or a file the disk of one node.
 *
 * The first nodes of a cluster are formatted with the same cluster UUID and the
 * same voters, later ones with --join; each disk gets a UUID of its own, anew each
 * time, so that a node that was formatted again is not taken for the one before.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include <linux/paxos.h>

#include "../commands.h"
#include "backing.h"
#include "device.h"
#include "durability.h"
#include "layout.h"
#include "../cli/output.h"
#include "../cli/text.h"

_Static_assert(LAYOUT_VOTERS_MAX == PAXOS_VOTERS_MAX, "as many voters as the kernel takes");

struct format {
	const char *device;
	bool cluster_new;
	bool dry_run;
	bool overwrite;
	uint64_t size;		/* bound of the ring; 0: none */
	struct layout layout;
};

static bool parse_cluster(struct value *value)
{
	struct format *format = value->base;

	format->cluster_new = !strcmp(value->text, "new");
	if (format->cluster_new)
		uuid_generate_random(value->field);
	return format->cluster_new || !uuid_parse(value->text, value->field) ||
	       value_expects(value, "a UUID or 'new'");
}

bool layout_add_voter(struct layout *layout, uint16_t node)
{
	unsigned int at = layout->voters;

	for (unsigned int i = 0; i < layout->voters; i++)
		if (layout->voter[i] == node)
			return false;
	for (; at && layout->voter[at - 1] > node; at--)
		layout->voter[at] = layout->voter[at - 1];
	layout->voter[at] = node;
	layout->voters++;
	return true;
}

static bool parse_voters(struct value *value)
{
	struct layout *layout = value->field;
	char list[128], *rest = list, *item;
	uint16_t node;

	layout->voters = 0;
	if ((size_t)snprintf(list, sizeof(list), "%s", value->text) >= sizeof(list))
		return value_refuse(value, "takes at most %u nodes", PAXOS_VOTERS_MAX);
	while ((item = strsep(&rest, ","))) {
		if (!parse_node(item, &node))
			return value_expects(value, "node ids like 1,2,3");
		if (layout->voters == PAXOS_VOTERS_MAX)
			return value_refuse(value, "takes at most %u nodes", PAXOS_VOTERS_MAX);
		if (!layout_add_voter(layout, node))
			return value_refuse(value, "names node %u twice", node);
	}
	return true;
}

#define OPTIONS_OF struct format
static const struct option_row format_options[] = {
	{ "cluster", "UUID|new", "'new', or the UUID printed for the first node",
	  AS(parse_cluster, layout.cluster), .required = true },
	{ "node", "ID", "the id of this node", AS_NUMBER(layout.node, 1, PAXOS_NODE_ID_MAX),
	  .required = true },
	{ "voters", "IDS", "the initial voters, such as 1,2,3", AS(parse_voters, layout) },
	{ "join", NULL, "prepare the node to be added to a running group", AS_FLAG(layout.join) },
	{ "size", "BYTES", "the journal's size (default: the device, or 256M for a new file)",
	  AS_SIZE(size, PAXOS_RING_MIN) },
	{ 0 },
};

static int check_join(const struct args *args, const struct format *format)
{
	if (format->layout.voters)
		return args_fail(args, "--join cannot be combined with --voters");
	if (format->cluster_new)
		return args_fail(args, "--join requires --cluster with the running group's UUID");
	return EXIT_DONE;
}

static int check_complete(const struct args *args, const struct format *format)
{
	const struct layout *layout = &format->layout;

	if (layout->join)
		return check_join(args, format);
	if (!layout->voters)
		return args_fail(args, "either --voters or --join is required");
	for (unsigned int i = 0; i < layout->voters; i++)
		if (layout->voter[i] == layout->node)
			return EXIT_DONE;
	return args_fail(args, "node %u is not among the voters", layout->node);
}

static int size_ring(struct format *format)
{
	struct layout *layout = &format->layout;

	layout->ring_size = layout_ring_size(layout->device_size);
	if (!layout->ring_size)
		return fail(EXIT_REFUSED,
			    "%s is too small: %" PRIu64 " bytes, at least %u are needed",
			    format->device, layout->device_size, PAXOS_DEVICE_MIN);
	if (format->size > layout->ring_size)
		return fail(EXIT_REFUSED, "%s has space for a journal of %" PRIu64 " bytes at most",
			    format->device, layout->ring_size);
	if (format->size)
		layout->ring_size = format->size & ~(uint64_t)(PAXOS_BLOCK_SIZE - 1);
	return EXIT_DONE;
}

static int write_layout(const struct format *format, int fd)
{
	struct progress progress;
	int error;

	/* Best effort: without it the page cache is filled for nothing. */
	device_try_direct_io(fd);
	progress_start(&progress, "formatting", format->layout.ring_size);
	error = layout_write(fd, &format->layout, &progress);
	progress_end(&progress);
	if (error)
		return fail(EXIT_REFUSED, "cannot write %s: %s; the device is left unformatted",
			    format->device, strerror(-error));
	return EXIT_DONE;
}

static void print_done(const struct format *format)
{
	const struct layout *layout = &format->layout;
	char cluster[UUID_TEXT_MAX], disk[UUID_TEXT_MAX];
	json_t *voters;

	text_uuid(layout->cluster, cluster);
	if (!settings.json) {
		puts(cluster);
		return;
	}
	voters = json_array();
	for (unsigned int i = 0; i < layout->voters; i++)
		json_array_append_new(voters, json_integer(layout->voter[i]));
	print_json(json_pack("{s:o,s:s,s:s,s:i,s:b,s:o,s:I}", "device", json_text(format->device),
			     "cluster", cluster, "disk", text_uuid(layout->disk, disk),
			     "node", layout->node, "join", layout->join, "voters", voters,
			     "ring_bytes", (json_int_t)layout->ring_size));
}

static int format_block_device(struct format *format)
{
	int fd, code = device_open(format->device, &fd, &format->layout.device_size);

	if (code)
		return code;
	code = device_check_unzoned(format->device, fd) ?: size_ring(format);
	if (!code && !format->overwrite)
		code = device_check_aligned(format->device, fd);
	if (!code && !format->overwrite)
		code = device_check_empty(format->device, fd, format->layout.device_size);
	else if (!code && !format->dry_run)
		code = device_wipe_signatures(format->device, fd);
	if (!code && !format->dry_run)
		code = write_layout(format, fd);
	if (close(fd) && !code)
		code = fail(EXIT_REFUSED, "cannot write %s: %s", format->device, strerror(errno));
	return code;
}

static int check_file_empty(const struct backing *file)
{
	int code = EXIT_DONE;

	if (file->size >= PAXOS_DEVICE_MIN)
		code = device_check_empty(file->path, file->fd, file->size);
	return code ?: backing_check_blank(file);
}

static int format_file(struct format *format)
{
	struct backing file;
	int code = backing_begin(&file, format->device);

	if (code)
		return code;
	if (!format->overwrite)
		code = check_file_empty(&file);
	if (!code)
		code = backing_allocate(&file, format->size);
	format->layout.device_size = file.size;
	if (!code)
		code = size_ring(format);
	if (format->dry_run) {
		/* As after a failure, this undoes the allocation. */
		backing_finish(&file, EXIT_REFUSED);
		return code;
	}
	if (!code && format->overwrite)
		code = device_wipe_signatures(file.path, file.fd);
	if (!code)
		code = write_layout(format, file.fd);
	if (!code)
		durability_warn(file.path, file.fd, NULL);
	return backing_finish(&file, code);
}

/* An exit status; what was done is not printed. */
static int format_device(struct format *format)
{
	uuid_generate_random(format->layout.disk);
	if (backing_is_file(format->device) || (access(format->device, F_OK) && errno == ENOENT))
		return format_file(format);
	return format_block_device(format);
}

int format_check(const char *device, uint64_t size, bool overwrite)
{
	struct format format = {
		.device = device, .overwrite = overwrite, .size = size, .dry_run = true,
	};

	return format_device(&format);
}

int format_disk(const char *device, const struct layout *layout, uint64_t size, bool overwrite)
{
	struct format format = {
		.device = device, .overwrite = overwrite, .size = size, .layout = *layout,
	};

	return format_device(&format);
}

const char *layout_mismatch(const struct layout *layout, const struct device_label *disk)
{
	if (disk->node != layout->node)
		return "with a different node id";
	if (disk->join != layout->join)
		return disk->join ? "with --join" : "without --join";
	if (disk->voters != layout->voters ||
	    memcmp(disk->voter, layout->voter, disk->voters * sizeof(*disk->voter)))
		return "with a different list of initial voters";
	return NULL;
}

/* If the device is already formatted as requested, completes the layout from it. */
static bool adopt_existing(struct format *format)
{
	struct layout *layout = &format->layout;
	struct device_label disk = { 0 };

	if (!device_label(format->device, &disk) || layout_mismatch(layout, &disk) ||
	    memcmp(disk.cluster, layout->cluster, sizeof(disk.cluster)) ||
	    (format->size && format->size / PAXOS_BLOCK_SIZE != disk.ring_size / PAXOS_BLOCK_SIZE))
		return false;
	memcpy(layout->disk, disk.disk, sizeof(layout->disk));
	layout->ring_size = disk.ring_size;
	return true;
}

static int format_run(const struct args *args)
{
	struct format format = { .overwrite = args->force };
	int code = args_words(args, 1, 1) ?: args_store(args, &format);

	if (!code)
		code = check_complete(args, &format);
	if (code)
		return code;
	format.device = args->word[0];
	if (settings.idempotent && adopt_existing(&format))
		code = device_check_not_reused(format.device);
	else
		code = format_device(&format);
	if (!code)
		print_done(&format);
	return code;
}

COMMAND(format, "format", format_run, CATEGORY_MANUAL, "DEVICE (--voters IDS | --join)",
	"format a disk for one node and print the cluster UUID",
	.example = "/dev/vdb --cluster new --node 1 --voters 1,2,3", .options = format_options,
	.notes = "Use --cluster new only for the first node. A replacement disk needs --join and "
		 "an id that the group has never used.",
	.changes = true, .force = "overwrite existing data");
