# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# How long resize stops a node, what it leaves in a file, and how much a restore formats.
# Run this in virtual time.
#
# The disk carries out one command of at most 64 KiB at a time, in 0.524 ms, which is 125 MB/s.
. ./devices.sh
network_up 1
loop_nodes
export PAXOS_STATE_DIR=/tmp/host1/state
conf=/tmp/host1/kv.conf file=/mnt/kv.img
stopped_max_ms=300
commit_max_us=30000
overhead=16384		# the superblock copies

raw_of() { echo /dev/nullb0; }
resize() { px 1 resize $conf --force "$@"; }
journal() { sed -n 's/^device = //p' $conf; }
has_values() { is_well 1 && px 1 propose kv more && log_holds /tmp/values 1; }
killed_at() { PAXOSCTL_KILL_AT=$1 refuses 137 "$1:" resize "${@:2}"; } # step option...
restart() { stop_node 1 && px 1 up $conf && is_well 1; }

remove_disk() {
	stop_node 1
	losetup -d /dev/loop7
	[ ! -e /dev/mapper/disk1 ] || unmap 1
	! grep -q ' /mnt ' /proc/mounts || comes_true 5 umount /mnt
	[ ! -e /sys/module/null_blk ] || comes_true 5 rmmod null_blk
} 2>/dev/null

new_disk() {
	remove_disk && rm -rf /tmp/host1 && mkdir -p /tmp/host1 /mnt &&
		modprobe null_blk nr_devices=2 memory_backed=1 irqmode=2 completion_nsec=524000 \
			gb=2 bs=4096 queue_mode=2 submit_queues=1 hw_queue_depth=1 max_sectors=128 \
			no_sched=1
}

new_ext4() { # [size]
	new_disk && mkfs.ext4 -q -m 0 -N 64 -J size=4 -E nodiscard,lazy_journal_init=1 \
		/dev/nullb0 "$@" && mount -t ext4 -o noinit_itable /dev/nullb0 /mnt
}

create_on() { # device [size]
	px 1 create $conf 10.1.0.1 --device "$1" --size "${2:-17M}" &&
		lines_of value 200 | tee /tmp/values | px 1 propose kv --lines >/dev/null
}

on_device() { new_disk && create_on /dev/nullb0 "$@"; } # [size]
on_file() { new_ext4 "$@" && create_on $file; }

# In these two, the last superblock copies end up in the middle of the added space.
on_grown_device() {
	new_disk && echo "0 40960 linear /dev/nullb0 0" | remap 1 && create_on "$(disk_of 1)" &&
		plain 1 | remap 1
}

on_loop_device() { # [size of the file system]
	new_ext4 "$@" && truncate -s 20M $file && losetup /dev/loop7 $file &&
		create_on /dev/loop7 && truncate -s 2G $file && losetup -c /dev/loop7
}

# Prints the milliseconds from the step "stop" until the node runs again.
stopped_ms() { # MiB
	local line stopped running
	while read -r line; do
		echo "$line" >&2
		[[ $line != stop:* ]] || stopped=${EPOCHREALTIME/./}
		[[ $line != rejoin:* ]] || running=${EPOCHREALTIME/./}
	done < <(resize --size "$1M" 2>&1)
	echo $(((${running:?} - ${stopped:?}) / 1000))
}

stops_briefly() { # kind, added MiB
	local ms
	"on_$1" && ms=$(stopped_ms $((17 + $2))) || return
	echo "# ${1/_/ }, $2 MiB added: stopped for $ms ms" | tee /tmp/figure
	has_values && is $(((17 + $2) << 20)) field 1 size && [ "$ms" -le $stopped_max_ms ] ||
		return
	# This checks the stamp of every sector.
	[ "$2" -gt 160 ] || { stop_node 1 && paxosctl inspect "$(journal)"; }
}

commits_meanwhile() { # kind
	local out
	"on_$1" || return
	resize --size 273M >/tmp/steps &
	comes_true 5 grep -q ^format: /tmp/steps &&
		out=$(px 1 -j bench kv --force --rate 100 --seconds 1) &&
		lacks ^stop: cat /tmp/steps && wait $! || return
	echo "# ${1/_/ }: longest commit $(json_value max "$out") us" | tee /tmp/figure
	[ "$(json_value max "$out")" -le $commit_max_us ]
}

