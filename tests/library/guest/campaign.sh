# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The key-value example under load and faults.  Each fault takes a host, checks that it had its
# intended effect, and ends with three working hosts.
. /library/servers.sh
. /library/load.sh

count() { echo "$1" >>/tmp/events; }
counted() { grep -cx "$1" /tmp/events; }
pause() { usleep $((RANDOM % $1 * 1000)); } # at most this many milliseconds

crash() { # host
	kill_server "$1" && count kill || return
	[ -z "$(find "$(directory "$1")" -name 'tail-*' -size +8 2>/dev/null)" ] || count tail
}

kill_one() { crash "$1" && pause 200 && serve "$1"; }

kill_all() { crash 1 && crash 2 && crash 3 && serve 1 2 3; }

kill_while_saving() {
	ask "$1" SAVE &>/dev/null &
	pause 8 && crash "$1" && serve "$1"
}

kill_while_fetching() {
	# shellcheck disable=SC2046 # two hosts
	save_and_trim "$1" $(others "$1") && crash "$1" && wipe "$1" && launch "$1" && pause 60 &&
		crash "$1" && serve "$1" && count transfer
}

restart_node() { stop_node "$1" && pause 300 && start_node "$1" 3 && serving "$1" && count restart; }

isolate() { links_of block "$1" && ! px "$1" -t 1.5 barrier kv && count partition; }

isolate_leader() {
	local host
	host=$(leader "$1") && isolate "$host" && pause 500 && links_of unblock "$host" &&
		serving "$host"
}

# The peers keep the last 1,024 slots in memory even after a trim.  The leader also retransmits what
# it has queued for the host, so large values fill that queue first.
leave_behind() {
	local peers slot
	read -ra peers < <(others "$1")
	fill "${peers[0]}" 8 && fill "${peers[0]}" 8 && values "${peers[0]}" 1100 &&
		slot=$(chosen "${peers[0]}") && save_and_trim "${peers[@]}" &&
		soon trimmed_past "${peers[0]}" "$slot" && soon trimmed_past "${peers[1]}" "$slot"
}

# The running server has to replace its state.
long_partition() {
	local before
	before=$(restores "$1")
	isolate "$1" && leave_behind "$1" && links_of unblock "$1" && serving "$1" &&
		[ "$(restores "$1")" -gt "$before" ] && count transfer
}

long_outage() {
	crash "$1" && stop_node "$1" && leave_behind "$1" && start_node "$1" 3 && count restart &&
		soon says snapshot-needed field "$1" state && serve "$1" && count transfer
}

# The library has to trim by itself.  A small value fills a whole block of the journal.
until_trimmed() { # host command...
	local first end=$((SECONDS + 120))
	first=$(field "$1" first) || return
	until trimmed_past "$1" "$first"; do
		[ $SECONDS -lt $end ] && "${@:2}" >/dev/null || return
	done
	count trim
}

large_values() { until_trimmed "$1" fill "$1" 20; }

small_values() {
	local host
	host=$(leader "$1") && until_trimmed "$1" px "$host" bench kv --force --clients 1 --size 64 --seconds 0.1
}

faults=(small_values kill_all kill_while_saving restart_node long_partition kill_while_fetching)
! thorough || faults+=(isolate_leader long_outage large_values kill_while_saving
		       kill_while_saving kill_all kill_one{,}{,,,,,,,,,,})

run_faults() { # kills
	local fault host
	RANDOM=${seed:-1}
	: >/tmp/events
	while [ "$(counted kill)" -lt "$1" ]; do
		for fault in "${faults[@]}"; do
			host=$((RANDOM % 3 + 1))
			pause 300
			"$fault" $host >/tmp/fault 2>&1 ||
				{ cat /tmp/fault; echo "$fault $host failed"; return 1; }
		done
	done
}

survives_faults() { # kills
	local event
	new_group 3 && px 1 bench kv --clients 1 --size 8 --seconds 0.1 >/dev/null &&
		serve 1 2 3 && fill 1 "$large_keys" && save_and_trim 1 2 3 &&
		under_load "1 2 3" run_faults "$1" || return
	for event in "${events[@]}"; do
		note "$event: $(counted "$event")"
		[ "$(counted "$event")" -gt 0 ] || return
	done
	note "snapshot: $(cat /tmp/server?/output | grep -c '^kv: saved a snapshot')"
	lacks damaged find /tmp/server? && same_state 1 2 3
}

new_host() { # host id member...
	add_host "$@" && launch "$1" && serving "$1" && [ "$(restores "$1")" -gt 0 ]
}

replace_host() {
	crash 3 && stop_node 3 && save_and_trim 1 2 && new_host 4 4 1 2 &&
		px 1 -t 60 member replace kv 3 4
}

# Once host 4 is gone, every value needs the vote of host 1.  After the barrier, that host
# therefore has all acknowledged values, and the history must stay linearizable.
salvage() {
	crash 4 && stop_node 4 && px 1 -t 60 barrier kv && pause 300 && crash 2 && stop_node 2 &&
		crash 1 && stop_node 1 && paxosctl salvage "$(disk_of 1)" --force && start_node 1 1 &&
		serve 1 && rm -r /tmp/server3 && new_host 5 5 1 && new_host 3 6 1 &&
		px 1 -t 60 member promote kv 5 && px 1 -t 60 member promote kv 6
}

is_linearizable() { # least
	local host
	for host in 1 2 3 4 5; do
		[ -s /tmp/history/$host ] || { echo "host $host had no clients"; return 1; }
	done
	linearizable "$1" >>/tmp/notes
}

# The new member's no-ops precede the value.
raw_log_is_refused() {
	local host
	new_group 3 && add_host 4 4 1 2 3 && px 1 propose kv blue --after 0 &&
		px 1 bench kv --force --clients 1 --size 8 --seconds 0.1 >/dev/null || return
	for host in 1 4; do
		launch $host && soon grep "belongs to another application" "$(output $host)" &&
			lacks libpaxos px $host claim list kv || return
	done
	soon px 1 status kv --check && is blue eval 'px 2 learn kv --raw | head -n 1'
}

kills=1 operations=500 large_keys=8 events=(kill restart partition transfer trim)
if thorough; then
	# With 6 MB of state, the library appends to the tail instead of saving at every trim.
	large_keys=120 events+=(tail)
fi
[ "$size" != long ] || kills=100 operations=10000

begin_group "a mistyped name"
check "a raw log with one value is refused, whatever surrounds it" raw_log_is_refused

begin_group "faults under load, seed ${seed:-1}"
check "all hosts have the same state after kills, restarts and partitions" survives_faults $kills
check "a blank host replaces a dead one" then_equal "1 2 4" replace_host
check "the last host is salvaged, and two blank hosts join it" then_equal "1 3 5" salvage
check "the history of all of this is linearizable" is_linearizable $operations
