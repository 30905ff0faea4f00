# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of selftest parts: the module in one guest.

add_tiers check selftests:511 protocol:319 storage:413 hostile-quick:27 recovery:236 \
	admin:65 timing:165 startup:54 memory:51
add_tiers lab debug:587 files:100 reused:100 follow-long:100 steady:100 storage-long:100 \
	startup-long:100 faults:100 hostile:100 hostile-debug:100 reports:100 bounds:100 links:100

cluster_parts="load errors cluster loss partition consumer limits"
interface_parts="config keys netlink gid examples bench swarm follow"
protocol_parts="load modes transfer members blocks rot inspect trim full sessions"
storage_parts="flushes month disks sleep flakey logwrites flips why"

# These count messages or expect timeouts.  In virtual time, the host's load cannot affect them.
timing_parts="mtu learner barrier rollback clone networks"

recovery_parts="recovery salvage claims channels health stalls handover routes"

tier_hostile-quick() { selftests stock small 900 "load hostile teardown"; }
tier_protocol() { selftests stock full 1500 "$protocol_parts"; }
tier_storage() { selftests stock full 1500 "$storage_parts"; }
tier_timing() { in_guest stock full 900 "$timing_parts" --virtual-time; }
tier_recovery() { in_guest stock full 1500 "$recovery_parts" --virtual-time; }
tier_admin() { in_guest stock full 900 admin --virtual-time; }
tier_memory() { in_guest stock full 900 "delay priority memory" --virtual-time; }

tier_selftests() {
	# shellcheck disable=SC2046 # several words
	selftests stock full 1800 "$cluster_parts $interface_parts screens teardown" \
		$(tests/selftests/screen-files)
}

# selftests/storage/replay.sh explains clearcpuid.
startup() { # size timeout
	in_guest stock "$@" replay --virtual-time --append clearcpuid=erms --file /bin/dd:/bin/dd-full
}

tier_startup() { startup full 1200; }
tier_debug() { selftests debug small 2400 "$cluster_parts swarm hostile locks-smoke teardown"; }

tier_files() {
	in_guest stock full 900 "files sandbox" --virtual-time --file /sbin/mkfs.ext4:/bin/ \
		--file /sbin/losetup:/bin/losetup-full
}

tier_reused() {
	tests/lab/install.sh disks && in_guest stock full 900 reused --virtual-time \
		--file={/sbin/{sfdisk,wipefs},/bin/{lsblk,udevadm}}:/bin/ \
		--file={/lib/udev/rules.d/60-{block,persistent-storage}.rules,userspace/udev/61-paxos.rules.in}:/rules/
}

tier_follow-long() { selftests stock long 3600 "load follow teardown"; }
tier_storage-long() { selftests stock long 14400 "logwrites flips"; }
tier_startup-long() { startup long 14400; }
tier_hostile() { selftests stock long 21600 "load hostile teardown"; }
tier_hostile-debug() { selftests debug long 21600 "load hostile teardown"; }
tier_bounds() { in_guest stock long 3600 bounds --virtual-time --memory 2048; }

tier_links() {
	in_guest stock long 1500 "links nat networks" --virtual-time --file /usr/sbin/nft:/bin/
}

tier_reports() {
	tests/kunit/disk/mutants/run && in_guest stock full 900 reports --virtual-time &&
		library_tests full 900 tiebreaker &&
		with_module stock tests/system/upgrade/reports
}

# The disks hold several seconds of load.
tier_steady() {
	in_guest stock long 3600 "load steady teardown" \
		--disk 128M --disk 128M --disk 128M --disk 128M --disk 128M
}

# On Linux 6.1, the slab caches that may fail have to be chosen at boot.
tier_faults() {
	selftests debug long 14400 "load faults teardown" \
		--append "slub_debug=a,skbuff_head_cache,kmalloc-1k,kmalloc-2k,kmalloc-4k,kmalloc-8k"
}
