# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of selftest parts: the module in one guest.

add_tier check cluster 160 "Nodes commit through a leader failure, restarts, packet loss and a
	partition, also from kernel code. The guest has two CPUs and slub_debug."
add_tier ci selftests 100 "Configuration files, netlink, permissions, 10,000 hostile messages and
	2,000 datagrams. The guest has two CPUs and slub_debug."
add_tier ci storage 150 "Disks that fail, lose writes, have zeroed blocks or are mixed up. A stored
	journal of each release opens."
add_tier ci protocol 200 "Modes, leader transfer, membership, full journals, trimming,
	deduplication and ordered streams. The strict check is compared with reality."
add_tier ci timing 145 "Message delays, priority, memory pressure, learners and barriers. The cost of
	client ids, and of printing values. Fairness under load."
add_tier ci realtime 250 "Keys, flushes per commit, hibernation, and every reason that status
	gives for a stall."
add_tier kernels debug 900 "The cluster tests, hostile input and the lock ioctls on the debug
	kernel (KASAN, lockdep, kmemleak). Size: 10,000 messages; with LONG=1, a million."
add_tier kernels faults 1100 "Injected allocation and I/O failures on the debug kernel. Size: 8
	failing starts; with LONG=1, 18."
add_tier lab selftests-long 380 "Floods and tampering, terminal screens, 1,000 proposers, a slow
	reader and hostile input. Size: 10,000 messages; with LONG=1, a million."
add_tier lab protocol-long 560 "Bad links, path MTUs, NAT, two networks, repeated commands, inspect,
	stale disks, salvage and hung disks."
add_tier lab guards 240 "The guards of the quorum, of a node's files and of a tie-breaker's copy.
	Corrupt records, and cloned VMs."
add_tier lab bounds 310 "The limits of paxos(4) on the memory and CPU time that local users can
	take."
add_tier lab reports 340 "Members report their claims, and a tie-breaker trims by itself, also
	beside 0.2.0."
add_tier lab recovery 240 "Operator mistakes, claims, channels, group health, hand-overs and routing
	changes."
add_tier lab storage-long 150 "Flipped bits, and every flush point of a run. Size: 25 flips; with
	LONG=1, 500."
add_tier lab files 50 "Nodes on files, and the sandbox: locking, cleanup after kills, and full or
	frozen file systems."
add_tier ci datasync 60 "A commit to a file takes one durable write. A write error, a partial write,
	a freeze and a deletion stop the commits. A Btrfs mirror loses nothing."
add_tier lab datasync-mutants 260 "The tier datasync exposes a module that omits the flush, the FUA,
	the fsync or the length check of a file's writes."
add_tier lab startup 60 "Recovery time, compared with the disk's read speed. Size: 100,000 slots;
	with LONG=1, a million."
add_tier none steady 150 "Under a constant load that every node can sustain, no node lags and the
	leader stays. Size: 3 seconds of virtual time; with LONG=1, 60."
add_tier lab reused 100 "A disk that another program took over is not written, and udev identifies
	journals."
add_tier ci symbol-versions 15 "The symbols of the previous release keep their versions, and a module
	that was built for it runs; with LONG=1, those of each release since 0.3.0."
add_tier lab fragmented 60 "Groups work in fragmented memory, and long values take about their own
	size."
add_tier ci inherit 40 "A wiped host returns with its settings, and a mistaken join is refused or
	repaired."
add_tier lab enroll 200 "create and join when they are repeated, killed at each step, concurrent,
	run on wiped hosts, or combined with the commands of the tier upkeep."
add_tier lab upkeep 300 "key rotate, resize, backup and recover lose nothing under load, and resume
	after a kill at each step. The procedures also run beside released hosts."
add_tier lab slab-mutant 60 "The guest of the tier selftests exposes a module that writes to freed
	memory."
add_tier none detours 500 "A bad link leaves 0.8 of the rate with that link cut. Neither loss on all
	links nor load moves the leader. Saturated links cause no false alarm."
add_tier none large-journals 240 "On a disk of 125 MB/s, a trim reads at most 8 MiB and delays no
	commit by 50 ms, also with ten times the log. Formatting uses a deep queue, and estimates
	its time."

need history symbol-versions

cluster_parts="load errors cluster loss partition consumer contexts limits"
interface_parts="config netlink gid examples unload swarm follow"

# These flood a node, occupy the CPU or need a virtio disk.
realtime_parts="load keys flushes sleep why"

