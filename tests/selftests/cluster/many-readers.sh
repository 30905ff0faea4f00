# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A commit beside 63 idle groups, on which 1,000 "learn --follow" wait.  Run it in virtual time.

idle_groups=63
readers=1000
[ -e /sys/module/paxos ] || insmod /paxos.ko
rmmod brd 2>/dev/null
modprobe brd rd_nr=$((3 + idle_groups)) rd_size=16400
disk_of() { echo "/dev/ram$(($1 - 1))"; }

start_voters() {
	network_up 3 && format_disks 3 && start_cluster 3 || return
	[ "$(leader 1)" = 1 ] || px 1 leader transfer kv 1
}

# Print the median commit in microseconds.  The client stands in for one with a CPU of its own.
median_us() {
	local json
	json=$(at 1 chrt -f 2 paxosctl -j -t 30 bench kv --rate 200 --seconds 2) && echo "$json" >&2 &&
		json_value p50 "$json"
}

# Their names begin with that of the busy group.
start_idle_groups() {
	local i
	for ((i = 1; i <= idle_groups; i++)); do
		echo "format $(disk_of $((3 + i))) --cluster new --node 1 --voters 1 --force"
		echo "group add kv$i --device $(disk_of $((3 + i))) --listen 10.1.0.1:$((7500 + i))" \
			"$security $timing"
	done | px 1 -B - >/dev/null && px 1 -t 30 wait kv$idle_groups ready
}

# shellcheck disable=SC2016 # the fields of awk
listeners() { at 1 awk '$2 == 16 && $4 != "00000000"' /proc/net/netlink | wc -l; }

start_readers() {
	local i
	for ((i = 0; i < readers; i++)); do
		nsenter --net=/run/netns/n1 paxosctl learn kv$((i % idle_groups + 1)) --follow --raw \
			>"/tmp/read$i" 2>&1 &
		echo $! >>/tmp/readers
	done
	comes_true 60 is $readers listeners
}

# How often the first reader has gone to sleep.
sleeps() { awk '/^voluntary/ { print $2 }' "/proc/$(head -n 1 /tmp/readers)/status"; }

# A reader checks for a restart once a second.
commits_are_not_slowed() {
	local alone beside before woken
	alone=$(</tmp/alone) && before=$(sleeps) && beside=$(median_us) || return
	woken=$(($(sleeps) - before))
	echo "# the median commit takes $alone us alone, and $beside us beside $idle_groups idle" \
		"groups with $readers readers; a reader woke $woken times" | tee /tmp/figures
	((10 * ${beside%.*} <= 12 * ${alone%.*} && woken <= 3))
}

# Each value must arrive well before the reader's next check.
readers_are_notified() {
	local i
	for i in 1 2 3 4; do
		px 1 propose kv1 "value $i" && sleep 0.2 && is "value $i" tail -n 1 /tmp/read0 || return
	done
}

stop_all() {
	local i
	xargs kill </tmp/readers && comes_true 60 is 0 listeners || return
	for ((i = 1; i <= idle_groups; i++)); do
		echo "group del kv$i"
	done | px 1 -B - >/dev/null && stop_cluster 3
}

ok "three voters" start_voters
ok "their commits are measured" eval 'median_us >/tmp/alone'
ok "63 idle groups start" start_idle_groups
ok "1,000 readers follow them" start_readers
ok "a commit wakes no reader of another group, and takes at most 1.2 times as long" \
	commits_are_not_slowed
ok "a reader is notified of its own group's values" readers_are_notified
ok "the readers and the groups stop" stop_all
ok "the kernel has not warned" no_warning
cat /tmp/figures
rm /tmp/figures
