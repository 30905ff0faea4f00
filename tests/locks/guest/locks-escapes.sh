# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Processes that leave the lock's cgroup.  The witness closes its descriptors, so only the module's
# lineage connects it with the lock.

. ./locks/locks-lib.sh

away=$cgroups/away
leave="mkdir -p $away && echo 0 >$away/cgroup.procs"

# As pam_systemd has it done for su.
move_away() { mkdir -p "$away" && recorded "$1" pid >"$away/cgroup.procs"; } # job

moved_holder_is_fenced() {
	pair 1 && move_away a && stays_held "$margin" && cut_and_fence 1 && exits a 137 &&
		grep -F 'the command was killed' a.log
}

moved_holder_hands_over() {
	pair 2 && move_away a && stays_held "$margin" && follows_promptly b a signal TERM a && exits a 0
}

fork_loop_outside() {
	lock_options=-F pair 2 sh -c "$leave && exec witness hop a" && stays_held "$margin" &&
		cut_and_fence 2
}

daemon_leaves_later() {
	pair 3 sh -c 'setsid witness run a & sleep 1000' && kill -KILL "${wrapper[a]}" && move_away a &&
		echo 1 >"$(cgroup_of a)/cgroup.kill" && eventually rmdir "$(cgroup_of a)" &&
		stays_held "$margin" && cut_and_fence 3
}

created_outside() {
	mkdir -p "$away" && pair 1 escape clone "$away" witness run a && stays_held "$margin" &&
		cut_and_fence 1
}

# The shell closes its hold descriptor.  Its exit has to write a dirty page to a suspended disk.
release_awaits_the_exit() {
	dmsetup suspend disk5 &&
		pair 1 sh -c "$leave && exec $(printf '%d<&- ' {10..19}) 5>$(disk_of 5) &&
			printf %4096s >&5 && witness run a; :" &&
		signal TERM a && eventually is_gone a && sleep "$lease" &&
		follows_promptly b a dmsetup resume disk5
}

# Lock y belongs to node 3, which keeps its quorum.
outer_lock_is_fenced() {
	pair 1 nsenter --net=/run/netns/n3 paxosctl lock kv y -- sh -c "$leave && exec witness run a" &&
		cut_and_fence 1
}

inner_lock_is_fenced() {
	launch 1 a sh -c "nsenter --net=/run/netns/n3 paxosctl lock kv y -- \
		sh -c '$leave && exec witness run inner'; exec witness run a" &&
		starts inner && cut_off 3 && starts a
}

withdrawn_inner_request() {
	launch 1 a escape withdraw "$cgroups/a" sh -c "$leave && exec witness run a" && starts a &&
		launch 2 b && stays_held "$margin" && cut_and_fence 1
}

reused_pid_is_spared() {
	pair 1 sh -c "$leave && sh -c 'echo \$\$ >pid' && exec witness run a" &&
		in_cgroup other escape reuse "$(<pid)" sleep 1000 && cut_and_fence 1 &&
		is "$(<pid)" cat "$cgroups/other/cgroup.procs"
}

# The leftover process ignores SIGTERM, and keeps changing its pid.
rest_is_killed() {
	lock_options="--kill-rest --grace 1 --lease $((lease + 1))" pair 1 sh -c "$leave; trap '' TERM
		hop() { sleep 0.05; hop & }; hop & witness run a" && signal TERM a && follows b a &&
		exits a 0 && is '' cat "$away/cgroup.procs"
}

# The first process has exited, so only the lineage leads to the witness.
stoppable_daemon() { # options
	PAXOS_STATE_DIR=$records/state lock_options=$1 launch 1 a \
		sh -c "$leave; (trap : TERM; witness run a; echo \$? >status) &" && starts a &&
		launch 2 b && eventually has_requests 2 2 && stays_held "$margin"
}

failed_check_stops_it() {
	printf '#!/bin/sh\n[ ! -e broken ]\n' >check && chmod +x check &&
		stoppable_daemon '--check ./check' && touch broken && follows b a && is 0 cat status
}

