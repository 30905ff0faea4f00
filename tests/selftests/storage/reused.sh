# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Disks that another program has taken over or that have changed names, and how udev shows a journal.
# The guest needs the programs and the rule that the part disk/reused provides.

. ./hosts.sh

disk=$(disk_of 1)

content() { dd if="$(raw_of 1)" bs=1M iflag=direct 2>/dev/null | md5sum; }

restore() { dd if=/tmp/journal of="$disk" bs=1M conv=fsync 2>/dev/null; }

first_start() {
	blank 1 && write_conf 1 1 && px 1 init "$(conf 1)" --size 16M && px 1 wait kv ready &&
		values 1 5
}

init_does_not_resize() {
	local init=(px 1 init "$(conf 1)" --size)
	refuses 0 "already has a journal of 16777216 bytes" "${init[@]}" 18M &&
		"${init[@]}" 16M 2>/tmp/said && lacks "ignoring --size" cat /tmp/said && stop_node 1 &&
		cat "$disk" >/tmp/journal
}

partition() { echo , | sfdisk --no-reread --no-tell-kernel --label "$1" "$2"; } # label device

is_refused() { # signature command...: the command takes over the disk
	local text="holds $1" before
	restore && "${@:2}" "$disk" && before=$(content) || return
	refuses 2 "$text" px 1 up "$(conf 1)" && refuses 2 "$text" px 1 init "$(conf 1)" &&
		refuses 2 "$text" px 1 group add kv --device "$disk" --listen 127.0.0.1:7400 &&
		refuses 0 "$text" at 1 /selftests/rawclient add "$disk" exclusive &&
		refuses 2 "$text" paxosctl format "$disk" --cluster new --node 1 --voters 1 &&
		refuses 2 "$text" paxosctl format "$disk" --cluster "$uuid" --node 1 --voters 1 --idempotent &&
		refuses 2 "$text" px 1 init "$(conf 1)" --join --force &&
		refuses 4 "$text" paxosctl salvage "$disk" --force &&
		refuses 4 "$text" paxosctl inspect "$disk" && is "$before" content
}

starts() { px 1 up "$(conf 1)" && px 1 wait kv ready && px 1 learn kv --raw | grep -qx "value 5"; }

wipefs_undoes_a_mistake() {
	restore && partition dos "$disk" && wipefs --force --offset 0x1fe "$disk" && starts &&
		stop_node 1 && is ok paxosctl -b inspect "$disk"
}

zeroed_copy_is_repaired() {
	restore && dd if=/dev/zero of="$disk" bs=4k count=1 conv=fsync && starts && stop_node 1 &&
		is ok paxosctl -b inspect "$disk" && head -c 8 "$disk" | cmp - <(head -c 8 /tmp/journal)
}

# Like pvcreate, this overwrites both superblock copies at the start.
salvage_only_reads() {
	local before
	restore && dd if=/dev/zero of="$disk" bs=4k count=2 conv=fsync && partition dos "$disk" &&
		before=$(content) && refuses 2 "holds a partition table" px 1 up "$(conf 1)" &&
		refuses 4 "holds a partition table" paxosctl salvage "$disk" --force && blank 2 &&
		paxosctl salvage "$disk" --to "$(disk_of 2)" --force &&
		px 2 group add kv --device "$(disk_of 2)" --listen 127.0.0.1:7400 && px 2 wait kv ready &&
		px 2 learn kv --raw | grep -x "value 5" && stop_node 2 &&
		refuses 2 "holds a partition table" paxosctl salvage "$(disk_of 2)" --to "$disk" --force &&
		is "$before" content
}

stops_while_running() {
	local before
	restore && starts && partition dos "$(raw_of 1)" && before=$(content) || return
	! px 1 -t 5 claim set kv app 1 && kernel_said "something else has written its signature" &&
		is suspended field 1 state && stop_node 1 && is "$before" content
}

