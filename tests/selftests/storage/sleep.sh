# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The host sleeps: its nodes go on afterwards, each if its disk is still its own.

# It hibernates so far that its image is made, finds no room for that, and wakes up again.
sleeps() {
	local swap=/dev/vde
	kernel_listens
	echo shutdown >/sys/power/disk
	mkswap $swap >/dev/null && swapon $swap || return
	! echo disk >/sys/power/state 2>/dev/null && swapoff $swap || return
	# Kernels differ in what they say of it.
	kernel_said 'Image created' || kernel_said 'saving image data'
}

# A request that waits for a quorum while the host sleeps gets its answer.
goes_on() {
	local waiter
	cut_off 2 && cut_off 3
	px 1 -t 60 propose kv "before the host slept" >/tmp/answer 2>&1 &
	waiter=$!
	sleeps || { plug_in 2; plug_in 3; return 1; }
	plug_in 2 && plug_in 3
	wait $waiter || { cat /tmp/answer; return 1; }
	is_well 1 && is_well 2 && is_well 3 && px 2 -t 30 propose kv "after the host slept" &&
		same_logs 3
}

# An idle node writes how far the log is chosen half a second late.
has_written_all() { says "$(field "$1" chosen)" field "$1" durable; }

# Somebody starts from node 3's disk, and is gone again.  Node 3 writes nothing meanwhile, as on a
# host that sleeps: the other would write over it, and the disk would have forgotten (rule 7).
taken_meanwhile() {
	cut_off 3
	comes_true 30 says no-quorum field 3 state && comes_true 30 has_written_all 3 || return
	plain 3 | dmsetup create twin && px 4 group add kv --device /dev/mapper/twin --key-file "$key_file" \
		--listen "$(address 4)" && comes_true 30 says no-quorum field 4 state &&
		stop_node 4 && dmsetup remove --retry twin || return
	is no-quorum field 3 state && sleeps && plug_in 3 || return
	is_state 3 suspended "started from this disk while this host slept" &&
		is_well 1 && px 1 -t 30 propose kv "without node 3" || return
	stop_node 3 && start_node 3 3 && is_well 3 && same_logs 3
}

. ./devices.sh
network_up 5
ok "three on a host that will sleep" anew 3
ok "the host sleeps, and all go on" goes_on
ok "a node whose disk was used meanwhile votes no more, and says why" taken_meanwhile
plug_in 3
ok "stop those that slept" stop_cluster 3
ok "take their disks away" devices_down 3
