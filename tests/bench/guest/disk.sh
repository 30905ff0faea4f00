# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Use of the disk.  The groups have no key, so that the CPU is not the limit.

# Put the nodes on disks with a fixed latency and unlimited bandwidth.
slow_disks() { # microseconds, null_blk's options...
	[ ! -e /sys/module/null_blk ] || rmmod null_blk
	modprobe null_blk nr_devices=6 submit_queues=1 queue_mode=2 irqmode=2 \
		completion_nsec=$(($1 * 1000)) memory_backed=1 gb=1 bs=4096 "${@:2}"
	disks=/dev/nullb etcd_storage=ext4
}

scenario_disk_writes() {
	security=--insecure
	slow_disks 20000
	begin_wide "$((128 + 32 * repetitions))M" 100
	measure leader "$leader" "${full_window[@]}" -u -w "$(by_system 500 1000)" \
		-t "$(by_system 400 1000)"
	end_wide
}

# loadgen_on NODE CLIENT OPTION...: replaces the shell.
loadgen_on() {
	exec nsenter --net="/run/netns/n$1" loadgen "$2" -a "10.1.0.$1" -D "/tmp/state$1" "${@:3}"
}

timed_reads() { # client, case, node
	if [ "$1" = kernel ]; then
		repeat in_kernel "$3" barriers 40 50
	else
		(loadgen_on "$3" "$1" -R -r 50 -d 64 -n 40 -k "$repetitions")
	fi | record "$1, $2"
}

reads_beside_writes() { # reading client, writing client
	local writer
	rm -rf /tmp/state?
	slow_disks 8000
	nodes=3 links 800
	begin 24M
	if [ "$1" = redis ]; then
		serve_all >/dev/null
		comes_true 60 is OK rc "$other" set key value >&2
	fi
	(loadgen_on "$other" "$2" -n 5) >/dev/null
	timed_reads "$1" "leader, alone" "$leader"
	timed_reads "$1" "follower, alone" "$follower"
	loadgen_on "$other" "$2" -s 200 -r 150 -d 256 -t 600000 >/dev/null &
	writer=$!
	sleep 0.3
	timed_reads "$1" leader "$leader"
	timed_reads "$1" follower "$follower"
	kill $writer
	wait $writer
	[ "$1" != redis ] || kill_servers >&2
	end
}

scenario_read_beside() {
	security=--insecure
	reads_beside_writes paxos paxos
	reads_beside_writes kernel paxos
	reads_beside_writes library library
	use_redis
	reads_beside_writes redis redis
}

reader_count=8 reader_slots=4000

sectors_read() { awk '{ print $3 }' /sys/block/nullb0/stat; }

# Both cases run the same commands, so they include the same time for starting processes.
read_old_slots() { # "one reader" or "eight readers"
	local i sectors start us readers=() slots=$((reader_count * reader_slots))
	sectors=$(sectors_read)
	start=${EPOCHREALTIME/./}
	for ((i = 0; i < reader_count; i++)); do
		px 1 learn kv --from $((10 + i * reader_slots)) --count $reader_slots --raw >/dev/null &
		if [ "$1" = "one reader" ]; then wait $!; else readers+=($!); fi
	done
	for i in "${readers[@]}"; do wait "$i"; done
	us=$((${EPOCHREALTIME/./} - start))
	printf '{"per_s":%d,"bytes_per_slot":%d}\n' $((slots * 1000000 / us)) \
		$((($(sectors_read) - sectors) * 512 / slots)) | record "$1"
}

# Reading is local, so the group has one node.  The newest slots are in memory, and are not read.
scenario_disk_reads() {
	security=--insecure
	slow_disks 1000
	begin 128M 1
	px 1 upgrade finalize kv >/dev/null
	generate 1 -d 256 -s 1024 -n $((reader_count * reader_slots + 2000)) >/dev/null
	repeat read_old_slots "one reader"
	repeat read_old_slots "eight readers"
	end
}
