#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# speed.sh [DISK_US]: SET a second, of 64 bytes, by redis-benchmark, in a guest with one processor.
#
# The guest's clock counts instructions, one a nanosecond: about a quarter of what a real processor
# does.  So a disk is four times as slow, too: one that answers after DISK_US stands for one that
# does so after a quarter of that.  Each server has one of its own, in memory; plain Redis and etcd
# have ext4 on it.  All of them share the processor, and the clients with them.
#
# speed.sh --checks: the same with and without divergence detection, on disks that are fast enough
# for the processor to be the limit.
disk_us=${1:-7200}
[ "$disk_us" != --checks ] || disk_us=100

cd /selftests || exit
# A host has loaded this one before.
modprobe -r libcrc32c && modprobe crc32c-intel && modprobe libcrc32c
. ./lib.sh
. ./redis/redis-lib.sh
. /bench/peers.sh

disk_of() { echo "/dev/nullb$(($1 - 1))"; }

files_on() { # disk folder
	mkdir -p "$2" && mke2fs -q -t ext4 "$(disk_of "$1")" && mount "$(disk_of "$1")" "$2"
}

hardware() {
	network_up 4 && modprobe null_blk nr_devices=7 submit_queues=1 queue_mode=2 irqmode=2 \
		completion_nsec=$((disk_us * 1000)) memory_backed=1 gb=1 bs=4096
}

plain_redis() {
	files_on 4 /data/plain && at 1 redis-server --port 7379 --bind 0.0.0.0 --protected-mode no \
		--save "" --appendonly yes --appendfsync always --dir /data/plain --daemonize yes \
		--logfile /data/plain/log && comes_true 30 says PONG rc 1 -p 7379 ping
}

three_hosts() { format_disks 3 --size 120M && start_cluster 3 && serve_all; }

etcd_beside() {
	local i
	for i in 1 2 3; do files_on $((i + 4)) /data/$i || return; done
	start_etcd
}

benchmark() { # port connections count [option]...
	at 4 redis-benchmark -h "10.1.0.$leader" -p "$1" -t set -d 64 -c "$2" -n "$3" "${@:4}" --csv |
		awk -F '"' '$2 == "SET" { printf "%d\n", $4 }'
}

count_for() { # connections
	case $1 in 1) echo 300 ;; *) echo $((2000 + 6 * $1)) ;; esac
}

etcd_puts() { # requests in flight, on one connection
	at 4 loadgen etcd -a "10.1.0.$etcd_leader" -d "$1" -w 500 -n "$(($(count_for "$1") / 5))" |
		sed 's/.*"per_s":\([0-9]*\).*/\1/'
}

measure() { # who connections
	case $1 in
	hosts)	benchmark 6379 "$2" "$(count_for "$2")" ;;
	plain)	leader=1 benchmark 7379 "$2" "$(count_for "$2")" ;;
	etcd)	etcd_puts "$2" ;;
	esac
}

measure_all() {
	local who connections
	for connections in 1 50 500; do
		for who in hosts plain etcd; do
			echo "$who $connections $(measure $who $connections)"
		done
	done >/tmp/speed
	cat /tmp/speed
	[ "$(awk '$3 > 0' /tmp/speed | wc -l)" = 9 ]
}

result() { awk -v who="$1" -v n="$2" '$1 == who && $2 == n { print $3 }' /tmp/speed; }

quicker() { # connections
	local ours plain etcd
	ours=$(result hosts "$1") plain=$(result plain "$1") etcd=$(result etcd "$1")
	echo "three hosts: $ours SET/s, plain: $plain, etcd: $etcd"
	[ "$ours" -gt "$plain" ] && [ "$ours" -gt "$etcd" ]
}

table() {
	local who connections
	echo "# | SET/s, disks of $disk_us us | 1 connection | 50 | 500 |"
	echo "# |---|---|---|---|"
	for who in hosts plain etcd; do
		printf '# | %s |' $who
		for connections in 1 50 500; do printf ' %s |' "$(result $who $connections)"; done
		echo
	done
}

# The keys exist beforehand, so that each check has a full sample to read.
fresh_group() { # module, check-interval
	kill_servers && rm -rf /tmp/redis? && { stop_cluster 3 2>/dev/null || true; } &&
		redis_module=$1 redis_arguments="check-interval $2" three_hosts &&
		comes_true 20 is 2 about 1 rules && leader=$(leader 1) &&
		rc 1 eval "for i = 0, 99999 do redis.call('set', string.format('key:%012d', i), i) end" 0
}

# One pipeline gives every log entry the same number of commands.  Separate connections settle by
# chance into one or two entries per round, which changes the throughput by 8%.
sets_per_second() { # module, check-interval; prints the rate and the number of log entries
	local before rate
	fresh_group "$@" >/dev/null && before=$(about "$leader" executed) &&
		rate=$(benchmark 6380 1 400000 -r 100000 -P 50) &&
		echo "$rate $(($(about "$leader" executed) - before))"
}

checks_are_cheap() {
	local with without checks
	read -ra without < <(sets_per_second /unchecked.so 0) && is 0 about 1 checks &&
		read -ra with < <(sets_per_second /paxos.so 1000) && checks=$(about 1 checks) || return
	echo "# ${with[0]} SET/s with divergence detection (${with[1]} entries, $checks checks)," \
		"${without[0]} without (${without[1]} entries)" >/tmp/speed
	[ "$checks" -ge 5 ] && [ $((100 * with[0])) -ge $((95 * without[0])) ]
}

ulimit -n 4096
ok "disks, network" hardware
if [ "${1-}" = --checks ]; then
	ok "divergence detection costs at most 5% of the SET throughput" checks_are_cheap
	cat /tmp/speed
	finish
	exit
fi
ok "three hosts" three_hosts
ok "plain Redis" plain_redis
ok "etcd" etcd_beside
leader=$(leader 1)
etcd_leader=$(etcd_leader)
ok "measure" measure_all
table
ok "three hosts are quicker than both with 50 connections" quicker 50
ok "and with 500" quicker 500
finish
