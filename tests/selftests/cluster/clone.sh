# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A copy of a running node's VM appears on the network.  The original must keep its vote.

start_three() {
	local i
	for i in 1 2 3; do
		blank $i
		write_conf $i 1 2 3
		px $i init "$(conf $i)" >/dev/null || return
	done
	px 1 -t 60 wait kv ready && lead 1 && values 1 50 && sleep 3
}

# Host 4 is the copy of host 3, and has the same address.  It boots without a network.
boot_copy() {
	dd if="$(disk_of 3)" of="$(disk_of 4)" bs=1M iflag=direct conv=fsync 2>/dev/null &&
		write_conf 4 1 2 3 && cut_off 4 && at 4 ip addr add 10.1.0.3/24 dev eth0 &&
		PAXOS_STATE_DIR=/tmp/host4 px 4 up "$(conf 4)" && sleep 2
}

# The peers' packets for the shared address go to host $1.
resolve_to() {
	local mac i
	mac=$(at "$1" ip -br link show eth0 | awk '{ print $3 }')
	for i in 1 2; do
		at $i ip neigh replace 10.1.0.3 lladdr "$mac" dev eth0 nud permanent || return
	done
}

connect_copy() { plug_in 4 && resolve_to 4 && sleep 4; }

copy_is_refused() {
	reason 4
	[ "$(field 4 state)" = forgotten ] || reason 4 | grep -q 'another disk has its id'
}

remove_copy() { stop_node 4 && at 4 ip addr del 10.1.0.3/24 dev eth0 && resolve_to 3; }

original_votes() {
	local status=0
	comes_true 10 px 3 status kv --check --strict || return
	cut_off 2
	px 3 -t 10 propose kv "with the original's vote" || status=$?
	plug_in 2
	return $status
}

. ./hosts.sh
for written in 0 50; do
	begin "a cloned VM that lacks $written values"
	ok "start three nodes" start_three
	ok "boot a copy of node 3" boot_copy
	[ $written = 0 ] || ok "commit more values" values 1 $written
	ok "connect the copy" connect_copy
	ok "the copy is refused" copy_is_refused
	ok "remove the copy" remove_copy
	ok "the original still votes" original_votes
done
begin "after the cloned VM"
