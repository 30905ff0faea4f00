# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# What learners, idle groups and waiting readers cost.  Each load gets a new group.

. ./bystanders.sh

short_journal() { echo "$((16 + 2 * repetitions))M"; }

begin_on_1() {
	begin "$(short_journal)"
	lead_from_1
}

# The periodic work of learners and readers repeats every second, and so do the windows.
steady_commits() { # case, values per second, bytes
	measure_urgent "$1" 1 -r "$2" -s "$3" -d 256 -w 100 -t 1000
}

sent_bytes() { awk '{ s += $1 } END { printf "%.0f", s }' /sys/class/net/v*/statistics/rx_bytes; }

# A sample for each second of one interval of the quiet pairs' HELLOs.
idle_traffic() {
	local before after start end
	sleep 8
	before=$(sent_bytes) start=${EPOCHREALTIME/./}
	for _ in {1..16}; do
		sleep 1
		after=$(sent_bytes) end=${EPOCHREALTIME/./}
		echo "{\"bytes\":$((after - before)),\"us\":$((end - start))}"
		before=$after start=$end
	done | record idle
}

engines() { grep -lx paxos/kv /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3 || true; }

# A real learner has its own CPU, so its engine gets only the time that the voters leave.
add_learners_in_background() {
	local voters engine count=0
	voters=$(engines)
	add_learners "$(short_journal)"
	for engine in $(engines | grep -vxF "$voters"); do
		chrt -i -p 0 "$engine"
		count=$((count + 1))
	done
	((count == members - 3))
	nodes=$members
}

scenario_learners() {
	local i
	cloud_disks "$members"
	begin_on_1
	on_thin_leader steady_commits alone 400 1024
	end
	begin_on_1
	add_learners_in_background
	idle_traffic
	on_thin_leader steady_commits "24 learners" 400 1024
	end
	rmmod null_blk
	# The bridge would flood broadcasts to these hosts in later scenarios.
	for ((i = hosts + 1; i <= members; i++)); do ip netns del "n$i"; done
}

commits_in_new_group() { # case
	begin_on_1
	steady_commits "$1" 200 64
	end
}

# The time of a write hides most of the readers' cost, so the load also runs on RAM disks.
commits_on_both_disks() { # case
	disks=/dev/ram
	commits_in_new_group "$1, RAM"
	cloud_disks
	commits_in_new_group "$1"
	rmmod null_blk
}

scenario_readers() {
	commits_on_both_disks alone
	start_idle_groups
	start_readers
	commits_on_both_disks "1,000 readers"
	is "$readers" listeners >&2
	stop_readers_and_groups
}
