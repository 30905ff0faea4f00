# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What becomes of a node whose disk rots beyond what parity can rebuild (rule 9, rule 7).

some() { # text count
	lines_of "$1" "$2" | px 1 -t 120 propose kv --lines >/dev/null
}

holds() { # node line: once
	[ "$(px "$1" learn kv --raw 2>/dev/null | grep -cFx -- "$2")" = 1 ]
}

# found NODE NAME: what its last start found, as status has it.
found() { json_value "$2" "$(px "$1" -j status kv | sed 's/.*"replay"://')"; }

# Of the last write on node 4's disk: sequence, and where its first and last sector stand.
last_batch() {
	od -A n -t u8 -v -w512 -j 8192 -N $((4 << 20)) "$(disk_of 4)" |
		awk '$62 > top { top = $62; first = $63 } $62 == top { last = $63 }
			END { print top, first, last }'
}

# A write of which one sector never arrived.  Nobody else is there to miss it.
a_write_is_torn() {
	local sequence first last blank=/tmp/blank disk traces=/sys/kernel/tracing
	disk=$(disk_of 4)
	paxosctl format "$disk" --cluster new --node 4 --voters 4 --force >/dev/null || return
	dd if="$disk" of=$blank bs=1M count=5 2>/dev/null
	start_node 4 0 && px 4 -t 30 wait kv leader >/dev/null && is null found 4 torn || return
	px 4 -t 30 propose kv "before" && stop_node 4 || return
	read -r sequence first last < <(last_batch)
	echo "batch $sequence stands at $first to $last"
	dd if=$blank of="$disk" bs=512 skip=$((last / 512)) seek=$((last / 512)) count=1 \
		conv=notrunc,fsync 2>/dev/null || return
	[ -d $traces/events ] || mount -t tracefs none $traces || return
	echo 1 >$traces/events/paxos/enable
	start_node 4 0 && px 4 -t 30 wait kv leader && px 4 -t 30 propose kv "after" || return
	echo 0 >$traces/events/paxos/enable
	px 4 -j status kv
	is "$sequence" found 4 torn && is $((sequence - 1)) found 4 batches || return
	dmesg | grep "torn batch $sequence was dropped" || return
	grep paxos $traces/trace | tail -n 20
	grep -q "paxos_recovery: .* torn=$sequence damaged=0 .* error=0 lost=\"\"" $traces/trace &&
		grep -q "paxos_journal_write: .* sequence=$((sequence + 1)) " $traces/trace &&
		grep -q "paxos_journal_written: .* sequence=$((sequence + 1)) .*error=0" $traces/trace
}

a_value_rots() { # between two starts
	local at slot
	some "a value that stays" 20 &&
		slot=$(px 1 -t 30 -j propose kv "a value that will rot" | sed 's/.*"slot":\([0-9]*\).*/\1/') &&
		px 2 -t 30 wait kv chosen "$slot" >/dev/null && stop_node 2 || return
	at=$(offset_of 2 "a value that will rot")
	echo "slot $slot at $at"
	[ -n "$at" ] && destroy 2 "$at" 8 && start_node 2 3 || return
	comes_true 60 holds 2 "a value that will rot" && px 2 -t 60 wait kv ready &&
		is ok field 2 state && is 1 found 2 damaged && is "$slot" found 2 first_damaged &&
		same_logs 3
}

still_repaired() { # after one more start
	stop_node 2 && start_node 2 3 && px 2 -t 60 wait kv ready && is ok field 2 state &&
		is 0 found 2 damaged && same_logs 3
}

# What is no longer in memory is read from the disk.
a_value_rots_meanwhile() {
	local at
	some "another that will rot" 10 && some "so that it leaves memory, line" 1200 || return
	px 3 -t 60 wait kv chosen "$(highest 3)" >/dev/null || return
	at=$(offset_of 3 "another that will rot 5")
	echo "at $at"
	[ -n "$at" ] && destroy 3 "$at" 8 || return
	comes_true 60 holds 3 "another that will rot 5" && is ok field 3 state && same_logs 3
}

