// SPDX-License-Identifier: GPL-2.0
/*
 * The steps that create and join take on this host.
 *
 * The order is: check, stop, erase, write the file, format, start.  An interruption therefore never
 * leaves a node's disk with a file that describes another node.
 */
#include <endian.h>
#include <grp.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "../cli/text.h"
#include "../disk/backing.h"
#include "../disk/durability.h"
#include "../group/groups.h"
#include "../group/keyrotate.h"
#include "../config/marker.h"
#include "../group/profile.h"
#include "../group/up.h"
#include "../inspect/inspect.h"
#include "../config/edit.h"
#include "../cli/file.h"
#include "node.h"
#include "../cli/step.h"
#include "../config/unit.h"
#include "../health/retain.h"
#include "../health/wait.h"
#include "../health/why.h"
#include "host.h"

#define DEVICE_JOURNAL_BYTES (1ull << 30)	/* by default, on a block device */
#define POLL_MS 50

static int create_parent(const char *path, mode_t mode)
{
	char *copy = must(strdup(path));
	int error = marker_create_directory(dirname(copy), mode);

	free(copy);
	return error ? fail(EXIT_REFUSED, "cannot create the directory of %s: %s", path,
			    strerror(-error)) : EXIT_DONE;
}

static int check_erase(const struct host *host, const char *why)
{
	const char *device = host->conf.add.device;
	char cluster[UUID_TEXT_MAX];
	struct ipc_status status;

	if (!ipc_status(host->ipc, host->conf.group, &status) &&
	    (!host_holds(host, status.cluster) || status.node != host->disk.node))
		return fail(EXIT_REFUSED, "node %u of group %s runs on %s, but %s does not hold it: correct --device, move the journal with paxosctl resize, or stop that node if its disk is lost",
			    status.node, status.group, status.device, device);
	if (!host->disk.node || host->force)
		return EXIT_DONE;
	if (host_owns_disk(host) && inspect_is_unused(device))
		return device_check_not_reused(device);
	return fail(EXIT_REFUSED, "%s holds node %u of cluster %s, %s; erasing it loses its log, with any values that no other disk has: to accept that, add --force",
		    device, host->disk.node, text_uuid(host->disk.cluster, cluster), why);
}

int host_check_format(const struct host *host, const char *why)
{
	static const char remedy[] = "give --device a block device, or a file on a disk. "
				     "For a test, use paxosctl sandbox up";

	return durability_require(host->conf.add.device, remedy) ?: check_erase(host, why);
}

/* A unit that keeps trying to start the node would get in the way too. */
static int host_stop(struct host *host)
{
	const char *group = host->conf.group;
	struct ipc_status status;
	int code;

	if (!ipc_status(host->ipc, group, &status))
		step("stop", "stopping node %u", status.node);
	code = unit_stop(&host->conf);
	return code || ipc_status(host->ipc, group, &status) ? code : group_stop(host->ipc, group);
}

static int erase(struct host *host, const char *why)
{
	/* An unused disk may come into use until its node has stopped. */
	int code = check_erase(host, why);

	if (code || !host->disk.node)
		return code;
	step("erase", "%s holds node %u, %s", host->conf.add.device, host->disk.node, why);
	if (inspect_is_unused(host->conf.add.device))
		marker_clear_node(host->disk.cluster, host->disk.node);
	code = device_erase(host->conf.add.device);
	host->disk = (struct device_label) { 0 };
	return code;
}

/* The file may be copied to a host where the number belongs to another Unix group. */
static const char *gid_name(const struct host *host)
{
	static char name[LOGIN_NAME_MAX];
	const struct group *group = getgrgid(host->conf.add.gid);
	uint64_t number;

	if (!group || (host->gid && parse_u64(host->gid, 0, UINT32_MAX, &number)))
		return NULL;
	snprintf(name, sizeof(name), "%s", group->gr_name);
	group = getgrnam(name);
	return group && group->gr_gid == host->conf.add.gid && conf_quote_for(name) ? name : NULL;
}

