# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Three nodes on emulated NVMe, AHCI and vmxnet3 devices, with four CPUs in two NUMA nodes.  CPU 3
# is isolated.  The part kernels/drivers provides this machine, which runs in real time.
. ./traffic.sh

timing="--heartbeat 300 --election 4000" patience_s=120
disk_of() { if [ "$1" = 3 ]; then echo /dev/sda; else echo "/dev/nvme$(($1 - 1))n1"; fi; }

has_devices() {
	is 0-1 cat /sys/devices/system/node/online && is 3 cat /sys/devices/system/cpu/isolated &&
		is 4096 cat /sys/block/nvme0n1/queue/logical_block_size &&
		is T10-DIF-TYPE1-CRC cat /sys/block/nvme1n1/integrity/format &&
		is 4096 cat /sys/block/sda/queue/physical_block_size
}

start_on_devices() {
	local i
	insmod /paxos.ko && modprobe -a sd_mod ahci nvme vmxnet3 &&
		comes_true 30 has_devices || return
	for i in 1 2 3; do
		ip netns add n$i && ip link set eth$i netns n$i && at $i ip link set eth$i up &&
			at $i ip addr add 10.1.0.$i/24 dev eth$i || return
	done
	format_disks 3 --size 16M && start_cluster 3
}

hotplug() {
	local online cpu
	send &
	for online in 0 1; do
		for cpu in 1 2; do
			echo $online >/sys/devices/system/cpu/cpu$cpu/online || return
		done
	done
}

reset_controller() {
	send &
	echo 1 >/sys/class/nvme/nvme0/reset_controller
}

reset_nic() {
	send &
	at 1 ip link set eth1 mtu 1400
}

# Field 39 is the CPU on which a task last ran.
threads_avoid_isolated_cpu() {
	cat /proc/[0-9]*/stat 2>/dev/null | awk '$2 ~ /paxos/ { print $2, $39 }' >/tmp/threads
	(($(grep -c kv /tmp/threads) >= 3)) && lacks ' 3$' cat /tmp/threads
}

all_hold_sent() {
	local i
	for i in 1 2 3; do holds_sent $i && is 0 count_of $i broken || return; done
}

restart_all() { stop_cluster 3 && start_cluster 3 && all_hold_sent; }

make_batch 170 10
ok "the nodes start" start_on_devices
ok "values are chosen while an NVMe controller is reset" stream_during 2 reset_controller
ok "and while a NIC is reset for a new MTU" stream_during 2 reset_nic
ok "no thread runs on the isolated CPU" threads_avoid_isolated_cpu
# This comes later, because Linux 6.1 moves any kernel thread from an offline to an isolated CPU.
ok "values are chosen while CPUs go offline and return" stream_during 2 hotplug
ok "all nodes have all values, and no datagram failed authentication" all_hold_sent
ok "they also have them after a restart" restart_all
