# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Ordinary use: journals in files, clients that pause, and the start of a whole group.

# on_storage device|ext4|xfs COMMAND...: run the command on a new group, with $storage set.
# etcd cannot use a device, and gets tmpfs instead.
on_storage() {
	storage=$1
	[ "$storage" != xfs ] || [ -e /sys/module/xfs ] || insmod /xfs.ko
	if [ "$system" = etcd ]; then
		etcd_stop
		etcd_storage=${storage/device/tmpfs}
	elif [ "$storage" != device ]; then
		modprobe loop
		mount_data "$storage"
		journal_file=kv.journal
	fi
	begin "$((24 + 8 * repetitions))M"
	"${@:2}"
	end_wide
	[ -z "$journal_file" ] || unmount_data
	journal_file=
}

# Prints the thousands of instructions since boot, and the packets that the nodes have sent.
work_so_far() {
	awk '$1 == "now" { ns = $3 } /_sleeptime/ { ns -= $(NF - 1) } $1 ~ /^v[0-9]+:/ { sent += $3 }
		END { printf "%.0f %d\n", ns / 1000, sent }' /proc/timer_list /proc/net/dev
}

# A load of one value shows what the commands themselves cost.
paced_cost() {
	local count
	count=$(by_system 600 200)
	{
		work_so_far
		generate "$leader" -s 200 -n 1 >/dev/null
		work_so_far
		generate "$leader" -s 200 -n $((count + 1)) -i 5 >/dev/null
		work_so_far
	} >/tmp/work
	awk -v count="$count" '{ weight = (NR == 2 ? -2 : 1) / count; us += weight * $1; sent += weight * $2 }
		END { printf "{\"each_us\":%.2f,\"packets\":%.2f}\n", us, sent }' /tmp/work |
		record "$storage, paced"
}

costs() {
	measure "$storage, depth 1" "$leader" -s 200 -w 150 -n "$(by_system 200 100)"
	repeat paced_cost
	measure "$storage, depth 64" "$leader" -s 200 -d 64 -w "$(by_system 20 100)" \
		-n "$(by_system 2000 640)"
}

scenario_paced() {
	on_storage device costs
	on_storage ext4 costs
	on_storage xfs costs
}

# Prints how often the servers' threads have slept, and the output of work_so_far.
idle_counts() {
	echo "$({ cat /proc/[0-9]*/task/*/status 2>/dev/null || true; } |
		awk '$1 == "Name:" { ours = $2 ~ /^(paxos|etcd)/ } ours && /^voluntary/ { n += $2 }
			END { print n + 0 }')" "$(work_so_far)"
}

# The first two readings show what a reading costs.
idle_cost() {
	local seconds=10
	{ idle_counts; idle_counts; sleep $seconds; idle_counts; } >/tmp/work
	awk -v count=$((3 * seconds)) '{ for (i = 1; i <= 3; i++) sum[i] += (NR == 2 ? -2 : 1) * $i / count }
		END { printf "{\"wakes\":%.1f,\"each_us\":%.0f,\"packets\":%.1f}\n", sum[1], sum[2], sum[3] }' \
		/tmp/work | record idle
}

idle_costs() {
	generate "$leader" -n 1 >/dev/null
	sleep 5
	repeat idle_cost
}

scenario_idle() { on_storage device idle_costs; }

leader_writes() { awk '{ print $5 }' "/sys/block/nullb$((leader - 1))/stat"; }

latency() {
	local before
	generate "$leader" -n 10 >/dev/null
	before=$(leader_writes)
	measure "$storage" "$leader" -s 200 -i 20 -n 50
	echo "{\"writes\":$(($(leader_writes) - before)),\"count\":$((50 * repetitions))}" |
		record "$storage, disk"
}

file_disks() { # null_blk's options...
	etcd_stop
	slow_disks 2000 "$@"
}

latencies() {
	[ "$system" = etcd ] || on_storage device latency
	on_storage ext4 latency
	on_storage xfs latency
}

# A loop device has a write cache, and lacks FUA.
latencies_without_fua() {
	local i
	modprobe loop
	for i in 0 1 2; do
		[ -e /dev/loop10$i ] || mknod /dev/loop10$i b 7 10$i
		losetup /dev/loop10$i /dev/nullb$i
	done
	disks=/dev/loop10
	latencies
	for i in 0 1 2; do losetup -d /dev/loop10$i; done
	sleep 0.5
}

scenario_files() { file_disks; latencies; }
scenario_files_cache() { file_disks cache_size=16; latencies; }
scenario_files_flush() { file_disks cache_size=16; latencies_without_fua; }
scenario_files_dirty() { file_disks; latencies_without_fua; }

timed() { # case, command...
	local began=${EPOCHREALTIME/./}
	"${@:2}" >/dev/null
	echo "{\"ms\":$(((${EPOCHREALTIME/./} - began) / 1000))}" | record "$1"
}

# The newest slots are in memory, and are not read.
read_own_slots() {
	local first
	first=$(($(chosen "$leader") + 1))
	generate "$leader" -d 256 -s 1024 -n 5000 >/dev/null
	timed "first read" px "$leader" learn kv --from $first --count 4000 --raw
	timed "second read" px "$leader" learn kv --from $first --count 4000 --raw
}

read_and_restart() {
	repeat read_own_slots
	repeat restart_follower
}

restart_follower() {
	paxos_down "$follower"
	timed restart paxos_up "$follower"
}

scenario_files_read() {
	security=--insecure
	file_disks
	on_storage ext4 read_and_restart
}

restart_all() {
	local i began
	for i in 1 2 3; do "${system}_down" $i KILL; done
	began=${EPOCHREALTIME/./}
	if [ "$system" = paxos ]; then
		for i in 1 2 3; do start_node $i 3; done
	else
		for i in 1 2 3; do spawn_etcd $i; done
		until at 1 grep -q ':094B .* 0A ' /proc/net/tcp; do sleep 0.02; done # port 2379 listens
	fi
	generate 1 -n 1 >/dev/null
	echo "{\"ms\":$(((${EPOCHREALTIME/./} - began) / 1000))}" | record "first commit"
	settle
}

scenario_start() {
	nodes=3
	links 1000
	on_storage ext4 repeat restart_all
}
