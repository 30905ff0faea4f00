# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock ioctls and fencing on a group of one node, which is cheap enough for the debug kernel in
# make check.

add_lone_lock_group() { # command that runs paxosctl...
	"$@" group add kv --device "$(disk_of 5)" --key-file "$key_file" --listen 127.0.0.1:7400 \
		--locks && "$@" -t 60 wait kv ready
}

lone_lock_group() {
	mount -t cgroup2 none /sys/fs/cgroup && insmod /paxos_lock.ko &&
		paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 --size 16M --force &&
		add_lone_lock_group paxosctl
}

calls_lone_lock_group() {
	cd /sys/fs/cgroup && lockcalls arguments && lockcalls fuzz 1 2 && lockload detach 4
}

# A single node cannot lose its quorum, but its group ends with its namespace.  The holder leaves
# that namespace, and the wrapper is killed, so that neither keeps it alive.
fences_lone_holder() {
	local wrapper
	ip netns add nlone && at lone ip link set lo up && add_lone_lock_group px lone || return
	nsenter --net=/run/netns/nlone paxosctl lock kv x -- \
		nsenter --net=/proc/1/ns/net witness run /tmp/lone >/tmp/lone.log 2>&1 &
	wrapper=$!
	comes_true 60 test -s /tmp/lone || { cat /tmp/lone.log; return 1; }
	kill -KILL $wrapper
	ip netns del nlone && comes_true 60 refuses 1 '' witness alive /tmp/lone &&
		comes_true 60 sh -c 'dmesg | grep "lost lock x"'
}

unloads_lock_module() { comes_true 60 rmmod paxos_lock && umount /sys/fs/cgroup; }

ok "a lock group of one node starts" lone_lock_group
ok "invalid and random ioctls, a grant and racing detaches" calls_lone_lock_group
ok "the group stops" paxosctl -t 60 group del kv
ok "a holder is killed when its group ends" fences_lone_holder
ok "paxos_lock unloads" unloads_lock_module
