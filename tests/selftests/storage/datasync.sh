# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2154 # lib.sh sets key_file
# A journal in a file on ext4 and on XFS: the writes of a commit, and failures of the file system.
# The guest needs mkfs.ext4, and the files that lab/xfs-files lists.

export DM_DISABLE_UDEV=1
file=/mnt/kv.img
# Unlike a RAM disk, a loop device has a write cache.
disk=/dev/loop7 counters=/sys/block/loop7/stat
intact="linear $disk 0"
sectors=655360

start_on_file() {
	paxosctl group add kv --device $file --listen 127.0.0.1:7400 --key-file "$key_file" &&
		paxosctl wait kv ready
}

state_is() { refuses 0 "\"reason_code\":\"$1\"" paxosctl -j status kv; }

set_table() {
	dmsetup load under --table "0 $sectors $1" && dmsetup suspend --nolockfs under &&
		dmsetup resume under
}

begin_on() { # type, mkfs's options...
	"mkfs.$1" -q "${@:2}" /dev/mapper/under && mount -t "$1" /dev/mapper/under /mnt &&
		paxosctl format $file --cluster new --node 1 --voters 1 --size 16M && start_on_file
}

blocks_written() { awk '{ print $7 / 8 }' $counters; }

# The pauses let the file's timestamps change.  The file system may commit its own journal meanwhile.
commit_values() { # how many of 50 must write just one block
	local before after i single=0
	for i in {1..50}; do
		read -ra before <$counters && paxosctl propose kv "value $i" >/dev/null &&
			read -ra after <$counters && sleep 0.02 || return
		((after[15] > before[15])) || { echo "commit $i had no flush"; return 1; }
		single=$((single + (after[6] - before[6] == 8)))
	done
	echo "$single commits wrote one block"
	((single >= $1))
}

waits_for_the_thaw() {
	local before after status
	fsfreeze --freeze /mnt && before=$(blocks_written) || return
	refuses 3 "" paxosctl -t 5 propose kv frozen && state_is disk-hung
	status=$?
	after=$(blocks_written)
	fsfreeze --unfreeze /mnt && [ $status = 0 ] && is "$before" echo "$after" &&
		paxosctl -t 30 propose kv thawed
}

stops_at_an_error() {
	sleep 1 && sync && set_table "flakey $disk 0 0 1000 1 error_writes" &&
		! paxosctl propose kv failed && set_table "$intact" && state_is disk-failed &&
		! paxosctl propose kv later
}

# Reads would come from the page cache.  The first pause lets the file system become idle too.
notices_an_error_when_idle() {
	sleep 1 && sync && set_table "flakey $disk 0 0 1000 1 error_writes" && sleep 32 &&
		state_is disk-failed
}

recovers_by_itself() {
	set_table "$intact" && sleep 6 && paxosctl status kv --check && paxosctl propose kv again
}

stops_while_frozen() {
	local status
	sleep 1 && fsfreeze --freeze /mnt && sleep 34 && paxosctl status kv --check &&
		sleep 30 && state_is disk-hung && paxosctl -t 5 down kv
	status=$?
	fsfreeze --unfreeze /mnt && [ $status = 0 ] && start_on_file
}

restarts_intact() {
	paxosctl down kv && umount /mnt && mount /dev/mapper/under /mnt && start_on_file &&
		is 51 eval 'paxosctl learn kv --raw | grep -c "^value\|thawed"'
}

stops_when_deleted() {
	rm $file && ! paxosctl propose kv deleted && state_is journal-deleted &&
		paxosctl down kv --force && comes_true 5 umount /mnt
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
insmod /xfs.ko && loop_nodes && modprobe dm-flakey &&
	truncate -s $((sectors * 512)) /tmp/disk && losetup $disk /tmp/disk &&
	dmsetup create under --table "0 $sectors $intact" && mkdir -p /mnt
for mkfs in "ext4 -F -b 4096 -N 64" "xfs -f"; do
	type=${mkfs%% *}
	# shellcheck disable=SC2086 # several words
	ok "$type: a node starts" begin_on $mkfs
	ok "$type: a commit writes one block" commit_values 45
	ok "$type: a frozen file system is not written, and commits wait" waits_for_the_thaw
	ok "$type: a write error fails the commit and stops the node" stops_at_an_error
	ok "$type: the file system can be unmounted, and the values remain" restarts_intact
	ok "$type: a commit to the existing file writes one block" commit_values 45
	ok "$type: a deleted file stops the node" stops_when_deleted
done
ok "ext4 without a journal: a node starts" begin_on ext4 -F -b 4096 -N 64 -O ^has_journal
ok "ext4 without a journal: every commit flushes the disk" commit_values 0
ok "an idle node reports a frozen file system, and can stop" stops_while_frozen
ok "an idle node notices that the disk under its file fails" notices_an_error_when_idle
ok "it recovers with that disk" recovers_by_itself
ok "ext4 without a journal: a deleted file stops the node" stops_when_deleted
ok "no kernel warning" no_warning
ok "the disk is released" eval "dmsetup remove under && losetup -d $disk && rm /tmp/disk"
