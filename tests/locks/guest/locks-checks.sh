# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl lock with health checks, --grace and --kill-rest; paxosctl move and standby.
# shellcheck disable=SC2016 # the shells of checks and commands expand their variables

. ./locks/locks-lib.sh

mkdir -p /dev/shm

# serve NODE JOB [OPTION...] [-- COMMAND...]: as launch, with a state directory for each node.  The
# checks "$check" and "$holder_check" run the files JOB.check and JOB.holder if they exist.
check='[ ! -e $JOB.check ] || . ./$JOB.check'
holder_check='[ ! -e $JOB.holder ] || . ./$JOB.holder'
serve() {
	local node=$1 job=$2
	shift 2
	[[ " $* " = *" -- "* ]] || set -- "$@" -- witness run "$job"
	rm -f "$job"
	(enter "$job" && JOB=$job PAXOS_STATE_DIR=$records/state$node exec \
		nsenter --net="/run/netns/n$node" paxosctl lock kv x "$@") >"$job.log" 2>&1 &
	# shellcheck disable=SC2004 # locks-lib.sh declares this array as associative
	wrapper[$job]=$!
}

# services COUNT OPTION...: job a holds the lock on node 1, and b and c wait on nodes 2 and 3.
services() {
	local node jobs=(- a b c)
	rm -f /dev/shm/paxos-lock.*
	for ((node = 1; node <= $1; node++)); do
		serve $node "${jobs[node]}" "${@:2}" && eventually has_requests 1 $node || return
	done
	starts a
}

standby() { PAXOS_STATE_DIR=$records/state$1 px "$1" standby kv "${@:2}"; } # node [on|off]

shows() { px 3 locks kv | grep -E "$1"; } # regex

logged() { eventually grep -- "$2" "$1.log"; } # job text

# moves_within MS JOB PREVIOUS COMMAND...
moves_within() {
	local began
	began=$(now_ms)
	waits "$2" && "${@:4}" && follows "$2" "$3" && holds "$(recorded "$2" first) - $began <= $1"
}

script() { echo "$2" >"$1"; } # file text

is_tidy() { eventually is '' find "$cgroups/$1" -name 'paxos-lock.*'; } # job

# Checks

failing_holder() { # exit status, options...
	services 2 --check "$check" "${@:2}" && moves_within 3000 b a script a.check 'exit 3' &&
		logged a 'giving up lock x: the check exited with status 3' && exits a "$1"
}

hanging_check() {
	services 2 --check "$check" &&
		moves_within 6000 b a script a.check 'setsid sleep 1000 & sleep 1000' &&
		logged a 'did not finish within 2 s' && is_tidy a
}

stuck_check() {
	services 2 --check "$check" && dmsetup suspend disk5 &&
		moves_within 6000 b a script a.check "dd if=/dev/zero of=$(disk_of 5) count=1 conv=fsync"
}

check_restarts_a_server() {
	script a.check 'witness alive server || { witness run server & sleep 0.1; }' &&
		serve 1 a --check "$check" -- sleep 1000 && eventually runs server && sleep 2 &&
		kill -9 "$(recorded server pid)" && sleep 8 && runs server &&
		holds "$(now_ms) - $(recorded server first) > 5000"
}

children_are_killed() {
	script a.check 'setsid sleep 1000 &' && services 1 --check "$check" --check-interval 0.2 &&
		sleep 3 && runs a && holds "$(pid_of a sleep | wc -l) <= 2" && signal TERM a && is_tidy a
}

one_failure_is_tolerated() {
	services 2 --check "$check" && script a.check 'rm a.check; false' && stays_held 4 &&
		test ! -e a.check
}

failing_waiter() { # options...
	services 3 --check "$check" "$@" && script b.check false &&
		eventually shows '^x +2 +- +check failed' && has_requests 1 2 &&
		logged b 'not queueing for lock x: the check exited' && rm b.check &&
		eventually has_requests 1 3 && lacks 'check failed' px 3 locks kv &&
		follows_promptly c a signal TERM a && follows_promptly b c signal TERM c
}

