# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The key-value example with lost, damaged and foreign files, backups, and changes to its group.
. /library/servers.sh

snapshot() { echo "$(directory "$1")/snapshot"; } # host

corrupt() { printf X | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2)) conv=notrunc 2>/dev/null; }

# The state equals that of the last same_state.
unchanged() { # host...
	cp /tmp/dump /tmp/dump.before && same_state "$@" && cmp /tmp/dump /tmp/dump.before
}

exits_with() { # host regex
	soon is_gone "$(pid_of "$1")" && tail -n 1 "$(output "$1")" | tee -a /tmp/notes | grep -E "$2"
}

answers() {
	new_group 3 && serve 1 2 3 && is OK ask 1 SET a "two words" && is "two words" ask 2 GET a &&
		is 1 ask 3 INCR n && is "" ask 1 GET b && fill 2 4 && same_state 1 2 3
}

refuses_bad_requests() {
	refuses 1 "unknown command" ask 1 FLY && refuses 1 "not an integer" ask 1 INCR a &&
		refuses 1 expected ask 1 SET a && refuses 1 expected ask 1 GET &&
		! (ask 1 SET a "$(printf %70000s '')") && is 1 ask 1 $'GET n\rSET n 5' && unchanged 1 2 3
}

skips_foreign_value() {
	local host
	px 1 propose kv "SET a foreign" && unchanged 1 2 3 || return
	for host in 1 2 3; do
		refuses 0 " skipped=1 " ask $host INFO || return
	done
}

# A handle that has applied only its own values for a while stops listening for notifications.
follows_after_writing() {
	local round i slot
	for round in 1 2 3; do
		for i in {1..40}; do ask 1 INCR own >/dev/null || return; done
		ask 2 INCR other && usleep 30000 && slot=$(chosen 1) &&
			refuses 0 " applied=$slot " ask 1 INFO || return
	done
	same_state 1 2 3
}

# While the peers' servers are paused, there is nobody to fetch from.
wiped_directory() {
	local status=0
	save_and_trim 1 2 3 && kill_server 3 && wipe 3 && kill -STOP "$(pid_of 1)" "$(pid_of 2)" &&
		launch 3 && soon not_ready 3 && sleep 5 && not_ready 3 &&
		refuses 0 ready=0 ask 3 INFO && ! ask 3 GET a || status=1
	kill -CONT "$(pid_of 1)" "$(pid_of 2)"
	[ $status = 0 ] && px 3 -t 60 wait kv restored && [ -s "$(snapshot 3)" ] &&
		soon px 3 status kv --check && unchanged 3 1 2
}

damaged_snapshot() {
	kill_server 3 && corrupt "$(snapshot 3)" && serve 3 && [ -s "$(snapshot 3).damaged" ] &&
		refuses 0 damaged ask 3 INFO && unchanged 3 1 2
}

# Host 1 is the only source, and has to save again.
damaged_at_sender() {
	kill_server 2 && kill_server 3 && wipe 3 && corrupt "$(snapshot 1)" &&
		cp "$(snapshot 1)" /tmp/offered && serve 3 && unchanged 3 1 &&
		! cmp -s /tmp/offered "$(snapshot 1)" && serve 2
}

module_reload() {
	stop_cluster 3 && rmmod paxos && sleep 1 && insmod /paxos.ko && start_cluster 3 &&
		unchanged 1 2 3 && is 2 ask 2 INCR n && same_state 1 2 3
}

take_backup() { is OK ask 2 SAVE && cp "$(snapshot 2)" /tmp/backup && chmod 666 /tmp/backup; }

damaged_backup() {
	cp -p /tmp/backup /tmp/damaged && corrupt /tmp/damaged && new_group 3 &&
		launch 1 -i /tmp/damaged && exits_with 1 'cannot import.*(damaged|checksum)'
}

foreign_snapshot() {
	cp -p /tmp/backup "$(snapshot 1)" && launch 1 && exits_with 1 '(another|different) log' &&
		cmp /tmp/backup "$(snapshot 1)" && wipe 1
}

# Host 3 starts only after the import.
imports() {
	serve 2 && launch 1 -i /tmp/backup && serving 1 && serve 3 && unchanged 1 2 3 &&
		is 3 ask 3 INCR n && same_state 1 2 3
}

