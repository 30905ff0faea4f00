# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# PAXOS.HEALTH, Sentinel discovery and paxosctl agree on whether a host can serve.
. ./hosts.sh
. ./redis/redis-lib.sh
. ./serving.sh

claims_health() { [ "$(rc "$1" paxos.health)" = OK ]; }
writes() { is OK rc "$1" set a 1 && is 1 rc "$1" get a; }
is_offered() { rc "$1" sentinel get-master-addr-by-name kv | grep -x 6379; }

read_ends() { at 3 timeout 10 redis-cli get a 2>&1 | grep -E 'TRYAGAIN|closed|reset'; }

full_group_serves_reads() {
	local host padding
	printf -v padding %030000d 0
	for host in 1 2 3; do px $host claim set kv audit "$(chosen $host)" || return; done
	! lines_of "$padding" 3000 | px 1 propose kv --lines >/dev/null 2>&1 &&
		comes_true 10 is "OK for reads only: the log is full" rc 2 paxos.health &&
		! can_serve 2 && is_offered 2 && is PONG rc 2 ping &&
		is 20 eval 'rc 2 -r 20 -i 0.1 get a | grep -cx 1'
}

begin_redis "one verdict"
ok "three servers start" eval 'fresh_group && serve_all && all_work && is_offered 3'
check_false_alarms
ok "a host on a hung disk fails its health check" hung_disk_is_noticed
ok "it is not offered, and a read ends" eval '! is_offered 3 && read_ends'
dmsetup resume disk3
ok "it is healthy when the disk resumes" all_work
check_programs
ok "a full group says so, and keeps its readers" full_group_serves_reads

# shellcheck disable=SC2317 # start_node calls disk_of
one_server_and_a_tie_breaker() {
	modprobe loop && format_group &&
		paxosctl format /tmp/large.img --cluster "$uuid" --node 1 --voters 1,2,3 --size 64M &&
		(disk_of() { echo /tmp/large.img; } && start_node 1 3) && start_node 2 3 &&
		options="--leader never --single-copy allow" start_node 3 3 && is_well 3 &&
		serve 1 && serve 2 &&
		sleep 2 && kill_server 2 && stop_node 2 && sleep 3 && writes 1
}

refuses_no_write() {
	local i
	for i in 1 2 3 4; do write_large 1 300 0 set "key$i" >/tmp/replies$i & done
	wait
	is 1200 eval 'cat /tmp/replies[1-4] | grep -cx OK'
}

deleted_snapshot_returns() {
	saved 1 && sleep 6 && rm /tmp/redis1/dump.rdb && comes_true 3 ls /tmp/redis1/dump.rdb &&
		kill_server 1 && serve 1 && comes_true 10 is 1 rc 1 get a
}

begin_redis "a small tie-breaker"
ok "one of two servers is down" one_server_and_a_tie_breaker
ok "a saturating load has no write refused" refuses_no_write
ok "a deleted snapshot is saved again" deleted_snapshot_returns

# One operation, DEBUG SEGFAULT, in the format of log/entry.h.
propose_crash() {
	printf '%b' 'PXR1\1\0\0\0' '\1\0\0\0\0\0\0\0' '\1\0\0\0\0\0\0\0' '\0\0\0\0\0\0\0\0' \
		'\1\0\0\0\0\0\0\0' '\045\0\0\0' '\1\0\0\0\0\0\0\0' '\0\0\0\0\2\0\0\0' \
		'\5\0\0\0DEBUG' '\010\0\0\0SEGFAULT' >/tmp/crash &&
		px 1 propose kv --file /tmp/crash
}

both_crash() { comes_true 30 is_gone "$(pid_of 1)" && comes_true 30 is_gone "$(pid_of 2)"; }
advised_skip() { px 3 status kv | grep -o 'skip-entry [0-9]*\.1-[0-9-]*' | sort -u | grep .; }
crashed_again() { [ "$(grep -c 'crashed by signal' "/tmp/redis$1/log")" = 2 ]; } # node

crash_is_named() {
	propose_crash && propose_crash && propose_crash && both_crash && launch 1 && launch 2 &&
		comes_true 30 crashed_again 1 && comes_true 30 crashed_again 2 && both_crash &&
		comes_true 30 advised_skip
}

typo_is_refused() {
	local redis_arguments
	redis_arguments=$(advised_skip | sed 's/\.1-/.2-/') && launch 1 &&
		redis_logged 1 "is mistyped" && comes_true 10 is_gone "$(pid_of 1)"
}

advice_revives_the_group() {
	local redis_arguments
	redis_arguments=$(advised_skip) && serve 1 && serve 2 && comes_true 20 is 1 rc 2 get a && writes 1
}

begin_redis "two servers and a tie-breaker"
ok "the new group gets the current rules" eval 'servers="1 2" && group_for_servers && serve_all &&
	has_newest_rules && writes 1'
ok "status names an entry that crashes both servers" crash_is_named
ok "a mistyped position is refused" typo_is_refused
ok "its advice revives them" advice_revives_the_group
begin_redis "cleanup"
rm -f /tmp/large.img
