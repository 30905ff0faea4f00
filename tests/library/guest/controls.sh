# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The campaign's check of histories must be able to fail.
. /library/servers.sh
. /library/load.sh

healthy_history() {
	new_group 3 && serve 1 2 3 && then_equal "1 2 3" sleep 0.5 && linearizable 20 >>/tmp/notes
}

finds_lost_write() {
	sed -i '/^SET p[0-9]*:0 /s/$/1/' /tmp/dump && refuses 1 "no order" linearizable 1
}

# Delays the group's datagrams to host 3, but not its clients' requests.
lag() {
	tc -batch - <<-EOF || return
		qdisc add dev v3 root handle 1: prio bands 2 priomap $(echo 0{,,,}{,,,})
		qdisc add dev v3 parent 1:2 netem delay 100ms
		filter add dev v3 parent 1: protocol ip u32 match ip protocol 17 0xff flowid 1:2
	EOF
	sleep 2 && tc qdisc del dev v3 root
}

finds_stale_reads() {
	new_group 3 && lead 1 && serve 1 2 && server=kv-stale serve 3 && then_equal "1 2 3" lag &&
		refuses 1 "no order" linearizable 100
}

begin_group "a healthy group"
check "its history is linearizable" healthy_history
check "the check fails for a wrong final state" finds_lost_write

begin_group "a server that does not call paxos_read()"
check "its history is not linearizable" finds_stale_reads
