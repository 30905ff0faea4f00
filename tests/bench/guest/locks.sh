# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# `paxosctl lock` and `etcdctl lock`: the time from a fault to the start of the next holder.
# shellcheck disable=SC2154 # measure.sh sets $system, $leader, $nodes and $repetition

# Each client uses its local member, and a lease of 5 s.  Sets $wrapper.
contend() { # node
	local lock=(paxosctl lock kv name)
	[ "$system" = paxos ] || lock=(/bench/etcdctl --endpoints "10.1.0.$1:2379" lock --ttl 5 name)
	nsenter --net="/run/netns/n$1" "${lock[@]}" -- holder 1>&"$starts" 2>/dev/null &
	wrapper=$!
}

# Each fault prints its time.
by_exit() { holder 15 "$old"; }
by_kill() { holder 9 "$old_wrapper" "$old"; }
by_partition() { cut_off "$node" && holder 0; }

# The holder's node rotates, so leaders and followers are measured alike.
hand_over() { # case fault
	local node=$((repetition % nodes + 1)) old old_wrapper new fault started both=0
	local limit=$((SECONDS + 60))
	contend $node
	old_wrapper=$wrapper
	read -rt 60 -u "$starts" _ old
	contend $((node % nodes + 1))
	# Vary the phase of the renewals.
	sleep "$((1 + repetition % 2)).$((repetition * 3 % 10))3"
	fault=$("$2")
	# An etcdctl that waits can lose its session in an election.  Restart it, as systemd would.
	until read -rt 0.2 -u "$starts" started new; do
		((SECONDS < limit))
		[ -e "/proc/$wrapper/exe" ] || contend $((node % nodes + 1))
	done
	[ ! -e "/proc/$old/exe" ] || both=1
	echo "{\"ms\":$((started - fault))e-3,\"both\":$both}" | record "$1"
	kill -9 "$old" "$old_wrapper" 2>/dev/null || true
	kill "$new"
	wait "$wrapper" "$old_wrapper" 2>/dev/null || true
	[ "$2" != by_partition ] || { plug_in $node && settle; }
}

scenario_locks() {
	local starts
	grep -q cgroup2 /proc/mounts || mount -t cgroup2 none /sys/fs/cgroup
	[ "$system" != paxos ] || [ -e /dev/paxos-lock ] || insmod /paxos_lock.ko
	rm -f /tmp/starts
	mkfifo /tmp/starts
	exec {starts}<>/tmp/starts
	options=--locks begin 24M
	repeat hand_over "exit, no delay" by_exit
	links 1000
	repeat hand_over exit by_exit
	repeat hand_over "kill -9" by_kill
	repeat hand_over partition by_partition
	end
}
