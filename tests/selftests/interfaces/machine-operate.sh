# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Operating a kernel module's group.  The tie-breaker names its group "tb", so no table attaches.
. ./tables.sh

start_tie_breaker() { # option...
	px 3 group add tb --device "$(disk_of 3)" --listen "$(address 3)" --key-file "$key_file" "$@"
}

shows() { comes_true 10 refuses "$@"; } # exit text command...

starts() {
	end_tables && format_disks 3 --size 16M && start_node 1 3 && start_node 2 3 &&
		start_tie_breaker --kernel machine --leader never &&
		px 3 peer add tb 1 "$(address 1)" && px 3 peer add tb 2 "$(address 2)" &&
		px 1 wait kv ready && refuses 3 'is stopped' px 1 -t 0.3 wait kv restored &&
		refuses 4 'is stopped' px 1 status kv --check &&
		load_table && px 1 wait kv restored && px 3 wait tb restored
}

burst() {
	updated 1 6300 1000 8000 && tables_agree 1 2 &&
		[ "$(json_value first "$(px 3 -j status tb)")" -gt 100 ] &&
		shows 0 'tolerance 1' px 3 status tb --strict && shows 0 healthy px 1 status kv --strict &&
		comes_true 10 is 3 field 1 copies && lacks '^do:|trimmed' px 1 status kv &&
		px 1 wait kv safe-to-stop && px 3 wait tb safe-to-stop
}

unloaded() {
	rmmod paxos_table && shows 4 'is stopped' px 1 status kv --check &&
		px 3 status tb --check && shows 4 'is stopped' px 3 status tb --strict &&
		load_table && px 1 wait kv restored
}

keeps_checkpoints() {
	local text='start it with kernel = machine'
	refuses 2 'not chosen' px 3 trim tb 1000000 && px 3 trim tb "$(px 3 -b barrier tb)" &&
		refuses 2 reserved px 1 snapshot-installed kv 100 --force &&
		updated 2 10 && tables_agree 1 2 && table_field 1 sum >/tmp/sum &&
		px 3 wait tb chosen "$(chosen 1)" && px 3 group del tb &&
		refuses 2 "$text" start_tie_breaker --retain 1 && updated 1 10 && stop_cluster 2 &&
		options='' refuses 2 "$text" start_node 1 3 &&
		options='--kernel exclusive' refuses 2 "$text" start_node 1 3
}

joins_survivor() { # host node
	paxosctl format "$(disk_of "$1")" --cluster "$(json_value cluster "$(px 3 -j status tb)")" \
		--node "$2" --join --force && start_joined "$1" 3 &&
		px 3 member add tb "$2" "$(address "$1")"
}

salvages() {
	refuses 0 'keep kernel = machine' paxosctl salvage "$(disk_of 3)" --force &&
		start_tie_breaker --kernel machine && px 3 wait tb ready && joins_survivor 4 4 &&
		px 4 -t 60 wait kv restored && is "$(</tmp/sum)" table_field 4 sum
}

discards_newer_state() {
	joins_survivor 1 5 && shows 4 'has failed: its state is from another log' px 1 status kv --check &&
		rmmod paxos_table && load_table && tables_agree 1 4 &&
		is "$(</tmp/sum)" table_field 1 sum && px 3 member promote tb 4 && updated 1 10 &&
		tables_agree 1 4
}

small_journal() {
	format_disks 3 --size 24M && start_node 1 3 && start_node 2 3 &&
		paxosctl format "$(disk_of 3)" --cluster "$(field 1 cluster)" --node 3 --voters 1,2,3 \
			--size 16M --force && start_node 3 3 && load_table keys=262144 &&
		px 1 wait kv restored && shows 4 'reports an error' px 1 status kv --strict &&
		px 1 status kv --check && px 1 status kv | grep '^do: .*journal of node 3 is too small' &&
		refuses 3 'node 3 is too small' px 1 -t 3 wait kv safe-to-stop &&
		refuses 2 'node 3 is too small' px 1 member remove kv 2 && px 3 wait kv safe-to-stop &&
		updated 1 4000 1000 8000 && tables_agree 1 2 &&
		join_node 4 4 1 2 && px 1 member add kv 4 "$(address 4)" &&
		px 1 -t 60 member replace kv 3 4 && shows 0 healthy px 1 status kv --strict
}