gives_up_at_once() {
	refuses 9 'the check exited with status 1' lock 1 -n -E 9 --check false kv x -- witness once a &&
		refuses 1 'not queueing' lock 1 -w 1 --check false kv x -- witness once a && waits a &&
		lock 1 -n --check 'sleep 1' kv x -- witness once a && starts a
}

check_cannot_run() {
	refuses 1 '127 (command not found)' lock 1 -n --check ./missing kv x -- true &&
		script plain true &&
		refuses 1 '126 (command not executable)' lock 1 -n --check ./plain kv x -- true
}

holder_check_waits_for_the_start() {
	script a.holder false && script b.holder 'touch b.ran' &&
		services 2 --check-holder "$holder_check" --check-start 60 && stays_held 5 &&
		test ! -e b.ran && rm a.holder && sleep 2 &&
		moves_within 3000 b a script a.holder false && logged a "the holder's check exited"
}

broken_service_backs_off() {
	local began
	rm -f /dev/shm/paxos-lock.*
	for _ in 1 2 3; do
		serve 1 a --check-holder false --check-start 1 && exits a 75 || return
	done
	began=$(now_ms) && serve 1 a --check-holder true && eventually shows '^x +1 +- +backing off' &&
		starts a && holds "$(recorded a first) - $began >= 3000"
}

fenced_with_a_check() {
	services 2 --check "$check" --check-timeout 100 && script a.check 'sleep 1000' &&
		cut_and_fence 1 && exits a 137 && is_tidy a && lacks 'keeper' cat a.log
}

# A frozen cgroup stops the next run before its exec, as a hung root file system would.  The
# address belongs to no link, so the partition does not make the keeper give up.
fenced_while_a_check_starts() {
	local cgroup
	services 2 --check true --check-timeout 100 --address 10.9.0.100 || return
	for cgroup in "$cgroups"/a/paxos-lock.*; do
		[ -e "$cgroup/command" ] || break
	done
	echo 1 >"$cgroup/cgroup.freeze" && echo 1 >"$cgroup/cgroup.kill" && sleep 2 &&
		is paxos-keeper cat "/proc/$(<"$cgroup/cgroup.procs")/comm" && cut_and_fence 1 &&
		exits a 137 && at 2 ip address | grep -F 10.9.0.100 && lacks '10\.9\.0\.100' at 1 ip address &&
		is_tidy a
}

# The keeper learns of the grant and of the standby at the same time.
unfit_at_the_grant() { # options...
	local keeper
	services 3 --movable "$@" && keeper=$(pid_of b paxos-keeper) && kill -STOP "$keeper" &&
		mkdir state2 && touch state2/kv.standby && signal TERM a &&
		eventually shows '^x +2 +[0-9]+ +held' && sleep 1 &&
		follows_promptly c a kill -CONT "$keeper" && waits b
}

keeper_is_killed() { # options...
	services 2 --check "$check" "$@" &&
		moves_within 500 b a kill -9 "$(pid_of a paxos-keeper)" &&
		logged a 'the keeper process was killed'
}

# A write to a frozen file system blocks in state D, as on a hung disk.
with_frozen_log() { # expected message, command...
	local status=0
	mkdir log && mke2fs -F "$(disk_of 5)" 1024 && mount -t ext4 "$(disk_of 5)" log || return
	ln -s log/a a.log && services 2 -F --check "$check" --grace 2 --address 10.9.0.100 &&
		fsfreeze --freeze log && "${@:2}" && lacks '10\.9\.0\.100' at 1 ip address || status=1
	fsfreeze --unfreeze log && logged a "$1" || status=1
	kill_job a
	eventually umount log && dd if=/dev/zero of="$(disk_of 5)" bs=4k count=1 conv=fsync && return $status
}

