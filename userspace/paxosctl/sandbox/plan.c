// SPDX-License-Identifier: GPL-2.0
/*
 * The files of the sandbox, in the subdirectory "sandbox" of the state directory.
 *
 * The plan is created first and removed last.  Every other file follows from it and appears
 * atomically, so an interrupted command can be repeated.  Without a plan, files in the
 * directory are somebody else's.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "../disk/backing.h"
#include "../disk/layout.h"
#include "../config/keyfile.h"
#include "../config/marker.h"
#include "../cli/file.h"
#include "plan.h"

#define PLAN_FILE "sandbox.json"
#define KEY_FILE "sandbox.key"
#define TEMPORARY_FILE ".sandbox.tmp"
#define PORT_FIRST 7481
#define PORT_LAST 7999

void sandbox_node(const struct sandbox *sandbox, unsigned int id, struct sandbox_node *node)
{
	snprintf(node->group, sizeof(node->group), "sandbox%u", id);
	snprintf(node->device, sizeof(node->device), "%s/sandbox%u.img", sandbox->directory, id);
	snprintf(node->conf, sizeof(node->conf), "%s/sandbox%u.conf", sandbox->directory, id);
}

bool sandbox_has_device(const char *device)
{
	size_t length = strlen(marker_directory());

	return !strncmp(device, marker_directory(), length) &&
	       !fnmatch("/sandbox/sandbox[1-9].img", device + length, 0);
}

/* @path is one of those that sandbox_node() builds. */
static const char *file_name(const char *path)
{
	return strrchr(path, '/') + 1;
}

static int file_failed(const struct sandbox *sandbox, const char *verb, const char *name, int error)
{
	return fail(EXIT_REFUSED, "cannot %s %s%s%s: %s", verb, sandbox->directory,
		    *name ? "/" : "", name, strerror(error));
}

static bool has_file(const struct sandbox *sandbox, const char *name)
{
	return sandbox->fd >= 0 && !faccessat(sandbox->fd, name, F_OK, AT_SYMLINK_NOFOLLOW);
}

