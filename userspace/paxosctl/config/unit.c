// SPDX-License-Identifier: GPL-2.0
/* Runs systemctl for paxos@GROUP.service, and for the application's unit. */
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../cli/systemd.h"
#include "../cli/step.h"
#include "unit.h"

/* Its standard output must not mix with the procedure's result. */
static bool run_systemctl(const char *option, const char *verb, const char *unit)
{
	const char *const argv[] = { "systemctl", option, verb, unit, NULL };
	posix_spawn_file_actions_t actions;
	int status = 1;
	pid_t child;

	signal(SIGCHLD, SIG_DFL);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	/* "cat" only tests whether the unit exists, and complains in spite of --quiet. */
	if (!strcmp(verb, "cat"))
		posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO);
	if (!posix_spawnp(&child, *argv, &actions, NULL, (char *const *)argv, environ))
		waitpid(child, &status, 0);
	posix_spawn_file_actions_destroy(&actions);
	return !status;
}

static bool systemctl(const char *option, const char *verb, const struct conf *conf)
{
	char unit[PAXOS_NAME_MAX + sizeof("paxos@.service")];

	snprintf(unit, sizeof(unit), "paxos@%s.service", conf->group);
	return run_systemctl(option, verb, unit);
}

int unit_check_service(const char *unit)
{
	if (!unit || (*unit != '-' && run_systemctl("--quiet", "cat", unit)))
		return EXIT_DONE;
	return fail(EXIT_MISSING, "systemd has no unit %s: install the application first", unit);
}

int unit_start_service(const char *unit, bool restart)
{
	if (!unit || (!restart && run_systemctl("--quiet", "is-active", unit)))
		return EXIT_DONE;
	step("service", "starting %s", unit);
	/* It may have exceeded its start limit while the group was absent. */
	if (run_systemctl("--quiet", "is-failed", unit))
		run_systemctl("--quiet", "reset-failed", unit);
	if (run_systemctl("--no-block", restart ? "restart" : "start", unit))
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "cannot start %s: see journalctl -u %s", unit, unit);
}

/* The unit reads the standard file, and runs in the first network namespace. */
bool unit_exists(const struct conf *conf)
{
	char standard[sizeof(CONF_FOLDER "/.conf") + PAXOS_NAME_MAX];

	snprintf(standard, sizeof(standard), CONF_FOLDER "/%s.conf", conf->group);
	return !access("/run/systemd/system", F_OK) && device_same(standard, conf->path) &&
	       device_same("/proc/self/ns/net", "/proc/1/ns/net") &&
	       (systemd_masks_group(conf->group) || systemctl("--quiet", "cat", conf));
}

bool unit_is_masked(const struct conf *conf)
{
	return systemd_masks_group(conf->group) && unit_exists(conf);
}

int unit_refuse_masked(const struct conf *conf)
{
	if (!unit_is_masked(conf))
		return EXIT_DONE;
	return fail(EXIT_REFUSED, MASKED_TEXT, conf->group, conf->group, conf->group);
}

static int require(const char *option, const char *verb, const struct conf *conf)
{
	if (systemctl(option, verb, conf))
		return EXIT_DONE;
	return fail(EXIT_REFUSED, "systemctl %s paxos@%s failed: see journalctl -u paxos@%s", verb,
		    conf->group, conf->group);
}

/* systemctl does not make its link durable. */
static void sync_links(void)
{
	int fd = open("/etc/systemd/system", O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	syncfs(fd);
	close(fd);
}

int unit_unmask(const struct conf *conf)
{
	int code;

	if (!unit_is_masked(conf))
		return EXIT_DONE;
	step("unmask", "allowing paxos@%s to start again", conf->group);
	code = require("--quiet", "unmask", conf);
	sync_links();
	return code;
}

int unit_enable(const struct conf *conf)
{
	int code;

	if (!unit_exists(conf)) {
		step_note("without a systemd unit, this node will not start at boot; after a reboot, load the module and run paxosctl up %s",
			  conf->path);
		return EXIT_DONE;
	}
	if (systemctl("--quiet", "is-enabled", conf) && systemctl("--quiet", "is-active", conf))
		return EXIT_DONE;
	step("enable", "starting paxos@%s now and at boot", conf->group);
	code = require("--quiet", "enable", conf);
	sync_links();
	return code ?: require("--quiet", "start", conf);
}

int unit_stop(const struct conf *conf)
{
	return unit_exists(conf) ? require("--quiet", "stop", conf) : EXIT_DONE;
}

/* The unit may not have noticed that its node has stopped, and "start" would then do nothing. */
int unit_restart(const struct conf *conf)
{
	return require("--no-block", "restart", conf);
}

int unit_disable(const struct conf *conf)
{
	int code;

	if (!unit_exists(conf) || unit_is_masked(conf))
		return EXIT_DONE;
	step("disable", "stopping paxos@%s, and removing it from the boot", conf->group);
	code = require("--quiet", "stop", conf) ?: require("--quiet", "disable", conf);
	sync_links();
	if (!code && systemctl("--quiet", "is-failed", conf))
		systemctl("--quiet", "reset-failed", conf);
	return code;
}