small_successor() {
	stop_node 3 && paxosctl format "$(disk_of 3)" --cluster "$(field 1 cluster)" --node 5 --join \
		--size 16M --force && start_joined 3 1 2 && px 1 member add kv 5 "$(address 3)" &&
		refuses 2 'node 5 is too small' px 1 -t 60 member replace kv 2 5
}

grows() { # host
	local peer
	{
		printf '%s\n' '[group]' 'kernel = machine' "key_file = $key_file" \
			"device = $(disk_of "$1")" "cluster = $(field "$1" cluster)"
		for peer in 1 2 3; do printf '%s\n' "[peer $peer]" "address = $(address $peer)"; done
	} >/tmp/kv.conf
	px "$1" -t 20 resize /tmp/kv.conf --size 24M
}

all_journals_small() {
	new_tables 16M keys=262144
	shows 4 'updates fail' px 1 status kv --check && sleep 2 && grows 1 && sleep 2 && grows 2 &&
		grows 3 && updated 1 10 && tables_agree 1 2 3
}

salvages_to_device() {
	end_tables && paxosctl salvage "$(disk_of 1)" --to /dev/ram0 --force &&
		px 1 group add kv --device /dev/ram0 --listen "$(address 1)" --key-file "$key_file" \
			--kernel machine && load_table keys=262144 && tables_agree 1 &&
		is $((24 << 20)) field 1 size
}

# The only checkpoint follows the lost slots, and the log is not trimmed yet.
skips_missing() {
	end_tables && load_table && format_disks 1 --size 16M && start_cluster 1 &&
		updated 1 70 1 30000 && tables_agree 1 && table_field 1 sum >/tmp/sum &&
		is 1 field 1 first && end_tables &&
		dd if=/dev/zero of="$(disk_of 1)" bs=64k seek=6 count=2 oflag=direct &&
		refuses 0 'missing: slot' paxosctl salvage "$(disk_of 1)" --to /tmp/salvaged \
			--skip-missing --force &&
		px 1 group add kv --device /tmp/salvaged --listen "$(address 1)" --key-file "$key_file" \
			--kernel machine && load_table && tables_agree 1 && is "$(</tmp/sum)" table_field 1 sum
}

# The leader's queue is full.  Its round trips to the others take 200 and 300 ms.
stays_ready() {
	local host before
	new_tables 100M && px 1 leader transfer kv 1 && netem 2 delay 100ms &&
		at 3 tc qdisc add dev eth0 root netem delay 200ms && tables_agree 1 2 3 || return
	before=$(for host in 1 2 3; do table_field $host lapses; done)
	updated 1 3000 1000 8000 && tables_agree 1 2 3 &&
		[ "$(for host in 1 2 3; do table_field $host lapses; done)" = "$before" ]
}

link_to_3() { tc qdisc del dev v3 root && tc qdisc add dev v3 root netem "$@"; }

# Node 3 skips past the slot of the backup's barrier, and then needs time to fetch the checkpoint.
# Its peers restart, because they would otherwise send the trimmed slots from memory.
backs_up_while_lagging() {
	local backup
	new_tables 16M && px 1 leader transfer kv 1 && stop_node 3 && updated 1 20 1 30000 &&
		tc qdisc add dev v3 root netem rate 500kbit && start_node 3 3 || return
	px 3 backup kv /tmp/backup &>/tmp/steps &
	backup=$!
	comes_true 10 grep '^copy:' /tmp/steps && link_to_3 loss 100% && updated 1 70 1 30000 &&
		comes_true 10 is_trimmed 1 30 && comes_true 10 is_trimmed 2 30 &&
		stop_cluster 2 && start_node 1 3 && start_node 2 3 && px 1 wait kv ready &&
		link_to_3 rate 500kbit && comes_true 20 is_trimmed 3 30 && sleep 0.5 &&
		tc qdisc del dev v3 root && wait "$backup" && cat /tmp/steps &&
		grep "bytes, through slot $(chosen 1)$" /tmp/steps
}

