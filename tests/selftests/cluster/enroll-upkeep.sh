# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# create and join together with key rotate, resize, backup and recover.
. ./enroll-lib.sh
scratch-ext4 /tmp
modprobe loop

run_on() { on "$1" "$2" "$(conf "$1")" "${@:3}"; } # host command argument...
rotate() { on "$1" key rotate "$(conf "$1")" /tmp/new.key "${@:2}"; } # host option...
new_key() { rm -f /tmp/new.key && paxosctl genkey --output /tmp/new.key; }

has_new_key() { cmp "$(key_of "$1")" /tmp/new.key && [ ! -e "$(key_of "$1").rotating" ]; } # host

rotated() { # host...
	local i
	for i; do comes_true 30 has_new_key "$i" || return; done
	cp -p /tmp/new.key /tmp/enroll.key
}

rotate_all() { # host...
	local i
	new_key || return
	for i; do rotate "$i" -t 0.1 || return; done
	rotated "$@"
}

five_voters() {
	new_group && values 1 5 && rebuild 4 && join 4 10.1.0.1 && rebuild 5 && join 5 10.1.0.1 &&
		rotate_all 5 1 4 2 3
}

# After the rotation, the key no longer yields the cluster UUID, so no node recognizes a rival.
listed_hosts_wiped() {
	rebuild 1 && rebuild 2 && wipe 3 && refuses 4 "has no quorum" create 2 && wipe 1 &&
		refuses 2 "may exist" create 1 && [ ! -e "$(conf 1)" ] && [ ! -e "$(conf 2)" ]
}

second_survivor() {
	run_on 4 recover --force && refuses 2 "or was recovered there" run_on 5 recover --force &&
		refuses 2 "erasing it loses" join 5 10.1.0.4 && join 5 10.1.0.4 --force &&
		join 2 10.1.0.5 && is "4 6 7" voter_ids 4 && settled 3 2 4 5 && holds_values 2
}

lost_journal() {
	px 2 backup kv /tmp/backup.img && stop_node 2 && blank 2 &&
		refuses 2 "still has a majority at" run_on 2 recover /tmp/backup.img --force &&
		join 2 && settled 3 2 4 5
}

# Host 4 is held up between its checks and its salvage.
simultaneous_recoveries() {
	local pid
	rebuild 1 && join 1 10.1.0.4 && stop_node 1 && stop_node 2 || return
	PAXOSCTL_STOP_AT=salvage run_on 4 recover --force >/tmp/output 2>&1 &
	comes_true 30 grep -q ^salvage: /tmp/output && run_on 5 recover --force || return
	for pid in $(pidof paxosctl); do kill -CONT "$pid"; done
	wait $!
	is 2 echo $? && grep -F "two working groups" /tmp/output
}

begin "survivors that create does not list"
ok "five hosts rotate their key" five_voters
ok "the wiped listed hosts begin no second log" listed_hosts_wiped
ok "only one of the survivors recovers the group, and the others join it" second_survivor
ok "a host without a journal does not restore a backup beside a running group" lost_journal
ok "survivors that recover at the same time are told" simultaneous_recoveries

# The file is host 2's, and so is the backup, whose log has that host's address.
restore_elsewhere() {
	local i
	rm -f /tmp/backup.img
	new_group && values 1 5 && px 1 member move kv 2 "$(address 2)" &&
		px 2 backup kv /tmp/backup.img &&
		sed "s,/host2/,/host4/,; s,$(disk_of 2),$(disk_of 4)," "$(conf 2)" >/tmp/saved.conf || return
	for i in 1 2 3 4; do rebuild $i || return; done
	cp /tmp/saved.conf "$(conf 4)" &&
		refuses 2 "not an address of this host" run_on 4 recover /tmp/backup.img --force &&
		sed -i s/10.1.0.2:/10.1.0.4:/ "$(conf 4)" &&
		killed_at record run_on 4 recover /tmp/backup.img --force &&
		run_on 4 recover /tmp/backup.img --force &&
		unchanged run_on 4 recover /tmp/backup.img --force &&
		join 2 10.1.0.4 && join 1 10.1.0.2 && settled 3 1 2 4 && holds_values 1 &&
		lacks "not answered" eval "on 1 config diff $(conf 1) 2>&1"
}

