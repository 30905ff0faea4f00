# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# propose --after: one rival wins, and a counter is linearizable through faults.  Needs virtual time.
. ./hosts.sh

append() { px "$1" -b propose kv "$2" --after "${@:3}"; } # node value slot option...

decided_once() {
	local i slot
	refuses 7 "the log has no value yet" px 1 propose kv early --after 1 || return
	for i in 1 2 3; do
		{ slot=$(append $i "rival $i" 0); echo "$? $slot rival $i"; } &
	done >/tmp/rivals
	wait
	cat /tmp/rivals && read -r _ slot _ </tmp/rivals &&
		is "0 $slot 7 $slot 7 $slot" eval 'cut -d" " -f1,2 /tmp/rivals | sort | xargs' &&
		is "$(sed -n 's/^0 [0-9]* //p' /tmp/rivals)" px 3 learn kv --raw && echo "$slot" >/tmp/last
}

other_slots_do_not_count() {
	local slot
	read -r slot </tmp/last && px 1 leader transfer kv 2 && px 1 member remove kv 3 --force &&
		px 1 trim kv "$(px 1 -b barrier kv)" && stop_node 1 && start_node 1 2 && is_well 1 &&
		refuses 7 "\"last_slot\":$slot}" px 1 -j propose kv lost --after $((slot + 1)) &&
		append 1 won "$slot" >/tmp/last
}

retry_gets_first_outcome() {
	local after slot
	read -r after </tmp/last && slot=$(append 1 first "$after" --client 9 --seq 1) &&
		px 1 propose kv later && is "$slot" append 2 first "$after" --client 9 --seq 1 &&
		refuses 7 "" append 1 second "$slot" --client 9 --seq 2 &&
		refuses 7 "" append 2 second "$slot" --client 9 --seq 2 &&
		refuses 3 "has not reached slot 99999" append 1 second 99999 --client 9 --seq 2
}

# Node 2 misses a value, so its own last one is outdated.
lagging_node_reports_current_slot() {
	local old slot
	lead 1 && old=$(px 1 -b propose kv old) &&
		cut_off 2 && slot=$(append 1 new "$old") &&
		refuses 4 "" append 2 lost 0 -t 1 && plug_in 2 &&
		refuses 7 "in slot $slot" px 2 propose kv lost --after 0 &&
		refuses 7 "in slot $slot" px 2 propose kv lost --after "$old" && echo "$slot" >/tmp/last
}

proposal_gets() { # attributes error
	at 1 /selftests/ask <<<"propose group=kv proposal{ $1 } => ... error=$2 ..."
}

is_stalled() { (($(stalled_ms 1) > 0)); }
is_not_stalled() { is 0 stalled_ms 1; }

# The first proposal times out on the slow link, and still counts as a stall after it is chosen.
ends_a_stall() { # attributes error
	proposal_gets 'value=x timeout_ms=10' 110 && sleep 0.4 && is_stalled &&
		proposal_gets "$@" && sleep 0.4 && is_not_stalled
}

verdicts_end_stalls() {
	local status
	at 1 /selftests/ordered client 8 {1..10} && lead 1 && netem 1 delay 30ms || return
	ends_a_stall 'value=8.1 client=8 sequence=1 ordered' 114 &&
		ends_a_stall 'value=other client=8 sequence=10 ordered' 17 &&
		ends_a_stall 'value=x after=0' 57 &&
		ends_a_stall 'value=x after=99999 client=7 sequence=1' 116
	status=$?
	netem 1 off && return $status
}

# /tmp/archive is the counter's snapshot.  It has each value that was trimmed, after its slot.
archive() { # node
	local from through
	read -r from </tmp/archived && through=$(px "$1" -b barrier kv) || return
	((through + 1 != from)) || return 0
	px "$1" learn kv --from "$from" --count $((through + 1 - from)) >/tmp/part &&
		awk '$5 == "count" { print $1, $6, $7, $8 }' /tmp/part >>/tmp/archive &&
		echo $((through + 1)) >/tmp/archived && px "$1" trim kv "$through"
}

