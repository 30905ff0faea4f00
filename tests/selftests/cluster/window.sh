# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A group with the smallest journals widens its window on a long path, and then survives a restart,
# a membership change and full journals.  Callers that find the window full take turns.
# Needs virtual time.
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

# Neither proposal adds a value to the log.
only_success_names_window() {
	at 1 ./ask <<-EOF
	propose group=kv proposal{ value=9500 client=7 sequence=9500 ordered } \
		=> group=kv result{ cookie=0 error=0 slot=[1-9]* ballot=* window=[1-9]??* } ok
	propose group=kv proposal{ value=x after=0 } => group=kv result{ cookie=0 error=57 slot=* \
		message=not appended: the last value is in slot * } ok
	EOF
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

# Print the microseconds of each call in which an engine cancels requests during the command.
time_cancellations() { # command...
	local traces=/sys/kernel/tracing status=0
	[ -d $traces/events ] || mount -t tracefs none $traces || return
	echo paxos_dispatch_due >$traces/set_ftrace_filter &&
		echo function_graph >$traces/current_tracer && "$@" >&2 || status=1
	sed -n 's/.* \([0-9]*\)\.[0-9]* us .*/\1/p' $traces/trace
	echo nop >$traces/current_tracer && echo >$traces/set_ftrace_filter && return $status
}

# Node 2 is cut off with two full windows, which were submitted in a burst and so expire together.
streams_time_out() {
	local i pids=() pending
	seq 100000 >/tmp/lines
	for i in 1 2; do
		px 2 -t 2 propose kv --lines --client "2$i" </tmp/lines >/dev/null &
		pids+=($!)
	done
	sleep 0.45 && cut_off 2 && sleep 0.5 && pending=$(field 2 pending)
	for i in "${pids[@]}"; do wait "$i"; [ $? = 3 ] || return; done
	echo "$pending were pending" && ((pending > 4000))
}

# The longest call takes 4 ms.
timeouts_are_spread() {
	anew 3 && lead 1 && netem 3 delay 40ms && sleep 3 && wide_stream 1 4000 &&
		time_cancellations streams_time_out >/tmp/calls && netem 3 off || return
	awk '{ sum += $1; most = $1 > most ? $1 : most }
		END {
			print NR, "calls took", sum, "us, and the longest", most
			exit !NR || most > 10000
		}' /tmp/calls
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
ok "the result of a chosen value names that window, and a failure does not" only_success_names_window
if thorough; then
	ok "the stream is whole after a restart with many slots in flight" restarts_in_flight
	ok "a membership change waits for the wide window" change_takes_wide_window
	ok "the group restarts with full journals, and continues after a trim" survives_full_journals
	begin "many streams in a wide window"
	ok "48 streams do not overflow the queue" streams_share_window
	begin "a wide window that times out"
	ok "thousands of timeouts do not hold the engine for 10 ms" timeouts_are_spread
fi

# proposals VALUE ATTRIBUTES FIRST LAST: print a request for programs/ask.c, with a proposal for
# each of these numbers.  The number replaces %d in the attributes.
proposals() {
	printf 'post propose group=kv'
	# shellcheck disable=SC2046,SC2059 # one word for each number
	printf " proposal{ value=$1 $2 timeout_ms=60000 }" $(seq "$3" "$4")
	echo
}

# The core takes the first 768 values, and the others wait in the backlog.  Caller c is no stream.
# Of the 34 streams, a ends early in its long turn, and 32 remain after d.
waiting_callers() {
	local i stream='ordered sequence=%d client'
	for i in 0 1 2; do
		echo "socket $i" && proposals first "$stream=1" $((256 * i + 1)) $((256 * i + 256))
	done
	echo socket 3 && proposals a "$stream=2" 1 20 && proposals b "$stream=3" 1 200 &&
		echo socket 4 && proposals b "$stream=3" 201 264 &&
		proposals c 'client=4 sequence=%d' 1 12 && proposals d "$stream=5" 1 1 &&
		proposals e "$stream=6" 1 12 && proposals others 'ordered sequence=1 client=%d' 7 36
}

callers_take_turns() {
	local count=$((768 + 20 + 264 + 12 + 1 + 12 + 30))
	anew 1 && px 1 barrier kv && dmsetup suspend disk1 || return
	{
		waiting_callers && comes_true 10 is $count field 1 pending >&2
		dmsetup resume disk1 && printf '%s\n' 'socket 5' 'until status group=kv => ... pending=0 ...'
	} | at 1 ./ask &&
		is "768 first 20 a 256 b 8 c 1 d 8 e 30 others 8 b 4 c 4 e" \
			eval 'px 1 learn kv --raw | uniq -c | xargs'
}

begin "callers behind a full window"
ok "a turn has 8 values, or 256 for one of more than 32 streams" callers_take_turns
begin "end of the wide window"
