# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Lock groups through restarts, trims, membership changes, salvage and the end of a namespace.

. ./locks/locks-lib.sh

# survey NODE REGEX...: the module selftests/modules/paxos_survey.c logs a line for each.
survey() {
	local regex lines
	at "$1" insmod /paxos_survey.ko && rmmod paxos_survey || return
	lines=$(dmesg | sed -n 's/.*paxos_survey: //p' | tac | sed '/^pins/q')
	echo "$lines"
	for regex in "${@:2}"; do
		grep -qxE "$regex" <<<"$lines" || { echo "missing: $regex"; return 1; }
	done
}

# Errors are EBUSY, 16, and EOPNOTSUPP, 95.
api_reports_the_group() {
	survey 1 "cluster $(field 1 cluster), election $election_ms, snapshot 0" \
		'member '{1,2,3}' voter up' 'pins: first -16, ordinary 0, second -16, after unpinning -16' &&
		is ok at 1 lockcalls detach &&
		survey 1 'pins: first 0, ordinary 0, second -16, after unpinning 0' &&
		is ok at 1 lockcalls attach && cut_off 3 && sleep $((2 * election_ms / 1000)) &&
		eventually survey 1 'member '{1,2}' voter up' 'member 3 voter down'
}

another_module_owns_the_group() {
	is ok at 1 lockcalls detach && refuses 4 'not attached' px 1 status kv --check &&
		at 1 insmod /paxos_survey.ko own=1 && eventually px 1 status kv --check &&
		is false field 1 locks && refuses 2 'in use by paxos_survey' px 1 group del kv &&
		rmmod paxos_survey && is ok at 1 lockcalls attach && is true field 1 locks
}

is_pinned() {
	pair 1 && refuses 2 'in use' px 1 group del kv && refuses 2 'in use' px 2 group del kv &&
		is EBUSY at 1 lockcalls detach && refuses 1 '' rmmod paxos_lock && stays_held "$term" &&
		follows_promptly b a signal TERM a
}

restarted_node_knows() { # node: job a runs elsewhere, and job b waits
	restart_node "$1" && same_table 1 "$1" && refuses 1 '' lock "$1" -n kv x -- true && runs a
}

restarts() { pair 1 && restarted_node_knows 3; }

is_trimmed_past() { holds "$(field "$1" first) > $2 + 1"; } # node slot

# Node 3 is down while the others trim their logs beyond its end.  It may still receive the slots
# that they have queued for it, so it does not always need a checkpoint.
returns_after_trims() {
	local slot
	pair 1 && stop_node 3 && slot=$(chosen 1) && raw 2 lockload churn 400 &&
		eventually is_trimmed_past 1 "$slot" && eventually is_trimmed_past 2 "$slot" &&
		start_node 3 3 && same_table 1 3
}

catches_up() {
	returns_after_trims && restarted_node_knows 3 && launch 3 c && eventually has_requests 3 3 &&
		follows_promptly b a signal TERM a && follows_promptly c b signal TERM b
}

# A new node is behind all trim points.  It is detached while it joins, so that it stays behind.
wait_for_a_snapshot() { # its id
	pair 1 && raw 2 lockload churn 300 && eventually is_trimmed_past 1 0 &&
		eventually is_trimmed_past 2 0 && eventually is_trimmed_past 3 0 &&
		join_node 5 "$1" 1 2 3 && is ok at 5 lockcalls detach &&
		px 1 -t 60 member add kv "$1" "$(address 5)" &&
		comes_true "$takeover" is snapshot-needed field 5 state &&
		survey 5 '.*, snapshot [1-9][0-9]*' && cut_off 5 && is ok at 5 lockcalls attach &&
		usleep 300000
}

stops_while_behind() {
	local began
	wait_for_a_snapshot 5 && began=$(now_ms) && stop_node 5 &&
		holds "$(now_ms) - $began < $lease * 1000" && plug_in 5 && start_joined 5 1 2 3 &&
		same_table 1 5 && runs a && px 1 -t 60 member remove kv 5 && stop_node 5
}

unloads_while_behind() {
	local i
	wait_for_a_snapshot 6 && kill_job b && kill_job a || return
	for i in 1 2 3 5; do
		eventually is ok at $i lockcalls detach || return
	done
	eventually rmmod paxos_lock && insmod /paxos_lock.ko && px 1 -t 60 member remove kv 6 &&
		stop_node 5
}

trims_without_the_leader() {
	local slot
	lead 3 && is ok at 3 lockcalls detach && launch 1 a && starts a && slot=$(chosen 1) &&
		raw 2 lockload churn 900 && eventually is_trimmed_past 1 "$slot" && is 3 leader 1 &&
		is ok at 3 lockcalls attach && same_table 1 3
}

learner_joins() {
	launch 1 a && starts a && join_node 4 4 1 2 3 && px 1 -t 60 member add kv 4 "$(address 4)" &&
		same_table 1 4 && survey 1 'member 4 learner up' && launch 4 b &&
		eventually has_requests 1 2 && follows_promptly b a signal TERM a
}

