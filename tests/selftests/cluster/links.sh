# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A leader with a bad link hands over, and every node names the link.
. ./hosts.sh

checks_say() { # status text node...
	local i
	for i in "${@:3}"; do refuses "$1" "$2" px "$i" status kv --check || return; done
}

large_values() { px "$1" -t 20 bench kv --force --clients 2 --size 2048 --rate 10 --seconds "$2" >/dev/null; }

# Under random loss, each link is judged at its own time.
links_are_named() { # fault
	checks_say 0 "bad link 1-2: $1" 2 3 &&
		refuses 0 "from=\"3\",to=\"1\",fault=\"$1\"} 1" px 2 stats kv --prometheus
}

# bad_link_hands_over FAULT COMMAND...: the command impairs the link of node 1, which leads.
bad_link_hands_over() {
	anew 3 && lead 1 || return
	"${@:2}" && large_values 3 8 && says 2 field 2 leader &&
		is false field 1 slow_disk &&
		px 3 -t 0.2 propose kv "after the hand-over" && comes_true 30 links_are_named "$1"
}

impair() { # netem's options; for both directions of node 1's link
	tc qdisc replace dev v1 root netem "$@" && at 1 tc qdisc replace dev eth0 root netem "$@"
}

repair() { tc qdisc del dev v1 root && at 1 tc qdisc del dev eth0 root; }

limit_frames() { # bytes node...
	local i
	for i in "${@:2}"; do
		at "$i" ip link set eth0 gso_max_segs 1 && ip link set "v$i" mtu "$1" || return
	done
}

# No voter would do better, so the group cannot commit.
blocked_group_is_not_healthy() {
	anew 3 && lead 1 && limit_frames 1100 1 2 3 &&
		! px 1 -t 7 propose kv "$(printf '%2000s' large)" &&
		checks_say 4 "drops large datagrams" 1 2 3
}

# The group commits without this voter, so only its own check fails.
blocked_follower_is_not_healthy() {
	anew 3 && lead 1 && limit_frames 1500 1 2 && limit_frames 1100 3 && large_values 2 8 &&
		checks_say 4 "drops large datagrams" 3 && checks_say 0 "bad link 1-3: size-limit" 1 2 &&
		is 1 field 1 leader
}

begin "a lossy link"
ok "a leader with 30% loss hands over" bad_link_hands_over loss impair loss 30%
repair
begin "a long delay"
ok "a leader with 300 ms of delay hands over" bad_link_hands_over delay impair delay 150ms
repair
begin "a thin link"
ok "a leader with 1 Mbit/s hands over" bad_link_hands_over bandwidth impair rate 1mbit
repair
begin "a size limit"
ok "a leader whose port drops large frames hands over" \
	bad_link_hands_over size-limit limit_frames 1100 1
limit_frames 1500 1
begin "a size limit on a follower"
ok "a follower whose port drops large frames is not healthy" blocked_follower_is_not_healthy
begin "a size limit everywhere"
ok "if all ports drop large frames, no node is healthy" blocked_group_is_not_healthy
limit_frames 1500 1 2 3
begin "end of links"
ok "no kernel warning" no_warning
