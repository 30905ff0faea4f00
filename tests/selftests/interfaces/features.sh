# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What only some kernels offer: the modules and paxosctl must agree with the running kernel.

add_lone_group=(paxosctl group add kv --device "$(disk_of 5)" --key-file "$key_file"
		--listen 127.0.0.1:7400)

start_lone_group() {
	paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 --size 16M --force &&
		"${add_lone_group[@]}" && paxosctl wait kv ready
}

# This guest has no such device.  tests/system/hibernate has one that does.
status_reports_vmgenid() {
	paxosctl status kv | grep "this kernel cannot detect a restored VM snapshot" &&
		paxosctl -j status kv | grep '"vmgenid":false'
}

locks_follow_cgroup_kill() {
	local why="which has no cgroup.kill" files
	mount -t cgroup2 none /sys/fs/cgroup && mkdir /sys/fs/cgroup/probe &&
		files=$(ls /sys/fs/cgroup/probe) && rmdir /sys/fs/cgroup/probe &&
		umount /sys/fs/cgroup || return
	if grep -x cgroup.kill <<<"$files"; then
		test -e /paxos_lock.ko && refuses 2 "is not a lock group" paxosctl lock kv x -- true
	else
		test ! -e /paxos_lock.ko && refuses 6 "$why" paxosctl lock kv x -- true &&
			refuses 6 "$why" paxosctl locks kv &&
			refuses 6 "$why" "${add_lone_group[@]}" --locks
	fi
}

ok "a group of one node starts" start_lone_group
ok "status says that a restored VM is not detected without the device" status_reports_vmgenid
ok "locks are built if the kernel has cgroup.kill; otherwise paxosctl says why not" \
	locks_follow_cgroup_kill
ok "the group stops" paxosctl group del kv
