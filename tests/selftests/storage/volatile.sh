# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Storage that would lose a journal is refused when a command chooses it, but never at a start.
# On other storage, a sole voter keeps its acknowledged values through a power cut.
# The guest needs mkfs.ext4, e4defrag and the module zram.

export DM_DISABLE_UDEV=1
file=/mnt/kv.img loop=/dev/loop6 conf=/etc/paxos/solo.conf key=/etc/paxos/solo.key
in_memory="that keeps files in memory"

# The disk is a loop device, so its write cache is the page cache of the device below it.
disk=/dev/loop7 medium=/dev/nullb0 sectors=196608

set_medium() { # device-mapper target
	dmsetup load medium --table "0 $sectors $1" && dmsetup resume --nolockfs medium
}

stop_all() {
	paxosctl down solo --force
	paxosctl down other --force
	umount /stacked
	losetup -d $loop
	while grep -q ' /mnt ' /proc/mounts; do comes_true 5 umount /mnt || return; done
} >/dev/null 2>&1

power_cut() {
	set_medium "flakey $medium 0 0 100000 1 drop_writes" && stop_all && losetup -d $disk &&
		set_medium "linear $medium 0" && losetup $disk /dev/mapper/medium
}

new_host() { # mkfs.ext4's options...
	stop_all && rm -rf /etc/paxos /var/lib/paxos /tmp/*.img &&
		mkfs.ext4 -qF -b 4096 -N 64 -m 0 \
			-E nodiscard,lazy_itable_init=0,lazy_journal_init=1 "$@" $disk
}

# These mount /mnt.  With commit=600, only an explicit request commits the journal of ext4.
ext4() { mount -t ext4 -o commit=600 $disk /mnt; }
nobarrier() { mount -t ext4 -o commit=600,nobarrier $disk /mnt; }
plain_ext4() { mount -t ext4 $disk /mnt; }
tmpfs() { mount -t tmpfs none /mnt; }

overlay() { # option, directory of the layers, command that mounts it...
	"${@:3}" && mkdir -p "$2"/{lower,upper,work} &&
		mount -t overlay none /mnt \
			-o "$1,lowerdir=$2/lower,upperdir=$2/upper,workdir=$2/work"
}

own_loop() { "$@" && truncate -s 18M $file && losetup $loop $file; } # command that mounts...

create() { paxosctl create solo 127.0.0.1:7411 --size 16M "$@"; }
configure() { paxosctl config new "$1" 127.0.0.1:7411 --key-file $key --output $conf; } # device
start() { paxosctl up solo && paxosctl wait solo ready; }
holds() { is "$*" eval 'paxosctl learn solo --raw | xargs'; } # value...

# Unlike create, init accepts any storage.
init_on() { # device
	mkdir -p /etc/paxos && paxosctl genkey --output $key &&
		configure "$1" && paxosctl init solo --size 16M && paxosctl wait solo ready &&
		paxosctl propose solo one
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
modprobe null_blk gb=1 bs=4096 memory_backed=1 && modprobe -a dm-flakey overlay zram &&
	loop_nodes &&
	dmsetup create medium --table "0 $sectors linear $medium 0" &&
	losetup $disk /dev/mapper/medium
mkdir -p /mnt /stacked && ln -sf /proc/mounts /etc/mtab
writeback=$(</proc/sys/vm/dirty_writeback_centisecs)
echo 0 >/proc/sys/vm/dirty_writeback_centisecs

# ---- power cuts ----

loses_unflushed_writes() {
	new_host && ext4 && echo kept >/mnt/kept && sync /mnt/kept &&
		mount -o remount,nobarrier /mnt &&
		echo lost >/mnt/lost && sync /mnt/lost && power_cut && ext4 &&
		is kept cat /mnt/kept && [ ! -s /mnt/lost ]
}

survives_a_cut() { # command that mounts...
	paxosctl propose solo two && power_cut && "$@" && start && holds one two
}

survives() { # device, command that mounts...
	new_host && "${@:2}" && create --device "$1" && paxosctl propose solo one &&
		survives_a_cut "${@:2}"
}

# Only holes of 4 MiB are left for the journal.
fragment() {
	local i
	for i in {1..21}; do fallocate -l 4M "/mnt/filler$i"; done
	rm /mnt/filler{2,4,6,8,10,12,14} && sync
}

survives_e4defrag() { # command that mounts, mkfs.ext4's options...
	new_host "${@:2}" && $1 && fragment && create --device $file && paxosctl propose solo one &&
		paxosctl down solo && rm /mnt/filler* && sync &&
		e4defrag -v $file | grep 'extents: .* OK' && start && survives_a_cut "$1"
}

leaves_other_data_dirty() {
	local before after
	paxosctl down solo && dd if=/dev/zero of=/mnt/dirty bs=1M count=16 &&
		read -ra before </sys/block/loop7/stat && start &&
		read -ra after </sys/block/loop7/stat &&
		echo "$((after[6] - before[6])) sectors were written" &&
		((after[6] - before[6] < 8192))
}

ok "a power cut loses unflushed writes" loses_unflushed_writes
ok "the administrator's loop device on ext4 with nobarrier survives one" \
	survives $loop own_loop nobarrier
ok "the warning says that commits are flushed" \
	refuses 0 "although the module flushes each commit" eval 'paxosctl down solo && start'
ok "e4defrag leaves that device's file alone" \
	refuses 0 "File has been locked" eval "e4defrag -v $file; true"
ok "a start after e4defrag loses nothing" survives_e4defrag ext4
ok "a start does not wait for the data of other files" leaves_other_data_dirty
if thorough; then
	ok "e4defrag with fast_commit loses nothing" survives_e4defrag ext4 -O fast_commit
	ok "nor without a journal" survives_e4defrag plain_ext4 -O ^has_journal
	ok "a file on ext4 with nobarrier survives a power cut" survives $file nobarrier
	ok "so does a file on an overlay" survives $file overlay rw /mnt ext4
fi

# ---- refusals ----

# The set-up mounts or attaches what is needed.
is_refused() { # text, device, set-up...
	new_host && "${@:3}" && refuses 2 "$1" create --device "$2" --force &&
		[ ! -e /etc/paxos ] && [ ! -e /var/lib/paxos ] && lacks solo paxosctl group list &&
		{ [ ! -e "$2" ] || cmp -n 8192 "$2" /dev/zero; }
}

default_file_is_refused() {
	new_host && refuses 2 "$in_memory" create &&
		[ ! -e /etc/paxos ] && [ ! -e /var/lib/paxos ]
}

configured_file_is_refused() {
	new_host && mkdir /etc/paxos && configure /tmp/kv.img &&
		cp $conf /tmp/before && refuses 2 "give --device" create &&
		cmp $conf /tmp/before && ext4 && create --device $file
}

at_offset() { ext4 && truncate -s 18M $file && losetup -o 4096 $loop $file; }
deleted() { own_loop ext4 && rm $file; }
hidden() { own_loop ext4 && tmpfs && truncate -s 18M $file; }

partitioned() {
	ext4 && truncate -s 20M $file && printf '%s\n' n p 1 2048 '' w | fdisk $file
	losetup -P $loop $file
}

zram() { echo 1 >/sys/block/zram0/reset && echo 32M >/sys/block/zram0/disksize; }
stack_ext4() { mkfs.ext4 -qF -b 4096 -N 64 -O ^has_journal "$1" && mount -t ext4 "$1" /stacked; }
ext4_on_zram() { zram && stack_ext4 /dev/zram0; }
ext4_in_image() { "$@" && stack_ext4 $loop; } # command that attaches...
loop_on_zram() { zram && losetup $loop /dev/zram0; }

# A volume with a durable part may be a cache or a mirror.
volumes() {
	local status
	new_host && zram && dmsetup create volume --table "0 40960 linear /dev/zram0 0" &&
		refuses 2 "is stored on zram" create --device /dev/mapper/volume &&
		printf '%s\n' "0 8 linear /dev/zram0 0" "8 40952 linear $medium $sectors" |
		dmsetup load volume &&
		dmsetup resume volume && create --device /dev/mapper/volume
	status=$?
	stop_all && dmsetup remove volume && return $status
}

loop_on_a_disk() {
	new_host && losetup -o $((2 * sectors * 512)) $loop $medium &&
		lacks warning eval "create --device $loop 2>&1"
}

ok "create refuses the default file in memory, and changes nothing" default_file_is_refused
ok "--force does not accept a volatile overlay" \
	is_refused "ignores fsync" $file overlay volatile /mnt ext4
ok "nor a loop device on tmpfs" is_refused "(tmpfs) $in_memory" $loop own_loop tmpfs
ok "nor one with an offset" is_refused "only a part of its file" $loop at_offset
ok "nor ext4 on zram" is_refused "(ext4) that is stored on zram" /stacked/kv.img ext4_on_zram
if thorough; then
	ok "nor an overlay on tmpfs" is_refused "(overlay) $in_memory" $file overlay rw /tmp/layers
	ok "nor a partition of a loop device" \
		is_refused "only a part of its file" ${loop}p1 partitioned
	ok "nor a loop device whose file was deleted" \
		is_refused "whose file was deleted" $loop deleted
	ok "nor one whose file is hidden by another" is_refused "cannot be opened here" $loop hidden
	ok "nor zram" is_refused "is stored on zram" /dev/zram0 zram
	ok "nor a loop device on zram" is_refused "is stored on zram" $loop loop_on_zram
	ok "nor ext4 in an image on tmpfs" \
		is_refused "in a temporary file" /stacked/kv.img ext4_in_image own_loop tmpfs
	ok "nor ext4 in a deleted image" \
		is_refused "in a temporary file" /stacked/kv.img ext4_in_image deleted
	ok "a volume is refused if all of it is on zram" volumes
	ok "a configured file in memory is refused, until --device replaces it" \
		configured_file_is_refused
	ok "a loop device on a part of a disk is accepted" loop_on_a_disk
	ok "a missing device is not taken for a file in memory" \
		refuses 5 "not created under /dev" eval 'new_host && create --device /dev/disk0'
fi

file_and_incarnation() { cat $conf && json_value incarnation "$(paxosctl -j status solo)"; }

leaves_the_node() { # text, arguments of paxosctl...
	local before
	before=$(file_and_incarnation) && refuses 2 "$1" paxosctl "${@:2}" --force &&
		[ ! -e /tmp/new.img ] && is "$before" file_and_incarnation
}

join_other() { paxosctl join other 127.0.0.1:7411 --address 127.0.0.1:7412 --key-file $key "$@"; }

join_is_refused() {
	refuses 2 "$in_memory" join_other --force >/tmp/output &&
		lacks 'for an id' cat /tmp/output &&
		[ ! -e /etc/paxos/other.conf ] && is 1 paxosctl -b member list solo
}

restore_is_refused() {
	paxosctl backup solo /tmp/backup.img && paxosctl down solo &&
		sed -i 's,^device.*,device = /tmp/new.img,' $conf &&
		refuses 2 "give --to" paxosctl recover solo /tmp/backup.img --force &&
		[ ! -e /tmp/new.img ]
}

salvage_is_not_adopted() {
	paxosctl salvage /tmp/backup.img --to /tmp/salvaged.img --force &&
		refuses 2 "give --to" paxosctl recover solo --to /tmp/salvaged.img --force &&
		paxosctl recover solo /tmp/backup.img --to /mnt/new.img --force && holds one
}

ok "a group runs on ext4" \
	eval "new_host && ext4 && create --device $file && paxosctl propose solo one"
ok "join refuses memory before it asks for an id" join_is_refused
ok "resize refuses it" leaves_the_node "$in_memory" resize solo /tmp/new.img
ok "recover refuses it for --to" leaves_the_node "$in_memory" recover solo --to /tmp/new.img
ok "also for a backup that is restored to the configured file" restore_is_refused
ok "also for an earlier salvage, and its advice works" salvage_is_not_adopted

# ---- nodes that already have such storage ----

keeps_running() { # warning, device, set-up...
	new_host && "${@:3}" && refuses 0 "$1" init_on "$2" &&
		refuses 0 '"changed":false' create --device "$2" -j && paxosctl down solo &&
		refuses 0 "$1" create && refuses 0 '"changed":false' paxosctl join solo -j &&
		holds one
}

refused_before_formatting() {
	refuses 4 'has 1 voter' paxosctl resize solo /mnt/new.img >/tmp/output &&
		lacks formatting cat /tmp/output && [ ! -e /mnt/new.img ]
}

moves_away() { paxosctl resize solo /mnt/new.img --force && holds one; }

recovers_in_place() {
	join_other --device /mnt/other.img && paxosctl down other --force &&
		paxosctl recover solo --force && holds one
}

follows_the_advice() {
	local command
	new_host && own_loop ext4 && create --device $loop && paxosctl propose solo one &&
		rm $file && losetup -d $loop && ! paxosctl -t 2 propose solo unknown &&
		command=$(paxosctl status solo | grep -o 'paxosctl resize .*') &&
		eval "${command/NEW_FILE//mnt/new.img}" &&
		paxosctl learn solo --raw | grep -x one
}

sandbox_in_memory() {
	new_host && paxosctl sandbox up 1 --size 16M && paxosctl propose sandbox1 x &&
		paxosctl sandbox down
}

ok "a node on tmpfs starts, and create and join can be repeated" \
	keeps_running "$in_memory" /tmp/kv.img ext4
if thorough; then
	ok "its journal can grow" paxosctl resize solo --size 17M --force
	ok "it can be recovered in place" recovers_in_place
fi
ok "a move that needs --force is refused before it formats" refused_before_formatting
ok "it can be moved to a disk" moves_away
if thorough; then
	ok "a node on a loop device with an offset starts too" \
		keeps_running "only a part of its file" $loop at_offset
	ok "and can be moved" moves_away
	ok "a node whose loop device loses its file stops voting, and can be moved" \
		follows_the_advice
	ok "the sandbox works in memory" sandbox_in_memory
fi

stop_all
rm -rf /etc/paxos /var/lib/paxos /tmp/*.img /tmp/layers
echo "$writeback" >/proc/sys/vm/dirty_writeback_centisecs
ok "the disks are released" eval "losetup -d $disk && dmsetup remove medium && rmmod null_blk zram"
ok "no kernel warning" no_warning
