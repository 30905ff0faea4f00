# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Members with a slow disk or link, and members that have to catch up.

disk_sectors=1048576

# Put the nodes on device-mapper disks, whose delay can change while they are in use.
adjustable_disks() {
	local i
	for i in 1 2 3; do
		[ -e "/dev/dm-$((i - 1))" ] || dmsetup create --noudevsync "disk$i" \
			--table "0 $disk_sectors linear /dev/ram$((i + 5)) 0"
	done
	disks=/dev/dm- etcd_storage=ext4
}

delay_writes() { # node milliseconds
	local disk=/dev/ram$(($1 + 5)) target
	target="delay $disk 0 0 $disk 0 $2"
	[ "$2" != 0 ] || target="linear $disk 0"
	dmsetup load "disk$1" --table "0 $disk_sectors $target"
	dmsetup resume --noudevsync --nolockfs "disk$1"
}

# The times are for paxos.ko.  etcd needs longer windows, because its requests take longer.
busy_load() { # case, warm-up in ms, window in ms
	measure "$1" "$leader" -d 64 -s 1024 -w "$(by_system "$2" 200)" -t "$(by_system "$3" 400)"
}

# slow_follower COMMAND...: the command slows $other down.
slow_follower() {
	busy_load healthy 100 100
	"$@"
	busy_load slow 300 300
	[ "$system" != paxos ] || compare_through=$(chosen "$other")
}

begin_busy() {
	begin "$((48 + 24 * repetitions))M"
	links 1000
}

scenario_slow_disk() {
	adjustable_disks
	begin_busy
	slow_follower delay_writes "$other" 100
	delay_writes "$other" 0
	end
}

scenario_slow_link() {
	begin_busy
	segments 1
	slow_follower switch_queue 10mbit 151400 "$other"
	end
}

# The queues are longer than any send buffer, so the senders must limit themselves.  With only the
# leader's link slow, $other would fetch the log from $follower instead of falling behind.
slow_senders() {
	sender_queue "$leader" 1mbit 64m "$other"
	sender_queue "$follower" 1mbit 64m "$other"
}

scenario_slow_sender() {
	begin_busy
	slow_follower slow_senders
	end
}

# The client follows the leader.  A light load fills the five seconds, to save CPU time.
slow_leader() {
	local slow repetitions=1
	begin 64M
	links 1000
	slow=$leader
	busy_load healthy 100 50
	delay_writes "$slow" 20
	generate "$follower" -i "$(by_system 10 100)" -p 1000 -t 5000 >/dev/null
	find_roles
	busy_load slow 100 200
	delay_writes "$slow" 0
	end
}

scenario_slow_leader() {
	adjustable_disks
	repeat slow_leader
}

# The time includes the node's restart and slow start.
catch_up() {
	local from through start
	begin 32M
	links 20000
	generate "$leader" -d 256 -w 300 -t 200 | record commits
	perfect_links
	from=$(chosen "$other")
	paxos_down "$other"
	generate "$leader" -d 256 -n 60000 >/dev/null
	links 20000
	sleep 0.5
	through=$(chosen "$leader")
	start=${EPOCHREALTIME/./}
	start_node "$other" 3
	px "$other" -t 120 wait kv chosen "$through" >/dev/null
	echo "{\"per_s\":$(((through - from) * 1000000 / (${EPOCHREALTIME/./} - start)))}" |
		record catch-up
	end
}

scenario_catch_up() { repeat catch_up; }
