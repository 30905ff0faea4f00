# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Callers that fail to load or are unloaded (modules/paxos_unload.c), releases of objects that are
# not running (modules/paxos_release.c), and the example that follows a group through its restarts.

unload_rounds=$(per_size 10 10 30 200)

# The kernel log is kept for no_warning, so each test reads it from a mark.
mark_log() { echo "unload: mark" >/dev/kmsg; }
since_mark() { dmesg | awk '/unload: mark/ { n = 0 } { l[n++] = $0 } END { while (i < n) print l[i++] }'; }
was_logged() { since_mark | grep -E "$1"; }

fails_to_load() { refuses 113 'No route to host' at 1 insmod /paxos_unload.ko fail=1 "$@"; }
comes_and_goes() { at 1 insmod /paxos_unload.ko "$@" && rmmod paxos_unload; }

# leaves REGEX ROUNDS COMMAND...: paxos.ko removes these leftovers.
leaves() {
	local i
	mark_log
	for ((i = 0; i < $2; i++)); do
		"${@:3}" || return
	done
	was_logged "module paxos_unload left behind: .*$1" && lacks FAILED since_mark
}

leaves_nothing() { # rounds command...
	local i
	mark_log
	for ((i = 0; i < $1; i++)); do
		"${@:2}" || return
	done
	lacks 'FAILED|left behind' since_mark
}

unload_cases() { # description timeout_ms
	local all=proposals,barriers,learner,machine,pin
	ok "$1, a failed init leaves proposals that pin it" \
		leaves 'requests [1-8],' 2 fails_to_load use=proposals owned=1 timeout_ms="$2"
	ok "$1, a failed init leaves barriers" \
		leaves 'requests [1-8],' 2 fails_to_load use=barriers timeout_ms="$2"
	ok "$1, a failed init leaves everything" leaves 'learners 1, machines 1, pins 1' \
		"$unload_rounds" fails_to_load use=$all owned=1 timeout_ms=30
	ok "$1, an exit leaves everything" \
		leaves 'learners 1, machines 1, pins 1' 2 comes_and_goes use=$all timeout_ms="$2"
	ok "$1, a failed init cancels" \
		leaves_nothing 2 fails_to_load use=proposals,barriers owned=1 cancel=1
	ok "$1, an exit does not wait for timeouts" \
		leaves_nothing 2 comes_and_goes use=proposals,barriers cancel=1
	ok "$1, an exit cancels callbacks that submit again and resume a learner" \
		leaves_nothing "$unload_rounds" comes_and_goes use=proposals,barriers,learner cancel=1 timeout_ms=30
}

cancel_checks() { leaves_nothing 1 comes_and_goes use=checks && was_logged 'checks done'; }

pending_is() { comes_true 60 is "$1" field 1 pending; } # count

killed_caller() {
	mark_log
	nsenter --net=/run/netns/n1 insmod /paxos_unload.ko use=wait &
	pending_is 1 && kill -9 $! || return
	wait $!
	was_logged 'the barrier returns -4$' && rmmod paxos_unload && pending_is 0
}

surveyed() { # regex
	mark_log
	at 1 insmod /paxos_survey.ko && rmmod paxos_survey && was_logged "$1"
}

reaches_running_nodes() {
	stop_node 3 && comes_true 60 surveyed '3 members; reaches node 2: 1, node 3: 0, node 9: 0'
}

# Busybox's insmod tries a second time, and then finds no group.
learner_of_deleted_group() {
	mark_log
	refuses 19 'No such device' at 1 insmod /paxos_unload.ko fail=1 use=learner,deletion &
	comes_true 60 was_logged 'waiting for the deletion' && stop_node 1 && wait $! &&
		since_mark | grep -A 9 'stopped() returns' | grep 'left behind: .*learners 1'
}

# release STEP: see modules/paxos_release.c.
release() { at 1 sh -c "echo $1 >/sys/module/paxos_release/parameters/step"; }
releases() { mark_log && release "$1" && lacks FAILED since_mark; }

bystander_goes() { insmod /paxos_release_client.ko && rmmod paxos_release_client; }

