# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2154 # lib.sh sets key_file
# A journal in a file: what reaches the disk for each commit, partial writes, and Btrfs's mirrors.
# The guest needs mkfs.ext4, e4defrag, chattr, xfs_io, xfs_quota, the module vfat, and the files that
# lab/xfs-files and lab/btrfs-files list.

export DM_DISABLE_UDEV=1
file=/mnt/kv.img
traces=/sys/kernel/tracing
with_fua=/dev/nullb0
without_fua=/dev/loop7

add_node() { paxosctl group add kv --device $file --listen 127.0.0.1:7400 --key-file "$key_file"; }
run_node() { add_node && paxosctl wait kv ready; }

new_node() { paxosctl format $file --cluster new --node 1 --voters 1 --size 16M && run_node; }

end_node() {
	paxosctl down kv --force
	while grep -q ' /mnt ' /proc/mounts; do comes_true 5 umount /mnt || return; done
} >/dev/null 2>&1

# Print the requests that the disk gets during a command, as in "W F F" or "WF".
requests_of() { # disk, command...
	local major minor
	IFS=: read -r major minor <"/sys/block/${1#/dev/}/dev"
	echo "dev == $((major << 20 | minor))" >$traces/events/block/block_rq_issue/filter
	: >$traces/trace
	"${@:2}" >/dev/null && sleep 0.01 || return
	awk '/block_rq_issue/ { sub(/.*issue: [0-9,]+ /, "")
		printf "%s ", $1 ~ /^WF/ ? "WF" : substr($1, 1, 1) } END { print "" }' $traces/trace
}

requests() { # disk
	local i
	for i in {1..20}; do requests_of "$1" paxosctl propose kv "value $i" || return; done
}

# Each commit must end durably.  Most must cost just the usual requests; the others meet the file
# system's own writes.
commits_with() { # usual requests, disk, mount options or "overlay", type, mkfs's options...
	"mkfs.$4" -q "${@:5}" "$2" && mount -t "$4" -o "${3/overlay/rw}" "$2" /mnt || return
	[ "$3" != overlay ] || { mkdir /mnt/{lower,upper,work} &&
		mount -t overlay -o lowerdir=/mnt/lower,upperdir=/mnt/upper,workdir=/mnt/work none /mnt; }
	new_node && sync && requests "$2" >/tmp/requests || return
	sort /tmp/requests | uniq -c
	lacks '^$|W $' cat /tmp/requests && (($(grep -cxE "$1 " /tmp/requests) >= 15))
}

# Busybox has this program under another name.
mkfs.vfat() { mkdosfs "${!#}"; }

# On FAT, the fsyncs of paxosctl and of the module flush the disk.  The last flush is the module's.
# Recent kernels write a sector of metadata during the first fsync, and flush twice.
flushes_before_recovery() {
	paxosctl down kv && sync && requests_of $without_fua run_node 2>/tmp/warnings >/tmp/requests &&
		cat /tmp/requests && tr -d 'R ' </tmp/requests | grep -qE '^F(WF)?FF'
}

# The fsync of ext4 then succeeds without writing.  The remount runs in the background.
stops_after_an_emergency_remount() {
	echo u >/proc/sysrq-trigger && comes_true 5 grep -q "^$without_fua .* ro[, ]" /proc/mounts &&
		refuses 3 "outcome unknown" paxosctl propose kv unwritten &&
		dmesg | grep 'kv.img: a write to the file failed: error 30 ' && end_node &&
		mount -t ext4 $without_fua /mnt && file=/mnt/upper/kv.img run_node &&
		is 20 eval 'paxosctl learn kv --raw | grep -c ^value'
}