measured() { : >/tmp/figure && ok "$@" && cat /tmp/figure; }

# The file may have a few blocks for its extent tree.
file_has() { # MiB of length, MiB of blocks
	stat -c '%s bytes, %b sectors' $file
	[ "$(stat -c %s $file)" = $((($1 << 20) + overhead)) ] &&
		[ $(($(stat -c %b $file) >> 11)) = "$2" ]
}

# paused_resize STEP MIB COMMAND...: runs the command within a resize, which moves the journal if
# $to is set.  Returns 99 if the command fails, and otherwise the status of resize.
paused_resize() {
	PAXOSCTL_STOP_AT=$1 nsenter --net=/run/netns/n1 \
		paxosctl resize $conf ${to:+"$to"} --force --size "$2M" &
	local pid=$! status=0
	comes_true 20 grep -q '^State:.T' /proc/$pid/status && "${@:3}" || status=99
	kill -CONT $pid
	wait $pid
	return $((status ? status : $?))
}

full_file_system() {
	on_file 64M && refuses 2 'No space left' resize --size 80M && file_has 17 17 && has_values &&
		is 1 field 1 incarnation
}

# The blocks beyond the limit are refused only after the first 128 MiB were allocated.
fails_halfway() {
	on_file && (trap '' XFSZ && ulimit -f 160000 && refuses 2 'too large' resize --size 200M) &&
		file_has 17 17 && has_values && is 1 field 1 incarnation
}

full_behind_loop_device() {
	on_loop_device 64M && refuses 2 'No space left' resize --size 80M && has_values &&
		[ "$(stat -c %b $file)" -le $((20 << 11)) ] && is 1 field 1 incarnation
}

# A node that has started on the longer file would suspend itself if that became shorter.
frees_what_a_kill_left() {
	killed_at format --size 40M && file_has 40 40 && restart && resize && file_has 40 17 &&
		has_values
}

repeats_with_less() {
	killed_at format --size 40M && restart && paused_resize stop 18 has_values &&
		file_has 18 18 && has_values
}

second_command_is_refused() {
	mkdir -p /tmp/copy && cp $conf /tmp/copy &&
		paused_resize format 20 refuses 2 'another paxosctl' \
			px 1 resize /tmp/copy/kv.conf --force --size 22M && file_has 20 20
}

replace_file() { stop_node 1 && cp $file /mnt/new && mv /mnt/new $file && px 1 up $conf; }

replaced_file_is_refused() {
	refuses 2 'was replaced' paused_resize format 24 replace_file && has_values &&
		is $((20 << 20)) field 1 size
}

reused_device_is_not_written() {
	on_device && head -c 4086 /dev/zero >/tmp/swap && printf SWAPSPACE2 >>/tmp/swap &&
		printf '\1\0\0\0\377\377' | dd of=/tmp/swap bs=1 seek=1024 conv=notrunc &&
		dd if=/tmp/swap of=/dev/nullb0 bs=4k oflag=direct &&
		refuses 2 'something else may use it' resize --size 18M &&
		is 0 u32_at /dev/nullb0 $(((18 << 20) - 4))
}

add() { long_lines $(($1 * 52)) | px 1 propose kv --lines >/dev/null; } # MiB

keep() { # values
	local slot
	slot=$(($(field 1 durable) - $1)) && px 1 trim kv $slot && first_is 1 $((slot + 1))
}

# In a journal of 17 MiB, this leaves a log of 9 MiB, of which about 6 MiB follow the wrap.
wrap() { add 8 && keep 1 && add 6 && keep 1 && add 9; }
values_sum() { px 1 learn kv --raw >/tmp/log && md5sum </tmp/log; }
io_kib() { awk '{ sum += $3 + $7 } END { print int(sum / 2) }' /sys/block/nullb?/stat; }
begin_count() { echo 3 >/proc/sys/vm/drop_caches && counted_from=$(io_kib); }
counted_kib() { echo $(($(io_kib) - counted_from)); }

trim_and_write() {
	keep 420 && lines_of late 20 | px 1 propose kv --lines >/dev/null &&
		sum_at_stop=$(values_sum) && begin_count
}

