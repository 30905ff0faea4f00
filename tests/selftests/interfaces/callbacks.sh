# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The guarantees of the kernel API about waiting, callbacks and their order, and the example on a
# node that needs a snapshot.  modules/README.md lists them.  Run it in virtual time.
. ./hosts.sh

# step NAME [NODE]: see modules/paxos_callbacks.c.  Its failure is in the kernel log.
step() {
	at "${2:-1}" dd of=/sys/module/paxos_callbacks/parameters/step <<<"$1" ||
		{ kernel_said FAILED | tail -n 1; return 1; }
}

start_spare() { # node
	local disk=$((3 + $1))
	heal $disk && paxosctl format "$(disk_of $disk)" --cluster new --node 1 --voters 1 --force &&
		px "$1" group add spare --device "$(disk_of $disk)" --listen 127.0.0.1:7402 --insecure &&
		px "$1" -t 30 wait spare ready
}

start_callback_groups() {
	anew 3 && lead 2 && px 2 -t 30 upgrade finalize kv && start_spare 1 && start_spare 2 &&
		insmod /paxos_callbacks.ko
}

learner_steps() { values 1 5 && px 1 trim kv 2 && first_is 1 3 && step learner; }

trim_peers() { # slot
	px 2 -t 30 trim kv "$1" && px 3 -t 30 wait kv chosen "$1" && px 3 -t 30 trim kv "$1"
}

# Node 1 misses more slots than its peers keep in memory, and they trim all but the last two.
fall_behind() {
	lose_contact 1 2 && values 2 1500 && trim_peers $(($(chosen 2) - 2)) && sleep 2 && plug_in 1
}

learner_is_notified() {
	fall_behind && is_state 1 snapshot-needed '' && trim_peers "$(chosen 2)" && step behind &&
		is_well 1
}

follow_count() { cat /sys/module/paxos_follow/parameters/values; }

# It counts its greeting, the two values that were not trimmed, and a later one.
example_skips() {
	at 1 insmod /paxos_follow.ko group=kv && comes_true 10 is 1 follow_count && fall_behind &&
		comes_true 30 is 3 follow_count && px 1 propose kv later &&
		comes_true 10 is 4 follow_count && rmmod paxos_follow &&
		kernel_said "to $(($(field 1 first) - 1)) were trimmed, and are not counted"
}

counts_past_corruption() { (($(follow_count) >= 3)) && is "$(field 2 first)" field 1 first; }

# The later values push the corrupt one out of the node's memory.
example_skips_corrupt_slot() {
	px 1 propose kv "a value that rots" && values 1 1100 &&
		destroy 1 "$(offset_of 1 "a value that rots")" 8 && trim_peers $(($(chosen 1) - 2)) &&
		at 1 insmod /paxos_follow.ko group=kv && comes_true 10 counts_past_corruption &&
		rmmod paxos_follow && is_well 1
}

lose_quorum() { stop_node 2 && stop_node 3 && is_state 1 no-quorum ''; }

retry_is_delivered_once() {
	start_node 2 3 && is_well 1 && is_well 2 && step retry && step retry 2 &&
		echo retried >/tmp/retried && px 1 barrier kv && log_holds /tmp/retried 1
}

deletion_ends_all() {
	step deleted &
	comes_true 30 kernel_said 'paxos_callbacks: waiting for the deletion' && stop_node 1 && wait $!
}

begin "waits and callbacks"
ok "start the groups" start_callback_groups
ok "a cancellation waits for a running callback, and refuses only its own requests" step running
ok "overlapping cancellations each wait for all their callbacks, and for no other" step overlapping
ok "a callback that fills the queue shuts out no other caller" step crowded
ok "ordered values are copied, and learned once and in order" step ordered
ok "a retry with another value fails" step different
ok "of two conditional values, the loser gets the winner's slot" step conditional
ok "a learner's callbacks are repeated on request, run alone, and end with a stop" learner_steps
ok "a learner is notified of each snapshot that its node needs" learner_is_notified
ok "the example skips the slots that its node cannot get" example_skips
ok "it also skips a corrupt slot that the peers have trimmed" example_skips_corrupt_slot
ok "stop two nodes" lose_quorum
ok "a cancellation also waits for a callback that reports an error" step running
ok "it answers exactly the selected requests, in its own task and at once" step unanswered
ok "in a callback, it makes exactly those time out" step nested
ok "cancelled requests leave the queue" comes_true 5 is 0 field 1 pending
ok "each kind of request ends at its timeout" step timeouts
ok "a blocking proposal that is retried on two nodes is delivered once" retry_is_delivered_once
ok "stop the second node again" eval 'stop_node 2 && is_state 1 no-quorum ""'
ok "a deletion ends each request and learner once, and cancellations still wait" deletion_ends_all
ok "stop the other groups" eval 'px 1 group del spare && px 2 group del spare && rmmod paxos_callbacks'
ok "no kernel warning" no_warning