# The page cache must not keep what a reader saw before a direct write.
old_slots_read_back() {
	local reader
	while :; do dd if=$file of=/dev/null bs=1M count=2 2>/dev/null; sleep 0.02; done &
	reader=$!
	dmesg -c | complaints && return 1
	lines_of "read back" 3000 | paxosctl propose kv --lines >/dev/null
	kill $reader
	is 3000 eval 'paxosctl learn kv --raw | grep -c "^read back"' && lacks 'corrupt|parity' dmesg
}

# start_with [FILE]: start a node on the journal, and pass FILE as its backing file.
start_with() {
	losetup /dev/loop6 $file && ./rawclient add /dev/loop6 exclusive "$@" && sleep 2 &&
		paxosctl status raw
	paxosctl down raw --force
	losetup -d /dev/loop6
}

another_file_is_not_written() {
	local before
	paxosctl format /mnt/other.img --cluster new --node 1 --voters 1 --size 16M &&
		before=$(md5sum </mnt/other.img) && refuses 0 "state ok" start_with /mnt/other.img &&
		is "$before" md5sum </mnt/other.img &&
		dmesg | grep 'another file; writing to the loop device'
}

a_copy_is_noticed() {
	cp $file /mnt/copy.img && refuses 0 "does not show what was written" start_with /mnt/copy.img &&
		run_node && paxosctl propose kv again
}

fill_up() {
	local size n=0
	for size in 64m 8m 1m 64k 4k; do
		while xfs_io -fc "falloc 0 $size" "/mnt/filler$((n++))"; do :; done
	done >/dev/null 2>&1
}

# After a copy that shares its blocks, each write of the journal needs free space.
survives_a_full_disk() {
	local i padding
	printf -v padding %020000d 0
	mkfs.xfs -qfK $with_fua && mount -t xfs $with_fua /mnt && new_node &&
		xfs_io -fc "reflink $file" /mnt/copy && paxosctl propose kv before &&
		echo before >/tmp/acknowledged && fill_up || return
	for i in {1..12}; do
		paxosctl -t 3 propose kv "value $i $padding" || break
		echo "value $i $padding" >>/tmp/acknowledged
	done
	refuses 0 '"reason_code":"disk-failed"' paxosctl -j status kv &&
		rm /mnt/filler* && sync && paxosctl down kv && run_node &&
		paxosctl learn kv --raw | head -n "$(wc -l </tmp/acknowledged)" | cmp - /tmp/acknowledged
}

# The file has no blocks of its own after the copy, and its owner may not allocate any.
reports_an_exceeded_quota() {
	mkfs.xfs -qfK $with_fua && mount -t xfs -o uquota $with_fua /mnt && new_node &&
		chown 1000 $file && xfs_io -fc "reflink $file" /mnt/copy &&
		xfs_quota -x -c 'limit -u bhard=1m 1000' /mnt &&
		refuses 3 "outcome unknown" paxosctl propose kv refused &&
		dmesg | grep 'kv.img: a write to the file failed: error 122 ' &&
		refuses 0 "No space left on device" paxosctl status kv
}

# The next batch covers a hole that the full file system cannot fill.
refuses_a_partial_write() {
	local used
	mount -t tmpfs -o size=20m none /mnt && new_node && sleep 2 &&
		used=$(json_value used "$(paxosctl -j status kv)") &&
		xfs_io -c "fpunch $((8192 + used + 16384)) 4096" $file && fill_up &&
		refuses 3 "outcome unknown" paxosctl propose kv "$(printf %030000d 0)" &&
		dmesg | grep 'bytes were written'
}

mirror_table() { dmsetup load "$1" --table "0 262144 $2" && dmsetup resume --nolockfs "$1"; }
mount_mirror() { mount -t btrfs -o device=/dev/mapper/m1,device=/dev/mapper/m2 /dev/mapper/m1 /mnt; }

new_mirror() { mkfs.btrfs -qfK -d raid1 -m raid1 /dev/mapper/m[12] >/dev/null && mount_mirror; }

