# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of selftest parts: the module in one guest.

add_tiers check selftests:270 storage:200 protocol:190 timing:180 realtime:180
add_tiers lab debug:700 faults:700 selftests-long:380 protocol-long:440 bounds:310 reports:340 \
	recovery:240 storage-long:150 files:50 startup:60 steady:150 reused:100 detours:600 \
	symbol-versions:120 fragmented:60 large-journals:240 enroll:300
need history symbol-versions

cluster_parts="load errors cluster loss partition consumer contexts limits"
interface_parts="config netlink gid examples swarm follow"

# These flood a node, occupy the CPU or need a virtio disk.
realtime_parts="load keys flushes sleep why"

# The other parts use RAM disks and run in virtual time, where the host's load cannot affect them.
protocol_parts="modes transfer members full trim sessions admin safeguards"
# The first two use spare RAM disks directly, so they come before the parts that map them all.
storage_parts="disks flakey blocks rot"
timing_parts="mtu learner barrier clone networks"
recovery_parts="recovery addresses claims channels health handover routes"

# Only make lab runs these; other parts cover their subjects in make check.
lab_parts="inspect rollback salvage stalls"

tier_selftests() { selftests stock full 1800 "$cluster_parts $interface_parts hostile teardown"; }
tier_realtime() { selftests stock full 1500 "$realtime_parts"; }
tier_protocol() { in_guest stock full 1500 "$protocol_parts" --virtual-time; }
tier_storage() { in_guest stock full 1500 "$storage_parts" --virtual-time; }
tier_timing() { in_guest stock full 1500 "delay priority memory $timing_parts" --virtual-time; }
tier_enroll() { in_guest stock lab 1500 "enroll enroll-kinds enroll-upkeep" --virtual-time; }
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
	selftests debug small 3600 "$cluster_parts swarm hostile locks-smoke teardown" || return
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

tier_reused() {
	tests/lab/install.sh disks && in_guest stock lab 900 reused --virtual-time \
		--file={/sbin/{sfdisk,wipefs},/bin/{lsblk,udevadm}}:/bin/ \
		--file={/lib/udev/rules.d/60-{block,persistent-storage}.rules,userspace/udev/61-paxos.rules.in}:/rules/
}

build_released_consumer() { # release, directory with Module.symvers, output directory
	git show "$1:tests/selftests/modules/paxos_consumer.c" >"$3/paxos_consumer.c" &&
		printf 'obj-m := paxos_consumer.o\nccflags-y := -Werror -I%s -I%s\n' \
			"$PWD"/include{,/uapi} >"$3/Kbuild" &&
		make -s -C "$(kernel_setting stock KERNELDIR)" M="$3" CONFIG_DEBUG_INFO_BTF_MODULES= \
			KBUILD_EXTRA_SYMBOLS="$2/Module.symvers" modules
}

tier_symbol-versions() {
	local old new rebuilt status=0 verdict=ok
	old=$(tests/lab/released 22fbbf82 module) && new=$(modules stock) || return
	# Without CONFIG_MODVERSIONS every CRC is 0, and the comparison would prove nothing.
	if cut -f1,2 "$old/Module.symvers" |
		grep -vxFf <(cut -f1,2 "$new/Module.symvers" | grep -v ^0x00000000) >&2; then
		verdict="not ok"
	fi
	echo "$verdict - every symbol of the previous release has kept its version"
	rebuilt=$(mktemp -d) && build_released_consumer 22fbbf82 "$new" "$rebuilt" &&
		in_guest stock full 600 released --virtual-time --file "$old/paxos_consumer.ko:/released/" \
			--file "$rebuilt/paxos_consumer.ko:/rebuilt/" || status=1
	rm -rf "$rebuilt"
	return $status
}

fragmented_on() { in_guest "$1" full 600 fragmented --virtual-time --memory 512; } # kernel
tier_fragmented() { fragmented_on stock; }

tier_bounds() { in_guest stock lab 3600 bounds --virtual-time --memory 2048; }

tier_reports() {
	in_guest stock lab 900 reports --virtual-time && library_tests full 900 tiebreaker &&
		{ lacks history "reports beside 7570b97" || with_module stock tests/system/upgrade/reports; }
}

tier_detours() {
	in_guest stock lab 3600 "saturation detours" --virtual-time --append clearcpuid=erms
}

tier_steady() { in_guest stock "$(sized lab long)" 14400 steady --virtual-time; }

add_tiers lab upkeep:450

tier_upkeep() {
	in_guest stock lab 1800 upkeep --virtual-time --memory 1536 &&
		{ lacks history "procedures beside 22fbbf82" || with_module stock tests/system/upgrade/procedures; }
}
