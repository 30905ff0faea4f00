# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A group with the smallest journals widens its window on a long path, and then survives a restart,
# a membership change and full journals.  Needs virtual time.
. ./hosts.sh

# wide_stream NODE COUNT: bring the stream to that many lines.
wide_stream() { seq "$2" | px "$1" -b propose kv --lines --client 7 >/tmp/slots; }
has_stream() { px "$1" learn kv --raw | cmp - <(seq "$2"); } # node count

stays_narrow() { wide_stream 1 1500 && is 256 field 1 window; }

# With 256 lines in each round trip, this would take 2.5 s.
widens() {
	local began took
	netem 3 delay 40ms && sleep 3 && began=${EPOCHREALTIME/./} && wide_stream 1 9500 || return
	took=$(((${EPOCHREALTIME/./} - began) / 1000))
	echo "$took ms, window $(field 1 window)"
	((took < 1800 && $(field 1 window) > 1024))
}

# If each stream took the whole window, they would overflow the group's queue.
streams_share_window() {
	local i pids=()
	seq 3000 >/tmp/lines && : >/tmp/errors && anew 3 && lead 1 && netem 3 delay 40ms && sleep 3 &&
		wide_stream 1 4000 || return
	for i in {1..48}; do
		nsenter --net=/run/netns/n1 paxosctl propose kv --lines </tmp/lines >/dev/null 2>>/tmp/errors &
		pids+=($!)
	done
	sleep 1.2 && kill -9 "${pids[@]}"
	wait
	netem 3 off && is "" cat /tmp/errors
}

# The followers' votes are lost, so all nodes stop with undecided slots.
restarts_in_flight() {
	local i pending=0
	wide_stream 1 15000 &
	for ((i = 0; i < 50 && pending <= 1024; i++)); do
		usleep 30000 && pending=$(field 1 pending)
	done
	tc qdisc replace dev v1 root netem loss 100% && sleep 0.2 && stop_node 2 && stop_node 3 &&
		stop_node 1
	wait $! && return 1
	tc qdisc del dev v1 root && echo "$pending were in flight" && ((pending > 1024)) &&
		start_cluster 3 && wide_stream 2 15000 && has_stream 3 15000
}

change_takes_wide_window() {
	local before
	netem 3 off && px 1 trim kv "$(px 1 -b barrier kv)" --all && before=$(chosen 1) &&
		px 1 member remove kv 3 --force && px 2 --idempotent member remove kv 3 --force &&
		(($(chosen 2) >= before + 2048)) && stop_node 3 && px 2 propose kv changed
}

survives_full_journals() {
	local status=0
	netem 2 delay 40ms && long_lines 800 >/tmp/large || return
	px 1 -t 5 propose kv --lines --client 8 </tmp/large >/dev/null || status=$?
	((status == 3 || status == 4)) && netem 2 off && refuses 4 trim px 1 -t 5 propose kv more &&
		stop_cluster 2 && start_node 1 2 && start_node 2 2 && px 1 -t 60 wait kv leader &&
		px 1 -t 60 trim kv "$(px 1 -t 60 -b barrier kv)" --all && is_well 1 && is_well 2 &&
		px 2 propose kv --lines --client 8 </tmp/large >/dev/null && same_logs 2
}

begin "a wide window"
ok "a group with the smallest journals" eval 'format_disks 3 --size 16M && start_cluster 3 && lead 1'
ok "a stream without delay keeps the narrow window" stays_narrow
ok "at 80 ms, the window widens, and propose uses it" widens
if thorough; then
	ok "the stream is whole after a restart with many slots in flight" restarts_in_flight
	ok "a membership change waits for the wide window" change_takes_wide_window
	ok "the group restarts with full journals, and continues after a trim" survives_full_journals
	begin "many streams in a wide window"
	ok "48 streams do not overflow the queue" streams_share_window
fi
begin "end of the wide window"
