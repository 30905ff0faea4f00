# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Redis with retain, salvage and reformatted disks.  Runs in virtual time.
. ./enroll-lib.sh
. ./redis/redis-lib.sh

# Other values fill the log more cheaply than Redis commands do.
survives_retain() {
	fresh_group && serve_all && counts 1 20 20 && values 1 1500 && sleep 2 || return
	is 1 field 1 first && kill_servers && serve_all && has_count 1 20 && same_data
}

retain_stops_at_snapshot() {
	local slot
	slot=$(about 1 executed)
	save_snapshot 1 && counts 1 5 25 && values 1 1500 && comes_true 20 trimmed_past 1 1000 &&
		sleep 2 && [ "$(field 1 first)" -le $((slot + 1)) ] &&
		kill_server 1 && serve 1 && has_count 1 25
}

# While they have space, the peers keep the slots of an absent member, so they trim by hand.
rejoins_by_claim() {
	stop_node 3 && counts 1 5 30 && values 1 3000 && has_count 1 30 && has_count 2 30 &&
		save_snapshot 1 && save_snapshot 2 && px 1 trim kv 5001 --force &&
		px 2 trim kv 5001 --force && start_node 3 3 && has_count 3 30 && is_well 3 &&
		redis_logged 3 "loaded a peer's snapshot"
}

# Only one host runs Redis, so by default the others would keep the second copy of every slot.
reload_with_retain() { # host
	write_conf "$1" 1 2 3 &&
		sed -i "1a retain = 100\nsingle-copy = allow\ngid = $redis_users\ngid-snapshots = yes" \
			"$(conf "$1")" &&
		px "$1" up --reload "$(conf "$1")"
}

retain_enabled_later() {
	fresh_group && serve 1 && counts 1 20 20 && kill_server 1 && stop_cluster 3 &&
		timing='' start_cluster 3 && reload_with_retain 1 && reload_with_retain 2 &&
		values 1 1500 && sleep 2 || return
	# Host 2 has no server, so it trims only what host 1 has saved.
	is 1 field 1 first && is 1 field 2 first && serve 1 && has_count 1 20 && saved 1 &&
		comes_true 20 trimmed_past 2 1000
}

skipped_ahead() {
	stop_node 3 && values 1 3000 && has_count 1 20 && saved 1 &&
		options="$options --retain 100 --single-copy allow" start_node 3 3 &&
		comes_true 60 trimmed_past 3 3000 && serve 3 && has_count 3 20
}

survives_module_reload() {
	stop_cluster 3 && rmmod paxos && insmod /paxos.ko && start_cluster 3 && has_count 1 20 &&
		counts 1 1 21 && has_count 3 21
}

salvage_disk() { paxosctl salvage "$(disk_of 1)" --force && start_node 1 1 && is_well 1; }

salvage_first() { stop_cluster 3 && salvage_disk; }

survivor_keeps_data() {
	fresh_group && serve 1 && counts 1 20 20 && saved 1 && counts 1 5 25 && kill_server 1 &&
		salvage_first && serve 1 && has_count 1 25 && counts 1 1 26
}

newcomer_gets_data() { # count
	join_node 4 4 1 && serve 4 && px 1 -t 60 member add kv 4 "$(address 4)" &&
		has_count 4 "$1" && counts 4 1 $(($1 + 1)) && kill_server 4 && serve 4 &&
		has_count 4 $(($1 + 1))
}

salvaged_under_server() {
	fresh_group && serve 1 && counts 1 20 20 && saved 1 && counts 1 5 25 && salvage_first &&
		has_count 1 25 && counts 1 1 26 && kill_server 1 && serve 1 && has_count 1 26
}

# The procedure of paxos-redis(7), with the disk of host 1 and the newer snapshot of host 2.
adopts_newer_snapshot() {
	local slot
	fresh_group && serve 2 && counts 2 5 5 && stop_node 1 && has_count 2 5 && values 2 600 &&
		counts 2 5 10 && saved 2 && slot=$(about 2 saved) && kill_server 2 && stop_node 2 &&
		stop_node 3 && salvage_disk && mkdir /tmp/redis1 && cp /tmp/redis2/dump.rdb /tmp/redis1 &&
		launch 1 && redis_logged 1 "slot $slot has writes that the salvaged log lacks" &&
		values 1 $((slot - $(chosen 1))) && keep='' trusted=$slot serve 1 &&
		comes_true 20 trimmed_past 1 "$slot" && kill_server 1 && serve 1 && counts 1 1 11
}

reformatted_under_server() {
	fresh_group && serve 1 && counts 1 20 20 && saved 1 && cp /tmp/redis1/dump.rdb /tmp/backup &&
		is OK rc 1 set unsaved-key 1 && stop_cluster 3 && fresh_group && rejects_backup 1 &&
		grep -l unsaved-key /tmp/redis1/dump.rdb.kept-*
}

backup_on_longer_log() { serve 2 && counts 2 30 30 && launch 1 && rejects_backup 1; }

backup_before_bootstrap() {
	kill_servers && stop_cluster 3 && format_group && start_node 1 3 && serve 1 &&
		refuses 0 TRYAGAIN rc 1 get n && start_node 2 3 && start_node 3 3 && rejects_backup 1
}