joins_without_setting() { # advice
	end_tables && load_table && format_disks 1 --size 16M && start_cluster 1 &&
		updated 1 250 100 30000 && rmmod paxos_table && options='' join_node 2 2 1 || return
	px 1 member add kv 2 "$(address 2)"
	shows 0 "$1" px 2 status kv
}

exclusive_pin() {
	end_tables && format_disks 1 --size 16M && options='--kernel exclusive' start_cluster 1 &&
		is exclusive field 1 kernel && at 1 insmod /paxos_survey.ko own=1 &&
		px 1 status kv --check && refuses 2 reserved px 1 propose kv x &&
		refuses 2 'in use by paxos_survey' px 1 down kv && rmmod paxos_survey && px 1 down kv
}

# Unlike a state machine, the owner of an exclusive pin may keep its snapshots outside the log.
warns_of_trim() {
	options='' start_cluster 1 && px 1 propose kv x && px 1 trim kv "$(chosen 1)" &&
		stop_node 1 && options='--kernel exclusive' start_cluster 1 &&
		refuses 0 'also keep an application snapshot' px 1 backup kv /tmp/trimmed &&
		stop_node 1
}

keeps_claims() {
	options='' start_cluster 1 && px 1 claim set kv libpaxos 0 && stop_node 1 &&
		refuses 2 'belongs to libpaxos or Redis' start_node 1 1
}

change_list() { at "$1" bash -c 'cat >/proc/net/blocklist'; } # host

fills_blocklist() {
	printf '%s\n' 10.9.{0..15}.{1..250} >/tmp/listed
	format_disks 2 --size 16M && start_cluster 2 && at 1 insmod /paxos_blocklist.ko group=kv &&
		sort -r /tmp/listed | sed 's/^/+/' >/tmp/changes && change_list 1 </tmp/changes &&
		refuses 1 'No space' change_list 1 <<<+10.8.0.1 &&
		printf '%s\n' -10.9.{0.1,7.7,15.250} | change_list 1 &&
		rmmod paxos_blocklist && [ "$(field 2 first)" -gt 2 ] &&
		at 2 insmod /paxos_blocklist.ko group=kv &&
		sed -i -E '/^10.9.(0.1|7.7|15.250)$/d' /tmp/listed &&
		at 2 cmp /proc/net/blocklist /tmp/listed
}

exports_blocklist() {
	stop_cluster 2 && format_disks 2 --size 16M && start_node 1 2 && start_node 2 2 &&
		shows 4 'from another log; export it' px 2 status kv --check &&
		at 2 cmp /proc/net/blocklist /tmp/listed && rmmod paxos_blocklist
}

ok "two servers are restored once they have the module, and a tie-breaker without it" starts
ok "all three are healthy and have the state after a burst of three times the journal" burst
ok "a server without its module is unhealthy" unloaded
ok "neither a trim nor a start with other settings can discard the checkpoints" keeps_checkpoints
ok "a blank server gets the state from the tie-breaker's salvaged log" salvages
ok "a state that is ahead of the salvaged log fails until its module is reloaded" discards_newer_state
px 3 group del tb &>/dev/null
end_tables
ok "one small journal degrades the group until it is replaced" small_journal
ok "a voter is not replaced by one with a small journal" small_successor
ok "journals that are all too small grow without --force" all_journals_small
ok "a salvage formats only a part of a large device" salvages_to_device
ok "a checkpoint overrules the slots that a salvage has lost" skips_missing
ok "the tables stay ready under a saturating load, also at a distance" stays_ready
netem 3 off
ok "the backup of a node that lags has a checkpoint" backs_up_while_lagging
ok "a new host without the setting is told so" joins_without_setting 'locks and kernel are equal'
security=--insecure ok "also without a key" joins_without_setting 'set kernel = machine here too'
ok "paxosctl starts, checks and stops a group for an exclusive pin" exclusive_pin
ok "the backup of such a group warns that its log is trimmed" warns_of_trim
ok "a log of libpaxos does not start with kernel = machine" keeps_claims
ok "the example's list is bounded, and is restored from a checkpoint" fills_blocklist
ok "it can still be read when its log is gone" exports_blocklist
end_tables
ok "the kernel reported no bug" no_warning
