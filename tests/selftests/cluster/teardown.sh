# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Namespaces and modules end; nothing is left.

ends_with_namespace() {
	local i
	# The delay keeps a fast guest from finishing the proposals first.
	format_disks 3 && start_cluster 3 && netem 3 delay 50ms || return
	seq 2000 | px 1 propose kv --lines >/dev/null 2>&1 &
	sleep 0.3
	for i in 1 2 3; do
		ip netns del "n$i"
	done
	wait
	for ((i = 0; i < 100; i++)); do
		rmmod paxos 2>/dev/null && return
		sleep 0.2
	done
	lsmod
	return 1
}

ok "a namespace ends with a live group in it; then rmmod" ends_with_namespace
# Only the debug kernel has kmemleak, and its build fails without that option.
if [ -d /sys/module/kmemleak ]; then
	ok "kmemleak finds nothing" leaks
fi
ok "the kernel complained of nothing" no_warning
