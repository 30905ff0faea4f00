# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# propose --lines: order, repeated runs, and what the exit status says.  Needs virtual time.
. ./enroll-lib.sh

fresh() { new_group "$@" >/dev/null && settled 3 1 2 3 >/dev/null && lead 1; }

# Like px in the background, but $! is the process of paxosctl.
spawn() { nsenter --net="/run/netns/n$1" paxosctl "${@:2}" <&0 & }

input() { lines_of "$1" "$2" >/tmp/input; } # name count
logged() { px "$1" learn kv --sync --raw >/tmp/log && sed -n "/^$2 /p" /tmp/log; } # node name
is_input() { logged "$@" >/tmp/logged && cmp /tmp/logged /tmp/input; }
stream() { px "$1" -b propose kv --lines "${@:2}" </tmp/input >/tmp/slots; } # node option...

transfers() { px 1 leader transfer kv 3 && px 3 leader transfer kv 2 && px 2 leader transfer kv 1; }
lossy_transfers() { netem 3 delay 5ms loss 10% && transfers; }
outage() { cut_off 1 && sleep 3 && plug_in 1; }

keeps_order() { # node disturbance option...
	local name=$1$2$# status=0
	input "$name" 2500 && lead 1 && netem 3 delay 5ms || return
	spawn "$1" propose kv --lines "${@:3}" </tmp/input >/dev/null
	sleep 0.05 && "$2" && wait $! || status=$?
	netem 3 off && [ $status = 0 ] && is_input 3 "$name"
}

# The kill comes before the second commit, because two windows hold nearly all of the input.
repeats_after_kill() {
	local count
	input killed 2500 && netem 3 delay 20ms || return
	spawn 2 -b propose kv --lines --client 7 </tmp/input >/tmp/slots
	until [ -s /tmp/slots ]; do usleep 20000; done
	usleep 30000 && kill -9 $!
	wait $!
	netem 3 off && sleep 1 && count=$(logged 3 killed | wc -l) && ((count > 8 && count < 2500)) &&
		refuses 0 "skipped $count lines" stream 3 --client 7 && is_input 1 killed &&
		is $((2500 - count)) grep -c . /tmp/slots
}

repeats_nothing() { refuses 0 "skipped 2500 lines" stream 1 --client 7 && is_input 1 killed; }

other_input_is_refused() {
	input other 3000 && refuses 2 "line 1 differs" stream 1 --client 7 &&
		input killed 20 && refuses 2 "already proposed 2500 values" stream 1 --client 7 &&
		input other 20 &&
		px 1 propose kv single --client 8 --seq 5 && refuses 3 "previous value" stream 1 --client 8 &&
		refuses 3 "do not repeat this run" stream 1 --client 8 && is "" logged 1 other
}

fragment_is_refused() {
	printf 'cut 1\ncut' | refuses 2 "no ending" px 1 propose kv --lines --client 4 &&
		input cut 2 && stream 2 --client 4 && is_input 1 cut
}

# With a client id, a file's last line waits for its ending.
unterminated_file() {
	printf 'open 1\n\nopen 2' >/tmp/input && lacks warning eval 'stream 1 2>&1' &&
		refuses 2 "newline (echo >>FILE); at least the first 1 lines" stream 1 --client 12 &&
		echo 0 >>/tmp/input && stream 2 --client 12 &&
		is "open 1 open 2 open 1 open 20" eval 'logged 1 open | xargs' &&
		printf 'open 3\0open' |
		refuses 2 ">>FILE); at least the first 1 lines are chosen; then repeat the run, unless 512" \
			px 1 propose kv -z --client 13
}

# Sequence numbers count the values, and messages count the lines.
empty_lines() {
	input gap 3 && stream 1 --client 14 && lines_of gap 5 | sed 's/$/\r\n\r/' >/tmp/input &&
		refuses 0 "skipped 5 lines" stream 2 --client 14 && input gap 5 && is_input 1 gap &&
		printf '\ngap 1\n\nother\n' | refuses 2 "line 4 differs" px 1 propose kv --lines --client 14 &&
		printf '\nrest 1\n\nrest 2\n\n%040000d\n' 0 |
		refuses 2 "line 6 is the first that failed: value is 40000 bytes; at most 32768 are allowed; the first 4 lines are chosen" \
			px 1 propose kv --lines
}

