# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The life cycle of a kernel state machine.
. ./tables.sh

queues_without_group() {
	end_tables && load_table && updates 1 2000 2000 1000 &&
		comes_true 5 table_has 1 refusal=-105 && ! tell_table 1 sync 100 &&
		format_disks 3 --size 16M && start_cluster 3 && tables_agree 1 2 3
}

returns_from_behind() {
	local last
	last=$(chosen 3) && stop_node 3 && updates 3 50 && updated 2 4000 100 1400 &&
		comes_true 10 is_trimmed 1 "$last" && comes_true 10 is_trimmed 2 "$last" &&
		start_node 3 3 && tables_agree 1 2 3
}

keeps_order() {
	local node old
	netem 3 delay 1ms loss 1% && updates 1 6000 20 && updates 2 6000 20 && updates 3 6000 20 || return
	for node in 1 2 3; do px 1 leader transfer kv $node; done
	old=$(leader 1) && cut_off "$old" && sleep 2 && plug_in "$old" && tables_agree 1 2 3 &&
		netem 3 off
}

joins() { join_node 4 4 1 2 3 && px 1 member add kv 4 "$(address 4)" && tables_agree 1 4; }

survives_reboot() {
	local sum
	sum=$(table_field 1 sum) && stop_cluster 4 && ! rmmod paxos && rmmod paxos_table paxos &&
		insmod /paxos.ko && start_cluster 3 && start_joined 4 1 2 3 && load_table &&
		tables_agree 1 2 3 4 && is "$sum" table_field 2 sum
}

unloads_quickly() {
	local began=${EPOCHREALTIME/./}
	rmmod paxos_table && ((${EPOCHREALTIME/./} - began < 1000000))
}

unloads_in_partition() {
	updates 1 100000 1 && updates 3 100000 1 && cut_off 3 && ! tell_table 3 sync 500 || return
	unloads_quickly && load_table && updates 3 10 && plug_in 3 && tables_agree 1 2 3
}

namespace_exits() {
	updates 4 100000 5 && usleep 200000 && ip netns del n4 &&
		comes_true 60 test ! -e /sys/class/net/v4 && network_up 4 && tables_agree 1 2 3
}

first_leads() { new_tables 16M && px 1 leader transfer kv 1 && updated 1 10 && tables_agree 1 2 3; }

ready_after_partition() {
	local status
	first_leads && cut_off 3 && comes_true 10 table_has 3 ready=0 && updated 1 300 20 1000 &&
		tc qdisc add dev v3 root netem rate 2mbit && plug_in 3 &&
		px 3 -t 60 wait kv restored && table_has 3 "w$(writer_of 1)=310"
	status=$?
	tc qdisc del dev v3 root && return $status
}

# The log has a slot for each of the 15 batches above.
replays_in_series() {
	tell_table 2 reload 0 && synced 2 60000 && table 2 && (($(table_field 2 changes) < 10))
}

# A round needs a few milliseconds, unless it waits for a heartbeat.  The delay makes
# the reader sleep.
waits_for_no_timer() {
	local began took
	netem 1 delay 1ms && began=${EPOCHREALTIME/./} && tell_table 1 ping 10 &&
		took=$((${EPOCHREALTIME/./} - began))
	netem 1 off && echo "$took us" && ((took > 0 && took < 200000))
}

# The batch takes host 3 more than 20 s.
lags_in_a_batch() {
	synced 3 60000 && tell_table 3 slow 20 && updated 1 1000 1000 && sleep 3 &&
		table_has 3 ready=0 && refuses 4 'is not ready' px 3 status kv --check
}

tries_version() { # bytes that its format adds
	first_leads && tell_table 1 reload "$1" && px 1 wait kv restored && checkpoint 2 &&
		updated 2 10 && tables_agree 2 3
}

rolls_back() { # the old version's error
	tell_table 1 reload 0 && comes_true 10 table_has 1 "error=-$1" &&
		lacks warning eval 'checkpoint 1 2>&1' && tell_table 1 reload 0 && tell_table 3 reload 0 &&
		tables_agree 1 2 3 && comes_true 10 px 2 status kv --strict
}