# Btrfs chooses a disk by the reader's pid, so several readers are more likely to use both.
has_content() { # checksum
	local i
	for i in 1 2 3 4; do
		echo 1 >/proc/sys/vm/drop_caches && md5sum $file >/tmp/sum &&
			[ "$(</tmp/sum)" = "$1" ] || return
	done
}

# The disk held a journal before, and the long lines reach that space, so stale blocks have valid
# stamps.  The directory asks for files without checksums.  After the scrub, the disk must have the
# content without its partner.
survives_a_stale_disk() { # the disk's number
	local sum partner=$((3 - $1))
	paxosctl format "/dev/mapper/m$1" --force --cluster new --node 1 --voters 1 || return
	new_mirror && chattr-full +C /mnt || return
	new_node && paxosctl propose kv before && sync && mirror_table "m$1" error &&
		{ long_lines 20 && lines_of acknowledged 20; } | paxosctl propose kv --lines >/dev/null &&
		paxosctl down kv --force && sum=$(md5sum $file) && end_node &&
		mirror_table "m$1" "linear /dev/nullb$1 0" && mount_mirror && has_content "$sum" &&
		btrfs scrub start -B /mnt && sync && mirror_table m$partner error || return
	has_content "$sum" || sum=
	mirror_table m$partner "linear /dev/nullb$partner 0" && [ -n "$sum" ] &&
		lacks "no checksums|crc32c" eval 'run_node 2>&1' &&
		is 20 eval 'paxosctl learn kv --raw | grep -c ^acknowledged'
}

# Without its peer, the node never adopts a log format.
warns_of_an_older_format() {
	new_mirror && paxosctl format $file --cluster new --node 1 --voters 1,2 --size 16M &&
		lacks crc32c eval 'add_node 2>&1' && sleep 1 && paxosctl down kv --force &&
		refuses 0 'cannot detect a stale block' add_node
}

# Prints the size that the journal would have if it left $1 MiB of its file system free.
size_leaving() { sync && echo $((((16 - $1) << 20) + $(stat -f -c '%a * %S' /mnt))); }

growth_leaves_free_space() {
	local conf=/tmp/growth/kv.conf
	mkdir /tmp/growth && mkfs.btrfs -qfK -b 128M $with_fua >/dev/null &&
		mount -t btrfs $with_fua /mnt &&
		paxosctl create $conf 127.0.0.1 --device $file --size 16M && paxosctl propose kv before &&
		refuses 2 'leave the 16 MiB' paxosctl resize $conf --force --size "$(size_leaving 0)" &&
		paxosctl propose kv between && paxosctl resize $conf --force --size "$(size_leaving 17)" &&
		paxosctl propose kv after && is "before between after" eval 'paxosctl learn kv --raw | xargs'
}