held_on_node_4() { launch 4 a && starts a && launch 1 b && eventually has_requests 1 2; }

# No voter is missing, so only the learner's own health can cause the challenge.
learner_is_fenced() {
	local cut
	held_on_node_4 && stays_held && cut_off 4 && cut=$(now_ms) && was_fenced "$cut" &&
		holds "$(recorded b first) - $cut <= $takeover * 1000"
}

removed_node_is_fenced() {
	is_current 4 && px 1 -t 60 member promote kv 4 && held_on_node_4 &&
		px 1 -t 60 member remove kv 4 && eventually is removed field 4 state &&
		was_fenced "$(now_ms)" && exits a 137 && refuses 4 halted lock 4 kv y -- witness once c &&
		waits c && stop_node 4
}

# The salvaged log still has the request of job a, whose node is gone for good.
salvage() {
	local cluster
	cluster=$(field 1 cluster) && launch 1 a && starts a && same_table 1 2 &&
		cut_off 1 && stop_node 3 && stop_node 2 && exits a 137 && stop_node 1 &&
		paxosctl salvage "$(disk_of 2)" --force && start_joined 2 && is_current 2 && has_requests 2 1 &&
		launch 2 b && starts b &&
		[ "$(field 2 cluster)" != "$cluster" ] &&
		is "$(field 2 cluster)" json_value cluster "$(px 2 -j locks kv)"
}

works_in_mode_basic() {
	pair 1 && stays_held && follows_promptly b a signal TERM a && signal TERM b && exits b 0 &&
		pair 1 && cut_and_fence 1
}

# The command moves to another namespace, and the wrapper is killed, so nothing keeps n3.
namespace_ends_with_a_holder() {
	pair 3 nsenter --net=/run/netns/n5 witness run a && kill -KILL "${wrapper[a]}" &&
		ip netns del n3 && eventually test ! -e /sys/class/net/v3 && was_fenced "$(now_ms)"
}

namespaces_end() {
	ip netns del n1 && ip netns del n2 && eventually rmmod paxos_lock && eventually rmmod paxos &&
		insmod /paxos.ko && insmod /paxos_lock.ko && eventually test ! -e /sys/class/net/v1 &&
		eventually test ! -e /sys/class/net/v2 && network_up 5
}

ordinary_group_is_refused() {
	format_disks 1 --size 16M && start_cluster 1 && values 1 600 &&
		is EOPNOTSUPP at 1 lockcalls attach && refuses 2 locks lock 1 kv x -- witness once a &&
		waits a && survey 1 'pins: first -95, ordinary 0, second -95, after unpinning -95'
}

foreign_log_is_left_alone() {
	local last sum
	last=$(chosen 1) && sum=$(log_sum 1 1 "$last") && stop_node 1 && options=--locks start_node 1 1 &&
		eventually is foreign table_field 1 health && refuses 4 halted lock 1 kv x -- witness once a &&
		waits a && sleep "$takeover" && is "$sum" log_sum 1 1 "$last" &&
		is 600 sh -c 'nsenter --net=/run/netns/n1 paxosctl learn kv --raw | grep -c .'
}

begin_locks "lock groups"
quick_scenario "the kernel API reports members, status and exclusive pins" api_reports_the_group
quick_scenario "a group that another module owns is healthy without paxos_lock" \
	another_module_owns_the_group
scenario "group del, detach and rmmod are refused while there are requests" is_pinned
scenario "a restarted node rebuilds the table" restarts
scenario "a node that was down during trims catches up, also after a restart" catches_up
quick_scenario "a node behind all trim points stops while partitioned, and restores a checkpoint" \
	stops_while_behind
scenario "rmmod succeeds while a detached node waits for its peers" unloads_while_behind
scenario "the log is trimmed although the leader is detached" trims_without_the_leader
ci_scenario "a learner joins a trimmed log and takes a lock" learner_joins
scenario "a partitioned learner is fenced" learner_is_fenced
ci_scenario "a removed node is fenced" removed_node_is_fenced
[ "$only" != quick_scenario ] || return 0
settled=2
scenario "a salvaged node evicts the lost holder" salvage

begin_locks "mode basic" --mode basic
scenario "locks are renewed, handed over and fenced without a leader" works_in_mode_basic
scenario "checkpoints are written without a leader" returns_after_trims

begin_locks "namespaces"
settled="1 2"
ci_scenario "a holder is fenced when its group's namespace ends" namespace_ends_with_a_holder
ok "namespaces end without holders, and both modules unload" namespaces_end

begin "other logs"
settled=
ci_scenario "an ordinary group cannot be attached" ordinary_group_is_refused
ci_scenario "a foreign log halts the table, and is neither written nor trimmed" \
	foreign_log_is_left_alone
end_locks
