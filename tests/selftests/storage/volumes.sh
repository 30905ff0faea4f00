# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A sole voter on the disks and volumes of servers: SCSI disks as scsi_debug imitates them, the
# device mapper and MD RAID.  The part disk/volumes provides mdadm and the drivers.

modprobe brd rd_nr=4 rd_size=49152
. ./devices.sh
. ./traffic.sh

export MDADM_NO_UDEV=1
patience_s=60
scsi_knobs=/sys/bus/pseudo/drivers/scsi_debug
disk_of() { echo "$volume"; }

fill() { # event...
	: >/tmp/sent
	format_disks 1 --size 16M && start_cluster 1 && stream_during 1 "$@"
}

# works DEVICE [EVENT...]: values that are written during the event survive a restart.
works() {
	local volume=$1 status=0
	shift
	kernel_listens
	fill "${@:-true}" && stop_node 1 && start_cluster 1 && holds_sent 1 &&
		lacks '[Gg]uard|[Pp]rotection|[Cc]orrupt' dmesg || status=1
	[ $status = 0 ] || dmesg | tail -n 8
	stop_node 1 2>/dev/null
	return $status
}

format() { paxosctl format "$@" --cluster new --node 1 --voters 1 --size 16M; } # device options...

scsi() { # parameters of scsi_debug...
	{ [ ! -e $scsi_knobs ] || comes_true 5 rmmod scsi_debug; } &&
		modprobe scsi_debug dev_size_mb=20 ndelay=200000 "$@" &&
		comes_true 5 test -e /dev/sda
}

queue_is() { is "$2" cat "/sys/block/sda/queue/$1"; } # attribute value

native_4k() { scsi sector_size=4096 && queue_is logical_block_size 4096 && works /dev/sda; }

protected() {
	scsi dix=1 dif=1 && is T10-DIF-TYPE1-CRC cat /sys/block/sda/integrity/format &&
		works /dev/sda
}

small_requests() { scsi && echo 4 >/sys/block/sda/queue/max_sectors_kb && works /dev/sda; }

large_blocks() { scsi physblk_exp=9 && queue_is physical_block_size 262144 && works /dev/sda; }

misaligned() { scsi physblk_exp=3 lowest_aligned=7 && refuses 2 "not aligned" format /dev/sda; }

zoned() { scsi zbc=managed zone_size_mb=4 && refuses 2 zoned format /dev/sda --force; }

on_scsi() { scsi && works /dev/sda "$@"; } # event...

disable_cache() {
	queue_is write_cache "write back" &&
		echo "write through" | tee /sys/class/scsi_disk/*/cache_type &&
		echo 1 >/sys/block/sda/device/rescan && queue_is write_cache "write through"
}

# The disk ignores all commands until one has timed out.
time_out() {
	echo 2 >/sys/block/sda/device/timeout && echo 4 >$scsi_knobs/opts &&
		echo 1 >$scsi_knobs/every_nth || return
	send &
	comes_true 10 grep -qvx 0x0 /sys/block/sda/device/iotmo_cnt && echo 0 >$scsi_knobs/opts
}

unplugged() {
	local volume=/dev/sda status=0
	scsi && fill true && echo 1 >/sys/block/sda/device/delete &&
		! px 1 -t 3 propose kv lost && is_state 1 suspended '' && stop_node 1 &&
		echo '- - -' >/sys/class/scsi_host/host0/scan && comes_true 5 test -e /dev/sda &&
		start_cluster 1 && holds_sent 1 || status=1
	stop_node 1 2>/dev/null
	return $status
}

on_dm() { # table, event...
	local status=0
	dmsetup create volume --table "$1" && works /dev/mapper/volume "${@:2}" || status=1
	dmsetup remove volume
	return $status
}

lose_path() {
	echo offline >/sys/block/sda/device/state || return
	send &
	comes_true 10 refuses 0 " 8:0 F " dmsetup status volume
}

multipath() {
	scsi add_host=2 vpd_use_hostno=0 && comes_true 5 test -e /dev/sdb &&
		on_dm "0 40960 multipath 1 queue_if_no_path 0 1 1 round-robin 0 2 1 8:0 1 8:16 1" \
			lose_path
}

encrypted() {
	on_dm "0 40960 crypt aes-xts-plain64 $(sha256sum <"$key_file" | cut -c 1-64) \
0 /dev/ram0 0 1 sector_size:4096"
}

# Reading a block that was never written fails.
unwiped_integrity() {
	on_dm "0 40960 integrity /dev/ram2 0 4 J 2 internal_hash:crc32c block_size:4096"
}

array() { mdadm --create /dev/md0 --run --quiet --size 18M --assume-clean "$@"; }

on_md() { # event, mdadm's arguments...
	local status=0
	array "${@:2}" && works /dev/md0 "$1" || status=1
	mdadm --stop --quiet /dev/md0
	mdadm --zero-superblock /dev/ram? 2>/dev/null
	return $status
}

lose_disk() { mdadm /dev/md0 --quiet --fail /dev/ram0 && is 1 cat /sys/block/md0/md/degraded; }

# With skip_copy, the parity is right only if a page does not change while it is written.
lose_disk_without_copies() { echo 1 >/sys/block/md0/md/skip_copy && send && lose_disk; }

mirror_member() {
	local volume=/dev/ram0
	array --level 1 --raid-devices 2 --metadata 1.0 /dev/ram[01] && format /dev/md0 --force &&
		mdadm --stop --quiet /dev/md0 && refuses 2 raid paxosctl inspect --udev $volume &&
		refuses 2 raid px 1 group add kv --device $volume --listen "$(address 1)" --insecure
}

modprobe -a sd_mod raid1 raid10 raid456 dm-crypt dm-integrity dm-multipath dm-round-robin
network_up 1
make_batch 150 25
ok "sectors of 4 KiB" native_4k
ok "T10 protection information, with DIX" protected
ok "requests of at most 4 KiB" small_requests
ok "physical blocks of 256 KiB" large_blocks
ok "a misaligned disk with emulated sectors is refused" misaligned
ok "a host-managed zoned disk is refused" zoned
ok "the write cache is disabled under load" on_scsi disable_cache
ok "commands time out, and are retried" on_scsi time_out
ok "a disk is unplugged, and returns" unplugged
ok "multipath loses a path" multipath
ok "a size and an offset that are not multiples of 4 KiB" on_dm "0 40963 linear /dev/ram0 1"
ok "dm-crypt with sectors of 4 KiB" encrypted
ok "dm-integrity that was never wiped" unwiped_integrity
ok "RAID 1 loses a disk" on_md lose_disk --level 1 --raid-devices 2 --bitmap internal /dev/ram[01]
ok "RAID 5 with chunks of 4 KiB and skip_copy loses a disk" \
	on_md lose_disk_without_copies --level 5 --raid-devices 3 --chunk 4 /dev/ram[012]
ok "RAID 10" on_md true --level 10 --raid-devices 4 --chunk 16 /dev/ram[0123]
ok "a member of a mirror with its metadata at the end is refused" mirror_member
