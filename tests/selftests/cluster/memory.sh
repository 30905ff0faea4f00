# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Storage stands on the group: pages are written back through it when no memory is free but the
# kernel's reserves.  In a guest with --virtual-time, on disks that are memory; they have theirs
# before.  With "reserves=0 run ..." the group may not use them: out of memory.

disk_of() { echo "/dev/ram$(($1 - 1))"; }

vm=/proc/sys/vm
idle_kb=4864 # at most, for an idle group
dirty=28 # MiB to be written back
spare=23 # MiB that are left free, of 1.5 GiB

free_kb() { awk '/^MemFree/ { print $2 }' /proc/meminfo; }
dirty_kb() { awk '/^(Dirty|Writeback):/ { sum += $2 } END { print sum }' /proc/meminfo; }

nodes_on_memory() {
	local i
	[ -d /sys/module/paxos ] || insmod /paxos.ko
	modprobe brd rd_nr=3 rd_size=24576
	for i in 1 2; do
		dd if=/dev/zero of="$(disk_of $i)" bs=1M 2>/dev/null
	done
	network_up 2 && format_disks 2 && start_cluster 2
}

vmalloc_kb() { awk '/^VmallocUsed/ { print $2 }' /proc/meminfo; }
kernel_kb() { awk '/^(VmallocUsed|SUnreclaim):/ { sum += $2 } END { print sum }' /proc/meminfo; }

# Buffers are freed after one to two idle seconds.
idle_groups_are_small() {
	local before
	stop_cluster 2 && sleep 1 && before=$(kernel_kb) && start_cluster 2 && sleep 3 || return
	echo $((($(kernel_kb) - before) / 2)) | tee /tmp/idle
	(($(</tmp/idle) <= idle_kb))
}

# A large value, a read of an old slot and a trim need 960 KiB of buffers.
buffers_come_and_go() {
	local idle
	idle=$(vmalloc_kb)
	lines_of value 1100 | px 1 propose kv --lines >/dev/null &&
		px 1 propose kv "$(printf %020000d 0)" >/dev/null &&
		px 1 learn kv --count 2 >/dev/null && px 1 trim kv 500 || return
	echo "$(($(vmalloc_kb) - idle)) KiB more when busy"
	(($(vmalloc_kb) - idle >= 900)) && sleep 3 || return
	echo "$(($(vmalloc_kb) - idle)) KiB more when idle again"
	(($(vmalloc_kb) - idle < 200)) && px 1 learn kv --from 501 --count 1 && px 1 trim kv 600
}

storage_keeps_its_buffers() {
	local idle
	sleep 3 && idle=$(vmalloc_kb) && disk_on_the_log && sleep 3 || return
	echo "$(($(vmalloc_kb) - idle)) KiB more on two nodes"
	(($(vmalloc_kb) - idle >= 2 * 900))
}

disk_on_the_log() {
	local i
	insmod /paxos_storage.ko reserves="${reserves:-1}" || return
	for i in 1 2; do
		at $i sh -c "echo kv >/sys/module/paxos_storage/parameters/group" || return
	done
	[ -b /dev/paxos0 ]
}

# The kernel has made the threads for that then; there will be no memory for more.  The group
# begins anew: its log is not in memory yet, and will take more than it gives back.
written_before() {
	dd if=/dev/zero of=/dev/paxos0 bs=1M count=8 conv=fsync && rmmod paxos_storage &&
		stop_cluster 2 && format_disks 2 && start_cluster 2 && disk_on_the_log
}

# Before there are pages to be written back: the kernel looks for memory among them, too.
take_memory() {
	echo 0 >$vm/watermark_boost_factor
	echo 1024 >$vm/min_free_kbytes
	# The first 16 MiB are for nobody but the reserves.
	echo 1 1 1 1 1 >$vm/lowmem_reserve_ratio
	echo 3 >$vm/drop_caches
	# Twice, because the allocation can release pages that did not count as free.
	for _ in 1 2; do
		echo $(($(<$vm/nr_hugepages) + (($(free_kb) >> 10) - spare - dirty) / 2)) >$vm/nr_hugepages
	done
}

# Nothing is written back until it is asked for, not even of a disk that the kernel knows
# little of; it stays open, since the last to close it would.
dirty_pages() {
	echo 99 >/sys/block/paxos0/bdi/min_ratio
	echo 0 >$vm/dirty_writeback_centisecs
	echo $((1 << 29)) >$vm/dirty_background_bytes
	echo $((1 << 30)) >$vm/dirty_bytes
	dd if=/dev/zero of=/dev/paxos0 bs=1M count=$dirty
	echo "free: $(free_kb) KiB, dirty: $(dirty_kb) KiB"
	[ "$(free_kb)" -lt "$(dirty_kb)" ]
}

# For four seconds all that is free belongs to the reserves, but for 2 MiB.  No program starts
# meanwhile.
write_back() {
	local free
	free=$(awk '/^Node/ { zone = $4 } /pages free/ && zone == "DMA32" { print $3 * 4 }' \
		/proc/zoneinfo)
	echo $((free - 2048)) >$vm/min_free_kbytes
	echo 100 >$vm/dirty_writeback_centisecs
	read -r -t 4 <&8
	echo 1024 >$vm/min_free_kbytes
	is 0 dirty_kb
}

give_back() {
	echo 0 >$vm/nr_hugepages
	echo "$least_free" >$vm/min_free_kbytes
	rmmod paxos_storage
}

# A group counts as storage until it stops.  Only its newest 1,024 slots are in memory.
old_slots_are_read() {
	local from
	from=$(($(chosen 1) + 1))
	lines_of later 1100 | px 1 propose kv --lines >/dev/null &&
		[ "$(px 1 learn kv --from $from --raw | grep -c '^later ')" = 1100 ]
}

all_chosen() { # on both nodes
	local i
	for i in 1 2; do
		px $i -t 10 wait kv chosen $((dirty << 8)) || return
	done
}

least_free=$(cat $vm/min_free_kbytes)
mkfifo /tmp/silent
exec 8<>/tmp/silent
ok "two nodes on disks that are memory" nodes_on_memory
ok "an idle group takes at most $idle_kb KiB" idle_groups_are_small
echo "# an idle group takes $(</tmp/idle) KiB"
ok "large buffers are allocated on demand, and freed when idle" buffers_come_and_go
ok "a disk whose writes are proposals keeps them allocated" storage_keeps_its_buffers
ok "it is written to, while there is memory" written_before
exec 9<>/dev/paxos0
ok "most memory is taken" take_memory
ok "more of it is dirty than is free" dirty_pages
ok "all is written back through the group, by the reserves" write_back
exec 9>&- 8>&-
ok "all that was written is in the log" all_chosen
ok "memory is given back" give_back
ok "a process reads the group's old slots from the disk" old_slots_are_read
ok "the group goes on, and ends" eval 'px 1 -t 30 propose kv "with memory" && stop_cluster 2'
rmmod brd
