# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Disks that fail or hang while the group is idle.  Run it in virtual time.
. ./hosts.sh

# The reason of node $1 is $2, and node 1 knows it.
is_known() {
	comes_true 3 is "$2" field "$1" reason_code &&
		comes_true 3 refuses 0 "node $1: $2" px 1 status kv --check
}

all_vote() { comes_true 10 px 1 status kv --check --strict; }
contents() { dd if="$(raw_of "$1")" bs=1M count=1 iflag=direct 2>/dev/null | md5sum; } # node
writes() { awk '{ print $5 }' "/sys/block/$(dmsetup info -c --noheadings -o blkdevname disk3)/stat"; }

user_waits() { # node seconds
	at "$1" setpriv-full --reuid 65534 --regid 1234 --clear-groups \
		paxosctl -t "$2" wait kv safe-to-stop
}

tests_change_nothing() {
	local before count
	before=$(contents 3) && count=$(writes) && user_waits 2 1 && (($(writes) > count)) &&
		is "$before" contents 3
}

failing_writes_are_found() {
	flakey 3 1 error_writes | remap 3 && refuses 3 'node 3: disk-failed' user_waits 2 3 &&
		user_waits 3 3
}

a_hang_is_no_evidence() {
	dmsetup suspend disk3 && refuses 3 'node 3 has not confirmed that its disk' user_waits 2 1
}

a_hung_claim_is_reported() {
	dmsetup suspend disk3 && refuses 3 'timed out' px 3 -t 2 claim set kv reader 0 &&
		is_known 3 disk-hung
}

# The node's netlink status has exactly these of the flags that describe a fault of its disk.
has_flags() { at "$1" ./ask <<<"status group=kv => ... profiles=* $2 governs=* ..."; } # node flags

an_overwritten_disk_is_found() {
	dd if=/dev/zero of="$(raw_of 3)" bs=1M oflag=direct 2>/dev/null
	px 2 -t 3 wait kv safe-to-stop
	values 1 1 && sleep 1 && refuses 4 'overwritten superblocks' px 3 status kv --check &&
		has_flags 3 overwritten=1
}

can_serve() { refuses 4 "\"can_serve\":$2" px "$1" -j status kv --check; } # node, true or false

a_learner_asks_too() {
	join_node 4 4 1 2 3 && px 1 member add kv 4 "$(address 4)" && sleep 3 && user_waits 4 5
}

begin "safe-to-stop, for a user who may only read"
options="--gid 1234 --kernel exclusive"
ok "an exclusive group starts" eval 'anew 3 && lead 1 && sleep 2'
ok "the wait has the disks written, and changes nothing on them" tests_change_nothing
ok "it does not count a disk that has just begun to fail writes" failing_writes_are_found
heal 3
ok "that node recovers without a restart" all_vote
ok "it does not count a disk that has just begun to hang" a_hang_is_no_evidence
heal 3
ok "the wait passes on a learner" a_learner_asks_too
ok "a hung write of the superblocks is reported" a_hung_claim_is_reported

begin "nobody asks"
ok "five voters start" eval 'anew 5 && lead 1 && sleep 2'
flakey 2 | remap 2
dmsetup suspend disk3
sleep 32
ok "a failed disk is reported" is_known 2 disk-failed
ok "a hung disk is reported" is_known 3 disk-hung
ok "the node fails its check" refuses 4 'test of the idle disk failed' px 2 status kv --check
ok "neither disk counts as overwritten" eval 'has_flags 2 "" && has_flags 3 disk_idle=1'
ok "both nodes can still serve" eval 'can_serve 2 true && can_serve 3 true'
heal 2
ok "a node whose batch waits for a hung test cannot" eval \
	'sleep 6 && values 1 1 && comes_true 3 can_serve 3 false'
heal 3
ok "both recover with their disks" eval 'all_vote && values 2 1 && same_logs 5'
ok "an overwritten disk does not pass the test" an_overwritten_disk_is_found

begin "a node that waits for its peers"
ok "it starts" eval 'devices_up 3 && format_disks 3 && start_node 1 3 && is_state 1 unconfirmed missing'
flakey 1 | remap 1
sleep 32
ok "its failed disk is reported" comes_true 3 is disk-failed field 1 reason_code
begin "end of idle"
ok "no kernel warning" no_warning
