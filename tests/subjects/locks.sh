# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The locks.  tests/locks/README.md describes these tests.

lock_files="locks locks-checks locks-fencing locks-rights locks-groups locks-turns locks-escapes"
lock_files+=" locks-holders locks-calls locks-expiry locks-address locks-fastest locks-steady locks-sweep"
lock_files+=" locks-journal"

part check quick 44 - "Hand-overs, fencing, permissions, ioctls and checkpoints." \
	in_guest stock full 900 locks-quick --virtual-time --append long_waits=no
part ci waits 30 - "A minimum hold outlasts its keeper, and a move waits for a slow daemon." \
	in_guest stock full 900 locks-quick --virtual-time --append long_waits=only
part release scenarios 64 - "Escapes, overdue holders, removals, namespaces, wake-ups and leaks." \
	in_guest stock full 900 "locks-ci slabs" --virtual-time \
	--append "slub_debug=FZPU,kmalloc-cg-*,kmalloc-64,skbuff_head_cache"
part release long 540 - "All scenarios in one guest, and the run time of the expiry timer." \
	in_guest stock "$(sized full long)" 14400 "$lock_files" --virtual-time --memory "$(sized 2048 6144)"
part release faults 200 - "One host serves an address, whichever process is killed, stopped or blocked." \
	in_guest stock "$(sized full long)" 7200 locks-faults --virtual-time
part release takeovers 310 - "Holders never overlap on three guests, with each fault and after a suspend." \
	each_takeover
part release random-takeovers 300 - "Random faults and kinds of holder, also with floating addresses." \
	random_takeovers
part release simulator 120 background "The state machine on simulated clusters with flapping hosts." \
	make -s -C tests/sim locks locks-day LOCK_SEEDS="$(sized 31..200 1..5000)"
part release recipes 450 docs,root "The guide's recipes work under systemd, and su and sudo are fenced." \
	lock_recipes
part release units 380 docs,root "Debian's units of HAProxy, nginx, Apache and cron run under locks." \
	with_module stock tests/locks/system/packaged-units
part release nginx 160 docs,root "The guide 'From keepalived' works on three hosts." \
	with_module stock tests/locks/system/from-keepalived

takeovers() { with_module stock tests/locks/system/takeovers "$@"; }

random_takeovers() {
	takeovers "$(sized 8 100)" && takeovers "$(sized 3 24)" --address && takeovers "$(sized 3 50)" --options
}

each_takeover() {
	local status=0
	takeovers 9 --options --kinds plain || status=1
	takeovers 2 --faults partition --kinds fifo fork-loop || status=1
	with_module stock tests/locks/system/suspend || status=1
	{ in_guest stock full 600 locks-reset --virtual-time 2>&1 || true; } |
		tests/locks/guest/judge-reset && return $status
}

lock_recipes() {
	local root status=0
	root=$(tests/locks/guest/session-root) &&
		in_guest stock full 900 locks-sessions --virtual-time --file "$root:/" \
			--file userspace/docs/locks.md:/ || status=1
	with_module stock tests/locks/system/lock-recipes && return $status
}
