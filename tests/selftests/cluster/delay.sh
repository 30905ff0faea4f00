# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Message delays, counted in virtual time: run in a guest with --virtual-time, on
# disks that are memory.

disk_of() { echo "/dev/ram$(($1 - 1))"; }

delay_ms=20

write_us() { # node
	px "$1" -j propose kv value | sed -n 's/.*"latency_us":\([0-9]*\).*/\1/p'
}

# This includes the start of paxosctl.
read_us() { # node
	local start=${EPOCHREALTIME/./}
	px "$1" barrier kv >/dev/null && echo $((${EPOCHREALTIME/./} - start))
}

# takes DELAYS write_us|read_us: the median of 15 requests on a follower, rounded down.
takes() {
	local node i us
	node=$(follower 3) || return
	us=$(for ((i = 0; i < 15; i++)); do "$2" "$node"; done | sort -n | sed -n 8p)
	echo "$us us of $delay_ms ms delays"
	((us / (delay_ms * 1000) == $1))
}

start_delayed() { format_disks 3 && start_cluster 3 && netem 3 delay ${delay_ms}ms; }
stop_delayed() { netem 3 off && stop_cluster 3; }

insmod /paxos.ko
modprobe brd rd_nr=3 rd_size=40960
network_up 3
for options in "--learn leader" "--learn broadcast"; do
	ok "start ($options)" start_delayed
	ok "a follower's write takes two message delays ($options)" takes 2 write_us
	ok "a follower's barrier takes two message delays ($options)" takes 2 read_us
	ok "stop ($options)" stop_delayed
done
options=
