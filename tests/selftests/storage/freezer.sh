# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The host hibernates while a group stops.  Only virtual time makes the two overlap reliably.
. ./hosts.sh

# The leader waits for a hand-over to peers that are cut off.  Without swap, the host wakes again.
hibernates_during_a_stop() {
	kernel_listens && cut_off 2 && cut_off 3 || return
	stop_node 1 &
	sleep 0.1
	echo shutdown >/sys/power/disk && echo disk >/sys/power/state
	wait $! && kernel_said 'Freezing remaining' && lacks 'Freezing.*failed' dmesg
}

begin "a stop during hibernation"
ok "a group starts" eval 'anew 3 && lead 1'
ok "the stop does not keep the host awake" hibernates_during_a_stop
begin "end of freezer"