btrfs_in_memory() {
	truncate -s 32M /tmp/btrfs.img && mkfs.btrfs -qfKM /tmp/btrfs.img >/dev/null &&
		mount -t btrfs -o loop /tmp/btrfs.img /mnt && rm /tmp/btrfs.img &&
		refuses 2 'in a temporary file' paxosctl create /tmp/kv.conf 127.0.0.1 --device $file
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
[ -e /sys/module/xfs ] || insmod /xfs.ko
for module in /btrfs/*.ko; do insmod "$module" 2>/dev/null; done
modprobe -a loop overlay dm-mod null_blk && rmmod null_blk &&
	modprobe null_blk nr_devices=0 && mount -t configfs none /sys/kernel/config
for i in 0 1 2 3; do
	mkdir /sys/kernel/config/nullb/nullb$i && (
		cd /sys/kernel/config/nullb/nullb$i && echo 320 >size && echo 4096 >blocksize &&
			echo 1 >memory_backed && echo $((i ? 0 : 16)) >cache_size && echo 1 >power)
done
loop_nodes && losetup $without_fua /dev/nullb3 && mkdir -p /mnt && ln -sf /proc/mounts /etc/mtab
[ -e $traces/trace ] || mount -t tracefs none $traces
echo 1 >$traces/events/block/block_rq_issue/enable

ext4=(ext4 -F -b 4096 -N 64 -E "nodiscard,lazy_itable_init=0" -J size=4)
no_journal=(ext4 -F -b 4096 -N 64 -E "nodiscard,lazy_itable_init=0" -O ^has_journal)
ok "with FUA, a commit to ext4 is one write" commits_with WF $with_fua rw "${ext4[@]}"
ok "old slots read back beside a reader of the file" old_slots_read_back
ok "e4defrag leaves the file alone" refuses 0 "File has been locked" eval "e4defrag -v $file; true"
paxosctl down kv >/dev/null
ok "a wrong backing file is not written" another_file_is_not_written
ok "a backing file must be a regular file" refuses 0 "an open regular file" start_with /dev/null
ok "a character device is refused" \
	refuses 0 "not a block device" ./rawclient add /dev/null exclusive
ok "a loop device needs no backing file" refuses 0 "state ok" start_with
ok "a copy as the backing file fails the start, and the journal is unharmed" a_copy_is_noticed
end_node
ok "with FUA, a commit to XFS is one write" commits_with WF $with_fua rw xfs -fK
ok "old slots read back from XFS too" old_slots_read_back
end_node
ok "with FUA, ext4 with data=journal writes through its cache, durably" \
	commits_with "(W |F |WF )+(F|WF)" $with_fua data=journal "${ext4[@]}"
end_node
ok "without FUA, a commit to ext4 is a write and two flushes" \
	commits_with "W F F" $without_fua rw "${ext4[@]}"
end_node
ok "without FUA, ext4 without a journal is flushed too" \
	commits_with "W F( W)?( F)?" $without_fua rw "${no_journal[@]}"
end_node
ok "so is an overlay on it" commits_with "(W )+F( F)?" $without_fua overlay "${no_journal[@]}"
ok "an emergency remount under the overlay stops the node, and loses nothing" \
	stops_after_an_emergency_remount
end_node
# The fsync of FAT flushes, unlike that of JFS, but the module knows neither.
ok "an unknown file system gets the module's flush after its own" \
	commits_with "(W )+F F" $without_fua umask=177 vfat
ok "it is also flushed before recovery writes to it" flushes_before_recovery
ok "paxosctl warns about it" grep "(vfat) that is not known to keep" /tmp/warnings
end_node
ok "a commit to Btrfs ends in that file system's own flush" \
	commits_with "(W )+F (W )+F" $without_fua rw btrfs -fK
end_node
ok "without FUA, a commit to XFS is a write and a flush, or two before Linux 6.1" \
	commits_with "W F( F)?" $without_fua rw xfs -fK
end_node
echo 0 >$traces/events/block/block_rq_issue/enable

ok "a full XFS under a copied journal loses nothing" survives_a_full_disk
end_node
ok "an exceeded quota is reported as such" reports_an_exceeded_quota
end_node
ok "a partial write is not acknowledged" refuses_a_partial_write
end_node

for i in 1 2; do dmsetup create m$i --table "0 262144 linear /dev/nullb$i 0"; done
for i in 1 2; do
	ok "a Btrfs mirror whose disk $i was absent loses nothing" survives_a_stale_disk $i
	end_node
done
ok "an older log format on a mirror causes a warning" warns_of_an_older_format
end_node
ok "an existing file without checksums causes a warning" eval \
	"new_mirror && touch $file && chattr-full +C $file && truncate -s 4096 $file &&
	refuses 0 'has no checksums' new_node"
end_node
ok "a journal on Btrfs does not grow into the space that its writes need" growth_leaves_free_space
end_node
ok "create refuses Btrfs that is stored in memory" btrfs_in_memory
end_node
ok "no kernel warning" no_warning
dmsetup remove m1 m2 && losetup -d $without_fua
