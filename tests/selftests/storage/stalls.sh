# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Requests on a node whose disk hangs or cannot be used.
. ./hosts.sh

# paxosctl has a timeout of its own, so check that the kernel has ended the request.
times_out() { # node arguments...
	at "$1" timeout 2 paxosctl -t 0.3 "${@:2}"
	case $? in 2 | 3 | 4) is 0 field "$1" pending ;; *) false ;; esac
}

disk_requests=("propose kv x" "trim kv 1" "snapshot-installed kv 99999" "claim set kv a 1"
	       "claim del kv a")
other_requests=("barrier kv" "leader transfer kv 2" "member remove kv 2")

each_times_out() { # node requests...
	local request
	for request in "${@:2}"; do
		echo "$request"
		# shellcheck disable=SC2086 # several words
		times_out "$1" $request || return
	done
}

each_is_refused() { # node exit text requests...
	local request
	for request in "${@:4}"; do
		# shellcheck disable=SC2086 # several words
		refuses "$2" "$3" px "$1" -t 0.3 $request || return
	done
}

cannot_vote() { # node reason-code
	comes_true 10 is "$2" field "$1" reason_code && is false field "$1" can_vote &&
		is false field "$1" can_serve &&
		is false field "$1" safe_to_stop && [ "$(field "$1" tolerance)" -le 0 ]
}

only_anonymous_proposals_are_withdrawn() { # node
	refuses 4 withdrawn px "$1" -t 0.3 propose kv x && px "$1" stats kv --reset >/dev/null &&
		! px "$1" -t 0.3 propose kv x --client 7 --seq 1 &&
		is 0 count_of "$1" withdrawn && is 1 count_of "$1" unknown
}

# Each proposal leaves a vote that waits for the disk, until there is no room for another.
fill_the_send_queue() {
	anew 3 && lead 1 && sleep 1 && dmsetup suspend disk3 &&
		lines_of "propose kv" 700 >/tmp/batch && times_out 3 -B /tmp/batch >/dev/null
}

barrier_is_current() { # node
	local slot
	px 1 propose kv latest >/dev/null && slot=$(chosen 1) &&
		[ "$(chosen "$1")" -lt "$slot" ] && px "$1" barrier kv | grep "^slot $slot "
}

begin "a write never completes"
ok "a proposal in flight times out when the send queue is full" fill_the_send_queue
ok "so does every request that needs the disk" each_times_out 3 "${disk_requests[@]}"
ok "a barrier is granted, and covers a slot that the node has not learned" barrier_is_current 3
ok "the node reports that it cannot vote" cannot_vote 3 disk-hung
dmsetup resume disk3
ok "it recovers with its disk" same_logs 3

# The partition stands in for a node that has stopped receiving, which has the same status.
hears_nothing() {
	local status=0
	dmsetup suspend disk3 && values 1 1 && cut_off 3 &&
		comes_true 15 refuses 0 'cannot tell whether' px 3 status kv &&
		lacks 'tolerance|UDP' px 3 status kv || status=1
	plug_in 3 && dmsetup resume disk3 && same_logs 3 && return $status
}

ok "a node with a hung disk does not blame its silent peers" hears_nothing

stop_awaits_the_write() {
	dmsetup suspend disk3 && values 1 1 && comes_true 10 is disk-hung field 3 reason_code || return
	px 3 -t 60 group del kv &
	sleep 5
	kill -0 $! && dmsetup resume disk3 && wait $! && start_node 3 3 && same_logs 3
}

ok "a stop waits for the write in flight, and the node restarts" stop_awaits_the_write

# Resizing a queue freezes it until its requests have completed, and this read does not.
freeze_the_queue() {
	modprobe loop && anew 3 && lead 1 && stop_node 3 && losetup /dev/loop7 "$(disk_of 3)" &&
		sed -i "s|$(disk_of 3)|/dev/loop7|" /tmp/start3 && px 3 -B /tmp/start3 &&
		is_well 3 && sleep 3 && dmsetup suspend disk3 || return
	dd if=/dev/loop7 of=/dev/null bs=4096 skip=3000 count=1 &>/dev/null &
	sleep 0.5
	sh -c 'echo 17 >/sys/block/loop7/queue/nr_requests' &>/dev/null &
	sleep 0.5
	times_out 3 propose kv "blocks the engine"
}

begin "submitting a write blocks"
ok "a proposal in flight times out while the engine is blocked" freeze_the_queue
ok "so does every other kind of request" \
	each_times_out 3 "${disk_requests[@]}" "${other_requests[@]}"
ok "trims and claims may still complete" \
	each_is_refused 3 3 'may still complete' "trim kv 1" "claim set kv a 1" "claim del kv a"
ok "a snapshot is withdrawn" each_is_refused 3 4 'nothing was changed' "snapshot-installed kv 99999"
ok "a queued proposal with a client id is not withdrawn" only_anonymous_proposals_are_withdrawn 3
ok "the node reports that it cannot vote" cannot_vote 3 engine-stalled
dmsetup resume disk3
ok "it recovers with its disk" eval 'px 3 propose kv again && same_logs 3'

start_fails() {
	local status=0
	format_disks 1 && flakey 1 1 error_writes | remap 1 && kernel_listens && watch 1 || return
	start_node 1 1 && cannot_vote 1 start-failed && kernel_said "group kv: $(reason 1)" &&
		comes_told '"state":"suspended","was":"starting".*"start-failed"' || status=1
	watch_off && return $status
}

needs_exclusive_open() { at 1 ./rawclient add "$(disk_of "$1")" | grep 'EINVAL .* O_EXCL'; } # host

begin "unusable disks"
losetup -d /dev/loop7
ok "a node whose start failed reports that it cannot vote" start_fails
ok "it does not withdraw a proposal with a client id" only_anonymous_proposals_are_withdrawn 1
ok "it refuses the requests that need only its disk" each_is_refused 1 3 'has stopped' "${disk_requests[@]:1}"
ok "it withdraws the others" each_is_refused 1 4 'this node is not active' "${other_requests[@]}"
ok "a device that is not opened exclusively is refused" needs_exclusive_open 2
ok "also if another file has it exclusively" needs_exclusive_open 1
if [ ! -e /sys/module/null_blk ] && modprobe null_blk zoned=1 zone_size=16 gb=1; then
	ok "a zoned device is refused" \
		eval 'at 1 ./rawclient add /dev/nullb0 exclusive | grep "zoned devices are not"'
	rmmod null_blk
else
	skip "a zoned device is refused" "cannot load null_blk with zones"
fi
begin "end of stalls"
ok "no kernel warning" no_warning