lone_carriage_return() {
	printf 'lone 1\r\n\r' | px 1 propose kv --lines --client 17 && is "lone 1" px 1 learn kv --tail 1 --raw
}

# The same input would fail again.
long_line_is_removed() {
	printf 'long 1\n%040000d\nlong 2\n' 0 |
		refuses 2 "shorten or remove that line, and repeat" px 1 propose kv --lines --client 18 &&
		input long 2 && stream 1 --client 18 && is_input 1 long
}

mistyped_group() {
	local began=$SECONDS
	{ sleep 0.3 && echo value; } | refuses 5 "no group typo" px 1 -t 10 propose typo - &&
		((SECONDS - began < 5))
}

# Descriptor 7 feeds a producer on node 2, whose process is $!.  It has proposed the first line.
live_producer() { # first line, option...
	rm -f /tmp/pipe /tmp/slots && mkfifo /tmp/pipe && exec 7<>/tmp/pipe || return
	spawn 2 -b propose kv --lines "${@:2}" </tmp/pipe >/tmp/slots 2>/tmp/error 7>&-
	echo "$1" >&7 && comes_true 5 test -s /tmp/slots
}

# Ends the input of that producer, and prints its messages.
last_line() { # process line
	local status=0
	echo "$2" >&7 && exec 7>&-
	wait "$1" || status=$?
	cat /tmp/error
	return $status
}

# Runs 520 commands in one process.  & in their arguments becomes 1000, 1001 and so on.
many_runs() { seq 1000 1519 | sed "s/.*/propose kv $1/" | px 1 -B - >/dev/null; }

plain_runs_evict_nobody() { many_runs "a& b" && input killed 2500 && repeats_nothing; }

continues_after_trim() {
	px 1 trim kv "$(px 1 -b barrier kv)" && input killed 2600 &&
		lacks "not compared" eval 'stream 1 --client 7 2>&1' && is_input 2 killed
}

# A producer that waits for input is evicted too, and its advice must not repeat a line.
evicted_is_refused() {
	local status=0
	input quiet 2 && live_producer "quiet 1" --client 15 && many_runs "a --seq 1 --client &" || return
	last_line $! "quiet 2" || status=$?
	is 3 echo $status && grep 'first 1 lines are chosen, but do not repeat this run' /tmp/error &&
		tail -n +2 /tmp/input | px 2 propose kv --lines --client 16 && is_input 1 quiet &&
		input killed 2600 && refuses 3 "was evicted" stream 2 --client 7 && is_input 2 killed
}

# The node stops while lines are in flight.
stopped_node() {
	local status=0 known
	input stopped 2500 && netem 3 delay 20ms || return
	spawn 2 -b propose kv --lines </tmp/input >/tmp/slots 2>/tmp/error
	until [ -s /tmp/slots ]; do usleep 20000; done
	stop_node 2
	wait $! || status=$?
	cat /tmp/error && netem 3 off && on 2 up "$(conf 2)" && is 3 echo $status || return
	known=$(sed -n 's/.*the first \([0-9]*\) lines are chosen.*/\1/p' /tmp/error)
	logged 1 stopped >/tmp/logged && is "$known" grep -c . /tmp/slots &&
		(($(wc -l </tmp/logged) >= known)) && head -n "$(wc -l </tmp/logged)" /tmp/input | cmp - /tmp/logged
}

