# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Production sizes: trims of a long log, on disks of 125 MB/s.

# Each disk carries out one command of at most 64 KiB at a time, in 0.524 ms.
cloud_disks() {
	[ ! -e /sys/module/null_blk ] || rmmod null_blk
	modprobe null_blk nr_devices=3 submit_queues=1 queue_mode=2 irqmode=2 completion_nsec=524000 \
		memory_backed=1 gb=1 bs=4096 hw_queue_depth=1 max_sectors=128 no_sched=1
	disks=/dev/nullb
}

# The logs are trimmed at different slots, so they cannot be compared.
end_trimmed() {
	stop_cluster "$nodes"
	unset follower
	rmmod null_blk
}

# The load is a tenth larger than the journal.
across_a_trim() { # case, MiB of journal, values of 32 KiB per second
	local node
	cloud_disks
	options="--retain 1000000" begin "$2M"
	generate "$leader" -s 32768 -d 256 -r "$3" -n $(($2 * 35)) -t 600000 | record "$1"
	for node in 1 2 3; do [ "$(field $node first)" -gt 1 ]; done
	end_trimmed
}

scenario_trim() {
	across_a_trim "64 MiB" 64 400
	security=--insecure
	across_a_trim "64 MiB, no key" 64 1000
	across_a_trim "640 MiB, no key" 640 1000
}
