# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Claims on the log, rejoining with retain, and trimming past a corrupt record.
. ./hosts.sh

first_exceeds() { [ "$(field "$1" first)" -gt "$2" ]; } # node slot
first_stays() { sleep 2 && is "$2" field "$1" first; } # node slot
restart_lone_voter() { stop_node 1 && start_node 1 1 && is_well 1; }

# 16 MB, which is more than a journal holds.
overfill() { yes "$(printf %032000d 0)" | head -n 500 | px 1 propose kv --lines >/dev/null; }

lowest_claim_bounds_retain() {
	anew 1 && px 1 claim set kv app 0 && px 1 claim set kv backup 1500 && values 1 4500 &&
		first_stays 1 1 && px 1 claim set kv app 4500 && first_is 1 1501
}

claims_survive_a_restart() {
	restart_lone_voter && is $'app 4500\nbackup 1500' px 1 -b claim list kv && first_stays 1 1501
}

# Deleting the claim starts a trim, which slow reads keep in flight until the next claim arrives.
claim_cancels_a_trim() {
	local reply
	echo "0 $(sectors /dev/ram0) delay /dev/ram0 0 1000 /dev/ram0 0 0" | remap 1 &&
		px 1 claim del kv backup && sleep 0.3 &&
		reply=$(px 1 -j claim set kv backup 1500) && heal 1 &&
		is 1500 json_value trimmed "$reply" && first_stays 1 1501
}

explicit_trim_passes_a_claim() {
	refuses 2 "claim backup keeps the slots after 1500" px 1 trim kv 1600 && first_stays 1 1501 &&
		px 1 trim kv 1600 --force && is 1600 json_value trimmed "$(px 1 -j claim set kv backup 1500)"
}

claims_are_limited() {
	seq 14 | sed 's/.*/claim set kv c& 99999/' >/tmp/claims && px 1 -B /tmp/claims &&
		refuses 2 '16 claims' px 1 claim set kv another 1 && px 1 claim set kv app 99999 &&
		refuses 0 'already has 16 claims' at 1 ./report claim another &&
		refuses 2 'claim name' px 1 claim set kv 'a b' 1 &&
		refuses 5 'no such claim' px 1 claim del kv another && px 1 claim del kv c1
}

full_journal_names_the_claim() {
	local status
	watch 1 || return
	! overfill && comes_true 5 is journal-claimed field 1 reason_code &&
		reason 1 | grep 'claim backup prevents trimming past slot 1500' &&
		comes_told '"filling".*"claim":"backup"' && kernel_said 'because claim backup' &&
		comes_told '"room":"full","claim":"backup"'
	status=$?
	watch_off
	return $status
}

deleting_the_claim_frees_space() { px 1 claim del kv backup && comes_true 10 px 1 propose kv x; }

begin "claims on one node"
options="--retain 100"
ok "retain stops at the lowest claim" lowest_claim_bounds_retain
ok "claims survive a restart" claims_survive_a_restart
ok "a new claim cancels an automatic trim in flight" claim_cancels_a_trim
ok "an explicit trim passes a claim, and setting it reports that" explicit_trim_passes_a_claim
ok "invalid, unknown and excess claims are refused" claims_are_limited
ok "a journal that fills because of a claim names it" full_journal_names_the_claim
ok "deleting the claim works on a full journal, and frees space" deleting_the_claim_frees_space

remote_trim_stops_at_a_claim() {
	anew 3 && lead 1 && values 1 50 && px 2 claim set kv app 20 && px 1 trim kv 40 --all &&
		first_is 3 41 && first_stays 2 21 && px 2 claim del kv app && first_is 2 41
}

no_skip_without_retain() {
	lose_contact 3 1 && values 1 1500 && px 1 trim kv 1400 --all && sleep 3 && plug_in 3 &&
		is_state 3 snapshot-needed 'snapshot needed' && first_stays 3 41
}

kernel_api_reports_ancestry() {
	local old through
	sleep 1 && old=$(field 1 log_id) && through=$(field 1 durable) && stop_cluster 3 &&
		paxosctl salvage "$(disk_of 1)" --force && start_node 1 1 && is_well 1 &&
		at 1 insmod /paxos_consumer.ko count=1 &&
		comes_true 30 kernel_said "ancestor $old through $through" &&
		comes_true 5 rmmod paxos_consumer || return
	kernel_said paxos_consumer: | tail -n 1 | grep ', 0 failed' &&
		kernel_said "log $(field 1 log_id), ancestors: 1"
}

not_restored="application 'libpaxos' has not restored its state"

lost_state_is_not_ready() {
	local metrics
	anew 1 && values 1 50 && px 1 trim kv 20 && px 1 claim set kv other 30 &&
		px 1 claim set kv libpaxos 20 -f && px 1 status kv --check &&
		px 1 claim set kv libpaxos 19 && refuses 4 "$not_restored" px 1 status kv --check &&
		refuses 3 "$not_restored" px 1 -t 0.2 wait kv restored &&
		refuses 0 "reason: $not_restored" px 1 status kv &&
		refuses 0 "paxosctl claim del kv libpaxos" px 1 status kv &&
		is false field 1 healthy && is "$not_restored" reason 1 &&
		is not-restored field 1 reason_code && metrics=$(px 1 stats --prometheus) || return
	grep '^paxos_healthy.* 0$' <<<"$metrics" &&
		grep '^paxos_reason.*code="not-restored",claim="libpaxos"} 1$' <<<"$metrics"
}

