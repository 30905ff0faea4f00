// SPDX-License-Identifier: GPL-2.0
/*
 * Would a running node come back from its configuration file, key files and disk?
 *
 * A child process rehearses the steps of "paxosctl up" that change nothing, and its error message
 * is the answer.  A hung disk or name server therefore cannot block the caller.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../lib/health.h"
#include "../cli/output.h"
#include "../disk/device.h"
#include "../config/candidate.h"
#include "drift.h"
#include "groups.h"
#include "../config/marker.h"
#include "restart.h"

#define REHEARSAL_MS 5000

void restart_remember(const struct ipc_group *group, const char *file)
{
	struct marker marker;
	char path[PATH_MAX];
	struct stat status;

	marker_configured(&marker, group->cluster, group->node);
	if (!file || !realpath(file, path) || stat(path, &status) || !S_ISREG(status.st_mode))
		marker_clear(&marker);
	else	/* A link in /etc may be redirected to a new version of the file. */
		marker_link(&marker, strncmp(file, "/etc/", 5) ? path : file);
}

bool restart_find_file(const struct ipc_status *status, char path[PATH_MAX])
{
	char standard[PATH_MAX];
	struct marker marker;
	ssize_t length;

	marker_configured(&marker, status->cluster, status->node);
	length = readlink(marker.path, path, PATH_MAX - 1);
	path[length < 0 ? 0 : length] = '\0';
	snprintf(standard, sizeof(standard), CONF_FOLDER "/%s.conf", status->group);
	marker_started(&marker, status->cluster, status->node);
	if (access(path, F_OK) && marker_exists(&marker) && !access(standard, F_OK))
		strcpy(path, standard);
	return path[0];
}

bool restart_has_file(const struct ipc_status *status)
{
	char path[PATH_MAX];

	return restart_find_file(status, path) && !access(path, F_OK);
}

/* Other differences are what a restart is for, or do not keep the peers away. */
static bool prevents_return(const struct difference *difference)
{
	return (difference->kind == DIFFERENCE_KEYS && difference->obstacle[0]) ||
	       !strcmp(difference->name, setting_key(SETTING(cluster))) ||
	       !strcmp(difference->name, setting_key(SETTING(node))) ||
	       !strcmp(difference->name, setting_key(SETTING(kernel))) ||
	       !strcmp(difference->name, setting_key(SETTING(locks)));
}

static int check_journal(const struct conf *conf, const struct ipc_status *status)
{
	if (!strncmp(conf->add.device, "/dev/", 5) && strncmp(conf->add.device, "/dev/shm/", 9) &&
	    access(conf->add.device, F_OK))
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(device)],
				 "the device %s does not exist: check its name, and see dmesg for a disk that has left the system",
				 conf->add.device);
	if (!device_is_running(conf->add.device, status->device))
		return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(device)],
				 "the journal in use is not %s, or no longer has that name; if its file was deleted, copy it back from its loop device (see losetup) before any stop",
				 conf->add.device);
	/* A disk that is known to be faulty has to be stopped for its repair. */
	if (status->disk_error || status->reason_code == PAXOS_REASON_DISK_HUNG ||
	    status->state == PAXOS_STATE_STARTING ||
	    !device_is_overwritten(conf->add.device, status->cluster, status->node,
				   status->incarnation))
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "%s was overwritten or is unreadable: replace this node",
		    conf->add.device);
}

/* The log has no addresses until the membership changes.  The parent's socket is not shared. */
static bool has_first_members(const struct ipc_status *status)
{
	char problem[IPC_PROBLEM_MAX];
	struct ipc_peer *list;
	unsigned int count;
	uint64_t slot;
	int error;
	struct ipc *ipc = ipc_open(&error, problem);

	return ipc && !ipc_member_list(ipc, status->group, &list, &count, &slot) && !slot;
}

/* Would the node lack the address at which it now reaches @peer? */
static bool loses_peer(const struct conf *conf, const struct ipc_status *status,
		       const struct ipc_peer *peer)
{
	const struct conf_peer *listed = conf_find_peer(conf, peer->node);

	/* If only the port differs, NAT has assigned it, and a restarted node follows it again. */
	if (candidate_record_works(peer) ||
	    (!peer->second.family && peer->recorded.family &&
	     address_equal(&peer->first, &peer->recorded)))
		return false;
	if (!listed)
		return peer->recorded.family || has_first_members(status);
	/* up --stay finds the peer once the name server is back. */
	return !listed->may_resolve && !address_equal(&listed->address, &peer->first) &&
	       !address_equal(&listed->address, &peer->address) &&
	       !address_equal(&listed->second, &peer->address);
}

