# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Take-overs with the fastest profile.  The holder is cut off from the group and keeps running.  Its
# address belongs to no link, so only the fence removes it.

. ./locks/locks-lib.sh

rounds=50
floating=10.9.0.100

# The command first records the addresses that the previous holder's host still has.
contend() { # node job, node of the holder
	launch "$1" "$2" sh -c "nsenter --net=/run/netns/n$3 ip -o address >$2.seen; exec witness run $2"
}

# The rounds vary the leader, and the time of the cut within the periods of the timers.
take_over() { # round
	local old=$(($1 % 2 + 1)) new=$((2 - $1 % 2)) cut
	contend $new "job$(($1 + 1))" $old && eventually has_requests 3 2 && lead $(($1 % 3 + 1)) &&
		at $old ip address | grep -F $floating && usleep $((300000 + $1 * 61803 % 100000)) &&
		runs "job$1" && cut_off $old && cut=$(now_ms) && sleep 1.1 &&
		follows "job$(($1 + 1))" "job$1" && grep -F "10.1.0.$old/" "job$(($1 + 1)).seen" &&
		lacks $floating cat "job$(($1 + 1)).seen" &&
		echo $(($(recorded "job$(($1 + 1))" first) - cut)) >>durations &&
		plug_in $old && is_current $old
}

never_overlap() {
	local round
	contend 1 job0 2 && starts job0 || return
	for ((round = 0; round < rounds; round++)); do
		take_over $round || return
	done
	note "the take-overs took, in ms: $(xargs <durations)"
	holds "$(sort -n durations | tail -n 1) <= 1000"
}

modprobe tun
timing="--heartbeat 20 --election 100" begin_locks "the fastest profile"
lock_options="--lease 0.5 --margin 0.1 --address $floating"
scenario "$rounds take-overs need at most 1 s each, and neither commands nor addresses overlap" never_overlap
lock_options=
end_locks
