# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The example scripts stay right while 20,000 client ids are used, and through kills and changes of
# the leader.  Run it in virtual time.
. ./hosts.sh

rounds=50 ids=400

# Run a script on node 2, and kill it and its children after up to $1 ms.
killed() {
	local pid
	set -m
	at 2 "${@:2}" &
	pid=$!
	set +m
	sleep "0.$(printf %03d $((RANDOM % $1)))"
	kill -9 -- -$pid
	wait $pid
} 2>/dev/null

# Every tenth round, the leader is cut off for a while, beginning during the next command.
disturb() { # round
	(($1 % 10)) && return
	lead 1 && { sleep 0.02 && cut_off 1 && sleep 3 && plug_in 1; } &
}

ship() { "$@" /scripts/ship-log kv /tmp/shipped /tmp/files/app.log; }
shipped() { px 2 learn kv --raw | grep ^line | cmp - /tmp/files/app.log; }
consume() { "$@" /scripts/consume kv /tmp/consumed; }

ships_each_line_once() {
	local i
	truncate -s 8M /tmp/ext4 && mkfs.ext4 -q -I 256 /tmp/ext4 && mkdir /tmp/{files,shipped} &&
		mount -o loop /tmp/ext4 /tmp/files || return
	for ((i = 1; i <= rounds; i++)); do
		lines_of "line $i" 30 >>/tmp/files/app.log && disturb $i && ship killed 60
		use_ids $((i * ids)) $((i * ids + ids - 1)) && comes_true 30 ship at 2 && wait || return
	done
	shipped
}

# The run is killed after its lines are chosen, and the next one comes a year later.
stops_when_forgotten() {
	local entry=(/tmp/shipped/*-*) count client since
	read -r count client <"${entry[0]}" && since=$(px 2 -b barrier kv) &&
		echo "line last" >>/tmp/files/app.log && ship at 2 &&
		echo "$count $client $since" >"${entry[0]}" && use_ids 100000 111000 &&
		refuses 3 "may have forgotten" ship at 2 && shipped
}

# The consumer begins near the end of the long log, and may repeat an entry after a kill.
consumes_each_entry() {
	local i start
	start=$(px 2 -b barrier kv) && mkdir /tmp/consumed &&
		echo "$start $(field 2 log_id)" >/tmp/consumed/position || return
	for ((i = 1; i <= rounds; i++)); do
		values 2 3 && disturb $i && consume killed 40
		wait
	done
	comes_true 30 consume at 2 && uniq /tmp/consumed/entries |
		cmp - <(px 2 -j learn kv --from $((start + 1)))
}

# The other clients raise the count too.
counts_each_once() {
	local i count
	: >/tmp/counts
	for ((i = 1; i <= rounds; i++)); do
		disturb $i && killed 40 /scripts/increment kv >>/tmp/counts
		wait
		is_well 2 >/dev/null && count=$(at 3 /scripts/increment kv) &&
			echo "$count" >>/tmp/counts && use_ids $((count + 1)) $((count + ids)) || return
	done
	is "" eval 'sort /tmp/counts | uniq -d' && px 2 learn kv --raw | cmp - <(seq $((count + ids)))
}

new_log() { anew 3 && netem 2 delay 2ms; }

begin "ship-log and consume"
ok "three nodes" new_log
ok "ship-log ships each line once" ships_each_line_once
ok "it stops if the log may have forgotten an unfinished run" stops_when_forgotten
ok "consume skips no entry" consumes_each_entry
begin "increment"
ok "a group for the counter" new_log
ok "increment prints no number twice, and skips none in the log" counts_each_once
begin "end of scripts"
