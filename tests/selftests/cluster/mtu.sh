# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Paths that carry less than their ends: node 3 is behind a router, on a link of its own, and
# who sends too much there may or may not be told.  Run it in virtual time: on a busy host,
# heartbeats and retransmissions would inflate the datagram counts.
# Before that, paths that lose segmented sends and carry single datagrams.

# The host is the router.  All other links carry 9000 bytes.
build_path() {
	local i
	ip link set v3 nomaster
	for i in br0 v3; do
		ip addr add 10.1.0.254/32 dev $i && ip addr add fd01::fe/128 dev $i nodad || return
	done
	for i in 1 2; do
		ip link set "v$i" mtu 9000 && at "$i" ip link set eth0 mtu 9000 &&
			ip route add "10.1.0.$i" dev br0 && ip route add "fd01::$i" dev br0 &&
			at "$i" ip route add 10.1.0.3 via 10.1.0.254 &&
			at "$i" ip route add fd01::3 via fd01::fe &&
			at 3 ip route add "10.1.0.$i" via 10.1.0.254 &&
			at 3 ip route add "fd01::$i" via fd01::fe || return
	done
	ip link set br0 mtu 9000 && ip route add 10.1.0.3 dev v3 && ip route add fd01::3 dev v3 &&
		echo 1 >/proc/sys/net/ipv4/ip_forward &&
		echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
}

# What the router says of datagrams that are too large gets lost: "destination unreachable", and
# "packet too big" of IPv6, without whose other messages nobody finds anybody.
filter_icmp() {
	local i
	for i in 1 2 3; do
		tc qdisc add dev "v$i" root handle 1: prio bands 4 &&
			tc qdisc add dev "v$i" parent 1:4 netem loss 100% &&
			tc filter add dev "v$i" protocol ip parent 1: prio 1 u32 \
				match ip protocol 1 0xff match u8 3 0xff at 20 flowid 1:4 &&
			tc filter add dev "v$i" protocol ipv6 parent 1: prio 2 u32 \
				match ip6 protocol 58 0xff match u8 2 0xff at 40 flowid 1:4 || return
	done
}

hear_icmp() {
	local i
	for i in 1 2 3; do tc qdisc del dev "v$i" root || return; done
}

# Just below and above what one datagram has room for, what two have, and the largest.
sizes="1 900 1040 1100 1200 1400 2100 9000 32768"

mtus="9000 1500 1280"
! thorough || mtus="9000 1500 1400 1300 1280"

values() { # text that they begin with
	local n
	for n in $sizes; do
		printf '%-*s\n' "$n" "$1" | tr ' ' . | head -c "$n"
		echo
	done
}

# From the leader, which is not behind the router, and from node 3.
carries() { # MTU
	ip link set v3 mtu "$1" && at 3 ip link set eth0 mtu "$1" || return
	values "leader, $1" >/tmp/lines
	px "$(leader 1)" -t 20 propose kv --lines </tmp/lines >/dev/null || return
	cat /tmp/lines >>/tmp/all
	values "node 3, $1" >/tmp/lines
	px 3 -t 20 propose kv --lines </tmp/lines >/dev/null || return
	cat /tmp/lines >>/tmp/all
	px 3 -t 20 wait kv chosen "$(highest 3)" >/dev/null
}

# Whether node 3 sends so many datagrams at most for each value of 32 KiB: those that every path
# carries are 29, and a few more are votes and heartbeats.
sends() { # datagrams
	local before
	before=$(count_of 3 sent)
	lines_of "$(head -c 32765 /dev/zero | tr '\0' .)" 10 |
		px 3 -t 20 propose kv --lines >/dev/null &&
		[ $(($(count_of 3 sent) - before)) -le $(($1 * 10)) ]
}

# shellcheck disable=SC2016 # an awk program
udp_sends() {
	at 3 awk '/^Udp: [0-9]/ { n += $5 } /^Udp6OutDatagrams/ { n += $2 } END { print n }' \
		/proc/net/snmp /proc/net/snmp6
}

# UDP counts a send with segmentation offload once.
sends_in_bursts() {
	local datagrams calls
	datagrams=$(count_of 3 sent) && calls=$(udp_sends) && sends 27 &&
		((2 * ($(udp_sends) - calls) < $(count_of 3 sent) - datagrams))
}

all_learnt() { same_logs 3 && logs_hold /tmp/all 3; }

led_from_before() { [ "$(leader 1)" != 3 ] || px 1 -t 20 leader transfer kv 1; }

over() { # family
	local mtu
	: >/tmp/all
	ok "IPv$1: three nodes, one of them behind a router" format_disks 3
	ok "they start" start_cluster 3 "$1"
	ok "another one leads" led_from_before
	# First without: what a host was told it remembers.
	ok "nobody is told of what is too large" filter_icmp
	for mtu in $mtus; do
		ok "values of 1 to 32768 bytes get over a path of $mtu" carries "$mtu"
		case $mtu in
		9000) ok "in datagrams that fill it" comes_true 20 sends 9 ;;
		1500) ok "in datagrams that fill it, in bursts" comes_true 20 sends_in_bursts ;;
		esac
	done
	ok "everybody is told" hear_icmp
	for mtu in $mtus; do
		ok "values of 1 to 32768 bytes get over a path of $mtu, still" carries "$mtu"
	done
	ok "everybody has learnt all of them" all_learnt
	ok "stop" stop_cluster 3
}

# Only a segmented send is an IPv4 packet of 2048 bytes or more.
drop_segmented_sends() {
	local i
	for i in 1 2 3; do
		echo "qdisc add dev v$i root handle 1: prio bands 4 priomap" 3{,,,}{,,,}
		echo "qdisc add dev v$i parent 1:4 netem loss 100%"
		echo "filter add dev v$i protocol ip parent 1: prio 1 u32 match u16 0 0xf800 at 2 flowid 1:1"
		echo "filter add dev v$i protocol arp parent 1: prio 2 u32 match u8 0 0 flowid 1:1"
	done | tc -batch -
}

# Start a group, and print the microseconds that 30 values of 32 KiB take through a follower.
time_large_values() { # the most segments in one packet
	local i began
	for i in 1 2 3; do at $i ip link set eth0 gso_max_segs "$1" || return; done
	{ format_disks 3 --size 16M && start_cluster 3 && led_from_before; } >/dev/null || return
	lines_of "$(printf '%32765s' large)" 30 >/tmp/lines
	began=${EPOCHREALTIME/./}
	px 3 propose kv --lines </tmp/lines >/dev/null && echo $((${EPOCHREALTIME/./} - began))
}

faulty_offload_costs_little() {
	local off on
	drop_segmented_sends && netem 3 delay 1ms &&
		off=$(time_large_values 1) && stop_cluster 3 && on=$(time_large_values 65535) || return
	echo "# 30 values of 32 KiB: $off us without offload, $on us with a faulty one" | tee /tmp/offload
	((on <= 2 * off))
}

offload_returns() {
	hear_icmp && netem 3 off && sleep 1 && comes_true 5 sends_in_bursts && stop_cluster 3
}

. ./devices.sh
devices_up 3
network_up 3
ok "if segmented sends vanish, values take at most twice as long as without offload" \
	faulty_offload_costs_little
cat /tmp/offload
ok "offload is used again once the path carries it" offload_returns
ok "a router in front of node 3" build_path
over 4
over 6
network_down 3
