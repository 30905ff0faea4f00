# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Groups in an older log format are upgraded and finalized, idle and under load.  The previous
# release's paxosctl, /bin/ctl-released, then works with them.  Needs virtual time.
. ./cluster/mixed-lib.sh

stream_lines=1500

older_group() { use older 1 2 3 && format_disks 3 && start_cluster 3 && lead 1; }

# The release with the older format cannot run beside this one, so all hosts stop.
upgrade_all() { # host that gets the previous release instead...
	stop_cluster 3 && use new 1 2 3 && use previous "$@" && start_cluster 3 &&
		(($(field 1 log_format) < $(field 1 log_format_max)))
}

# The check runs after the hosts have exchanged their checksums of the last slot.
is_finalized() {
	local host
	sleep 2
	for host in 1 2 3; do
		is "$(field $host log_format_max)" field $host log_format &&
			px $host status kv --check --strict || return
	done
	lacks 'log differs|another history' dmesg
}

# stream HOST NAME LINES OPTION...
stream() { lines_of "$2" "$3" | px "$1" -t 60 propose kv --lines "${@:4}" >/dev/null; }

# The log has exactly these lines of the stream, in their order.
has_stream() { # log name first last
	grep "^$2 " "$1" | cmp - <(lines_of "$2" "$4" | tail -n "+$3")
}

trims_unevenly() {
	older_group && stream 2 resumed 100 --client 9 && values 1 50 && px 2 trim kv 110 &&
		px 3 trim kv "$(px 3 -b barrier kv)" && upgrade_all && lead 3
}

finalizes_under_load() {
	local host pid pids=() start
	netem 3 delay 10ms && start=$(chosen 1) || return
	for host in 1 2 3; do
		stream $host "plain$host" $stream_lines &
		pids+=($!)
		stream $host "client$host" $stream_lines --client $host &
		pids+=($!)
	done
	px 1 wait kv chosen $((start + 1000)) && px 2 upgrade finalize kv || return
	echo "finalized after $(($(chosen 1) - start)) of $((6 * stream_lines)) lines"
	(($(chosen 1) < start + 5 * stream_lines)) || return
	for pid in "${pids[@]}"; do wait "$pid" || return; done
	netem 3 off && is_finalized
}

has_each_line_once() {
	local name
	px 1 learn kv --raw >/tmp/learned || return
	for name in {plain,client}{1,2,3}; do
		has_stream /tmp/learned "$name" 1 $stream_lines || return
	done
	same_logs 3
}

# Neither stream has a checksum of all its lines.
resumes_streams() {
	stream 3 resumed 150 --client 9 && stream 2 client1 $((stream_lines + 20)) --client 1 &&
		px 1 learn kv --raw >/tmp/learned && has_stream /tmp/learned resumed 1 150 &&
		has_stream /tmp/learned client1 1 $((stream_lines + 20))
}

inspected() { json_value "$2" "$(paxosctl -j inspect "$(disk_of "$1")")"; } # host name

disks_agree() {
	sleep 2 && stop_cluster 3 && is "$(inspected 1 checksum)" inspected 2 checksum &&
		is "$(inspected 1 checksum)" inspected 3 checksum && start_cluster 3 && is_finalized
}

widens() {
	netem 3 delay 40ms && sleep 3 && lead 1 && stream 1 wide 8000 && (($(field 1 window) > 512))
}

released_streams() {
	stream 1 "released$1" 600 --client "1$1" && stream 2 "released$1" 1200 --client "1$1" &&
		stream 3 "unnamed$1" 600 && px 1 learn kv --sync --raw >/tmp/learned &&
		has_stream /tmp/learned "released$1" 1 1200 &&
		has_stream /tmp/learned "unnamed$1" 1 600 && px 2 status kv --check --strict
}

released_changes_members() {
	local before
	netem 3 off && before=$(chosen 1) && px 1 member remove kv 3 --force && stop_node 3 &&
		(($(px 2 -b propose kv changed) > before + 2048)) && px 2 status kv --check
}

