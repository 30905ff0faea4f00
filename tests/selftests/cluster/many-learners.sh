# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Three voters and 24 learners: their idle traffic, and the commit latency when the leader's link
# could not carry a copy of each value for every learner.  Run it in virtual time.

members=27
[ -e /sys/module/paxos ] || insmod /paxos.ko
rmmod brd 2>/dev/null
modprobe brd rd_nr=$members rd_size=16400
disk_of() { echo "/dev/ram$(($1 - 1))"; }

figure() { echo "# $*" | tee -a /tmp/figures; }
sent_bytes() { awk '{ s += $1 } END { printf "%.0f", s }' /sys/class/net/v*/statistics/rx_bytes; }

start_voters() {
	network_up $members && format_disks 3 && start_cluster 3 || return
	[ "$(leader 1)" = 1 ] || px 1 leader transfer kv 1
}

# The learners start last, so that the changes are not sent to each of them one by one.
add_learners() {
	local i cluster
	cluster=$(field 1 cluster) || return
	for ((i = 4; i <= members; i++)); do
		paxosctl format "$(disk_of $i)" --cluster "$cluster" --node $i --join --force >/dev/null &&
			start_node $i 3 && px 1 -t 30 member add kv $i "$(address $i)" && stop_node $i || return
	done
	for ((i = 4; i <= members; i++)); do
		start_node $i 3 || return
	done
	all_have "$(chosen 1)" 30
}

all_have() { # slot seconds
	local i
	for ((i = members; i > 1; i--)); do
		px $i -t "$2" wait kv chosen "$1" >/dev/null || return
	done
}

healthy_peers() { px "$1" -j status kv | grep -o '"health":"ok"' | wc -l; } # node
sees_all() { is $((members - 1)) healthy_peers "$1"; } # node

# The window covers one interval of the quiet pairs' HELLOs.
idle_traffic_is_low() {
	local before rate
	sleep 3
	watch $members && before=$(sent_bytes) && sleep 16 || return
	rate=$((($(sent_bytes) - before) / 16))
	watch_off
	figure "$members idle nodes send $rate bytes a second"
	lacks 'unreachable|catch-up' cat "$watched" && sees_all $members &&
		sees_all 2 && ((rate <= 400000))
}

failure_is_noticed() {
	cut_off 5 && sleep 2 && is unreachable health 4 5 && is unreachable health 2 5 &&
		is ok health 4 6 && plug_in 5 && comes_true 5 sees_all 4
}

# Print the median commit in microseconds.  The client stands in for one with a CPU of its own.
median_us() {
	local json
	at 1 tc qdisc add dev eth0 root tbf rate 50mbit burst 32k limit 1500k || return
	json=$(at 1 chrt -f 2 paxosctl -j -t 30 bench kv --size 1024 --rate 400 --seconds 2)
	at 1 tc qdisc del dev eth0 root
	echo "$json" >&2
	is 800 json_value chosen "$json" >&2 && json_value p50 "$json"
}

commits_are_not_slowed() {
	local alone beside lag
	alone=$(</tmp/alone) && beside=$(median_us) || return
	lag=$(($(chosen 1) - $(chosen $members)))
	figure "the median commit takes $alone us without learners, and $beside us with them;" \
		"afterwards a learner lacks $lag slots"
	((${beside%.*} <= 2 * ${alone%.*} && lag <= 40)) && all_have "$(chosen 1)" 0.1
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
		is "$first" log_sum $members $((last - 400)) "$last"
}

stop_all() {
	local i
	for ((i = 1; i <= members; i++)); do
		[ $i = 3 ] || stop_node $i || return
	done
}

ok "three voters" start_voters
ok "their commits are measured" eval 'median_us >/tmp/alone'
ok "24 learners join" add_learners
ok "the idle group sends at most 0.4 MB/s, and every node stays healthy" idle_traffic_is_low
ok "nodes that exchange few HELLOs notice a failure in two seconds" failure_is_noticed
ok "the learners at most double the median commit, and keep up" commits_are_not_slowed
ok "a learner reads and proposes" requests_succeed $members
ok "the learners of a failed follower continue" follower_fails
ok "a promoted learner votes" promoted_learner_votes
ok "the learners have the leader's log" logs_agree
ok "the nodes stop" stop_all
ok "the kernel has not warned" no_warning
cat /tmp/figures
rm /tmp/figures