static int lock_directory(struct sandbox *sandbox)
{
	sandbox->fd = open(sandbox->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (sandbox->fd < 0)
		return errno == ENOENT ? EXIT_DONE : file_failed(sandbox, "open", "", errno);
	if (!flock(sandbox->fd, LOCK_EX | LOCK_NB))
		return EXIT_DONE;
	if (errno != EWOULDBLOCK)
		return file_failed(sandbox, "lock", "", errno);
	return fail(EXIT_REFUSED, "another sandbox command is running: try again when it has ended");
}

int sandbox_open(struct sandbox *sandbox)
{
	const char *state = marker_directory();

	*sandbox = (struct sandbox) { .fd = -1 };
	if (*state != '/' || strchr(state, '"') || text_has_control(state) ||
	    (size_t)snprintf(sandbox->directory, sizeof(sandbox->directory), "%s/sandbox", state) >=
	    sizeof(sandbox->directory))
		return fail(EXIT_USAGE, "PAXOS_STATE_DIR must be a short absolute path without quotes or control characters");
	return lock_directory(sandbox);
}

void sandbox_close(struct sandbox *sandbox)
{
	if (sandbox->fd >= 0)
		close(sandbox->fd);
}

static json_t *plan_json(const struct plan *plan)
{
	char cluster[UUID_TEXT_MAX];
	json_t *ports = json_array();

	for (unsigned int i = 0; i < plan->nodes; i++)
		json_array_append_new(ports, json_integer(plan->port[i]));
	return json_pack("{s:s,s:o,s:I,s:o,s:b,s:i}",
			 "cluster", text_uuid(plan->cluster, cluster),
			 "ports", ports, "size", (json_int_t)plan->size,
			 "gid", plan->shared ? json_integer(plan->gid) : json_null(),
			 "locks", plan->locks, "kernel", plan->kernel);
}

static bool parse_plan(json_t *json, struct plan *plan)
{
	const char *cluster;
	json_t *ports, *gid;
	json_int_t size;

	if (json_unpack(json, "{s:s,s:o,s:I,s:o}", "cluster", &cluster, "ports", &ports,
			"size", &size, "gid", &gid) ||
	    uuid_parse(cluster, plan->cluster) || size < PAXOS_RING_MIN ||
	    !json_array_size(ports) || json_array_size(ports) > PAXOS_VOTERS_MAX)
		return false;
	plan->nodes = json_array_size(ports);
	for (unsigned int i = 0; i < plan->nodes; i++)
		plan->port[i] = json_integer_value(json_array_get(ports, i));
	plan->size = size;
	plan->shared = json_is_integer(gid);
	plan->gid = json_integer_value(gid);
	plan->locks = json_is_true(json_object_get(json, "locks"));
	plan->kernel = json_integer_value(json_object_get(json, "kernel"));
	return true;
}

static bool load_plan(struct sandbox *sandbox)
{
	int fd = openat(sandbox->fd, PLAN_FILE, O_RDONLY | O_CLOEXEC);
	json_t *json = fd < 0 ? NULL : json_loadfd(fd, 0, NULL);
	bool valid = json && parse_plan(json, &sandbox->plan);

	json_decref(json);
	if (fd >= 0)
		close(fd);
	return valid;
}

int sandbox_read_plan(struct sandbox *sandbox)
{
	if (!has_file(sandbox, PLAN_FILE) || load_plan(sandbox))
		return EXIT_DONE;
	return fail(EXIT_UNHEALTHY, "%s/%s is corrupt: run paxosctl sandbox down",
		    sandbox->directory, PLAN_FILE);
}

static int write_file(const struct sandbox *sandbox, const char *name, const char *text)
{
	int error, fd = openat(sandbox->fd, TEMPORARY_FILE,
			       O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);

	if (fd < 0)
		return file_failed(sandbox, "create", name, errno);
	error = -write_at(fd, text, strlen(text), 0);
	if (!error && (fsync(fd) || renameat(sandbox->fd, TEMPORARY_FILE, sandbox->fd, name) ||
		       fsync(sandbox->fd)))
		error = errno;
	close(fd);
	return error ? file_failed(sandbox, "write", name, error) : EXIT_DONE;
}

/* Returns 0 or a positive errno. */
static int try_port(uint16_t port)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	int error = fd < 0 || bind(fd, (void *)&address, sizeof(address)) ||
		    connect(fd, (void *)&address, sizeof(address)) ? errno : 0;

	if (fd >= 0)
		close(fd);
	return error;
}

static int choose_ports(struct plan *plan)
{
	unsigned int found = 0;

	for (unsigned int port = PORT_FIRST; found < plan->nodes; port++) {
		int error = try_port(port);

		if (port > PORT_LAST)
			return fail(EXIT_REFUSED, "too few UDP ports from %u to %u are free",
				    PORT_FIRST, PORT_LAST);
		if (!error)
			plan->port[found++] = port;
		else if (error != EADDRINUSE)
			return fail(EXIT_REFUSED, "cannot use 127.0.0.1: %s; run ip link set lo up",
				    strerror(error));
	}
	return EXIT_DONE;
}

static int check_empty(const struct sandbox *sandbox)
{
	DIR *directory = opendir(sandbox->directory);
	const struct dirent *entry;
	int code = EXIT_DONE;

	if (!directory)
		return file_failed(sandbox, "open", "", errno);
	while (!code && (entry = readdir(directory)))
		if (strcmp(entry->d_name, ".") && strcmp(entry->d_name, "..") &&
		    strcmp(entry->d_name, "lost+found") && strcmp(entry->d_name, TEMPORARY_FILE))
			code = fail(EXIT_REFUSED, "%s/%s does not belong to a sandbox: move it away",
				    sandbox->directory, entry->d_name);
	closedir(directory);
	return code;
}

static int create_directory(struct sandbox *sandbox)
{
	int error = -marker_create_directory(sandbox->directory, 0700);

	return error ? file_failed(sandbox, "create", "", error) : lock_directory(sandbox);
}

int sandbox_create(struct sandbox *sandbox)
{
	int code = choose_ports(&sandbox->plan);
	json_t *json;
	char *text;

	if (!code && sandbox->fd < 0)
		code = create_directory(sandbox);
	if (!code)
		code = check_empty(sandbox);
	if (code)
		return code;
	uuid_generate_random(sandbox->plan.cluster);
	json = plan_json(&sandbox->plan);
	text = must(json_dumps(json, JSON_INDENT(2)));
	code = write_file(sandbox, PLAN_FILE, text);
	free(text);
	json_decref(json);
	return code;
}