kill_keeper() { kill -9 "$(pid_of "$1" paxos-keeper)"; } # job

pipe_is_not_kept_open() {
	lock 1 --movable kv x -c 'witness run a >/dev/null 2>&1 &' 2>&1 | timeout 5 cat && signal TERM a
}

# Each failure of a waiter's check begins a new attempt, with a new guard.
full_pipe_collects_no_guards() {
	local pipe status=0
	mkfifo b.log && exec {pipe}<>b.log && head -c 65536 /dev/zero >&$pipe || return
	services 2 --check "$check" && script b.check false && eventually has_requests 1 1 &&
		rm b.check && eventually has_requests 1 2 &&
		holds "$(pid_of b paxos-guard | wc -l) <= 1" || status=1
	rm b.log && exec {pipe}<&- && return $status
}

stderr_is_closed() {
	(enter a && exec nsenter --net=/run/netns/n1 paxosctl lock kv x --movable -- witness run a 2>&-) &
	starts a && serve 2 b && eventually has_requests 1 2 && moves_within 500 b a kill_keeper a
}

# Stopping

stubborn=(sh -c 'trap "echo >>$JOB.term" TERM; witness once $JOB; while :; do sleep 1 & wait; done')

grace_before_the_deadline() {
	local cut
	services 2 --grace 3 && cut_off 1 && cut=$(now_ms) && exits a 75 && logged a 'about to expire' &&
		holds "$(now_ms) - $cut >= ($lease - 1) * 1000 && $(now_ms) - $cut <= ($lease + 1) * 1000" &&
		follows b a
}

grace_keeps_the_kill() {
	services 2 --grace 3 -- "${stubborn[@]}" && cut_off 1 && eventually test -e a.term &&
		kill -STOP "$(pid_of a paxos-keeper)" && exits a 137 && is 1 grep -c '' a.term
}

grace_survives_an_election() {
	local leader
	leader=$(px 1 -b leader kv) && serve $((leader % 3 + 1)) a --grace 3 && starts a &&
		cut_off "$leader" && sleep "$takeover" && runs a
}

stubborn_command_is_killed() {
	services 2 --stop-timeout 2 -- "${stubborn[@]}" && moves_within 2500 b a px 3 move kv x 2 &&
		holds "$(recorded b first) - $(recorded a first) >= 2000" && is 1 grep -c '' a.term
}

# Fails its check after SIGTERM, and needs 6 s to save its data.
slow=(sh -c 'trap "echo false >$JOB.holder; sleep 6; exit 7" TERM; witness once $JOB; sleep 1000 & wait')

# As systemctl stop does.  A check's process may have exited already.
terminate_unit() { # job
	find "$cgroups/$1" -name cgroup.procs -exec sh -c 'kill $(cat "$@") || true' sh {} +
}

terminate_wrapper() { kill "${wrapper[$1]}"; } # job

slow_stop() { # function that sends SIGTERM, options...
	services 2 --check-holder "$holder_check" --grace 1 "${@:2}" -- "${slow[@]}" && sleep 2 &&
		"$1" a && sleep 5 && waits b && exits a 7 && follows b a && is 1 grep -c 'keeping lock x' a.log
}

stop_leaves_an_escaped_process() {
	mkdir -p "$cgroups/session" && services 2 -F --check "$check" -- \
		sh -c "(echo 0 >$cgroups/session/cgroup.procs; exec witness run \$JOB) & wait" &&
		moves_within 3000 b a terminate_unit a
}

# As su does under systemd.
escaped_process_is_stopped() {
	services 2 --movable -- sh -c "(echo 0 >$cgroups/\$JOB/cgroup.procs; exec witness run \$JOB) &" &&
		stays_held 2 && moves_within 500 b a px 3 move kv x 2
}