# Host 3 is described only by listen, and the backup has the id of one of its peers.
restore_without_section() {
	wipe 1 && wipe 2 && wipe 4 && rebuild 3 &&
		printf '[group]\ndevice = %s\nkey_file = %s\nlisten = %s\n[peer 2]\naddress = %s\n' \
			"$(disk_of 3)" "$(key_of 3)" "$(address 3)" "$(address 2)" >"$(conf 3)" &&
		run_on 3 recover /tmp/backup.img --force && holds_values 3
}

learner_survives() {
	rebuild 4 && join 4 10.1.0.3 --learner && rebuild 5 && join 5 10.1.0.3 --learner &&
		wipe 3 && wipe 5 && run_on 4 recover --force && holds_values 4 && settled 1 4
}

begin "a backup on other hosts"
ok "it is restored at a new address, and the old hosts join" restore_elsewhere
ok "it is restored on a host that has no peer section" restore_without_section
ok "a learner recovers the group" learner_survives

wrong_address() {
	new_group && values 1 5 && rebuild 4 &&
		refuses 2 "node 2 is running at" join 4 10.1.0.1 --address 10.1.0.2 -t 10 &&
		is "1 2 3" voter_ids 1
}

overwritten_key() {
	new_key && cp /tmp/new.key "$(key_of 1)" && refuses 2 "was overwritten" rotate 1 -t 0.1 &&
		cp /tmp/enroll.key "$(key_of 1)"
}

# The dead member holds up the rotation.  Only host 1 keeps a part of the log.
join_during_rotation() {
	echo "not a group" >/tmp/host1/notes.conf
	sed -i '1a retain = 100000' "$(conf 1)" && run_on 1 up --reload && wipe 3 && new_key &&
		rotate 1 -t 0.1 && rotate 2 -t 0.1 && rebuild 4 &&
		refuses 0 "key rotate kv FILE here too" join 4 10.1.0.1 --replace 3 &&
		lacks retain cat "$(conf 4)" && rotate 4 && rotated 1 2 4 && settled 3 1 2 4
}

# The files are as a Windows editor saves them.
disk_lost_during_rotation() {
	sed -i $'1s/^/\xef\xbb\xbf/; s/$/\r/' "$(conf 1)" && new_key && rotate 4 -t 0.1 && stop_node 4 &&
		blank 4 && comes_true 10 sh -c '! pidof paxosctl' && join 4 && rotate 1 -t 0.1 &&
		rotate 2 -t 0.1 && rotated 1 2 4 && settled 3 1 2 4
}

# Host 2 accepts the new key, and stops.  The others drop the old one once a host joins without it.
member_misses_rotation() {
	new_key && killed_at load rotate 2 && px 2 key add kv /tmp/new.key && rotate 1 -t 0.1 &&
		rotate 4 && comes_true 10 grep "^key_file.*rotating" "$(conf 1)" && stop_node 2 &&
		cp -p /tmp/new.key /tmp/enroll.key && rebuild 5 && join 5 10.1.0.1 && rotated 1 4 &&
		run_on 2 up && rotated 2 && settled 4 1 2 4 5
}

# The file of host 2 then lists only nodes that have left, one of them at a member's address.
only_departed_members() {
	local i
	wipe 1 && rebuild 3 &&
		refuses 0 "journal has 16 MiB" join 3 10.1.0.4 --replace 1 --size 16M &&
		run_on 5 resize /tmp/host5/kv.img &&
		px 2 member remove kv "$(field 4 node)" && wipe 4 &&
		px 2 trim kv "$(field 2 durable)" --all || return
	for i in 2 3 5; do stop_node $i || return; done
	for i in 2 3 5; do run_on $i up || return; done
	settled 3 2 3 5 && unchanged join 2 && unchanged on 5 join "$(conf 5)"
}

