# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Ordinary use: journals in files, clients that pause, and the start of a whole group.

# on_storage device|ext4|xfs COMMAND...: run the command on a new group, with $storage set.
# etcd cannot use a device, and gets tmpfs instead.
on_storage() {
	storage=$1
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
}

leader_writes() { awk '{ print $5 }' "/sys/block/nullb$((leader - 1))/stat"; }

latency() {
	local before
	generate "$leader" -n 10 >/dev/null
	before=$(leader_writes)
	measure "$storage" "$leader" -s 200 -i 20 -n 50
	echo "{\"writes\":$(($(leader_writes) - before)),\"count\":$((50 * repetitions))}" |
		record "$storage, disk"
}

latencies() { # null_blk's options...
	etcd_stop
	slow_disks 2000 "$@"
	[ -e /sys/module/xfs ] || insmod /xfs.ko
	[ "$system" = etcd ] || on_storage device latency
	on_storage ext4 latency
	on_storage xfs latency
}

scenario_files() { latencies; }
scenario_files_cache() { latencies cache_size=16; }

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
