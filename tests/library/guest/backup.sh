# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl backup and paxosctl compare, with the key-value example.
. /library/servers.sh

backups=/tmp/backups
mkdir -p $backups /tmp/empty /tmp/small

back_up() { px "$1" backup kv "$(directory "$1")" "$backups/$2" "${@:3}"; } # host name option...

has_tail() { [ -n "$(find "$(directory "$1")" -name 'tail-*' -size +100)" ]; } # host

corrupt() { printf X | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2)) conv=notrunc 2>/dev/null; }

# Imports a backup into a new group, and leaves its state in /tmp/dump.
imports() { # name
	begin_group "the backup $1" && chmod 644 "$backups/$1" && new_group 3 &&
		launch 1 -i "$backups/$1" && serving 1 && serve 2 3 && same_state 1 2 3
}

restores_exactly() { # name dump
	imports "$1" && cmp /tmp/dump "$2"
}

without_snapshot() {
	new_group 3 && serve 1 2 3 && is OK ask 1 SET a 1 && fill 2 2 && back_up 3 log &&
		[ ! -e "$(directory 3)/snapshot" ] && is 600 stat -c %a $backups/log &&
		same_state 1 2 3 && cp /tmp/dump /tmp/dump.log
}

all_equal() { refuses 0 "3 of 3 hosts answered" px 2 compare kv; }

# Each large value takes two slots, so a backup can end between them.
write_forever() {
	local i padding
	printf -v padding %050000d 0
	for ((i = 0; ; i++)); do
		ask 1 SET "large$((i % 150))" "$i$padding" >/dev/null
		ask 2 SET "key$i" $i >/dev/null && echo "SET key$i $i" >>/tmp/acknowledged
	done
}

under_load() {
	local writer round first status=0
	fill 1 150 || return
	write_forever >/dev/null 2>&1 &
	writer=$!
	for round in 1 2; do
		first=$(field 3 first) && soon trimmed_past 3 "$first" &&
			cp /tmp/acknowledged /tmp/acknowledged.$round &&
			back_up 3 load.$round >>/tmp/notes && has_tail 3 && touch /tmp/had-tail
		[ -e $backups/load.$round ] || status=1
	done
	{ px 1 compare kv >/tmp/concurrent & } && all_equal && wait $! || status=1
	kill $writer
	[ $status = 0 ] && [ -e /tmp/had-tail ]
}

has_acknowledged() { # round
	imports "load.$1" && [ -s "/tmp/acknowledged.$1" ] &&
		is 150 grep -c '^SET large' /tmp/dump && grep '^SET key' /tmp/dump >/tmp/keys &&
		! grep -vxFf /tmp/keys "/tmp/acknowledged.$1"
}

stopped_program() {
	same_state 1 2 3 && kill_server 3 && is OK ask 1 SET later 1 && back_up 3 stopped &&
		same_state 1 2 && cp /tmp/dump /tmp/dump.stopped &&
		soon refuses 3 "node 3: no digest: its program is stopped" px 1 compare kv -t 3
}

wrong_directory() {
	refuses 5 "no program is using /tmp/empty" px 1 backup kv /tmp/empty $backups/none
}

# The directory of a program with sync() usually has no snapshot.  That is not a loss of values.
stopped_disk_state() {
	mkdir /tmp/disk && touch /tmp/disk/storage-is-newer &&
		refuses 5 "a state on disk needs a new snapshot" px 1 backup kv /tmp/disk $backups/none
}

full_disk() {
	mount -t tmpfs -o size=1M none /tmp/small &&
		refuses 2 "cannot write /tmp/small/backup: No space" \
			px 1 backup kv "$(directory 1)" /tmp/small/backup &&
		is "" ls -A /tmp/small && umount /tmp/small
}

damaged_snapshot() {
	cp -a "$(directory 3)" /tmp/old && corrupt "$(directory 3)/snapshot" &&
		refuses 4 "the snapshot is damaged" back_up 3 none &&
		corrupt "$(directory 2)/snapshot" && back_up 2 repaired
}