# The first batch stands at 8192, eight sectors long, a header at each end.
more_than_a_value_rots() {
	stop_node 3 && destroy 3 8192 512 && spoil 3 $((8192 + 7 * 512)) 512 || return
	start_node 3 3 && comes_true 60 says forgotten field 3 state
	local status=$?
	px 3 status kv
	[ $status = 0 ] && px 3 status kv | grep '^found: ' && dmesg | grep 'has lost durable state'
}

forgotten_for_good() {
	stop_node 3 && start_node 3 3 && comes_true 60 says forgotten field 3 state &&
		px 1 -t 60 propose kv "two are enough"
}

a_header_rots() { # the other copy is enough
	stop_node 2 && destroy 2 8192 512 && start_node 2 3 && px 2 -t 60 wait kv ready &&
		is ok field 2 state
}

# Node 3 goes in the midst of many values: one of them it has accepted, and never wrote
# down that it was chosen.  Then 1 and 2 lose that one.
one_copy_is_left() {
	local load node slot at last_copy i=0
	[ "$(leader 1)" != 3 ] || px 3 -t 60 leader transfer kv 1 || return
	rm -f /tmp/enough
	while [ ! -e /tmp/enough ]; do
		echo "one of many: $((i += 1));"
	done | px 1 -t 120 propose kv --lines >/dev/null &
	load=$!
	px 3 -t 60 wait kv chosen 100 && stop_node 3
	touch /tmp/enough
	wait $load || return
	some "so that it leaves memory, line" 1200 && px 1 -j learn kv >/tmp/log || return
	stop_node 1 && stop_node 2 && start_node 3 3 || return
	comes_true 60 says no-quorum field 3 state || return
	slot=$(($(chosen 3) + 1))
	last_copy=$(sed -n 's/.*"slot":'$slot',.*"value":"\(.*\)".*/\1/p' /tmp/log)
	echo "slot $slot: $last_copy; at $(offset_of 3 "$last_copy") of node 3"
	[ -n "$last_copy" ] && [ -n "$(offset_of 3 "$last_copy")" ] || return
	echo "$last_copy" >/tmp/last_copy
	for node in 1 2; do
		at=$(offset_of $node "$last_copy")
		[ -n "$at" ] && destroy $node "$at" 8 && start_node $node 3 || return
	done
}

all_have_it_again() {
	local node
	for node in 3 1 2; do
		comes_true 60 holds $node "$(cat /tmp/last_copy)" || { echo "node $node"; return 1; }
	done
	is ok field 1 state && is ok field 2 state && same_logs 3
}

# A configuration rots: node 3 has four voters in its log, and must never count three.

four_vote() {
	join_node 4 4 1 2 3 && px 1 -t 100 member add kv 4 "$(address 4)" &&
		px 2 -t 100 member promote kv 4 && some "so that they leave memory, line" 2200
}

# A disk without a fault that has three voters where the others have four.

misleads() { # node
	local slot
	slot=$(paxosctl -j inspect "$(disk_of "$1")" --records |
		sed -n 's/.*"slot":\([0-9]*\),.*"type":"config".*/\1/p' | sort -n | tail -n 1)
	/selftests/misled "$(disk_of "$1")" "$slot" && echo "$slot" >/tmp/misled
}

is_outvoted() { # node: it says so, and what to do; the others go on
	stop_node "$1" && watch "$1" && misleads "$1" && start_node "$1" 4 &&
		is_state "$1" suspended "know other members since slot $(cat /tmp/misled);" &&
		comes_told '"suspended".*know other members' &&
		px "$1" status kv | grep "^do: .*member replace kv $1 NEW" &&
		dmesg | grep "node $1 has stopped voting: its peers disagree about the membership" &&
		px 1 -t 60 propose kv "by the three that agree"
	local status=$?
	watch_off
	return $status
}

agrees_again() { # node
	stop_node "$1" && /selftests/misled "$(disk_of "$1")" "$(cat /tmp/misled)" &&
		start_node "$1" 4 && is_well "$1" && knows_four_voters "$1" && same_logs 4
}

