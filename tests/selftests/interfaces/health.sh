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

# Without retain, the node would not skip the missing slots even if it had no claim.
claim_is_not_blamed() {
	px 3 claim set kv reader 0 && sleep 1 && is snapshot-needed field 3 reason_code &&
		lacks claim reason 3 && px 3 claim del kv reader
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
		refuses 0 "warning: claim backup" px 1 trim kv "$(chosen 1)" --force &&
		is true field 1 overtaken && px 1 claim del kv backup
}

one_way_link() {
	lead 1 && block 3 1 && comes_true 20 says leader-unreachable field 3 reason_code &&
		refuses 4 "leader" px 3 status kv --check && unsafe_to_stop 1 "node 3: unreachable" &&
		px 3 status kv | grep "do: node 1 .* is heard but does not reply"
}

traces=/sys/kernel/tracing
tracepoints=(paxos_answered paxos_chosen paxos_leader paxos_message paxos_state)

observe() {
	[ -d $traces/events ] || mount -t tracefs none $traces || return
	# The kernel limits the rate of some messages, in periods of 5 s.
	sleep 6 && kernel_listens && printf '%s\n' "${tracepoints[@]}" >$traces/set_event && watch 1
}

gains_a_learner() {
	anew 1 && refuses 2 'node 1 is the last voter' px 1 member remove kv 1 --force &&
		refuses 4 'node 2 does not respond' px 1 member add kv 2 "$(address 2)" &&
		join_node 2 2 1 && px 1 member add kv 2 "$(address 2)" && is_well 2
}

refusals_name_their_cause() {
	refuses 2 'node 2 is already a member' px 1 member add kv 2 "$(address 2)" &&
		refuses 2 'node 2 is not a voter' px 1 leader transfer kv 2 &&
		refuses 2 'node 2 is not a voter' px 1 member replace kv 2 1 &&
		refuses 5 'no such member' px 1 member replace kv 1 9 &&
		refuses 2 'slot 9999 is not chosen and durable here yet' px 1 trim kv 9999 &&
		refuses 4 'no reachable peer can serve slot 9999' px 1 -t 0.3 snapshot-installed kv 9999 &&
		refuses 2 'slot 9999 is not chosen and durable on any' px 1 snapshot-installed kv 9999
}

leads_and_is_removed() {
	px 1 member promote kv 2 && refuses 2 'node 2 is already a voter' px 1 member replace kv 1 2 &&
		px 1 propose kv abc && px 1 barrier kv && lead 2 && px 1 trim kv 3 && sleep 1 && lead 1 &&
		px 1 member remove kv 2 && is_state 2 removed '' && sleep 3 &&
		refuses 4 'this node is not active: the value was never sent' px 2 -t 0.3 propose kv x &&
		refuses 2 'this node is not an active member' px 2 upgrade finalize kv &&
		refuses 2 'node id 2 was used before' px 1 member add kv 2 "$(address 2)"
}

counters_are_exact() {
	local noops=$(($(chosen 1) - 4))
	refuses 0 '"proposals":{"chosen":1,"unknown":0,"withdrawn":0,"full":0,"stale":0},'\
'"barriers":{"granted":1},"delivered":{"values":1,"noops":'$noops',"configs":3,"bytes":3},'\
'"leaders":{"changes":3}' px 1 -j stats kv
}

# A brief state, such as that of a candidate, need not be reported.
each_change_is_one_event() {
	is "group-added node:1
state state:unconfirmed was:starting
confirmed
state state:ok was:unconfirmed
leader leader:1
member node:2 member:true voter:false
complete
member node:2 member:true voter:true
complete
leader leader:2
trimmed
leader leader:1
member node:2 member:false voter:false
complete" events '^(group|state|confirmed|leader leader:[0-9]|member|complete|trimmed|room|filling|damaged)' &&
		is "follower leader follower leader" eval "events 'role:[fl]' | sed 's/.*role://; s/ .*//' | xargs" &&
		is 1 eval "events 'peer.*was:unreachable' | wc -l" && lacks '"peer","node":1' cat "$watched"
}

logged() { dmesg | sed -n 's/.*paxos: group kv: //p' | sed 's/slot [0-9]*/slot N/' | sort; }

kernel_log_is_exact() {
	is "a new configuration was chosen in slot N
bootstrap complete: all voters have confirmed each other's disks
no leader is known
node 1 is the leader
node 1 refused this node (2): that id was removed
node 2 is the leader
node 2 was removed; stop the group here after the member command returns
refused a host that claims to be node 2: that id was removed
the configuration of slot N is complete" eval 'logged | uniq' &&
		lacks 'bootstrap|removed' eval 'logged | uniq -d'
}

tracepoints_fire() {
	: >$traces/set_event &&
		is "${tracepoints[*]}" eval "grep -o ' paxos_[a-z]*: kv ' $traces/trace | sort -u | sed 's/:.*//' | xargs" &&
		: >$traces/trace
}

restart_is_no_change() {
	stop_cluster 2 && watch_off && watch 1 && start_cluster 1 && comes_told '"leader":1' &&
		lacks '"(member|trimmed|confirmed)"' cat "$watched"
}

