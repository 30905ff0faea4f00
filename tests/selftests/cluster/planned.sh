# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A planned change of the leader delays no host for more than a few commits.  Disks take 8 ms and
# a round trip 4 ms, and the retry timers take over 200 ms.  Run it in virtual time.
. ./contention.sh

disk_of() { echo "/dev/nullb$(($1 - 1))"; }

# longest_wait SECONDS NODES COMMAND...: each of the nodes keeps one value in flight meanwhile.
longest_wait() {
	local node pid pids=() us longest=0
	for node in $2; do
		px "$node" -j bench kv --force --clients 1 --seconds "$1" >"/tmp/load$node" &
		pids+=($!)
	done
	"${@:3}" || return
	for pid in "${pids[@]}"; do wait "$pid" || return; done
	for node in $2; do
		us=$(json_value max "$(<"/tmp/load$node")") && ((longest = us > longest ? us : longest))
	done
	echo "# ${*:3}: the longest wait is $longest us" | tee -a /tmp/waits
	((longest > 0 && longest <= 60000))
}

transfers() { # count
	local i
	for ((i = 1; i <= $1; i++)); do
		sleep "0.2$((i % 2))$((7 * i % 10))"
		px 1 -t 5 leader transfer kv $((1 + i % 5)) >/dev/null || return
	done
}

stop_soon() { sleep "0.1$1" && stop_node 1; } # hundredths of a second

stops() { # count
	local i
	for ((i = 0; i < $1; i++)); do
		longest_wait 0.5 "2 3 4 5" stop_soon $((i % 10)) && start_node 1 5 && is_well 1 &&
			px 1 -t 30 wait kv safe-to-stop && px 1 -t 30 leader transfer kv 1 || return
	done
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
for node in 1 2 3 4 5; do stop_node $node; done 2>/dev/null
: >/tmp/waits
security=--insecure options=

begin_contended small 5
ok "no host waits for over 60 ms in 10 transfers" longest_wait 3 "1 2 3 4 5" transfers 10
ok "nor in planned stops of the leader" stops "$(per_size 2 4 20 20)"
end_contended

cat /tmp/waits
security=$default_security
