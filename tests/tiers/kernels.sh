# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of other kernels and architectures.

add_tier kernels stock-sid 1800 "Debian unstable: the selftest parts of CI and of the tiers
	guards and recovery, and the lock selftests."
add_tier kernels kunit 950 "The core's unit tests on the debug kernel."
add_tier kernels kcsan 900 "KCSAN reports no data race while all kinds of users run at once on four
	CPUs, and it reports a planted one. Size: 5 minutes; with LONG=1, 30."
add_tier kernels stock-rt 600 "Debian 12 with PREEMPT_RT, on two CPUs: the cluster tests and the
	quick lock selftests."
add_tier kernels stock-arm64 600 "Debian 12 for arm64: the cluster tests."
add_tier kernels stock-trixie 500 "Debian 13: the cluster tests, the quick lock selftests and the tier
	datasync; with LONG=1, the tests of stock-sid."
add_tier kernels powercuts-files 1200 "Power cuts of a sole voter with its journal on ext4 and XFS, on
	Debian 12 and 13, on disks with and without FUA. Size: 5 cuts for each; with LONG=1, 20."
add_tier kernels stock-trixie-backports 500 "Debian 13's backports: the tests of stock-trixie."
add_tier kernels stock-bullseye 400 "Debian 11's 5.10, which takes the old side of every probe in
	Kbuild: the cluster tests, fragmented memory and the tier datasync. The lock module is only
	compiled."
add_tier kernels kunit-uml 400 "make kunit: the core's unit tests pass in User-mode Linux, and fail
	with a mutant of the acceptor."
add_tier kernels built-in 900 "Builds inside a Linux tree, as y, as m and without CONFIG_MODULES. The
	debug kernel boots with built-in callers."
add_tier kernels toolchains 400 "The modules build with clang, and the tools with clang, musl and
	_FORTIFY_SOURCE=3."
add_tier kernels stock-oldest 200 "The modules build for the oldest 6.1 in Debian 12's archive."
add_tier kernels mixed 100 "Two x86-64 hosts and one arm64 host form an encrypted group. Each
	architecture leads, and recovers the other's disk."
add_tier kernels vm-snapshots 100 "On Debian 13, a migrated VM continues, and one that was restored
	from a snapshot stops voting."

need root stock-{sid,trixie,trixie-backports,bullseye} vm-snapshots powercuts-files

cluster_tests_on() { # kernel, guest's options...
	builds_for "$1" && selftests "$1" full 2700 "$cluster_parts teardown" "${@:2}"
}

lock_tests_on() { # kernel, guest's options...
	in_guest "$1" full 2700 "$(sized locks-quick "$lock_parts")" "${@:2}"
}

all_selftests_on() { # kernel
	local parts status=0
	builds_for "$1" || return
	for parts in "$cluster_parts features $interface_parts teardown" "$realtime_parts"; do
		selftests "$1" full 2700 "$parts" || status=1
	done
	for parts in "$protocol_parts admin" "$storage_parts" "mtu $timing_parts networks" \
		"$guard_parts" "$recovery_parts"; do
		in_guest "$1" full 2700 "$parts" --virtual-time || status=1
	done
	lock_tests_on "$1" --virtual-time && in_guest "$1" full 600 locks-realtime && return $status
}

some_selftests_on() { # kernel
	builds_for "$1" && selftests "$1" full 2700 "$cluster_parts features teardown" &&
		lock_tests_on "$1" --virtual-time
}

tier_stock-sid() { all_selftests_on stock-sid && datasync_on stock-sid; }
tier_stock-trixie() { "$(sized some all)_selftests_on" stock-trixie && datasync_on stock-trixie; }
tier_stock-trixie-backports() { "$(sized some all)_selftests_on" stock-trixie-backports; }

tier_powercuts-files() {
	local kernel type fua
	for kernel in stock stock-trixie; do
		for type in ext4 xfs; do
			for fua in "" --fua; do
				with_module $kernel tests/system/powercuts "$(sized 5 20)" --alone \
					--kernel $kernel --file $type $fua || return
			done
		done
	done
}

tier_built-in() { tests/system/built-in; }
tier_stock-oldest() { builds_for stock-oldest; }
tier_kunit() { tests/lab/kernel.sh debug >/dev/null && tests/kunit/run-in-guest; }

# The message distinguishes the expected failure from a failed build.
uml_fails() { # name, message, arguments of run-in-uml...
	local output verdict=ok
	if output=$(tests/kunit/run-in-uml "${@:3}" 2>&1) || [[ $output != *"$2"* ]]; then
		verdict="not ok"
		echo "# ${output//$'\n'/$'\n'# }"
	fi
	echo "$verdict - $1"
}

tier_kunit-uml() {
	local mutant=tests/sim/mutants/05-acceptor-accepts-below-its-promise.mutant
	uml_fails "a mutant of the acceptor fails" "[FAILED] a_promise_holds_for_all_slots" \
		--mutant $mutant paxos_acceptor
	uml_fails "a filter that matches nothing fails" "0 tests run" no_such_suite
	make -s kunit && echo "ok - the suites pass in User-mode Linux"
}

# Linux 5.10 takes the old side of every probe in Kbuild.  It has no locks, but 5.14 and 5.15 do
# and Debian has neither, so the lock module is at least compiled here.
tier_stock-bullseye() {
	builds_for stock-bullseye &&
		selftests stock-bullseye full 2700 "$cluster_parts features teardown" &&
		fragmented_on stock-bullseye && datasync_on stock-bullseye &&
		test -e "$(modules stock-bullseye tests/system/locks-everywhere.mutant)/paxos_lock.ko" &&
		echo "ok - the lock module compiles with these headers"
}

tier_stock-rt() {
	cluster_tests_on stock-rt --cpus 2 && lock_tests_on stock-rt --cpus 2 &&
		in_guest stock-rt full 600 locks-realtime --cpus 2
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
tier_kcsan() {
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
tier_stock-arm64() {
	local tools
	tools=$(tests/lab/cross-build "$(tests/lab/kernel.sh stock-arm64)") || return
	wake_has_barrier "$(modules stock-arm64)/paxos.ko"
	cluster_tests_on stock-arm64 --file "$tools:/selftests/bin" --file "$tools/paxosctl:/bin/" \
		--file "$(kernel_setting stock-arm64 KERNEL_USERLAND)/usr/bin/setpriv:/bin/setpriv-full"
}

tier_mixed() {
	local arm64
	arm64=$(modules stock-arm64) && with_module stock tests/system/mixed --arm64-module "$arm64"
}

# Debian 12's kernel lacks CONFIG_VMGENID, so it cannot detect a restored snapshot.
tier_vm-snapshots() {
	with_module stock-trixie tests/system/hibernate --hypervisor --kernel stock-trixie
}

tier_toolchains() { tests/system/toolchains && builds_for clang; }
