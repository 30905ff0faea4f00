# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Three voters and 24 learners: failure detection, the feed of the learners, their requests and a
# promotion.  Run it in virtual time.

. ./bystanders.sh
[ -e /sys/module/paxos ] || insmod /paxos.ko
rmmod brd 2>/dev/null
modprobe brd rd_nr="$members" rd_size=16400
disk_of() { echo "/dev/ram$(($1 - 1))"; }

start_voters() { network_up 3 && format_disks 3 && start_cluster 3 && lead_from_1; }

healthy_peers() { px "$1" -j status kv | grep -o '"health":"ok"' | wc -l; } # node
sees_all() { is $((members - 1)) healthy_peers "$1"; } # node

# The window covers one interval of the quiet pairs' HELLOs.
idle_nodes_stay_healthy() {
	sleep 3
	watch "$members" && sleep 16 || return
	watch_off
	lacks 'unreachable|catch-up' cat "$watched" && sees_all "$members" && sees_all 2
}

failure_is_noticed() {
	cut_off 5 && sleep 2 && is unreachable health 4 5 && is unreachable health 2 5 &&
		is ok health 4 6 && plug_in 5 && comes_true 5 sees_all 4
}

sent_by_leader() { cat /sys/class/net/v1/statistics/rx_bytes; }

# The two followers need a copy of each value.  Headers and HELLOs may take as much again.
followers_feed_learners() {
	local before json copies lag
	before=$(sent_by_leader)
	json=$(on_thin_leader at 1 chrt -f 2 paxosctl -j -t 30 bench kv --force --size 1024 --rate 400 \
		--seconds 2) && is 800 json_value chosen "$json" || return
	lag=$(($(chosen 1) - $(chosen "$members")))
	copies=$((($(sent_by_leader) - before) / (800 * 1024)))
	echo "the leader sent $copies times the values' bytes; a learner lacks $lag slots"
	((copies <= 4 && lag <= 40)) && all_have "$(chosen 1)" 0.1
}

requests_succeed() { # learner
	local slot
	px 1 propose kv "before the barrier" && slot=$(chosen 1) &&
		(($(json_value slot "$(px "$1" -j -t 2 barrier kv)") >= slot)) &&
		px "$1" -t 2 propose kv "from learner $1"
}

follower_fails() {
	cut_off 2 && requests_succeed 4 && all_but_2_have "$(chosen 1)" && plug_in 2
}

all_but_2_have() { # slot
	local i
	for ((i = 3; i <= members; i++)); do
		px $i -t 3 wait kv chosen "$1" >/dev/null || return
	done
}

# With node 3 gone, node 1 needs the votes of nodes 2 and 4.
promoted_learner_votes() {
	comes_true 10 sees_all 1 && px 5 -t 30 member promote kv 4 && stop_node 3 &&
		px 6 -t 5 propose kv "with the new voter"
}

logs_agree() {
	local last first
	last=$(chosen 6) && first=$(log_sum 1 $((last - 400)) "$last") &&
		is "$first" log_sum 4 $((last - 400)) "$last" &&
		is "$first" log_sum "$members" $((last - 400)) "$last"
}

stop_all() {
	local i
	for ((i = 1; i <= members; i++)); do
		[ $i = 3 ] || stop_node $i || return
	done
}

ok "three voters" start_voters
ok "24 learners join" add_learners 16M
ok "every node of the idle group stays healthy" idle_nodes_stay_healthy
ok "nodes that exchange few HELLOs notice a failure in two seconds" failure_is_noticed
ok "the learners keep up, although the leader sends them no values" followers_feed_learners
ok "a learner reads and proposes" requests_succeed "$members"
ok "the learners of a failed follower continue" follower_fails
ok "a promoted learner votes" promoted_learner_votes
ok "the learners have the leader's log" logs_agree
ok "the nodes stop" stop_all
ok "the kernel has not warned" no_warning
