# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Two zeroed blocks stop a lone voter, and two on each disk stop a group.  Salvage recovers the log.

. ./hosts.sh

fill() { # nodes
	local i
	devices_up 4 && format_disks "$1" && start_cluster "$1" || return
	for i in 1 2 3 4 5 6 7 8 9; do
		px 1 propose kv "acknowledged value $i" || return
	done
	field 1 log_id >/tmp/old_log && sleep 1 && stop_cluster "$1"
}

# Two blocks in a row, so that parity can restore only the second.
lose() { # node value
	dd if=/dev/zero of="$(disk_of "$1")" bs=4096 count=2 conv=notrunc,fsync 2>/dev/null \
		seek=$(($(offset_of "$1" "acknowledged value $2") / 4096))
}

is_led_to_salvage() { # node nodes
	start_node "$1" "$2" && is_state "$1" forgotten salvage &&
		refuses 0 "paxosctl salvage $(disk_of "$1") --to BLANK" px "$1" status kv &&
		stop_node "$1" && refuses 4 "salvage --to" paxosctl inspect "$(disk_of "$1")" &&
		refuses 4 "add --to BLANK" paxosctl salvage "$(disk_of "$1")" --force
}

# Both superblock copies at the start, and the first batches.
is_refused_without_its_start() { # node nodes
	dd if=/dev/zero of="$(disk_of "$1")" bs=4096 count=4 conv=notrunc,fsync 2>/dev/null &&
		refuses 2 "copies 0,1 are corrupt: replace or salvage" start_node "$1" "$2" &&
		refuses 4 "salvage --to" paxosctl inspect "$(disk_of "$1")"
}

has_values() { # host numbers
	[ "$(px "$1" learn kv --raw | sed -n 's/^acknowledged value //p' | tr -d '\n')" = "$2" ]
}

# Host 4 runs the salvaged node.
starts() { start_joined 4 && is_well 4 && px 4 -t 30 propose kv after; }

gains_member() { # numbers
	join_node 2 7 4 && px 2 peer add kv 1 "$(address 4)" &&
		px 4 -t 60 member add kv 7 "$(address 2)" && px 4 -t 60 member promote kv 7 &&
		px 2 -t 60 propose kv "two voters" && has_values 2 "$1"
}

marks_one_slot() { # host
	[ "$(px "$1" -j learn kv | grep -c '"ballot":"1.1","origin":65535,"type":"noop"')" = 1 ] &&
		[ "$(px "$1" -j learn kv | grep '"lost":true' | cut -d , -f 1)" = '{"slot":3' ] &&
		refuses 0 "(lost in a salvage)" px "$1" learn kv
}

lone_voter_continues() {
	local salvage=(paxosctl salvage "$(disk_of 1)" --to "$(disk_of 4)" --force)
	refuses 4 "missing: slot 3" "${salvage[@]}" &&
		"${salvage[@]}" -b --skip-missing 2>&1 >/dev/null | grep "missing: slot 3" &&
		refuses 2 "use a blank device" "${salvage[@]}" --skip-missing && starts &&
		has_values 4 13456789 && marks_one_slot 4 &&
		refuses 0 "from log $(</tmp/old_log), identical through slot 2" px 4 status kv
}

# The last value is in slot 10.  A leader that was elected during the stop adds a no-op.
disks_are_merged() {
	local before log
	log=$(</tmp/old_log)
	before=$(cat "$(disk_of 1)" "$(disk_of 2)" "$(disk_of 3)" | md5sum)
	paxosctl salvage "$(disk_of 1)" --from "$(disk_of 2)" --from "$(disk_of 3)" \
		--to "$(disk_of 4)" --latest --force && starts && has_values 4 123456789 &&
		px 4 status kv | grep -E "from log $log, identical through slot 1[0-9]" &&
		[ "$(cat "$(disk_of 1)" "$(disk_of 2)" "$(disk_of 3)" | md5sum)" = "$before" ]
}

trims_and_restarts() {
	px 4 trim kv 5 && stop_node 4 && start_joined 4 && is_well 4 &&
		px 4 -t 60 propose kv "after a restart"
}

begin "a lone voter"
blank 4
ok "nine values" fill 1
lose 1 2
ok "the advice leads to salvage" is_led_to_salvage 1 1
ok "it continues without the lost slot, only on request" lone_voter_continues
ok "a new member gets the values" gains_member 13456789
ok "and sees which slot was lost" marks_one_slot 2

begin "three voters that each lose other values"
for i in 1 2 3 4; do blank $i; done
ok "nine values" fill 3
for i in 1 2 3; do
	lose $i $((2 * i))
	ok "node $i is led to salvage" is_led_to_salvage $i 3
done
ok "so is node 1 after losing the start of its disk" is_refused_without_its_start 1 3
ok "the merged log has every value, and the old disks are unchanged" disks_are_merged
ok "a new member gets the values" gains_member 123456789
ok "the salvaged node trims and restarts" trims_and_restarts
for i in 2 4; do
	ok "stop node $i of the salvaged group" stop_node $i
done
