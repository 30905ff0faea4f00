# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Three nodes with the default timing, behind the network stacks of servers.  The part log/stacks
# provides the programs and the drivers.  Run it in virtual time.
. ./hosts.sh
. ./traffic.sh

timing=

on_all() { # function, arguments...: call it with each node as its first argument
	local node
	for node in 1 2 3; do "$1" $node "${@:2}" || return; done
}

links_are_gone() { lacks '^[vw][123]$' ls /sys/class/net; }

# carries STACK [EVENT]: on a new network with this stack, a follower's values reach all nodes.
carries() {
	on_all stop_node 2>/dev/null
	: >/tmp/sent
	network_down 3 && comes_true 10 links_are_gone && network_up 3 && on_all "$1" && anew 3 &&
		lead 1 && stream_during 2 "${2:-true}" && on_all holds_sent
}

# Move the node's address from eth0 to the device "top".
use_top() { # node
	at "$1" ip addr flush dev eth0 && at "$1" ip link set top up &&
		at "$1" ip addr add "10.1.0.$1/24" dev top
}

bond() { # node name mode
	ip link add "w$1" up master br0 type veth peer name eth1 netns "n$1" &&
		at "$1" ip -batch - <<-EOF
			link set eth0 down
			link add $2 up type bond mode $3 miimon 100
			link set eth0 master $2
			link set eth1 master $2
		EOF
}

vlan_on_bond() {
	bond "$1" bond0 active-backup && at "$1" ip link add top link bond0 type vlan id 7 &&
		use_top "$1"
}

is_active() { refuses 0 "active_slave $1" at 1 ip -d link show bond0; } # link

fail_over() {
	is_active eth0 && cut_off 1 || return
	send &
	comes_true 5 is_active eth1
}

# Without the offload, the bond spreads the fragments of one value over both links.
reordering_bond() {
	bond "$1" top balance-rr && use_top "$1" &&
		at "$1" ethtool -K top tx-udp-segmentation off &&
		at "$1" tc qdisc add dev eth0 root netem delay 50us &&
		at "$1" tc qdisc add dev eth1 root netem delay 300us
}

vxlan() {
	at "$1" ethtool -K eth0 tx off >/dev/null &&
		at "$1" ip link add top type vxlan id 7 group 239.1.1.1 dev eth0 dstport 4789 &&
		use_top "$1" && at "$1" ip addr add "10.2.0.$1/24" dev eth0
}

set_mtu() { ip link set "v$1" mtu "$2" && at "$1" ip link set eth0 mtu "$2"; } # node bytes
huge_mtu() { set_mtu "$1" 65520; }
tiny_mtu() { set_mtu "$1" 576; }
jumbo_frames() { set_mtu "$1" 9000; }
lower_mtu() { on_all set_mtu 1460; }

flap() {
	at 1 ip link set eth0 down || return
	send &
	sleep 0.3 && at 1 ip link set eth0 up
}

firewall() {
	at "$1" sysctl -qw net.ipv4.conf.all.rp_filter=1 && at "$1" nft -f - <<-EOF
		add table ip wall
		add chain ip wall in { type filter hook input priority 0; policy drop; }
		add chain ip wall out { type filter hook output priority 0; }
		add rule ip wall in ct state established accept
		add rule ip wall in ct state new udp dport 7400 accept
	EOF
}

# The leader's sends fail with EPERM.
forbid_sends() {
	local before
	before=$(count_of 1 unsent) && at 1 nft add rule ip wall out drop || return
	send &
	sleep 0.3 && at 1 nft flush chain ip wall out && (($(count_of 1 unsent) > before))
}

paced() { at "$1" tc qdisc add dev eth0 root fq maxrate 200mbit; }

modprobe bonding max_bonds=0
modprobe -a 8021q vxlan sch_fq sch_netem nft_ct
make_batch 700 35
ok "a VLAN on an active-backup bond that fails over" carries vlan_on_bond fail_over
ok "a round-robin bond whose links differ by 250 us" carries reordering_bond
ok "VXLAN without checksum offload" carries vxlan
ok "an MTU of 65520, as with InfiniBand" carries huge_mtu
ok "an MTU of 576" carries tiny_mtu
ok "the MTU falls from 9000 to 1460 under load" carries jumbo_frames lower_mtu
ok "the leader's interface is down for 0.3 s" carries true flap
ok "conntrack, strict rp_filter, and a firewall that refuses sends for 0.3 s" \
	carries firewall forbid_sends
ok "fq at 200 Mbit/s" carries paced
ok "genl exports the netlink policies" refuses 0 type=U64 genl ctrl policy name paxos