static int fail_peer(const struct conf *conf, const struct ipc_status *status,
		     const struct ipc_peer *peer)
{
	const struct conf_peer *listed = conf_find_peer(conf, peer->node);
	char address[ADDRESS_TEXT_MAX];

	if (address_equal(&peer->address, &peer->second))
		return conf_fail(conf, EXIT_REFUSED, listed ? listed->line : 0,
				 "it would lose its link to node %u, which answers only at its second address: repair the network to %s, or put both addresses into [peer %u]",
				 peer->node, address_print(&peer->first, address), peer->node);
	address_print(&peer->address, address);
	if (listed || !peer->recorded.family)
		return conf_fail(conf, EXIT_REFUSED, listed ? listed->line : 0,
				 "it would lose its link to node %u, which answers at %s: put that address, or a name that resolves to it, into [peer %u]",
				 peer->node, address, peer->node);
	return conf_fail(conf, EXIT_REFUSED, 0,
			 "it would lose its link to node %u, because the log has an old address: run paxosctl member move %s %u %s",
			 peer->node, status->group, peer->node, address);
}

/* Even one lost link counts: it stays lost, and the next host's restart can cost another. */
static int check_peers(const struct conf *conf, const struct ipc_status *status)
{
	for (const struct ipc_peer *at = status->peer; at < status->peer + status->peers; at++)
		if (at->voter && peer_is_up(at) && loses_peer(conf, status, at))
			return fail_peer(conf, status, at);
	return EXIT_DONE;
}

/* The peers follow a new port.  Whether they know a new address, this host cannot tell. */
static int check_own_address(const struct conf *conf, const struct ipc_status *status)
{
	union address next = conf->add.listen;
	char text[ADDRESS_TEXT_MAX];

	next.v4.sin_port = status->listen.v4.sin_port;
	if (!address_is_host(&next) || !address_is_host(&status->listen) ||
	    address_equal(&next, &status->listen))
		return EXIT_DONE;
	return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(listen)],
			 "it would leave the address at which the others know it: put %s back, or finish \"Change an address\" in members.md",
			 address_print(&status->listen, text));
}

/* Runs in the child, which leaves it to _exit() to release the memory. */
static int rehearse(const struct ipc_status *status, const char *path, bool planned)
{
	struct conf conf;
	struct drift drift = { .conf = &conf, .status = *status };
	int code = conf_read(path, &conf) ?: conf_place(&conf, status->node) ?:
		   group_read_keys(&conf.add);

	if (code)
		return code;
	drift_compare(&drift);
	group_wipe_keys(&conf.add);
	/* The running node occupies the port. */
	conf.add.listen.v4.sin_port = 0;
	return drift_refuse(&drift, prevents_return, "see paxosctl config diff") ?:
	       conf_check_listen(&conf) ?: check_peers(&conf, status) ?:
	       check_journal(&conf, status) ?:
	       (planned ? EXIT_DONE : check_own_address(&conf, status));
}

/* Finds the error among the JSON objects that the child wrote to @fd. */
static const char *read_error(int fd, char text[RESTART_TEXT_MAX])
{
	const char *message;
	json_t *json;

	snprintf(text, RESTART_TEXT_MAX, "the check of its files failed");
	lseek(fd, 0, SEEK_SET);
	while ((json = json_loadfd(fd, JSON_DISABLE_EOF_CHECK, NULL))) {
		if (!json_unpack(json, "{s:{s:s}}", "error", "message", &message))
			snprintf(text, RESTART_TEXT_MAX, "%s", message);
		json_decref(json);
	}
	return text;
}

/* @alive is a pipe whose other end only @child has open. */
static const char *await_child(pid_t child, int alive, int output, char text[RESTART_TEXT_MAX])
{
	struct pollfd end = { .fd = alive };
	int result = 1;

	if (poll(&end, 1, REHEARSAL_MS) != 1) {
		kill(child, SIGKILL);
		return "reading its files or resolving their host names timed out";
	}
	waitpid(child, &result, 0);
	return result ? read_error(output, text) : NULL;
}

const char *restart_obstacle(const struct ipc_status *status, bool planned,
			     char text[RESTART_TEXT_MAX])
{
	const char *obstacle = text;
	int output, alive[2] = { -1, -1 };
	char path[PATH_MAX];
	pid_t child = -1;

	if (status->reason_code == PAXOS_REASON_JOURNAL_DELETED)
		return "its journal file was deleted; see paxosctl status";
	/* Only root can read the keys. */
	if (geteuid() || !restart_find_file(status, path))
		return NULL;
	fflush(NULL);
	signal(SIGCHLD, SIG_DFL);
	output = memfd_create("rehearsal", MFD_CLOEXEC);
	if (output >= 0 && !pipe2(alive, O_CLOEXEC))
		child = fork();
	if (!child) {
		dup2(output, STDOUT_FILENO);
		dup2(output, STDERR_FILENO);
		settings = (struct settings) { .json = true };
		output_context(NULL);
		_exit(rehearse(status, path, planned));
	}
	snprintf(text, RESTART_TEXT_MAX, "cannot check its files: %s", strerror(errno));
	close(alive[1]);
	if (child > 0)
		obstacle = await_child(child, alive[0], output, text);
	close(alive[0]);
	close(output);
	return obstacle;
}
