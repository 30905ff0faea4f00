# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What a trim reads, and for how long it delays commits, in a short journal and in one of ten times
# its size.  Run this in virtual time.
#
# The disk carries out one command of at most 64 KiB at a time, in 0.524 ms, which is 125 MB/s.
read_max_kib=8192
commit_max_us=50000
rate=1200		# values of 32 KiB a second: a third of the disk's bandwidth

disk_of() { echo /dev/nullb0; }
kib_read() { awk '{ print int($3 / 2) }' /sys/block/nullb0/stat; }
first_slot() { json_value first "$(px 1 -j status kv)"; }

start_retaining() {
	# shellcheck disable=SC2086 # several words
	px 1 -t 600 group add kv --device /dev/nullb0 --key-file "$key_file" --listen "$(address 1)" \
		--retain 1000000 $timing && px 1 -t 600 wait kv leader
}

read_little_since() { # KiB
	echo "read $(($(kib_read) - $1)) KiB" | tee -a /tmp/trims
	[ $(($(kib_read) - $1)) -le $read_max_kib ]
}

load_crosses_a_trim() { # MiB of journal, seconds
	local read out
	paxosctl format /dev/nullb0 --cluster new --node 1 --voters 1 --size "$1M" --force &&
		start_retaining || return
	read=$(kib_read)
	out=$(px 1 -j bench kv --force --size 32768 --clients 64 --rate $rate --seconds "$2") || return
	printf '%s' "$1 MiB, automatic trim: longest commit $(json_value max "$out") us, " >>/tmp/trims
	read_little_since "$read" && [ "$(first_slot)" -gt 1 ] &&
		[ "$(json_value sent "$out")" = "$(json_value chosen "$out")" ] &&
		[ "$(json_value max "$out")" -le $commit_max_us ]
}

trims_half_on_request() {
	local read slot
	slot=$((($(first_slot) + $(chosen 1)) / 2))
	read=$(kib_read)
	px 1 -t 60 trim kv $slot && comes_true 10 is $((slot + 1)) first_slot || return
	printf '%s' "requested trim: " >>/tmp/trims
	read_little_since "$read"
}

restart() { stop_node 1 && start_retaining; }

modprobe -r libcrc32c
modprobe crc32c-intel
load_module() { modprobe libcrc32c && insmod /paxos.ko; }
ok "load the module" load_module
network_up 1
modprobe null_blk nr_devices=1 memory_backed=1 irqmode=2 completion_nsec=524000 gb=1 bs=4096 \
	queue_mode=2 submit_queues=1 hw_queue_depth=1 max_sectors=128 no_sched=1
: >/tmp/trims
ok "commits continue during an automatic trim" load_crosses_a_trim 64 1.3
ok "stop the node" stop_node 1
ok "they also do with ten times the journal" load_crosses_a_trim 640 15.5
ok "a requested trim reads little" trims_half_on_request
ok "restart the node" restart
ok "it also reads little after a restart" trims_half_on_request
ok "stop the node again" stop_node 1
sed 's/^/# /' /tmp/trims