# The first lines are withdrawn during the outage.  Later ones still wait when it ends.
no_gap_after_withdrawal() {
	local i status=0
	is_well 2 && lead 1 && cut_off 2 && sleep 3 || return
	{ sleep 3.5 && plug_in 2; } &
	for i in {1..8}; do echo "late $i" && sleep 0.5; done |
		px 2 -t 3 -j propose kv --lines >/tmp/out 2>&1 || status=$?
	wait $!
	cat /tmp/out && is 4 echo $status && grep 'the first 0 lines are chosen, and no others' /tmp/out &&
		grep '"no quorum: the value.*"outcome":"never"' /tmp/out && is "" logged 1 late
}

# The followers' disks hang for longer than the first line's timeout.  The second line is in time.
chosen_after_timeout() {
	is_well 1 && lead 1 && dmsetup suspend disk2 && dmsetup suspend disk3 || return
	{ echo "slow 1" && sleep 0.8 && echo "slow 2" && sleep 0.4; dmsetup resume disk2; dmsetup resume disk3; } |
		refuses 3 "line 1 timed out, but was chosen later; the first 2 lines are chosen" \
			px 1 -t 1 propose kv --lines && input slow 2 && is_input 1 slow
}

# An idle producer has printed its slots, and outlives a restart of its node.
idle_producer() {
	input idle 2 && is_well 2 && live_producer "idle 1" && stop_node 2 && on 2 up "$(conf 2)" &&
		last_line $! "idle 2" && is_input 1 idle
}

node_stays_down() {
	local status=0
	live_producer "down 1" -t 1 && stop_node 2 && sleep 0.2 || return
	last_line $! "down 2" || status=$?
	on 2 up "$(conf 2)" && is 5 echo $status && is_well 2
}

# The next line arrives while the module is not loaded.
reloaded_module() {
	local i
	input reload 3 && live_producer "reload 1" && for i in 1 2 3; do stop_node $i; done &&
		rmmod paxos && sleep 0.2 && echo "reload 2" >&7 && sleep 1 && insmod /paxos.ko &&
		for i in 1 2 3; do on $i up "$(conf $i)"; done && last_line $! "reload 3" &&
		is_input 1 reload
}

# The process ends with the signal, after it has reported the prefix.
interrupted() {
	local status=0
	rm -f /tmp/pipe && mkfifo /tmp/pipe && exec 7<>/tmp/pipe || return
	spawn 2 -b propose kv --lines </tmp/pipe >/tmp/slots 2>/tmp/error 7>&-
	printf 'signal %s\n' 1 2 >&7
	comes_true 5 is 2 grep -c . /tmp/slots
	kill -TERM $!
	wait $! || status=$?
	is 143 echo $status && grep 'the first 2 lines are chosen, and no others' /tmp/error
}

closed_output() {
	input closed 3000 && stream_to_head 2>/tmp/error
	grep 'Broken pipe; the first [0-9]* lines are chosen' /tmp/error
}

stream_to_head() { px 2 propose kv --lines </tmp/input | head -n 1; }

shorter_input() {
	lines_of short 30 | px 1 propose kv --lines --client 11 >/dev/null &&
		lines_of short 25 | refuses 0 "shorter than the 30 values" px 1 propose kv --lines --client 11 &&
		lines_of short 10 | refuses 2 "shorter or differs" px 1 propose kv --lines --client 11
}

null_separated() {
	printf '\xff\xfeone\r\n\0\n\0two' | px 1 propose kv -z >/dev/null &&
		px 1 learn kv --tail 3 -z --raw | cmp - <(printf '\xff\xfeone\r\n\0\n\0two\0')
}

raw_stream() {
	is "ok ok ECANCELED ECANCELED ok" at 2 /selftests/ordered stream 5 1 2 4 5 3 &&
		is "5.1 5.2 5.3" eval 'px 2 learn kv --tail 3 --raw | xargs' &&
		refuses 1 EINVAL at 2 /selftests/ordered stream 5 0
}

raw_client() {
	is "ok ENOLINK" at 2 /selftests/ordered client 6 1 3 && at 2 /selftests/ordered client 6 {2..10} &&
		is "EALREADY EALREADY ok ok" at 2 /selftests/ordered client 6 1 2 3 11
}

