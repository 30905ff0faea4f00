# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The log's beginning goes; who needed it is helped by a snapshot.

some() { # name count
	lines_of "$1" "$2" | px 1 -t 120 propose kv --lines >/dev/null
}

trim_all() { # slot nodes...
	local slot=$1 i
	shift
	for i; do
		px "$i" -t 60 wait kv chosen "$slot" && px "$i" -t 30 trim kv "$slot" || return
	done
}

# The trim point, in a file: each test is a process of its own.
trim_point() { cat /tmp/trimmed; }

trims() {
	some "early" 200 || return
	highest 3 >/tmp/trimmed
	some "late" 50 && trim_all "$(trim_point)" 1 2 3
}

below_is_gone() {
	local i
	for i in 1 2 3; do
		first_is $i $(($(trim_point) + 1)) || return
		refuses 5 "the oldest is $(($(trim_point) + 1))" px $i learn kv --from 1 || return
		is 50 sh -c "ip netns exec n$i paxosctl learn kv --raw | grep -c '^late '" || return
	done
}

wrong_trims() {
	refuses 2 '' px 1 -t 5 trim kv $(($(trim_point) + 100000)) || return
	# Less than before: nothing to do, and no harm.
	px 1 -t 5 trim kv 3 && is $(($(trim_point) + 1)) field 1 first
}

# An idle node records its commit index only after half a second, unless a trim waits for it.
trims_the_newest_slot() { # node...
	local node slot began ms
	for node; do
		slot=$(px "$node" -b propose kv newest) && began=${EPOCHREALTIME/./} &&
			px "$node" trim kv "$slot" && ms=$(((${EPOCHREALTIME/./} - began) / 1000)) &&
			echo "$ms ms" && ((ms < 250)) || return
	done
}

survives() {
	stop_cluster 3 && start_cluster 3 && below_is_gone && px 2 -t 30 propose kv "on" &&
		is $(($(trim_point) + 1)) field 2 first
}

needs_snapshot() {
	stop_node 3 && some "while away" "$away" || return
	highest 2 >/tmp/trimmed
	some "since" 30 && trim_all "$(trim_point)" 1 2 || return
	kernel_listens && start_node 3 3 && comes_true 30 says snapshot-needed field 3 state &&
		kernel_said "snapshot needed: no reachable peer has all the slots before"
	local status=$?
	px 3 status kv
	return $status
}

too_old_a_snapshot() {
	refuses 5 "a snapshot of slot $(trim_point) or later" px 3 -t 10 snapshot-installed kv $(($(trim_point) - 10))
}

slow_ring_reads() { in_ring "$1" "delay $(raw_of "$1") 16 3000 $(raw_of "$1") 16 0" | remap "$1"; } # node

# The snapshot's table needs a slow read, because the small values evict its slots from memory.
# The trim needs none: it starts from a table that the large values make each node keep.
trim_overtakes_a_table() {
	local request slot=$(($(trim_point) + 10))
	some "small" 1500 && long_lines 300 | px 1 -t 60 propose kv --lines >/dev/null || return
	highest 2 >/tmp/trimmed
	some "since" 30 && slow_ring_reads 1 && slow_ring_reads 2 || return
	refuses 5 "a snapshot of slot $(trim_point) or later" px 3 -t 30 snapshot-installed kv $slot &
	request=$!
	sleep 0.5
	trim_all "$(trim_point)" 1 2 && first_is 1 $(($(trim_point) + 1)) &&
		first_is 2 $(($(trim_point) + 1)) && heal 1 && heal 2 && wait $request
}

installs() {
	px 3 -t 30 snapshot-installed kv "$(trim_point)" && px 3 -t 60 wait kv ready || return
	# A node is ready before it has fetched the later slots.
	px 3 -t 60 wait kv chosen "$(highest 2)" || return
	is $(($(trim_point) + 1)) field 3 first &&
		is 30 sh -c "ip netns exec n3 paxosctl learn kv --raw | grep -c '^since '" &&
		px 3 -t 30 propose kv "back" && same_tails
}

same_tails() { same_logs 3 $(($(trim_point) + 1)); }

after_all_restart() {
	stop_cluster 3 && start_cluster 3 && same_tails && px 3 -t 30 propose kv "and on" && same_tails
}

