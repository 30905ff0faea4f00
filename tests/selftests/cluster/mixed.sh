# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# This module beside the previous release, with and without a key.
. ./cluster/mixed-lib.sh

commits_under_each_leader() {
	local leader host
	lose_pieces 3 5% || return
	for leader in 1 2 3; do
		comes_true 30 lead $leader || return
		for host in 1 2 3; do
			long_lines 10 | px $host -t 60 propose kv --lines >/dev/null || return
		done
	done
	lose_pieces 3 off && agree
}

# A peer has a window only if its path works, and safe-to-stop needs its reports.
understands_peers() { # host
	px "$1" -j status kv | sed 's/.*"peers"://' >/tmp/status &&
		is 0 count_of "$1" malformed && is 0 count_of "$1" broken &&
		is 2 eval "grep -o '\"window\":[1-9]' /tmp/status | wc -l" && px "$1" wait kv safe-to-stop
}

upgrades_and_returns() {
	switch 2 new && values 2 20 && switch 1 new && values 1 20 && switch 3 previous &&
		values 3 20 && switch 1 previous && switch 2 previous && values 2 20 && agree
}

# The new host has led, and must not have raised the format by itself.
keeps_released_format() {
	is "$(field 1 log_format_max)" field 3 log_format || return
	[ "$(field 1 log_format)" = "$(field 3 log_format_max)" ] ||
		refuses 2 "runs an older module" px 3 upgrade finalize kv
}

finalizes() {
	local old_format
	old_format=$(field 1 log_format) && switch 1 new && switch 2 new && switch 3 new &&
		is "$old_format" field 1 log_format && px 2 upgrade finalize kv &&
		px 1 propose kv next --after "$(px 3 -b propose kv last)" || return
	if [ "$old_format" = "$(field 3 log_format)" ]; then
		switch 3 previous && values 3 20 && agree
		return
	fi
	stop_node 3 && use previous 3 && refuses 2 version start_node 3 3 && use new 3 &&
		start_node 3 3 && px 3 -t 60 wait kv ready && agree
}

# Each host wins a condition, and the next one loses it, and reads the winner.
take_turns() {
	local host slot last
	last=$(px 1 -b propose kv start) || return
	for host in 1 2 3; do
		slot=$(px $host -b propose kv "won $host" --after "$last") &&
			refuses 7 "in slot $slot" px $((host % 3 + 1)) propose kv lost --after "$last" &&
			is "won $host" px $(((host + 1) % 3 + 1)) learn kv --tail 1 --raw || return
		last=$slot
	done
}

reads_through_old_host() {
	block 3 2 && px 3 propose kv around && px 3 -t 20 barrier kv && unblock 3 2
}

# The old host returns without retain, which would trim the slots before they are counted.
keeps_slots_for_old_host() {
	stop_node 1 && values 2 1500 && sleep 2 && is 1 field 2 first && is 1 field 3 first &&
		options="--mode basic" start_node 1 3 && px 1 -t 20 wait kv ready &&
		is 1500 eval 'px 1 learn kv --raw | grep -c ^value'
}

trim_spares_claim_of_old_host() {
	px 1 claim set kv indexer "$(chosen 1)" && sleep 1 && stop_node 1 && values 2 10 &&
		refuses 2 "its claim indexer needs them" px 2 trim kv "$(chosen 2)" --all &&
		start_node 1 3 && px 1 -t 20 wait kv ready
}

# The raw log has one value, which an old host wrote, and the no-ops of an election.
layers_refuse_raw_log() {
	format_disks 3 && start_cluster 3 && px 1 propose kv blue --after 0 && lead 1 && lead 2 &&
		stop_cluster 3 && options="--kernel machine" start_cluster 3 && insmod /paxos_table.ko &&
		comes_true 10 refuses 4 "another application" px 3 status kv --check &&
		rmmod paxos_table && stop_cluster 3 && start_cluster 3 &&
		refuses 1 "belongs to another application" at 3 timeout 20 kv kv /tmp/kv &&
		lacks libpaxos px 3 claim list kv && is blue px 1 learn kv --raw && is blue px 3 learn kv --raw
}

# The old leader sends its own values, and has no such bound itself.
memory_is_bounded() {
	local empty full
	comes_true 30 lead 1 && empty=$(kib_freed_by_stop 3) && start_node 3 3 &&
		px 3 -t 20 wait kv ready && long_lines 400 | px 1 -t 60 propose kv --lines >/dev/null &&
		full=$(kib_freed_by_stop 3) || return
	echo "$((full - empty)) KiB of values"
	((full - empty < 128 * 44))
}

begin "a raw log on two old hosts"
use previous 1 2 && use new 3
ok "a state machine and libpaxos on the new host refuse it" layers_refuse_raw_log
ok "the new host keeps at most 4 MiB of its values in memory" memory_is_bounded

begin "mode basic with retain"
options="--mode basic --retain 100"
use previous 1 2 && use new 3
ok "a group with one new host forms" eval 'format_disks 3 && start_cluster 3'
ok "conditions and reads are current on each host" take_turns
ok "they stay so when the new hosts are a majority" eval 'switch 2 new && take_turns'
ok "a new host reads while only the old one gets its packets" reads_through_old_host
ok "the new hosts keep the slots that the old one misses" keeps_slots_for_old_host
ok "their trim refuses the slots that the old one has claimed" trim_spares_claim_of_old_host

for option in "$default_security" --insecure; do
	begin "two hosts of the previous release and a new one, ${option%% *}"
	security=$option
	use previous 1 2 && use new 3
	ok "the group forms" eval 'format_disks 3 && start_cluster 3'
	ok "large values commit at 5% loss under each leader" commits_under_each_leader
	ok "the old hosts understand the new one" understands_peers 1
	ok "the new host understands the old ones" understands_peers 3
	ok "the log has the previous release's format" keeps_released_format
	ok "the hosts are upgraded, and all return" upgrades_and_returns
done
ok "after finalizing, the previous release opens a disk only if it has that format" finalizes
begin "end of mixed"
ok "no kernel warning" no_warning
