# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The last part of a guest that boots with slub_debug.  It unloads the modules, and checks the
# memory that they used.

paxos_modules() { awk '/^paxos/ { print $1 }' /proc/modules; }

# /proc/modules lists each module before those that it depends on.
try_unloading() { paxos_modules | xargs -r rmmod; }

unload_everything() {
	local pid
	ip -all netns del
	for pid in $(pidof paxosctl); do kill -9 "$pid"; done
	comes_true 30 try_unloading
}

threads() { cat /proc/[0-9]*/comm; }

# The kernel has no name for the addresses of an unloaded module, nor for the discarded code that
# initialized any other.  Only the innermost frames count, because the kernel also allocates for
# itself on behalf of a module.
nothing_leaked() {
	# This makes kfree_rcu() finish its batches.
	echo 2 >/proc/sys/vm/drop_caches
	lacks '^[^ ]+ +[0-9]+ 0x' cat /proc/vmallocinfo &&
		awk -v RS= '!/do_one_initcall/ {
			split($0, frame, "\n")
			if ((frame[1] frame[2] frame[3] frame[4]) ~ / 0x/) { print; found = 1 }
		} END { exit found }' /sys/kernel/debug/slab/{kmalloc-*,skbuff_head_cache}/alloc_traces
}

# The allocator checks an object only when it allocates or frees it, so have it check all others.
slabs_are_intact() {
	local cache poisoned
	is 1 cat /sys/kernel/slab/kmalloc-64/poison || return
	for cache in /sys/kernel/slab/*; do
		read -r poisoned <"$cache/poison" || return
		[ "$poisoned" = 0 ] || echo 1 >"$cache/validate" || return
	done
	no_warning
}

ok "the modules unload" unload_everything
ok "no workqueue has left its rescuer thread" comes_true 10 lacks '^(kworker/R-)?paxos(_|$)' threads
# Recording the stack of each allocation makes a guest 70% slower, so only some guests do it.
if [ -d /sys/kernel/debug/slab/kmalloc-64 ]; then
	ok "they have freed all their memory" comes_true 30 nothing_leaked
fi
ok "no slab object was overrun, or written after it was freed" slabs_are_intact
