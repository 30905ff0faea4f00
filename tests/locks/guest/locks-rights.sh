# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Who may take locks, which cgroups they may name, and what an exclusive group refuses.

. ./locks/locks-lib.sh

user_lock() { # member|stranger, options...
	(enter user && "$1" paxosctl lock --lease "$lease" "${@:2}" kv x -- witness once a)
}

member_locks() {
	delegate user "$users" && user_lock member && starts a && rm a && user_lock member -F &&
		starts a && member paxosctl locks kv
}

member_needs_a_cgroup() { refuses 2 cgroup user_lock member && waits a; }

stranger_is_refused() {
	delegate user 65534 && refuses 2 CAP_NET_ADMIN user_lock stranger && waits a &&
		refuses 2 CAP_NET_ADMIN stranger paxosctl locks kv && is EPERM stranger lockcalls select &&
		is EPERM stranger unshare -U -r lockcalls select
}

only_root_attaches() {
	is EPERM member lockcalls attach && is EPERM member lockcalls detach &&
		is EPERM member unshare -U -r lockcalls detach && is ok member lockcalls select
}

cgroup_must_be_killable() {
	delegate user "$users" && is EACCES in_cgroup user member lockcalls acquire &&
		is EACCES in_cgroup user member unshare -U -r lockcalls acquire &&
		chown "$users" "$cgroups"/user/cgroup.kill && is ok in_cgroup user member lockcalls acquire
}

# shellcheck disable=SC2016 # the inner shell expands the variable
mounts_do_not_help() {
	delegate user "$users" && in_cgroup user member mkdir own &&
		is EBADF in_cgroup user member unshare -U -r -m sh -c \
			'mount --bind own/cgroup.kill cgroup.kill && cd "$PWD" && lockcalls acquire'
}

bound_descriptor_lends_no_right() {
	mkdir -p "$cgroups"/raw && chmod 666 "$cgroups"/raw/cgroup.kill &&
		is EPERM raw 1 lockcalls acquire user=65534 && is ok raw 1 lockcalls acquire user="$users" &&
		is EPERM raw 1 lockcalls acquire net=/run/netns/n2 &&
		is EPERM raw 1 lockcalls acquire net=/run/netns/n5
}

threaded_cgroup() {
	mkdir -p "$cgroups"/domain/threads && echo threaded >"$cgroups"/domain/threads/cgroup.type &&
		is ESRCH in_cgroup domain/threads at 1 lockcalls acquire &&
		refuses 2 cgroup in_cgroup domain/threads lock 1 kv x -- witness once "$records"/a && waits a
}

reset_needs_its_capability() {
	delegate user "$users" && refuses 2 CAP_SYS_BOOT user_lock member --reset && waits a &&
		is EPERM raw 1 setpriv-full --bounding-set -sys_boot lockcalls acquire reset &&
		lock 1 --reset kv x -- true
}

log_is_reserved() {
	local text='reserved for a kernel module'
	refuses 2 "$text" px 1 propose kv forged && refuses 2 "$text" px 1 trim kv 1 &&
		refuses 2 "$text" px 1 trim kv 1 --all && refuses 2 "$text" px 1 snapshot-installed kv 1 &&
		refuses 2 "$text" member paxosctl propose kv forged &&
		refuses 2 "$text" member paxosctl barrier kv &&
		refuses 2 "$text" member paxosctl claim set kv app 1 &&
		member paxosctl status kv && member paxosctl learn kv --count 1 >/dev/null &&
		px 1 barrier kv && is 1 field 1 first &&
		is ok at 1 lockcalls detach && refuses 2 "$text" px 1 propose kv forged &&
		is ENXIO at 1 lockcalls select && is ok at 1 lockcalls attach
}

retain_is_refused() {
	refuses 0 'group set: EPERM retain is not permitted' at 1 /selftests/rawclient retain kv 100 &&
		refuses 0 'group add: EPERM retain is not permitted' at 1 /selftests/rawclient retain new 100
}

sends_no_multicast() {
	local listener
	at 1 timeout "$lease" /selftests/rawclient learned 1 >learned.log 2>&1 &
	listener=$!
	eventually listens 1 && lock 1 kv x -- true && ! wait $listener && lacks '^kv ' cat learned.log
}

# Otherwise processes on that host could forge entries.
member_without_the_flag() {
	local broken
	broken=$(count_of 1 broken) && stop_node 3 && options='' start_node 3 3 &&
		refuses 4 'no quorum' px 3 -t "$lease" propose kv forged &&
		holds "$(count_of 1 broken) > $broken" && lock 1 kv x -- true && restart_node 3
}

begin_locks "rights"
quick_scenario "a user with the group's gid and a delegated cgroup takes locks" member_locks
scenario "without a delegated cgroup the command does not start" member_needs_a_cgroup
quick_scenario "other users can neither take nor list locks" stranger_is_refused
quick_scenario "attaching and detaching need CAP_NET_ADMIN" only_root_attaches
quick_scenario "a cgroup that the caller may not kill is refused" cgroup_must_be_killable
ci_scenario "also with another cgroup.kill mounted over its own" mounts_do_not_help
quick_scenario "a bound descriptor is useless to other users and in other namespaces" \
	bound_descriptor_lends_no_right
ci_scenario "a threaded cgroup is refused" threaded_cgroup
quick_scenario "--reset needs CAP_SYS_BOOT" reset_needs_its_capability
quick_scenario "processes cannot propose or trim, and gid users get no barriers or claims" log_is_reserved
scenario "retain is refused" retain_is_refused
scenario "chosen slots are not multicast" sends_no_multicast
scenario "a member that was added without --locks is ignored" member_without_the_flag
end_locks