leftovers() {
	refuses 7 'use --kill-rest' lock 1 kv y -c 'sleep 2 >/dev/null 2>&1 & exit 7' &&
		serve 1 a --kill-rest --grace 1 -- sh -c '(trap "" TERM; sleep 1000) & sleep 1; exit 7' &&
		exits a 7 && is 1 grep -c '' a.log && logged a 'left behind' &&
		is '' lock 2 -n --kill-rest kv x -- true
}

# As systemd does when the main process of a unit has exited.
minimum_survives_sigterm() {
	serve 1 a --min-hold 20 -- witness once a && exits a 0 && kill "$(pid_of a paxos-keeper)" &&
		eventually grep 'populated 0' "$cgroups/a/cgroup.events" && launch 2 b && follows b a &&
		holds "$(recorded b first) - $(recorded a first) >= 19500"
}

# With KillMode=mixed, systemd kills the keeper.  A restart of the node leaves the lock to be evicted.
minimum_survives() { # command...
	local began
	lead 3 && began=$(now_ms) && in_cgroup a cron_job 1 && kill_job a && "$@" &&
		sleep $((25 - ($(now_ms) - began) / 1000)) && in_cgroup b cron_job 2 && is 1 cat ran &&
		comes_true 20 has_requests 2 0
}

all_nodes_restart() {
	stop_node 1 && stop_node 2 && stop_node 3 && start_cluster 3 && is_current 1 && is_current 2
}

# As the guide advises for a mistaken hold.
long_minimum_is_ended() {
	serve 1 a --min-hold 7200 -- true && exits a 0 && kill_job a && sleep "$takeover" &&
		refuses 1 'no hold on lock x to end' lock 2 -w 1 --min-hold 0 kv x -- true && hold_ends
}

hold_ends() { lock 1 -w 2 --min-hold 0 kv x -- true && lock 2 -w 1 kv x -- true; }

waiting_keeper_is_ended() {
	serve 1 a --min-hold 7200 -- true && exits a 0 && lock 1 --min-hold 0 kv other -- true &&
		refuses 1 '' lock 1 -w 1 kv x -- true && hold_ends && eventually is '' pid_of a paxos-keeper
}

running_job_keeps_its_lock() {
	serve 1 a --min-hold 7200 && starts a && refuses 1 '' lock 1 -w 2 --min-hold 0 kv x -- true &&
		launch 2 b && moves_within 2000 b a signal TERM a
}

# After a minute, a request makes the holder prove that it runs.
long_job_causes_no_mail() {
	launch 1 a && starts a && sleep 62 && is '' eval 'in_cgroup b cron_job 2 2>&1'
}

stop_during_a_hold_is_reported() {
	lead 3 && in_cgroup a cron_job 1 && kill_job a && sleep 1 &&
		refuses 0 'lock x stays held until the group has had a quorum for 31 s' px 1 down kv && start_node 1 3 && is_current 1 &&
		sleep 2 && refuses 0 'held for node 1, which has stopped' in_cgroup b cron_job 2 && is 1 cat ran &&
		comes_true 40 has_requests 2 0 && lock 1 kv x -- true && lacks 'stays held' eval 'px 1 down kv 2>&1' &&
		start_node 1 3
}

move_ends_the_minimum() {
	serve 1 a --movable --min-hold 20 && starts a && serve 2 b --movable &&
		eventually has_requests 1 2 && moves_within 500 b a px 3 move kv x 2
}

minimum_survives_the_fence() {
	serve 1 a --min-hold 20 --kill-rest --grace 1 -- \
		sh -c '(trap "" TERM; sleep 1000) & witness once a' && exits a 0 && launch 2 b && follows b a &&
		holds "$(recorded b first) - $(recorded a first) >= 19500"
}

# The fence

# counts NAME STEP COMMAND...: the command raises that counter of node 1.
counts() {
	local before
	before=$(table_field 1 "$1") && "${@:3}" && eventually is $((before + $2)) table_field 1 "$1"
}