# The other parts use RAM disks and run in virtual time, where the host's load cannot affect them.
protocol_parts="modes transfer members full trim sessions streams strict"
# The first two use spare RAM disks directly, so they come before the parts that map them all.
storage_parts="disks flakey blocks idle"
timing_parts="learner barrier reader"
guard_parts="rot clone safeguards"
recovery_parts="recovery addresses claims channels health handover routes"

# Only make lab runs these; other parts cover their subjects in CI.
lab_parts="inspect rollback salvage stalls freezer strict"

# CI has no debug kernel.  This guest instead checks the slab caches that the module uses.
slub_debug='slub_debug=FZP,kmalloc-*,skbuff_*,bio*,UDP*,NETLINK,net_namespace'
checked_selftests() { selftests stock full 1800 "$1 slabs" --cpus 2 --append "$slub_debug"; } # parts

tier_slab-mutant() {
	local module output verdict=ok
	module=$(modules stock tests/system/use-after-free.mutant) || return
	if output=$(PARTS='' MODULES=$module checked_selftests "load errors" 2>&1) ||
		! grep -E 'BUG kmalloc.*Poison overwritten' <<<"$output"; then
		verdict="not ok"
		echo "# ${output//$'\n'/$'\n'# }"
	fi
	echo "$verdict - a write to freed memory fails the guest"
}

tier_cluster() { checked_selftests "$cluster_parts teardown"; }
tier_selftests() { checked_selftests "$interface_parts hostile teardown"; }
tier_realtime() { selftests stock full 1500 "$realtime_parts"; }
tier_protocol() { in_guest stock full 1500 "$protocol_parts" --virtual-time; }
tier_storage() {
	in_guest stock full 1500 "$storage_parts stored" --virtual-time \
		--file tests/system/upgrade/journals:/journals --file tests/lab/releases:/
}
tier_timing() {
	in_guest stock full 1500 "delay priority memory $timing_parts costs fairness" --virtual-time
}
tier_guards() { in_guest stock full 1500 "$guard_parts" --virtual-time; }
tier_enroll() { in_guest stock lab 1500 "enroll enroll-kinds enroll-upkeep retire recover" --virtual-time; }
tier_inherit() { in_guest stock full 900 enroll-inherit --virtual-time; }
tier_recovery() { in_guest stock full 1500 "$recovery_parts" --virtual-time; }

tier_selftests-long() {
	local parts
	parts=$(sized "load swarm follow" "$cluster_parts $interface_parts")
	# shellcheck disable=SC2046 # several words
	selftests stock "$(sized lab long)" "$(sized 2400 25000)" \
		"$parts bench keys screens hostile teardown" $(tests/selftests/screen-files)
}

tier_protocol-long() {
	local parts
	parts=$(sized "full trim" "modes full trim")
	in_guest stock "$(sized lab long)" 2400 "mtu $parts $lab_parts admin links nat networks" \
		--virtual-time --file /usr/sbin/nft:/bin/
}

tier_storage-long() { selftests stock "$(sized lab long)" "$(sized 1200 14400)" "logwrites flips"; }

tier_debug() {
	selftests debug small 3600 "$cluster_parts unload swarm hostile locks-smoke teardown" || return
	[ -z "${LONG-}" ] || selftests debug long 21600 "load hostile teardown"
}

# On Linux 6.1, the slab caches that may fail have to be chosen at boot.
tier_faults() {
	selftests debug "$(sized full long)" "$(sized 3600 14400)" "load faults teardown" \
		--append "slub_debug=a,skbuff_head_cache,kmalloc-1k,kmalloc-2k,kmalloc-4k,kmalloc-8k"
}

# selftests/storage/replay.sh explains clearcpuid.
tier_startup() {
	in_guest stock "$(sized lab long)" "$(sized 1200 14400)" replay --virtual-time \
		--append clearcpuid=erms --file /bin/dd:/bin/dd-full
}

tier_large-journals() {
	in_guest stock lab 1200 "formatting trims" --virtual-time --append clearcpuid=erms --memory 2048
}

tier_files() {
	in_guest stock lab 900 "files sandbox" --virtual-time --file /sbin/mkfs.ext4:/bin/ \
		--file /sbin/losetup:/bin/losetup-full
}