grace_stops_it() {
	stoppable_daemon "--grace 1 --lease $((lease + 1))" && cut_off 1 && follows b a && is 0 cat status
}

supervise() {
	in_cgroup a at 1 sh -c "cd $records && echo \$\$ >pid &&
		exec escape supervise $cgroups/a witness run a" >a.log 2>&1 &
	starts a && eventually grep -x "$(<pid)" "$cgroups/a/cgroup.procs" && launch 2 b &&
		eventually has_requests 2 2
}

supervisor_keeps_no_lock() { supervise && follows_promptly b a signal TERM a; }

supervisor_is_spared() { supervise && cut_and_fence 1 && grep -x "$(<pid)" "$cgroups/a/cgroup.procs"; }

user_job() { # arguments of paxosctl lock...
	delegate a "$users" || return
	(enter a && member paxosctl lock --lease "$lease" "$@") >a.log 2>&1 &
	wrapper[a]=$!
}

# Outside the cgroup it could become a process that its user may not kill, as sudo does.
users_holder_is_stopped() {
	user_job kv x -- witness run a && starts a && launch 2 b && eventually has_requests 2 2 &&
		follows_promptly b a move_away a && exits a 137 && grep -F 'left its cgroup' a.log &&
		kernel_said 'a process left the cgroup of lock x'
}

users_waiter_is_stopped() {
	launch 2 b && starts b && user_job -F kv x -- witness run a && eventually has_requests 2 2 &&
		mkdir "$away" && cat "$(cgroup_of a)/cgroup.procs" >"$away/cgroup.procs" && exits a 137 &&
		eventually has_requests 2 1 && waits a && runs b
}

# With -F, paxosctl moves itself back if the command does not start.
user_may_give_up() {
	launch 2 b && starts b && user_job -F -w 1 -E 9 kv x -- true && exits a 9
}

# Only a descriptor outside the lineage is left when the lease ends.
nothing_to_kill() {
	local fenced
	fenced=$(table_field 1 fenced) && launch 1 a sh -c 'echo $$ >pid; witness run a; :' && starts a &&
		lend_descriptor "$(<pid)" && kill -STOP "${wrapper[a]}" && signal TERM a && launch 2 b &&
		cut_and_fence 1 && kill -CONT "${wrapper[a]}" && exits a 137 && grep -F 'lost lock' a.log &&
		lacks 'was killed' cat a.log && is "$fenced" table_field 1 fenced
}

begin_locks "escapes"
quick_scenario "a holder that was moved out of its cgroup is killed before the next starts" \
	moved_holder_is_fenced
scenario "it keeps the lock until it exits" moved_holder_hands_over
scenario "with -F, a holder that moves itself and forks in a loop is killed" fork_loop_outside
scenario "so is a daemon that leaves later, without a wrapper or a cgroup" daemon_leaves_later
ci_scenario "so is a child that was created in another cgroup" created_outside
ci_scenario "the release waits until an escaped process has closed its files" \
	release_awaits_the_exit
ci_scenario "an outer lock covers what escapes from an inner one" outer_lock_is_fenced
ci_scenario "an inner lock does not cover the outer command" inner_lock_is_fenced
ci_scenario "a withdrawn inner request leaves the outer lock in force" withdrawn_inner_request
ci_scenario "a process that reuses the pid of a holder is not killed" reused_pid_is_spared
scenario "--kill-rest ends a process that has left the cgroup" rest_is_killed
scenario "a failed check sends it SIGTERM" failed_check_stops_it
scenario "so does --grace" grace_stops_it
scenario "a supervisor that moves itself out does not keep the lock" supervisor_keeps_no_lock
ci_scenario "nor is it killed with its command" supervisor_is_spared
quick_scenario "without CAP_KILL, the command is killed as a process leaves" users_holder_is_stopped
ci_scenario "also before the grant" users_waiter_is_stopped
ci_scenario "but not when paxosctl lock -F gives up" user_may_give_up
ci_scenario "no kill is reported if there was none" nothing_to_kill
end_locks
