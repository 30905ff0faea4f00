# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Between data centers: bandwidth, a change of route, failover, and a follower's round trips.

# One emulated CPU needs a third of a second to commit 8 MiB with a key.  So that the windows are
# the limit, the RTT of 80 ms and all timeouts are multiplied by eight.
far_rtt_ms=640 far_heartbeat_ms=800 far_election_ms=8000 far_request_ms=80000

# 8 MiB, which is the most that one netlink socket can have in flight.
full_window=(-s 32768 -d 256)

# Slow start takes ten round trips to reach 8 MiB.
far_warm_ms=$((16 * far_rtt_ms))

# Enough for the largest windows.  Half of it holds a load, so that no application trims the log.
wide_journal() { echo "$((repetitions < 6 ? 160 + 56 * repetitions : 496))M"; }

# begin_wide JOURNAL_SIZE RTT_US [LOSS_PERCENT]: a new group with the newest log format, or a new
# etcd cluster.  The links come first, so that no connection has seen a shorter RTT.
begin_wide() {
	nodes=3
	[ "$system" = paxos ] || etcd_stop
	links "${@:2}"
	begin "$1"
	[ "$system" = etcd ] || px "$leader" -t 60 upgrade finalize kv >/dev/null
}

end_wide() {
	if [ "$system" = paxos ]; then
		end
	else
		etcd_stop
		perfect_links
		unset follower
	fi
}

begin_far() { # [RTT in ms]
	timing="--heartbeat $far_heartbeat_ms --election $far_election_ms"
	etcd_timing="--heartbeat-interval $far_heartbeat_ms --election-timeout $far_election_ms"
	begin_wide "$(wide_journal)" "${1:-$far_rtt_ms}000"
}

far_load() { # case, node, client, loadgen's options...
	at "$2" loadgen "$3" -a "10.1.0.$2" -T $far_request_ms -u -w $far_warm_ms \
		-t $((3 * far_rtt_ms)) -k "$repetitions" "${@:4}" | record "$1"
}

scenario_far() {
	begin_far
	far_load leader "$leader" "$system" "${full_window[@]}"
	end_wide
}

tcp_settings() { # receive buffer, send buffer, slow start after idle
	local i
	for i in 1 2 3; do
		at $i sh -ec "cd /proc/sys/net/ipv4; echo 4096 131072 $1 >tcp_rmem
			echo 4096 16384 $2 >tcp_wmem; echo $3 >tcp_slow_start_after_idle"
	done
}

# TCP's window is half of its buffer.  paxos.ko does not use these settings.
scenario_far_tuned() {
	local receive send
	read -r _ _ receive < <(at 1 cat /proc/sys/net/ipv4/tcp_rmem)
	read -r _ _ send < <(at 1 cat /proc/sys/net/ipv4/tcp_wmem)
	tcp_settings $((32 << 20)) $((32 << 20)) 0
	begin_far
	far_load leader "$leader" etcd -s 32768 -d 512
	end_wide
	tcp_settings "$receive" "$send" 1
}

far_library() { # leader|follower
	begin_far
	rm -rf /tmp/state
	far_load "$1" "${!1}" library -D /tmp/state -s 1024 -d 12288
	end_wide
}

scenario_far_library() {
	far_library leader
	far_library follower
}

far_redis() { # leader|follower
	begin_far
	rm -rf /tmp/redis?
	serve_all >/dev/null
	comes_true 60 is OK rc "${!1}" set key value >&2
	far_load "$1" "${!1}" pipeline -s 5000 -d 2304
	kill_servers >&2
	end_wide
}

# Not for all scenarios, because it replaces some of their functions.
use_redis() {
	# shellcheck disable=SC1091 # checked separately
	. ./redis/redis-lib.sh
	keep=1000000
	rm -rf /tmp/redis?
}

scenario_far_redis() {
	use_redis
	ulimit -n 8192
	far_redis leader
	far_redis follower
}

# A window has 13 MB, so each follower loses about nine packets in it.  The first one is discarded:
# it takes that many losses to undo slow start.
scenario_far_loss() {
	begin_wide "$(wide_journal)" 80000 0.1
	generate "$leader" -s 32768 -d 48 -n 400 -t 120000 -k $((repetitions + 1)) | sed 1d |
		record leader
	end_wide
}

# start_load OPTION...: a full window on the leader, until stop_load.  Returns after the warm-up.
start_load() {
	# Not through at(), because $! would be a shell.
	exec {load_output}< <(exec nsenter --net="/run/netns/n$leader" loadgen "$system" \
		-a "10.1.0.$leader" "${full_window[@]}" -T $far_request_ms -N -t 600000 "$@")
	load_pid=$!
	read -ru "$load_output"
}

stop_load() {
	kill -KILL "$load_pid"
	wait "$load_pid" 2>/dev/null || true
	exec {load_output}<&-
}

# Records the commits in each of up to 40 round trips after the change.  To save CPU time, it stops
# after five in a row that exceed half of the system's largest window.
route() {
	local trip commits good=0 enough
	enough=$(by_system 128 64)
	begin_far $((far_rtt_ms / 10))
	start_load -w $((far_warm_ms / 10 + 300)) -l $far_rtt_ms
	links ${far_rtt_ms}000
	for ((trip = 1; trip <= 40 && good < 5; trip++)); do
		read -ru "$load_output" commits
		echo "{\"trip\":$trip,\"commits\":$commits}" | record trips
		good=$((commits >= enough ? good + 1 : 0))
	done
	stop_load
	end_wide
}

scenario_route() { repeat route; }

# crash_under_load WARM_UP_MS PATIENCE_MS: the pause lasts until a follower has committed a value
# that it proposed after the crash.
crash_under_load() {
	local result
	start_load -w "$1"
	cut_off "$leader"
	stop_load
	result=$(generate "$follower" -p "$2" -T $far_request_ms -n 1 -t 120000)
	[ "$(json_value count "$result")" -gt 0 ]
	record pause <<<"$result"
	plug_in "$leader"
	end_wide
}

crash_far() {
	begin_far
	crash_under_load $((far_warm_ms + repetition * 230 % far_rtt_ms)) 160
}

# The link carries 8 MiB during the warm-up, so a window that only counts commits is fully open.
# etcd gets 3 MiB, because it fails the requests that wait as long as 8 MiB take on this link.
crash_thin() {
	local full_window=("${full_window[@]}" -d "$(by_system 256 96)")
	begin_wide 128M 1000
	switch_queue "$thin_rate" "$thin_queue" 1 2 3
	crash_under_load $((7500 + repetition * 37 % 100)) 20
}

scenario_crash_far() { repeat crash_far; }
scenario_crash_thin() { repeat crash_thin; }

scenario_follower() {
	begin_wide 128M 20000
	measure writes "$follower" -w 200 -n 20
	measure reads "$follower" -R -w 200 -n 20
	end_wide
}