differing_host() {
	server=kv-faulty serve 3 && all_equal && is OK ask 1 SET ignored 1 &&
		refuses 4 "the states differ" px 1 compare kv && px 1 compare kv | tee -a /tmp/notes |
		awk '/^node/ { digest[NR] = $3 } END { exit digest[1] != digest[2] || digest[1] == digest[3] }'
}

differing_backup() {
	local out
	is OK ask 3 SAVE && refuses 0 "the backup may be wrong" back_up 3 differing &&
		out=$(back_up 1 agreeing 2>&1) && [[ $out != *warning* ]] &&
		rm $backups/differing $backups/agreeing
}

without_quorum() {
	same_state 1 2 && cp /tmp/dump /tmp/dump.forced && stop_node 2 && stop_node 3 &&
		refuses 4 "only --force" back_up 1 none -t 2 &&
		refuses 0 '"complete":false' back_up 1 forced -t 2 --force -j
}

foreign_log() { refuses 2 "different log" px 1 backup kv /tmp/old $backups/none; }

tail_has_discarded() { grep -q "SET discarded" "$(directory 1)"/tail-*; }

# Host 1 gets a snapshot, and then a tail that goes beyond an image of its disk.
salvaged_tail() {
	local i
	begin_group "a salvage that discards a part of the tail" --single-copy allow &&
		new_group 2 && serve 1 || return
	fill 1 150 && is OK ask 1 SAVE && is OK ask 1 SET kept 1 && same_state 1 &&
		cp /tmp/dump /tmp/dump.salvaged && stop_node 1 && cp "$(disk_of 1)" /tmp/image &&
		start_node 1 2 && serving 1 && is OK ask 1 SET discarded 1 || return
	for i in {1..20}; do tail_has_discarded || fill 1 10 || return; done
	tail_has_discarded && kill_server 1 && stop_cluster 2 && cp -a "$(directory 1)" /tmp/gone &&
		dd if=/tmp/image of="$(disk_of 1)" bs=1M conv=fsync status=none && rm /tmp/image &&
		paxosctl salvage "$(disk_of 1)" --force && start_joined 1 &&
		px 1 -t 60 wait kv ready && px 1 claim set kv libpaxos 0 &&
		px 1 propose kv {1..20} >/dev/null && back_up 1 salvaged
}

offline() {
	paxosctl backup --offline /tmp/gone $backups/offline >>/tmp/notes && imports offline &&
		is 1 ask 2 GET kept && is 1 ask 2 GET discarded
}

damaged_tail() {
	corrupt /tmp/gone/tail-* &&
		refuses 4 "tail in /tmp/gone is damaged" paxosctl backup --offline /tmp/gone $backups/none &&
		refuses 0 "left out" paxosctl backup --offline /tmp/gone $backups/torn --force &&
		[ ! -e $backups/none ]
}

# The steps of paxos_position(3).
existing_storage() {
	begin_group "a state on disk" && new_group 1 &&
		EXISTING="SET existing 1" server=kv-stored serve 1 && back_up 1 existing &&
		same_state 1 && cp /tmp/dump /tmp/dump.existing && grep -q existing /tmp/dump
}

# The log no longer continues the snapshot, so the program has to save another.
stored_state() {
	local slot
	sleep 6 && slot=$(chosen 1) && fill 1 150 && fill 1 150 && soon trimmed_past 1 "$slot" &&
		refuses 2 "own storage" paxosctl backup --offline "$(directory 1)" $backups/none &&
		back_up 1 stored && same_state 1 && cp /tmp/dump /tmp/dump.stored &&
		is 2 grep -c "saved a snapshot" "$(output 1)"
}

