# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The last part of a guest that boots with slub_debug.  The allocator checks an object only when
# it allocates or frees it, so have it check all others now.

slabs_are_intact() {
	local cache poisoned
	is 1 cat /sys/kernel/slab/kmalloc-64/poison || return
	for cache in /sys/kernel/slab/*; do
		read -r poisoned <"$cache/poison" || return
		[ "$poisoned" = 0 ] || echo 1 >"$cache/validate" || return
	done
	no_warning
}

ok "no slab object was overrun, or written after it was freed" slabs_are_intact
