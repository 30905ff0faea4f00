# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Setting a group up: host names under real resolvers, and the advice for an operator's slips.
# The guest needs libnss_myhostname.so.2 and dnsmasq.  Host 4 is the name server, and mostly down.
. ./enroll-lib.sh

echo "nameserver 10.1.0.4" >/etc/resolv.conf
echo "multi on" >/etc/host.conf

# named HOST ARGUMENT...: the dynamically linked paxosctl, which loads the NSS modules in $sources.
# /etc/hosts has the other hosts, and this one at $own if that is set; @ stands for its number.
named() {
	local i
	for i in 1 2 3; do
		if [ $i != "$1" ]; then echo "$prefix$i host$i"; else echo "${own:+${own/@/$i} host$i}"; fi
	done >/etc/hosts
	echo "hosts: $sources" >/etc/nsswitch.conf
	echo "host$1" >/proc/sys/kernel/hostname
	PAXOS_STATE_DIR=/tmp/host$1/state at "$1" /bin/paxosctl "${@:2}"
}

create_named() { named "$1" create "$(conf "$1")" "${@:2}" --device "$(disk_of "$1")"; } # host hosts...
create_listing() { local founders=("${@:2}"); create "$1"; } # host hosts...
keep_key() { cp -p "$(key_of 1)" /tmp/enroll.key; }
serves() { px "$1" -t 10 propose kv value; }
restarts() { stop_node "$1" && named "$1" up "$(conf "$1")" && serves "$1"; }
bridge() { at 1 ip link add docker0 up type bridge && at 1 ip addr add 172.17.0.1/16 dev docker0; }

named_group() {
	local i
	wipe 3 && wipe 2 && wipe 1 && create_named 1 host1 host2 host3 && keep_key || return
	for i in 2 3; do rebuild $i && create_named $i host1 host2 host3 || return; done
	serves 1
}

# As with version 0.7.0: the file has no listen setting, and the node is bound to its one address.
existing_file() {
	named_group && is 0.0.0.0:7400 field 1 address && stop_node 1 &&
		sed -i '/^listen/d' "$(conf 1)" && own=10.1.0.@ named 1 up "$(conf 1)" &&
		is "$(address 1)" field 1 address && serves 1 && named 1 config diff "$(conf 1)"
}

second_address() {
	bridge && named 1 up --reload "$(conf 1)" && named 1 -t 20 wait kv safe-to-stop && restarts 1
}

explicit_listen() {
	stop_node 1 && own=10.1.0.@ named 1 up "$(conf 1)" && cp "$(conf 1)" /tmp/kv.saved &&
		sed -i '1a listen = 10.1.0.1:7400' "$(conf 1)" &&
		named 1 config diff "$(conf 1)" && sed -i 's/^listen.*/listen = 0.0.0.0:7400/' "$(conf 1)" &&
		refuses 2 "requires a restart" named 1 up --reload "$(conf 1)" && cp /tmp/kv.saved "$(conf 1)"
}

late_address() {
	stop_node 1 && at 1 ip addr del 10.1.0.1/24 dev eth0 || return
	named 1 up "$(conf 1)"
	at 1 ip addr add 10.1.0.1/24 dev eth0 && serves 1
}

begin "the host's own name comes from nss-myhostname"
sources="files myhostname dns" prefix=10.1.0. own=
ok "a file without listen agrees with a node that is bound to the host's address" existing_file
ok "the node reloads and restarts after its host has got a second address" second_address
ok "an explicit listen setting is still compared exactly" explicit_listen
ok "the node works if it starts while only that second address exists" late_address
ok "a host with two addresses creates a group" named_group
prefix=fd01::
ok "it also creates an IPv6 group" named_group
at 1 ip link del docker0

lone_ipv6_host() {
	wipe 3 && at 3 ip addr del 10.1.0.3/24 dev eth0 || return
	create_named 3 host3:7401
	at 3 ip addr add 10.1.0.3/24 dev eth0 && is '[::]:7401' field 3 address
}

later_host() { sed -i /^listen/d "$(conf 2)" && restarts 2; }
ipv6_names() { named_group && restarts 1 && is "$(address 1 6)" field 1 address; }

