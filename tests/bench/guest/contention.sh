# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The shares of streams that saturate a group, and the waits of other callers.  Each load gets a new
# group, which trims its log, so the logs are not compared.

. ./contention.sh

patience_s=10
twelve_streams=(2 2 2 3 3 3 4 4 4 5 5 5)

begin_saturated() { # small|large voters [hosts]
	local options=$options
	[ "$1" = large ] || options+=" --retain 60000"
	disks=/dev/nullb
	begin_contended "$@"
}

# "first_host" is the share of the first three streams.
record_shares() { # case seconds
	watch_streams "$2"
	# Or else "retain" could remove the window's lines before they are read.
	kill -STOP "${producers[@]}"
	window_lines "${!producers[@]}" | awk -v slots="${window[1]}" -v us="${window[2]}" '{
		least = $2
		for (i = 2; i <= NF; i++) {
			sum += $i
			if ($i < least) least = $i
			if ($i > most) most = $i
		}
		printf "{\"per_s\":%d,\"wasted_percent\":%f,\"least\":%d,\"most\":%d,\"first_host\":%f}\n",
			sum * 1e6 / us, 100 * $1 / slots, least, most, ($2 + $3 + $4) / sum
	}' | record "$1"
	kill -CONT "${producers[@]}"
	sleep 0.2
}

record_wait() { # case command...
	local ms
	ms=$(in_real_time wait_ms "${@:2}")
	echo "{\"ms\":$ms}" | record "$1"
}

record_values() { # case node...
	local node
	for node in "${@:2}"; do
		record_wait "$1, value" single_value "$node"
	done
}

saturate() { # case node...
	in_real_time start_streams "${@:2}"
	sleep 0.4
	repeat record_shares "$1" 1
}

scenario_busy() {
	security=--insecure
	begin_saturated small 5
	saturate "6 streams" 2 2 2 3 3 3
	end_contended
	begin_saturated small 5
	saturate "12 streams" "${twelve_streams[@]}"
	repeat record_values "12 streams" 1 2 3 4 5
	px 1 leader transfer kv 2 >/dev/null
	repeat record_values transferred 2 1 3 4 5
	end_contended
}

beside_large_streams() { # node
	local caller
	begin_saturated large 3 4
	add_stopped_learner
	start_streams "$1" "$1" "$1"
	sleep 0.4
	for caller in kernel_value single_value quiet_stream member_change; do
		record_wait $caller $caller "$1"
	done
	end_contended
}

scenario_busy_large() {
	security=--insecure
	repeat beside_large_streams 1
	repeat beside_large_streams 2
	begin_saturated large 3
	saturate "each host" 1 2 3
	end_contended
}

busy_kind() { # case node...
	saturate "$@"
	record_values "$1" 1 2 5
	end_contended
}

# A lock group takes no other values, so it is a second group on the same hosts and links.
start_lock_group() {
	local node peer cluster
	grep -q cgroup2 /proc/mounts || mount -t cgroup2 none /sys/fs/cgroup
	[ -e /dev/paxos-lock ] || insmod /paxos_lock.ko
	read -r cluster </proc/sys/kernel/random/uuid
	for node in 1 2 3; do
		{
			echo "format /dev/ram$node --cluster $cluster --node $node --voters 1,2,3 --size 24M --force"
			echo "group add locks --device /dev/ram$node --listen 10.1.0.$node:7401 --locks $security"
			for peer in 1 2 3; do
				[ $peer = $node ] || echo "peer add locks $peer 10.1.0.$peer:7401"
			done
		} | px $node -B - >/dev/null
	done
	px 2 -t 30 lock locks name -- true
}

# The wrapper kills its command unless the lease of 5 s is renewed in time.
lock_beside_streams() {
	local node
	begin_saturated large 3
	start_lock_group
	start_streams 1 2 2 2 3
	sleep 0.4
	record_wait lock px 2 lock locks name -- true
	wait_ms px 2 lock locks name -- sleep 8 >/dev/null
	for node in 1 2 3; do px $node down locks >/dev/null; done
	end_contended
}

library_beside_streams() {
	begin_saturated small 5
	in_real_time start_streams "${twelve_streams[@]}"
	sleep 0.4
	# Without a claim, libpaxos refuses a log that has other values.
	px 2 claim set kv libpaxos 0 >/dev/null
	at 2 chrt -f 1 loadgen library -n 5 -k "$repetitions" | record libpaxos
	streams_run
	end_contended
}

scenario_busy_kinds() {
	begin_saturated small 5
	busy_kind key "${twelve_streams[@]}"
	security=--insecure
	begin_saturated small 5
	busy_kind leader 1 1 1 "${twelve_streams[@]}"
	begin_saturated small 3 5
	options="--retain 20000" members=5 add_learners 32M
	busy_kind learners "${twelve_streams[@]}"
	library_beside_streams
	lock_beside_streams
}

# The shares vary, so the window is longer, and the group retains more.
scenario_busy_basic() {
	security=--insecure disks=/dev/nullb
	journal=128M options="--mode basic --retain 60000" begin_contended small 5
	start_streams 1 2 3 4
	sleep 0.4
	repeat record_shares basic 3
	record_values basic 1 2 5
	end_contended
}

# At an RTT of 80 ms, the round trips limit the rate, and not the one CPU.
scenario_busy_members() {
	local i members=31
	security=--insecure
	begin_saturated small 3 $members
	options="--retain 20000" add_learners 16M
	netem $members delay 40ms limit 10000
	start_streams $members
	sleep 1
	repeat record_shares one 6
	start_streams $(seq $((members - 1)))
	sleep 2
	repeat record_shares all 2
	record_values all 1 $members
	end_contended
	rmmod null_blk
	for ((i = hosts + 1; i <= members; i++)); do ip netns del "n$i"; done
}
