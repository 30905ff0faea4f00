# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# On saturated thin links, followers deliver nothing for seconds, but all their requests succeed.
. ./hosts.sh
. ./serving.sh

claims_health() { px "$1" -t 1 wait kv ready >/dev/null && usleep 100000; }

for rate in 3 2 1.5; do
	begin "$rate Mbit/s"
	ok "three nodes start" eval 'format_disks 3 && start_cluster 3'
	netem 3 rate ${rate}mbit
	ok "no node is unable to serve on saturated links of $rate Mbit/s" no_alarm "1 2 3" saturate
done
netem 3 off
begin cleanup
