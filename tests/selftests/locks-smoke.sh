# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock ioctls on a group of one node, which is cheap enough for the debug kernel in make check.

lone_lock_group() {
	mount -t cgroup2 none /sys/fs/cgroup && insmod /paxos_lock.ko &&
		paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 --size 16M --force &&
		paxosctl group add kv --device "$(disk_of 5)" --key-file "$key_file" \
			--listen 127.0.0.1:7400 --locks && paxosctl -t 60 wait kv ready
}

calls_lone_lock_group() {
	cd /sys/fs/cgroup && lockcalls arguments && lockcalls fuzz 1 2 && lockload detach 4
}

ends_lone_lock_group() {
	paxosctl -t 60 group del kv && comes_true 60 rmmod paxos_lock && umount /sys/fs/cgroup
}

ok "a lock group of one node starts" lone_lock_group
ok "invalid and random ioctls, a grant and racing detaches" calls_lone_lock_group
ok "the group stops, and paxos_lock unloads" ends_lone_lock_group
