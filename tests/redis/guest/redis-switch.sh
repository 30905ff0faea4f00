# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The upgrade to another server series, under load.  The guest needs the newer servers as
# /redis/bin/redis-server and /valkey/bin/redis-server.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

# Its results differ between series: in the digits of the number, and in the order of the keys.
script="return redis.call('rpush', KEYS[1], 10 - 0.9, cjson.encode({id = 1, name = 'a', retries = 0})) / 2"

# Appends on every host, and records the replies.
start_writers() {
	local i
	rm -f /tmp/enough /tmp/written?
	for i in $servers; do
		until [ -e /tmp/enough ]; do
			rc "$i" -r 8 -i 0.25 eval "$script" 1 list || sleep 1
		done >"/tmp/written$i" 2>&1 &
	done
}

# Each reply is the length of the list, so a lost write would repeat one.
nothing_is_lost() {
	cat /tmp/written? | grep -x '[0-9][0-9]*' | sort -n >/tmp/acknowledged
	echo "$(wc -l </tmp/acknowledged) acknowledged, $(($(rc 1 llen list) / 2)) applied"
	[ -s /tmp/acknowledged ] && is "" uniq -d /tmp/acknowledged &&
		[ "$(rc 1 llen list)" -ge $((2 * $(tail -n 1 /tmp/acknowledged))) ] && same_data
}

stop_writers() { touch /tmp/enough && wait; }

starts() { group_for_servers && serve_all && has_newest_rules; }
is_healthy() { comes_true 60 is OK rc "$1" paxos.health || { redis_log "$1"; return 1; }; } # node
stands_by() { comes_true 30 refuses 0 standby rc "$1" paxos.health; } # node
serve_newer() { serve "$1" env PATH="/$product/bin:$PATH"; } # node
upgrade() { kill_server "$1" && serve_newer "$1"; } # node

# More than a journal holds.
accepts_writes() { is OK eval "write_large $1 900 0.005 set hot | sort -u"; } # node

standby_votes() {
	accepts_writes 2 && is_well 1 && fetched_by_channel 1 && stands_by 1 && stop_node 3 &&
		comes_true 20 is OK rc 2 set a 1 && options="--leader never" start_node 3 3 && is_well 3
}

switches() { comes_true 10 is OK rc "$1" paxos.switch "$(about 1 server_series)" && is_healthy 1; } # node

with_tie_breaker() {
	ok "the group starts" starts
	start_writers
	ok "an upgraded server stands by" eval 'sleep 2 && upgrade 1 && stands_by 1'
	ok "status is degraded, and says why" eval 'comes_true 10 refuses 4 "node 1" px 3 status kv --check --strict &&
		px 3 status kv | grep standby'
	ok "its node keeps voting while the log outgrows the journal" standby_votes
	ok "the group switches" eval 'switches 2 && stands_by 2 && sleep 2'
	ok "the other server follows" eval 'upgrade 2 && is_healthy 2 && sleep 2'
	stop_writers
	ok "no acknowledged write is lost, and the hosts are equal" nothing_is_lost
}

# Host 3 is the only old server, and is then down for a while.
two_stand_by() {
	upgrade 1 && upgrade 2 && stands_by 1 && stands_by 2 &&
		comes_true 60 accepts_writes 3 && is_well 1 && is_well 2
}

switches_without_host_2() { kill_server 2 && stop_node 2 && switches 3 && sleep 2; }

old_host_returns() { rm /tmp/redis2/dump.rdb* && start_node 2 3 && serve 2 && sleep 3 && refuses 0 MASTERDOWN rc 2 paxos.health; }

all_follow() { upgrade 2 && upgrade 3 && is_healthy 2 && is_healthy 3 && sleep 2; }

host_joins() {
	join_node 4 4 1 2 3 && serve_newer 4 && px 1 -t 60 member add kv 4 "$(address 4)" &&
		is_healthy 4 && servers="1 2 3 4" same_data
}

checks_permissions() { is 1 rc 1 eval "return redis.acl_check_cmd('get', KEYS[1])" 1 key && same_data; }

# shellcheck disable=SC2016,SC2046 # the protocol's own dollar signs; several words
turns_threads_off() {
	kill_server 3 && redis_arguments="--io-threads 2" serve_newer 3 && is_healthy 3 &&
		redis_logged 3 "setting io-threads to 1" &&
		printf '*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200\r\n%0200d\r\n' $(seq 100) |
		rc 3 --pipe | grep "errors: 0, replies: 100"
}

with_three_servers() {
	ok "the group starts" starts
	start_writers
	ok "the group accepts writes while two servers stand by" two_stand_by
	ok "it switches while a host is down" switches_without_host_2
	ok "that host does not serve with the old server" old_host_returns
	ok "the upgraded servers follow" all_follow
	stop_writers
	ok "no acknowledged write is lost, and the hosts are equal" nothing_is_lost
	ok "a script can ask for its permissions" checks_permissions
	ok "a new host joins" host_joins
	ok "a pipeline is answered although I/O threads are configured" turns_threads_off
}

only_a_standby_survives() {
	starts && counts 2 5 5 && has_count 1 5 && saved 1 && upgrade 1 && counts 2 5 10 &&
		redis_logged 1 "stopping before" && kill_server 2 && sleep 2 && stop_cluster 3 &&
		paxosctl salvage "$(disk_of 1)" --force && start_node 1 1 && is_well 1 && stands_by 1
}

force_revives_it() {
	comes_true 20 refuses 0 FORCE rc 1 paxos.switch "$(about 1 server_series)" &&
		is OK rc 1 paxos.switch "$(about 1 server_series)" force && has_count 1 10 && counts 1 1 11
}

after_salvage() {
	ok "the only surviving server stands by" only_a_standby_survives
	ok "a forced switch revives it with every write" force_revives_it
}

scenario() { # function, product, servers
	local product=$2 servers=$3
	begin_redis "to the newest $product, with servers on hosts $servers"
	if [ -e "/$product/bin/redis-server" ]; then "$1"; else skip "the switch" "the guest lacks that server"; fi
}

scenario with_tie_breaker redis "1 2"
scenario with_three_servers valkey "1 2 3"
scenario after_salvage valkey "1 2"
begin_redis "cleanup"
