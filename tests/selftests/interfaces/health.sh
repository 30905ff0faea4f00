# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Group health as monitoring and a rolling reboot see it.
. ./hosts.sh

# Prints the value of a Prometheus metric that has one sample.
metric() { px "$1" stats kv --prometheus | sed -n "s/^paxos_$2{.*} //p"; } # node name

safe_to_stop() { px "$1" -t 30 wait kv safe-to-stop; }
unsafe_to_stop() { refuses 3 "$2" px "$1" -t 4 wait kv safe-to-stop; } # node text

all_healthy() {
	local i
	for i in 1 2 3; do
		safe_to_stop $i && comes_true 10 px $i status kv --check --strict &&
			is 1 metric $i failure_tolerance || return
	done
}

# In a batch the wait begins at once, while the status still counts the peer.  A planned stop would
# not do, because the peer announces it.
peer_just_failed() {
	cut_off 3 || return
	printf '%s\n' 'status kv --check' 'wait kv safe-to-stop -t 6' |
		refuses 3 "node 3: unreachable" px 2 -B - >/tmp/failed &&
		stop_node 3 && plug_in 3 && grep "3 of 3 voters up" /tmp/failed
}

reports_degraded() { # why node 3 cannot vote
	comes_true 20 refuses 4 "tolerance 0; node 3: $1" px 1 status kv --check --strict &&
		refuses 0 "group kv is degraded" px 1 status kv --check &&
		is 0 field 1 tolerance && is 0 metric 1 failure_tolerance && is 1 metric 1 degraded
}

peer_returns_after_trim() {
	local slot
	values 1 1200 && slot=$(chosen 1) && px 1 trim kv "$slot" &&
		px 2 wait kv chosen "$slot" && px 2 trim kv "$slot" && start_node 3 3 &&
		comes_true 30 says snapshot-needed field 3 reason_code
}

snapshot_restores() { px 3 snapshot-installed kv "$(chosen 1)" && all_healthy; }

rolling_restart() {
	local i
	for i in 1 2 3; do
		safe_to_stop $i && stop_node $i && values $((i % 3 + 1)) 1 && start_node $i 3 || return
	done
}

trim_passes_claim() {
	px 1 claim set kv backup $(($(chosen 1) - 1)) &&
		refuses 0 "warning: claim backup" px 1 trim kv "$(chosen 1)" &&
		is true field 1 overtaken && px 1 claim del kv backup
}

one_way_link() {
	lead 1 && block 3 1 && comes_true 20 says leader-unreachable field 3 reason_code &&
		refuses 4 "leader" px 3 status kv --check && unsafe_to_stop 1 "node 3: unreachable" &&
		px 3 status kv | grep "do: node 1 .* is heard but does not reply"
}

begin "group health"
ok "three nodes" eval 'format_disks 3 && start_cluster 3 && lead 1'
ok "any node of a healthy group is safe to stop" all_healthy
ok "a peer that failed a moment ago does not count" peer_just_failed
ok "a group with a stopped voter is degraded" reports_degraded unreachable
ok "the voter returns after its slots were trimmed" peer_returns_after_trim
ok "the group is still degraded" reports_degraded snapshot-needed
ok "a working voter is not safe to stop" unsafe_to_stop 2 "2 of 3 voters can vote"
ok "the stuck voter is safe to stop" safe_to_stop 3
ok "learn fails on its stale log" refuses 4 "out of date" px 3 learn kv
ok "a snapshot restores the group" snapshot_restores
ok "a rolling restart keeps the quorum" rolling_restart
ok "trim warns when it passes a claim" trim_passes_claim
ok "both ends report a one-way link" one_way_link

begin "a group that tolerates no failure"
ok "two nodes" eval 'format_disks 2 && start_cluster 2'
ok "safe-to-stop fails at once" refuses 4 "has 2 voters" px 1 wait kv safe-to-stop
ok "stop the two nodes" stop_cluster 2
