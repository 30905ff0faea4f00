# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A load that leaves the CPU no idle time causes no false alarm.  This part runs in real time.
# Raw proposals outrun the programs, so the journal must be able to hold the backlog.  It is
# still small enough to be trimmed during the load.
modprobe brd rd_nr=6 rd_size=81920
. /library/servers.sh
. ./serving.sh

claims_health() { [[ $(ask "$1" INFO) = ready=1* ]]; }
writes() { ask "$1" SET a 1 && ask "$1" GET a; }

occupy_cpu() {
	local host jobs=() job
	for host in 1 2 3; do
		px $host bench kv --force --clients 32 --seconds 15 &
		jobs+=($!)
	done
	for job in "${jobs[@]}"; do wait "$job" || return; done
}

begin_group "a saturated CPU"
check "three servers start" \
	eval 'format_disks 3 --size 32M && start_cluster 3 && serve 1 2 3 && all_work'
check "no host is declared unable to serve" no_alarm "1 2 3" occupy_cpu
begin_group "cleanup"
