# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Delay, loss and bottlenecks.  Node N sends on its eth0, and receives from the bridge's port vN.

# Segment on the sender's device, so that the bridge's ports drop single packets and not GSO trains.
segments() { # most in one packet
	local i
	for ((i = 1; i <= nodes; i++)); do
		at $i ip link set eth0 gso_max_segs "$1"
	done
	segmented=$(($1 == 1))
}

# links RTT_US [LOSS_PERCENT]: the loss applies to each direction.  The senders cannot see either.
links() {
	local i
	[ "${2:-0}" = 0 ] || [ "${segmented-}" = 1 ] || segments 1
	for ((i = 1; i <= nodes; i++)); do
		echo "qdisc replace dev v$i root handle 1: netem limit 100000" \
			"delay $(($1 / 2))us loss ${2:-0}%"
	done | tc -batch -
	shaped=1
}

# switch_queue RATE BYTES NODE...: a bottleneck in the network, on the way to each of the nodes.
# It follows the delay of links().
switch_queue() {
	local i
	segments 1
	for i in "${@:3}"; do
		echo "qdisc add dev v$i parent 1:1 handle 2: tbf rate $1 burst 3100 limit $2"
	done | tc -batch -
}

# sender_queue SENDER RATE BYTES NODE...: a bottleneck on the sender's host, on the way to each of
# the nodes.  Unlike netem, tbf leaves the packets that it queues charged to the socket's buffer.
sender_queue() {
	local i
	{
		echo "qdisc add dev eth0 root handle 1: prio bands 7 priomap" 0{,,,}{,,,}
		for i in "${@:4}"; do
			echo "qdisc add dev eth0 parent 1:$((i + 1)) tbf rate $2 burst 3100 limit $3"
			echo "filter add dev eth0 parent 1: protocol ip u32" \
				"match ip dst 10.1.0.$i flowid 1:$((i + 1))"
		done
	} | at "$1" tc -batch -
	shaped_senders+=" $1"
}

# Prints the packets that all bottlenecks have forwarded and dropped.
bottleneck_counts() {
	{ tc -s qdisc show && at "$leader" tc -s qdisc show; } | awk '
		$1 == "qdisc" { kind = $2 }
		$1 == "Sent" && kind == "tbf" { sent += $4; dropped += $7 }
		END { print sent + 0, dropped + 0 }'
}

perfect_links() {
	local i
	[ -z "${shaped-}" ] || for ((i = 1; i <= nodes; i++)); do
		echo "qdisc del dev v$i root"
	done | tc -batch -
	for i in ${shaped_senders-}; do
		at "$i" tc qdisc del dev eth0 root
	done
	[ "${segmented-}" != 1 ] || segments 65535
	shaped='' shaped_senders=''
}
