# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A holder that cannot renew its lease is killed before the next one starts.

. ./locks/locks-lib.sh

partitioned() { # a command that prints the node
	set -- "$("$@")"
	local other=$(($1 % 3 + 1)) fenced evictions
	fenced=$(table_field "$1" fenced) && evictions=$(table_field $other evictions) &&
		pair "$1" && cut_and_fence "$1" && exits a 137 && grep -F lost a.log &&
		kernel_said 'group kv: lost lock x; killing its holder' &&
		holds "$(table_field "$1" sweep_max_us) > 0" &&
		is $((fenced + 1)) table_field "$1" fenced && is 0 table_field "$1" overdue &&
		is $((evictions + 1)) table_field $other evictions && is stale table_field "$1" health &&
		refuses 4 quorum lock "$1" -w 1 kv y -- witness once c &&
		refuses 4 quorum lock "$1" -n kv y -- witness once c && waits c || return
	plug_in "$1" && launch "$1" c && eventually has_requests "$1" 2 &&
		follows_promptly c b signal TERM b
}

# Its request is evicted meanwhile, so it must queue again.
partitioned_waiter() {
	lead 1 && pair 1 && cut_off 2 && eventually has_requests 1 1 && launch 3 c &&
		follows_promptly c a signal TERM a && plug_in 2 && eventually has_requests 1 2 &&
		follows_promptly b c signal TERM c
}

# shellcheck disable=SC2119 # stays_held has a default
frozen() {
	pair 1 && kill -STOP "${wrapper[a]}" && echo 1 >"$(cgroup_of a)/cgroup.freeze" &&
		eventually grep -x 'frozen 1' "$(cgroup_of a)/cgroup.events" && stays_held &&
		cut_and_fence 1
}

fork_loop() { pair 2 witness hop a && cut_and_fence 2; }

nested_cgroup() {
	pair 3 && mkdir "$(cgroup_of a)/inner" &&
		recorded a pid >"$(cgroup_of a)/inner/cgroup.procs" && cut_and_fence 3
}

blocked_and_connected() {
	stuck_pair && echo 1 >"$(cgroup_of a)/cgroup.kill" && sleep "$takeover" &&
		follows_promptly b a dmsetup resume disk5
}

blocked_and_partitioned() {
	stuck_pair && cut_and_fence 1 && has_blocked_process a && is 1 table_field 1 overdue &&
		kernel_said 'the holder of lock x has outlived its margin'
}

# Another process keeps the descriptor open, so the fence stays armed.  An overdue holder is what
# --reset reacts to.
leave_a_fence() {
	pair 1 sh -c 'echo $$ >pid; witness run a; :' && lend_descriptor "$(<pid)" &&
		kill -KILL "${wrapper[a]}"
}

latecomer_is_killed() {
	local began
	began=$(now_ms)
	(echo 0 >"$(cgroup_of a)/cgroup.procs" && exec sleep "$patience") &
	wrapper[late]=$!
	exits late 137 && holds "$(now_ms) - $began < 1500"
}

latecomer() {
	local overdue
	overdue=$(table_field 1 overdue) && leave_a_fence && cut_and_fence 1 && latecomer_is_killed &&
		is "$overdue" table_field 1 overdue
}

# A tenth of this margin is 6 s.
latecomer_within_the_margin() {
	margin=60 leave_a_fence && cut_off 1 && eventually is_gone a && latecomer_is_killed
}

majority_is_lost() {
	local cut
	pair 1 && cut_off 1 && cut_off 2 && cut=$(now_ms) && exits a 137 && waits b && plug_in 2 &&
		was_fenced "$cut"
}

# with_delay NODE DELAY COMMAND...: the node's outgoing packets are late while the command runs.
with_delay() {
	local status=0
	at "$1" tc qdisc replace dev eth0 root netem delay "$2" && "${@:3}" || status=1
	at "$1" tc qdisc del dev eth0 root
	return $status
}

# A renewal passes the leader's link twice, so it takes longer than an election timeout.
slow_leader() { lead 1 && pair 2 && with_delay 1 $((election_ms * 11 / 20))ms stays_held; }

slow_holder() {
	lead 1 && lock_options="--lease $((2 * lease))" pair 2 &&
		with_delay 2 $((election_ms * 6 / 5))ms stays_held $((3 * lease))
}

begin_locks "fencing"
quick_scenario "a holder on a partitioned leader is killed before the next starts" \
	partitioned leader 1
scenario "so is a holder on a partitioned follower" partitioned follower 3
scenario "so is a frozen holder, which keeps the lock while it is connected" frozen
scenario "so is a holder that forks and exits in a loop" fork_loop
scenario "so is a holder in a nested cgroup" nested_cgroup
scenario "a holder is killed if the whole group loses its quorum" majority_is_lost
scenario "a holder survives a long delay on the leader's link" slow_leader
scenario "a holder with a long lease survives a long delay on its own link" slow_holder
scenario "a partitioned waiter blocks nobody, and queues again" partitioned_waiter
ci_scenario "a process that enters a fenced cgroup later is killed, but is not overdue" latecomer
ci_scenario "it is killed within a second, however long the margin is" latecomer_within_the_margin
scenario "the lock waits for a connected holder in state D" blocked_and_connected
ci_scenario "a partitioned holder in state D is counted as overdue" blocked_and_partitioned
end_locks
