# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Datagrams get lost, doubled, out of order, changed.

many() { # name
	lines_of "$1" "$(per_size 60 200 500)" >/tmp/lines
	px "$(follower 3)" -t 120 propose kv --lines </tmp/lines >/dev/null &&
		logs_in_time && logs_hold /tmp/lines 3
}

logs_in_time() { same_logs 3; }

large() {
	local i n
	n=$(per_size 1 2 4)
	for ((i = 0; i < n; i++)); do
		head -c 24500 /dev/urandom | base64 -w0 | head -c 32768 >/tmp/value
		px "$(follower 3)" -t 60 propose kv --file /tmp/value || return
	done
	same_logs 3
}

broken() { count_of "$1" broken; }

some_broken() { [ "$(($(broken 1) + $(broken 2) + $(broken 3)))" -gt 0 ]; }

# Two words of a value change places, which no sum of UDP's shows, until that was seen.
changed() {
	local value i status=0
	value=$(head -c 500 /dev/zero | tr '\0' A; head -c 500 /dev/zero | tr '\0' B)
	for i in 1 2 3; do
		at "$i" tc qdisc add dev eth0 root handle 1: prio
		at "$i" tc filter add dev eth0 protocol ip parent 1: prio 1 u32 \
			match u16 0x4141 0xffff at 400 match u16 0x4242 0xffff at 900 \
			action pedit munge offset 400 u16 set 0x4242 munge offset 900 u16 set 0x4141 || return
	done
	px 1 -t 60 propose kv "$value" &
	comes_true 30 some_broken || status=1
	netem 3 off
	wait $! && [ $status = 0 ] || return
	echo "$value" >/tmp/lines
	same_logs 3 && logs_hold /tmp/lines 3
}

# The filter has to find the value in the datagram.  keys.sh tampers with encrypted datagrams.
unencrypted_cluster() { format_disks 3 && security=--insecure start_cluster 3; }

network_up 5
if ! modprobe -q act_pedit; then
	skip "a value whose words change places on the way is seen" "this kernel cannot edit packets"
elif [ "$size" != small ]; then
	ok "three nodes without a key" unencrypted_cluster
	ok "a value whose words change places on the way is seen, and sent again" changed
	ok "stop the nodes without a key" stop_cluster 3
fi
ok "a fresh cluster of three" format_disks 3
ok "it starts" start_cluster 3
ok "20 % loss" netem 3 loss 20%
ok "values get through 20 % loss" many lossy
if [ "$size" != small ]; then
	ok "duplication" netem 3 duplicate 30%
	ok "values under duplication are there once" many doubled
	ok "reordering" netem 3 delay 5ms reorder 50% 50%
	ok "values under reordering" many reordered
	ok "an end to it" netem 3 off
fi
ok "5 % loss" netem 3 loss 5%
ok "32 KiB values get through 5 % loss" large
ok "an end to it" netem 3 off
ok "20 % loss of single pieces" lose_pieces 3 20%
ok "32 KiB values get through, which hardly ever come whole" large
ok "an end to it" lose_pieces 3 off
