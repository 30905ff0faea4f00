# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl lock --address.  The group uses eth0, and the clients use eth1.  Host 4 is the client.

. ./locks/locks-lib.sh

both="--address 10.2.0.100 --address fd02::100"

add_service_network() {
	local i
	modprobe tun && ip link add br1 up type bridge mcast_snooping 0 || return
	for i in 1 2 3 4; do
		ip link add w$i up master br1 type veth peer name eth1 netns n$i || return
	done
}

remove_service_network() { printf 'link del %s\n' w{1..4} br1 | ip -batch -; }

# The client keeps its neighbor entries for hours, as routers do.
repair_service_network() {
	local i
	for i in 1 2 3 4; do
		ip link set w$i up master br1 && at $i ip link set eth1 up &&
			at $i ip address replace 10.2.0.$i/24 dev eth1 &&
			at $i ip address replace fd02::$i/64 dev eth1 nodad || return
	done
	for i in 1 2 3 4; do
		eventually has_link_local $i || return
	done
	at 4 sysctl -qw net.ipv{4,6}.neigh.eth1.base_reachable_time_ms=14400000 && forget
}

# Until then the host cannot resolve its IPv6 neighbors.
has_link_local() { at "$1" ip -6 address show eth1 scope link -tentative | grep inet6; } # host

forget() { at 4 ip neigh flush dev eth1; }

answers() { at 4 ping -q -c 1 -W 1 "$1"; } # address

mac_of() { at "$1" ip -o link show "${2:-eth1}" | sed 's/.*link.ether \([^ ]*\).*/\1/'; } # host [link]