# What the first slots said, the configuration too, is known to nobody any more.
joins_trimmed() {
	join_node 4 4 1 2 3 && px 1 -t 60 member add kv 4 "$(address 4)" || return
	comes_true 30 says snapshot-needed field 4 state || { px 4 status kv; return 1; }
	comes_true 30 refuses 2 'run paxosctl snapshot-installed' px 1 -t 0.5 member promote kv 4 || return
	px 4 -t 30 snapshot-installed kv "$(trim_point)" && px 1 -t 60 member promote kv 4 &&
		px 4 -t 60 wait kv voter && px 4 -t 60 propose kv "from the fourth" || return
	is $(($(trim_point) + 1)) field 4 first
}

# Write more than a ring of 16 MiB holds.
makes_room() {
	local i
	stop_cluster 3 || return
	paxosctl format "$(disk_of 1)" --cluster new --node 1 --voters 1 --size 16M --force
	start_node 1 1 && px 1 -t 30 wait kv leader || return
	long_lines 300 >/tmp/lines
	for i in $(seq "$(per_size 5 5 10)"); do
		px 1 -t 60 propose kv --lines </tmp/lines >/dev/null || return
		px 1 -t 30 trim kv "$(chosen 1)" || return
	done
	px 1 status kv
	stop_node 1 && start_node 1 1 && px 1 -t 60 propose kv "room"
}

retaining() { options="--retain $1" start_node 1 1 && px 1 -t 60 wait kv ready; } # slots

# Nobody trims by hand.
keeps_the_newest() {
	retaining 500 && some "kept" 2500 && comes_true 30 eval '[ "$(field 1 first)" -gt "$(($(chosen 1) - 1600))" ]' &&
		[ "$(field 1 first)" -le "$(($(chosen 1) - 499))" ]
}

# More than the journal takes, whatever is to be kept.
never_full() {
	local i first
	stop_node 1 && retaining 1000000 || return
	first=$(field 1 first)
	long_lines 300 >/tmp/lines
	for ((i = 0; i < 20; i++)); do
		px 1 -t 60 propose kv --lines </tmp/lines >/dev/null || { px 1 status kv; return 1; }
		[ "$i" -lt 3 ] || [ "$(field 1 first)" = "$first" ] || break
	done
	echo "$i times 300, from slot $first to $(field 1 first)"
	[ "$(field 1 first)" -gt "$first" ]
}

three_stay_healthy() {
	local i options="--retain 100000"
	anew 3 && yes "$(printf %016000d 0)" | head -n 300 >/tmp/lines || return
	for i in 1 2 3 4 5; do
		px 1 -t 60 propose kv --lines </tmp/lines >/dev/null || return
	done
	for i in 1 2 3; do
		[ "$(field $i first)" -gt 1 ] &&
			comes_true 90 refuses 0 "is healthy" px $i status kv --check || return
	done
	stop_cluster 3
}

# One trims for all; who is away is told nothing.
trims_everywhere() {
	local slot i
	some "for all" 100 && slot=$(highest 3) && some "kept by all" 20 || return
	for i in 1 2 3; do
		px $i -t 60 wait kv chosen "$slot" || return
	done
	refuses 0 "were also asked to trim" px 2 -t 30 trim kv "$slot" --all || return
	for i in 1 2 3; do
		comes_true 30 says $((slot + 1)) field $i first || return
	done
}

# More than the window: what is in memory needs no journal.
away=1000
. ./hosts.sh
begin "trimming"
ok "format three to trim" format_disks 3
ok "start to trim" start_cluster 3
ok "each trims" trims
ok "what is below is gone, exit 5 tells the first there is" below_is_gone
ok "a trim too far is refused, one too short does nothing" wrong_trims
ok "all stop, all start: trimmed still" survives
ok "one trims for all" trims_everywhere
ok "a node that was away needs a snapshot, and says so" needs_snapshot
ok "an old snapshot does not help, and it is said which would" too_old_a_snapshot
ok "a snapshot is refused if a trim passes it while a peer builds its table" trim_overtakes_a_table
ok "snapshot-installed brings it back" installs
ok "they restart as they were" after_all_restart
ok "a node that joins then needs a snapshot too" joins_trimmed
ok "stop the fourth" stop_node 4
if [ "$size" != small ]; then
	ok "a trim through the newest slot does not wait for an idle timer" trims_the_newest_slot 1 2 3
	ok "trimming makes room, time and again" makes_room
	ok "stop the trimmed one" stop_node 1
	ok "retain: a log that trims itself" keeps_the_newest
	ok "retain: the journal never fills up" never_full
	ok "stop the one that trims itself" stop_node 1
	! thorough || ok "retain: three voters stay healthy as journals fill" three_stay_healthy
else
	ok "stop the trimmed ones" stop_cluster 3
fi
