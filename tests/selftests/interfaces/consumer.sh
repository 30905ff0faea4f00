# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Other kernel code proposes through the exported symbols.

consumed() { dmesg | grep -c 'paxos_consumer: .* passed,'; }

consume() {
	local count before
	count=$(per_size 40 40 200)
	before=$(consumed)
	at "$1" insmod /paxos_consumer.ko group=kv count="$count" || return
	comes_true 60 more_than "$before" || { print_stall "$1"; return 1; }
	# Refused until the last of its callbacks has returned.
	comes_true 5 rmmod paxos_consumer || return
	dmesg | grep 'paxos_consumer:' | tail -n 3
	dmesg | grep 'paxos_consumer: .* passed,' | tail -n 1 | grep ' 0 failed' >/dev/null
}

more_than() { [ "$(consumed)" -gt "$1" ]; }

print_stall() { # node
	px "$1" status kv
	cat "/proc/$(pidof paxos_consumer)/stack"
}

# A module that needs the group to stay says so, and who deletes it is told.
pinned() {
	at 3 insmod /paxos_consumer.ko group=kv count=1 pin=1 || return
	refuses 2 'in use by paxos_consumer; stop it first' px 3 group del kv && is_well 3
	local status=$?
	comes_true 60 rmmod paxos_consumer && stop_node 3 && start_node 3 3 && is_well 3 &&
		return $status
}

# The end of a namespace asks nobody: the device is free, and the module still gets away.
pinned_namespace_ends() {
	local disk before
	disk=$(disk_of 4)
	before=$(consumed)
	paxosctl format "$disk" --cluster new --node 1 --voters 1 --force >/dev/null &&
		ip netns add n9 && at 9 ip link set lo up &&
		px 9 group add kv --device "$disk" --listen 127.0.0.1:7400 --insecure &&
		px 9 -t 30 wait kv ready && at 9 insmod /paxos_consumer.ko group=kv count=1 pin=1 &&
		comes_true 60 more_than "$before" && ip netns del n9 || return
	comes_true 30 paxosctl format "$disk" --cluster new --node 1 --voters 1 --force
	local status=$?
	comes_true 60 rmmod paxos_consumer && return $status
}

last_lookup() { dmesg | sed -n "s/.*paxos_consumer: pernet $1 found //p" | tail -n 1; } # init|exit

pernet_lookups() {
	insmod /paxos_consumer.ko group=kv pernet=1 || return
	is 3 eval 'dmesg | grep -c "pernet init found the group"' && ip netns add n9 &&
		is nothing last_lookup init && ip netns del n9 && comes_true 30 is nothing last_lookup exit
	local status=$?
	rmmod paxos_consumer && return $status
}

# The packet loss of earlier parts can start a link survey, which saturates the debug kernel's
# emulated CPU.  A restart discards the link statistics that start it.
[ "$size" != small ] || ok "the group restarts" eval 'stop_cluster 3 && start_cluster 3'
ok "kernel code proposes from process and atomic context, at the leader" consume "$(leader 1)"
if [ "$size" != small ]; then
	ok "and at a follower" consume "$(follower 3)"
	ok "the same log on all three afterwards" same_logs 3
fi
ok "pernet operations find no group in a new or exiting namespace" pernet_lookups
ok "a group that kernel code holds cannot be deleted, and it says who" pinned
ok "the end of its namespace ends a group that is held" pinned_namespace_ends
