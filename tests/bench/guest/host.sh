# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Use of the host: competition for the CPU, linearizable reads and memory.

# measure() with a client that has real-time priority, so that nothing on the one CPU preempts it.
measure_urgent() { # case, node, loadgen's options...
	at "$2" chrt -f 2 loadgen "$system" -a "10.1.0.$2" "${@:3}" -k "$repetitions" | record "$1"
}

urgent_load() { measure_urgent "$1" "$leader" -d 64 -t "$2" -w "$(by_system 50 200)"; } # case, ms

scenario_hogs() {
	local i hogs=()
	begin "$((24 + 4 * repetitions))M"
	links 1000
	urgent_load alone "$(by_system 50 200)"
	for i in {1..8}; do
		neighbor hog &
		hogs+=($!)
	done
	urgent_load "8 hogs" "$(by_system 200 500)"
	kill "${hogs[@]}"
	wait "${hogs[@]}" 2>/dev/null || true
	end
}

# etcd can stall for 400 ms, which must not fill its window.
scenario_barriers() {
	local load=(-R -d 64 -w "$(by_system 10 50)" -t "$(by_system 40 1000)")
	begin 20M
	generate "$leader" -n 1 >/dev/null
	measure_urgent leader "$leader" "${load[@]}"
	measure_urgent follower "$follower" "${load[@]}"
	end
}

# Prints, in KiB, the memory in use, and the parts of it that are vmalloc and slab.  MemFree omits
# the free pages on the per-CPU lists, which vary by megabytes.
memory_in_use() {
	echo 3 >/proc/sys/vm/drop_caches
	awk '{ kib[$1] += $2 }
	     END { print kib["MemTotal:"] - kib["MemFree:"] - 4 * kib["count:"],
			 kib["VmallocUsed:"], kib["Slab:"] }' /proc/meminfo /proc/zoneinfo
}

idle_groups=4 idle_journal_mib=17

idle_disk() { echo "/dev/ram$((6 + 3 * $1 + $2))"; } # group node

on_idle_groups() { # function(group, node) that prints paxosctl commands
	local node group
	for node in 1 2 3; do
		for ((group = 1; group <= idle_groups; group++)); do
			"$1" $group $node
		done | px $node -B - >/dev/null
	done
}

format_idle() {
	echo "format $(idle_disk "$1" "$2") --cluster ${cluster%?}$1 --node $2 --voters 1,2,3" \
		"--force --size ${idle_journal_mib}M"
}

start_idle() {
	local peer
	echo "group add g$1 --device $(idle_disk "$1" "$2") --listen 10.1.0.$2:750$1 $security"
	for peer in 1 2 3; do
		[ $peer = "$2" ] || echo "peer add g$1 $peer 10.1.0.$peer:750$1"
	done
}

use_idle() { printf '%s\n' "wait g$1 ready" "propose g$1 value"; }
stop_idle() { echo "down g$1"; }

# Each group has three nodes, and has committed a value from each.  Formatting has already made
# the RAM disks allocate their pages.
idle_memory() {
	local before after count=$((3 * idle_groups))
	read -ra before < <(memory_in_use)
	on_idle_groups start_idle
	sleep 3
	on_idle_groups use_idle
	sleep 5
	read -ra after < <(memory_in_use)
	printf '{"kib":%d,"vmalloc_kib":%d,"slab_kib":%d,"journal_mib":%d}\n' \
		$(((after[0] - before[0]) / count)) $(((after[1] - before[1]) / count)) \
		$(((after[2] - before[2]) / count)) $idle_journal_mib | record idle
	on_idle_groups stop_idle
	sleep 2
}

scenario_memory() {
	local cluster
	if [ "$system" = etcd ]; then
		etcd_memory
		return
	fi
	read -r cluster </proc/sys/kernel/random/uuid
	on_idle_groups format_idle
	repeat idle_memory
}
