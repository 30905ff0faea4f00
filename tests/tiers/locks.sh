# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the locks.

add_tiers check locks:67
add_tiers lab locks-recipes:100 locks-nginx:100 locks-simulator:100 locks-journal:100 \
	locks-long:100 locks-sweep:100 locks-debug:100 locks-reset:100 locks-sessions:100 \
	locks-suspend:100 locks-options:100 locks-keepalived:100 locks-takeovers:100 \
	locks-address:100 locks-moves:100 locks-mutants:100 locks-upgrade:100
background_tiers+=(locks-simulator)

lock_parts="locks locks-checks locks-fencing locks-rights locks-calls locks-groups locks-expiry locks-turns"
lock_parts+=" locks-escapes locks-holders"

tier_locks() { in_guest stock full 900 locks-quick --virtual-time; }
tier_locks-recipes() { with_module stock tests/locks/system/lock-recipes; }
tier_locks-nginx() { with_module stock tests/locks/system/from-keepalived; }
tier_locks-long() { in_guest stock long 7200 "$lock_parts locks-address locks-steady" --virtual-time; }
tier_locks-sweep() { in_guest stock long 7200 locks-sweep --virtual-time --memory 6144; }
tier_locks-debug() { selftests debug small 7200 "$lock_parts locks-realtime teardown" --cpus 2; }

tier_locks-sessions() {
	local root
	root=$(tests/locks/guest/session-root) &&
		in_guest stock full 900 locks-sessions --virtual-time --file "$root:/"
}

tier_locks-keepalived() {
	local files
	# shellcheck disable=SC2086 # several words
	files=$(tests/locks/guest/keepalived-files) &&
		in_guest stock full 2400 locks-keepalived --virtual-time $files
}

tier_locks-reset() {
	{ in_guest stock full 600 locks-reset --virtual-time 2>&1 || true; } | tests/locks/guest/judge-reset
}

tier_locks-simulator() { make -s -C tests/sim locks locks-day LOCK_SEEDS=1..5000; }

tier_locks-journal() {
	local old
	old=$(tests/lab/released 7570b97 module) &&
		in_guest stock full 1800 locks-journal --virtual-time \
			--file "$old/paxos.ko:/released/" --file "$old/paxos_lock.ko:/released/"
}

tier_locks-takeovers() { with_module stock tests/locks/system/takeovers 100; }
tier_locks-address() { with_module stock tests/locks/system/takeovers 24 --address; }
tier_locks-options() { with_module stock tests/locks/system/takeovers 50 --options; }
tier_locks-suspend() { with_module stock tests/locks/system/suspend; }
tier_locks-moves() { with_module stock tests/locks/system/moves; }
tier_locks-mutants() { tests/locks/mutants/run; }

tier_locks-upgrade() {
	local next
	next=$(modules stock tests/locks/mutants/next-version.mutant) &&
		with_module stock tests/locks/system/upgrade --next-module "$next"
}
