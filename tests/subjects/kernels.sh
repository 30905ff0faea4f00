# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The debug kernels, and other kernels, architectures and compilers.

part release debug 900 - "The cluster tests, hostile input and the lock ioctls under KASAN and lockdep." \
	selftests debug small "$(sized 3600 25200)" "$cluster_files unload swarm hostile locks-smoke teardown" \
	--append "messages=$(sized 10000 1000000) datagrams=$(sized 2000 1000000) starts=$(sized 30 50000)"
# On Linux 6.1, the slab caches that may fail have to be chosen at boot.
part release faults 1100 - "Injected allocation and I/O failures on the debug kernel." \
	selftests debug "$(sized full long)" "$(sized 3600 14400)" "load faults teardown" \
	--append "slub_debug=a,skbuff_head_cache,kmalloc-1k,kmalloc-2k,kmalloc-4k,kmalloc-8k"
part release locks-debug 900 - "The races of the locks on the debug kernel, with two CPUs." \
	selftests debug small 7200 "locks-calls locks-expiry locks-realtime teardown" --cpus 2
part release machine-debug 500 - "A state machine is reloaded under traffic on the debug kernel." \
	selftests debug small 3600 "load machine-reloads teardown" --cpus 2 --append "rounds=$(sized 12 50)"
part release kcsan 900 - "KCSAN reports no data race on four CPUs, except a planted one." data_races
part release kunit-uml 400 - "The KUnit suites pass in User-mode Linux, and fail with a mutant." uml_suites
part release built-in 900 docs "Builds inside a Linux tree, and a kernel with built-in callers boots." \
	tests/system/built-in
part release kconfig 200 - "Kconfig is right for Debian's configurations, from Linux 5.10 to unstable." \
	tests/system/kconfig
part release toolchains 400 +toolchains "Builds with clang, musl and _FORTIFY_SOURCE=3." other_toolchains
part release stock-oldest 200 - "The modules build for the oldest 6.1 in Debian 12's archive." \
	builds_for stock-oldest
part release stock-bullseye 180 root "Debian 11: the cluster tests, log/fragmented and disk/datasync." \
	bullseye_tests
part release stock-trixie 500 root "Debian 13: the cluster tests, locks/quick and disk/datasync." \
	newer_kernel_tests stock-trixie
part release stock-sid 500 root "Debian unstable: the same." newer_kernel_tests stock-sid
part release stock-rt 600 - "PREEMPT_RT on two CPUs: the cluster tests and locks/quick." preempt_rt_tests
part release stock-arm64 600 +arm64 "Debian 12 for arm64: the cluster tests." arm64_tests
part release drivers 230 - "NVMe, AHCI and vmxnet3 on two NUMA nodes, with resets and CPU hotplug." \
	server_hardware
part release mixed 100 +arm64 "x86-64 and arm64 hosts form a group, and recover each other's disks." mixed_group
# Debian 12's kernel lacks CONFIG_VMGENID, so it cannot detect a restored snapshot.
part release vm-snapshots 100 root "A migrated VM continues, and a restored one stops voting." \
	with_module stock-trixie tests/system/hibernate --hypervisor --kernel stock-trixie

cluster_tests_on() { # kernel, guest's options...
	builds_for "$1" && selftests "$1" full 2700 "$cluster_files teardown" "${@:2}"
}

newer_kernel_tests() { # kernel
	builds_for "$1" && selftests "$1" full 2700 "$cluster_files features teardown" &&
		in_guest "$1" full 2700 locks-quick --virtual-time && datasync_on "$1"
}

# Linux 5.10 takes the old side of every probe in Kbuild.  It has no locks, but 5.14 and 5.15 do
# and Debian has neither, so the lock module is at least compiled here.
bullseye_tests() {
	builds_for stock-bullseye &&
		selftests stock-bullseye full 2700 "$cluster_files features teardown" &&
		fragmented_on stock-bullseye && datasync_on stock-bullseye &&
		test -e "$(modules stock-bullseye tests/system/locks-everywhere.mutant)/paxos_lock.ko" &&
		echo "ok - the lock module compiles with these headers"
}

preempt_rt_tests() {
	cluster_tests_on stock-rt --cpus 2 && in_guest stock-rt full 2700 locks-quick --cpus 2 &&
		in_guest stock-rt full 600 locks-realtime --cpus 2
}