# userspace/tests/test_copy.c has the other things that a node can do before its stop.
stops_like_a_restart() { # kind, destination, command that fills the log
	local to=$2 in_stop in_restart
	"on_$1" && "${@:3}" && paused_resize stop 26 trim_and_write && in_stop=$(counted_kib) &&
		is $((26 << 20)) field 1 size && is "$sum_at_stop" values_sum &&
		begin_count && restart && in_restart=$(counted_kib) || return
	echo "# I/O: $in_stop KiB from the stop on, $in_restart KiB in a restart" | tee /tmp/figure
	[ "$in_stop" -le $((2 * in_restart)) ]
}

lose_batches() { add 2 && dd if=/dev/zero of=/dev/nullb0 bs=512k seek=1 count=1 oflag=direct; }

late_corruption_is_refused() {
	local to=/dev/nullb1
	on_device && refuses 4 'is damaged' paused_resize stop 17 lose_batches &&
		is /dev/nullb0 journal
}

early_corruption_changes_nothing() {
	on_device && lose_batches || return
	px 1 resize $conf --force --size 26M >/tmp/resized 2>&1
	grep 'is damaged' /tmp/resized && lacks '^extend' cat /tmp/resized
}

drop_writes() { echo "0 40960 flakey /dev/nullb1 0 0 100000 1 drop_writes" | remap 1; }

faulty_destination_is_refused() {
	local to=/dev/mapper/disk1
	on_device && echo "0 40960 linear /dev/nullb1 0" | remap 1 &&
		refuses 4 'does not return what was written' paused_resize precopy 17 drop_writes &&
		has_values && is /dev/nullb0 journal && is 1 field 1 incarnation
}

# The log is a small part of its journal, or fills it.
restores_into() { # values of 16,000 bytes, least and most MiB of the new journal
	local ring written
	on_device 24M && { long_lines "$1" | px 1 -t 2 propose kv --lines >/dev/null || true; } &&
		rm -f /tmp/backup && px 1 backup kv /tmp/backup --force && stop_node 1 &&
		cp -a /tmp/host1 /tmp/kept && new_disk && cp -a /tmp/kept/. /tmp/host1 &&
		rm -r /tmp/kept && px 1 recover $conf /tmp/backup --force && has_values || return
	ring=$(($(field 1 size) >> 20))
	written=$(awk '{ print int($7 / 2048) }' /sys/block/nullb0/stat)
	echo "# a journal of $ring MiB; $written MiB written" | tee /tmp/figure
	[ $ring -ge "$2" ] && [ $ring -le "$3" ] && [ "$written" -le $((ring + 2)) ] &&
		stop_node 1 && paxosctl inspect /dev/nullb0
}

for kind in device grown_device file loop_device; do
	measured "adding 160 MiB to a ${kind/_/ } stops the node only briefly" \
		stops_briefly $kind 160
done
for kind in $(! thorough || echo device file); do
	measured "so does adding ten times that to a $kind" stops_briefly "$kind" 1600
done
for kind in $(! thorough || echo file loop_device); do
	measured "formatting delays the commits to a ${kind/_/ } only briefly" \
		commits_meanwhile "$kind"
done
measured "the stop to grow a wrapped log takes at most twice the I/O of a restart" \
	stops_like_a_restart device '' wrap
if thorough; then
	measured "so does the stop to grow a file" stops_like_a_restart file '' add 9
	measured "or to move a journal" stops_like_a_restart device /dev/nullb1 add 9
fi
ok "corruption after the early copy is refused" late_corruption_is_refused
ok "earlier corruption is refused before the device is extended" early_corruption_changes_nothing
ok "a destination that loses writes is refused before the stop" faulty_destination_is_refused
ok "a full file system is refused, and the node keeps running" full_file_system
ok "resize without a size frees the blocks that a kill has left" frees_what_a_kill_left
ok "a repetition with a smaller size shortens the file, but not while the node runs" \
	repeats_with_less
ok "a second resize is refused, even with another configuration file" second_command_is_refused
ok "a file that was replaced meanwhile does not grow" replaced_file_is_refused
ok "an allocation that fails halfway is undone" fails_halfway
ok "a full file system behind a loop device is refused" full_behind_loop_device
ok "a device that has a foreign signature is not formatted" reused_device_is_not_written
measured "a restore keeps the journal's size, and writes each block once" restores_into 300 24 24
measured "the restore of a full journal has free space" restores_into 1600 34 36
ok "the disk is released" remove_disk
ok "the kernel has no complaint" no_warning
