# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The key-value example on two servers whose journals are six times as large as the tie-breaker's.
# Run this part first, because it chooses the size of the disks.
modprobe brd rd_nr=6 rd_size=102400
. /library/servers.sh

set_up() {
	local node
	for node in 1 2 3; do
		paxosctl format "$(disk_of $node)" --cluster "$uuid" --node $node --voters 1,2,3 \
			--size $((node == 3 ? 16 : 96))M --force >/dev/null || return
	done
	start_node 1 3 && start_node 2 3 && options="--leader never --single-copy allow" start_node 3 3 &&
		is_well 3 && serve 1 2 && is OK ask 1 SET precious 42
}

# 13 MB, which is more than the tie-breaker's journal takes.  The servers skip these values.
write() {
	for _ in {1..14}; do
		yes "$(printf %032000d 0)" | head -n 30 | px 1 -t 5 propose kv --lines >/dev/null &&
			sleep 0.3 || return
	done
}

servers_save_early() {
	set_up && write && trimmed_past 3 100 && is ok field 3 room && is 1 field 1 first &&
		is 1 field 2 first
}

one_server_suffices() {
	kill_server 2 && stop_node 2 && write && is 1 ask 1 INCR n && is ok field 3 room &&
		start_node 2 3 && serve 2 && same_state 1 2
}

# Without pauses, the tie-breaker may refuse values until the server has saved.
a_fast_writer_is_only_delayed() {
	local before
	kill_server 2 && stop_node 2 && before=$(chosen 1) || return
	for _ in {1..40}; do
		yes "$(printf %032000d 0)" | head -n 1000 | px 1 -t 5 propose kv --lines >/dev/null
		[ "$(chosen 1)" -lt $((before + 1000)) ] || break
		sleep 0.3
	done
	[ "$(chosen 1)" -ge $((before + 1000)) ] && comes_true 10 is ok field 3 room &&
		start_node 2 3 && serve 2 && same_state 1 2
}

a_late_program_fetches_the_state() {
	trimmed_past 3 500 && stop_node 3 && start_node 3 3 && serve 3 && same_state 1 3 &&
		is 42 ask 3 GET precious
}

# All journals but the tie-breaker's are lost.  It has trimmed past host 1's snapshot, so only
# host 2's can restore the state.
only_the_tiebreaker_survives() {
	local host
	begin_group "only the tie-breaker's journal survives" && set_up && ask 1 SAVE &&
		kill_server 1 && write && trimmed_past 3 100 &&
		soon is "$(chosen 2)" chosen 3 || return
	kill_server 2 && for host in 1 2 3; do stop_node $host || return; done
	refuses 2 "keep the application's snapshots" paxosctl salvage "$(disk_of 3)" &&
		refuses 0 "copy the newest one" paxosctl salvage "$(disk_of 3)" --force &&
		start_node 3 0 && launch 3 && soon not_ready 3 &&
		refuses 0 "waiting for a snapshot" ask 3 INFO
}

copy_to_tiebreaker() { kill_server 3 && wipe 3 && cp -a "$(directory "$1")" "$(directory 3)"; } # host

an_outdated_copy_serves_nothing() {
	copy_to_tiebreaker 1 && launch 3 && soon is 1 restores 3 && not_ready 3 &&
		soon refuses 0 "waiting for a snapshot" ask 3 INFO
}

a_copied_directory_restores_the_state() {
	copy_to_tiebreaker 2 && serve 3 &&
		is 42 ask 3 GET precious && is OK ask 3 SET a b && add_host 4 4 3 && serve 4 &&
		px 3 -t 60 member promote kv 4 && px 4 -t 60 member remove kv 3 && kill_server 3 &&
		is 42 ask 4 GET precious && is b ask 4 GET a
}

begin_group "a small tie-breaker"
check "the servers save for it, and keep their own logs" servers_save_early
check "the group goes on while one server is down" one_server_suffices
check "also with a writer that never pauses" a_fast_writer_is_only_delayed
check "a program that starts on a node which has trimmed by itself fetches the state" \
	a_late_program_fetches_the_state
check "after a salvage of the tie-breaker, a program without a snapshot serves nothing" \
	only_the_tiebreaker_survives
check "it also serves nothing from a copy of a directory that the log was trimmed past" \
	an_outdated_copy_serves_nothing
check "it serves all data from a copy of the newest directory, and can be replaced" \
	a_copied_directory_restores_the_state