begin "key rotations and joins"
ok "another member's address is refused as the host's own" wrong_address
ok "a key file that was overwritten is reported" overwritten_key
ok "a host joins during a rotation, and adopts no shorter retention" join_during_rotation
ok "a host that replaces its disk resumes its rotation" disk_lost_during_rotation
ok "a member that has missed the end of a rotation follows" member_misses_rotation
ok "hosts restart from files that list only former members" only_departed_members

is_unfinished() { # host procedure text
	comes_true 10 refuses 4 "$3" on "$1" status kv --strict &&
		comes_true 10 on "$1" status kv --check &&
		on "$1" stats --prometheus | grep "^paxos_unfinished.*\"$2\"} 1"
}

is_finished() { # host
	comes_true 10 on "$1" status kv --strict &&
		lacks '^paxos_unfinished.* 1$' on "$1" stats --prometheus
}

follow() { # host pattern: runs the command of the matching advice
	local words
	read -ra words < <(on "$1" status kv | sed -n "s/^do: $2.*: paxosctl //p") &&
		on "$1" "${words[@]}"
}

interrupted_join() {
	wipe 5 && new_group && rebuild 4 && killed_at catch-up join 4 10.1.0.1 &&
		is_unfinished 1 join "node 4 has not finished joining" &&
		is_unfinished 4 join "node 4 has not finished joining" &&
		follow 4 "this node has not finished" && settled 4 1 4 && is_finished 1
}

abandoned_join() {
	rebuild 5 && killed_at catch-up join 5 10.1.0.1 && wipe 5 &&
		is_unfinished 1 join "node 5 has not finished joining"
}

stuck_rotation() {
	local i
	new_key && rotate 1 -t 0.1 && is_unfinished 2 key-rotation "node 1 has not finished a key" &&
		refuses 0 "waits for node 2" on 1 status kv || return
	for i in 2 3 4; do
		on $i -t 0.1 key rotate "$(conf $i)" /dev/stdin <"$(key_of 1).rotating" || return
	done
	is_unfinished 2 key-rotation "node 2 has not finished a key" && on 1 wait kv safe-to-stop &&
		comes_true 10 follow 1 "the key rotation waits for learner 5" && rotated 1 2 3 4 &&
		is_finished 1
}

deliberate_learner() {
	rebuild 5 && join 5 10.1.0.1 --learner && is_finished 1 && is_finished 5 && wipe 4
}

begin "unfinished procedures"
ok "an interrupted join is reported, and the advice finishes it" interrupted_join
ok "so is a join whose host is gone" abandoned_join
ok "a rotation that waits for that host is reported, and the advice finishes it" stuck_rotation
ok "a deliberate learner is not reported" deliberate_learner

copy_disk() { dd if="$1" of="$2" bs=1M conv=fsync; } # from to

# Host 4 gets a copy of host 1's disk, and first also of its file.
cloned_host() {
	wipe 5 && new_group && values 1 5 && stop_node 1 && rebuild 4 &&
		copy_disk "$(disk_of 1)" "$(disk_of 4)" && run_on 1 up && settled 3 1 2 || return
	sed "s,/host1/,/host4/,; s,$(disk_of 1),$(disk_of 4)," "$(conf 1)" >"$(conf 4)"
	refuses 2 "node 1 is running at" join 4 --force && rm "$(conf 4)" &&
		refuses 2 "running on another host" join 4 10.1.0.2 && join 4 10.1.0.2 --force &&
		is "1 2 3 4" voter_ids 2 && px 1 member remove kv 4 && wipe 4
}

restored_disk() {
	local i
	stop_node 2 && copy_disk "$(disk_of 2)" /tmp/old.img || return
	for i in 1 2; do run_on 2 up && values 2 1 && settled 3 1 2 3 && stop_node 2 || return; done
	copy_disk /tmp/old.img "$(disk_of 2)" && rm /tmp/old.img &&
		refuses 0 "has lost durable state" join 2 --force && settled 3 1 2 3
}

# At first, the quorum needs the damaged node.
corrupt_superblocks() {
	stop_node 1 && comes_true 20 says unreachable health 2 1 && stop_node 3 &&
		dd if=/dev/zero of="$(disk_of 3)" bs=8k count=1 oflag=direct &&
		refuses 4 "has no quorum" join 3 --force && run_on 1 up && is_well 1 && is_well 2 &&
		refuses 2 "superblocks are corrupt; erasing" join 3 && join 3 --force && settled 3 1 2 3
}

