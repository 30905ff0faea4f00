# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl create and join with host names, two networks, locks, retain and systemd.
. ./enroll-lib.sh

# as_host HOST COMMAND...: the host's own name resolves as on Debian.
as_host() {
	printf '10.1.0.%s host%s\n' 1 1 2 2 3 3 4 4 | sed "s/^10.1.0.$1 /127.0.1.1 /" >/etc/hosts &&
		"${@:2}"
}

named_hosts() {
	local i
	founders=(host1 host2 host3)
	paxosctl genkey --output /tmp/named.key && unchanged paxosctl genkey --output /tmp/named.key &&
		cp -p /tmp/named.key /tmp/enroll.key || return
	for i in 1 2 3; do
		rebuild $i && as_host $i create $i --tie-breaker host3 --retain 10 --single-copy allow || return
	done
	as_host 1 settled 3 1 && is true field 3 never_lead && is false field 1 never_lead &&
		on 1 status kv | grep ' host3$' && on 1 -j member list kv | grep -F '"name":"host1"' &&
		px 1 trim kv "$(chosen 1)" --all && rebuild 3 &&
		as_host 3 join 3 host1 && is true field 3 never_lead && is true field 3 keep_copy &&
		rebuild 4 && as_host 4 join 4 host1 --replace host2 && is 10 field 4 retain &&
		as_host 1 settled 3 1 && on 1 member list kv | grep ' host4$'
}

shared_file() {
	local i
	for i in 1 2 3; do
		wipe $i && paxosctl config new "$(disk_of $i)" host1 host2 host3 --key-file "$key_file" \
			--output "$(conf $i)" && sed -i "s/^cluster.*/cluster = $uuid/" "$(conf $i)" &&
			as_host $i on $i init "$(conf $i)" || return
	done
	px 1 -t 20 wait kv ready &&
		refuses 2 "exists" paxosctl config new /dev/vda host1 --key-file "$key_file" --output "$(conf 1)"
}

[ ! -e /etc/hosts ] || cp /etc/hosts /tmp/hosts.saved
echo 'hosts: files' >/etc/nsswitch.conf
begin "host names"
ok "hosts are created, rebuilt and replaced by name, with a tie-breaker" named_hosts
begin "one file with host names"
ok "init needs neither node nor listen, nor a port" shared_file
rm /etc/hosts
[ ! -e /tmp/hosts.saved ] || mv /tmp/hosts.saved /etc/hosts

lock_group() {
	[ -e /sys/fs/cgroup/cgroup.procs ] || mount -t cgroup2 none /sys/fs/cgroup || return
	insmod /paxos_lock.ko && new_group --for locks --gid 1234 && px 1 lock kv one -c true && rebuild 4 &&
		stop_node 2 && join 4 10.1.0.1 --replace 2 && px 4 lock kv one -c true && settled 3 1 3 4
}

wiped_lock_server() {
	rebuild 3 && join 3 10.1.0.1 && mkdir /sys/fs/cgroup/app && chown -R 65534 /sys/fs/cgroup/app &&
		echo $BASHPID >/sys/fs/cgroup/app/cgroup.procs &&
		at 3 setpriv-full --reuid 65534 --regid 1234 --clear-groups paxosctl lock kv one -c true
}

machine_group() {
	new_group --for machine && rebuild 4 && join 4 10.1.0.1 --tie-breaker && is machine field 4 kernel
}

table() { at "$1" cat /proc/net/paxos_table; }
update() { at "$1" sh -c "echo $1 10 100 16 >/proc/net/paxos_table"; }

wiped_machine_server() {
	insmod /paxos_table.ko && px 1 wait kv restored && update 1 &&
		comes_true 10 refuses 0 " w1=10 " table 1 && rmmod paxos_table && rebuild 2 &&
		insmod /paxos_table.ko && join 2 10.1.0.1 && update 2 &&
		comes_true 10 refuses 0 " w1=10 w2=10 " table 2 && rmmod paxos_table
}

begin "locks"
ok "a lock group is created, and a host replaced" lock_group
ok "a wiped server grants locks to the application's user" wiped_lock_server
begin "a kernel state machine"
ok "a new host gets the group's kind" machine_group
ok "a wiped server restores the state" wiped_machine_server
ok "paxos_lock unloads" comes_true 10 rmmod paxos_lock

ip link add br1 up type bridge
for host in 1 2 3 4 5; do
	ip link add "w$host" type veth peer name eth1 netns "n$host"
	ip link set "w$host" master br1 up
	at $host ip link set eth1 up
	at $host ip addr add "10.2.0.$host/24" dev eth1