static void write_settings(FILE *file, const struct ipc_group_add *add, const char *gid)
{
	static const struct ipc_group_add none;
	char text[4 * PATH_MAX], unset[16];

	fputs("[group]\n", file);
	for (int i = 0; setting_key(i); i++)
		if (group_settings[i].format &&
		    strcmp(setting_text(i, add, text, sizeof(text)),
			   setting_text(i, &none, unset, sizeof(unset))))
			conf_write_setting(file, setting_key(i),
					   i == SETTING(gid) && gid ? gid : text);
}

/* The port is always written, because releases before this one require it. */
static void write_peer(FILE *file, uint16_t node, const struct conf_peer *peer)
{
	char text[ADDRESS_TEXT_MAX];

	fprintf(file, "\n[peer %u]\n", node);
	if (peer->host[0])
		fprintf(file, "address = %s:%u\n", peer->host, peer->port);
	else
		conf_write_setting(file, "address", address_print(&peer->address, text));
	if (peer->second.family)
		conf_write_setting(file, "second_address", address_print(&peer->second, text));
}

/* Behind NAT, or if its name is a loopback address here, the node listens on all addresses. */
union address host_wildcard(const struct host *host, const struct conf_peer *peer,
			    unsigned int peers)
{
	const struct conf_peer *own = &host->own;
	union address any = {};
	sa_family_t family = own->own_family ?: AF_INET;

	for (unsigned int i = 0; i < peers; i++)
		family = peer[i].address.family ?: family;
	if (own->is_self || !address_is_local(&own->address)) {
		any.family = own->address.family ?: family;
		any.v4.sin_port = own->address.v4.sin_port ?: htons(own->port);
	}
	return any;
}

static char *conf_text(const struct host *host, const struct layout *layout,
		       const struct conf_peer *peer, unsigned int peers)
{
	struct ipc_group_add add = host->conf.add;
	char *text = NULL;
	size_t size;
	FILE *file = must(open_memstream(&text, &size));

	add.listen = host_wildcard(host, peer, peers);
	add.role = 0;
	add.node = layout->node;
	memcpy(add.cluster, layout->cluster, sizeof(add.cluster));
	write_settings(file, &add, gid_name(host));
	write_peer(file, add.node, &host->own);
	for (const struct conf_peer *at = peer; at < peer + peers; at++)
		if (at->node != add.node && at->address.family &&
		    !address_equal(&at->address, &host->own.address))
			write_peer(file, at->node, at);
	fclose(file);
	return text;
}

static int write_file(struct host *host, const struct layout *layout, const char *text)
{
	struct conf *conf = &host->conf;

	memcpy(conf->add.cluster, layout->cluster, sizeof(conf->add.cluster));
	conf->line[SETTING(cluster)] = 1;
	conf->add.node = layout->node;
	conf->node = layout->node;
	host->configured = true;
	host->written = true;
	host->differs = NULL;
	step("configure", "writing %s for node %u", conf->path, layout->node);
	return create_parent(conf->path, 0755) ?: file_replace(conf->path, text, strlen(text));
}

int host_add_peer(struct host *host, const struct conf_peer *peer)
{
	const struct conf *conf = &host->conf;
	struct edit edit = { 0 };
	char *text = NULL;
	size_t size;
	FILE *file = must(open_memstream(&text, &size));
	int lock, error, code = edit_lock(conf->path, &lock);

	write_peer(file, peer->node, peer);
	fclose(file);
	edit.append = text;
	if (!code) {
		step("configure", "adding both addresses of node %u to %s", peer->node, conf->path);
		code = edit_apply(conf->path, &edit);
		close(lock);
	}
	free(text);
	error = code ? 0 : ipc_peer_add(host->ipc, conf->group, peer->node, &peer->address,
					&peer->second);
	return error ? ipc_fail(host->ipc, error) : code;
}

int host_keep_file(const struct host *host)
{
	if (!host->differs)
		return EXIT_DONE;
	return conf_fail(&host->conf, EXIT_REFUSED, 0,
			 "its setting %s differs from the options: omit them, or edit the file",
			 host->differs);
}