count_in() { # node slot
	local count
	read -r _ count _ < <(px "$1" learn kv --from "$2" --count 1 --raw 2>/dev/null) ||
		read -r _ count _ < <(grep "^$2 " /tmp/archive)
	echo "$count"
}

# Worker 3 has no client id.  The others repeat an attempt on each node until they know its outcome.
# The order of the lines in /tmp/history is their order in time.
increments() { # worker
	local node=$1 after=0 count=0 n status slot id=() known
	for ((n = 1; ; n++)); do
		[ ! -e /tmp/enough ] || return 0
		[ "$1" = 3 ] || id=(--client "$1" --seq "$n")
		echo "begin $1.$n" >>/tmp/history
		while :; do
			slot=$(append "$node" "count $((count + 1)) $after $1.$n" "$after" -t 0.5 "${id[@]}")
			status=$?
			[[ $status != [07] && $1 != 3 && ! -e /tmp/failed ]] || break
			node=$((node % 3 + 1))
			sleep 0.1
		done 2>/dev/null
		echo "end $1.$n $status $after $slot" >>/tmp/history
		if [ $status = 0 ]; then
			after=$slot count=$((count + 1))
		elif [ $status = 7 ] && known=$(count_in "$node" "$slot") && [ -n "$known" ]; then
			after=$slot count=$known
			continue
		fi
		sleep 0.6
	done
}

counter_faults() {
	local leader other
	sleep 0.7 && leader=$(leader 1) && other=$(leader_of_rest "$leader") &&
		cut_off "$leader" && sleep 2.5 && archive "$other" && plug_in "$leader" &&
		sleep 0.7 && is_well "$leader" && leader=$(leader "$other") && stop_node "$leader" &&
		sleep 0.7 && start_node "$leader" 3 && is_well "$leader" && archive "$leader"
}

# The log is the linearization.  Each operation must have its place there, between its two lines.
is_linearizable() {
	awk '
		function wrong(why) { print why ": " $0; failed = 1 }
		NR == FNR {
			if ($2 != NR || $3 != last + 0)
				wrong("the value does not follow its predecessor")
			slot[$4] = last = $1
			writer[$1] = $4
			next
		}
		$1 == "begin" { floor[$2] = seen + 0; next }
		$3 == 0 && (slot[$2] != $5 || $4 < floor[$2]) { wrong("not a winner") }
		($3 == 7 || $3 == 4) && $2 in slot { wrong("a loser is in the log") }
		$3 == 7 && ($5 <= $4 || $5 < floor[$2] || !(writer[$5] in floor)) {
			wrong("not the last value")
		}
		$5 > seen { seen = $5 }
		{ outcomes[$3]++ }
		END {
			print outcomes[0] + 0, "won,", outcomes[7] + 0, "lost"
			exit failed || outcomes[0] < 5 || outcomes[7] < 5
		}' /tmp/archive /tmp/history
}

counter_survives_faults() {
	local i status=0
	rm -f /tmp/{enough,failed,history,archive} && echo 1 >/tmp/archived && netem 3 delay 5ms || return
	for i in 1 2 3; do increments $i & done
	for ((i = $(per_size 1 1 6 30); i && !status; i--)); do counter_faults || status=1; done
	[ $status = 0 ] || : >/tmp/failed
	: >/tmp/enough
	wait
	netem 3 off && [ $status = 0 ] && sleep 2 && archive 1 && is_linearizable
}

begin "conditional appends"
ok "a group for conditions" anew 3
ok "one of three rivals decides, and the others get its slot" decided_once
ok "a node that is cut off answers no loser, and then reports the current slot" \
	lagging_node_reports_current_slot
ok "no-ops, a membership change, a trim and a restart do not move the last value" \
	other_slots_do_not_count
ok "a retry gets the first outcome, or an unknown one" retry_gets_first_outcome
ok "a refused retry or a failed condition shows that the group works" verdicts_end_stalls
begin "a counter on conditional appends"
ok "a group for the counter" anew 3
ok "it is linearizable through a partition, a stopped leader and trims" counter_survives_faults
begin "end of conditions"