stopped_keeper() {
	services 2 --movable && moves_within 5500 b a kill -STOP "$(pid_of a paxos-keeper)" &&
		exits a 137 && logged a 'its keeper process was stopped or blocked'
}

keeper_stopped_before_the_grant() {
	services 3 --movable && kill -STOP "$(pid_of b paxos-keeper)" &&
		moves_within 5500 c a signal TERM a && waits b
}

# As when systemd gives up on a unit whose worker is in a login session.
only_a_worker_survives() {
	mkdir -p "$cgroups/session" && services 2 -F --movable -- \
		sh -c "(echo 0 >$cgroups/session/cgroup.procs; exec witness run \$JOB) & wait" &&
		moves_within 5500 b a kill_job a
}

hung_data_disk() {
	local write
	write="dd if=/dev/zero of=$(disk_of 5) bs=4k count=1 conv=fsync"
	services 2 --check-holder "$write" --address 10.9.0.100 -- \
		sh -c "witness once \$JOB; while $write; do sleep 0.2; done" && sleep 2 &&
		counts overdue 1 dmsetup suspend disk5 && lacks '10\.9\.0\.100' at 1 ip address &&
		waits b && dmsetup resume disk5 && follows b a
}

keeper_in_state_d() {
	local keeper
	services 2 --movable --address 10.9.0.100 && keeper=$(pid_of a paxos-keeper) &&
		block_process "$keeper" && cut_off 1 && follows b a && grep '^State:.D' "/proc/$keeper/status" &&
		lacks '10\.9\.0\.100' at 1 ip address
}

# Its worker needs $saving seconds to save its data, and outlives the first process.
database=(sh -c '(trap "sleep ${saving:-12}; touch $JOB.saved; exit" TERM; witness once $JOB
	sleep 1000 & wait) & wait')

planned_stop() { # seconds to save, options, command...
	# shellcheck disable=SC2086 # several words
	saving=$1 services 2 $2 -- "${database[@]}" && counts fenced 0 "${@:3}" && follows b a &&
		test -e a.saved && exits a 75 && lacks 'still hold' cat a.log
}

failure_does_not_wait() { # command...
	services 2 --stop-timeout 120 --check "$check" -- "${database[@]}" &&
		moves_within $((takeover * 1000)) b a "$@" && test ! -e a.saved
}

# Moves and standby

moves_past_a_waiter() {
	services 3 --movable && is 'lock x moved from node 1 to node 3' px 2 move kv x 3 &&
		follows c a && waits b && exits a 75 &&
		note "a move took $(($(recorded c first) - $(recorded a last))) ms, in steps of 100" &&
		is 'lock x is already held by node 3' px 1 move kv x 3 &&
		serve 1 a --movable && eventually has_requests 1 3 && sleep 3 && runs c &&
		px 3 move kv x 2 && follows b c
}

refused_moves() {
	script b.check false && serve 1 a --movable && starts a && serve 2 b --check "$check" &&
		eventually shows 'check failed' &&
		refuses 2 'node 2 is not queueing for it (check failed)' px 3 move kv x 2 &&
		refuses 2 'node 3 is not queueing for it; see paxosctl locks kv' px 1 move kv x 3 &&
		refuses 2 'no host holds or waits for a lock of that name' px 1 move kv y 1 && stays_held 2
}

move_to_a_dead_host() {
	px 1 leader transfer kv 1 && services 2 --movable && cut_off 2 &&
		refuses 2 'node 2 is not answering' px 1 move kv x 2 >move.log &&
		lacks 'already begun' cat move.log && stays_held 2
}

target_leaves_during_a_move() {
	local mover
	services 2 --stop-timeout 5 -- "${stubborn[@]}" || return
	refuses 2 'node 1 had already begun to give up lock x' px 3 move kv x 2 &
	mover=$!
	eventually test -e a.term && sleep 1 && standby 2 on && wait $mover && exits a 75 && waits b
}