ok "a single host without IPv4 listens on IPv6" lone_ipv6_host
begin "names in /etc/hosts while the name server is down"
sources="files dns" own=fd01::@
ok "an IPv6 group is created, and its node restarts at its listed address" ipv6_names
own=127.0.1.1
ok "a later host also restarts if its own name is 127.0.1.1" later_host

# Each name has an address of both families.
with_dns() { # command...
	local i records=() server status=0
	for i in 1 2 3; do records+=("--host-record=host$i,10.1.0.$i,fd01::$i"); done
	nsenter --net=/run/netns/n4 dnsmasq --no-daemon --no-hosts --no-resolv --log-queries \
		"${records[@]}" >/tmp/dns.log 2>&1 &
	server=$!
	comes_true 5 grep started /tmp/dns.log && "$@" || status=1
	kill $server
	return $status
}

from_dns() {
	named_group && is "$(address 1)" field 1 address && : >/tmp/dns.log &&
		named 2 config check "$(conf 2)" && is 1 grep -acF 'query[A] host1 ' /tmp/dns.log
}

begin "names in DNS"
sources=dns
ok "hosts prefer IPv4, bind their own address, and ask once for a name" with_dns from_dns

first_host() { wipe 3 && wipe 2 && wipe 1 && create 1 && keep_key; }

other_key() {
	first_host && rebuild 2 && create 2 && paxosctl genkey --output "$(key_of 3)" &&
		refuses 0 "copy the right key" create 3 &&
		comes_true 5 refuses 0 "copy the right key" on 1 status kv &&
		lacks '--cluster|tolerance -' on 3 status kv &&
		cp -p /tmp/enroll.key "$(key_of 3)" && create 3 && serves 3
}

extra_host() {
	local began
	first_host && rebuild 2 && create 2 && rebuild 3 && began=$SECONDS &&
		refuses 4 "repeat paxosctl create with the right one" create 3 10.1.0.4 &&
		((SECONDS - began < 10)) && comes_true 5 refuses 0 "node 3: another voter list" on 1 status kv &&
		lacks 'forgotten|durable state' on 1 status kv && create 3 && serves 3
}

omitted_host() {
	first_host && rebuild 2 && refuses 2 "list the same hosts" create_listing 2 10.1.0.2 10.1.0.3 &&
		[ ! -e "$(conf 2)" ] && paxosctl genkey --output "$(key_of 3)" &&
		refuses 2 "list the same hosts" create_listing 3 10.1.0.2 10.1.0.3 &&
		create 2 && rebuild 3 && create 3 && serves 2
}

# Host 1 listens on all addresses, and sends from another than its listed one.
other_source() {
	wipe 3 && wipe 2 && wipe 1 && at 1 ip addr add 10.1.0.11/24 dev eth0 || return
	local status=0 hosts=(10.1.0.11 10.1.0.2)
	create_named 1 host1 10.1.0.2 && keep_key && rebuild 2 &&
		create_listing 2 "${hosts[@]}" || status=1
	at 1 ip addr del 10.1.0.11/24 dev eth0
	return $status
}

longer_list() {
	wipe 3 && wipe 2 && wipe 1 && create_named 1 host1 &&
		refuses 0 "no member at host3, and create adds none" create_named 1 host1 host2 host3 &&
		keep_key && rebuild 2 && join 2 10.1.0.1 && stop_node 2 &&
		create_named 1 host1 host2 host3 -t 1 2>&1 | tee /tmp/output | grep "no member at host3" &&
		lacks "no member at host2" cat /tmp/output
}

begin "slips"
sources=files prefix=10.1.0. own=127.0.1.1
ok "create and status name a key from an earlier group, and the advice works" other_key
ok "a host too many fails at once, and the advice works" extra_host
ok "a list that omits a waiting host is refused, and the advice works" omitted_host
ok "a listed host may send from another address" other_source
ok "a longer list adds no host, and create warns although its name is 127.0.1.1" longer_list
begin "end of enroll-setup"
rm /etc/{hosts,host.conf,resolv.conf,nsswitch.conf}
