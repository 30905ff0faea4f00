# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Barriers stay linearizable through faults, beside the previous release.  Runs in virtual time.
. ./cluster/mixed-lib.sh

# Write, or read this host's newest slot.  A later barrier on any other host must cover that slot.
client() { # host, host of the barrier
	local round seen slot
	for ((round = 0; ; round++)); do
		[ ! -e /tmp/enough ] || return 0
		sleep "0.0$((RANDOM % 10))"
		if ((round % 3)); then
			seen=$(px "$1" -b -t 1 propose kv value) || continue
		else
			seen=$(chosen "$1") || continue
		fi
		slot=$(px "$2" -b -t 1 barrier kv) && echo "$1 $seen $2 $slot"
	done 2>/dev/null
}

# The votes reach a follower long before they reach this host.
receives_late() { tc qdisc replace dev "v$1" root netem delay 40ms; } # host

faults() { # host
	local next=$(($1 % 3 + 1))
	comes_true 30 lead "$1" && receives_late "$1" && sleep 1.5 &&
		stop_node $next 2>/dev/null && start_node $next 3 && sleep 1.5 &&
		block "$1" $next && sleep 1.5 && unblock "$1" $next &&
		cut_off "$1" && sleep 2.5 && plug_in "$1" && sleep 1 && tc qdisc del dev "v$1" root
}

reads_are_current() {
	local from to host status=0 clients=()
	rm -f /tmp/enough /tmp/reads* && format_disks 3 && start_cluster 3 && netem 3 delay 1ms loss 1% || return
	for from in 1 2 3; do
		for to in 1 2 3; do
			[ $from = $to ] || { client $from $to >/tmp/reads$from$to & clients+=($!); }
		done
	done
	for host in 1 2 3; do faults $host || status=1; done
	touch /tmp/enough && wait "${clients[@]}" && netem 3 off || return
	echo "# $(cat /tmp/reads?? | wc -l) reads" >&"$notes"
	for from in /tmp/reads??; do (($(wc -l <"$from") >= 30)) || status=1; done
	is "" echo "$(awk '$4 < $2' /tmp/reads??)" && agree && return $status
}

exec {notes}>&1
begin "two new hosts and an old one"
use previous 1 && use new 2 3
ok "no read is stale under any leader" reads_are_current
begin "two old hosts and a new one, with broadcast votes"
use previous 1 2 && use new 3
options="--learn broadcast"
ok "no read is stale with broadcast votes either" reads_are_current
begin "end of mixed-reads"
ok "no kernel warning" no_warning
