# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl retire.
. ./enroll-lib.sh
scratch-ext4 /tmp
modprobe loop

retire() { on "$1" retire "$(conf "$1")" "${@:2}"; } # host option...
is_intact() { [ -e "$(conf "$1")" ] && [ -e "$(key_of "$1")" ] && px "$1" wait kv ready; } # host

is_retired() { # host
	is state ls "/tmp/host$1" && lacks 'configured|removed|standby|journal' ls "/tmp/host$1/state" &&
		refuses 5 "no group" px "$1" status kv && ! paxosctl inspect "$(disk_of "$1")" &&
		unchanged retire "$1"
}

member_is_refused() {
	new_group && settled 3 1 && refuses 2 "member remove kv 3" retire 3 && is_intact 3 &&
		stop_node 3 && is_well 1 && refuses 2 "loses its vote and its log" retire 3
}

clone_is_told_apart() {
	rebuild 4 && dd if="$(disk_of 3)" of="$(disk_of 4)" bs=1M iflag=direct oflag=direct &&
		sed "s,/host3/,/host4/,; s,$(disk_of 3),$(disk_of 4)," "$(conf 3)" >"$(conf 4)" &&
		refuses 2 "do not remove the member: add --force" retire 4 && retire 4 --force
}

removed_while_down() { px 1 member remove kv 3 && retire 3 && is_retired 3; }

# Only the running node can confirm the removal.
interrupted() {
	local step
	cp -p /tmp/enroll.key "$(key_of 3)" && join 3 10.1.0.1 && px 1 member remove kv 4 &&
		comes_true 10 is removed field 3 state && stop_node 1 && stop_node 2 || return
	for step in stop erase key remove 'done'; do killed_at "$step" retire 3 || return; done
	is_retired 3
}

whole_group() {
	refuses 2 "no member with a quorum" retire 1 && on 2 up "$(conf 2)" && retire 1 --force &&
		retire 2 --force && is_retired 1 && is_retired 2
}

old_key() {
	cp -p /tmp/enroll.key "$(key_of 1)" && refuses 2 "has run group kv before" create 1 &&
		rm "$(key_of 1)"
}

begin "retire"
ok "a member is refused, whether it runs or not" member_is_refused
ok "a clone is not told to remove the original" clone_is_told_apart
ok "a node that has missed its removal is retired" removed_while_down
ok "a retirement resumes after a kill at each step" interrupted
ok "a whole group needs --force" whole_group
ok "the old key begins no second log" old_key

alone() { wipe 1 && on 1 create "$(conf 1)" 10.1.0.1 "$@"; } # create's options...

journal_file() { alone --size 16M && retire 1 --force && is_retired 1; }

links() {
	local journal=/tmp/host1/state/kv.journal
	alone --size 16M && stop_node 1 && mkdir /tmp/host1/store &&
		mv $journal "$(key_of 1)" /tmp/host1/store &&
		ln -s /tmp/host1/store/kv.journal $journal && ln -s store/kv.key "$(key_of 1)" &&
		refuses 0 "skipping $(realpath /tmp/host1)/store/kv.key" retire 1 --force &&
		on 1 create "$(conf 1)" 10.1.0.1 --size 16M && retire 1 --force
}

shared_key() { # the other file's first lines
	alone --device "$(disk_of 1)" &&
		printf '%s\n' "$@" "key_file = $(key_of 1)" >/tmp/host1/other.conf &&
		refuses 0 "another group's file" retire 1 --force && [ -s "$(key_of 1)" ]
}

# The other group runs without a file.
other_node() {
	alone --device "$(disk_of 1)" && stop_node 1 &&
		paxosctl format "$(disk_of 1)" --cluster "$uuid" --node 1 --voters 1 --force &&
		on 1 group add other --device "$(disk_of 1)" --listen 10.1.0.1:7401 \
			--key-file "$(key_of 1)" && px 1 wait other ready &&
		refuses 0 "holds another node" retire 1 --force && px 1 down other &&
		[ -s "$(key_of 1)" ] && paxosctl inspect "$(disk_of 1)"
}

# mkswap leaves three of the superblocks.
reused_device() {
	local sum
	alone --device "$(disk_of 1)" && stop_node 1 && mkswap "$(disk_of 1)" &&
		sum=$(head -c 8192 "$(disk_of 1)" | md5sum) &&
		refuses 0 "other data" retire 1 --force &&
		is "$sum" eval "head -c 8192 $(disk_of 1) | md5sum"
}

lock_holder() {
	[ -e /sys/fs/cgroup/cgroup.procs ] || mount -t cgroup2 none /sys/fs/cgroup || return
	insmod /paxos_lock.ko && alone --device "$(disk_of 1)" --for locks &&
		refuses 2 "hold or wait" on 1 lock kv one -- paxosctl retire "$(conf 1)" --force &&
		is_intact 1 && on 1 standby kv on && retire 1 --force -t 10 && is_retired 1 &&
		comes_true 10 rmmod paxos_lock
}

state_machine() {
	alone --device "$(disk_of 1)" --for machine && at 1 insmod /paxos_blocklist.ko group=kv &&
		px 1 wait kv restored && refuses 2 "unload its module" retire 1 --force &&
		rmmod paxos_blocklist && retire 1 --force && is_retired 1
}

begin "what retire leaves alone"
ok "a journal file is deleted" journal_file
ok "a linked key is reported, and a linked journal can be used again" links
ok "a key that another file names stays" shared_key '[group]'
ok "it also stays if that file has an error" shared_key '[group]' 'mistake'
ok "another node keeps its disk and its key" other_node
ok "a reused device is not written to" reused_device
ok "a lock holder prevents it" lock_holder
ok "a loaded state machine prevents it" state_machine
