// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl retire: removes a group's node, unit, journal, key and file from this host.
 *
 * The file names everything else, so it goes last, and a repetition finds what is left.  The
 * marker that the node has run stays: the old key yields the old cluster UUID, and create must not
 * begin a second log under it.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../application/application.h"
#include "../commands.h"
#include "../disk/backing.h"
#include "../disk/dormant.h"
#include "../disk/layout.h"
#include "../disk/signature.h"
#include "../config/keyfile.h"
#include "../group/keys.h"
#include "../config/marker.h"
#include "../group/restart.h"
#include "../inspect/inspect.h"
#include "../config/edit.h"
#include "../cli/file.h"
#include "node.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "../group/groups.h"
#include "roster.h"

#define KEYS 2		/* key_file and next_key_file */

struct retirement {
	struct ipc *ipc;
	struct conf conf;
	bool running;
	struct ipc_status status;	/* if it is running */
	struct device_label own;	/* this host's node, as far as it is known */
	struct roster roster;
	/* Why these must stay, to follow "which"; NULL: they go. */
	const char *keep_device, *keep_key[KEYS];
	json_t *kept;			/* their paths */
};

/* ---- what belongs to the group ---- */

static bool is_cluster(const struct conf *conf, const uint8_t cluster[16])
{
	return conf->line[SETTING(cluster)] &&
	       !memcmp(conf->add.cluster, cluster, sizeof(conf->add.cluster));
}

static bool may_describe(const struct conf *conf, const uint8_t cluster[16], uint16_t node)
{
	return (!conf->line[SETTING(cluster)] || is_cluster(conf, cluster)) &&
	       (!conf->add.node || conf->add.node == node);
}

