# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Production sizes: trims, snapshots and restarts of a long log, on disks of 125 MB/s.

# Each disk carries out one command of at most 64 KiB at a time, in 0.524 ms.
cloud_disks() { # [count]
	[ ! -e /sys/module/null_blk ] || rmmod null_blk
	modprobe null_blk nr_devices="${1:-3}" submit_queues=1 queue_mode=2 irqmode=2 gb=1 bs=4096 \
		completion_nsec=524000 memory_backed=1 hw_queue_depth=1 max_sectors=128 no_sched=1
	disks=/dev/nullb etcd_storage=ext4
}

# The logs are trimmed at different slots, so they cannot be compared.
end_trimmed() {
	stop_cluster "$nodes"
	perfect_links
	unset follower
}

# The warm-up hides a new group's first commits.  After it, the load is a tenth larger than the
# journal.
across_a_trim() { # case, MiB of journal, values of 32 KiB per second
	local node
	cloud_disks
	options="--retain 1000000" begin "$2M"
	generate "$leader" -s 32768 -d 256 -r "$3" -w 500 -n $(($2 * 35)) -t 600000 |
		record "$1"
	for node in 1 2 3; do [ "$(field $node first)" -gt 1 ]; done
	end_trimmed
	rmmod null_blk
}

scenario_trim() {
	across_a_trim "64 MiB" 64 400
	security=--insecure
	across_a_trim "64 MiB, no key" 64 1000
	across_a_trim "640 MiB, no key" 640 1000
}

# Each disk holds a journal, and in its last 64 MiB an ext4 with the program's directory.
begin_programs() { # journal size, nodes
	local i journal=$((960 << 11)) files=$((64 << 11))
	cloud_disks "$2"
	modprobe dm-mod
	for ((i = 0; i < $2; i++)); do
		dmsetup create "journal$i" --table "0 $journal linear /dev/nullb$i 0"
		dmsetup create "files$i" --table "0 $files linear /dev/nullb$i $journal"
		dmsetup mknodes
		mkdir -p "/data/$((i + 1))"
		mount_ext4 "/dev/mapper/files$i" "/data/$((i + 1))"
		rmdir "/data/$((i + 1))/lost+found"
	done
	disks=/dev/mapper/journal states=/data/
	begin "$1" "$2"
	px "$leader" -t 60 upgrade finalize kv >/dev/null
	links 1000
}

end_programs() {
	local i
	stop_replicas
	end_trimmed
	for ((i = 0; i < nodes; i++)); do
		umount "/data/$((i + 1))"
		dmsetup remove --retry "journal$i" "files$i"
	done
	rmmod null_blk
}

# The slot of the program's snapshot.
saved() { json_value slot "$(px "$1" -j claim list kv)"; } # node

# The program exits without saving.
run_program() { at 1 loadgen library -D "${states}1" "$@" >/dev/null; } # loadgen's options...

write_megabytes() { run_program -s 4000 -d 64 -n $(($1 * 250)) -t 600000; }

restart_host() { # case
	local start ms status slots log_kib unsaved
	status=$(px 1 -j status kv)
	slots=$(($(json_value delivered "$status") + 1 - $(json_value first "$status")))
	unsaved=$(($(json_value delivered "$status") - $(saved 1)))
	log_kib=$(($(json_value used "$status") / 1024))
	paxos_down 1
	echo 3 >/proc/sys/vm/drop_caches
	start=${EPOCHREALTIME/./}
	paxos_up 1
	run_program -R -n 1
	ms=$(((${EPOCHREALTIME/./} - start) / 1000))
	printf '{"ms":%d,"log_kib":%d,"unsaved_kib":%d}\n' $ms $log_kib \
		$((log_kib * unsaved / slots)) | record "$1"
}

# libpaxos saves after 12 MiB of journal, which hold fewer MB of values than this.
save_cycle_mb=14

# A restart has the most work just before a save.  So there is one about every 2 MB, until they
# have covered the interval between two saves.
restart_in_each_phase() { # case
	local mb slot
	slot=$(saved 1)
	for ((mb = 0; mb < save_cycle_mb; mb += 2)); do
		restart_host "$1"
		write_megabytes 2
	done
	(($(saved 1) > slot))
}

# The journal is so large that its size causes no save or trim.
scenario_restart() {
	begin_programs 944M 1
	write_megabytes 80
	restart_in_each_phase "80 MB"
	write_megabytes $((800 - 80 - save_cycle_mb))
	restart_in_each_phase "800 MB"
	end_programs
}

# Each of these values takes a block of 4 KiB in the journal, so a window adds about 23 MiB.
steady_load=(-s 1024 -d 256 -r 300 -t 20000 -u -N)

saves_and_trims() { # prints each node's saved slot and first slot
	local i
	for i in 1 2 3; do echo "$(saved $i) $(field $i first)"; done
}

# The warm-up fills the log to the length that libpaxos keeps.  It then saves and trims by itself.
load_across_snapshots() {
	local before after i output client
	begin_programs 256M 3
	start_replicas "$follower" "$other"
	exec {output}< <(at "$leader" loadgen library -D "$states$leader" "${steady_load[@]}" -w 60000)
	client=$!
	read -ru "$output"
	# These commands run during the measurement, so they get only idle CPU time.
	read -rd '' -a before < <(chrt -i -p 0 $BASHPID && saves_and_trims && printf '\0')
	record leader <&"$output"
	wait $client
	read -rd '' -a after < <(saves_and_trims && printf '\0')
	for i in {0..5}; do ((after[i] > before[i])); done
	end_programs
}

# etcd has no old history, and compacts once: as many revisions as one trim removes slots.
load_across_compaction() {
	local output client
	etcd_stop
	cloud_disks
	begin_wide 0 1000
	exec {output}< <(generate "$leader" "${steady_load[@]}" -w 1000)
	client=$!
	read -ru "$output"
	sleep 10
	# With "physical", the reply comes when the compaction has ended.
	etcd_call "$leader" kv/compaction '{"revision":2048,"physical":true}' >/dev/null
	kill -0 $client
	record leader <&"$output"
	wait $client
	end_wide
	rmmod null_blk
}

scenario_snapshot() { "load_across_$(by_system snapshots compaction)"; }