served_by() { # host [address...]
	local address
	[ $# -gt 1 ] || set -- "$1" 10.2.0.100 fd02::100
	for address in "${@:2}"; do
		answers "$address" && at 4 ip neigh show "$address" | grep "$(mac_of "$1")" || return
	done
}

has_no_address() { lacks '10\.2\.0\.100|fd02::100' at "$1" ip address; } # host

# Job a serves both addresses on node 1.
floats() { lock_options=${1:-$both} pair 1 && forget && served_by 1; } # [options]

# An announcement would hide that solicitations get no answer.
after_announcements() { sleep 6 && forget; }

several_addresses() {
	floats "$both --address 10.2.0.101/24 --address fd02::101/64" && after_announcements &&
		served_by 1 10.2.0.10{0,1} fd02::10{0,1} && has_no_address 2 &&
		follows_promptly b a signal TERM a && served_by 2 10.2.0.10{0,1} fd02::10{0,1} &&
		has_no_address 1
}

usable_at_once() {
	lock 1 --address 'fd02::100/64 dev eth1' kv x -- ping -q -c 1 -W 1 -I fd02::100 fd02::4
}

others_are_not_answered() { floats && ! answers fd02::1:0:100 && forget && served_by 1; }

foreign_address_is_reported() {
	floats && at 2 ip address add 10.2.0.100/24 dev eth1 &&
		eventually grep 'another program has assigned 10.2.0.100 to eth1' b.log &&
		at 2 ip address del 10.2.0.100/24 dev eth1 && lacks 'another program' cat a.log
}

# Job b's host has a second interface on the link, which answers its own probes.
rival_is_reported() {
	local status=0
	ip link add w5 up master br1 type veth peer name eth2 netns n2 && at 2 ip link set eth2 up &&
		floats && at 2 arping -D -c 1 -I eth1 10.2.0.100
	signal TERM a && starts b && sleep 12 && lacks 'also answers' cat a.log b.log &&
		at 3 ip address add 10.2.0.100/24 dev eth1 && sleep 16 &&
		is 1 grep -c 'also answers for 10.2.0.100' b.log && grep -F "$(mac_of 3)" b.log && runs b ||
		status=1
	at 3 ip address del 10.2.0.100/24 dev eth1
	ip link del w5 && return $status
}

duplicate_is_detected() {
	floats && after_announcements && at 3 ip address add fd02::100/64 dev eth1 &&
		sleep 2 && at 3 ip address show eth1 | grep dadfailed &&
		at 3 ip address del fd02::100/64 dev eth1
}

vanish_when_fenced() {
	floats && cut_and_fence 1 && has_no_address 1 && served_by 2 && forget && served_by 2
}

restored_after() { floats && at 1 "$@" && sleep 1 && forget && served_by 1 && runs a; } # command...

# The client is cut off, without an event on either side, until the first announcements are over.
move_unnoticed() {
	floats && ip link set w4 nomaster && signal TERM a && starts b && sleep 5 &&
		ip link set w4 master br1 && ! answers 10.2.0.100
}

announced_periodically() { move_unnoticed && sleep 10 && served_by 2; }

announced_after_link_event() {
	move_unnoticed && at 2 ip link set eth1 address 02:00:00:00:02:22 && usleep 200000 &&
		served_by 2
}

moves_after() { # reason command...
	floats "--address 10.2.0.100/24 --address fd02::100/64" && follows_promptly b a "${@:2}" &&
		served_by 2 && has_no_address 1 && grep -F "$1" a.log
}

moves_at_once() { # command...
	local began
	floats && began=$(now_ms) && "$@" && follows b a &&
		holds "$(recorded b first) - $began <= 300" && served_by 2
}

arp_is_ignored() {
	local status=0
	floats && at 1 sysctl -qw net.ipv4.conf.eth1.arp_ignore=1 && follows b a && forget &&
		served_by 2 && grep -F arp_ignore a.log || status=1
	at 1 sysctl -qw net.ipv4.conf.eth1.arp_ignore=0 && return $status
}

own_address_returns() {
	floats && at 1 ip address del 10.2.0.1/24 dev eth1 && usleep 300000 &&
		at 1 ip address add 10.2.0.1/24 dev eth1 && stays_held 3 && forget && served_by 1
}

# The link keeps its carrier.  Host 4 stands for the clients' router.
port_is_dead() {
	echo 'ping -c 1 -W 1 10.2.0.4' >ping && chmod +x ping && floats "$both --check ./ping" &&
		ip link set w1 nomaster && follows b a && served_by 2
}

# The set-up that the guide recommends needs no check.
shared_port_is_dead() {
	local status=0
	lock_options="--address 10.1.0.100/24" pair 1 && answers 10.1.0.100 &&
		ip link set v1 nomaster && follows b a && answers 10.1.0.100 &&
		at 4 ip neigh show 10.1.0.100 | grep "$(mac_of 2 eth0)" || status=1
	ip link set v1 master br0 && return $status
}

# Job a's keeper has waited for the RTNL lock for some of these seconds when the command runs.
after_rtnl_was_held() { # seconds command...
	local keeper status=0
	keeper=$(pid_of a paxos-keeper) && dmsetup suspend disk5 || return
	at 1 lockload rtnl "$(disk_of 5)" &
	sleep "$1" && grep '^State:.D' "/proc/$keeper/status" && "${@:2}" || status=1
	dmsetup resume disk5 && wait $! && return $status
}

# Afterwards, a keeper that does not run has only the usual time again.
survives_rtnl() {
	local began
	floats && after_rtnl_was_held 15 runs a && forget && served_by 1 && began=$(now_ms) &&
		kill -STOP "$(pid_of a paxos-keeper)" && follows b a &&
		holds "$(recorded b first) - $began <= 5500"
}

rtnl_wait_is_limited() { floats && after_rtnl_was_held 67 is_gone a && follows b a && served_by 2; }

# As a network manager does when it applies its settings again.
bounce() { # host
	at "$1" ip link set eth1 down && sleep 2 && repair_service_network
}

both_links_bounce() {
	floats "--address 10.2.0.100/24 --address fd02::100/64" &&
		bounce 2 && eventually has_requests 1 2 && runs a && bounce 1 && follows b a &&
		served_by 2 && has_no_address 1
}

waits_for_its_link() {
	lock_options="--address fd02::100/64"
	at 1 ip link set eth1 down && launch 1 a &&
		eventually grep 'no interface is in the subnet of fd02::100' a.log && waits a &&
		repair_service_network && starts a && served_by 1 fd02::100
}

refusals() {
	refuses 2 'address of node 2' lock 1 --address 10.1.0.2 kv x -- true &&
		refuses 2 'assigned to eth1: choose an unused' lock 1 --address fd02::1 kv x -- true &&
		refuses 2 'broadcast address' lock 1 --address 10.2.0.255/24 kv x -- true &&
		refuses 1 'dev INTERFACE' lock 1 --address '10.2.0.100 label x' kv x -- true
}

with_repaired_network() { repair_service_network && "$@"; }

address_scenario() { scenario "$1" with_repaired_network "${@:2}"; } # name command...

begin_locks "floating addresses"
ok "the hosts get a second network" add_service_network
address_scenario "several IPv4 and IPv6 addresses move together" several_addresses
address_scenario "the command can bind to an IPv6 address at once" usable_at_once
address_scenario "solicitations for other addresses get no answer" others_are_not_answered
address_scenario "another host's duplicate address detection fails" duplicate_is_detected
address_scenario "a waiter warns if another program assigns the address" foreign_address_is_reported
address_scenario "the holder warns if another host answers for the address" rival_is_reported
address_scenario "the addresses vanish with a fenced holder" vanish_when_fenced
address_scenario "flushed addresses return" restored_after ip address flush dev paxoslock0
address_scenario "their device is brought up again" restored_after ip link set paxoslock0 down
address_scenario "a client that missed the move learns of it" announced_periodically
address_scenario "a link event causes an announcement" announced_after_link_event
address_scenario "the addresses leave a host without carrier" \
	moves_after 'eth1 has no carrier' ip link set w1 down
address_scenario "they do so within 0.3 s" moves_at_once ip link set w1 down
address_scenario "they move as fast when the command is killed" moves_at_once signal KILL a
address_scenario "they leave a host whose interface is down" \
	moves_after 'giving up' at 1 ip link set eth1 down
address_scenario "they leave a host that has lost its own address" \
	moves_after 'subnet of 10.2.0.100' at 1 ip -4 address flush dev eth1
address_scenario "they leave a host where their device was deleted" \
	moves_after 'cannot restore' at 1 ip link del paxoslock0
address_scenario "they leave a host that begins to ignore ARP requests" arp_is_ignored
address_scenario "with a check, they leave a host whose switch port is dead" port_is_dead
address_scenario "without a check, they do so if the group uses that port" shared_port_is_dead
address_scenario "they stay while the RTNL lock is held for longer than the lease" survives_rtnl
address_scenario "but not for more than a minute" rtnl_wait_is_limited
address_scenario "they stay if the host's own address returns at once" own_address_returns
address_scenario "they survive a restart of the waiter's link, and then of the holder's" both_links_bounce
address_scenario "a host queues only once its link works" waits_for_its_link
address_scenario "unusable addresses are refused" refusals
ok "the second network is removed" remove_service_network
end_locks
