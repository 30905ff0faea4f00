# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2154 # lib.sh sets key_file
# Nodes on regular files: locking, loop devices, full file systems and durability warnings.
# The guest needs mkfs.ext4, and util-linux's losetup.

file=/mnt/kv.img

format_file() { paxosctl format "$1" --cluster new --node 1 --voters 1 --size 16M "${@:2}"; }

start_on() { # group device [port]
	paxosctl group add "$1" --device "$2" --listen "127.0.0.1:${3:-7400}" --key-file "$key_file"
}

no_loop_device() { lacks . find /sys/devices/virtual/block -name backing_file; }

mount_ext4() {
	{ [ -e /sys/module/paxos ] || insmod /paxos.ko; } && modprobe brd rd_nr=1 rd_size=32768 &&
		mkfs.ext4 -q -b 4096 /dev/ram0 && mkdir -p /mnt && mount /dev/ram0 /mnt
}

init_creates_file() {
	paxosctl config new $file 127.0.0.1:7400 --key-file "$key_file" >/tmp/kv.conf &&
		refuses 5 "cannot open $file" start_on kv $file && [ ! -e $file ] &&
		lacks warning eval 'paxosctl init /tmp/kv.conf --size 16M 2>&1' &&
		paxosctl propose kv hello && is "$file" field_of kv device &&
		is 1 cat /sys/block/loop0/loop/autoclear
}

field_of() { json_value "$2" "$(paxosctl -j status "$1")"; }

drift_compares_files() {
	mkdir /tmp/drift && ln -s $file /tmp/link.img && touch /mnt/other.img &&
		sed "s:$file:/tmp/link.img:" /tmp/kv.conf >/tmp/drift/kv.conf &&
		paxosctl config diff /tmp/drift/kv.conf &&
		sed "s:$file:/mnt/other.img:" /tmp/kv.conf >/tmp/drift/kv.conf &&
		refuses 4 "configured /mnt/other.img, running $file" paxosctl config diff /tmp/drift/kv.conf
}

file_is_exclusive() {
	ln $file /mnt/alias.img &&
		refuses 2 "is in use" start_on other /mnt/alias.img 7401 &&
		refuses 2 "is in use" format_file $file --force &&
		refuses 2 "is in use" paxosctl salvage $file --force &&
		refuses 0 '"in_use":true' paxosctl -j inspect $file && rm /mnt/alias.img &&
		losetup /dev/loop5 $file &&
		refuses 2 "is backed by $file, which is in use" start_on other /dev/loop5 7401 &&
		losetup -d /dev/loop5 && paxosctl propose kv again
}

stop_releases_file() {
	printf '%s\n' 'down kv' "up /tmp/kv.conf" 'wait kv ready' 'down kv' | paxosctl -B - &&
		umount /mnt && no_loop_device && mount /dev/ram0 /mnt && paxosctl up /tmp/kv.conf &&
		paxosctl wait kv ready && is $'hello\nagain' paxosctl learn kv --raw && paxosctl down kv
}

manual_loop_device() {
	losetup /dev/loop5 $file && start_on kv /dev/loop5 &&
		refuses 2 "is in use as /dev/loop5" start_on other $file 7401 &&
		refuses 2 "is in use as /dev/loop5" format_file $file --force &&
		paxosctl down kv && losetup -d /dev/loop5
}

failed_start_leaks_nothing() {
	refuses 2 "" paxosctl group add kv --device $file --listen 192.0.2.1:7400 --insecure &&
		no_loop_device &&
		refuses 2 "too small" start_on kv /mnt/other.img && no_loop_device
}

relative_path() {
	cd /mnt && start_on kv kv.img && is $file field_of kv device && paxosctl down kv
}

namespace_ends() {
	ip netns add brief && nsenter --net=/run/netns/brief sh -c \
		"ip link set lo up && paxosctl up /tmp/kv.conf" &&
		refuses 2 "is in use" paxosctl up /tmp/kv.conf &&
		ip netns del brief && comes_true 20 no_loop_device
}

