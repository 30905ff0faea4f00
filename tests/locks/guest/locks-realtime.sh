# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A real-time holder that occupies every CPU is still killed.  In virtual time this would be slow.

. ./locks/locks-lib.sh

# On PREEMPT_RT the kill is sent by a thread with priority 99.
priority=99
[ ! -e /sys/kernel/realtime ] || priority=98
throttle=/proc/sys/kernel/sched_rt_runtime_us

# The holder must have run until shortly before its deadline, or it has starved nothing.
realtime_holder() {
	local cut
	pair 1 witness spin a $priority && cut_off 1 && cut=$(now_ms) && signal USR1 a &&
		exits a 137 && was_fenced "$cut" || return
	note "SCHED_FIFO $priority on $(nproc) CPUs: killed $(($(recorded a last) - cut)) ms after the cut"
	holds "$(recorded a last) - $cut > $lease * 1000 / 4"
}

begin_locks "real-time holders"
runtime=$(<$throttle)
echo -1 >$throttle
scenario "a SCHED_FIFO holder on every CPU is killed in time" realtime_holder
echo "$runtime" >$throttle
end_locks
