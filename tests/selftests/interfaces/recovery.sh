# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Recovery procedures and operator mistakes that the protocol itself has to survive.

. ./hosts.sh

has_code() { comes_true 20 says "$2" field "$1" reason_code; } # node code
three_led_by() { anew 3 && lead "$1" && values 1 10; } # node

grow_from_one() {
	local i
	anew 1 && px 1 propose kv old || return
	for i in 2 3; do
		join_node $i $i 1 && px 1 member add kv $i "$(address $i)" &&
			px 1 member promote kv $i || return
	done
}

# Uses format, because init has a guard of its own.
found_again() {
	stop_node 1 && paxosctl format "$(disk_of 1)" --cluster "$(field 2 cluster)" --node 1 \
		--voters 1 --force && start_node 1 1
}

founder_is_stopped() {
	refuses 4 "" px 1 -t 5 propose kv new && refuses 4 "" px 1 -t 5 barrier kv &&
		has_code 1 id-in-use && px 2 propose kv "from the real group"
}

fork_has_own_identity() {
	cut_off 1 && found_again && px 1 propose kv fork && field 1 log_id &&
		[ "$(field 1 log_id)" != "$(field 2 log_id)" ]
}

begin "a founder is bootstrapped again on a blank disk"
ok "a group grows from one voter to three" grow_from_one
ok "the founder starts on a blank disk" found_again
ok "it commits nothing, and the group continues" founder_is_stopped
ok "while partitioned, it begins a log with another identity" fork_has_own_identity
plug_in 1
ok "it detects the group when the partition heals" has_code 1 id-in-use
ok "it commits nothing afterwards" founder_is_stopped

add_without_join() {
	anew 1 && paxosctl format "$(disk_of 2)" --cluster "$(field 1 cluster)" --node 2 \
		--voters 1,2 --force && start_node 2 2 &&
		refuses 2 --join px 1 member add kv 2 "$(address 2)" && has_code 2 join-required
}

add_with_join() { stop_node 2 && join_node 2 2 1 && px 1 member add kv 2 "$(address 2)"; }

begin "a newcomer is formatted without --join"
ok "it is refused, and both nodes report why" add_without_join
ok "the sole voter continues" px 1 -t 5 propose kv meanwhile
ok "it can be added after it is reformatted" add_with_join

replace_unnoticed() {
	three_led_by 1 && cut_off 2 && join_node 4 4 1 2 3 &&
		px 1 member add kv 4 "$(address 4)" && px 1 member replace kv 3 4 &&
		stop_node 3 && stop_node 1 && plug_in 2
}

move_unnoticed() {
	three_led_by 1 && cut_off 2 && px 1 member move kv 3 10.1.0.3:7500 && stop_node 3 &&
		px 3 group add kv --device "$(disk_of 3)" --key-file "$key_file" \
			--listen 10.1.0.3:7500 &&
		px 3 peer add kv 1 "$(address 1)" && px 3 -t 30 propose kv moved &&
		stop_node 1 && plug_in 2
}

begin "a voter misses a replacement"
ok "node 4 replaces node 3 while node 2 is unreachable" replace_unnoticed
ok "nodes 2 and 4 form a majority" px 2 -t 20 propose kv "from 2 and 4"

begin "a voter misses a move"
ok "node 3 moves while node 2 is unreachable" move_unnoticed
ok "nodes 2 and 3 form a majority" px 2 -t 20 propose kv "from 2 and 3"
ok "node 2 is given the old address again" px 2 peer add kv 3 "$(address 3)"
ok "it returns to the address that works" px 2 -t 20 propose kv "after a stale reload"

is_relayed() {
	px 3 propose kv relayed && px 3 barrier kv && has_code 3 leader-unreachable &&
		refuses 4 "" px 3 status kv --check && sleep 1 && is 0 stalled_ms 3
}

begin "a link fails in one direction"
ok "three nodes run" three_led_by 1
block 3 1
ok "requests are relayed when the leader does not hear a follower" is_relayed
block 1 3
unblock 3 1
sleep 3
ok "requests are relayed when a follower does not hear the leader" is_relayed

start_stale_copy() {
	three_led_by 1 && sleep 1 &&
		dd if="$(raw_of 3)" of="$(raw_of 6)" bs=1M iflag=direct conv=fsync &&
		values 1 50 && same_logs 3 && sleep 1 && stop_node 3 && plain 6 | remap 3 &&
		start_node 3 3 && comes_true 20 says forgotten health 1 3
}

start_true_disk() {
	stop_node 3 && heal 3 && start_node 3 3 && sleep 2 && stop_node 2 &&
		px 3 -t 20 propose kv "from 1 and 3"
}

begin "a node is started once from a stale copy"
ok "the copy is refused" start_stale_copy
ok "the true disk votes again" start_true_disk

pay() { px "$1" -t "$2" propose kv "pay once" --client 7 --seq 1; } # node seconds

retry_elsewhere() { three_led_by 3 && cut_off 3 && refuses 3 "" pay 3 1 && pay 1 20; }

# Check the kernel's counter, because paxosctl corrects a wrong reply for older modules.
retry_without_quorum() {
	has_code 3 no-quorum && refuses 4 withdrawn px 3 -t 1 propose kv anonymous &&
		refuses 3 "outcome unknown" pay 3 1 && is 1 count_of 3 withdrawn
}

# 512 clients are tracked, and 5120 more are remembered.  Each commit takes a journal block.
evict_client() {
	local first slot
	for first in 1000 2900 4800; do
		seq $first $((first + 1899)) | sed 's/.*/propose kv other --client & --seq 1/' \
			>/tmp/batch
		# The peer trims in the background, and its journal cannot hold two rounds.
		px 1 -B /tmp/batch >/dev/null && slot=$(chosen 1) && px 1 trim kv $((slot - 1)) --all &&
			comes_true 20 says "$slot" field 2 first || return
	done
}

begin "a client retries on another node"
ok "the first attempt times out, and the retry is chosen" retry_elsewhere
ok "an attempt on the partitioned node is not reported as withdrawn" retry_without_quorum
pay 3 3000 >/dev/null 2>&1 &
waiting=$!
ok "5700 other clients follow" evict_client
plug_in 3
sleep 5
ok "neither an abandoned nor a waiting attempt is delivered again" log_lacks 1 "pay once"
stop_node 3
wait $waiting
begin "all nodes stop"