restores_flushes() {
	local mode=/sys/block/loop0/queue/write_cache
	start_on kv $file && echo "write through" >$mode && paxosctl down kv &&
		start_on kv $file && is "write back" cat $mode && paxosctl down kv
}

device_sum() { dd if=/dev/ram0 bs=1M iflag=direct 2>/dev/null | md5sum; }

# A VM backup freezes the file system while it takes a snapshot.
freeze_and_thaw() {
	local before after status proposer
	start_on kv $file && paxosctl wait kv ready && paxosctl propose kv before &&
		fsfreeze --freeze /mnt || return
	before=$(device_sum)
	paxosctl -t 60 propose kv during &
	proposer=$!
	refuses 3 "" paxosctl -t 5 propose kv impatient
	status=$?
	after=$(device_sum)
	fsfreeze --unfreeze /mnt
	wait $proposer && paxosctl -t 30 propose kv after || status=1
	paxosctl down kv && [ $status = 0 ] && is "$before" echo "$after" && no_warning &&
		start_on kv $file && paxosctl wait kv ready &&
		is 3 eval 'paxosctl learn kv --raw | grep -cx "before\|during\|after"' && paxosctl down kv
}

start_reads_the_disk() {
	local at block=/dev/ram0 status
	start_on kv $file && paxosctl wait kv ready && paxosctl propose kv "only in the page cache" &&
		paxosctl propose kv "the next batch" && paxosctl down kv && blockdev --flushbufs $block &&
		at=$(strings -t d $block | awk '/only in the page cache/ { print $1; exit }') &&
		dd if=/dev/zero of=$block bs=4k seek=$((at / 4096)) count=1 oflag=direct &&
		start_on kv $file && paxosctl wait kv ready || return
	dmesg | grep "from parity"
	status=$?
	paxosctl down kv && return $status
}

under_ext4() { # device-mapper target
	dmsetup load under --table "0 65536 $1" && dmsetup suspend --nolockfs under &&
		dmsetup resume under
}

restart_on() { paxosctl down kv && start_on kv "$1" && paxosctl wait kv ready; } # device

# The failed write stays readable in the page cache of the file.  With an offset, the module writes
# through the loop device.
write_error_leaves_no_hole() {
	local good="linear /dev/ram0 0" loop=/dev/loop5
	export DM_DISABLE_UDEV=1
	umount /mnt && dmsetup create under --table "0 65536 $good" &&
		mkfs.ext4 -q -F -b 4096 -O ^has_journal /dev/mapper/under &&
		mount /dev/mapper/under /mnt && truncate -s 17M $file &&
		losetup -o 4096 $loop $file &&
		format_file $loop &&
		start_on kv $loop && paxosctl wait kv ready && paxosctl propose kv before && sleep 1 &&
		under_ext4 "flakey /dev/ram0 0 0 1000 1 error_writes" &&
		! paxosctl propose kv "$(printf %20000s x)" && under_ext4 "$good" &&
		restart_on $loop && paxosctl propose kv acknowledged &&
		sync && echo 3 >/proc/sys/vm/drop_caches && restart_on $loop &&
		refuses 0 acknowledged paxosctl learn kv --raw
	local status=$?
	paxosctl down kv && losetup -d $loop && umount /mnt && dmsetup remove under &&
		mount /dev/ram0 /mnt && return $status
}

# The loop driver would ignore a freeze.
bypasses_direct_io() {
	dmesg -c >/dev/null && losetup-full --direct-io=on --sector-size 4096 /dev/loop5 $file &&
		start_on kv /dev/loop5 && paxosctl wait kv ready && dmesg |
		grep 'commits use direct I/O' &&
		paxosctl down kv && losetup -d /dev/loop5
}

full_file_system() {
	refuses 2 "No space left" format_file /mnt/second.img && [ ! -e /mnt/second.img ] &&
		refuses 2 "No space left" format_file /mnt/other.img && [ ! -s /mnt/other.img ] &&
		refuses 1 "No space left" dd if=/dev/zero of=/mnt/filler bs=64k &&
		start_on kv $file && paxosctl wait kv ready && printf %30000s x >/tmp/value &&
		yes propose kv --file /tmp/value | head -n 100 | paxosctl -B - >/dev/null &&
		paxosctl down kv && rm /mnt/filler
}

