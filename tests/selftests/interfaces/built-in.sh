# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A kernel with CONFIG_PAXOS=y, whose built-in callers are paxos_follow.c for group sandbox2, and
# system/built-in-caller.c for group sm.  tests/system/built-in builds and boots it.

has_logged() { dmesg | grep -F "built-in caller: $1"; }

learns_greeting() { paxosctl learn sandbox3 --raw | grep -x hello; }

proposes_and_learns() {
	comes_true 60 learns_greeting && paxosctl -t 60 propose sandbox1 world &&
		comes_true 60 is 2 cat /sys/module/paxos_follow/parameters/values
}

# This is the command of paxos@.service.
starts_as_the_unit() {
	mkdir -p /etc/paxos &&
		paxosctl format "$(disk_of 1)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		printf '%s\n' '[group]' "device = $(disk_of 1)" 'listen = 127.0.0.1:7400' \
			'insecure = yes' 'kernel = machine' >/etc/paxos/sm.conf || return
	paxosctl up --stay sm >/tmp/stay 2>&1 &
	comes_true 120 has_logged 'applied hello' || { cat /tmp/stay; return 1; }
	paxosctl down sm
}

without_sys_module() {
	local status=0
	mount -t tmpfs none /sys/module || return
	"$@" || status=$?
	umount /sys/module
	return $status
}

sandbox_goes() { paxosctl sandbox down && lacks sandbox paxosctl group list; }

ip link set lo up
ok "no module is loaded" lacks '^paxos' cat /proc/modules
ok "the shutdown unit finds the built-in code" test -d /sys/module/paxos
ok "the lock device exists" test -c /dev/paxos-lock
ok "a call before the initialization is refused" has_logged 'an early call is refused'
ok "the sandbox starts three nodes" without_sys_module paxosctl -t 120 sandbox up --size 16M
ok "a built-in caller proposes and learns" proposes_and_learns
ok "the sandbox stops" without_sys_module sandbox_goes
ok "an update from a late initcall takes effect when its group starts" starts_as_the_unit
ok "the kernel reported no problem" no_warning