wide_input() { # name count: lines of 32,000 bytes
	awk -v name="$1" -v count="$2" 'BEGIN {
		for (s = "x"; length(s) < 32000; s = s s);
		while (i++ < count) print substr(name " " i " " s, 1, 32000) }' >/tmp/input
}

# Runs a command, and then repairs the links.
slowly() {
	local i status=0
	"$@" || status=$?
	netem 3 off
	# Datagrams that wait for ARP would arrive during the next create, as if their node still ran.
	for i in 1 2 3; do at $i ip neigh flush dev eth0 nud all; done
	return $status
}

# Together, the streams take three times their timeout.  A single line needs up to 5 seconds.
thin_link() {
	local i pids=()
	wide_input thin 32 && netem 3 delay 5ms rate 2mbit || return
	for i in 1 2 3; do
		spawn 1 -t 8 propose kv --lines </tmp/input >/dev/null
		pids+=($!)
	done
	for i in "${pids[@]}"; do wait "$i" || return; done
}

# The stream has its full window when the link changes.  At 2 Mbit/s, nothing is then chosen for
# almost 3 seconds, and the whole input needs 20.
link_changes() { # netem's arguments...
	wide_input change 80 && netem 3 delay 5ms rate 100mbit || return
	spawn 1 -t 6 -b propose kv --lines </tmp/input >/tmp/slots
	until (($(wc -l </tmp/slots) > 4)); do usleep 10000; done
	netem 3 "$@" && (($(wc -l </tmp/slots) < 50)) && wait $!
}

# The extended timeouts do not delay the failure.
link_fails() {
	local began=$SECONDS
	refuses 3 "timed out after 6.0 s" link_changes loss 100% && ((SECONDS - began < 10))
}

# The load is twice what the node may have in flight, so a further value waits in its queue.
# The group is new, so that no follower lags.  Its missed slots, sent with the window of the fast
# link, would keep the heartbeats in netem's queue for longer than an election timeout.
busy_node() {
	local status=0 text="this node is busy: the value was never sent"
	fresh && wide_input busy 1 && netem 3 delay 5ms rate 2mbit || return
	spawn 1 -t 30 bench kv --force --size 32000 --clients 64 --seconds 30 >/dev/null 2>&1
	sleep 1
	refuses 4 "$text" px 1 -t 0.01 propose kv --file /tmp/input &&
		refuses 4 "this node is busy: no majority confirmed" px 1 -t 0.01 barrier kv &&
		refuses 4 "this node is busy: nothing was changed" px 1 -t 0.01 member remove kv 3 &&
		refuses 4 "$text" px 1 -t 0.01 bench kv --force --size 32000 --clients 1 --seconds 0.01 || status=$?
	kill -9 $!
	return $status
}

# The node has one value in flight, and has not noticed yet that it is cut off.
cut_off_is_not_busy() {
	px 1 propose kv before && cut_off 1 && refuses 3 "outcome unknown" px 1 -t 0.1 propose kv cut &&
		refuses 4 "timed out: no majority confirmed" px 1 -t 0.1 barrier kv
}

names_cause() { # node cause
	refuses 4 "$2: the value was never sent" px "$1" -t 0.1 propose kv value &&
		refuses 4 "$2: no majority confirmed" px "$1" -t 0.1 barrier kv &&
		refuses 4 "$2: nothing was changed" px "$1" -t 0.1 member remove kv 3 --force
}

# The other initial voters have not started yet.
inactive_node() { format_disks 3 && start_node 1 3 && names_cause 1 "this node is not active"; }

no_leader() {
	local options="--leader never"
	start_node 2 3 && start_node 3 3 && is_well 2 && px 2 propose kv value && stop_node 1 &&
		sleep 3 && names_cause 2 "no leader is known"
}

