# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Streams that keep the group kv saturated, and other callers that are timed meanwhile.
# The part fairness checks their behavior, and the benchmark measures it.  Both need virtual time,
# and a disk_of that names the null_blk devices.

stream_numbers=1000000 # stream N has the lines from N * stream_numbers + 1 on
patience_s=3           # the timeout of a caller that is timed
producers=()

# begin_contended small|large VOTERS [HOSTS]: a new group that node 1 leads, for lines of 64 bytes or
# 32 KiB.  The small lines get slower disks and links, but still saturate the one CPU.
begin_contended() {
	local disk_us=${disk_us:-8000} link=(delay 2ms) journal=${journal:-32M}
	line_bytes=64 contended_hosts=${3:-$2}
	if [ "$1" = large ]; then
		local options="$options --retain 500"
		disk_us=2000 link=(delay 500us rate 200mbit) journal=64M line_bytes=32768
	fi
	[ -e /sys/module/paxos_rivals ] || insmod /paxos_rivals.ko || return
	[ ! -e /sys/module/null_blk ] || comes_true 5 rmmod null_blk || return
	modprobe null_blk nr_devices="$contended_hosts" submit_queues=1 queue_mode=2 irqmode=2 \
		completion_nsec=$((disk_us * 1000)) memory_backed=1 gb=1 bs=4096 &&
		network_up "$contended_hosts" && netem "$contended_hosts" "${link[@]}" limit 10000 &&
		format_disks "$2" --size "$journal" && start_cluster "$2" >/dev/null || return
	[[ $options = *basic* || $(leader 1) = 1 ]] || px 1 -t 30 leader transfer kv 1 >/dev/null || return
	px 1 -t 30 upgrade finalize kv >/dev/null
}

# Node 4 becomes a learner of three voters, and stops.  Removing it is then a change of the members.
add_stopped_learner() {
	paxosctl format "$(disk_of 4)" --cluster "$(field 1 cluster)" --node 4 --join --size 64M \
		--force >/dev/null && start_node 4 3 && px 1 member add kv 4 "$(address 4)" >/dev/null &&
		px 4 -t 30 wait kv ready >/dev/null && stop_node 4
}

# The engines have a higher priority than processes, and would starve them on a saturated CPU.
in_real_time() { # command...
	local status=0
	chrt -f -p 1 $BASHPID >/dev/null && "$@" || status=$?
	chrt -o -p 0 $BASHPID >/dev/null
	return $status
}

stream_input() { # stream
	seq -s "$(printf "%$((line_bytes - 8))s" '')"$'\n' $(($1 * stream_numbers + 1)) \
		$((($1 + 1) * stream_numbers - 1)) 2>/dev/null || true
}

# Start an endless stream on each of the nodes.  The streams are numbered from 10 on, so that all
# lines have the same length, and stream N prints its slots to /tmp/slotsN.
start_streams() { # node...
	local node stream
	for node; do
		stream=$((10 + ${#producers[@]}))
		# Not by px(), whose process would be a shell's.
		nsenter --net="/run/netns/n$node" paxosctl -b propose kv --lines \
			< <(stream_input $stream) >/tmp/slots$stream 2>/tmp/errors$stream &
		producers[stream]=$!
	done
}

streams_run() {
	local stream
	for stream in "${!producers[@]}"; do
		[ -e "/proc/${producers[stream]}/exe" ] ||
			{ echo "stream $stream has ended: $(<"/tmp/errors$stream")" >&2; return 1; }
	done
}

stop_streams() {
	((${#producers[@]})) || return 0
	kill "${producers[@]}" 2>/dev/null || true
	wait "${producers[@]}" 2>/dev/null || true
	producers=()
}

end_contended() {
	local i
	stop_streams
	for ((i = 1; i <= contended_hosts; i++)); do
		stop_node $i 2>/dev/null || true
	done
	netem "$contended_hosts" off
}

# The callers that are timed.  Each takes a node.
in_rivals() { at "$1" sh -c "echo $3 >/sys/module/paxos_rivals/parameters/$2"; } # node parameter number
single_value() { px "$1" -t $patience_s propose kv single; }
quiet_stream() { echo quiet | px "$1" -t $patience_s propose kv --lines; }
kernel_value() { in_rivals "$1" propose $((1000 * patience_s)); }
kernel_callback() { in_rivals "$1" propose_async $((1000 * patience_s)); }
member_change() { px "$1" -t $patience_s member remove kv 4; }

# wait_ms COMMAND...: print the command's duration.  It must succeed, and no stream may have ended.
wait_ms() {
	local began=${EPOCHREALTIME/./}
	"$@" >/dev/null || return
	echo $(((${EPOCHREALTIME/./} - began) / 1000))
	streams_run
}

# Let the streams run.  Sets $window to the first slot, the number of slots and the microseconds.
watch_streams() { # seconds
	local first began last
	first=$(chosen 1) && began=${EPOCHREALTIME/./} && sleep "$1" && last=$(chosen 1) || return
	window=($((first + 1)) $((last - first)) $((${EPOCHREALTIME/./} - began)))
	streams_run
}

# Print how many slots of $window hold no value, and then each stream's lines in it.
window_lines() { # stream...
	local -
	set -o pipefail
	px 1 learn kv --from "${window[0]}" --count "${window[1]}" --raw |
		awk -v slots="${window[1]}" -v streams="$*" '
			{ lines[substr($0, 1, 2)]++ }
			END {
				printf "%d", slots - NR
				for (i = 1; i <= split(streams, stream); i++)
					printf " %d", lines[stream[i]]
				print ""
			}'
}
