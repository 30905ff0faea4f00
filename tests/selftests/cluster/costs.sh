# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What a client id adds to the cost of a line, and what text and JSON add to the cost of learn.
# Run it in virtual time, where a busy microsecond is a thousand instructions.

. ./hosts.sh

cost_lines=2000

# lines_with TEXT: write /tmp/lines, whose lines have 200 bytes and are filled with copies of TEXT.
lines_with() {
	local fill=$1 LC_ALL=C
	while ((${#fill} < 192)); do fill+=$1; done
	seq 10000001 $((10000000 + cost_lines)) |
		fill=$fill awk '{ print $0 ENVIRON["fill"] }' >/tmp/lines
}

# The least duration of three runs, in microseconds.  The others may include background work.
least_us() { # command...
	local began us least run
	for run in 1 2 3; do
		began=${EPOCHREALTIME/./}
		"$@" >/dev/null || return
		us=$((${EPOCHREALTIME/./} - began))
		((run > 1 && least < us)) || least=$us
	done
	echo "$least"
}

costs_at_most() { # percent, reference in microseconds, command...
	local us
	us=$(least_us "${@:3}") || return
	echo "# ${*:3}: $us us, $((1000 * us / $2)) per mille of $2" | tee -a /tmp/costs
	((100 * us <= $1 * $2))
}

make_space() { px 1 -t 30 trim kv "$(px 1 -b barrier kv)" --all >/dev/null && sleep 1; }

# Each stream gets an id that was not used before.
stream() { # plain|client
	local id=$(($(</tmp/last-id) + 1)) identity=()
	echo $id >/tmp/last-id
	[ "$1" = plain ] || identity=(--client "$id")
	px 1 propose kv --lines "${identity[@]}" </tmp/lines
}

use_client_ids() { # hundreds
	local i id
	for ((i = 0; i < $1; i++)); do
		id=$(</tmp/last-id)
		echo $((id + 100)) >/tmp/last-id
		seq $((id + 1)) $((id + 100)) | sed 's/.*/propose kv --client & --seq 1 x/' |
			px 1 -B - >/dev/null || return
		((i % 3 < 2)) || make_space || return
	done
}

client_id_is_cheap() { # hundreds of ids to use first
	local plain
	use_client_ids "$1" && make_space && plain=$(least_us stream plain) && make_space &&
		costs_at_most 108 "$plain" stream client && make_space
}

printing_is_cheap() { # text of the values
	local learn=(px 1 learn kv --count "$cost_lines" --from "$(($(chosen 1) + 1))") raw
	lines_with "$1" && stream plain >/dev/null && "${learn[@]}" --raw | cmp - /tmp/lines &&
		raw=$(least_us "${learn[@]}" --raw) && costs_at_most 270 "$raw" "${learn[@]}" &&
		costs_at_most 350 "$raw" "${learn[@]}" --json
}

begin "the cost of client ids, and of printing"
echo 0 >/tmp/last-id
lines_with 0
ok "three nodes" eval 'anew 3 && lead 1 && stream plain >/dev/null'
ok "a line with a client id costs at most 1.08 plain ones after 500 ids" client_id_is_cheap 5
ok "and after evictions" client_id_is_cheap "$(per_size 5 5 55)"
ok "text costs at most 2.7 times --raw, and JSON 3.5 times" printing_is_cheap x
ok "also with quotes, backslashes and tabs" printing_is_cheap $'"a"\t"b\\",'
ok "and with text that is not ASCII" printing_is_cheap $'\xc3\xa9\xe2\x82\xac\xd0\xb6 '
cat /tmp/costs
ok "the nodes stop" stop_cluster 3