newer_backup() {
	local i
	new_group && px 1 propose kv early && px 1 backup kv /tmp/host1/early.img && values 1 5 &&
		px 1 backup kv /tmp/host1/late.img || return
	for i in 1 2 3; do stop_node $i || return; done
	blank 1 && run_on 1 recover /tmp/host1/early.img --force &&
		refuses 2 "paxosctl recover $(conf 1) /tmp/host1/late.img" \
			run_on 1 recover /tmp/host1/late.img --force &&
		unchanged run_on 1 recover --force && stop_node 1 &&
		sed -i "s,^device.*,device = /tmp/host1/kv.img," "$(conf 1)" &&
		run_on 1 recover /tmp/host1/late.img --force && holds_values 1
}

# The second attempt finds a node of the old cluster.
create_after_merge() {
	local i
	new_group && values 1 5 || return
	for i in 1 2 3; do stop_node $i || return; done
	run_on 1 recover "$(disk_of 2)" --to /tmp/host1/kv.img --force && stop_node 1 &&
		refuses 2 "omit --device" create 1 && run_on 2 up && is_state 2 no-quorum "" &&
		refuses 2 "omit --device" create 1 && grep -Fx "device = /tmp/host1/kv.img" "$(conf 1)"
}

# Hosts 2 and 3 still have the old disks and the old key, and node 2 runs.
join_with_old_key() {
	run_on 1 up && is_well 1 && rotate_all 1 &&
		refuses 4 "on the named hosts" join 3 10.1.0.1 --force && refuses 5 "no group" px 3 status kv
}

recover_with_old_key() {
	stop_node 2 && cp -p /tmp/new.key "$(key_of 2)" && run_on 2 up &&
		refuses 2 "node 2 is running with another key" run_on 3 recover --force
}

tie_breaker_recovers() {
	stop_node 2 && sed -i '1a leader = never\nretain = 10' "$(conf 3)" &&
		refuses 0 "retain = 10" run_on 3 recover --force && lacks retain cat "$(conf 3)"
}

# An older copy replaces the file, as when a backup is restored.
deleted_journal() {
	local file=/tmp/host1/kv.img
	cp $file /tmp/older.img && px 1 propose kv precious && mv /tmp/older.img $file &&
		comes_true 5 is journal-deleted field 1 reason_code && refuses 2 "only copy" px 1 down kv &&
		rm $file && refuses 2 "only copy" px 1 down kv --idempotent &&
		px 1 status kv | grep -o '(umask.*)' | bash && px 1 down kv && run_on 1 up && is_well 1 &&
		px 1 learn kv --raw | grep precious && rm $file &&
		comes_true 5 is journal-deleted field 1 reason_code && px 1 down kv --force
}

stopped_group() {
	mkdir -p /etc/paxos && touch /etc/paxos/{kv,"not a group"}.conf && px 3 status --check &&
		touch /etc/paxos/other.conf && refuses 5 "start paxos@other" px 3 status --check &&
		px 3 status kv --check
}

begin "disks that must not be used"
ok "a clone of a member joins only as a new node" cloned_host
ok "one command replaces a restored disk" restored_disk
ok "a disk with corrupt superblocks is replaced, but only with a quorum" corrupt_superblocks
ok "a newer backup is not taken for a repetition of the recovery" newer_backup
ok "create does not return to the disk from before a merge" create_after_merge
ok "join does not return to the old log if the recovered group has another key" join_with_old_key
ok "recover refuses while a member runs with another key" recover_with_old_key
ok "a tie-breaker that recovers the group stops discarding the log" tie_breaker_recovers
ok "down keeps a deleted journal until it is written back" deleted_journal
ok "a check of all groups fails if one of them is stopped" stopped_group
rm -f /etc/paxos/{kv,other,"not a group"}.conf
begin "end of enroll-upkeep"
ok "the kernel has no complaint" no_warning
