# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Leadership moves by itself: before a stop, away from a slow disk, and to a higher priority.
. ./hosts.sh

leads() { says "$1" field "${2:-$1}" leader; } # node [as seen by]

delay_writes() { # node milliseconds
	local raw
	raw=$(raw_of "$1")
	echo "0 $(sectors "$raw") delay $raw 0 0 $raw 0 $2" | remap "$1"
}

shared_file() { # the node that is preferred
	local i
	for i in 1 2 3; do
		write_conf $i 1 2 3 && sed -i "/^\[peer $1\]/a priority = 10" "$(conf $i)" || return
	done
}

reload_all() {
	local i
	for i in 1 2 3; do px $i up --reload "$(conf $i)" || return; done
}

reload_sets_priority() {
	devices_up 3 && format_disks 3 --cluster "$uuid" && start_cluster 3 && lead 1 &&
		shared_file 3 &&
		refuses 4 "priority: configured 10, running 0" px 3 config diff "$(conf 3)" &&
		px 1 config diff "$(conf 1)" && reload_all && comes_true 6 leads 3 &&
		refuses 0 "priority: 0 on this node, 0 on node 2, 10 on node 3" px 1 status kv
}

# An election would take a second.
stop_hands_over() {
	kernel_listens && stop_node 3 && px 2 -t 0.2 propose kv "after the stop" &&
		kernel_said "to node 1 because this node is stopping"
}

preferred_node_returns() { px 3 up "$(conf 3)" && comes_true 10 leads 3; }

transfer_overrides_priority() {
	px 1 leader transfer kv 2 && sleep 3 && leads 2 && is true field 2 pinned &&
		shared_file 1 && reload_all && comes_true 6 leads 1
}

keep_writing() { px "$1" bench kv --force --clients 1 --rate 5 --seconds "$2" >/dev/null; } # node seconds

slow_leader_hands_over() {
	delay_writes 1 20 && keep_writing 3 4 && leads 2 && is true field 1 slow_disk &&
		kernel_said "to node 2 because this node's disk is much slower"
}

# Without a successor, waiting for one would take at least two heartbeats.
last_nodes_stop_at_once() {
	stop_node 1 && px 2 -t 0.15 group del kv && px 3 -t 0.15 group del kv
}

short_timeouts_survive_slow_disks() {
	local timing="--heartbeat 10 --election 30" i
	anew 3 || return
	for i in 1 2 3; do delay_writes $i 50 || return; done
	i=$(follower 3) && px "$i" -t 1 propose kv "50 ms" && px "$i" -t 1 leader transfer kv "$i" &&
		px "$i" -t 1 propose kv "after an election"
}

reload_sets_never() {
	local i
	devices_up 3 && format_disks 3 --cluster "$uuid" && start_cluster 3 && lead 2 || return
	for i in 1 2 3; do
		write_conf $i 1 2 3 && sed -i "/^\[peer 2\]/a leader = never" "$(conf $i)" || return
	done
	refuses 4 "leader: configured never, running allowed" px 2 config diff "$(conf 2)" &&
		reload_all && comes_true 4 leads 1 && px 2 config diff "$(conf 2)" &&
		refuses 0 "leader = never: node 2 does not lead" px 3 status kv &&
		refuses 2 "node 2 has leader = never" px 3 leader transfer kv 2
}

lagging_server_is_elected() {
	stop_node 3 && values 1 1500 && stop_node 1 && stop_node 2 && px 2 up "$(conf 2)" &&
		px 3 up "$(conf 3)" && comes_true 15 leads 3 && px 2 propose kv "after the election"
}

begin "priorities, planned stops and slow disks"
ok "a priority in the shared file takes effect with a reload" reload_sets_priority
ok "a leader hands over before it stops" stop_hands_over
ok "the preferred node leads again after its restart" preferred_node_returns
ok "a transfer overrides priorities until they change" transfer_overrides_priority
ok "a leader with a slow disk hands over, despite its priority" slow_leader_hands_over
ok "a leader without a successor stops at once" last_nodes_stop_at_once
begin "two servers and a tie-breaker"
ok "leader = never takes effect with a reload" reload_sets_never
ok "a server that is far behind is elected with the tie-breaker's vote" lagging_server_is_elected
begin "short timeouts"
ok "writes may take longer than the election timeout" short_timeouts_survive_slow_disks
begin "end of handover"
ok "no kernel warning" no_warning