second_import() {
	kill_server 1 && launch 1 -i /tmp/backup && exits_with 1 'already has a state' && serve 1 &&
		unchanged 1 2 3
}

restart_all() { kill_server 1 && kill_server 2 && kill_server 3 && serve 1 2 3; }

# Without the library's claim, retain would trim all but the last 100 slots.
retain_keeps_unsaved() {
	local first
	is 4 ask 1 INCR n && same_state 1 2 3 && first=$(chosen 1) && values 1 1500 && sleep 3 &&
		! trimmed_past 1 "$first" && restart_all && unchanged 1 2 3
}

retain_rejoins() {
	local slot
	stop_node 3 && serving 1 && is 5 ask 1 INCR n && values 1 1500 && slot=$(chosen 1) &&
		serving 2 && ask 1 SAVE && ask 2 SAVE && soon trimmed_past 1 $((slot - 500)) &&
		soon trimmed_past 2 $((slot - 500)) &&
		start_node 3 3 && same_state 3 1 2 && is_well 3 && restart_all && unchanged 1 2 3
}

# Two blocks are zeroed, because parity would restore one.  Host 4 continues with the merged log.
salvage_without_a_write() {
	local disk
	disk=$(disk_of 1)
	new_group 1 && serve 1 && is OK ask 1 SET before 1 && is OK ask 1 SAVE &&
		cp -p "$(snapshot 1)" /tmp/earlier && is OK ask 1 SET lost "in a zeroed block" &&
		is OK ask 1 SET after 2 && is OK ask 1 SET last 3 && is OK ask 1 SAVE &&
		cp -p "$(snapshot 1)" /tmp/later && kill_server 1 && stop_node 1 || return
	dd if=/dev/zero of="$disk" bs=4096 count=2 conv=notrunc,fsync status=none \
		seek=$(($(offset_of 1 "in a zeroed block") / 4096)) && blank 4 &&
		refuses 4 "missing: slot" paxosctl salvage "$disk" --to "$(disk_of 4)" --force &&
		paxosctl salvage "$disk" --to "$(disk_of 4)" --force --skip-missing && start_joined 4
}

lacks_only_that_write() {
	serve 4 && is 1 ask 4 GET before && is "" ask 4 GET lost && is 2 ask 4 GET after &&
		is 3 ask 4 GET last && refuses 0 "salvage could not recover slot" ask 4 INFO &&
		kill_server 4
}

later_snapshot() {
	cp -p /tmp/later "$(snapshot 4)" && launch 4 && exits_with 4 'values that a salvage discarded' &&
		cmp /tmp/later "$(snapshot 4)"
}

earlier_snapshot() {
	cp -p /tmp/earlier "$(snapshot 4)" && lacks_only_that_write && [ "$(restores 4)" = 1 ]
}

begin_group "lost and damaged files"
check "a write on one host is read on the others" answers
check "bad requests change nothing" refuses_bad_requests
check "a value from paxosctl is skipped and counted on every host" skips_foreign_value
check "a host that stops writing soon applies the writes of others" follows_after_writing
check "a host with a wiped directory is not ready until it is restored" wiped_directory
check "a damaged snapshot is set aside and replaced" damaged_snapshot
check "a peer's damaged snapshot is not restored" damaged_at_sender
check "running servers survive a reload of the module" module_reload
check "a backup is taken" take_backup

begin_group "a new group, with retain" --retain 100
check "a damaged backup is refused" damaged_backup
check "a snapshot of another group is refused and left alone" foreign_snapshot
check "the backup is imported, and reaches all hosts" imports
check "a second import is refused" second_import
check "retain does not trim unsaved writes" retain_keeps_unsaved
check "a node behind the peers' trim points rejoins" retain_rejoins

begin_group "a log with a missing slot"
check "a lone voter is salvaged without one write" salvage_without_a_write
check "a server without a snapshot lacks only that write, and warns" lacks_only_that_write
check "a snapshot that has the write is refused and left alone" later_snapshot
check "an earlier snapshot is restored, with the same warning" earlier_snapshot
