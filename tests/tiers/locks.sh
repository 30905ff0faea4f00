# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the locks.  tests/locks/README.md describes them.

add_tier check locks 65 "Lock hand-overs, fencing, permissions, ioctls and checkpoints."
add_tier lab locks-long 900 "All lock scenarios in one guest, and the run time of the expiry timer.
	Size: 4 leader failures; with LONG=1, 40."
add_tier packages locks-units 950 "Debian's units of HAProxy, nginx, Apache and cron run under
	locks, through reloads, a move, a partition and a package upgrade. An address survives a
	restart of systemd-networkd."
add_tier packages locks-recipes 790 "The recipes of the locks guide work under systemd, and su
	and sudo are fenced."
add_tier lab locks-upgrade 440 "Locks work during and after upgrades from versions 0.1.0 to 0.4.0,
	and from the previous release. Size: 2 moves; with LONG=1, 10."
add_tier lab locks-mutants 340 "The lock tests catch deliberate bugs in the module."
add_tier lab locks-takeovers 310 "Holders never overlap on three guests, also after a suspend.
	--reset reboots a host. Size: 11 take-overs; with LONG=1, 174."
add_tier packages locks-nginx 250 "The guide 'From keepalived' works on three hosts with
	systemd, nginx and keepalived. The health check is a shell script; with LONG=1, curl."
add_tier lab locks-faults 200 "One host serves a floating address, whichever process of its lock is
	killed, stopped or blocked. Size: 16 combinations; with LONG=1, all 108."
add_tier lab locks-simulator 120 "The lock state machine on simulated clusters, and a simulated day
	of flapping hosts. Size: 170 seeds, and three hours in mode basic; with LONG=1, 5,000, and a
	day."
add_tier none locks-debug 4400 "All lock scenarios on the debug kernel, the races with two CPUs."
add_tier none locks-keepalived 1200 "The outages of a floating address meet their goals beside
	keepalived."

need history locks-upgrade
need root locks-recipes locks-nginx locks-units locks-keepalived
background_tiers+=(locks-simulator)

lock_scenarios="locks locks-checks locks-fencing locks-rights locks-groups locks-turns locks-escapes"
lock_scenarios+=" locks-holders"
lock_races="locks-calls locks-expiry"
lock_parts="$lock_scenarios $lock_races"

tier_locks() { in_guest stock full 900 locks-quick --virtual-time; }
tier_locks-faults() { in_guest stock "$(sized full long)" 7200 locks-faults --virtual-time; }
tier_locks-nginx() { with_module stock tests/locks/system/from-keepalived; }
tier_locks-units() { with_module stock tests/locks/system/packaged-units; }
tier_locks-mutants() { tests/locks/mutants/run; }

# In real time, the debug kernel is too slow for the default timeouts that most scenarios test.
tier_locks-debug() {
	local status=0
	selftests debug small 7200 "$lock_races locks-realtime teardown" --cpus 2 || status=1
	in_guest debug full 14400 "$lock_scenarios teardown" --virtual-time && return $status
}

tier_locks-simulator() {
	make -s -C tests/sim locks locks-day LOCK_SEEDS="$(sized 31..200 1..5000)"
}

tier_locks-long() {
	in_guest stock "$(sized full long)" 14400 \
		"$lock_parts locks-address locks-fastest locks-steady locks-sweep" \
		--virtual-time --memory "$(sized 2048 6144)"
}

takeovers() { with_module stock tests/locks/system/takeovers "$@"; }

# The usual runs have each of their combinations once.
tier_locks-takeovers() {
	local status=0
	if [ -n "${LONG-}" ]; then
		takeovers 100 && takeovers 24 --address && takeovers 50 --options || status=1
	else
		takeovers 9 --options --kinds plain || status=1
		takeovers 2 --faults partition --kinds fifo fork-loop || status=1
	fi
	with_module stock tests/locks/system/suspend || status=1
	{ in_guest stock full 600 locks-reset --virtual-time 2>&1 || true; } |
		tests/locks/guest/judge-reset && return $status
}

tier_locks-upgrade() {
	local old next release status=0
	old=$(tests/lab/released 0.2.0 module) &&
		next=$(modules stock tests/locks/mutants/next-version.mutant) || return
	in_guest stock full 1800 locks-journal --virtual-time --file "$old/paxos.ko:/released/" \
		--file "$old/paxos_lock.ko:/released/" || status=1
	for release in 0.2.0 0.3.0 0.4.0 "$(previous_release)"; do
		with_module stock tests/locks/system/rolling "$release" || status=1
	done
	with_module stock tests/locks/system/moves --rounds "$(sized 2 10)" || status=1
	with_module stock tests/locks/system/upgrade --next-module "$next" && return $status
}

tier_locks-recipes() {
	local root status=0
	root=$(tests/locks/guest/session-root) &&
		in_guest stock full 900 locks-sessions --virtual-time --file "$root:/" \
			--file userspace/docs/locks.md:/ || status=1
	with_module stock tests/locks/system/lock-recipes && return $status
}

tier_locks-keepalived() {
	local files
	# shellcheck disable=SC2086 # several words
	files=$(tests/locks/guest/keepalived-files) &&
		in_guest stock full 2400 locks-keepalived --virtual-time --apic-timer $files &&
		in_guest stock full 2400 locks-keepalived-fastest --virtual-time --apic-timer $files
}
