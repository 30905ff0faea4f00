# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Steady load, with trims beside it, of small and of large values: who leads goes on leading,
# nobody falls behind, and all disks fill alike.  Run it in virtual time.

load_seconds=3
[ "$size" != long ] || load_seconds=60

# The disks hold several seconds of load.
modprobe brd rd_nr=3 rd_size=131072
disk_of() { echo "/dev/ram$(($1 - 1))"; }
[ -e /sys/module/paxos ] || insmod /paxos.ko

watch_all() { # what each of three nodes tells, until unwatch_all
	local i
	for i in 1 2 3; do
		nsenter --net="/run/netns/n$i" paxosctl -t 2400 monitor >"/tmp/told$i" 2>&1 &
		echo $! >>/tmp/watchers
		comes_true 30 listens "$i" || return
	done
}

unwatch_all() {
	xargs kill </tmp/watchers
	comes_true 20 sh -c '! pidof paxosctl'
}

told_by_none() { lacks "$1" cat /tmp/told[123]; } # regular expression

trim_behind() { # so many slots; all three nodes
	local i to
	to=$(($(chosen 1) - $1))
	for i in 1 2 3; do
		[ $to -le 0 ] || px "$i" -t 30 trim kv $to >/dev/null
	done
}

# Each second: what the first had delivered a second ago, all have now.
all_keep_up() { # while process $1 runs; $2 slots are kept
	local most i now
	while kill -0 "$1" 2>/dev/null; do
		most=$(highest 3)
		sleep 1
		for i in 1 2 3; do
			now=$(chosen $i)
			[ "$now" -ge "$most" ] || { echo "node $i: $now, a second after $most"; return 1; }
		done
		trim_behind "$2"
	done
}

bears() { # bytes of a value, node of the client, options of bench...
	local loader status=0 keep=2000
	[ "$1" -lt 4096 ] || keep=$(((8 << 20) / $1))
	px "$2" -t 60 bench kv --force --size "$1" --seconds $load_seconds "${@:3}" >/tmp/load 2>&1 &
	loader=$!
	all_keep_up $loader $keep || status=1
	wait $loader || status=1
	head -n 4 /tmp/load | tee -a /tmp/loads
	return $status
}

written() { px "$1" -j stats kv | sed 's/.*"journal":{"writes":[0-9]*,"bytes":\([0-9]*\).*/\1/'; }

filled_alike() { # within a quarter
	local i bytes
	bytes=$(for i in 1 2 3; do written $i; done | sort -n)
	echo "$bytes"
	awk 'NR == 1 { least = $1 } END { exit !(least > 0 && $1 <= least * 1.25) }' <<<"$bytes"
}

steady() { # name of the load, arguments of bears...
	ok "steady load of $1: nobody is a second behind" bears "${@:2}"
	ok "steady load of $1: no leader is lost" told_by_none 'no leader'
	ok "steady load of $1: nobody's health changes" told_by_none 'catch-up|unreachable'
	ok "steady load of $1: all disks fill alike" filled_alike
}

# The disks hold this load without a trim, which could pass the lagging node.
catches_up_after_overload() {
	local most i
	trim_behind 50 && px 1 -t 60 bench kv --force --size 28672 --seconds 2 --clients 128 &&
		most=$(highest 3) && sleep 3 || return
	for i in 1 2 3; do
		is "$most" chosen $i || return
	done
}

start_with_leader_1() {
	network_up 3 && format_disks 3 && start_cluster 3 && px 1 leader transfer kv 1 &&
		same_logs 3 && watch_all
}

ok "three nodes for steady load" start_with_leader_1
steady "small values" 64 1 --clients 128
steady "large values on a follower" 28672 2 --clients 128
# The leader waits only for a majority.  An unlimited load on it can therefore outrun the third node,
# which shares its CPU.  This rate is about three quarters of what the majority can commit.
steady "large values on the leader" 28672 1 --rate 500
ok "overload of the leader: all nodes catch up afterwards" catches_up_after_overload
ok "overload of the leader: it stays, and reaches all nodes" told_by_none 'no leader|unreachable'
ok "overload of the leader: all disks fill alike" filled_alike
sed 's/^/# /' /tmp/loads
ok "and all logs are equal" eval 'trim_behind 50 && same_logs 3'
ok "they end" eval 'unwatch_all && stop_cluster 3'
