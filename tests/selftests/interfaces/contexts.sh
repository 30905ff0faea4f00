# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Every exported function, in each context that it allows: see modules/paxos_contexts.c.

context_log() { dmesg | sed -n 's/.*paxos_contexts: //p'; }

passed_in() { # running|gone context...
	local context log
	log=$(context_log) && echo "$log" && [[ $log != *FAILED* ]] || return
	for context in "${@:2}"; do
		[[ $log = *"$context, group $1: passed"* ]] || return
	done
}

own_contexts=(process spinlock "irqs off" RCU "hard irq" softirq)

calls_on_running_group() {
	paxosctl format "$(disk_of 4)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		ip netns add n9 && at 9 ip link set lo up &&
		px 9 group add kv --device "$(disk_of 4)" --listen 127.0.0.1:7400 &&
		paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 --force >/dev/null &&
		px 9 group add sm --device "$(disk_of 5)" --listen 127.0.0.1:7401 --kernel machine \
			--insecure &&
		px 9 -t 30 wait kv ready && at 9 insmod /paxos_contexts.ko &&
		passed_in running "${own_contexts[@]}" {done,value,trimmed,apply}" callback"
}

calls_from_other_namespace() {
	unshare -n true &&
		comes_true 60 passed_in running "pernet "{init,exit} "netdevice notifier"
}

calls_on_ended_group() {
	ip netns del n9 &&
		comes_true 60 passed_in gone "pernet exit" "netdevice notifier" "stopped callback" &&
		rmmod paxos_contexts && passed_in gone "${own_contexts[@]}"
}

ok "the API works in interrupts, under locks and in its callbacks" calls_on_running_group
ok "a queue full of proposals takes barriers and trims" refuses 0 "256 barriers, trim 0" context_log
ok "a learner's missing callback or positive result is an error" \
	refuses 0 "no value -22, no stopped 0, no trimmed -116, positive -22" context_log
ok "a done callback must exist, and cannot wait" refuses 0 "none -22, waiting -35" context_log
ok "only a state machine changes its log" refuses 0 "propose -1, trim -1, snapshot -1" context_log
ok "the API works in pernet operations and netdevice notifiers" calls_from_other_namespace
ok "the API fails cleanly during and after the exit of the group's namespace" calls_on_ended_group
ok "no kernel warning" no_warning
