# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Which commits wake the 1,000 "learn --follow" that wait on 63 idle groups.  Run it in virtual time.

. ./bystanders.sh
[ -e /sys/module/paxos ] || insmod /paxos.ko
rmmod brd 2>/dev/null
modprobe brd rd_nr=$((3 + other_groups)) rd_size=16400
disk_of() { echo "/dev/ram$(($1 - 1))"; }

start_voters() { network_up 3 && format_disks 3 && start_cluster 3 && lead_from_1; }

# How often the first reader has gone to sleep.
sleeps() { awk '/^voluntary/ { print $2 }' "/proc/$(head -n 1 /tmp/readers)/status"; }

# A reader checks for a restart once a second.
readers_stay_asleep() {
	local before json woken
	before=$(sleeps) && json=$(px 1 -j -t 30 bench kv --force --rate 200 --seconds 2) &&
		is 400 json_value chosen "$json" || return
	woken=$(($(sleeps) - before))
	echo "a reader woke $woken times"
	((woken <= 3))
}

# Each value must arrive well before the reader's next check.
readers_are_notified() {
	local i
	for i in 1 2 3 4; do
		px 1 propose kv1 "value $i" && sleep 0.2 && is "value $i" tail -n 1 /tmp/read0 || return
	done
}

stop_all() { stop_readers_and_groups && stop_cluster 3; }

ok "three voters" start_voters
ok "63 idle groups start" start_idle_groups
ok "1,000 readers follow them" start_readers
ok "a commit wakes no reader of another group" readers_stay_asleep
ok "a reader is notified of its own group's values" readers_are_notified
ok "the readers and the groups stop" stop_all
ok "the kernel has not warned" no_warning
