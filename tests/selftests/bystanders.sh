# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Learners, idle groups and waiting readers beside the three voters of kv, which node 1 leads.
# The parts many-learners and many-readers check their behavior, and the benchmark their cost.

members=27
other_groups=63
readers=1000

lead_from_1() { [ "$(leader 1)" = 1 ] || px 1 leader transfer kv 1 >/dev/null; }

all_have() { # slot seconds
	local i
	for ((i = members; i > 1; i--)); do
		px $i -t "$2" wait kv chosen "$1" >/dev/null || return
	done
}

# The learners start last, so that the changes are not sent to each of them one by one.
add_learners() { # journal size
	local i cluster
	network_up $members && cluster=$(field 1 cluster) || return
	for ((i = 4; i <= members; i++)); do
		paxosctl format "$(disk_of $i)" --cluster "$cluster" --node $i --join --size "$1" \
			--force >/dev/null && start_node $i 3 &&
			px 1 -t 30 member add kv $i "$(address $i)" >/dev/null && stop_node $i || return
	done
	for ((i = 4; i <= members; i++)); do
		start_node $i 3 || return
	done
	all_have "$(chosen 1)" 30
}

# With 400 values of 1 KiB a second, this link could not carry a copy of each for every learner.
on_thin_leader() { # command...
	local status=0
	at 1 tc qdisc add dev eth0 root tbf rate 50mbit burst 32k limit 1500k || return
	"$@" || status=$?
	at 1 tc qdisc del dev eth0 root && return $status
}

# Each group has one node, on host 1 and a RAM disk.  Their names begin with that of the busy group.
start_idle_groups() {
	local i
	for ((i = 1; i <= other_groups; i++)); do
		echo "format /dev/ram$((2 + i)) --cluster new --node 1 --voters 1 --size 16M --force"
		echo "group add kv$i --device /dev/ram$((2 + i)) --listen 10.1.0.1:$((7500 + i))" \
			"$security $timing"
	done | px 1 -B - >/dev/null && px 1 -t 30 wait kv$other_groups ready >/dev/null
}

# shellcheck disable=SC2016 # the fields of awk
listeners() { at 1 awk '$2 == 16 && $4 != "00000000"' /proc/net/netlink | wc -l; }

# Reader N writes to /tmp/readN.  /tmp/readers lists their process ids.
start_readers() {
	local i
	for ((i = 0; i < readers; i++)); do
		nsenter --net=/run/netns/n1 paxosctl learn kv$((i % other_groups + 1)) --follow --raw \
			>"/tmp/read$i" 2>&1 &
		echo $!
	done >/tmp/readers
	comes_true 60 is $readers listeners
}

stop_readers_and_groups() {
	local i
	xargs kill </tmp/readers && comes_true 60 is 0 listeners || return
	for ((i = 1; i <= other_groups; i++)); do
		echo "group del kv$i"
	done | px 1 -B - >/dev/null
}
