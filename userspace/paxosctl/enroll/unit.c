// SPDX-License-Identifier: GPL-2.0
/* Runs systemctl for paxos@GROUP.service. */
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cli/output.h"
#include "../procedure/step.h"
#include "unit.h"

static bool same_file(const char *one, const char *other)
{
	struct stat a, b;

	return !stat(one, &a) && !stat(other, &b) && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/* The unit reads the standard file, and runs in the host's network namespace. */
static bool has_unit(const struct conf *conf)
{
	char standard[PATH_MAX];

	snprintf(standard, sizeof(standard), CONF_FOLDER "/%s.conf", conf->group);
	return !access("/run/systemd/system", F_OK) && same_file(conf->path, standard) &&
	       same_file("/proc/self/ns/net", "/proc/1/ns/net");
}

static bool systemctl(const char *verb, const struct conf *conf)
{
	char unit[PAXOS_NAME_MAX + sizeof("paxos@.service")];
	const char *argv[] = { "systemctl", "--quiet", verb, unit, NULL };
	int status;
	pid_t pid;

	snprintf(unit, sizeof(unit), "paxos@%s.service", conf->group);
	return !posix_spawnp(&pid, argv[0], NULL, NULL, (char *const *)argv, environ) &&
	       waitpid(pid, &status, 0) == pid && !status;
}

static int require(const char *verb, const struct conf *conf)
{
	if (systemctl(verb, conf))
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

int unit_enable(const struct conf *conf)
{
	int code;

	if (!has_unit(conf) || (systemctl("is-enabled", conf) && systemctl("is-active", conf)))
		return EXIT_DONE;
	step("enable", "starting paxos@%s now and at boot", conf->group);
	code = require("enable", conf);
	sync_links();
	return code ?: require("start", conf);
}

int unit_stop(const struct conf *conf)
{
	return has_unit(conf) ? require("stop", conf) : EXIT_DONE;
}
