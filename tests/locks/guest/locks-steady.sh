# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Long-lived locks: their cost, and the faults that they survive.  Run this in virtual time.

. ./locks/locks-lib.sh

# Fields of /sys/block/*/stat.
write_requests=5 written_sectors=7

disk_stat() { # field node...: the sum over their disks
	local node
	for node in "${@:2}"; do
		cat "/sys/block/dm-$((node - 1))/stat"
	done | awk -v field="$1" '{ sum += $field } END { print sum }'
}

# Each of the three nodes tests its idle disk with one write every 30 s.
writes_nothing() {
	local start before slot
	start=$(disk_stat $write_requests 1 2 3) && launch 1 a && starts a && sleep 5 &&
		before=$(disk_stat $write_requests 1 2 3) && holds "$before > $start" &&
		slot=$(chosen 1) && sleep 120 && is "$slot" chosen 1 &&
		is $((before + 3 * 4)) disk_stat $write_requests 1 2 3 && runs a
}

waiter_costs_two_slots_a_minute() {
	local before
	pair 1 && before=$(chosen 1) && stays_held 125 && is $((before + 4)) chosen 1
}

# The disks must be idle first.  A leader whose write hangs steps down, and none could succeed it.
disks_hang() {
	pair 1 && sleep 5 && dmsetup suspend --noflush disk1 disk2 disk3 && stays_held 20 &&
		dmsetup resume disk1 disk2 disk3 && stays_held && follows_promptly b a signal TERM a
}

slow_down() { # node: each write takes 300 ms
	local raw
	raw=$(raw_of "$1")
	echo "0 $(sectors "$raw") delay $raw 0 0 $raw 0 300" | remap "$1"
}

user_floods() {
	local status=0
	restart_node 1 && pair 1 && slow_down 1 && slow_down 2 && slow_down 3 &&
		delegate user "$users" && in_cgroup user member lockload flood $((term + 2)) >flood.log &&
		note "$(<flood.log): renewal_gap_max_ms $(table_field 1 renewal_gap_max_ms)" || status=1
	devices_up 3 && runs a && waits b && return $status
}

leaders_fail() { # count
	local i victim
	restart_node 1 && pair 1 || return
	for ((i = 0; i < $1; i++)); do
		victim=$((i % 2 + 2))
		lead $victim && usleep $((1000000 + RANDOM * 30)) && cut_off $victim && sleep "$term" &&
			holds "$(leader 1) != $victim" && plug_in $victim && is_well $victim && runs a &&
			waits b || return
	done
	note "$1 leader failures: renewal_gap_max_ms $(table_field 1 renewal_gap_max_ms) of ${lease}000"
	is 0 table_field 1 fenced && follows_promptly b a signal TERM a
}

# Long-lived locks fill most of the table, so that the checkpoints are large.
journal_never_fills() {
	local start written=0 node
	pair 1 && start=$(disk_stat $written_sectors 1) || return
	raw 3 lockload fill 200 >fill.log 2>&1 &
	eventually grep -qx held fill.log || return
	while ((written < 2 * 16 * 2048)); do
		raw 2 lockload churn 500 || return
		for node in 1 2 3; do
			is ok field $node room && holds "$(chosen $node) - $(field $node first) < 1024" ||
				return
		done
		written=$(($(disk_stat $written_sectors 1) - start))
	done
	note "$((written / 2048)) MiB were written to a 16 MiB journal; it keeps slots" \
		"$(field 1 first) to $(chosen 1)"
	runs a && waits b && has_requests 1 202 && same_table 1 2 && same_table 1 3
}

# Each of the releases stays pending, and is not repeated.
releases_wait() {
	local i pending most=0
	lead 2 || return
	raw 1 lockload fill 256 >fill.log 2>&1 &
	eventually grep -qx held fill.log && cut_off 1 && kill_job raw || return
	for ((i = 0; i < 20; i++)); do
		sleep 1 && pending=$(field 1 pending) || return
		most=$((pending > most ? pending : most))
	done
	holds "$most >= 256 && $most < 270"
}

RANDOM=${seed:-1}
leader_failures=4
[ "$size" != long ] || leader_failures=40
begin_locks "long-lived locks"
scenario "a held lock without waiters writes nothing for 120 s" writes_nothing
scenario "a waiter costs two slots a minute" waiter_costs_two_slots_a_minute
scenario "a holder survives 20 s in which all idle journal disks hang" disks_hang
scenario "a user who floods a group on slow disks gets no holder killed" user_floods
scenario "$leader_failures leader failures kill nobody" leaders_fail $leader_failures
scenario "the smallest journal never fills under churn" journal_never_fills

timing="--heartbeat 800 --election 8000" patience=200 begin_locks "a long election timeout"
patience=200 scenario "a partitioned node leaves room in its queue for barriers" releases_wait
end_locks
