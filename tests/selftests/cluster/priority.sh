# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2030,SC2031 # beside_hogs() runs its command in the subshell that sets $hogs
# The engines' priority: busy tasks do not slow a group down, and a flooded group does not starve
# them.  Run in a guest with --virtual-time and one CPU.

disk_of() { echo "/dev/ram$(($1 - 1))"; }

engines() { grep -lx paxos/kv /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3; }

nice_values() {
	local pid
	for pid in $(engines); do
		cut -d' ' -f19 "/proc/$pid/stat"
	done | xargs
}

renice_engines() { # nice
	local pid
	for pid in $(engines); do
		renice "$1" -p "$pid" >/dev/null || return
	done
}

# beside_hogs COUNT COMMAND...: the command has real-time priority, so only the engines compete
# with the busy tasks, whose ids are in $hogs.
beside_hogs() (
	local i hogs=()
	chrt -f -p 2 $BASHPID >/dev/null || exit
	for ((i = 0; i < $1; i++)); do
		chrt -o 0 sh -c 'while :; do :; done' >/dev/null &
		hogs+=($!)
	done
	"${@:2}"
	i=$?
	[ "$1" = 0 ] || { kill "${hogs[@]}"; wait; } 2>/dev/null
	exit $i
)

commits() { # node
	local json
	json=$(px "$1" -j bench kv --force --clients 64 --seconds 0.1) && json_value chosen "$json"
}

# Print the throughput beside eight busy tasks, as a percentage of the throughput without them.
percent_beside_hogs() {
	local node beside
	node=$(leader 1) || return
	[ -s /tmp/alone ] || beside_hogs 0 commits "$node" >/tmp/alone || return
	beside=$(beside_hogs 8 commits "$node") || return
	echo $((100 * beside / $(</tmp/alone)))
}

# EEVDF occasionally gives each busy task a whole tick, and eight ticks are a third of a sample.
keeps_its_throughput() {
	local samples=1
	! grep -qs '^se.slice' /proc/self/sched || samples=6
	while ((samples--)); do
		percent_beside_hogs | tee /tmp/raised && (($(</tmp/raised) >= 95)) && return
	done
	return 1
}

# This also shows that the busy tasks are enough to slow an ordinary thread down.
keeps_the_administrators_value() {
	renice_engines 0 && percent_beside_hogs | tee /tmp/ordinary && (($(</tmp/ordinary) < 80)) &&
		is "0 0 0" nice_values && renice_engines -19
}

# Large values keep the engines busy at little cost to the client.  Print the percentage of the
# CPU time of the engines and the busy task that goes to the latter.
hogs_percent() { # node
	local pids hog engine
	read -ra pids <<<"$(engines | xargs)"
	hog=$(cpu_ns "${hogs[@]}") engine=$(cpu_ns "${pids[@]}")
	px "$1" bench kv --force --clients 16 --size 32768 --seconds 0.25 >/dev/null || return
	hog=$(($(cpu_ns "${hogs[@]}") - hog)) engine=$(($(cpu_ns "${pids[@]}") - engine))
	echo $((100 * hog / (hog + engine)))
}

leaves_a_share() {
	beside_hogs 1 hogs_percent "$(leader 1)" | tee /tmp/share && (($(</tmp/share) >= 10))
}

three_nodes() {
	[ -d /sys/module/paxos ] || insmod /paxos.ko
	modprobe brd rd_nr=3 rd_size=40960
	network_up 3 && format_disks 3 --size 24M && start_cluster 3 && netem 3 delay 500us
}

ok "three nodes with a round-trip time of 1 ms" three_nodes
name="throughput beside eight busy tasks is at least 95% of that without"
case $(uname -r) in
6.[6-9].* | 6.1[01].*)
	percent_beside_hogs >/tmp/raised
	skip "$name" "this kernel has EEVDF without custom time slices" ;;
*) ok "$name" keeps_its_throughput ;;
esac
ok "an administrator's nice value stays" keeps_the_administrators_value
netem 3 off
ok "flooded engines leave CPU time to other tasks" leaves_a_share
ok "the priority returns after the flood" comes_true 5 is "-19 -19 -19" nice_values
ok "the nodes stop" stop_cluster 3
echo "# throughput beside eight busy tasks: $(</tmp/raised)%, at nice 0: $(</tmp/ordinary)%;" \
	"CPU time left by a flood: $(</tmp/share)%"