move_needs_privilege() {
	services 2 --movable && refuses 2 CAP_NET_ADMIN member paxosctl move kv x 2 && stays_held 2
}

plain_holder_stays() {
	PAXOS_STATE_DIR=$records/state1 launch 1 a && starts a && serve 2 b --movable &&
		eventually has_requests 1 2 && refuses 2 'node 1 is not movable' px 1 move kv x 2 &&
		refuses 0 'still holds lock x' standby 1 on && stays_held 2
}

standby_and_back() {
	services 3 --movable && standby 2 on && eventually shows '^x +2 +- +on standby' &&
		standby 1 on && is_gone a && follows c a && exits a 75 &&
		restart_node 1 && serve 1 a --movable && eventually shows '^x +1 +- +on standby' &&
		is on standby 1 -b && standby 1 off && eventually has_requests 1 2 && sleep 2 && runs c &&
		refuses 0 'no other host has taken lock x' eval 'standby 1 on && standby 3 on'
}

last_server_rests() {
	services 2 --movable && standby 2 on && refuses 0 'so it runs nowhere' standby 1 on &&
		is on standby 1 -b && exits a 75 && standby 2 off && follows b a
}

moves_after_standby() {
	services 2 --movable && standby 2 on && eventually shows '^x +2 +- +on standby' &&
		standby 2 off && px 3 move kv x 2 && follows b a
}

standby_without_a_tie_breaker() {
	lead 2 && services 2 --movable && cut_off 3 && sleep 3 &&
		refuses 0 'do not stop this host' standby 1 on
}

standby_ignores_the_umask() {
	mkdir -m 750 state1 && (umask 027 && standby 1 on) && delegate a "$users" || return
	(enter a && PAXOS_STATE_DIR=$records/state1 member paxosctl lock --movable kv x -- \
		witness run a) >a.log 2>&1 &
	eventually shows '^x +1 +- +on standby' && waits a
}

# The probe of the guide.
probe() { px "$1" status kv --check && px "$1" -b locks kv x | grep .; } # node

stale_probe() {
	launch 1 a && starts a && probe 1 && probe 2 && cut_off 1 && cut_off 2 && eventually is_gone a &&
		px 1 -b locks kv x >holders && is '' cat holders && ! probe 1 && ! probe 2
}

cron_job() { px "$1" lock -n -E 0 --min-hold 30 --kill-rest kv x -c "echo $1 >>$records/ran"; }

cron_job_runs_once() {
	lead 2 && in_cgroup a cron_job 1 && cut_off 1 && sleep 25 && in_cgroup b cron_job 2 && is 1 cat ran
}

keeper_is_named() {
	in_cgroup a cron_job 1 && refuses 2 paxos-keeper px 1 group del kv && pid_of a paxos-keeper | grep .
}

reports_failed_disk() { comes_true 40 is disk-failed field "$1" reason_code; } # node

# The disks must be idle first, or a write would suspend their nodes.
fail_disks() { # node...
	local node
	sleep 5
	for node; do flakey "$node" | remap "$node" || return; done
	for node; do reports_failed_disk "$node" || return; done
}

failed_disk_leaves_the_job() {
	local status=0
	lead 3 && fail_disks 1 && refuses 4 'disk of this node' in_cgroup a cron_job 1 &&
		in_cgroup b cron_job 2 && is 2 cat ran || status=1
	kill_job a && heal 1 && restart_node 1 && return $status
}

# The nodes have yet to repeat their tests.
shared_storage_returns() {
	fail_disks 1 2 3 && sleep 1 && devices_up 3 && is disk-failed field 1 reason_code &&
		in_cgroup a cron_job 1 && is 1 cat ran
}

overwritten_disk_runs_the_job() {
	dd if=/dev/zero of="$(raw_of 1)" bs=1M oflag=direct 2>/dev/null
	reports_failed_disk 1 && in_cgroup a cron_job 1 && is 1 cat ran
}