done

second_network() {
	local i
	founders=("10.1.0.1,10.2.0.1" "10.1.0.2,10.2.0.2" "10.1.0.3,10.2.0.3")
	new_group && rebuild 4 && stop_node 2 && join 4 10.1.0.1 --replace 10.1.0.2 &&
		grep -F 10.2.0.4:7400 "$(conf 4)" && stop_node 3 &&
		comes_true 5 refuses 0 10.2.0.4:7400 px 1 peer list kv && sleep 1 &&
		ip link set br0 down && px 1 -t 5 propose kv "on the second network" || return
	for i in 1 4; do stop_node $i || return; done
	for i in 1 4; do on $i up "$(conf $i)" || return; done
	px 1 -t 20 propose kv "after a restart" && ip link set br0 up && on 3 up "$(conf 3)" &&
		sleep 12 && settled 3 1 3 4
}

# Each file is written before the other host is a member.
both_new() {
	rebuild 2 && rebuild 5 && killed_at start join 2 10.1.0.1 && killed_at start join 5 10.1.0.1 &&
		join 2 && join 5 && comes_true 5 refuses 0 10.2.0.5:7400 px 2 peer list kv &&
		refuses 0 10.2.0.2:7400 px 5 peer list kv && settled 5 2 5 && unchanged join 2 &&
		unchanged join 5
}

begin "two networks"
ok "the members reach a new host on both, also after a restart" second_network
ok "two hosts that join at once reach each other on both" both_new
ip link set br0 up
ip link del br1
for host in 1 2 3 4 5; do ip link del "w$host"; done

other_port() {
	founders=(10.1.0.{1,2,3}:7401)
	new_group --tie-breaker 10.1.0.3 --retain 1000 && is true field 3 never_lead && settled 3 1 &&
		px 1 member move kv 2 10.1.0.2 && lacks :7400 px 1 member list kv && wipe 3 && rebuild 4 &&
		refuses 0 "gets retain = 1000" join 4 10.1.0.1:7401 --replace 10.1.0.3 && settled 3 1 4
}

secondary_address() {
	at 3 ip address add 10.1.0.33/24 dev eth0 && wipe 4 && rebuild 3 &&
		join 3 10.1.0.1:7401 --address 10.1.0.33:7401 --replace 10.1.0.4 && rebuild 3 &&
		join 3 10.1.0.1:7401 && settled 3 1 3
}

# As behind a firewall, host 5 receives only replies to its temporary port.
port_rule() { # add|del
	local i
	for i in 1 2 3; do at $i ip rule "$1" to 10.1.0.5 dport 7401 blackhole || return; done
}

unreachable_port() {
	port_rule add && rebuild 5 && refuses 3 "this host's firewall" join 5 10.1.0.1:7401 -t 5
}

begin "addresses and ports"
ok "a host without a port has the group's port" other_port
ok "a rebuilt host replaces its node at a secondary address" secondary_address
ok "a host that the members cannot reach is told to check its firewall" unreachable_port
port_rule del
at 3 ip address del 10.1.0.33/24 dev eth0

# The fake systemctl remembers what it was asked to do.
with_systemd() {
	local command=(paxosctl create solo 127.0.0.1:7411 --device "$(disk_of 1)")
	mkdir -p /run/systemd/system /tmp/fake && wipe 1 && ip link set lo up || return
	# shellcheck disable=SC2016 # expanded by the fake
	printf '%s\n' '#!/bin/sh' 'case $2 in' 'is-enabled) grep -q enable /tmp/fake/log ;;' \
		'is-active) grep -q start /tmp/fake/log ;;' 'cat) ;;' \
		'*) echo "$2 $3" >>/tmp/fake/log ;;' 'esac' \
		>/tmp/fake/systemctl && chmod +x /tmp/fake/systemctl && PATH=/tmp/fake:$PATH || return
	PAXOSCTL_KILL_AT=enable refuses 137 "" "${command[@]}" && lacks ^note: "${command[@]}" &&
		grep -x "enable paxos@solo.service" /tmp/fake/log &&
		grep -x "start paxos@solo.service" /tmp/fake/log && unchanged "${command[@]}" &&
		paxosctl down solo && refuses 5 "systemctl start paxos@solo" paxosctl status solo &&
		refuses 0 "group solo: /etc/paxos/solo.conf configures it" paxosctl status
}

begin "systemd"
ok "create enables the unit, and status names a stopped group" with_systemd
rm -rf /run/systemd/system /etc/paxos/solo.*
