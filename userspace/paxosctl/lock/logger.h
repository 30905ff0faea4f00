/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_LOCK_LOGGER_H
#define PAXOSCTL_LOCK_LOGGER_H

/*
 * Starts the logger for the command whose first process is @pidfd, and sets *@logger to its socket.
 * It exits when all copies of the socket are closed.  Returns an exit status, and prints any error.
 */
int logger_start(int pidfd, int *logger);
/* Moves @logger to the standard error of a detached process.  With -1, messages are discarded. */
void logger_attach(int logger);
/* Prints a warning from such a process.  It can be lost if the log is blocked. */
void logger_warn(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