larger_checkpoint() {
	tries_version 4096 && px 2 status kv --check && table_has 2 error=-75 && rolls_back 75
}

trim_needs_checkpoint() {
	local first
	first=$(field 1 first) && rmmod paxos_table &&
		refuses 3 'node 2 has not confirmed the trim' checkpoint 1 -t 2 &&
		is "$first" field 1 first && load_table && tables_agree 1 2 3
}

is_refused() { # errno text
	updates 1 1 && comes_true 10 table_has 1 "error=-$1" && updates 1 1 &&
		comes_true 5 table_has 1 "refusal=-${3:-$1}" && dmesg | grep "$2" &&
		comes_true 5 refuses 4 "$2" px 1 status kv --check
}

another_log() {
	stop_cluster 3 && format_disks 3 --size 16M && start_node 1 3 && start_node 2 3 &&
		start_node 3 3 && is_refused 116 "from another log"
}

too_large() { rmmod paxos_table && load_table keys=262144 && is_refused 27 "needs 21 MiB"; }

lacks_setting() {
	options='' new_tables 16M
	is_refused 95 "kernel = machine" && px 1 propose kv foreign
}

has_raw_values() { is $'foreign\nkept\nlast' px "$1" learn kv --sync --raw; } # host

# Host 2 has trimmed the raw log.  Host 1 must not skip to that point, nor host 3 trim to it.
foreign_log() {
	local slot
	px 1 leader transfer kv 2 && stop_node 1 && slot=$(px 2 -b propose kv kept) &&
		px 2 propose kv last && px 2 trim kv "$slot" && stop_node 2 && stop_node 3 &&
		start_node 1 3 && start_node 2 3 &&
		comes_true 10 refuses 0 "state snapshot-needed" px 1 status kv &&
		comes_true 10 table_has 2 error=-61 && start_node 3 3 && is_well 1 &&
		is_refused 124 "another application" 5 && ! comes_true 3 is_trimmed 3 1 &&
		has_raw_values 1 && has_raw_values 3
}

# Host 1 stops before it has recorded any slot as chosen.
unrecorded_commit() {
	local slot options='--mode basic'
	new_tables 16M && px 1 propose kv only && stop_node 1 &&
		slot=$(px 2 -b propose kv kept) && px 2 trim kv "$slot" && stop_node 2 && stop_node 3 &&
		options+=' --kernel machine' && start_node 1 3 && start_node 2 3 &&
		is_state 1 snapshot-needed "" && is 0 chosen 1 && ! comes_true 2 is_trimmed 1 1
}

ok "updates wait for the group in a bounded queue" queues_without_group
ok "an open with invalid arguments fails with the documented errors" tell_table 1 open
ok "processes cannot propose" refuses 2 reserved px 1 propose kv x
ok "nor can another module" refuses 1 'not permitted' at 1 insmod /paxos_tail.ko group=kv
ok "it reports a missing group" refuses 19 'No such device' at 1 insmod /paxos_tail.ko group=x
ok "a node returns from behind the trim points, with its queue" returns_from_behind
ok "updates keep their order under loss and through new leaders" keeps_order
ok "a new host gets the table" joins
ok "the table survives a restart of everything" survives_reboot
ok "rmmod takes less than a second under traffic, in a partition" unloads_in_partition
ok "a namespace exits under load" namespace_exits
ok "after a partition, a table is ready only when it has caught up" ready_after_partition
ok "a replay reports one change for a series of slots" replays_in_series
ok "updates and reads wait for no timer" waits_for_no_timer
ok "a table that lags is not ready, and keeps reporting" lags_in_a_batch
ok "rmmod does not wait for the rest of its batch" unloads_quickly
ok "a requested checkpoint takes a new format back" eval 'tries_version 8 && rolls_back 22'
ok "a larger checkpoint halts only a host that must restore it" larger_checkpoint
ok "a trim discards nothing without a new checkpoint" trim_needs_checkpoint
ok "a table is not mixed with another log" another_log
ok "a state that is too large is refused before it has grown" too_large
ok "a group without the setting is refused" lacks_setting
ok "another application's log is refused, and keeps its values" foreign_log
ok "it also keeps those that it has only accepted" unrecorded_commit
end_tables
ok "the kernel reported no bug" no_warning
