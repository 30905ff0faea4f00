# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Groups on a host with much free memory but no large block of it, and the memory of long values.
. ./hosts.sh

fragment() { echo "$1" >/sys/module/paxos_fragment/parameters/order; } # order; 0 undoes it

numbered() { seq "$1" | awk -v n="$2" '{ printf "%0" n "d\n", $1 }'; } # count length

values_take_their_size() {
	local empty full
	anew 3 && lead 1 && empty=$(kib_freed_by_stop 3) &&
		numbered 300 32768 | px 1 -t 60 propose kv --lines >/dev/null &&
		full=$(kib_freed_by_stop 2) || return
	echo "# a follower keeps $((full - empty)) KiB of values" | tee /tmp/kept
	((full - empty > 128 * 28 && full - empty < 128 * 44))
}

# In a dump, the status of kv then does not fit after that of the first group.
start_two_groups() {
	paxosctl format "$(disk_of 4)" --cluster new --node 1 --voters 1 --force &&
		px 1 group add first --device "$(disk_of 4)" --listen 127.0.0.1:7401 &&
		anew 3 && lead 1 && insmod /paxos_fragment.ko order=3
}

# The lengths lie around the end of the linear buffer, and around those of pages.
values_are_read() {
	local length
	for length in 1 $(seq 3690 3 3740) 4096 7801 20001 32767 32768 2; do
		seq -s '' "$length" $((length + length / 4)) | head -c "$length" | tr '\n' x && echo
	done >/tmp/values
	px 2 -t 30 propose kv --lines </tmp/values >/dev/null && fragment 3 &&
		px 2 learn kv --raw | cmp - /tmp/values
}

followers_elect() { fragment 3 && cut_off 1 && px 2 -t 30 propose kv after; }

addresses_in() { px 1 -j "$@" | grep -o '10\.1\.0\.5:' | wc -l; }

# Node 1 has no quorum, so it accepts any peer.
long_status_is_read() {
	seq 10 38 | sed 's/.*/peer add kv & 10.1.0.5:70&/' >/tmp/peers &&
		is_state 1 no-quorum quorum && px 1 -B /tmp/peers >/dev/null && fragment 3 &&
		is 29 addresses_in status kv && is 29 addresses_in status &&
		is 29 addresses_in peer list kv
}

node_restarts() { stop_node 3 && fragment 3 && start_node 3 3 && px 3 -t 30 propose kv again; }

set_mtu() { for i in 1 2; do ip link set "v$i" mtu "$1" && at $i ip link set eth0 mtu "$1"; done; }

# No process can be started without blocks of 16 KiB, so the proposer starts first.
jumbo_datagrams_are_sent() { # family
	local value
	value=$(numbered 1 8500)
	format_disks 2 && start_cluster 2 "$1" && lead 1 && px 1 propose kv "$value" && sleep 3 &&
		px 1 propose kv "$value" || return
	{ sleep 1 && fragment 2 && echo "$value"; } | px 1 -t 5 propose kv --lines
	local status=$?
	fragment 0
	[ $status = 0 ] && is 3 eval 'px 1 learn kv --raw | grep -c 01$'
}

begin "long values"
ok "a follower keeps only the newest 4 MiB of values, with little waste" values_take_their_size
cat /tmp/kept
begin "no block of 32 KiB"
ok "two groups start" start_two_groups
ok "values of all lengths are chosen and read" values_are_read
ok "the followers elect a leader" followers_elect
ok "a long status is complete" long_status_is_read
ok "a node restarts" node_restarts
fragment 0
px 1 group del first >/dev/null
set_mtu 9000
for family in 4 6; do
	begin "no block of 16 KiB"
	ok "jumbo datagrams are sent over IPv$family" jumbo_datagrams_are_sent $family
done
set_mtu 1500
begin "end of fragmented"
rmmod paxos_fragment
ok "no allocation failed or killed a process" lacks 'oom-killer|allocation failure' dmesg
ok "no kernel warning" no_warning
