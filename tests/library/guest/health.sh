# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# paxos_info() and paxosctl agree on whether a host can serve.
. /library/servers.sh
. ./serving.sh

# A host whose link is down answers only its own clients.
info_of() { # host
	if [ "$(<"/sys/class/net/v$1/operstate")" = up ]; then
		ask "$1" INFO
	else
		at "$1" bash -c "subnet=$subnet && . /library/client.sh && ask $1 INFO"
	fi
}

claims_health() { [[ $(info_of "$1") = ready=1* ]]; }
writes() { ask "$1" SET a 1 && ask "$1" GET a; }

# No reason code covers a learner that cannot send large datagrams.
unknown_fault_is_noticed() {
	add_host 4 4 1 2 3 && serve 4 &&
		at 4 tc qdisc add dev eth0 root tbf rate 100mbit burst 900 limit 100000 &&
		! fill 4 1 && writes 1 && is_unable 4 && is no-progress field 4 reason_code
}

long_apply_is_busy() {
	ask 1 SET sleep 8000 && comes_true 7 is application-busy field 3 reason_code &&
		lacks 'start it' px 3 status kv && all_work
}

keeps_reporting() {
	local i
	kill -STOP "$(pid_of 3)"
	for ((i = 0; i < 30; i++)); do ask 1 SET sleep 300 >/dev/null; done
	kill -CONT "$(pid_of 3)" && sleep 7 && px 3 status kv --check
}

begin_group "one verdict"
check "three servers start" eval 'new_group 3 && serve 1 2 3 && all_work'
check_false_alarms
check "a host on a hung disk is not ready" hung_disk_is_noticed
dmsetup resume disk3
check "it is ready when the disk resumes" all_work
check_programs

begin_group "slow programs, and a fault without a reason code"
check "three servers start" eval 'new_group 3 && serve 1 2 && server=kv-faulty serve 3 && all_work'
check "a long apply() is busy, and no restart is advised" long_apply_is_busy
check "a program with a long backlog stays healthy" keeps_reporting
check "a host whose writes time out is not ready" unknown_fault_is_noticed
at 4 tc qdisc del dev eth0 root
check "it becomes ready again without a request" eval 'comes_true 20 claims_health 4 && fill 4 1'

deleted_files_return() {
	new_group 3 && serve 1 2 && ask 1 SET precious 42 && save_and_trim 1 2 &&
		rm "$(directory 1)/snapshot" && wipe 2 && sleep 3 && kill_server 1 && kill_server 2 &&
		ls /tmp/server{1,2}/data/snapshot && serve 2 && is 42 ask 2 GET precious
}

begin_group "deleted snapshots"
check "running programs save them again" deleted_files_return
begin_group "cleanup"
