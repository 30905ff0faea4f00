# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A retry must be the same value: single values, rivals, and resumed streams that differ in one bit.
# Needs virtual time.
. ./hosts.sh

in_log() { px 1 learn kv --raw | awk -v regex="$1" '$0 ~ regex { n++ } END { print n + 0 }'; }
trim_all() { px 1 trim kv "$(px 1 -b barrier kv)" --all && first_is 2 "$(($(chosen 1) + 1))"; }
single() { px "$1" -b propose kv "$2" --client 4 --seq "$3"; } # node value sequence

# The letters b and c differ in one bit.
other_value_is_refused() {
	local slot
	slot=$(single 1 "single b" 1) && refuses 2 "the value differs" single 2 "single c" 1 &&
		is "$slot" single 3 "single b" 1 && is 0 in_log '^single c'
}

# The slot of the first value is no longer known, but its checksum is.
new_start_is_refused() {
	seq 2 10 | sed 's/.*/propose kv next --client 4 --seq &/' | px 1 -B - >/dev/null &&
		refuses 2 "the value differs" single 2 "single c" 1 &&
		refuses 3 "too old" single 2 "single b" 1
}

one_rival_wins() {
	local i
	netem 3 delay 20ms || return
	for i in 1 2 3; do
		{ px $i propose kv "race by $i" --client 42 --seq 1 >&2; echo "$? race by $i"; } &
	done >/tmp/rivals
	wait
	netem 3 off && is "0 2 2" eval 'cut -c1 /tmp/rivals | sort | xargs' &&
		is "$(sed -n 's/^0 //p' /tmp/rivals)" eval 'px 2 learn kv --raw | grep ^race'
}

# rows COUNT [LINE]: resume the stream with that many rows, of which LINE has one other bit.
rows() {
	seq "$1" | sed "s/$/ b/; ${2:-99}s/b/c/" | px 2 -b propose kv --lines --client 5
}

# The stream checksum covers the lines through 22.
each_difference_is_refused() {
	local before
	before=$(chosen 2) &&
		refuses 2 "nothing was proposed: line 1 differs" rows 35 1 &&
		refuses 2 "nothing was proposed: the input differs before line 23" rows 35 2 &&
		refuses 2 "before line 23" rows 35 22 && refuses 2 "line 23 differs" rows 35 23 &&
		refuses 2 "line 30 differs" rows 35 30 && is "$before" chosen 2
}

swapped_lines_are_refused() {
	{ printf '%s\n' 1 3 2 && seq 4 35; } | sed 's/$/ b/' |
		refuses 2 "before line 23" px 2 propose kv --lines --client 5
}

same_input_resumes() {
	is "paxosctl: warning: skipped 30 lines that client 5 had already proposed" \
		eval 'rows 35 2>&1 >/dev/null' && is 5 in_log '^3[1-5] b'
}

# While the first run waits for input, a rival with the same id proposes COUNT rows.
overtaken() { # client count, the row that differs in the first run
	{
		echo "1 b" && sleep 0.5
		seq "$2" | sed 's/$/ b/' | px 1 propose kv --lines --client "$1" >/dev/null 2>&1
		seq 2 20 | sed "s/$/ b/; s/^$3 b/$3 c/"
	} | px 2 propose kv --lines --client "$1"
}

# record TEXT: write the text and its CRC-32C to /tmp/TEXT.  All such files have one checksum.
record() {
	local crc=$((0xffffffff)) i bit
	for ((i = 0; i < ${#1}; i++)); do
		printf -v bit %d "'${1:i:1}"
		crc=$((crc ^ bit))
		for bit in {1..8}; do crc=$((crc >> 1 ^ (crc & 1) * 0x82f63b78)); done
	done
	printf -v crc '\\x%02x' $((~crc & 255)) $((~crc >> 8 & 255)) $((~crc >> 16 & 255)) $((~crc >> 24 & 255))
	printf %s%b "$1" "$crc" >"/tmp/$1"
}

send_record() { px "$1" propose kv --client 9 --seq 1 --file "/tmp/$2"; } # node text
send_records() { for i; do cat "/tmp/$i" && echo; done | px 2 propose kv --lines --client 10; }

rival_records_have_one_winner() {
	local i
	record r1 && record r2 && record r3 && netem 3 delay 20ms || return
	for i in 1 2 3; do { send_record $i r$i >&2; echo "$? r$i"; } & done >/tmp/rivals
	wait
	netem 3 off && is "0 2 2" eval 'cut -c1 /tmp/rivals | sort | xargs'
}

records_on_disk_are_compared() {
	send_records r1 r1 r1 r1 r1 r1 r1 r1 r1 r1 && values 1 1200 && sleep 1 &&
		send_record 2 "$(sed -n 's/^0 //p' /tmp/rivals)" &&
		refuses 2 "the value differs" send_record 2 "$(sed -n 's/^2 //p' /tmp/rivals | head -n 1)" &&
		refuses 2 "line 9 differs" send_records r1 r1 r1 r1 r1 r1 r1 r1 r2 r1
}

begin "retries with other values"
ok "a group for retries" anew 3
ok "another value with a used sequence number is refused, and never chosen" other_value_is_refused
ok "so is a client that begins again at 1" new_start_is_refused
ok "of three rivals with one client id, only the winner is told that it won" one_rival_wins
ok "a stream of 30 rows" rows 30
ok "one bit in its first, a middle or its last line is noticed" each_difference_is_refused
ok "so are two lines that have changed places" swapped_lines_are_refused
ok "trim the stream, and restart the group" eval 'trim_all && stop_cluster 3 && start_cluster 3 &&
	px 2 barrier kv'
ok "each difference is still noticed" each_difference_is_refused
ok "the same input resumes without a doubt" same_input_resumes
ok "a run that an equal one overtakes succeeds" overtaken 6 20 0
ok "one that differs far behind its rival fails" \
	refuses 3 "the input differs before line 13" overtaken 7 20 5
ok "one that differs from a recent line claims only the lines before it" \
	refuses 3 "at least the first 3 lines are chosen, but do not repeat" overtaken 8 5 4
ok "rivals that end in their own CRC-32C have one winner too" rival_records_have_one_winner
ok "propose compares such values when they are only on disk" records_on_disk_are_compared
begin "end of retries"
