# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A lock group frees its journal space by itself.
# In mode basic each barrier writes a block and chooses no slot, as a failed election does.

. ./locks/locks-lib.sh

# More barriers than a 16 MiB journal has blocks.  Fails if the journals run out of space.
flood() { yes "barrier kv" | head -n 4200 >/tmp/barriers && px 1 -t 5 -B /tmp/barriers >/dev/null; }

has_room() { is ok field 1 room && is ok field 2 room; }

restart_all() {
	stop_node 1 && stop_node 2 && stop_node 3 && start_node 1 3 && start_node 2 3 && start_node 3 3
}

everyone_locks() {
	local node
	for node in 1 2 3; do
		is_current $node && lock $node -w "$patience" kv y -- true || return
	done
}

# A trim is due at 4.5 MiB, but starts only on the next tick, so a flood may end above that.
is_trimmed() { holds "$(field 1 first) > 2 && $(field 1 used) < 9 << 19"; }

trims_under_pressure() {
	launch 1 a && starts a && stop_node 3 && flood && runs a && has_room &&
		eventually is_trimmed && start_node 3 3 &&
		same_table 1 3 && launch 3 b && eventually has_requests 3 2 &&
		follows_promptly b a signal TERM a
}

# Without paxos_lock nobody writes a checkpoint, as in an outage.
outlasts_an_outage() {
	local node first
	for node in 1 2 3; do is ok at $node lockcalls detach || return; done
	first=$(field 1 first) && holds "$(chosen 1) > $first" && flood && has_room &&
		is "$first" field 1 first && restart_all && everyone_locks
}

begin_locks "journal pressure" --mode basic
scenario "a holder outlives many journals, and a host that was away then takes over" \
	trims_under_pressure
scenario "space is reclaimed while no checkpoint can be written" outlasts_an_outage
end_locks