# Each server loses its directory after the log was trimmed through the backup's last slot.
continued_backup() {
	local host slot
	begin_group "a backup and its log" && new_group 3 && serve 1 2 3 && fill 1 3 &&
		is OK ask 1 SAVE && is OK ask 1 SET a 1 && slot=$(back_up 1 nightly -b) &&
		chmod 644 $backups/nightly && is OK ask 1 SET b 2 && same_state 1 2 3 &&
		cp /tmp/dump /tmp/dump.early && chosen 1 >/tmp/early && is OK ask 1 SET c 3 &&
		same_state 1 2 3 && cp /tmp/dump /tmp/dump.late || return
	for host in 1 2 3; do
		kill_server $host && wipe $host &&
			soon px $host trim kv "$slot" --force >/dev/null || return
	done
	launch 1 && launch 3 && launch 2 -i $backups/nightly && serving 1 && serving 2 &&
		serving 3 && same_state 1 2 3 && cmp /tmp/dump /tmp/dump.late
}

earlier_slot() {
	local early
	early=$(</tmp/early) && is OK ask 1 SAVE &&
		refuses 2 "start from an earlier backup" back_up 1 none --through "$early" &&
		refuses 2 "the log ends at slot" back_up 1 none --through 1000 &&
		is "$early" px 1 backup kv $backups/nightly $backups/early --through "$early" -b &&
		refuses 5 "before slot 1000" \
			paxosctl backup --offline "$(directory 1)" $backups/none --through 1000 &&
		[ ! -e $backups/none ]
}

# A restart makes the program name the slot that it was applying.
fatal_value() {
	local slot
	kill_server 1 && server=kv-faulty serve 1 && is OK ask 2 SET fatal 1 && slot=$(chosen 2) &&
		soon is_gone "$(pid_of 1)" && server=kv-faulty launch 1 &&
		soon is_gone "$(pid_of 1)" &&
		refuses 0 "--through $((slot - 1)) leaves out" back_up 1 fatal &&
		back_up 1 rescued --through $((slot - 1)) >>/tmp/notes
}

foreign_backup() {
	refuses 2 "does not continue" px 1 backup kv $backups/nightly $backups/none
}

begin_group "backups of a running group"
check "a program without a snapshot is backed up from the log" without_snapshot
check "equal states compare equal" all_equal
check "backups and comparisons succeed under load" under_load
check "a stopped program is backed up, but not compared" stopped_program
check "a wrong directory is refused" wrong_directory
check "a state on disk needs its program" stopped_disk_state
check "a full disk leaves no file" full_disk
check "a damaged snapshot is refused, unless the program can replace it" damaged_snapshot
check "a host that differs is found" differing_host
check "a backup of that host has a warning" differing_backup
check "without a quorum, a backup needs --force" without_quorum

check "the backup from the log is restored" restores_exactly log /tmp/dump.log
check "the directory of another log is refused" foreign_log
for round in 1 2; do
	check "backup $round under load has every acknowledged write" has_acknowledged $round
done
check "the stopped program's backup is restored" restores_exactly stopped /tmp/dump.stopped
check "the backup of a new snapshot is restored" restores_exactly repaired /tmp/dump.stopped
check "the forced backup is restored" restores_exactly forced /tmp/dump.forced
rm -r ${backups:?}/* /tmp/old

check "a backup is taken after a salvage" salvaged_tail
check "it lacks the discarded writes" restores_exactly salvaged /tmp/dump.salvaged
check "an offline backup has the whole tail" offline
check "a damaged tail needs --force" damaged_tail
rm -r ${backups:?}/* /tmp/gone

check "the log continues a backup after all directories are lost" continued_backup
check "an earlier backup and the log give the state of a slot" earlier_slot
check "a backup can end before a value that stops the program" fatal_value
check "it has the earlier values" restores_exactly rescued /tmp/dump.late
check "the state of that slot is restored" restores_exactly early /tmp/dump.early
check "a backup of another log is not extended" foreign_backup
rm -r ${backups:?}/*

check "a storage that no log describes is backed up" existing_storage
check "a program with sync() saves a snapshot for a backup" stored_state
check "the backup of that storage is restored" restores_exactly existing /tmp/dump.existing
server=kv-stored check "a program with sync() imports its backup" \
	restores_exactly stored /tmp/dump.stored