/* Formatting writes the whole journal, so a large device is not used in full unless asked. */
static int size_on_device(const char *device, uint64_t needed, uint64_t *size)
{
	uint64_t device_size;
	int fd, code = device_open(device, &fd, &device_size);

	if (code)
		return code;
	close(fd);
	*size = MIN(MAX(*size ?: DEVICE_JOURNAL_BYTES, needed), layout_ring_size(device_size));
	return EXIT_DONE;
}

/* A file that cannot get the @needed bytes leaves half of the free space to other programs. */
static void size_in_file(const char *file, uint64_t needed, uint64_t *size)
{
	uint64_t usual = *size ?: BACKING_DEFAULT_RING, available;
	char *copy = must(strdup(file));
	struct statvfs space;

	if (needed > usual && !statvfs(dirname(copy), &space)) {
		available = (uint64_t)space.f_bavail * space.f_frsize;
		*size = needed <= available / 10 * 9 ? needed : MAX(usual, available >> 21 << 20);
	}
	free(copy);
}

/* @size is that of the sponsor's journal, or 0.  A prepared file keeps its size. */
static int default_size(const struct ipc_group_add *add, uint64_t *size)
{
	struct stat status;
	bool exists = !stat(add->device, &status);

	if (exists && S_ISBLK(status.st_mode))
		return size_on_device(add->device, retain_journal_size(add), size);
	if (!exists || status.st_size < PAXOS_DEVICE_MIN)
		size_in_file(add->device, retain_journal_size(add), size);
	return EXIT_DONE;
}

/* Sets *@size for the new journal. */
static int check_device(const struct host *host, bool overwrite, uint64_t *size)
{
	const char *device = host->conf.add.device;
	int code = EXIT_DONE;

	*size = host->size ?: le64toh(host->roster.answer.journal_size);
	if (!strncmp(device, marker_directory(), strlen(marker_directory())))
		code = create_parent(device, 0755);
	if (!code && !host->size)
		code = default_size(&host->conf.add, size);
	return code ?: format_check(device, *size, overwrite);
}

static int format(struct host *host, const struct layout *layout, bool overwrite, uint64_t size)
{
	const char *device = host->conf.add.device;
	int code;

	step("format", "formatting %s for node %u", device, layout->node);
	code = format_disk(device, layout, size, overwrite);
	if (!code && !device_label(device, &host->disk))
		code = fail(EXIT_REFUSED, "cannot read %s back", device);
	if (!code)
		retain_warn_of_size(&host->conf.add, host->disk.ring_size, host->conf.path);
	return code;
}

/* A command from before "recover --to" still names the disk with the old log. */
static int check_kept_disk(const struct host *host)
{
	if (!host->other_device || host_owns_disk(host))
		return EXIT_DONE;
	return conf_fail(&host->conf, EXIT_REFUSED, 0,
			 "%s holds a node of another cluster than this file's, perhaps from before a recovery, and starting it could continue a second log: omit --device",
			 host->conf.add.device);
}

/* Only an installation creates the key's directory, and the unit. */
void host_note_key(const struct host *host)
{
	const char *key = host->conf.add.key_file;
	char *copy = must(strdup(key));

	if (!unit_exists(&host->conf))
		step_note("for a new host, run ssh HOST mkdir -p %s && scp -p %s HOST:%s",
			  dirname(copy), key, key);
	free(copy);
}

int host_fail_without_key(const struct host *host, const char *advice)
{
	const char *key = host->conf.add.key_file;
	char *copy = must(strdup(key));
	const char *directory = dirname(copy);

	if (access(directory, F_OK))
		fail(EXIT_MISSING, "%s does not exist: run mkdir -p %s, and %s", key, directory,
		     advice);
	else
		fail(EXIT_MISSING, "%s does not exist: %s", key, advice);
	free(copy);
	return EXIT_MISSING;
}

const char *host_service(const struct host *host)
{
	const struct ipc_group_add *add = &host->conf.add;

	if (host->tie_breaker || is_tie_breaker(add->never_lead, add->shared))
		return NULL;
	return host->service;
}

/* A package may have started the service before it was configured for the group. */
int host_start_service(const struct host *host)
{
	return unit_start_service(host_service(host), host->written);
}

