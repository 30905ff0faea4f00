# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Snapshot directories that are much smaller than the journals.  The state stays at 200 kB.
. /library/servers.sh

start_servers() {
	local host
	new_group 3 || return
	for host in 1 2 3; do
		mkdir "/tmp/server$host" "$(directory $host)" && mkfifo /tmp/server$host/input &&
			mount -t tmpfs -o size=1m,uid=65534 none "$(directory $host)" || return
	done
	serve 1 2 3
}

overwrite() { # times
	local i
	for ((i = 0; i < $1; i++)); do fill 1 4 || return; done
}

# The peers' snapshots are then 2 MB behind their logs.
write_past_snapshots() {
	overwrite 35 && save_and_trim 1 2 3 && overwrite 10
}

gets_the_state() {
	kill_server 3 && rm "$(directory 3)"/* && serve 3 && px 3 wait kv restored
}

# As after a crash during the restore of a peer's snapshot.
prefers_the_fetched_snapshot() {
	local data
	data=$(directory 3)
	kill_server 3 && cp -p "$data/snapshot" "$data/snapshot.fetched" &&
		echo old >"$data/snapshot" &&
		paxosctl backup --offline "$data" /tmp/fetched.backup && serve 3 &&
		[ ! -e "$data/snapshot.fetched" ] && [ ! -e "$data/snapshot.damaged" ]
}

unmount() {
	local host
	for host in 1 2 3; do
		kill_server $host && umount "$(directory $host)" || return
	done
}

begin_group "directories of 1 MB"
check "the servers start" start_servers
check "they save and trim" write_past_snapshots
check "a host that has lost its directory gets the state back" gets_the_state
check "the group accepts more than its journals hold" overwrite 50
check "a backup and a restart use a snapshot that was fetched" prefers_the_fetched_snapshot
check "the servers are stopped" unmount