# Btrfs has its magic number at byte 64 of the sector at 64 KiB.  Small values shift the large ones
# until one of them covers that sector.
imitate_btrfs() {
	local padding
	yes _BHRfS_M | tr -d '\n' | head -c 32000 >/tmp/value
	for padding in 1 2 3; do
		paxosctl format "$disk" --cluster "$uuid" --node 1 --voters 1 --force &&
			px 1 up "$(conf 1)" && px 1 wait kv ready || return
		{ lines_of "propose kv" $padding && yes "propose kv --file /tmp/value" | head -n 2; } |
			px 1 -B - && values 1 5 && stop_node 1 || return
		! refuses 0 btrfs wipefs "$disk" || return 0
	done
	return 1
}

imitation_is_harmless() { imitate_btrfs && starts && stop_node 1; }

names_the_node() {
	write_conf 2 1 2 && sed -i "s:$(disk_of 2):$disk:" "$(conf 2)" &&
		refuses 2 "$disk belongs to node 1" px 2 up "$(conf 2)" &&
		sed -i '/peer 1/,+1d' "$(conf 2)" && refuses 1 "changed names" px 2 up "$(conf 2)"
}

# The loop device shows the disk with the imitation of Btrfs.
loop=/dev/loop7

shown() { udevadm settle && lsblk --nodeps --noheadings --raw --output FSTYPE,LABEL,UUID $loop; }

udev_names_the_journal() {
	local id
	mkdir -p /etc/udev/rules.d && cp /rules/*.rules /etc/udev/rules.d &&
		sed s:@sbindir@:/selftests/bin: /rules/61-paxos.rules.in >/etc/udev/rules.d/61-paxos.rules &&
		ln -s udevadm /bin/systemd-udevd && modprobe loop || return
	systemd-udevd --resolve-names=never >/tmp/udevd.log 2>&1 &
	id=$(json_value disk "$(paxosctl -j inspect "$disk")") && comes_true 20 udevadm control --ping &&
		blockdev --flushbufs "$(raw_of 1)" && losetup $loop "$(raw_of 1)" &&
		comes_true 20 is "paxos paxos-${uuid:0:8}-1 $id" shown &&
		is $loop realpath "/dev/disk/by-label/paxos-${uuid:0:8}-1" &&
		px 1 group add kv --device "/dev/disk/by-uuid/$id" --listen 127.0.0.1:7400 &&
		udevadm trigger $loop && is "paxos paxos-${uuid:0:8}-1 $id" shown && stop_node 1
}

udev_follows_changes() {
	udevadm settle && paxosctl format $loop --cluster "$uuid" --node 7 --join --force &&
		comes_true 20 refuses 0 "paxos-${uuid:0:8}-7" shown && mkswap $loop &&
		comes_true 20 refuses 0 swap shown && lacks paxos ls -R /dev/disk
}

stop_udev() { udevadm control --exit && losetup -d $loop; }

begin "a disk is reused"
ok "a node runs on the disk" first_start
ok "init --size warns that it does not resize a journal" init_does_not_resize
ok "a DOS partition table is refused and survives" is_refused "a partition table (dos)" partition dos
ok "swap space is refused and survives" is_refused swap mkswap
ok "after wipefs, the node starts and repairs its superblock" wipefs_undoes_a_mistake
ok "a zeroed superblock copy is still repaired" zeroed_copy_is_repaired
ok "salvage --to reads a partitioned disk, and refuses it as a target" salvage_only_reads
ok "a running node stops instead of erasing a partition table" stops_while_running
ok "a value that imitates a file system does not keep the node down" imitation_is_harmless
ok "the disk of another host's node is named as such" names_the_node
ok "udev shows the type, label and UUID, and creates links" udev_names_the_journal
ok "udev follows a new format and a takeover" udev_follows_changes
ok "stop udev" stop_udev
ok "no kernel warning" no_warning
