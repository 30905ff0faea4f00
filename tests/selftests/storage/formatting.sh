# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# How format deals with large devices.  Run this in virtual time.

# A disk of 64 GiB that discards its data.  A command has at most 128 KiB, and takes 2 ms.
disk_with_depth() {
	modprobe -r null_blk
	modprobe null_blk nr_devices=1 irqmode=2 completion_nsec=2000000 gb=64 bs=4096 queue_mode=2 \
		submit_queues=1 hw_queue_depth="$1" max_sectors=256 no_sched=1
}

format_options=(/dev/nullb0 --cluster new --node 1 --voters 1 --force)

# With 1 MiB in flight, the disk's latency alone would add up to 1,024 ms.
fills_a_deep_queue() {
	local began=${EPOCHREALTIME/./} took_ms
	paxosctl format "${format_options[@]}" --size 512M 2>/tmp/said || return
	took_ms=$(((${EPOCHREALTIME/./} - began) / 1000))
	echo "# 512 MiB in $took_ms ms" | tee /tmp/formatting
	[ $took_ms -lt 700 ] && [ ! -s /tmp/said ]
}

# The whole device takes 17.5 minutes.
estimates_the_rest() {
	timeout 7 paxosctl format "${format_options[@]}" 2>/tmp/said
	cat /tmp/said
	grep -Eq '^formatting: [0-9]+ of 65535 MiB, about (18|19) min left' /tmp/said
}

disk_with_depth 64
ok "format keeps many commands in flight" fills_a_deep_queue
cat /tmp/formatting
disk_with_depth 1
ok "a long format takes the whole device, and says how long that takes" estimates_the_rest
modprobe -r null_blk
