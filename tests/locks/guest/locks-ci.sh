# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock scenarios that CI adds to those of locks-quick.sh, and a search for leaks.

. ./locks/locks-lib.sh

# An open file of a cgroup would keep the file system busy.
no_file_is_open() { eventually umount /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup; }

begin_locks "locks"
only=ci_scenario
# A leak on these paths fails a later test.
ci_scenario "make invalid calls, and fence tun devices" \
	eval 'raw 1 lockcalls arguments && modprobe tun && raw 1 lockcalls netdev'
. ./locks/locks-calls.sh
. ./locks/locks.sh
. ./locks/locks-rights.sh
. ./locks/locks-fencing.sh
. ./locks/locks-escapes.sh
. ./locks/locks-groups.sh
only=
ok "the requests have closed the files of their cgroups" no_file_is_open
end_locks
ok "its device and its threads are gone" eventually lacks 'paxos.lock' eval 'ps && cat /proc/misc'