follows_advice() {
	is_well 2 && serve 2 && counts 2 3 3 && mv /tmp/redis1/dump.rdb /tmp/redis1/old.rdb &&
		serve 1 && has_count 1 3
}

# Redis does not verify a file whose checksum is zero.
corrupt_snapshot() { # node, old text, new text
	local file=/tmp/redis$1/dump.rdb offset
	offset=$(strings -t d "$file" | awk -v text="$2" 'index($2, text) { print $1 + index($2, text) - 1 }') &&
		printf %s "$3" | dd of="$file" bs=1 seek="${offset:?}" conv=notrunc &&
		dd if=/dev/zero of="$file" bs=1 count=8 seek=$(($(wc -c <"$file") - 8)) conv=notrunc
}

has_repaired() { rc 1 incr ticks && is 1 about "$1" repairs; } # node

repairs_newcomer() {
	fresh_group && serve_all && comes_true 20 is 2 about 1 rules && counts 1 20 20 && saved 1 &&
		saved 2 && kill_server 3 && stop_node 3 && px 1 -t 60 member remove kv 3 &&
		join_node 4 4 1 2 && serve 4 && px 1 -t 60 member add kv 4 "$(address 4)" &&
		has_count 4 20 && comes_true 20 is OK rc 4 paxos.health &&
		is OK rc 4 set word right && saved 4 && kill_server 4 &&
		corrupt_snapshot 4 right wrong && serve 4 && comes_true 20 has_repaired 4 &&
		has_count 4 20 && is right rc 4 get word && is 0 about 1 repairs && is 0 about 2 repairs
}

import_survives_salvage() {
	local token=1111111111111111
	is OK rc 1 flushall && is OK rc 1 paxos.import begin $token && kill_servers &&
		stop_node 4 && stop_node 2 && stop_node 1 && salvage_disk && serve 1 &&
		comes_true 20 eval 'rc 1 get n | grep "import is running"' &&
		is OK rc 1 paxos.import end $token && counts 1 1 1
}

keeps_claimed_slots() {
	fresh_group && serve_all && px 1 claim set kv audit 10 && counts 1 20 20 && save_snapshot 1 &&
		comes_true 20 trimmed_past 1 10 && sleep 2 && is 11 field 1 first
}

names_the_claim() {
	head -c 32768 /dev/zero >/tmp/large
	yes "propose kv --file /tmp/large" | head -n 700 | px 2 -f -B - >/dev/null 2>&1
	comes_true 20 refuses 4 "full" px 1 status kv --check &&
		px 1 status kv | grep "claim del kv audit" && is 11 field 1 first
}

resumes_trimming() {
	px 1 claim del kv audit && comes_true 60 trimmed_past 1 100 && is_well 1 && has_count 1 20
}

begin_redis "the claim of another program"
ok "a save keeps the claimed slots" keeps_claimed_slots
ok "so does a full journal, and status names the claim" names_the_claim
ok "the host recovers once the claim is deleted" resumes_trimming

begin_redis "retain, without gid-snapshots"
options="--gid $redis_users --retain 100"
ok "unsaved writes survive retain and the loss of all servers" survives_retain
ok "retain trims up to the snapshot and no further" retain_stops_at_snapshot
ok "a node behind the trim point rejoins once Redis has a snapshot" rejoins_by_claim

begin_redis "retain, enabled while Redis is down"
ok "the claim outlives the server and a restart of the group" retain_enabled_later
ok "a server on a node that skipped ahead fetches a snapshot" skipped_ahead
ok "running servers survive a reload of the kernel module" survives_module_reload

begin_redis "salvage"
ok "the survivor keeps its data" survivor_keeps_data
ok "a host that joins later gets the data" newcomer_gets_data 26

begin_redis "salvage under a running server"
ok "the server continues, and restarts from its snapshot" salvaged_under_server

begin_redis "salvage of a disk that is older than the snapshot"
ok "the snapshot is refused until the operator adopts it" adopts_newer_snapshot
ok "a host that joins gets the adopted data" newcomer_gets_data 11

begin_redis "divergence and imports, with other members"
ok "a host that has replaced another is checked and repaired" repairs_newcomer
ok "an unfinished import is still unfinished after a salvage" import_survives_salvage

begin_redis "a new log with the old cluster UUID"
ok "a running server saves its data under another name and exits" reformatted_under_server
ok "a backup is refused although the new log is longer" backup_on_longer_log
ok "a backup is not served while the bootstrap is pending" backup_before_bootstrap
ok "the host serves the group's data once the backup is renamed" follows_advice

wiped_server_returns() {
	local joining
	new_group --for redis --gid "$redis_users" && serve_all && counts 1 5 5 && saved 1 && saved 3 &&
		kill_server 2 && rebuild 2 && rm -r /tmp/redis2 || return
	join 2 10.1.0.1 & joining=$!
	comes_true 20 px 2 -j status kv && launch 2 && wait $joining && counts 2 1 6 && settled 3 1 2 3
}

begin_redis "create and join"
ok "a wiped server returns without options" wiped_server_returns

begin_redis "cleanup"
options=