static int write_key(const struct sandbox *sandbox)
{
	char *text;
	int code = keyfile_generate(&text);

	if (code)
		return code;
	code = write_file(sandbox, KEY_FILE, text);
	explicit_bzero(text, strlen(text));
	free(text);
	return code;
}

static int write_conf(const struct sandbox *sandbox, unsigned int id,
		      const struct sandbox_node *node)
{
	const struct plan *plan = &sandbox->plan;
	char cluster[UUID_TEXT_MAX], *text;
	size_t size;
	FILE *file = must(open_memstream(&text, &size));
	int code;

	fprintf(file, "[group]\ndevice = \"%s\"\ncluster = %s\nnode = %u\nkey_file = \"%s/%s\"\n",
		node->device, text_uuid(plan->cluster, cluster), id, sandbox->directory, KEY_FILE);
	if (plan->shared)
		fprintf(file, "gid = %u\n", plan->gid);
	if (plan->locks)
		fputs("locks = yes\n", file);
	else if (plan->kernel)
		fprintf(file, "kernel = %s\n", text_kernel(plan->kernel));
	else if (plan->shared)
		fputs("gid-snapshots = yes\n", file);
	for (unsigned int i = 0; i < plan->nodes; i++)
		fprintf(file, "\n[peer %u]\naddress = 127.0.0.1:%u\n", i + 1, plan->port[i]);
	fclose(file);
	code = write_file(sandbox, file_name(node->conf), text);
	free(text);
	return code;
}

int sandbox_write_files(const struct sandbox *sandbox)
{
	int code = has_file(sandbox, KEY_FILE) ? EXIT_DONE : write_key(sandbox);
	struct sandbox_node node;

	for (unsigned int id = 1; !code && id <= sandbox->plan.nodes; id++) {
		sandbox_node(sandbox, id, &node);
		if (!has_file(sandbox, file_name(node.conf)))
			code = write_conf(sandbox, id, &node);
	}
	return code;
}

static int remove_file(const struct sandbox *sandbox, const char *name)
{
	if (!unlinkat(sandbox->fd, name, 0) || errno == ENOENT)
		return EXIT_DONE;
	return file_failed(sandbox, "remove", name, errno);
}

/* The lock shows whether a group of another name or namespace is using the disk. */
static int remove_disk(const struct sandbox *sandbox, const char *path)
{
	struct device_label label;
	uint64_t size;
	int fd, code;

	if (!backing_is_file(path))
		return EXIT_DONE;
	code = backing_open(path, &fd, &size);
	if (code)
		return code;
	/* A salvaged disk has a cluster of its own. */
	if (device_label(path, &label))
		marker_clear_node(label.cluster, label.node);
	code = remove_file(sandbox, file_name(path));
	close(fd);
	return code;
}

static int remove_planned(struct sandbox *sandbox)
{
	unsigned int nodes = load_plan(sandbox) ? sandbox->plan.nodes : PAXOS_VOTERS_MAX;
	struct sandbox_node node;
	int code = EXIT_DONE;

	for (unsigned int id = 1; !code && id <= nodes; id++) {
		sandbox_node(sandbox, id, &node);
		code = remove_disk(sandbox, node.device) ?:
		       remove_file(sandbox, file_name(node.conf));
		if (!code)
			marker_clear_node(sandbox->plan.cluster, id);
	}
	return code ?: remove_file(sandbox, KEY_FILE) ?: remove_file(sandbox, PLAN_FILE);
}

int sandbox_remove_files(struct sandbox *sandbox, bool *removed)
{
	int code;

	*removed = has_file(sandbox, PLAN_FILE);
	if (sandbox->fd < 0)
		return EXIT_DONE;
	code = remove_file(sandbox, TEMPORARY_FILE);
	if (!code && *removed)
		code = remove_planned(sandbox);
	if (!code && rmdir(sandbox->directory) && errno == ENOTEMPTY)
		warning("kept %s, because it contains files that the sandbox did not create",
			sandbox->directory);
	return code;
}
