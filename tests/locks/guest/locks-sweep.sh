# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# How long the expiry timer runs on a host with many threads.  In virtual time, a microsecond is
# 1,000 instructions.  100,000 threads need 6 GiB of memory.

. ./locks/locks-lib.sh

report_sweep() {
	local took
	took=$(table_field 1 sweep_max_us) || return
	note "sweep_max_us $took"
	holds "$took > 0 && $took < $margin * 1000000 / 4" && is 0 table_field 1 overdue
}

start_crowd() { # threads [prefix of the command...]
	mkdir crowd || return
	(enter crowd && cd crowd && exec "${@:2}" witness threads record "$1") >crowd.log 2>&1 &
	eventually test -s crowd/record
}

threads_outside() { # count
	start_crowd "$1" && pair 1 && cut_and_fence 1 && runs crowd/record && report_sweep
}

# A process needs time to exit, so it gets a margin of one second for each 10,000 threads.
threads_inside() { # count
	local margin=$(($1 / 10000))
	pair 1 witness threads a "$1" && cut_and_fence 1 && report_sweep
}

full_table_expires() { start_crowd "$1" && all_expire_together && report_sweep; } # threads

threads_under_locks() { # count, depth
	local i prefix=(nsenter --net=/run/netns/n3)
	for ((i = 0; i < $2; i++)); do
		prefix+=(paxosctl lock -F kv "y$i" --)
	done
	start_crowd "$1" "${prefix[@]}" && launch 1 a && starts a && cut_off 1 && exits a 137 &&
		runs crowd/record && report_sweep
}

nesting_is_free() { # threads
	local shallow
	shallow=$(table_field 1 sweep_max_us) && threads_under_locks "$1" 100 &&
		holds "$(table_field 1 sweep_max_us) < $shallow * 3 / 2"
}

# The maximum is reset only by reloading the module.
measure() { # name command...
	begin_locks "$1"
	scenario "$1: the timer is done long before the margin ends" "${@:2}"
	end_locks
}

echo 200000 >/proc/sys/kernel/pid_max
echo 200000 >/proc/sys/kernel/threads-max
measure "10,000 threads inside the cgroup" threads_inside 10000
begin_locks "nested locks"
scenario "2,000 threads that hold another lock" threads_under_locks 2000 1
scenario "they delay the kill no more if they hold 100 locks" nesting_is_free 2000
end_locks
measure "an idle host" threads_outside 0
measure "10,000 threads outside the cgroup" threads_outside 10000
measure "256 holders and 10,000 other threads" full_table_expires 10000
[ "$size" = long ] || return 0
measure "100,000 threads outside the cgroup" threads_outside 100000
measure "100,000 threads inside the cgroup" threads_inside 100000
