# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# One block of each disk is zeroed while the group is down.  Every node rebuilds it from parity.

nine_values() { # nodes
	local i
	format_disks "$1" && start_cluster "$1" || return
	for i in 1 2 3 4 5 6 7 8 9; do
		px 1 -t 30 propose kv "acknowledged value $i" || return
	done
	same_logs "$1" && stop_cluster "$1"
}

zero_block() { # node offset
	[ -n "$2" ] && dd if=/dev/zero of="$(disk_of "$1")" bs=4096 count=1 seek=$(($2 / 4096)) \
		conv=notrunc,fsync 2>/dev/null
}

zero_value() { zero_block "$1" "$(offset_of "$1" "acknowledged value $2")"; } # node value

inspect_predicts_a_start() { # node
	local report status=0
	report=$(paxosctl -j inspect "$(disk_of "$1")") || status=$?
	echo "$report"
	[ $status = 4 ] && grep -q 'can be rebuilt from parity' <<<"$report" &&
		grep -q '"lost":0' <<<"$report" && ! grep -q forgotten <<<"$report"
}

each_loses_a_value() { # nodes
	local i
	for ((i = 1; i <= $1; i++)); do
		zero_value "$i" $((2 * i)) && inspect_predicts_a_start "$i" || return
	done
}

# That batch is from the bootstrap, before slot 1 chose the log format.
each_loses_its_first_block() { # nodes
	local i
	for ((i = 1; i <= $1; i++)); do
		zero_block "$i" 8192 && inspect_predicts_a_start "$i" || return
	done
}

nothing_is_lost() { # nodes
	local i
	dmesg -c >/dev/null
	start_cluster "$1" && px 1 -t 30 propose kv after && same_logs "$1" || return
	for ((i = 1; i <= $1; i++)); do
		is_well "$i" && px "$i" learn kv --raw >/tmp/log &&
			is 9 grep -c "acknowledged value" /tmp/log || return
	done
	dmesg >/tmp/log && is "$1" grep -c "rebuilt from parity: rewritten" /tmp/log
}

disks_are_repaired() { # nodes
	local i
	stop_cluster "$1" || return
	for ((i = 1; i <= $1; i++)); do
		paxosctl inspect "$(disk_of "$i")" || return
	done
}

. ./hosts.sh
begin "zeroed blocks"
for nodes in 3 1; do
	ok "$nodes voters: nine values are acknowledged" nine_values $nodes
	for loss in each_loses_a_value each_loses_its_first_block; do
		ok "$nodes voters: ${loss//_/ }, and inspect predicts a start" $loss $nodes
		ok "$nodes voters: all vote, and have every value" nothing_is_lost $nodes
		ok "$nodes voters: the blocks were rewritten" disks_are_repaired $nodes
	done
done