exports() { # node held standbys
	px "$1" stats kv --prometheus | grep '^paxos_lock_.*lock="x"' >metrics
	is "$2 $3" awk '{ printf "%s%s", (NR > 1 ? " " : ""), $2 }' metrics
}

metrics_name_the_lock() {
	services 2 --movable && exports 1 1 1 && exports 3 1 1 && standby 2 on && eventually exports 3 1 0 &&
		standby 1 on && eventually exports 3 0 0
}

metrics_show_a_stuck_holder() {
	services 2 --movable && block_process "$(recorded a pid)" && kill_keeper a &&
		eventually exports 1 0 1 && waits b
}

lists_details() {
	services 2 --movable && sleep 10 &&
		px 1 locks kv | grep -E "^x +1 +[0-9]+ +held +1[0-9] s +$(recorded a pid)$" &&
		px 1 locks kv | grep -E '^x +2 +[0-9]+ +waiting +1[0-9] s +-$' &&
		is "x 1 $(recorded a token)" px 2 -b locks kv
}

# Node 3 restores the notes from a checkpoint.
notes_survive_a_trim() {
	services 2 --movable && stop_node 3 &&
		yes 'lock kv y -- true' | head -n 400 | px 1 -B - && start_node 3 3 && is_current 3 &&
		holds "$(field 3 first) > 1" && px 3 move kv x 2 && follows b a
}

begin_locks "checks, stops and moves"
quick_scenario "a holder whose check fails gives the lock up" failing_holder 75
scenario "the same with -F" failing_holder 0 -F
scenario "a check that hangs fails, and is killed with its children" hanging_check
scenario "a check in state D does not delay the release" stuck_check
scenario "a server that a check restarts keeps running" check_restarts_a_server
scenario "the children of later runs are killed" children_are_killed
scenario "one failure is tolerated" one_failure_is_tolerated
scenario "a waiter whose check fails leaves the queue, and returns" failing_waiter
scenario "the same with -F" failing_waiter -F
scenario "-n and -w give up if the check fails" gives_up_at_once
scenario "a check that is missing or not executable is reported as such" check_cannot_run
scenario "--check-holder applies to the holder, once it has started" holder_check_waits_for_the_start
scenario "a host whose service keeps failing backs off" broken_service_backs_off
scenario "fencing leaves no check behind" fenced_with_a_check
scenario "a check that is slow to start does not keep the address" fenced_while_a_check_starts
scenario "a waiter that becomes unfit as it gets the lock passes it on" unfit_at_the_grant
scenario "the same with -F" unfit_at_the_grant -F
scenario "the command is stopped if the keeper is killed" keeper_is_killed
scenario "the same with -F" keeper_is_killed -F
needs ext4 quick_scenario "a blocked log does not delay a hand-over" \
	with_frozen_log 'the check exited' moves_within 3000 b a script a.check false
needs ext4 scenario "the same if the keeper is killed" \
	with_frozen_log 'was killed' moves_within 500 b a kill_keeper a
needs ext4 scenario "a blocked log does not keep the address in a partition" \
	with_frozen_log 'about to expire' eval 'cut_off 1 && follows b a'
scenario "the guard closes a pipe when the command exits" pipe_is_not_kept_open
scenario "guards do not accumulate on a full pipe" full_pipe_collects_no_guards
scenario "the guard works if standard error is closed" stderr_is_closed
scenario "--grace sends SIGTERM before the deadline" grace_before_the_deadline
scenario "the kernel still kills a command that ignores it" grace_keeps_the_kill
scenario "an election causes no SIGTERM" grace_survives_an_election
scenario "a command that ignores SIGTERM is killed after --stop-timeout" \
	counts fenced 1 stubborn_command_is_killed