knows_four_voters() { # node
	px "$1" status kv | tee /dev/stderr | grep -q '/4 (3 needed)'
}

# Each batch with a configuration: where its payload begins, behind one header.
configurations_of() { # node
	paxosctl -j inspect "$(disk_of "$1")" --records |
		sed -n 's/.*"offset":\([0-9]*\),.*"type":"\([a-z-]*\)".*/\1 \2/p' |
		awk '{ records[$1]++ } $2 == "config" { has[$1] = 1 }
			END { for (at in has) print at + 512 * int((96 + 64 * records[at] + 487) / 488) }'
}

configurations_rot() { # node
	local at found=0
	for at in $(configurations_of "$1"); do
		destroy "$1" "$at" 480 && found=$((found + 1))
	done
	echo "$found are hit"
	[ $found -ge 2 ]
}

trims_with_what_peers_have() {
	px 3 -t 30 trim kv 2000 && stop_node 3 && start_node 3 4 && px 3 -t 60 wait kv ready &&
		knows_four_voters 3
}

parts() { # into 1, 3 and 2, 4: each is half of the voters
	ip link add away type bridge && ip link set away up &&
		ip link set v1 master away && ip link set v3 master away
}

halves_choose_nothing() {
	local node status
	parts || return
	for node in 3 4; do
		px $node -t 5 propose kv "by half of the voters"
		status=$?
		[ $status = 3 ] || [ $status = 4 ] || { echo "node $node: exit $status"; return 1; }
	done
	ip link set v1 master br0 && ip link set v3 master br0 && ip link del away &&
		px 3 -t 60 propose kv "by all of them"
}

# Node 2 alone still has the slots, but not the configurations in them, nor has anybody.
makes_no_table_without_them() {
	local node
	configurations_rot 2 || return
	for node in 1 4; do
		px $node -t 30 trim kv 2000 || return
	done
	refuses 2 "is corrupt; await repair" px 2 -t 3 trim kv 1900 &&
		is_state 2 snapshot-needed "is corrupt here, and no reachable peer has it" || return
	join_node 5 5 1 2 3 && px 1 -t 60 member add kv 5 "$(address 5)" || return
	px 5 -t 3 snapshot-installed kv 1900 && return 1
	px 5 -t 30 snapshot-installed kv 2000 && comes_true 30 knows_four_voters 5
}

a_snapshot_mends_it() {
	px 2 -t 30 snapshot-installed kv 2000 && is_well 2 && stop_node 2 && start_node 2 4 &&
		is_well 2 && knows_four_voters 2
}

. ./hosts.sh
begin "corrupt records"
ok "format three that will rot" format_disks 3
ok "start to rot" start_cluster 3
ok "a value rots, the node votes on and repairs it" a_value_rots
ok "it stays repaired" still_repaired
ok "a value rots on the disk of a node that runs" a_value_rots_meanwhile
ok "one header of two rots: nothing is lost" a_header_rots
ok "more than a value rots: the node has forgotten" more_than_a_value_rots
ok "it has forgotten for good, the others go on" forgotten_for_good
ok "stop those that rotted" stop_cluster 3
ok "format three more" format_disks 3
ok "start them" start_cluster 3
ok "one copy is left, at a node far behind" one_copy_is_left
ok "all have it again" all_have_it_again
ok "stop them" stop_cluster 3
ok "format three, for four voters" format_disks 3
ok "start three" start_cluster 3
ok "a fourth votes, and much is chosen" four_vote
ok "a node whose disk has another configuration is outvoted, and says so" is_outvoted 2
ok "with the right one it votes again" agrees_again 2
ok "configurations rot while node 3 runs" configurations_rot 3
ok "a trim there waits until peers have given them" trims_with_what_peers_have
ok "half of four voters choose nothing" halves_choose_nothing
ok "no table is made without them, not for a peer either" makes_no_table_without_them
ok "a snapshot mends it" a_snapshot_mends_it
ok "stop all five" stop_cluster 5
ok "a torn write is dropped; status, log and trace say so" a_write_is_torn
ok "stop the torn one" stop_node 4
