# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The module and the host's network stack: counters, peer addresses, offload, gateways and VRFs.
. ./hosts.sh

ip_batch() { printf '%s\n' "${@:2}" | at "$1" ip -batch -; } # host command...

# shellcheck disable=SC2016 # awk programs
udp_received() { # family
	if [ "$1" = 4 ]; then
		at 1 awk '/^Udp: [0-9]/ { print $2 }' /proc/net/snmp
	else
		at 1 awk '/^Udp6InDatagrams/ { print $2 }' /proc/net/snmp6
	fi
}

udp_counts() { # family
	local before
	before=$(udp_received "$1") && format_disks 2 && start_cluster 2 "$1" &&
		[ "$(udp_received "$1")" -gt "$before" ]
}

unknown_peer_needs_lost_quorum() {
	refuses 2 'not in the configuration' px 1 peer add kv 5 "$(address 5)" && stop_node 2 &&
		is_state 1 no-quorum 'no quorum' && px 1 peer add kv 5 "$(address 5)"
}

# shellcheck disable=SC2154 # lib.sh sets key_file
refuses_addresses() {
	local address
	for address in 0.0.0.0 224.0.0.1 255.255.255.255 '[::]' '[ff05::1]' '[::ffff:10.1.0.2]'; do
		refuses 2 'not a unicast address' px 1 peer add kv 2 "$address:7400" || return
	done
	refuses 2 'not assigned to this host' px 2 group add kv --device "$(disk_of 2)" \
		--key-file "$key_file" --listen "$(address 1)"
}

for family in 6 4; do
	begin "counters of IPv$family"
	ok "UDP over IPv$family counts the received datagrams" udp_counts $family
done
ok "an unknown peer's address is accepted only without a quorum" unknown_peer_needs_lost_quorum
ok "unusable addresses are refused" refuses_addresses

# UDP counts a send with segmentation offload once, and the module counts each of its datagrams.
# shellcheck disable=SC2016 # an awk program
udp_sends() { at 2 awk '/^Udp: [0-9]/ { print $5 }' /proc/net/snmp; }

segments_a_value() {
	local datagrams calls
	datagrams=$(count_of 2 sent) && calls=$(udp_sends) &&
		px 2 -b propose kv "$(printf %032000d 0)" >/dev/null || return
	if (($(count_of 2 sent) - datagrams - ($(udp_sends) - calls) > 10)); then echo yes; else echo no; fi
}

# The kernel refuses segmented sends to a device without checksum offload.
retries_refused_offload() {
	anew 2 && px 1 leader transfer kv 1 && is yes segments_a_value &&
		at 2 ethtool -K eth0 tx off && is no segments_a_value &&
		at 2 ethtool -K eth0 tx on && is no segments_a_value &&
		sleep 1 && is yes segments_a_value
}

begin "segmentation offload"
ok "after a refusal, a node segments again only a second later" retries_refused_offload

# Such a value takes about 29 datagrams of the size that fits every path, or 25 that fill this link.
fills_the_link() {
	local before sent
	before=$(count_of 2 sent) &&
		lines_of "$(printf %032000d 0)" 5 | px 2 propose kv --lines >/dev/null || return
	sent=$(($(count_of 2 sent) - before))
	echo "$sent datagrams"
	((sent <= 5 * 27))
}

ok "probes find the MTU of the link" comes_true 5 fills_the_link

# Host 2 reaches host 1 through host 4 or 5.  The route stays valid when one of them dies.
survives_a_dead_gateway() {
	local host gateway
	for host in 4 5; do
		at $host sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0
	done
	ip_batch 2 "nexthop add id 4 via 10.1.0.4 dev eth0" "nexthop add id 5 via 10.1.0.5 dev eth0" \
		"nexthop add id 9 group 4/5" "route add 10.1.0.1 nhid 9" && anew 2 &&
		px 2 propose kv before || return
	gateway=$(at 2 ip route get 10.1.0.1 from 10.1.0.2 | sed -n 's/.*via 10.1.0.\(.\).*/\1/p')
	cut_off "$gateway" && at 2 ip neigh change "10.1.0.$gateway" dev eth0 nud probe &&
		sleep 8 && px 2 -t 10 propose kv after
}

begin "two gateways"
ok "a node stops using a dead gateway" survives_a_dead_gateway

works_in_a_vrf() { # family
	format_disks 2 && start_cluster 2 "$1" && px 2 propose kv small &&
		px 2 propose kv "$(printf %020000d 0)" && same_logs 2 && stop_cluster 2
}

survives_a_new_vrf() { # family
	format_disks 2 && start_cluster 2 "$1" &&
		ip_batch 2 "link del red" "link add red up type vrf table 10" "link set eth0 master red" \
			"addr replace fd01::2/64 dev eth0 nodad" &&
		px 2 -t 20 propose kv after && stop_cluster 2
}

ambiguous_address_is_refused() {
	ip_batch 2 "link add blue up type vrf table 11" "addr add 10.1.0.2/32 dev blue" &&
		refuses 2 'several VRFs' start_node 2 2
}

begin "VRFs"
ip_batch 2 "nexthop del id 4" "nexthop del id 5"
if at 2 ip link add red up type vrf table 10 2>/dev/null; then
	ip_batch 2 "link set eth0 master red" "addr replace fd01::2/64 dev eth0 nodad"
	ok "a node listens on an IPv4 address in a VRF" works_in_a_vrf 4
	ok "a node listens on an IPv6 address in a VRF" works_in_a_vrf 6
	ok "IPv4 works after the VRF is created again" survives_a_new_vrf 4
	ok "IPv6 works after the VRF is created again" survives_a_new_vrf 6
	ok "an address that two VRFs have is refused" ambiguous_address_is_refused
	ip_batch 2 "link set eth0 nomaster" "addr replace fd01::2/64 dev eth0 nodad" \
		"link del red" "link del blue"
else
	skip "a node listens in a VRF" "the kernel has no VRF driver"
fi

add_cable() {
	ip link add cable netns n1 type veth peer name cable netns n2 &&
		ip_batch 1 "link set cable up" "addr add fe80::1/64 dev cable nodad" &&
		ip_batch 2 "link set cable up" "addr add fe80::2/64 dev cable nodad"
}

survives_a_new_link() {
	# shellcheck disable=SC2317 # start_cluster calls it
	address() { echo "[fe80::$1%cable]:7400"; }
	add_cable && anew 2 && at 1 ip link del cable && add_cable && px 2 -t 20 propose kv after &&
		is "$(address 2)" field 2 address && at 1 ip link del cable
}

begin "link-local addresses"
ok "link-local addresses work after their link is created again" survives_a_new_link
begin "end of routes"
ok "no kernel warning" no_warning