static const char *judge_device(const struct conf *conf, struct device_label *disk)
{
	int fd = open(conf->device, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	char found[SIGNATURE_TEXT_MAX];
	struct paxos_super super;
	const char *why = NULL;

	if (fd < 0)
		return errno == ENOENT ? "does not exist" : "cannot be opened";
	if (!device_label(conf->device, disk))
		why = "holds no readable journal";
	else if (!may_describe(conf, disk->cluster, disk->node))
		why = "holds another node";
	else if (signature_find_foreign(fd, found) || found[0])
		why = "may hold other data now";
	else if (super_read(fd, lseek(fd, 0, SEEK_END), &super) && dormant_kind(&super))
		why = "holds a backup, or one side of a moved journal";
	close(fd);
	return why;
}

static int identify(struct retirement *job)
{
	const struct ipc_status *status = &job->status;
	struct conf *conf = &job->conf;
	int code = node_look(conf, &job->status, &job->running);

	if (code)
		return code;
	if (job->running && !may_describe(conf, status->cluster, status->node))
		return conf_fail(conf, EXIT_REFUSED, 0,
				 "it does not describe the running node: see paxosctl config diff");
	conf_identify(conf);
	job->keep_device = judge_device(conf, &job->own);
	if (job->keep_device) {
		job->own.node = job->running ? status->node : conf->add.node ?: conf->node;
		memcpy(job->own.cluster, job->running ? status->cluster : conf->add.cluster,
		       sizeof(job->own.cluster));
	}
	return EXIT_DONE;
}

/* The parser stops at an error, and a later line may name the key. */
static bool mentions(const char *path, const char *key)
{
	FILE *file = backing_is_file(path) ? fopen(path, "re") : NULL;
	char line[2 * PATH_MAX];
	bool found = false;

	if (!file)
		return false;
	while (!found && fgets(line, sizeof(line), file))
		found = strstr(line, key);
	fclose(file);
	return found;
}

static void spare_for_file(struct retirement *job, const char *path)
{
	struct conf *other = must(malloc(sizeof(*other)));
	bool valid = conf_peek(path, other);
	const struct conf *conf = &job->conf;

	for (int i = 0; i < KEYS; i++)
		if (device_same(conf->key_file[i], other->key_file[0]) ||
		    device_same(conf->key_file[i], other->key_file[1]) ||
		    (!valid && mentions(path, conf->key_file[i])))
			job->keep_key[i] = "another group's file names";
	/* Disks can change names, and a file without a cluster would accept any journal. */
	if (!job->running && !job->keep_device &&
	    may_describe(other, job->own.cluster, job->own.node) &&
	    (device_same(conf->device, other->device) ||
	     (!conf->line[SETTING(cluster)] && is_cluster(other, job->own.cluster))))
		job->keep_device = "another group's file describes";
	free(other);
}

static void spare_for_files(struct retirement *job, const char *directory, const char *suffix)
{
	char pattern[2 * PATH_MAX];
	glob_t files = { 0 };

	snprintf(pattern, sizeof(pattern), "%s/*.%s", directory, suffix);
	glob(pattern, 0, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++)
		if (!device_same(files.gl_pathv[i], job->conf.path))
			spare_for_file(job, files.gl_pathv[i]);
	globfree(&files);
}

/* A group from "group add" has no file, so only its key's id shows what it uses. */
static int spare_for_nodes(struct retirement *job, int index, const uint8_t key[PAXOS_KEY_SIZE])
{
	struct ipc_status *list;
	char path[PATH_MAX];
	unsigned int count;
	int error = ipc_status_list(job->ipc, &list, &count);

	if (error)
		return ipc_fail(job->ipc, error);
	for (const struct ipc_status *at = list; at < list + count; at++)
		if (strcmp(at->group, job->conf.group) && !restart_find_file(at, path) &&
		    keys_accept(&at->keys, key_id(key, at->cluster)))
			job->keep_key[index] = "another running group uses";
	free(list);
	return EXIT_DONE;
}

static bool is_removable(const char *path)
{
	char *copy = must(strdup(path));
	bool writable = !access(dirname(copy), W_OK);

	free(copy);
	return writable;
}

/* Also asks the members with the key.  Reading it proves that the file holds nothing else. */
static int examine_key(struct retirement *job, int index)
{
	const char *path = job->conf.key_file[index];
	uint8_t key[PAXOS_KEY_SIZE];
	int code;

	if (!backing_is_file(path))
		return EXIT_DONE;
	if (!is_removable(path))
		job->keep_key[index] = "is in a read-only directory";
	code = keyfile_read(path, key) ?: spare_for_nodes(job, index, key);
	if (!code && job->roster.seeds && !roster_says(&job->roster, PAXOS_JOIN_ABLE)) {
		roster_set_key(&job->roster, key);
		code = roster_fetch(&job->roster, &job->own);
	}
	explicit_bzero(key, sizeof(key));
	return code;
}

static int examine(struct retirement *job, bool ask)
{
	char *copy = must(strdup(job->conf.path));

	spare_for_files(job, dirname(copy), "conf");
	spare_for_files(job, CONF_FOLDER, "conf");
	spare_for_files(job, marker_directory(), "configured");
	free(copy);
	if (ask)
		roster_add_peers(&job->roster, &job->conf);
	return examine_key(job, 0) ?: examine_key(job, 1);
}

/* ---- the checks ---- */

static int check_application(const struct retirement *job)
{
	struct application app = { 0 };

	while (job->running && application_next(&job->status, &app))
		if (app.replica[0].claim && ipc_claim_running(app.replica[0].claim))
			return fail(EXIT_REFUSED, "the application of group %s (%s) is running on this host: %s first",
				    job->conf.group, app.name,
				    app.in_log ? "unload its module" : "stop it");
	return EXIT_DONE;
}

static int check_writable(const struct retirement *job)
{
	const struct conf *conf = &job->conf;
	uint64_t size;
	int fd, code;

	if (!is_removable(conf->path))
		return conf_fail(conf, EXIT_REFUSED, 0, "its directory is read-only");
	if (job->running || job->keep_device)
		return EXIT_DONE;
	code = device_open(conf->device, &fd, &size);
	if (!code)
		close(fd);
	return code;
}

/* The steps destroy the evidence of a removal, so a marker keeps it for a repetition. */
static int check_removed(const struct retirement *job)
{
	const struct paxos_join_answer *answer = &job->roster.answer;
	bool answered = roster_says(&job->roster, PAXOS_JOIN_ABLE) &&
			!memcmp(answer->cluster, job->own.cluster, sizeof(answer->cluster));
	const char *group = job->conf.group;
	char loss[PAXOS_DEVICE_PATH_MAX + 128] = "its configuration";
	uint16_t node = job->own.node;
	const struct roster_member *member = answered ? roster_find(&job->roster, node) : NULL;
	char address[ADDRESS_TEXT_MAX];
	struct marker marker;

	marker_removed(&marker, job->own.cluster, node);
	if ((job->running && job->status.state == PAXOS_STATE_REMOVED) ||
	    (answered ? answer->standing == PAXOS_STANDING_REMOVED : marker_exists(&marker))) {
		marker_set(&marker);
		return EXIT_DONE;
	}
	if (!job->keep_device)
		snprintf(loss, sizeof(loss),
			 "its vote and its log on %s, with any values that no other disk has",
			 job->conf.device);
	/* A clone and a member behind NAT look the same from here. */
	if (member && member->first.family && !address_is_local(&member->first))
		return fail(EXIT_REFUSED, "node %u of group %s is at %s, which is not an address of this host. If this host is a copy of that one, such as a cloned VM, do not remove the member: add --force, which erases only the copy. If it is the member itself, retiring it loses %s: first remove it; see paxosctl member remove",
			    node, group, address_print(&member->first, address), loss);
	if (member)
		return fail(EXIT_REFUSED, "node %u is a member of group %s, and retiring it loses %s: first run paxosctl member remove %s %u on a member. Only to give up the whole group, add --force",
			    node, group, loss, group, node);
	return fail(EXIT_REFUSED, "no member with a quorum confirms that this host's node was removed from group %s, and retiring it loses %s: check paxosctl member list %s on a member. To accept the loss, add --force",
		    group, loss, group);
}

/* ---- the steps ---- */

static int keep(struct retirement *job, const char *path, const char *why)
{
	step_wait("keep", "skipping %s, which %s", path, why);
	json_array_append_new(job->kept, json_text(path));
	return EXIT_DONE;
}

/* The node goes before its unit, because it refuses to stop while a lock is held. */
static int stop(const struct retirement *job)
{
	return (job->running ? node_stop(&job->conf) : EXIT_DONE) ?: unit_disable(&job->conf);
}

static int erase(struct retirement *job)
{
	const char *device = job->conf.device;

	if (job->keep_device)
		return keep(job, device, job->keep_device);
	step("erase", "erasing the log of node %u on %s", job->own.node, device);
	/* A group that never began may be created again with its key. */
	if (inspect_is_unused(device))
		marker_clear_node(job->own.cluster, job->own.node);
	return device_erase(device);
}

static int remove_key(struct retirement *job, int index)
{
	const char *path = job->conf.key_file[index];
	char target[PATH_MAX];
	struct stat status;

	if (!backing_is_file(path))
		return EXIT_DONE;
	if (job->keep_key[index])
		return keep(job, path, job->keep_key[index]);
	/* The target may belong to a secret store. */
	if (!lstat(path, &status) && S_ISLNK(status.st_mode) && realpath(path, target))
		keep(job, target, "holds the key behind a link: delete it yourself");
	step("key", "deleting %s", path);
	return file_remove(path);
}

/* Nothing is left that the unit could start, and a later group of this name needs it. */
static int lift_mask(const struct conf *conf)
{
	return unit_is_masked(conf) ? unit_unmask(conf) ?: unit_disable(conf) : EXIT_DONE;
}

static int remove_file(const struct retirement *job)
{
	struct marker marker;
	int code;

	step("remove", "deleting %s", job->conf.path);
	marker_standby(&marker, job->conf.group);
	marker_remove(&marker);
	marker_configured(&marker, job->own.cluster, job->own.node);
	if (device_same(marker.path, job->conf.path))
		marker_remove(&marker);
	code = file_remove(job->conf.path);
	marker_removed(&marker, job->own.cluster, job->own.node);
	if (!code)
		marker_remove(&marker);
	return code;
}

static json_t *result(const struct retirement *job)
{
	return json_pack("{s:s,s:O}", "group", job->conf.group, "kept", job->kept);
}

static int retire_configured(struct retirement *job, const char *name, bool force)
{
	int code = conf_read(name, &job->conf) ?: identify(job) ?: examine(job, !force) ?:
		   check_writable(job) ?: check_application(job);

	if (!code && !force)
		code = check_removed(job);
	return code ?: stop(job) ?: erase(job) ?: remove_key(job, 1) ?: remove_key(job, 0) ?:
	       lift_mask(&job->conf) ?: remove_file(job) ?:
	       step_finish(result(job), "group %s: retired from this host", job->conf.group);
}

static int retire_group(struct retirement *job, const char *name, bool force)
{
	const struct conf *conf = &job->conf;
	int lock, code;

	if (geteuid())
		return fail(EXIT_REFUSED, "not permitted: run this as root");
	job->ipc = ipc_get(&code);
	if (!job->ipc)
		return code;
	if (access(conf->path, F_OK) && errno == ENOENT) {
		if (!ipc_status(job->ipc, conf->group, &job->status))
			return fail(EXIT_MISSING, "group %s is running, but %s does not exist: name its file",
				    conf->group, conf->path);
		return step_finish(result(job), "group %s: nothing to retire: %s does not exist",
				   conf->group, conf->path);
	}
	code = edit_lock(conf->path, &lock);
	if (code)
		return code;
	code = retire_configured(job, name, force);
	close(lock);
	return code;
}

static int retire_run(const struct args *args)
{
	struct retirement *job = must(calloc(1, sizeof(*job)));
	int code;

	step_reset();
	job->kept = json_array();
	code = args_words(args, 1, 1) ?: conf_locate(args->word[0], &job->conf) ?:
	       retire_group(job, args->word[0], args->force);
	json_decref(job->kept);
	explicit_bzero(job, sizeof(*job));
	free(job);
	return code;
}

COMMAND(retire, "retire", retire_run, CATEGORY_SETUP, "GROUP|FILE",
	"delete this host's node, journal, key and file", .example = "kv", .changes = true,
	.notes = "Remove the node from its group, and stop the application, first. The "
		 "application's files stay, and so does a key that another group uses.",
	.force = "erase a node that may still be a member");
