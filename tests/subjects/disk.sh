# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The journal on devices and files, on the real module.

# The first two files use spare RAM disks directly, so they come before those that map them all.
part ci storage 80 - "Disks that fail, lose writes or are mixed up. Each release's journal opens." \
	in_guest stock full 1500 "disks flakey blocks idle stored" --virtual-time \
	--file tests/system/upgrade/samples:/samples --file tests/lab/releases:/
part ci datasync 68 - "A commit to a file takes one durable write, and errors stop the commits." \
	datasync_on stock
part ci volatile 20 - "Storage that would lose a journal is refused, and other storage survives a power cut." \
	volatile_storage full
part release guards 90 - "The guards of the quorum and of a node's files. Corrupt records." \
	in_guest stock full 1500 "rot safeguards" --virtual-time
part release clones 30 - "A clone of a disk or a host is refused." in_guest stock full 600 clone --virtual-time
part release storage-long 150 - "Flipped bits, and every flush point of a run." \
	selftests stock "$(sized lab long)" "$(sized 1200 14400)" "logwrites flips"
part release files 30 - "Nodes on files, and the sandbox: locking, kills, full and frozen file systems." \
	in_guest stock lab 900 "files sandbox" --virtual-time --file /sbin/mkfs.ext4:/bin/ \
	--file /sbin/losetup:/bin/losetup-full
part release volatile-long 50 - "The same as volatile, with more kinds of storage." volatile_storage lab
# selftests/storage/replay.sh explains clearcpuid.
part release startup 60 - "Recovery time, compared with the disk's read speed." \
	in_guest stock "$(sized lab long)" "$(sized 1200 14400)" replay --virtual-time \
	--append clearcpuid=erms --file /bin/dd:/bin/dd-full
part release large-journals 240 - "Trims and formatting stay cheap on a large journal." \
	in_guest stock lab 1200 "formatting trims" --virtual-time --append clearcpuid=erms --memory 2048
part release reused 30 +disks "A disk that another program took over is not written. udev knows journals." \
	in_guest stock lab 900 reused --virtual-time --file={/sbin/{sfdisk,wipefs},/bin/{lsblk,udevadm}}:/bin/ \
	--file={/lib/udev/rules.d/60-{block,persistent-storage}.rules,userspace/contrib/udev/61-paxos.rules.in}:/rules/
part release volumes 45 - "SCSI disks, multipath, dm-crypt, dm-integrity and RAID, also while they fail." \
	server_volumes

server_volumes() {
	local mdadm drivers="scsi_debug raid1 raid10 raid456 dm-crypt xts ecb dm-integrity dm-round-robin"
	mdadm=$(tests/lab/unpacked mdadm) &&
		PAXOS_LAB_DRIVERS=$drivers in_guest stock full 900 volumes --virtual-time \
			--file "$mdadm:/bin/"
}

volatile_storage() { # scale
	in_guest stock "$1" 900 volatile --virtual-time --file={/sbin/mkfs.ext4,/usr/sbin/e4defrag}:/bin/
}

datasync_on() { # kernel
	local files
	files=$({ tests/lab/xfs-files "$1" && tests/lab/btrfs-files "$1"; } | sed 's/^/--file=/')
	# shellcheck disable=SC2086 # several words
	in_guest "$1" full 900 "datasync filesystems" --virtual-time --file /sbin/mkfs.ext4:/bin/ \
		--file=/usr/sbin/{xfs_io,xfs_quota,e4defrag}:/bin/ --file /usr/bin/chattr:/bin/chattr-full $files
}
