# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The ioctls of /dev/paxos-lock: invalid arguments, random calls and races.

. ./locks/locks-lib.sh

case $size in
small) rounds=16 ;;
full) rounds=40 ;;
long) rounds=1000 ;;
esac
[ -z "$only" ] || rounds=$((rounds / 2))

# on_nodes "NODE..." COMMAND...: run it on all of them at once.
on_nodes() {
	local node pid pids=() status=0
	for node in $1; do
		raw "$node" "${@:2}" >"${#pids[@]}.log" 2>&1 &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do
		wait "$pid" || status=1
	done
	note "${*:2:2}: $(cat ./*.log | tr '\n' ';')"
	return $status
}

still_works() { is ok at 1 lockcalls attach && lock 1 -w "$patience" kv x -- true; }

device_is_deleted() { modprobe tun && raw 1 lockcalls netdev && raw 1 lockcalls late; }

fuzzing() { on_nodes 1 lockcalls fuzz "${seed:-1}" $((rounds / 4)) && still_works; }

# Without a delay, one CPU would complete the grant before the process runs again.
close_races_grant() { # nodes
	netem 3 delay 500us && on_nodes "$1" lockload close "$rounds" "$records"/tokens &&
		sort -cnu tokens
	local status=$?
	netem 3 off && return $status
}

detach_races_barriers() { on_nodes "1 1" lockload detach "$rounds" && still_works; }

# The request is withdrawn before it is chosen.  If it stayed in the table, it would block the lock.
detach_after_withdrawal() { # leader, delay of the messages from node 1
	lead "$1" && netem 1 delay "$2" && raw 1 lockcalls acquire && is ok at 1 lockcalls detach &&
		sleep 2 && has_requests 2 0
	local status=$?
	netem 1 off && return $status
}

# A detach waits for up to two seconds, but only for releases.
detaches_at_once() { # result
	local began
	began=$(now_ms) && is "$1" at 1 lockcalls detach && holds "$(now_ms) - $began < 1000"
}

# The request is in use, and cannot be chosen before the delay is over.
detach_waits_only_for_releases() {
	local status
	detaches_at_once ok && is ok at 1 lockcalls attach && is_current 1 &&
		netem 1 delay 1400ms || return
	launch 1 a && sleep 0.2 && detaches_at_once EBUSY
	status=$?
	netem 1 off && return $status
}

# The barrier of the last attach is still in flight when the group is deleted.
detach_without_quorum() {
	cut_off 1 && on_nodes 1 lockload detach 3 && restart_without_quorum && plug_in 1 && still_works
}

restart_without_quorum() { is ok at 1 lockcalls attach && stop_node 1 && start_node 1 3; }

begin_locks "ioctls"
quick_scenario "invalid arguments fail with the documented errors" raw 1 lockcalls arguments
quick_scenario "a fence deletes its tun device even if nothing is left to kill" device_is_deleted
ci_scenario "a release is final, and a detach leaves a lingering lock in the table" raw 1 lockcalls endings
quick_scenario "random calls do no harm" fuzzing
quick_scenario "a close races with the grant" close_races_grant 2
scenario "the same on three nodes at once" close_races_grant "1 2 3"
quick_scenario "detaching races with barriers, requests and attaching" detach_races_barriers
quick_scenario "detaching releases a request that was still in flight" \
	detach_after_withdrawal 1 300ms
quick_scenario "also if its proposal is chosen late" \
	detach_after_withdrawal 2 1400ms
# This needs virtual time, and the guests with two CPUs run in real time.
[ -e /sys/devices/system/cpu/cpu1 ] ||
	quick_scenario "a detach does not wait if the node is idle or a request is in use" \
		detach_waits_only_for_releases
scenario "detaching and deleting while a barrier has no quorum" detach_without_quorum
end_locks
