/* SPDX-License-Identifier: LGPL-2.1-only */
/*
 * The Makefile compiles a few files of the library a second time, with this header in front.
 * handles.c then wraps the public functions, and schedule.c replaces two calls.  libpaxos itself
 * therefore contains nothing of the backend.
 */
#ifndef PAXOS_LIB_SEAMS_H
#define PAXOS_LIB_SEAMS_H

#define paxos_abort(...)	real_abort(__VA_ARGS__)
#define paxos_close(...)	real_close(__VA_ARGS__)
#define paxos_fd(...)		real_fd(__VA_ARGS__)
#define paxos_import(...)	real_import(__VA_ARGS__)
#define paxos_info(...)		real_info(__VA_ARGS__)
#define paxos_open(...)		real_open(__VA_ARGS__)
#define paxos_process(...)	real_process(__VA_ARGS__)
#define paxos_read(...)		real_read(__VA_ARGS__)
#define paxos_saved(...)	real_saved(__VA_ARGS__)
#define paxos_snapshot(...)	real_snapshot(__VA_ARGS__)
#define paxos_submit(...)	real_submit(__VA_ARGS__)
#define paxos_wait(...)		real_wait(__VA_ARGS__)

#define machine_process		schedule_process
#define timerfd_settime		schedule_timer

#endif