quick_scenario "failed checks do not cut short a unit's stop" slow_stop terminate_unit -F
scenario "the same after a SIGTERM to the wrapper" slow_stop terminate_wrapper --kill-rest
scenario "a unit's stop also ends a process that has left the unit" stop_leaves_an_escaped_process
scenario "a process that has left the cgroup is stopped too" escaped_process_is_stopped
scenario "leftover processes are reported, or ended by --kill-rest" leftovers
scenario "--min-hold outlasts a SIGTERM to the keeper" minimum_survives_sigterm
waiting_scenario "also a SIGKILL, and a restart of the node" minimum_survives restart_node 1
scenario "also a restart of all nodes" minimum_survives all_nodes_restart
scenario "a hold of hours outlasts its keeper, and --min-hold 0 on its host ends it" long_minimum_is_ended
quick_scenario "that also ends a keeper that waits" waiting_keeper_is_ended
scenario "a job that is skipped because another still runs prints nothing" long_job_causes_no_mail
scenario "--min-hold 0 does not end a job that runs" running_job_keeps_its_lock
waiting_scenario "a stop during a hold warns, and so does a job that is then skipped" stop_during_a_hold_is_reported
quick_scenario "a move ends --min-hold" move_ends_the_minimum
scenario "it also outlasts the kill of a leftover process" minimum_survives_the_fence
quick_scenario "the fence kills the command of a stopped keeper" counts fenced 1 stopped_keeper
scenario "a waiter with a stopped keeper does not keep the lock" keeper_stopped_before_the_grant
scenario "a worker that outlives the keeper and the guard is killed" only_a_worker_survives
scenario "a holder on a hung disk loses its address, and is overdue" hung_data_disk
needs freezer scenario "a keeper in state D does not keep the address" keeper_in_state_d
waiting_scenario "a move waits for a daemon that needs 85 s to stop" \
	planned_stop 85 '--movable --kill-rest' px 3 move kv x 2
scenario "so does standby" planned_stop 85 --movable standby 1 on
waiting_scenario "--grace does not shorten that time" planned_stop 8 '--movable --grace 1' standby 1 on
scenario "--stop-timeout applies to a move" planned_stop 110 '--stop-timeout 120' px 3 -t 130 move kv x 2
scenario "and to standby" planned_stop 110 '--stop-timeout 120' standby 1 on -t 130
scenario "but not to a partition" failure_does_not_wait cut_off 1
scenario "nor to a failed check" failure_does_not_wait script a.check false
quick_scenario "a lock moves to the chosen host, and does not fail back" moves_past_a_waiter
scenario "a move to a host that is not queueing is refused" refused_moves
scenario "a move to a host that has just failed leaves the holder alone" move_to_a_dead_host
scenario "a move that fails after the holder began to stop says so" target_leaves_during_a_move
quick_scenario "an unprivileged move leaves the holder alone" move_needs_privilege
scenario "a holder that is not movable ignores moves and standby" plain_holder_stays
scenario "a host on standby hands over, and stays out until it is taken back" standby_and_back
scenario "standby on the last server warns" last_server_rests
scenario "a move works as soon as the standby is over" moves_after_standby
scenario "standby warns if the group needs the host" standby_without_a_tie_breaker
scenario "standby applies to other users, whatever the umask" standby_ignores_the_umask
scenario "without a quorum, the probe fails and a killed holder is not listed" stale_probe
scenario "--min-hold outlasts the failure of the host" cron_job_runs_once
scenario "a node that --min-hold keeps from stopping names the keeper" keeper_is_named
quick_scenario "a host with a failed disk leaves a cron job to the others" failed_disk_leaves_the_job
scenario "the job runs as soon as the disks of all hosts work again" shared_storage_returns
scenario "the metrics show a lock without a standby or a holder" metrics_name_the_lock
needs freezer scenario "a killed holder that cannot exit does not count" metrics_show_a_stuck_holder
scenario "the list has ages and local pids" lists_details
scenario "a host that was away across a trim can move a lock" notes_survive_a_trim
scenario "overwritten superblocks do not keep a host from running a job" overwritten_disk_runs_the_job
end_locks