salvage_file() {
	paxosctl config new /tmp/a.img 127.0.0.1:7401 127.0.0.1:7402 --key-file "$key_file" |
		sed '1a node = 1' >/tmp/a.conf &&
		sed 's/a.img/b.img/; s/node = 1/node = 2/' /tmp/a.conf >/tmp/b.conf &&
		printf '%s\n' 'init /tmp/'{a,b}'.conf --size 16M' 'wait a ready' 'propose a kept' \
			'down b' 'down a' 'salvage /tmp/a.img --force' | paxosctl -B - &&
		start_on a /tmp/a.img && paxosctl wait a ready && is kept paxosctl learn a --raw &&
		paxosctl down a && rm /tmp/[ab].img
}

warns() { # file text
	refuses 0 "$2" start_on kv "$1" && printf '%s\n' 'wait kv ready' 'propose kv x' 'down kv' |
		paxosctl -B -
}

warns_of_nobarrier() {
	mount -o remount,nobarrier /mnt && warns $file "(ext4) that is mounted without barriers"
}

warns_of_memory() {
	refuses 0 "(tmpfs) that keeps files in memory" format_file /tmp/kv.img &&
		warns /tmp/kv.img "keeps files in memory" && rm /tmp/kv.img &&
		mkdir /tmp/ramfs && mount -t ramfs none /tmp/ramfs &&
		refuses 0 "(ramfs) that keeps" format_file /tmp/ramfs/kv.img && umount /tmp/ramfs
}

warns_of_overlay() {
	mkdir /tmp/{lower,"up per",work,merged} &&
		mount -t overlay -o "lowerdir=/tmp/lower,upperdir=/tmp/up per,workdir=/tmp/work" none \
			/tmp/merged &&
		refuses 0 "(overlay) that keeps files in memory" format_file /tmp/merged/kv.img &&
		warns /tmp/merged/kv.img "(overlay)" && rm /tmp/merged/kv.img &&
		comes_true 5 umount /tmp/merged
}

absent_devices() {
	mkdir -p /dev/disk && ln -s /dev /tmp/devices && cd /tmp &&
		refuses 5 "not created under /dev" format_file /dev/disk/nope --force &&
		refuses 5 "not created under /dev" format_file /tmp/devices/nope &&
		refuses 5 "write /dev/ram0 for the device" format_file ram0 &&
		lacks nope ls /dev /dev/disk && [ ! -e ram0 ]
}

ok "ext4 on a RAM disk" mount_ext4
ok "init creates the file, and status shows its path" init_creates_file
ok "config diff compares files, not their names" drift_compares_files
ok "a file in use is refused to a second node, format and salvage" file_is_exclusive
ok "down releases the file and the loop device, and the data stays" stop_releases_file
ok "a file that was attached by hand is refused by path" manual_loop_device
ok "a failed start leaves no loop device" failed_start_leaks_nothing
ok "status shows a relative path as an absolute one" relative_path
ok "the lock holds across namespaces, and ends with the group's namespace" namespace_ends
ok "a loop device passes flushes on, whatever its last user set" restores_flushes
ok "a frozen file system is not written, and the node resumes after the thaw" freeze_and_thaw
ok "a start reads the disk, not the page cache" start_reads_the_disk
ok "the module writes the file of a loop device with direct I/O itself" bypasses_direct_io
ok "a full file system fails format cleanly, and does not affect a node" full_file_system
ok "a file can be salvaged" salvage_file
ok "nobarrier causes a warning" warns_of_nobarrier
ok "tmpfs and ramfs cause a warning" warns_of_memory
ok "an overlay on tmpfs causes a warning" warns_of_overlay
ok "a mistyped device does not become a file" absent_devices
ok "a write error on the user's own loop device leaves no hole" write_error_leaves_no_hole
ok "nothing keeps the file system busy" eval 'umount /mnt && rmmod brd && no_loop_device'