lost_state_blocks_nothing() {
	px 1 claim set kv libpaxos 0 && px 1 -t 1 wait kv ready && px 1 propose kv x &&
		px 1 trim kv 25 -f && px 1 snapshot-installed kv 30 -f && first_is 1 26 &&
		px 1 claim set kv libpaxos 30 -f && px 1 status kv --check &&
		refuses 3 "has not run since" px 1 -t 1 wait kv restored
}

begin "an application that has lost its state"
ok "a claim below the trim point is reported as not restored" lost_state_is_not_ready
ok "it blocks neither requests nor wait ready, and ends once the claim moves" lost_state_blocks_nothing

begin "three nodes without retain"
ok "trim --all on another node stops at a claim" remote_trim_stops_at_a_claim
ok "a node without retain waits for a snapshot" no_skip_without_retain
ok "the kernel API reports the identity and ancestry after salvage" kernel_api_reports_ancestry

catches_up() { px "$1" -t 10 wait kv chosen "$(chosen 1)" && is_well "$1"; } # node

# retain would keep the slots for node 3, because the journals have space.
peers_trim() {
	local i slot=$(($(chosen 1) - 500))
	for i in 1 2; do px $i trim kv $slot --force >/dev/null || return; done
}

fall_behind() { lose_contact 3 1 && values 1 3000 && peers_trim && sleep 2 && plug_in 3; }

rejoins_and_votes() {
	anew 3 && lead 1 && fall_behind && catches_up 3 && same_logs 3 &&
		cut_off 2 && px 1 propose kv "with node 3" && plug_in 2 && catches_up 2
}

claim_prevents_the_skip() {
	local slot
	slot=$(chosen 3) && px 3 claim set kv app "$slot" && fall_behind &&
		is_state 3 snapshot-needed 'claim app' && sleep 3 && ! first_exceeds 3 $((slot + 1))
}

snapshot_passes_the_claim() {
	first_exceeds 3 1 && px 3 claim set kv app 0 &&
		px 3 snapshot-installed kv "$(chosen 1)" && comes_true 20 is not-restored field 3 reason_code &&
		px 3 claim del kv app && is_well 3
}

# The peers trim several times a second, and the returning node is 40 ms away.
rejoins_under_load() {
	local status first kept
	fall_behind && cut_off 3 && touch /tmp/loading &&
		at 3 tc qdisc add dev eth0 root netem delay 40ms || return
	while [ -e /tmp/loading ]; do values 1 600 && peers_trim && sleep 0.1; done &
	sleep 0.5 && plug_in 3 && catches_up 3 && comes_true 5 px 3 -t 2 propose kv "not skipped"
	status=$?
	rm /tmp/loading
	wait
	at 3 tc qdisc del dev eth0 root && catches_up 3 || return
	# Node 3 may now be trimming the slots that retain does not keep.
	first=$(highest 3 first) kept=$(($(chosen 1) - 499))
	same_logs 3 $((first > kept ? first : kept)) && return $status
}

joins_a_trimmed_log() {
	join_node 4 4 1 2 3 && px 1 member add kv 4 "$(address 4)" && is_well 4 && same_logs 4
}

begin "three nodes with retain"
options="--retain 500"
ok "a node behind its peers' trim points rejoins and votes" rejoins_and_votes
ok "a claim on the missing slots prevents that, and is named" claim_prevents_the_skip
ok "snapshot-installed passes the claim" snapshot_passes_the_claim
ok "a node rejoins while its peers keep trimming" rejoins_under_load
ok "a new node joins a trimmed log without a snapshot" joins_a_trimmed_log

# Destroy the whole batch of slot 2 and its parity, once that slot is no longer in memory.
# The page cache of /dev/ram0 still holds the blocks that the previous call read and zeroed.
lose_a_record() {
	local offset
	anew 1 && px 1 propose kv "a record that will be lost" && values 1 2500 && sleep 1 &&
		offset=$(head -c 200000 "$(disk_of 1)" | strings -t d |
			awk '/will be lost/ { print $1; exit }') && [ -n "$offset" ] &&
		blockdev --flushbufs /dev/ram0 && spoil_parity /dev/ram0 $((offset / 4096 * 4096)) &&
		dd if=/dev/zero of=/dev/ram0 bs=4096 seek=$((offset / 4096)) count=1 conv=fsync
}

trim_everything() { lose_a_record && px 1 trim kv "$(chosen 1)" && restart_lone_voter; }

# The log grows after the snapshot, as it does under load.
recovers_by() { # command
	local slot
	lose_a_record && slot=$(chosen 1) &&
		refuses 2 "trim through $slot or later" px 1 -t 1 trim kv 100 && values 1 50 &&
		px 1 "$1" kv $((slot + 10)) && first_is 1 $((slot + 11)) && restart_lone_voter
}

retain_passes_the_record() {
	lose_a_record && values 1 600 && first_stays 1 1 && values 1 2100 &&
		comes_true 10 first_exceeds 1 3000 && restart_lone_voter
}

begin "a lone voter loses a record: trim"
ok "it trims all delivered slots, and restarts" trim_everything
for command in trim snapshot-installed; do
	begin "a lone voter loses a record: $command under load"
	ok "$command works from the slot that the refusal names" recovers_by $command
done
begin "a lone voter loses a record: retain"
options="--retain 2000"
ok "retain trims past the record, and the node restarts" retain_passes_the_record
begin "end of claims"
ok "no kernel warning" no_warning
