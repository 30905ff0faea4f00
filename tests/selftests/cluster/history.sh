# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Disks return to an earlier state while the host that could notice is down, and the group chooses
# other values for its slots.  That host stops, and keeps its log.  Needs virtual time.
. ./cluster/fork-lib.sh

led_by_1() { new_group --size 16M >/dev/null && settled 3 1 2 3 >/dev/null && lead 1; }

# The two histories get the values b and c, which differ in one bit.
put() { px "$1" propose kv "first $2" "second $2" && sleep 1; } # node letter

has_stopped() { # node
	is_state "$1" suspended "save it first" && is history-differs field "$1" reason_code &&
		refuses 4 "this log differs" px "$1" status kv --check &&
		lacks "catch-up|behind" px "$1" status kv &&
		refuses 4 "" px "$1" -t 1 propose kv refused && refuses 4 "" px "$1" -t 1 learn kv &&
		refuses 4 "log differs" px "$1" learn kv --count 1 &&
		refuses 4 "log differs" px "$1" learn kv --follow
}

others_name_it() { # node other...
	local i
	for i in "${@:2}"; do
		comes_true 10 refuses 4 "node $1: history-differs" px "$i" status kv --check --strict &&
			lacks "bad link" px "$i" status kv --check &&
			lacks "forgotten|lost durable" px "$i" status kv &&
			refuses 0 "the log of node $1 differs" px "$i" status kv || return
	done
}

# The images are taken from running nodes, as a nightly backup of a VM is.
two_restored() {
	led_by_1 && values 1 1100 && sleep 1 && take_images 2 3 && put 1 b && stop_hosts 2 3 1 &&
		restore_images 2 3 && start_hosts 2 3 && put 2 c && put 2 c && start_hosts 1
}

keeps_its_log() {
	px 2 trim kv "$(px 2 -b barrier kv)" --all && stop_hosts 1 &&
		sed -i 's/^\[group\]/&\nretain = 1/' "$(conf 1)" && start_hosts 1 && sleep 3 &&
		has_stopped 1 && is 1 field 1 first
}

advice() { on 1 status kv | sed -n "s/^do: .*$1[^:]*: //p"; } # the words before the command

saves_its_log() {
	local command
	command=$(advice "first save") && at 1 sh -c "${command/FILE//tmp/saved}" &&
		grep -q '"value":"second b"' /tmp/saved && is 1100 grep -c '"value":"value ' /tmp/saved
}

# With its retain, the new node skips the slots that the peers have trimmed.
is_replaced() {
	local command
	command=$(advice "join with a blank") && stop_hosts 1 && blank 4 || return
	command=${command/DEVICE/$(disk_of 4)}
	# shellcheck disable=SC2086 # several words
	on 1 ${command#paxosctl } && settled 3 1 2 3 && put 1 d && same_logs 3
}

# Host 3 is down for maintenance, and misses the values.
one_restored() { # the command that rolls host 2 back
	led_by_1 && put 1 a && take_images 2 && stop_hosts 3 && put 1 b && stop_hosts 2 1 && "$@" &&
		start_hosts 2 3 && put 2 c && put 2 c && start_hosts 1
}

is_recovered() {
	has_stopped 1 && stop_hosts 1 2 3 &&
		on 1 recover "$(conf 1)" --force && put 1 d && px 1 status kv --check &&
		is "a a b b d d" eval "px 1 learn kv --raw | cut -d' ' -f2 | xargs"
}

restart() { stop_hosts "$@" && start_hosts "$@" && px "$1" -t 20 wait kv ready; }
trim_others() { px 2 trim kv 4000 --all --force && sleep 1; }

# Host 1 would skip ahead or append the others' slots, if it took itself for lagging.
short_branch() { # a command before the images are restored, and one before host 1 returns
	led_by_1 && take_images 2 3 && $1 && put 1 b && stop_hosts 2 3 1 && restore_images 2 3 &&
		start_hosts 2 3 && values 2 5000 && sleep 1 && eval "$2" &&
		sed -i 's/^\[group\]/&\nretain = 100/' "$(conf 1)" && start_hosts 1 && sleep 3 &&
		is $'first b\nsecond b' px 1 learn kv --local --raw
}

# Host 1 knows later incarnations of both.  No checksum or slot is left to compare.
known_rollback() { short_branch "restart 2 3" "trim_others && restart 2 3" && is_state 1 no-quorum forgotten; }

# Its unanswered datagrams make the hosts survey their links.
running_leader() {
	led_by_1 && take_images 2 3 && put 1 b && cut_off 1 && stop_hosts 2 3 && restore_images 2 3 &&
		start_hosts 2 3 && put 2 c && put 2 c && plug_in 1 && sleep 3 && has_stopped 1 &&
		others_name_it 1 2 3
}

learner_differs() {
	led_by_1 && rebuild 4 && join 4 10.1.0.1 --learner && put 1 a && take_images 1 2 3 && put 1 b &&
		stop_hosts 4 1 2 3 && restore_images 1 2 3 && start_hosts 1 2 3 && put 1 c && put 1 c &&
		start_hosts 4 && has_stopped 4 && others_name_it 4 1 2 3
}

stopped_learner_counts() {
	stop_hosts 4 && sleep 3 && others_name_it 4 1 2 3 && px 1 member remove kv 4 && settled 3 1 2 3
}

begin "restored disks"
ok "two disks are restored while the third host is down" two_restored
ok "that host stops serving" has_stopped 1
ok "the strict check fails on the other hosts, which name the cause" others_name_it 1 2 3
ok "neither a restart, a peer's trim nor retain discards its log" keeps_its_log
ok "the advised command saves that log" saves_its_log
ok "the next one replaces the node, and all checks pass" is_replaced
if thorough; then
	begin "a short branch"
	ok "it is noticed and kept, although the restored hosts have trimmed 4,000 slots" \
		eval 'short_branch true trim_others && has_verdict 1'
	begin "a short branch, and a restart"
	ok "it is noticed by its last value" eval 'short_branch true "restart 2 3" && has_verdict 1'
	begin "a short branch, a trim and a restart"
	ok "it is kept, because the other hosts are known to be rolled back" known_rollback
	begin "a leader that has kept running"
	ok "it stops, and no host blames a link" running_leader
	begin "one restored disk"
	ok "hosts that only stop in turn agree" eval 'one_restored true && settled 3 1 2 3 && same_logs 3'
	ok "one disk is restored, and its partner in the majority is down" one_restored restore_images 2
	ok "the partner stops, and its log can become the group's" is_recovered
	begin "a learner with the only copy"
	ok "a learner that differs fails the strict check of every host" learner_differs
	ok "it does so until it is removed, even if it is down" stopped_learner_counts
fi
rm -f /tmp/image?
begin "end of restored disks"
