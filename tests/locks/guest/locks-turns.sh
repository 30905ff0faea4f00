# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Who gets a lock next, and how soon: waiters that cannot start, and a fast profile.

. ./locks/locks-lib.sh

three_jobs() { lead 1 && pair 1 && launch 3 c && eventually has_requests 1 3; }

# Job c overtakes job b, which leaves the table and stays out of it.
is_overtaken() {
	local began
	began=$(now_ms)
	signal TERM a && follows c a && holds "$(recorded c first) - $began < 2 * $lease * 1000" &&
		sleep "$lease" && has_requests 1 1 && waits b
}

queues_again() { eventually has_requests 1 2 && follows_promptly b c signal TERM c; }

# Barriers complete, but take more than a quarter of the lease.
slow_waiter() {
	local status=0
	three_jobs && at 2 tc qdisc replace dev eth0 root netem delay $((lease * 300))ms &&
		sleep "$lease" && is_overtaken || status=1
	at 2 tc qdisc del dev eth0 root && holds "$status == 0" && queues_again
}

signal_waiter() { xargs kill "-$1" "${wrapper[b]}" <"$(cgroup_of b)/cgroup.procs"; } # signal

stopped_waiter() { three_jobs && signal_waiter STOP && is_overtaken && signal_waiter CONT && queues_again; }

freeze() { echo "$1" >"$cgroups/b/cgroup.freeze"; } # 1|0

frozen_waiter() { three_jobs && freeze 1 && is_overtaken && freeze 0 && queues_again; }

takes_over_quickly() { # milliseconds, leader; the holder is on node 1
	local cut took
	lead "$2" && pair 1 && usleep $((RANDOM * 15)) &&
		cut_off 1 && cut=$(now_ms) && follows b a && took=$(($(recorded b first) - cut)) &&
		note "the take-over took $took ms" && holds "$took < $1"
}

# Node 1 still sends, as behind a firewall for incoming traffic.
deaf_holder() { # leader
	local cut status=0
	lead "$1" && pair 1 && block 2 1 && block 3 1 && cut=$(now_ms) && follows b a &&
		holds "$(recorded b first) - $cut < 8000" || status=1
	unblock 2 1 && unblock 3 1 && return $status
}

survives_elections() { # seconds for which each leader is cut off
	local leader
	pair 1 || return
	for leader in 3 2 3 2; do
		lead $leader && cut_off $leader && sleep "$1" && plug_in $leader && is_current $leader &&
			runs a || return
	done
}

# Both hosts still reach node 3.
survives_separation() {
	local leader status=0
	pair 1 || return
	for leader in 1 2 3; do
		lead $leader && block 1 2 && block 2 1 && stays_held 6 || status=1
		unblock 1 2 && unblock 2 1 && holds "$status == 0" && is_current 1 && is_current 2 || return
	done
}

begin_locks "waiters that cannot start"
scenario "a waiter on a slow link is passed over, and queues again" slow_waiter
scenario "so is a stopped waiter" stopped_waiter
scenario "so is a frozen waiter" frozen_waiter

timing="--heartbeat 50 --election 300" begin_locks "a fast profile"
lock_options="--lease 2.5 --margin 0.25"
scenario "a lost holder is replaced within 4.3 s" takes_over_quickly 4300 3
scenario "also if it was the leader" takes_over_quickly 4300 1
scenario "a holder that receives nothing is replaced within 8 s" deaf_holder 3
scenario "also if it was the leader" deaf_holder 1
scenario "a holder survives failures of the leader with this profile" survives_elections 3
scenario "it keeps the lock if only the link to the waiter fails" survives_separation

timing="--heartbeat 20 --election 100" begin_locks "the fastest profile"
lock_options="--lease 0.5 --margin 0.1"
scenario "a lost holder is replaced within 1 s" takes_over_quickly 1000 3
scenario "also if it was the leader" takes_over_quickly 1000 1
scenario "a holder survives failures of the leader" survives_elections 2
lock_options=
end_locks
