# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A lock group frees its journal space by itself.  It needs the modules of 0.2.0 in /released.
# In mode basic each barrier writes a block and chooses no slot, as a failed election does.

. ./locks/locks-lib.sh

# More barriers than a 16 MiB journal has blocks.  Fails if the journals run out of space.
flood() { yes "barrier kv" | head -n 4200 >/tmp/barriers && px 1 -t 5 -B /tmp/barriers >/dev/null; }

has_room() { is ok field 1 room && is ok field 2 room; }

restart_all() { stop_node 1 && stop_node 2 && stop_node 3 && "$@" && start_all; } # [command...]

start_all() { start_node 1 3 && start_node 2 3 && start_node 3 3; }

load() { eventually rmmod paxos_lock paxos && insmod "$1/paxos.ko" && insmod "$1/paxos_lock.ko"; } # directory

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

fills_up() {
	lock 1 -w "$patience" kv y -- true && ! flood && is 1 field 1 first &&
		holds "$(field 1 used) > 14 << 20"
}

gives_usable_advice() {
	px 1 status kv >advice
	cat advice && grep -q '^do: .*frees' advice && lacks 'paxosctl trim|set retain' cat advice
}

runs_on() { restart_all load "$1" && everyone_locks && has_room; } # directory

begin_locks "journal pressure" --mode basic
scenario "a holder outlives many journals, and a host that was away then takes over" \
	trims_under_pressure
scenario "space is reclaimed while no checkpoint can be written" outlasts_an_outage

begin "version 0.2.0"
ok "its modules load" load /released
begin_locks "a full journal of 0.2.0" --mode basic
settled=
scenario "the journals fill up" fills_up
scenario "status advises no command that a lock group refuses" gives_usable_advice
scenario "the group recovers after the upgrade" runs_on /
scenario "and can be rolled back" runs_on /released
scenario "and upgraded again" runs_on /
end_locks
