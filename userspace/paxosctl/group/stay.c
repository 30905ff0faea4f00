// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl up --stay: keeps a systemd unit in the state of its group.
 *
 * The unit is activating while the start is retried, because a unit that fails cancels the start of
 * its dependents.  It is then active until the group stops, whoever stops it.
 *
 * The group needs no process.  This one only resolves host names again (refresh.c), resumes a key
 * rotation (keyrotate.c) and waits for the group's end, so it ignores the signals that are meant
 * for other paxosctl commands.  If it is killed, a standby process replaces it: a restart by
 * systemd would also restart the dependents.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../lib/ipc.h"
#include "../cli/output.h"
#include "../cli/systemd.h"
#include "keyrotate.h"
#include "../config/refresh.h"
#include "stay.h"

#define LOOK_MS 10000	/* events may be lost, and names may change */
#define RETRY_S 5
#define TAKEOVER_S 1	/* limits the rate of a crash that repeats */

struct standby {
	pid_t pid;	/* 0: there is none */
	int lifeline;	/* the write end of a pipe, whose closing wakes the standby */
};

static bool has_systemd(void)
{
	const char *path = getenv("NOTIFY_SOCKET");

	return path && *path;
}

/* False: it is worth a look whether the group is still there. */
static bool on_event(void *context, const struct ipc_event *event)
{
	return event->type != PAXOS_HAPPENED_GROUP_GONE || strcmp(event->group, context);
}

/* "pkill paxosctl" reaches the standby too, and the lock command passes these to its program. */
static void ignore_signals(void)
{
	static const int signals[] = {
		SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM, SIGPIPE,
	};

	for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		signal(signals[i], SIG_IGN);
}

bool stay_await_retry(void)
{
	if (!has_systemd())
		return false;
	ignore_signals();
	systemd_notify("STATUS=Waiting for the disk, address, host name, key file or module; see the log");
	/* The module may be loaded again meanwhile, with another netlink family id. */
	ipc_close();
	sleep(RETRY_S);
	return true;
}

/* Forks a standby unless one is alive.  Returns true in the standby, once it has taken over. */
static bool keep_standby(struct standby *standby)
{
	char text[32];
	int ends[2];
	pid_t pid;

	if (!has_systemd() || (standby->pid && !waitpid(standby->pid, NULL, WNOHANG)))
		return false;
	if (standby->pid)
		close(standby->lifeline);
	standby->pid = 0;
	if (pipe2(ends, O_CLOEXEC))
		return false;
	pid = fork();
	if (pid > 0) {
		*standby = (struct standby) { .pid = pid, .lifeline = ends[1] };
		close(ends[0]);
		return false;
	}
	close(ends[1]);
	while (!pid && read(ends[0], text, 1) < 0 && errno == EINTR)
		;
	close(ends[0]);
	if (pid)
		return false;
	sleep(TAKEOVER_S);
	snprintf(text, sizeof(text), "MAINPID=%d", getpid());
	systemd_notify(text);
	return true;
}

static void end_standby(const struct standby *standby)
{
	if (!standby->pid)
		return;
	kill(standby->pid, SIGKILL);
	waitpid(standby->pid, NULL, 0);
	close(standby->lifeline);
}

int stay(struct ipc *ipc, struct conf *conf)
{
	const struct ipc_listener listener = { .context = conf->group, .event = on_event };
	struct refresh refresh = { .conf = conf };
	uint64_t refreshed_us = now_us();
	struct standby standby = { 0 };
	struct ipc_status status;
	int error, code;

	ignore_signals();
	error = ipc_events_join(ipc);
	if (error)
		return ipc_fail(ipc, error);
	systemd_notify("READY=1\nSTATUS=");
	while (!error) {
		if (keep_standby(&standby)) {
			/* The inherited socket may hold replies for the previous process. */
			ipc_close();
			ipc = ipc_get(&code);
			if (!ipc)
				return code;
			error = ipc_events_join(ipc);
			continue;
		}
		error = ipc_status(ipc, conf->group, &status);
		if (!error && now_us() - refreshed_us >= LOOK_MS * 1000ull) {
			refresh_names(&refresh, ipc, &status);
			rotation_resume(conf);
			refreshed_us = now_us();
		}
		if (!error)
			error = ipc_events_read(ipc, &listener, LOOK_MS);
		/* Events were lost, or the host is too busy to answer: look again. */
		if (error == -ENOBUFS || error == -ETIMEDOUT)
			error = 0;
	}
	end_standby(&standby);
	if (error != -ENOENT && error != -ESHUTDOWN)
		return ipc_fail(ipc, error);
	/* An exit alone leaves the unit active, because of RemainAfterExit=. */
	systemd_notify("STOPPING=1");
	return EXIT_DONE;
}
