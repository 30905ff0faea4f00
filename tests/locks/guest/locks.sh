# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl lock on a healthy group: hand-overs, order, options, and what keeps a lock held.

. ./locks/locks-lib.sh

hands_over() { # node, signal, exit status
	pair "$1" && follows_promptly b a signal "$2" a && exits a "$3"
}

both_are_killed() { pair 3 && follows_promptly b a kill_job a; }

serves_in_order() {
	local i
	launch 1 w0 && starts w0 || return
	for i in 1 2 3 4 5; do
		launch $((i * 2 % 3 + 1)) w$i witness once w$i &&
			eventually has_requests 1 $((i + 1)) || return
	done
	signal TERM w0
	for i in 1 2 3 4 5; do
		exits w$i 0 && follows w$i w$((i - 1)) &&
			holds "$(recorded w$i first) >= $(recorded w$((i - 1)) last)" || return
	done
}

# shellcheck disable=SC2016 # the command's shell expands the variables
passes_status_and_environment() {
	local cluster
	cluster=$(field 1 cluster) || return
	refuses 7 "in $cluster" lock 1 kv x -c 'echo "in $PAXOS_CLUSTER"; exit 7' &&
		launch 2 a && starts a && eventually is "x 2 $(recorded a token)" px 1 -b locks kv
}

gives_up() {
	local began
	launch 1 a && starts a || return
	refuses 1 '' lock 2 -n kv x -- witness once b &&
		refuses 1 '' lock 1 -n kv x -- witness once b &&
		refuses 9 '' lock 3 -n -E 9 kv x -- witness once b && began=$(now_ms) &&
		refuses 8 '' lock 2 -w 1 -E 8 kv x -- witness once b &&
		holds "$(now_ms) - $began >= 1000" && waits b && eventually has_requests 1 1 &&
		lock 2 -n kv other -- true &&
		lock_options="-w $patience" launch 2 b && eventually has_requests 2 2 &&
		follows_promptly b a signal TERM a
}

replaces_the_wrapper() {
	lock_options=-F pair 1 && is "${wrapper[a]}" recorded a pid &&
		follows_promptly b a signal TERM a && exits a 0
}

holds_for_a_minimum() {
	lock_options="--min-hold $lease" launch 1 a witness once a && starts a &&
		refuses 1 '' lock 2 -n kv x -- true && launch 2 b && follows b a &&
		holds "$(recorded b first) - $(recorded a first) >= $lease * 1000 * 3 / 4"
}

outlives_the_wrapper() { # signal
	pair 1 && kill "-$1" "${wrapper[a]}" && stays_held && follows_promptly b a signal TERM a
}

daemon_keeps_the_lock() {
	pair 2 sh -c 'setsid witness run a &' && stays_held "$takeover" &&
		follows_promptly b a signal TERM a
}

descriptor_keeps_the_lock() {
	pair 3 sh -c 'echo $$ >pid; witness run a; :' && lend_descriptor "$(<pid)" && signal TERM a &&
		exits a 0 && sleep "$margin" && follows_promptly b a kill_job borrower
}

waiter_is_withdrawn() {
	pair 1 && launch 3 c && eventually has_requests 1 3 && kill_job b &&
		eventually has_requests 1 2 && follows_promptly c a signal TERM a && waits b
}

full_table() {
	raw 1 lockload fill 256 >fill.log 2>&1 &
	eventually grep -qx held fill.log && eventually has_requests 2 256 &&
		refuses 2 256 lock 1 kv x -- witness once b && refuses 2 256 lock 2 kv x -- witness once b &&
		waits b && kill_job raw && eventually has_requests 2 0 && lock 2 kv x -- true
}

refuses_a_short_lease() {
	refuses 2 lease px 1 lock --lease $((lease - 1)) kv x -- witness once a && waits a
}

begin_locks "paxosctl lock"
quick_scenario "the lock moves when the command exits" hands_over 1 TERM 0
ci_scenario "no grant and no release waits for a timer" raw 1 lockcalls prompt
scenario "the lock moves when the command is killed" hands_over 2 KILL 137
scenario "the lock moves when the command and the wrapper are killed" both_are_killed
quick_scenario "waiters are served in order, with rising tokens" serves_in_order
ci_scenario "the command gets its token and cluster, and its exit status is passed on" \
	passes_status_and_environment
quick_scenario "-n and -w give up with status 1 or that of -E, and leave no request" gives_up
quick_scenario "-F replaces the wrapper with the command" replaces_the_wrapper
ci_scenario "--min-hold keeps the lock after a short command" holds_for_a_minimum
scenario "a stopped wrapper changes nothing" outlives_the_wrapper STOP
scenario "a killed wrapper changes nothing" outlives_the_wrapper KILL
scenario "a daemon that closes its descriptors keeps the lock" daemon_keeps_the_lock
ci_scenario "a copy of the descriptor keeps the lock" descriptor_keeps_the_lock
scenario "a killed waiter leaves the queue" waiter_is_withdrawn
scenario "a lease that is too short for an election is refused" refuses_a_short_lease
ci_scenario "a full table refuses requests until it has room" full_table
end_locks
