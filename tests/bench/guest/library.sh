# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# libpaxos, with a directory, compared with raw netlink.  Every load gets a new group, whose journal
# stays less than half full.

# Node N's directory is $states followed by N.
states=/tmp/state
replicas=()

start_replicas() { # node...
	local i
	for i; do
		nsenter --net="/run/netns/n$i" loadgen library -D "$states$i" -d 0 -t 3600000 &
		replicas+=($!)
	done
}

stop_replicas() {
	local i
	for i in "${replicas[@]}"; do
		kill -9 "$i"
		wait "$i" 2>/dev/null || true
	done
	replicas=()
}

# through CASE CLIENT REPLICAS OPTION...: a load on the leader.  If REPLICAS is "replicas", the
# program also applies the values on both followers.
through() {
	rm -rf "$states"?
	[ "$3" != replicas ] || start_replicas "$follower" "$other"
	at "$leader" loadgen "$2" -D "$states$leader" "${@:4}" -k "$repetitions" | record "$1"
	stop_replicas
	end
}

one_at_a_time() { # case client replicas
	begin "$((20 + 5 * repetitions))M"
	through "$1, depth 1" "$2" "$3" -w 150 -n 500
}

many_at_a_distance() { # case client replicas depth
	begin "$((24 + 12 * repetitions))M"
	links 20000
	through "$1, RTT 20 ms" "$2" "$3" -d "$4" -w 600 -t 200
}

scenario_library() {
	one_at_a_time netlink paxos alone
	one_at_a_time blocking blocking alone
	one_at_a_time "event loop" library alone
	one_at_a_time "event loop, three replicas" library replicas
	many_at_a_distance netlink paxos alone 256
	many_at_a_distance "event loop, three replicas" library replicas 4096
}

# canonical/raft applies the values on every node, so the followers run libpaxos too.
scenario_batches() {
	local load=(-d 256 -s 16 -w 60 -n 7680)
	if [ "$system" = raft ]; then
		repeat raft 256 60 16
		return
	fi
	security=--insecure
	begin "$((32 + 4 * repetitions))M"
	through netlink paxos alone "${load[@]}"
	begin "$((32 + 4 * repetitions))M"
	through libpaxos library replicas "${load[@]}"
}
