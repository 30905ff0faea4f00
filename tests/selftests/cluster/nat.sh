# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Node 3 runs behind a published UDP port of host 3, as in a container.  Its namespace is "n9".
. ./hosts.sh

make_container() {
	modprobe -a nf_tables nft_nat nft_masq nft_chain_nat && ip netns add n9 &&
		at 3 ip link add d0 type veth peer name eth0 netns n9 &&
		at 3 ip addr add 172.17.0.1/24 dev d0 && at 3 ip link set d0 up &&
		at 9 ip link set eth0 up && at 3 sysctl -qw net.ipv4.ip_forward=1 &&
		at 3 nft -f - <<-'END'
			table ip nat {
				chain pre { type nat hook prerouting priority -100; }
				chain post { type nat hook postrouting priority 100; ip saddr 172.17.0.0/24 masquerade; }
			}
		END
}

publish() { # the container's address
	at 9 ip addr add "$1/24" dev eth0 && at 9 ip route add default via 172.17.0.1 &&
		at 3 nft add rule ip nat pre iif eth0 udp dport 7400 dnat to "$1"
}

udp_timeouts() { at 3 sysctl -qw net.netfilter.nf_conntrack_udp_timeout{,_stream}="$1"; } # seconds

# The old translations expire, and the peers' retries then create entries without one.
unpublish() {
	at 3 nft flush chain ip nat pre && at 9 ip addr flush dev eth0 && udp_timeouts 1 && sleep 2 &&
		cut_off 3 && sleep 3 && udp_timeouts 30 && plug_in 3 && sleep 4
}

all_are_healthy() {
	local i
	for i in 1 2 9; do comes_true 30 px $i status kv --check --strict || return; done
	px 9 -t 10 propose kv "from the container"
}

starts() {
	write_conf 1 1 2 3 && write_conf 2 1 2 3 && write_conf 3 1 2 3 &&
		sed -i '/^\[group\]/a node = 3\nlisten = 0.0.0.0:7400' "$(conf 3)" &&
		make_container && publish 172.17.0.2 && px 1 init "$(conf 1)" &&
		px 2 init "$(conf 2)" && px 9 init "$(conf 3)" && all_are_healthy
}

rejoins() {
	px 9 down kv && unpublish && publish 172.17.0.3 && px 9 up "$(conf 3)" && all_are_healthy &&
		lacks '10.1.0.3:7400' px 1 peer list kv && lacks 'member move' px 1 status kv
}

# As after a join, only the log tells node 1 the address of node 3.
is_recorded() {
	px 1 member move kv 3 10.1.0.3:7401 && px 1 member move kv 3 10.1.0.3:7400 && stop_node 1 &&
		write_conf 1 1 2 && px 1 up "$(conf 1)" && all_are_healthy &&
		lacks '10.1.0.3:7400' px 1 peer list kv
}

begin "a published port"
ok "five disks" devices_up 5
for host in 1 2 3; do blank $host; done
ok "a node starts behind a published port" starts
ok "it rejoins from a translated port after a restart, and no advice records that port" rejoins
ok "a translated port does not contradict the address in the log" is_recorded
ok "the node knows its public address" refuses 0 "node 3 is" px 9 --idempotent leader transfer kv 10.1.0.3
stop_node 9
ip netns del n9
begin "end of nat"
