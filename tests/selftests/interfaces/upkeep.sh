# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# key rotate, resize, backup and recover: under load, and killed at each step.

[ -e /dev/ram0 ] || modprobe brd rd_nr=6 rd_size=40960
. ./hosts.sh
modprobe loop
scratch-ext4 /tmp

key_of() { echo "/tmp/host$1/kv.key"; } # host
with_conf() { px "$1" "$2" "$(conf "$1")" "${@:3}"; } # host command argument...
rotate() { px "$1" key rotate "$(conf "$1")" "${@:2}"; } # host file option...
device_of() { sed -n 's/^device = //p' "$(conf "$1")"; } # host

configure() { # host device node...
	write_conf "$1" "${@:3}"
	cp -p "$key_file" "$(key_of "$1")"
	sed -i "s,^key_file.*,key_file = $(key_of "$1"),; s,^device.*,device = $2," "$(conf "$1")"
}

# Node 1 has a file, and the others have block devices.  Node 3 is a tie-breaker.
found() {
	local i
	rm -rf /tmp/host? /tmp/acked /tmp/*.img
	for i in 1 2 3; do
		blank $i
		configure $i "$(if [ $i = 1 ]; then echo /tmp/1.img; else disk_of $i; fi)" 1 2 3
		echo 'leader = never' >>"$(conf $i)"
		with_conf $i init --size 16M || return
	done
	for i in 1 2 3; do is_well $i || return; done
}

add_learner() { # host
	blank "$1"
	configure "$1" "$(disk_of "$1")" 1 2 3 "$1"
	with_conf "$1" init --join --size 16M && px 1 member add kv "$1" "$(address "$1")" &&
		is_well "$1"
}

# under_load NODE COMMAND...: /tmp/acked gets the values that were acknowledged meanwhile.
under_load() {
	local node=$1 status=0 n=0 tag=$RANDOM$SECONDS
	shift
	rm -f /tmp/enough
	while [ ! -e /tmp/enough ]; do
		px "$node" -t 20 propose kv "load $tag $((++n))" && echo "load $tag $n" >>/tmp/acked
		sleep 0.5
	done >/dev/null 2>&1 &
	"$@" || status=$?
	touch /tmp/enough
	wait $!
	return $status
}

holds_all() { px "$1" -t 30 barrier kv && log_holds /tmp/acked "$1"; } # node

killed_at() { # step command...
	local status=0
	PAXOSCTL_KILL_AT=$1 "${@:2}" || status=$?
	[ $status = 137 ] || { echo "exit $status instead of a kill at step $1"; return 1; }
}

unchanged() { "$@" -j | grep -F '"changed":false'; }

# A restart also ends the process that finishes a rotation.
reboot_node() {
	stop_node "$1" 2>/dev/null
	with_conf "$1" up && is_well "$1"
}

new_key() { rm -f /tmp/new.key && paxosctl genkey >/tmp/new.key; }

has_only_new_key() { # host
	cmp "$(key_of "$1")" /tmp/new.key && [ ! -e "$(key_of "$1").rotating" ] &&
		lacks next_key_file cat "$(conf "$1")" && lacks 'also accepts' px "$1" status kv
}

rotated() { # host...
	local i
	for i; do
		comes_true 60 has_only_new_key "$i" && is_well "$i" &&
			is 600 stat -c %a "$(key_of "$i")" || return
	done
}

rotates_in_turn() {
	local i
	new_key
	cp "$(conf 1)" /tmp/before.conf
	rotate 4 /tmp/new.key | grep -F 'pending: node 1 lacks the new key' || return
	for i in 2 5 1 3; do rotate $i /tmp/new.key || return; done
	rotated 1 2 3 4 5 && cmp "$(conf 1)" /tmp/before.conf && unchanged rotate 1 /tmp/new.key
}

# Host 3 is the last one, so it takes all steps itself.
rotation_survives() { # step
	new_key
	rotate 1 /tmp/new.key -t 0.1 && rotate 2 /tmp/new.key -t 0.1 &&
		killed_at "$1" rotate 3 /tmp/new.key -t 30 && reboot_node 3 || return
	# From the third step on, the files have the new key, and the start resumes the rotation.
	[ "$1" -ge 3 ] || rotate 3 /tmp/new.key || return
	rotated 1 2 3 && unchanged rotate 3 /tmp/new.key
}

waits_for_absent() {
	new_key
	stop_node 3 && rotate 1 /tmp/new.key &&
		rotate 2 /tmp/new.key | grep -F 'node 3 is unreachable' &&
		reboot_node 3 && rotate 3 /tmp/new.key && rotated 1 2 3
}

leaves_absent_behind() {
	new_key
	stop_node 3 && rotate 1 /tmp/new.key && rotate 2 /tmp/new.key --force && rotated 1 2 &&
		with_conf 3 up && rotate 3 /tmp/new.key && rotated 3
}

corrects_wrong_key() {
	new_key && rotate 1 /tmp/new.key -t 0.1 && new_key || return
	rotate 2 /tmp/new.key -t 0.1 && rotate 3 /tmp/new.key -t 0.1 && rotate 1 /tmp/new.key &&
		rotated 1 2 3
}

refuses_shared_key() {
	local status=0
	new_key
	cp "$(conf 1)" /tmp/host1/other.conf
	refuses 2 'also uses' rotate 1 /tmp/new.key || status=1
	rm /tmp/host1/other.conf
	return $status
}

begin "key rotate"
ok "a group with a tie-breaker starts" found
ok "it gets a learner" add_learner 4
ok "and another" add_learner 5
ok "one command on each host in turn rotates the key" under_load 1 rotates_in_turn
ok "a retired key is refused" refuses 2 'was retired' rotate 1 "$key_file"
ok "a key file that another group uses is refused" refuses_shared_key
for host in 4 5; do
	ok "learner $host is removed" px 1 -t 30 member remove kv $host
	stop_node $host
done
for step in 1 2 3 4 5 6 7 8 9; do
	ok "a rotation survives a kill at step $step and a restart" \
		under_load 1 rotation_survives $step
done
ok "a member that is down is not cut off" waits_for_absent
ok "unless that is forced, and then it can follow" leaves_absent_behind
ok "a mistaken key can be replaced" corrects_wrong_key
ok "nothing acknowledged is lost" holds_all 3

has_size() { is $(($2 << 20)) json_value ring_bytes "$(with_conf "$1" resize --size "$2M" -j)"; }

healthy_after_resize() {
	local size
	for size in 62 63 64; do
		has_size 1 $size && px 1 status kv --check || return
	done
}

fill() { # node count: values of 16 KiB
	lines_of "$(printf '%016384d' 0)" "$2" | px "$1" -t 10 propose kv --lines >/dev/null
}

trim_all() { px 1 trim kv "$(field 1 durable)" --all; }

# The start of the journals is then near the end of the rings.
wrap_around() { fill 1 260 && trim_all && fill 1 260 && trim_all; }

growth_survives() { # step size
	killed_at "$1" with_conf 1 resize --size "$2M" && reboot_node 1 &&
		has_size 1 "$2" && is_well 1 && unchanged with_conf 1 resize --size "$2M"
}

file_mib() { echo $(($(stat -c %s /tmp/1.img) >> 20)); }

# The kill has left stamps for a larger journal.  Once the copies have moved, the file stays long.
smaller_repetition() { # step, size, MiB of the file afterwards
	killed_at "$1" with_conf 1 resize --size $(($2 + 1))M && reboot_node 1 &&
		has_size 1 "$2" && is_well 1 && is "$3" file_mib && is_intact 1
}

# inspect checks the stamp of every sector.
is_intact() { stop_node "$1" && with_conf "$1" inspect && reboot_node "$1"; } # host

# Host 3 has a device of 20 MiB at first, so its last superblock copies lie in the added space.
grown_device_survives() { # step size
	killed_at "$1" with_conf 3 resize --size "$2M" && reboot_node 3 && is_intact 3
}

# A refusal after the formatting must not shorten the file of a node that has restarted meanwhile.
late_refusal() { # MiB of the file afterwards, command during the pause...
	local before pid
	before=$(stat -c %b /tmp/1.img)
	PAXOSCTL_STOP_AT=format nsenter --net=/run/netns/n1 \
		paxosctl resize "$(conf 1)" --size 60M -t 5 &
	pid=$!
	comes_true 20 grep -q '^State:.T' /proc/$pid/status && "${@:2}" && stop_node 2
	kill -CONT $pid
	! wait $pid && reboot_node 2 && px 1 propose kv refused && is_well 1 && is "$1" file_mib &&
		[ "$(stat -c %b /tmp/1.img)" -le $((before + 16)) ]
}

# Between the kill and the repetition, the node runs from whatever its file names.
move_survives() { # step
	local from to
	from=$(device_of 2)
	to=$([ "$from" = /tmp/2.img ] && disk_of 2 || echo /tmp/2.img)
	killed_at "$1" with_conf 2 resize "$to" --size 16M && reboot_node 2 &&
		with_conf 2 resize "$to" --size 16M && is_well 2 && is "$to" device_of 2 &&
		refuses 2 'has moved' start_stray "$from"
}

start_stray() { # device
	# shellcheck disable=SC2086 # several words
	px 5 group add kv --device "$1" $security --listen "$(address 5)"
}

stale_copy_is_refused() {
	killed_at configure with_conf 3 resize /tmp/3.img && reboot_node 3 && stop_node 3 &&
		refuses 2 'has changed since' start_stray /tmp/3.img && reboot_node 3
}

# Only the first superblock copy has the new size.
half_extension_starts() {
	stop_node 1 && dd if=/tmp/1.img of=/tmp/copy1 bs=4k skip=1 count=1 &&
		killed_at copy with_conf 1 resize --size 54M &&
		dd if=/tmp/copy1 of=/tmp/1.img bs=4k seek=1 conv=notrunc && reboot_node 1
}

catches_up_after_a_wait() {
	local pid
	PAXOSCTL_STOP_AT=format nsenter --net=/run/netns/n1 \
		paxosctl resize "$(conf 1)" --size "$1M" >/tmp/steps &
	pid=$!
	comes_true 20 grep -q '^State:.T' /proc/$pid/status && stop_node 2
	kill -CONT $pid
	comes_true 20 grep -q ^wait: /tmp/steps && sleep 1 && reboot_node 2 && wait $pid &&
		is 2 grep -c ^precopy: /tmp/steps
}

needed_node_stays() {
	stop_node 2 && refuses 3 'not safe to stop' with_conf 3 resize -t 5 && is_well 3 &&
		reboot_node 2
}

begin "resize"
echo "0 40960 linear $(raw_of 3) 0" | remap 3
ok "a group starts" found
heal 3
ok "its journals are trimmed near their end" wrap_around
ok "and wrap around" fill 1 260
ok "a growth that cannot hold the wrapped part is refused" \
	refuses 2 'use a size of at least' with_conf 1 resize --size 16400K
mib=24
for step in switch check allocate format precopy wait stop extend copy start 'done'; do
	ok "growing a file survives a kill at $step" under_load 2 growth_survives $step $((mib += 2))
done
for step in wait extend; do
	ok "a smaller size follows a kill at $step" smaller_repetition $step $((mib += 2)) $mib
done
ok "a smaller size follows a kill at switch" smaller_repetition switch $((mib += 2)) $((mib + 1))
ok "a refusal after the formatting restores the file" late_refusal $((mib + 1)) true
ok "or only frees its blocks, if the node has restarted" late_refusal 60 reboot_node 1
ok "a node starts after a cut between two superblock copies" half_extension_starts
for step in check format precopy wait stop copy configure retire start 'done'; do
	ok "a move survives a kill at $step" under_load 1 move_survives $step
done
ok "a copy whose source has run since never starts" stale_copy_is_refused
ok "a node that the quorum needs is not stopped" needed_node_stays
ok "the copy catches up again after a long wait" catches_up_after_a_wait 61
mib=36
for step in format wait stop extend copy; do
	ok "a device that has grown survives a kill at $step" \
		under_load 1 grown_device_survives $step $((mib -= 1))
done
ok "a wrapped journal grows to its whole block device" with_conf 3 resize
ok "a node is healthy once resize ends" healthy_after_resize
ok "the logs are the same" same_logs 3
for host in 1 2 3; do ok "node $host has every acknowledged value" holds_all $host; done
ok "a full file system does not lead to advice to shrink" \
	refuses 2 'on another file system' with_conf 1 resize --size 1000G
ok "a journal cannot shrink" refuses 2 'cannot shrink' with_conf 1 resize --size 16M
ok "another node's disk is not overwritten" \
	refuses 2 'is in use' with_conf 2 resize "$(disk_of 3)"
ok "inspect takes a configuration file" with_conf 1 inspect

# A journal is filling after 385 values, and its margin takes up to 192 more that are in flight.
overfill() { px 1 leader transfer kv 2 && ! fill 1 800; }

grows_when_full() {
	local i
	overfill && comes_true 30 refuses 4 '' px 1 status kv --check || return
	px 1 status kv | grep -F "paxosctl resize $(realpath "$(conf 1)") --size 32M" &&
		lacks 'tolerance -' px 1 status kv || return
	for i in 1 2 3; do has_size $i 32 || return; done
	is_well 1 && fill 1 100 && same_logs 3
}

keeps_a_node_without_key() {
	overfill && comes_true 30 says -2 field 1 tolerance &&
		mv "$(key_of 1)" /tmp/moved.key || return
	refuses 4 'would fail to restart after a stop: cannot open' with_conf 1 resize --size 32M &&
		is 1 field 1 incarnation && mv /tmp/moved.key "$(key_of 1)"
}

# The group never becomes safe to stop.  It begins to wait only for space when node 3 returns.
grows_once_all_are_up() {
	stop_node 3 && comes_true 30 says 2 field 1 up &&
		refuses 0 'bring back the missing voters' px 1 status kv || return
	has_size 1 32 &
	sleep 3
	is 1 field 1 incarnation && with_conf 3 up && wait $!
}

sole_voter_grows() {
	rm -rf /tmp/host? /tmp/*.img
	blank 1
	configure 1 /tmp/1.img 1
	with_conf 1 init --size 16M && is_well 1 &&
		refuses 4 'has 1 voter' with_conf 1 resize --size 32M &&
		! fill 1 800 && has_size 1 32 && is_well 1 && fill 1 100
}

begin "a full sole voter"
ok "it needs --force for a resize only until it is full" sole_voter_grows
begin "a full group"
ok "a group starts" found
ok "resize does not stop a node that could not start again" keeps_a_node_without_key
ok "resize notices a full group while it waits" grows_once_all_are_up
begin "another full group"
ok "a group starts" found
ok "one command on each host makes a full group writable" grows_when_full

backup_survives() { # step
	rm -f /tmp/backup.img
	killed_at "$1" px 2 backup kv /tmp/backup.img && [ ! -e /tmp/backup.img ] &&
		px 2 backup kv /tmp/backup.img && paxosctl inspect /tmp/backup.img
}

backup_while_trimmed() {
	local i
	for i in 1 2 3 4; do
		rm -f /tmp/backup.img
		{ fill 1 250 && trim_all && fill 1 100; } &
		px 2 backup kv /tmp/backup.img && paxosctl inspect /tmp/backup.img && wait $! ||
			return
	done
}

damaged_backup() {
	local file=/tmp/backup.img offset
	rm -f $file
	px 2 propose kv "a value to damage" && px 2 backup kv $file || return
	read -r offset _ < <(strings -t d -n 12 $file | grep -F -m 1 "a value to damage")
	echo damage | dd of=$file bs=1 seek="$offset" conv=notrunc &&
		refuses 2 'never replaces' px 2 backup kv $file
}

final_backup() {
	rm -f /tmp/backup.img /tmp/acked
	lines_of saved 20 | tee /tmp/acked | px 1 propose kv --lines >/dev/null &&
		px 2 backup kv /tmp/backup.img && is 600 stat -c %a /tmp/backup.img &&
		unchanged px 2 backup kv /tmp/backup.img && px 1 propose kv later &&
		refuses 2 'never replaces' px 2 backup kv /tmp/backup.img
}

# The backup is node 2's, and host 1 has lost its disk.
restores() {
	stop_cluster 3 2>/dev/null && rm /tmp/1.img &&
		refuses 2 'will be lost' with_conf 1 recover /tmp/backup.img && [ ! -e /tmp/1.img ] &&
		killed_at configure with_conf 1 recover /tmp/backup.img --force &&
		with_conf 1 recover /tmp/backup.img --force && holds_all 1 && log_lacks 1 later &&
		has_size 1 32 && unchanged with_conf 1 recover /tmp/backup.img --force
}

echo "# backup"
ok "a backup is consistent while the log is written and trimmed" backup_while_trimmed
for step in barrier copy commit; do
	ok "a backup survives a kill at $step" under_load 1 backup_survives $step
done
ok "a damaged backup is not reported as up to date" damaged_backup
ok "a backup is private, and is never replaced" final_backup
ok "no node starts from it" refuses 2 'is a backup' start_stray /tmp/backup.img
ok "recover restores it on another host" restores

prepare_loss() {
	found && lines_of kept 20 | tee /tmp/acked | px 1 propose kv --lines >/dev/null && same_logs 3
}

stopped_node_asks() {
	stop_node 3 && refuses 2 'still has a majority' with_conf 3 recover --force &&
		with_conf 3 up
}

# The survivor is the tie-breaker.
recovery_survives() { # step option...
	killed_at "$1" with_conf 3 recover --force "${@:2}" && with_conf 3 recover --force "${@:2}" &&
		px 3 -t 30 propose kv alone && holds_all 3 &&
		unchanged with_conf 3 recover --force "${@:2}"
}

lose_majority() { stop_node 1 && stop_node 2; } 2>/dev/null

old_members_stay_apart() {
	with_conf 1 up && with_conf 2 up && px 1 -t 30 propose kv apart && px 3 barrier kv &&
		log_lacks 3 apart && log_lacks 1 alone
}

new_host_joins() {
	# shellcheck disable=SC2034 # write_conf reads it
	uuid=$(field 3 cluster)
	blank 4
	configure 4 "$(disk_of 4)" 3 4
	with_conf 4 init --join --size 16M && px 3 member add kv 4 "$(address 4)" && is_well 4 &&
		px 3 -t 30 member promote kv 4 && holds_all 4 &&
		refuses 2 'still has a majority' with_conf 3 recover --force
}

begin "recover"
ok "a group has values" prepare_loss
ok "a group with a majority is refused" refuses 2 'still has a majority' with_conf 3 recover --force
ok "also if this node is stopped" stopped_node_asks
lose_majority
ok "without --force, the loss is only described" refuses 2 'will be lost' with_conf 3 recover
for step in listen stop salvage; do
	ok "a kill at $step leaves the old cluster" killed_at $step with_conf 3 recover --force
done
ok "a recovery survives a kill at configure" recovery_survives configure
ok "inspect shows the only member" eval 'with_conf 3 inspect | grep "^members *3  as salvaged"'
ok "the old members form no group with it" old_members_stay_apart
ok "a new host joins" new_host_joins

begin "recover from several disks"
ok "a group has values" prepare_loss
lose_majority
ok "the node's own disk is not overwritten" refuses 1 'add --to' with_conf 3 recover /tmp/1.img
ok "a merge survives a kill at configure" \
	killed_at configure with_conf 3 recover /tmp/1.img --to /tmp/3.img --force
ok "and a start from the old disk" with_conf 3 up
ok "and a kill at start" recovery_survives start /tmp/1.img --to /tmp/3.img

begin "the end"
ok "the kernel has no complaint" no_warning
