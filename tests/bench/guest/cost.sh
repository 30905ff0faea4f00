# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The CPU cost of a commit.  The one CPU is always busy, so unless the setting is "slow", a
# microsecond is a thousand instructions of all nodes and the client.

# fast: with a key; plain: without one; slow: with a key, 50 us links and 100 us disks.
setting=fast

start_echoes() {
	local i
	[ ! -e /tmp/echoes ] || return 0
	for i in 2 3 4 5; do
		at $i sh -c "echo >/sys/module/paxos_bench/parameters/answer"
	done
	touch /tmp/echoes
}

addresses() { seq 2 "$1" | sed 's/^/10.1.0./'; } # of the nodes from 2 through this one

# The basic operations of a commit.  Disk 6 belongs to no node.
floors() {
	local of="$nodes nodes, $setting"
	start_echoes
	# shellcheck disable=SC2046 # several words
	{
		in_kernel 1 round 300 $(addresses "$nodes") | record "round, $of"
		in_kernel 1 round 300 $(addresses $((nodes / 2 + 1))) | record "quorum round, $of"
	}
	probe write 300 "$(disk_of 6)" | record "write, $of"
	probe wake 1000 | record "wake, $of"
}

counts() { # each node's statistics since the last call
	local i
	for ((i = 1; i <= nodes; i++)); do
		[ "$i" = 1 ] || echo ,
		px "$i" -j stats kv --reset
	done | tr -d '\n'
}

# load netlink|api|thread leader|follower DEPTH BYTES MILLISECONDS
load() {
	local way=$1 from=$2 depth=$3 size=$4 ms=$5 node=${!2} result
	counts >/dev/null
	case $way in
	netlink) result=$(px "$node" -j bench kv --force --clients "$depth" --size "$size" \
			--seconds "$(printf '%d.%03d' $((ms / 1000)) $((ms % 1000)))") ;;
	api)	 result=$(in_kernel "$node" load "$depth" "$size" "$ms") ;;
	thread)	 result=$(in_kernel "$node" load 0 "$size" "$ms") ;;
	esac || return
	# The followers' remaining work belongs to this load.
	sleep 0.02
	printf '{"case":"%s, %s, depth %d, %d B, %d nodes, %s",' \
		"$way" "$from" "$depth" "$size" "$nodes" "$setting"
	printf '"leader":%d,"result":%s,"stats":[%s]}\n' "$leader" "$result" "$(counts)"
}

# The newest 1024 slots stay in memory.  Fill them with values of this size, as a lasting load does.
fill_memory() { generate "$leader" -d 16 -s "$1" -n 1100 >/dev/null; }

headline() {
	floors
	load thread leader 1 64 60
	load netlink leader 1 64 60
	load netlink follower 1 64 60
	load api leader 64 64 60
	load netlink leader 64 64 60
	load netlink follower 64 64 60
}

scenario_quick() {
	begin "$((24 + 12 * repetitions))M"
	fill_memory 64
	repeat headline
	end
}

scenario_cost() {
	begin "$((24 + 14 * repetitions))M"
	measure "loadgen, depth 1" "$leader" -w 50 -n "$(by_system 200 100)"
	measure "loadgen, depth 64" "$leader" -d 64 -w "$(by_system 20 100)" -n "$(by_system 2000 640)"
	[ "$system" != paxos ] || repeat headline
	end
}

unencrypted() {
	load netlink leader 1 64 40
	load netlink leader 64 64 60
}

scenario_raft() {
	if [ "$system" = raft ]; then
		repeat raft 1 200
		repeat raft 64 200
		return
	fi
	security=--insecure setting=plain
	begin "$((24 + 4 * repetitions))M"
	fill_memory 64
	repeat unencrypted
	end
}

depths() {
	local depth
	for depth; do
		load netlink leader "$depth" 64 50
	done
}

scenario_depths() {
	begin "$((24 + 8 * repetitions))M"
	fill_memory 64
	repeat depths 1 4 16 64 256
	end

	begin "$((24 + 4 * repetitions))M" 5
	fill_memory 64
	repeat floors
	repeat depths 1 64
	end

	setting=slow
	slow_disks 100
	begin "$((24 + 4 * repetitions))M"
	links 100
	fill_memory 64
	repeat floors
	repeat load thread leader 1 64 50
	repeat depths 1 64
	end
}

# Memory is filled with the largest values before there is a key, which is four times as fast.
scenario_sizes() {
	local size
	security=--insecure setting=plain
	begin "$((72 + 20 * repetitions))M"
	fill_memory 32768
	repeat load netlink leader 16 32768 60
	seal
	setting=fast
	repeat load netlink leader 16 32768 100
	for size in 4096 1024 64; do
		fill_memory $size
		repeat load netlink leader 16 $size 50
	done
	floors
	end
}

# A second group, on the hosts of nodes 4 to 6.
begin_second() {
	local i k cluster
	read -r cluster </proc/sys/kernel/random/uuid
	for i in 4 5 6; do
		paxosctl format "$(disk_of $i)" --cluster "$cluster" --node $i --voters 4,5,6 \
			--force --size "$1" >/dev/null
		# shellcheck disable=SC2086 # several words
		px $i group add kv --device "$(disk_of $i)" $security --listen "$(address $i)" \
			$timing >/dev/null
		for k in 4 5 6; do
			[ $k = $i ] || px $i peer add kv $k "$(address $k)" >/dev/null
		done
	done
	for i in 4 5 6; do
		px $i -t 60 wait kv ready >/dev/null
	done
}

# The three engines that started first belong to the first group.
pin_engines() {
	local number=0 comm pid
	while read -r comm; do
		pid=${comm#/proc/}
		taskset -p $((number++ < 3 ? 1 : 2)) "${pid%/comm}" >/dev/null
	done < <(grep -lsx paxos/kv /proc/[0-9]*/comm | sort -t/ -k3n || true)
}

pinned_load() { # case, CPU mask, node
	taskset "$2" nsenter --net="/run/netns/n$3" loadgen paxos -d 64 -w 100 -t 1000 -n 50000 |
		record "$1"
}

alone_and_together() { # the second group's leader
	pinned_load alone 1 "$leader"
	pinned_load second 2 "$1" >/tmp/second &
	pinned_load first 1 "$leader"
	wait $!
	cat /tmp/second
}

# This guest has two CPUs and runs in real time.
scenario_two() {
	local size=$((48 + 30 * repetitions))M
	begin $size
	begin_second $size
	pin_engines
	repeat alone_and_together "$(leader 4)"
	end
}
