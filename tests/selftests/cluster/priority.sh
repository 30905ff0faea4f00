# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2030,SC2031 # beside_hogs() runs its command in the subshell that sets $hogs
# The priority of engines, file writers and callbacks: busy tasks do not slow a group down, and a
# flooded group does not starve them.  Run in a guest with --virtual-time and one CPU.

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

# A sole voter in node 1's namespace, on a disk whose writes take 100 us.
file_system_up() {
	loop_nodes && modprobe ext4 &&
		modprobe null_blk queue_mode=2 irqmode=2 memory_backed=1 gb=1 completion_nsec=100000 &&
		mke2fs -b 4096 -i 1048576 /dev/nullb0 65536 >/dev/null && mkdir -p /mnt &&
		mount -t ext4 /dev/nullb0 /mnt
}

file_system_down() { umount /mnt && rmmod null_blk; }

format_file() { paxosctl format /mnt/kv.img --cluster new --node 1 --voters 1 --size 16M --force; }
add_on_file="paxosctl group add kv --device /mnt/kv.img --key-file $key_file --listen 127.0.0.1:7400"

# shellcheck disable=SC2086 # several words
start_on_file() { format_file && at 1 $add_on_file "$@" && px 1 wait kv ready; } # options...

commit_p999() { # in microseconds
	local json
	json=$(px 1 -j bench kv --force --clients 1 --seconds 0.15) && json_value p999 "$json"
}

# latency_module NODE RESULT PARAMETER...: run paxos_latency.ko, and print that result.
latency_module() {
	at "$1" insmod /paxos_latency.ko "${@:3}" && cat "/sys/module/paxos_latency/parameters/$2" &&
		rmmod paxos_latency
}

# A new busy task keeps the real-time priority of beside_hogs() until it has started.
settled() { sleep 0.02 && "$@"; }

keeps_its_latency() { # name, command that prints a latency...
	local alone beside
	alone=$(beside_hogs 0 "${@:2}") && beside=$(beside_hogs 8 settled "${@:2}") || return
	echo "# $1: $alone us alone, $beside us beside eight busy tasks" | tee -a /tmp/latencies
	((2 * beside <= 3 * alone))
}

check_latency() { # name, command that prints a latency...
	local name="busy tasks add at most half to the latency of $1"
	if grep -qs '^se.slice' /proc/self/sched; then
		skip "$name" "EEVDF lets a busy task finish its time slice before a worker runs"
	else
		ok "$name" keeps_its_latency "$@"
	fi
}

# Of 41 callbacks of 5 ms, two fit the budget of each period of 50 ms.
slow_callbacks_are_lowered() { # parameter of the module...
	local raised
	raised=$(latency_module 1 raised count=40 pause_us=1 burn_us=5000 "$@") || return
	echo "$raised callbacks had high priority"
	((raised >= 4 && raised <= 12))
}

# These callbacks fit the budget.  Each run's priority depends on the length of the previous run.
only_long_runs_yield_to_engines() {
	local long short
	sleep 0.1 && long=$(latency_module 1 highest learner=1 count=20 burn_us=100) &&
		short=$(latency_module 1 highest learner=1 count=20) || return
	echo "# of 21 callbacks, $long long and $short short ones ran above the engines" |
		tee -a /tmp/latencies
	((long <= 5 && short >= 15))
}

# The frozen file system holds the worker that writes the file.
writer_nice() { # node
	fsfreeze --freeze /mnt || return
	px "$1" propose kv frozen >/dev/null &
	sleep 0.05
	cat /proc/[0-9]*/stat 2>/dev/null | awk '$2 ~ /^.kworker/ && $3 == "D" { print $19 }'
	fsfreeze --unfreeze /mnt && wait $!
}

# The root of a user namespace starts the group.  Its network namespace becomes that of node 9.
start_in_container() { # options...
	local status=0
	format_file || return
	unshare-full -U -r -n sh -c "ip link set lo up && $add_on_file $* && exec sleep 60" &
	comes_true 10 is sleep cat /proc/$!/comm && ip netns attach n9 $! &&
		px 9 wait kv ready || status=1
	kill $!
	return $status
}

stop_container() { stop_node 9 && ip netns del n9; }

# When a task at nice 19 wakes, CFS resumes the preempted busy task until the next tick, and passes
# over every other task.  khugepaged does that every 10 s, which would spoil a short sample.
khugepaged_pause=/sys/kernel/mm/transparent_hugepage/khugepaged/scan_sleep_millisecs
[ ! -e $khugepaged_pause ] || echo 3600000 >$khugepaged_pause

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
ok "a file system" file_system_up
ok "a sole voter on a file" start_on_file
check_latency "a commit to a file" commit_p999
ok "the file is written at high priority" is -20 writer_nice 1
ok "that voter stops, with its journal nearly full" stop_node 1
ok "a voter with an empty log" start_on_file
check_latency "a learner" latency_module 1 worst_us count=200 pause_us=300 burn_us=50 learner=1
ok "a learner runs below the engines only after a long run" only_long_runs_yield_to_engines
ok "a slow learner runs mostly at ordinary priority" slow_callbacks_are_lowered learner=1
ok "the voter stops" stop_node 1
ok "a container's voter on a file" start_in_container
ok "that file is written at ordinary priority" is 0 writer_nice 9
ok "its learner runs at ordinary priority" is 0 latency_module 9 raised count=3 learner=1
ok "the container's voter stops" stop_container
ok "a group for a state machine" start_on_file --kernel machine
check_latency "a state machine" latency_module 1 worst_us count=200 pause_us=300 burn_us=50
ok "a slow state machine runs mostly at ordinary priority" slow_callbacks_are_lowered
ok "that group stops" stop_node 1
ok "a container's group for a state machine" start_in_container --kernel machine
ok "that machine runs at ordinary priority" is 0 latency_module 9 raised count=3
ok "the container's group stops" stop_container
ok "the file system is removed" file_system_down
cat /tmp/latencies
echo "# throughput beside eight busy tasks: $(</tmp/raised)%, at nice 0: $(</tmp/ordinary)%;" \
	"CPU time left by a flood: $(</tmp/share)%"
