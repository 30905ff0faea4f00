# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Redis under load, while the journal fills and servers are killed, paused or partitioned.  Runs in
# real time, because a busy guest is several times as expensive in virtual time.
. ./redis/redis-lib.sh

# With no points to save at, and more to be kept than the disk holds.  That is 576 of these values.
log_never_fills() {
	local keep=10000 i
	for i in 1 2 3; do kill_server $i && serve $i || return; done
	head -c 30000 /dev/zero | rc 1 -r 800 -i 0.01 -x set large | sort | uniq -c >/tmp/sets
	cat /tmp/sets
	# A machine that is slow may refuse some while it saves.
	[ "$(sed -n 's/ OK$//p' /tmp/sets)" -gt 600 ] && comes_true 60 says 1 rc 1 del large &&
		comes_true 60 same_data || return
	grep 'full: saving' /tmp/redis?/log
	[ "$(lowest_mark 1)" -lt 60 ] && [ "$(lowest_mark 3)" -ge 60 ]
}

lowest_mark() { # node
	sed -n 's/.* \([0-9]*\)% full: saving/\1/p' "/tmp/redis$1/log" | sort -n | head -n 1
}

die_in_turn() { # times
	local round node
	for ((round = 0; round < $1; round++)); do
		sleep 0.7
		node=$((round % 3 + 1))
		[ $((round % 2)) = 0 ] || rc $node bgsave >/dev/null
		kill_server $node && serve $node || return
	done
}

troubles() {
	local leader
	sleep 1
	leader=$(leader 1) && cut_off "$leader" && sleep 3 && plug_in "$leader" || return
	kill -STOP "$(pid_of 1)" && sleep 1 && kill -CONT "$(pid_of 1)" && die_in_turn 1
}

network_up 5
ok "format three for Redis" format_disks 3
ok "start them" start_cluster 3
ok "three servers start" serve_all
ok "before the log is full the servers save, each at another time" log_never_fills
kills=4
[ "$size" != long ] || kills=100
ok "kill -9: nothing acknowledged is lost, nothing is done twice" counts_while die_in_turn $kills
ok "and each element of a queue goes to one client" hands_out_while die_in_turn $kills
ok "wrong histories are found" finds_wrong_histories
ok "the leader cut off, a server paused, one killed: answers have an order" \
	linearizable_while 10 troubles
for i in 1 2 3; do ok "stop server $i" kill_server $i; done
ok "stop the nodes" stop_cluster 3
options=
