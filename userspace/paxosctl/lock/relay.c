// SPDX-License-Identifier: GPL-2.0
/* Signal forwarding.  The child stays in the caller's process group, so job control just works. */
#include <sys/wait.h>
#include <unistd.h>

#include "../cli/systemd.h"
#include "relay.h"
#include "request.h"

void relay_begin(struct relay *relay)
{
	static const int forwarded[] = {
		SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM, SIGWINCH, SIGABRT,
	};
	const struct sigaction standard = { .sa_handler = SIG_DFL };

	relay->ending = 0;
	relay->fatal = 0;
	relay->terminated = NULL;
	sigemptyset(&relay->signals);
	sigaddset(&relay->signals, SIGCHLD);
	for (size_t i = 0; i < sizeof(forwarded) / sizeof(forwarded[0]); i++)
		sigaddset(&relay->signals, forwarded[i]);
	for (int number = SIGRTMIN; number <= SIGRTMAX; number++)
		sigaddset(&relay->signals, number);
	sigprocmask(SIG_BLOCK, &relay->signals, &relay->old_mask);
	/* If SIGCHLD were ignored, the exit status would be lost. */
	sigaction(SIGCHLD, &standard, &relay->old_child_action);
}

/* A terminal signals the whole process group, except that a hangup goes to the session leader. */
static bool child_got_it(const siginfo_t *info, pid_t child)
{
	if (info->si_code != SI_KERNEL || info->si_signo == SIGALRM || getpgid(child) != getpgrp())
		return false;
	return info->si_signo != SIGHUP || getsid(0) != getpid();
}

/* A shell's Ctrl-C and systemd's stop expect a death by the signal.  Other callers get a status. */
static bool caller_expects_death(int number)
{
	return number == SIGINT || (number == SIGTERM && systemd_started_this_process());
}

int relay_wait(struct relay *relay, pid_t child)
{
	sigset_t received;
	siginfo_t info;
	int status = 0;

	sigemptyset(&received);
	while (!waitpid(child, &status, WNOHANG)) {
		if (sigwaitinfo(&relay->signals, &info) < 0 || info.si_signo == SIGCHLD)
			continue;
		sigaddset(&received, info.si_signo);
		if (info.si_signo <= SIGQUIT || info.si_signo == SIGTERM)
			relay->ending = info.si_signo;
		if (info.si_signo == SIGTERM && relay->terminated)
			*relay->terminated = true;
		if (!child_got_it(&info, child))
			kill(child, info.si_signo);
	}
	if (!WIFSIGNALED(status))
		return WEXITSTATUS(status);
	if (caller_expects_death(WTERMSIG(status)) && sigismember(&received, WTERMSIG(status)))
		relay->fatal = WTERMSIG(status);
	return EXIT_SIGNAL + WTERMSIG(status);
}

void relay_end(const struct relay *relay)
{
	sigaction(SIGCHLD, &relay->old_child_action, NULL);
	sigprocmask(SIG_SETMASK, &relay->old_mask, NULL);
	if (relay->fatal)
		raise(relay->fatal);
}