# "trim --all" does not wait for the peers, and one of them may not have reported yet that it is full.
full_journal() {
	local status=0 slot
	long_lines 800 >/tmp/input && fresh --size 16M || return
	stream 1 -t 5 --client 9 || status=$?
	((status == 3 || status == 4)) && px 1 learn kv --sync --raw >/tmp/before &&
		slot=$(px 1 -b barrier kv) && px 1 trim kv "$slot" --all &&
		first_is 2 $((slot + 1)) && first_is 3 $((slot + 1)) && is_well 1 && stream 1 --client 9 &&
		px 1 learn kv --raw | cat /tmp/before - | cmp - /tmp/input
}

# Node 3 misses the end of the stream, and is the only survivor.
after_recover() {
	fresh && input recovered 500 && stream 1 --client 7 && px 3 learn kv --sync >/dev/null &&
		stop_node 3 && input recovered 1000 && stream 1 --client 7 && stop_node 1 && stop_node 2 &&
		on 3 recover "$(conf 3)" --force && input recovered 1500 &&
		refuses 0 "skipped 500 lines" stream 3 --client 7 && is_input 3 recovered
}

begin "streams"
ok "a group for streams" fresh
ok "lines keep their order through transfers" keeps_order 1 transfers
ok "and from a follower, with loss" keeps_order 2 lossy_transfers
ok "and with a client id" keeps_order 2 lossy_transfers --client 3
ok "and through an outage of the producer's node, which leads" keeps_order 1 outage
ok "a killed producer is completed on another host" repeats_after_kill
ok "a further run proposes nothing" repeats_nothing
ok "other input with the same client id is refused" other_input_is_refused
ok "the fragment that a dying writer leaves is not proposed" fragment_is_refused
ok "the last line of a file needs its ending only with a client id" unterminated_file
ok "empty lines are skipped, and keep their numbers" empty_lines
ok "so is a lone carriage return at the end" lone_carriage_return
ok "a client's run continues once a line that is too long is removed" long_line_is_removed
ok "an empty argument is named" refuses 2 "nothing was proposed: value 2:" px 1 propose kv a "" c
ok "520 runs without a client id evict no client" plain_runs_evict_nobody
ok "a stream continues after a trim" continues_after_trim
ok "an evicted client is refused, and is not advised to repeat its run" evicted_is_refused
ok "a stopped node gives status 3, and leaves a prefix" stopped_node
ok "no line is chosen after a withdrawn one" no_gap_after_withdrawal
ok "a line that is chosen after its timeout is not reported as failed" chosen_after_timeout
ok "an idle producer prints its slots, and survives a restart" idle_producer
ok "and a reload of the module" reloaded_module
ok "it waits for a missing group only until its timeout" node_stays_down
ok "a single value from a slow pipe does not wait for a missing group" mistyped_group
ok "a signal reports the prefix" interrupted
ok "so does a closed output pipe" closed_output
ok "a closed standard input is an error" \
	refuses 2 "cannot read the input" eval 'px 1 -t 3 propose kv --lines <&-'
ok "a shorter input with the same client id is reported" shorter_input
ok "-z keeps every other byte" null_separated
ok "netlink: a stream has no gap" raw_stream
ok "netlink: a client's values have no gap, and old ones are known to be chosen" raw_client
ok "netlink: RESULTS on an empty socket returns all results" \
	is "all results after an overrun" at 1 /selftests/ordered burst 200
begin "streams on a thin link"
ok "a group for large values" fresh
ok "three streams of large lines do not time out at 2 Mbit/s" slowly thin_link
ok "nor does a stream whose link becomes that slow" slowly link_changes delay 5ms rate 2mbit
ok "a stream whose link fails ends after its timeout" slowly link_fails
ok "a busy node does not report a lack of quorum" slowly busy_node
begin "causes of a withdrawal"
ok "an inactive node is named as the cause" inactive_node
ok "so is a missing leader" no_leader
ok "a group with a leader" fresh
ok "one value in flight does not make a barrier's node busy" cut_off_is_not_busy
begin "streams in a full journal"
ok "a stream continues after a full journal is trimmed" full_journal
begin "streams after a recovery"
ok "a stream continues where the recovered log ends" after_recover
begin "end of streams"
