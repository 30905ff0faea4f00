# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# What paxosctl shows, advises and refuses when the key-value example is in trouble.
. /library/servers.sh

shows() { soon refuses 0 "$2" px "$1" status kv; } # host text

is_strictly_well() { soon px "$1" status kv --strict; } # host

# Hosts 1 and 2 are servers with small file systems, and host 3 is a tie-breaker.
start_servers() {
	local host
	new_group 3 || return
	for host in 1 2; do
		mkdir "/tmp/server$host" "$(directory $host)" && mkfifo /tmp/server$host/input &&
			mount -t tmpfs -o size=2m,uid=65534 none "$(directory $host)" || return
	done
	serve 1 2 && ask 1 SET precious 42 && is_strictly_well 3 &&
		shows 3 '2   libpaxos     ready' && shows 1 '3   libpaxos     none'
}

names_the_cause() {
	local host
	for host in 1 2; do
		! dd if=/dev/zero of="$(directory $host)/other" bs=1M || return
	done
	for _ in {1..60}; do fill 1 4 || break; done
	for host in 1 3; do
		shows $host "No space left on device): correct that" &&
			lacks "paxosctl trim" px $host status kv &&
			lacks "retain =" px $host status kv || return
	done
	note "$(px 3 status kv)"
}

refuses_trims() {
	local host slot
	for host in 1 2 3; do
		slot=$(field $host durable) &&
			refuses 2 "has saved its state only" px $host trim kv "$slot" || return
	done
}

recovers() {
	kill_server 1 && kill_server 2 && rm "$(directory 1)/other" "$(directory 2)/other" &&
		serve 1 2 && soon ask 1 SET a b && is 42 ask 2 GET precious && is_strictly_well 3
}

notices_a_crash() {
	kill_server 2 && ask 1 SET a c &&
		soon refuses 4 "'libpaxos' has failed" px 2 status kv --check &&
		px 1 status kv --check &&
		soon refuses 4 "node 2: libpaxos has failed" px 1 status kv --strict &&
		refuses 2 "no reachable host other than node 1" px 3 member remove kv 1 &&
		serve 2 && px 2 wait kv restored && is_strictly_well 1
}

unmount() {
	kill_server 1 && kill_server 2 && umount "$(directory 1)" "$(directory 2)"
}

blank_learner() {
	new_group 1 && serve 1 && ask 1 SET precious 42 && values 1 3000 && ask 1 SAVE &&
		soon trimmed_past 1 2000 && add_host 2 2 1 &&
		refuses 3 "has not been started here" px 2 -t 5 wait kv restored &&
		refuses 2 "node 2 is not known to have the state" px 1 member replace kv 1 2
}

restored_learner() {
	launch 2 && px 2 wait kv restored && px 1 member replace kv 1 2 && kill_server 1 &&
		stop_node 1 && serving 2 && is 42 ask 2 GET precious
}

begin_group "two servers and a tie-breaker"
check "every host shows the application of each" start_servers
check "with full directories, the advice names that cause and no trim" names_the_cause
check "a trim of unsaved writes is refused on every host" refuses_trims
check "the writes survive a restart" recovers
check "a killed server is unhealthy, and the other one cannot be removed" notices_a_crash
check "the servers are stopped" unmount

begin_group "a replacement with retain" --retain 100
check "a host without the state is not restored, and replaces nobody" blank_learner
check "it replaces the server once it has the state" restored_learner