/* A running node holds its port and its device, so it is stopped for the last checks. */
static int check_and_stop(struct host *host, const struct conf *parsed, const char *why,
			  bool running, uint64_t *size)
{
	struct ipc_status status;
	int code = (why ? host_check_format(host, why) :
			  check_kept_disk(host) ?: unit_refuse_masked(&host->conf)) ?:
		   group_check_module(host->ipc, &parsed->add);

	if (!code && running)
		code = node_stop(&host->conf);
	if (code)
		return code;
	code = conf_check_listen(parsed);
	if (!code && why)
		code = check_device(host, host->force || host->disk.node, size);
	if (code && running && host->configured)
		node_start(&host->conf, &status);
	return code || (running && !why) ? code : host_stop(host);
}

int host_set_up(struct host *host, const struct layout *layout, const struct conf_peer *peer,
		unsigned int peers, const char *why)
{
	char *text = conf_text(host, layout, peer, peers), *copy = must(strdup(text));
	struct conf *parsed = must(malloc(sizeof(*parsed)));
	bool overwrite = host->force || host->disk.node, running = host_is_running(host);
	struct ipc_status status;
	uint64_t size = 0;
	int code = conf_read_text("the new file", copy, parsed) ?:
		   conf_place(parsed, layout->node) ?:
		   check_and_stop(host, parsed, why, running, &size);

	if (!code && why)
		code = erase(host, why);
	code = code ?: write_file(host, layout, text);
	if (!code && why)
		code = unit_unmask(&host->conf) ?: format(host, layout, overwrite, size);
	else if (!code && running)
		code = node_start(&host->conf, &status);
	free(parsed);
	free(copy);
	free(text);
	return code;
}

int host_start(struct host *host, struct ipc_status *status)
{
	struct up *up = must(malloc(sizeof(*up)));
	int error, code = up_open(up, host->conf.path, false) ?: unit_refuse_masked(&host->conf);

	if (!code && (!up->running || up_is_incomplete(up))) {
		step("start", "starting node %u", host->disk.node);
		code = file_sync(host->conf.add.key_file) ?: up_prepare(up) ?: up_start(up);
		if (!code)
			rotation_resume(&up->conf);
	}
	group_wipe_keys(&up->conf.add);
	free(up);
	for (; !code; usleep(POLL_MS * 1000)) {
		error = ipc_status(host->ipc, host->conf.group, status);
		if (error)
			return ipc_fail(host->ipc, error);
		if (!host_holds(host, status->cluster) || status->node != host->disk.node)
			return check_erase(host, "");
		if (status->state != PAXOS_STATE_STARTING)
			break;
	}
	return code;
}

/* Without a quorum, the other hosts may be waiting for this command to end. */
int host_finish(struct host *host)
{
	const struct conf *conf = &host->conf;
	char cluster[UUID_TEXT_MAX];
	struct ipc_status status;
	int error = ipc_status(host->ipc, conf->group, &status), code = EXIT_DONE;

	if (error)
		return ipc_fail(host->ipc, error);
	if (status.state == PAXOS_STATE_UNCONFIRMED)
		why_warn_of_other_cluster(&status);
	else if (status.reason_code == PAXOS_REASON_BOOTSTRAP_MISMATCH)
		code = fail(EXIT_UNHEALTHY, "node %u is up, but the hosts of group %s were created with different lists: compare paxosctl member list %s on each, and where the list was wrong, repeat paxosctl create with the right one",
			    status.node, conf->group, conf->group);
	else if (status.state != PAXOS_STATE_NO_QUORUM)
		code = wait_for(host->ipc, conf->group, "ready", 0, &status);
	if (code)
		return code;
	return step_finish(json_pack("{s:s,s:i,s:s,s:b,s:s,s:o,s:o}", "group", conf->group,
				     "node", status.node,
				     "cluster", text_uuid(status.cluster, cluster),
				     "voter", status.voter, "state", text_state(status.state),
				     "file", json_text(conf->path),
				     "key_file", json_text(conf->add.key_file)),
			   "group %s: this host is node %u, a %s%s%s", conf->group, status.node,
			   status.voter ? "voter" : "learner", status.reason[0] ? "; " : "",
			   status.reason);
}
