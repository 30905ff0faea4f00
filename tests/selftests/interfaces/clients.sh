# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What a client of the raw log relies on: the position that a read reports, the guards of propose,
# and true answers from a busy or lagging node.  Run it in virtual time.
. ./hosts.sh

last_slot() { json_value last_slot "$(px "$1" -j barrier kv)"; } # node
head_is() { at "$1" /selftests/ask <<<"dump learn group=kv slot=999999 => group=kv ... $2 ok"; }

reads_report_last_value() {
	local slot
	is 0 last_slot 2 && head_is 2 'last_value=0 log_id=#16' && lead 1 &&
		slot=$(px 1 -b propose kv one) && is "$slot" last_slot 2 &&
		px 1 leader transfer kv 3 && px 2 trim kv "$(px 2 -b barrier kv)" &&
		refuses 0 "last value in slot $slot" px 2 barrier kv &&
		head_is 2 "last_value=$slot log_id=#16"
}

other_log_is_refused() {
	local id slot other=11111111-2222-4333-8444-555555555555
	id=$(field 1 log_id) && slot=$(last_slot 1) &&
		refuses 5 "has log $id, not $other" px 1 propose kv no --after "$slot" --log $other &&
		refuses 5 "has log" px 1 propose kv no nor --log $other &&
		px 1 propose kv yes --after "$slot" --log "$id" && log_lacks 1 '^no'
}

# The producer has checked the log, and waits for its input while the node restarts.
restart_ends_guarded_producer() {
	local id
	id=$(field 2 log_id) || return
	{ echo before && sleep 1 && stop_node 2 && start_node 2 3 >/dev/null && echo unchecked; } |
		refuses 2 "the group was restarted" px 2 propose kv --lines --log "$id" &&
		is_well 2 && log_lacks 2 unchecked
}

# Node 2 misses more slots than its peers keep in memory.
needs_snapshot() {
	local slot
	lead 1 && stop_node 2 && values 1 1500 && slot=$(last_slot 3) &&
		px 1 trim kv "$slot" && px 3 -t 30 wait kv chosen "$slot" && px 3 trim kv "$slot" &&
		start_node 2 3 && is_state 2 snapshot-needed '' &&
		head_is 2 "last_value=* log_id=#16 snapshot=$slot" && is "$slot" last_slot 2 &&
		refuses 4 "never sent" px 2 -t 2 propose kv unheard && is "$slot" last_slot 1 &&
		px 2 snapshot-installed kv "$slot" && is_well 2 &&
		head_is 2 "last_value=$slot log_id=#16"
}

resume() { seq "$3" | px 2 propose kv --lines --client "$1" --since "$2"; } # client slot lines

# Client 1 stops, and client 2 stays active.  Client 3 begins after the others.
forgotten_client_stops() {
	local since i
	since=$(px 2 -b barrier kv) && resume 1 "$since" 20 && resume 2 "$since" 20 &&
		refuses 0 "skipped 20 lines" resume 1 "$since" 21 || return
	for ((i = 1; i <= 23; i++)); do
		use_ids $((i * 500)) $((i * 500 + 499)) && resume 2 "$since" $((20 + i)) &>/dev/null ||
			return
		((i != 2)) || refuses 3 "may have forgotten" resume 1 "$since" 22 || return
	done
	i=$(last_slot 2) && refuses 3 "may have forgotten" resume 1 "$since" 22 && is "$i" last_slot 2 &&
		refuses 5 "from another log" resume 3 $((i + 999)) 1 &&
		use_ids 100 101 && resume 3 "$i" 2 && is $'1\n2' px 1 learn kv --tail 2 --raw
}

# The reader prints several dumps, and waits for its output in the first.
paused_reader_frees_module() {
	local status=0
	rm -f /tmp/resume && px 1 learn kv --raw >/tmp/whole && (($(wc -l </tmp/whole) > 3000)) || return
	px 1 learn kv --follow | { until [ -e /tmp/resume ]; do sleep 1; done; head -n 1; } &
	sleep 1 && stop_cluster 3 && comes_true 5 rmmod paxos && insmod /paxos.ko || status=1
	touch /tmp/resume && wait && start_cluster 3 && is_well 1 &&
		px 1 learn kv --raw | cmp - /tmp/whole && return $status
}

producers_share_full_queue() { # producers lines
	local i pids=() status=0
	options="--retain 20" anew 1 || return
	for ((i = 1; i <= $2; i++)); do printf '%032768d\n' "$i"; done >/tmp/input
	for ((i = 1; i <= $1; i++)); do
		px 1 -t 60 -b propose kv --lines </tmp/input >"/tmp/slots.$i" &
		pids+=($!)
	done
	for ((i = 1; i <= $1; i++)); do
		wait "${pids[i - 1]}" && sort -nc "/tmp/slots.$i" && is "$2" grep -c . "/tmp/slots.$i" ||
			status=1
	done >/dev/null
	((!status)) && is $(($1 * $2)) json_value values "$(px 1 -j stats kv)"
}

begin "reads and guards"
ok "three nodes" eval 'timing= anew 3 && is_well 2'
ok "a barrier and a dump report the last value, also after no-ops and a trim" \
	reads_report_last_value
ok "propose --log refuses another log" other_log_is_refused
ok "it does not outlive the run of the node that it has checked" restart_ends_guarded_producer
ok "a node that needs a snapshot says so, reads the last value, and sends no value" needs_snapshot
ok "propose --since stops a client that may be forgotten, and no other" forgotten_client_stops
ok "a paused reader does not keep the module loaded" paused_reader_frees_module
begin "a full queue"
if thorough; then
	ok "256 producers of the largest lines all complete, each in order" \
		producers_share_full_queue 256 60
fi
begin "end of clients"