begin "events, counters and the kernel log"
ok "start to observe" observe
ok "a lone voter gains a learner" gains_a_learner
ok "refusals name the node or the slot" refusals_name_their_cause
ok "the new node leads, and is removed" leads_and_is_removed
ok "the counters are exact" counters_are_exact
ok "each change is one event" each_change_is_one_event
ok "the kernel log has each change, and no error" kernel_log_is_exact
ok "the engine's tracepoints fire" tracepoints_fire
ok "a restart reports no change of members or trim point" restart_is_no_change
ok "stop observing" watch_off

# times_out REQUEST...: node 3 is cut off for less than an election timeout, so it has no reason.
times_out() {
	cut_off 3 && ! px 3 -t 0.3 "$@" && plug_in 3 && sleep 1
}

has_waited() { (($(stalled_ms 3) >= 250)); }
has_not_waited() { comes_true 2 is 0 stalled_ms 3; }

failures_expire() {
	anew 3 && lead 1 && sleep 2 && is 0 stalled_ms 1 && is 0 stalled_ms 3 &&
		times_out propose kv x && sleep 4 && has_waited && sleep 6 && has_not_waited
}

a_success_ends_them() {
	times_out barrier kv && px 3 propose kv x && sleep 0.3 && has_waited && px 3 barrier kv &&
		has_not_waited
}

two_leaders_end_them() {
	times_out barrier kv && lead 2 && has_not_waited && times_out barrier kv && lead 1 &&
		has_not_waited && times_out barrier kv && lead 2 && sleep 1 && has_waited
}

# The other disks hang, so the leader's first value stays undecided.
a_backlog_is_named() {
	local status=0
	lead 1 && dmsetup suspend disk2 && dmsetup suspend disk3 && ! px 1 -t 0.1 propose kv x &&
		refuses 4 'this node is busy: nothing was changed' px 1 -t 0.1 member remove kv 3 &&
		stalls 1 && sleep 3 && stalls 1 && stalls 2 || status=1
	heal 2 && heal 3 && px 1 propose kv x && comes_true 2 is 0 stalled_ms 1 && return $status
}

a_barrier_has_no_backlog() {
	cut_off 3 && refuses 4 'timed out: no majority confirmed the barrier' px 3 -t 0.2 barrier kv &&
		plug_in 3
}

# The first command has completed, so it must not count.  A socket can have 256 in flight.
commands_are_bounded() {
	local socket status claim='claim_set group=kv claim=reader'
	at 3 ./ask <<<"$claim slot=0" && dmsetup suspend disk3 || return
	{
		for socket in 1 2 3 4; do
			printf '%s\n' "socket $socket" "post $claim slot=1" && printf 'again\n%.0s' {2..256}
		done
		printf '%s\n' nothing "socket 0" "$claim slot=1 => ENOBUFS the group has 1024 commands ..."
	} | at 3 ./ask
	status=$?
	heal 3 && return $status
}

nobody_may_lead() {
	local i
	stop_cluster 3 || return
	for i in 1 2 3; do options="--leader never" start_node $i 3 || return; done
	comes_true 10 stalls 1 && refuses 4 'no leader is known: the value was never sent' px 1 -t 0.2 propose kv x
}

begin "work without progress"
ok "failed requests count, for ten election timeouts" failures_expire
ok "a success of the same kind ends that" a_success_ends_them
ok "so does a new leader, but not the third in a row" two_leaders_end_them
ok "an undecided slot counts, and delayed requests name the backlog" a_backlog_is_named
ok "without a backlog, a request has only timed out" a_barrier_has_no_backlog
ok "1,024 commands can wait for a hung disk, and no more" commands_are_bounded
ok "a missing leader counts" nobody_may_lead

no_quorum_is_named() {
	stop_node 2 && is_state 1 no-quorum '' &&
		refuses 4 'no quorum: the value was never sent' px 1 -t 0.2 propose kv x &&
		refuses 4 'no quorum: no majority confirmed the barrier' px 1 -t 0.2 barrier kv &&
		refuses 4 'no quorum: nothing was changed' px 1 -t 0.2 member move kv 2 10.1.0.2:7401 &&
		refuses 4 'no leader is known: see the reason' px 1 -t 0.2 leader transfer kv 1 &&
		sleep 1 && is 0 stalled_ms 1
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
ok "a claim that prevents nothing is not named in its reason" claim_is_not_blamed
ok "a snapshot restores the group" snapshot_restores
ok "a rolling restart keeps the quorum" rolling_restart
ok "trim warns when it passes a claim" trim_passes_claim
ok "both ends report a one-way link" one_way_link

# Node 2 becomes a tie-breaker beside the only server.  Its journal has about 9 MiB for values, and
# the warning comes at a quarter of that.
second_copies_pile_up() {
	lead 1 && at 2 ./ask <<<'group_set group=kv never_lead=1' &&
		px 1 claim set kv libpaxos 0 --force &&
		long_lines 170 | px 1 propose kv --lines >/dev/null &&
		comes_true 10 is journal-second-copy field 2 reason_code && is ok field 2 room &&
		refuses 0 'the journal is filling up: it keeps slots that too few servers have' reason 2
}

begin "a group that tolerates no failure"
ok "two nodes" eval 'format_disks 2 --size 16M && start_cluster 2'
ok "safe-to-stop fails at once" refuses 4 "has 2 voters" px 1 wait kv safe-to-stop
ok "a node that keeps second copies warns long before its journal is full" second_copies_pile_up
ok "without a quorum, each kind of request reports that" no_quorum_is_named
ok "stop the other node" stop_node 1
