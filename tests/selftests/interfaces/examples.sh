# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The example for programs, run as it stands in the tree.

from_c() { # its slot is that of the value
	local slot
	slot=$(at 1 /selftests/example kv "from C" | sed -n 's/^slot \([0-9]*\)$/\1/p')
	[ -n "$slot" ] && px 1 -t 30 wait kv chosen "$slot" &&
		is "from C" px 1 learn kv --from "$slot" --count 1 --raw
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
network_up 3
ok "format two for the examples" format_disks 2
ok "start them" start_cluster 2
ok "a value from C" from_c
ok "a refusal" refuses 1 'refused: ' at 1 /selftests/example nope x
ok "an oversized value is refused with the limit" \
	refuses 1 '1 to 32768 bytes' at 1 /selftests/example kv "$(printf '%32769s' x)"
ok "stop one" stop_node 2
ok "without a quorum, the outcome is unknown" \
	refuses 1 'may still be chosen' at 1 /selftests/example kv x
ok "stop the other" stop_node 1
