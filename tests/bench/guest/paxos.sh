# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# paxos.ko as the system under test: the group kv, with a key and the default timeouts.

in_kernel() { # node parameter arguments...: paxos_bench.ko acts in the node's network namespace
	local parameter=/sys/module/paxos_bench/parameters/$2
	at "$1" sh -c "echo ${*:3} >$parameter" && cat "$parameter"
}

paxos_begin() { format_disks "$nodes" --size "$1" && start_cluster "$nodes" >/dev/null; }
paxos_up() { start_node "$1" "$nodes" && px "$1" -t 60 wait kv ready >/dev/null; }
paxos_down() { px "$1" down kv >/dev/null; }
paxos_leader() { leader "${follower:-1}"; }
paxos_transfer() { px "$1" leader transfer kv "$2" >/dev/null; }

# Record a checksum of each node's log through a slot, by default the highest.
record_logs() {
	local i slot sum sums=
	slot=${1:-$(highest "$nodes")}
	for ((i = 1; i <= nodes; i++)); do
		px "$i" -t 600 wait kv chosen "$slot" >/dev/null
		sum=$(in_kernel "$i" sum "$slot")
		sums+=${sums:+,}$sum
	done
	echo "{\"case\":\"logs\",\"logs\":[$sums]}"
}

# A scenario that leaves a node far behind sets $compare_through, to save the time of catching up.
paxos_end() {
	record_logs "${compare_through-}"
	stop_cluster "$nodes"
	unset follower compare_through
}

# Give a key to a group that runs without one.
seal() {
	local i id
	for ((i = 1; i <= nodes; i++)); do id=$(px $i -b key add kv "$key_file") || return; done
	for ((i = 1; i <= nodes; i++)); do px $i key use kv "$id" >/dev/null || return; done
	for ((i = 1; i <= nodes; i++)); do px $i key drop kv none >/dev/null || return; done
}