# The library releases the objects in its own module notifier, after paxos.ko has removed them.
library_releases() {
	mark_log
	at 1 insmod /paxos_release_client.ko register=1 && sleep 0.2 && rmmod paxos_release_client &&
		was_logged 'paxos_release_client left behind: .*learners 1, machines 1, pins 1' &&
		was_logged 'the library has released' && lacks FAILED since_mark
}

start_spare_group() {
	paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		px 1 group add spare --device "$(disk_of 5)" --listen 127.0.0.1:7402 --insecure
}

freed_pin() {
	start_spare_group && releases forget-pin && bystander_goes &&
		refuses 2 'in use by forgotten' px 1 group del spare && releases unpin &&
		px 1 group del spare && sleep 1 && releases release
}

ended_learner() {
	start_spare_group && releases learn && px 1 group del spare && releases forget-learner &&
		bystander_goes && releases restart
}

start_machine_group() { # [name]
	paxosctl format "$(disk_of 4)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		px 1 group add "${1:-sm}" --device "$(disk_of 4)" --listen 127.0.0.1:7401 --kernel machine \
			--insecure
}

mistakes_are_harmless() {
	mark_log
	start_machine_group misuse && at 1 insmod /paxos_misuse.ko && rmmod paxos_misuse &&
		px 1 group del misuse && lacks 'FAILED|left behind' since_mark &&
		was_logged 'must not be stopped from a callback' && was_logged 'in atomic context' &&
		was_logged 'must not be closed from its callback' && was_logged 'closed a machine twice' &&
		was_logged 'freezable thread misuse'
}

counted() { comes_true 60 is "$1" cat /sys/module/paxos_follow/parameters/values; }

follows_later_group() {
	at 1 insmod /paxos_follow.ko group=kv && format_disks 3 && start_cluster 3 &&
		px 2 -t 60 propose kv one && counted 2
}

# Each attachment adds a greeting.
follows_restart() {
	stop_node 1 && px 2 -t 60 propose kv two && start_node 1 3 && counted 4
}

refuses_other_log() {
	mark_log
	stop_cluster 3 && format_disks 3 && start_cluster 3 &&
		seq 10 | px 1 -t 60 propose kv --lines >/dev/null &&
		comes_true 60 was_logged 'has another log' && counted 4 && rmmod paxos_follow
}

follower_leaves_alone() {
	mark_log
	at 1 insmod /paxos_follow.ko group=kv &&
		comes_true 60 lacks '^0$' cat /sys/module/paxos_follow/parameters/values &&
		rmmod paxos_follow && was_logged 'greeting is not confirmed' &&
		lacks 'left behind' since_mark
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
network_up 3
for node in 1 2 3; do
	stop_node $node 2>/dev/null
done
ok "the example is loaded before its group" follows_later_group
ok "it resumes after a restart, and counts each value once" follows_restart
ok "it refuses another log" refuses_other_log
ok "mistakes with the API are errors, or are logged" mistakes_are_harmless
ok "start a group for a state machine" start_machine_group
ok "a cancellation selects its requests, and needs no engine" cancel_checks
ok "load the module that releases" insmod /paxos_release.ko
ok "objects that never started can be released" releases unstarted
ok "a library releases what paxos.ko has removed" library_releases
ok "a freed pin crashes neither an unload nor a deletion" freed_pin
ok "an ended learner is freed, and later fails to start again" ended_learner
ok "unload that module" rmmod paxos_release
unload_cases "with a quorum" 10000
ok "an exit leaves only a pin" leaves 'learners 0, machines 0, pins 1' 1 comes_and_goes use=pin
ok "an exit leaves only a machine" leaves 'machines 1, pins 0' 1 comes_and_goes use=machine
ok "a module sees which members this node reaches" reaches_running_nodes
ok "stop the other node" stop_node 2
ok "the example is unloaded without a quorum" follower_leaves_alone
unload_cases "without a quorum" 1000
ok "a cancellation in a callback makes its requests time out" \
	leaves_nothing 1 comes_and_goes use=expiry
ok "cancelled requests do not stay queued" pending_is 0
ok "nor does the request of a caller that is killed" killed_caller
ok "a failed init leaves the learner of a deleted group" learner_of_deleted_group
ok "stop the machine's group" px 1 group del sm
ok "no callback ran in a module that was gone" no_warning