# The message distinguishes the expected failure from a failed build.
uml_fails() { # name, message, arguments of run-in-uml...
	local output verdict=ok
	if output=$(tests/kunit/run-in-uml "${@:3}" 2>&1) || [[ $output != *"$2"* ]]; then
		verdict="not ok"
		echo "# ${output//$'\n'/$'\n'# }"
	fi
	echo "$verdict - $1"
}

uml_suites() {
	local mutant=tests/sim/mutants/05-acceptor-accepts-below-its-promise.mutant
	uml_fails "a mutant of the acceptor fails" "[FAILED] a_promise_holds_for_all_slots" \
		--mutant $mutant paxos_acceptor
	uml_fails "a filter that matches nothing fails" "0 tests run" no_such_suite
	make -s kunit && echo "ok - the suites pass in User-mode Linux"
}

# With one thread, QEMU switches to the next CPU whenever KCSAN waits at a watchpoint.  The others
# therefore run during every watchpoint, however few cores the host has.
races() { # seconds, kernel arguments
	PAXOS_LAB_ACCEL=${PAXOS_LAB_ACCEL:-tcg,thread=single} in_guest kcsan full $(($1 + 1800)) races \
		--cpus 4 --append "seconds=$1 tsc=reliable kcsan.skip_watch=500 kcsan.udelay_task=8 ${2-}"
}

finds_planted_race() {
	local module output verdict=ok
	module=$(modules kcsan tests/system/data-race.mutant) || return
	# shellcheck disable=SC2317 # in_guest calls this modules()
	if output=$(modules() { echo "$module"; } && races 600 2>&1) ||
		[[ $output != *'BUG: KCSAN: data-race'*paxos_publish* ]]; then
		verdict="not ok"
		echo "# ${output//$'\n'/$'\n'# }"
	fi
	echo "$verdict - KCSAN reports a planted race"
}

# These arguments let the round finish, so that it prints all of its reports.
data_races() {
	races "$(sized 300 1800)" "panic_on_warn=0 loglevel=3 log_buf_len=16M" && finds_planted_race
}

# Emulation cannot lose a wake-up, so check the code of a function that inlines paxos_engine_wake().
wake_has_barrier() { # module
	local verdict=ok
	aarch64-linux-gnu-objdump --disassemble=paxos_retain_set "$1" | grep -w dmb >/dev/null ||
		verdict="not ok"
	echo "$verdict - waking the engine includes a memory barrier"
}

# Later files replace earlier ones, so the arm64 programs take the place of the host's.
arm64_tests() {
	local tools
	tools=$(tests/lab/cross-build "$(tests/lab/kernel.sh stock-arm64)") || return
	wake_has_barrier "$(modules stock-arm64)/paxos.ko"
	cluster_tests_on stock-arm64 --file "$tools:/selftests/bin" --file "$tools/paxosctl:/bin/" \
		--file "$(kernel_setting stock-arm64 KERNEL_USERLAND)/usr/bin/setpriv:/bin/setpriv-full"
}

mixed_group() {
	local arm64
	arm64=$(modules stock-arm64) && with_module stock tests/system/mixed --arm64-module "$arm64"
}

# Debian's cloud kernel has no AHCI driver.  The first NVMe disk has sectors of 4 KiB and a small
# transfer limit, and the second has protection information.
server_hardware() (
	disks=$(mktemp -d) || exit
	trap 'rm -r "$disks"' EXIT
	machine="-smp 4,sockets=2,cores=2"
	for i in 0 1; do
		machine+=" -object memory-backend-ram,id=m$i,size=768M"
		machine+=" -numa node,memdev=m$i,cpus=$((2 * i))-$((2 * i + 1))"
	done
	for i in 1 2 3; do
		truncate -s 32M "$disks/$i"
		machine+=" -drive if=none,id=x$i,format=raw,cache=unsafe,file=$disks/$i"
		machine+=" -netdev hubport,id=h$i,hubid=7 -device vmxnet3,netdev=h$i,romfile="
	done
	machine+=" -device nvme,id=c1,serial=1,mdts=2
		-device nvme-ns,bus=c1,drive=x1,logical_block_size=4096,physical_block_size=4096
		-device nvme,id=c2,serial=2 -device nvme-ns,bus=c2,drive=x2,ms=8,pi=1
		-device ide-hd,bus=ide.0,drive=x3,physical_block_size=4096"
	PAXOS_LAB_DRIVERS="ahci nvme vmxnet3" in_guest stock-generic full 900 drivers \
		--cpus 4 --append isolcpus=3 --qemu="$machine"
)

other_toolchains() { tests/system/toolchains && builds_for clang; }