datasync_on() { # kernel
	local files
	files=$({ tests/lab/xfs-files "$1" && tests/lab/btrfs-files "$1"; } | sed 's/^/--file=/')
	# shellcheck disable=SC2086 # several words
	in_guest "$1" full 900 "datasync filesystems" --virtual-time --file /sbin/mkfs.ext4:/bin/ \
		--file=/usr/sbin/{xfs_io,xfs_quota,e4defrag}:/bin/ --file /usr/bin/chattr:/bin/chattr-full $files
}

tier_datasync() { datasync_on stock; }

fails_datasync() { # mutant, the test that must fail
	local module output verdict=ok
	module=$(modules stock "tests/system/$1.mutant") || return
	output=$(MODULES=$module PARTS=filesystems datasync_on stock 2>&1)
	grep -q "^not ok .* - $2" <<<"$output" || { verdict="not ok"; echo "# ${output//$'\n'/$'\n'# }"; }
	echo "$verdict - $1 fails the test '$2'"
}

tier_datasync-mutants() {
	fails_datasync no-flush "without FUA, ext4 without a journal" &&
		fails_datasync no-fdatasync "with FUA, a commit to ext4" &&
		fails_datasync no-fsync "a commit to Btrfs" &&
		fails_datasync no-length-check "a partial write"
}

tier_reused() {
	tests/lab/install.sh disks && in_guest stock lab 900 reused --virtual-time \
		--file={/sbin/{sfdisk,wipefs},/bin/{lsblk,udevadm}}:/bin/ \
		--file={/lib/udev/rules.d/60-{block,persistent-storage}.rules,userspace/contrib/udev/61-paxos.rules.in}:/rules/
}

build_released_consumer() { # release, directory with Module.symvers, output directory
	cp "$(tests/lab/released "$1")/tests/selftests/modules/paxos_consumer.c" "$3" &&
		printf 'obj-m := paxos_consumer.o\nccflags-y := -Werror -I%s -I%s\n' \
			"$PWD"/include{,/uapi} >"$3/Kbuild" &&
		make -s -C "$(kernel_setting stock KERNELDIR)" M="$3" CONFIG_DEBUG_INFO_BTF_MODULES= \
			KBUILD_EXTRA_SYMBOLS="$2/Module.symvers" modules
}

keeps_symbols_of() { # release
	local old new rebuilt status=0 verdict=ok
	old=$(tests/lab/released "$1" module) && new=$(modules stock) || return
	# Without CONFIG_MODVERSIONS every CRC is 0, and the comparison would prove nothing.
	if cut -f1,2 "$old/Module.symvers" |
		grep -vxFf <(cut -f1,2 "$new/Module.symvers" | grep -v ^0x00000000) >&2; then
		verdict="not ok"
	fi
	echo "$verdict - every symbol of $1 has kept its version"
	rebuilt=$(mktemp -d) && build_released_consumer "$1" "$new" "$rebuilt" &&
		in_guest stock full 600 released --virtual-time --file "$old/paxos_consumer.ko:/released/" \
			--file "$rebuilt/paxos_consumer.ko:/rebuilt/" || status=1
	rm -rf "$rebuilt"
	return $status
}

# Each release has kept the symbols of its predecessor, so the newest one covers them all.
tier_symbol-versions() {
	local release
	for release in $(sized "$(previous_release)" "$(releases_since 0.3.0)"); do
		keeps_symbols_of "$release" || return
	done
}

fragmented_on() { in_guest "$1" full 600 fragmented --virtual-time --memory 512; } # kernel
tier_fragmented() { fragmented_on stock; }

tier_bounds() { in_guest stock lab 3600 bounds --virtual-time --memory 2048; }

tier_reports() {
	in_guest stock lab 900 reports --virtual-time && library_tests full 900 tiebreaker &&
		{ skip_without history "reports beside 0.2.0" || with_module stock tests/system/upgrade/reports; }
}

tier_detours() {
	in_guest stock lab 3600 "saturation detours" --virtual-time --append clearcpuid=erms
}

tier_steady() { in_guest stock "$(sized lab long)" 14400 steady --virtual-time; }

tier_upkeep() {
	in_guest stock lab 1800 upkeep --virtual-time --memory 1536 || return
	skip_without history "procedures beside released hosts" && return
	with_module stock tests/system/upgrade/procedures 0.3.0 &&
		with_module stock tests/system/upgrade/procedures 0.4.0 &&
		with_module stock tests/system/upgrade/procedures "$(previous_release)"
}
