# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# --reset reboots a host whose killed holder does not exit.  This part ends its guest, so
# judge-reset checks the output on the host.

. ./locks/locks-lib.sh

exits_in_time() {
	lock_options=--reset pair 1 && cut_and_fence 1 && exits a 137 && sleep "$takeover"
}

# Counts the seconds until the reset.
outlives_its_margin() {
	local i
	lock_options=--reset stuck_pair || return
	cut_off 1
	for ((i = 1; i <= takeover; i++)); do
		sleep 1
		note "$i s after the cut: holder $(runs a >/dev/null && echo running || echo killed)," \
			"successor $(waits b >/dev/null && echo waiting || echo started)"
	done
	return 1
}

begin_locks "reset"
scenario "--reset does nothing if the killed holder exits" exits_in_time
scenario "--reset reboots the host" outlives_its_margin