# A change of the leader puts a no-op after the last value, and host 3 trims through it.
ends_with_a_noop() {
	older_group && values 1 20 && px 1 -b propose kv last >/tmp/last && lead 2 &&
		px 2 trim kv 10 && px 3 trim kv "$(px 3 -b barrier kv)" &&
		(($(field 3 chosen) > $(</tmp/last))) && upgrade_all && lead "$1"
}

true_slot_wins() {
	px 1 upgrade finalize kv && refuses 7 "slot $(</tmp/last)" px 3 propose kv none --after 0 &&
		px 3 propose kv won --after "$(</tmp/last)" && is_finalized
}

# Its leader cannot know the last value's slot, and names its trim point instead.
reported_slot_wins() {
	local slot
	px 1 upgrade finalize kv || return
	slot=$(px 1 -b propose kv lost --after "$(</tmp/last)")
	is $(($(field 3 first) - 1)) echo "$slot" && px 1 propose kv won --after "$slot" && is_finalized
}

# Host 1 still has the last value, so its learner applies a slot that no condition can name.
guide_loop_wins() { # attempts, the known slot or 0
	local trimmed
	trimmed=$(($(field 3 first) - 1)) && px 1 upgrade finalize kv && kernel_listens &&
		insmod /paxos_rivals.ko || return
	at 1 sh -c "echo $2 >/sys/module/paxos_rivals/parameters/append"
	rmmod paxos_rivals && kernel_said attempt &&
		kernel_said "attempt $1 after slot $trimmed: error 0" &&
		is $'last\nfrom the kernel' px 1 learn kv --tail 2 --raw
}

# finalizes_mixed LEADER HOST: host 2 runs the previous release, which has the newest format too.
finalizes_mixed() {
	older_group && values 1 20 && px 1 -b propose kv last >/tmp/last && upgrade_all 2 &&
		lead "$1" && px "$2" upgrade finalize kv &&
		px 2 propose kv won --after "$(</tmp/last)" && is_finalized && agree
}

older_refuses_disk() {
	stop_node 3 && use older 3 && refuses 2 version start_node 3 3 && use new 3 &&
		start_node 3 3 && px 3 -t 60 wait kv ready && agree
}

ok "a module with an older log format loads too" insmod /older.ko
begin "finalizing under load"
ok "hosts of the older release trim at different slots, and are upgraded" trims_unevenly
ok "a follower finalizes while each host runs two ordered streams" finalizes_under_load
ok "each line is in the log once, and in order" has_each_line_once
ok "streams that began in the older format are resumed" resumes_streams
ok "all disks have the same history, and the group restarts" disks_agree
use released 1 2 3
ok "the released paxosctl runs and resumes streams" released_streams 1
use new 1
ok "a long path widens the window" widens
use released 1
ok "the released paxosctl still does" released_streams 2
ok "and it changes the voters" released_changes_members
begin "finalizing an idle log"
ok "the leader has the last value, and a follower has trimmed past it" ends_with_a_noop 2
ok "a condition on that value's slot wins" true_slot_wins
begin "finalizing a log that the leader has trimmed"
ok "the leader has trimmed past the last value" ends_with_a_noop 3
ok "a condition on the slot that a loser is told wins" reported_slot_wins
begin "the kernel guide's conditional loop on such a log"
ok "the leader has trimmed past the last value" ends_with_a_noop 3
ok "the loop wins at once with the slot of paxos_last_value()" guide_loop_wins 1 0
begin "that loop with a slot from before the upgrade"
ok "the leader has trimmed past the last value" ends_with_a_noop 3
ok "the loop loses once, and wins with the reported slot" guide_loop_wins 2 "$(</tmp/last)"
begin "finalizing beside the previous release"
ok "a new host finalizes while the previous release leads" finalizes_mixed 2 1
begin "finalizing with the previous release"
ok "the previous release finalizes while a new host leads" finalizes_mixed 1 2
ok "the older release then refuses a disk, which stays intact" older_refuses_disk
begin "end of finalize"
ok "no kernel warning" no_warning
