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
begin_redis "cleanup"
