# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The previous release's modules work after a rebuild with the current headers.
. ./hosts.sh

consumer_passes() { # directory
	dmesg -c >/dev/null
	anew 3 && at 2 insmod "$1/paxos_consumer.ko" group=kv count=40 &&
		comes_true 60 kernel_said ' passed, 0 failed' && comes_true 5 rmmod paxos_consumer
}

tail_sees_its_value() {
	at 1 insmod /rebuilt/paxos_tail.ko group=kv && comes_true 60 kernel_said 'has 5 bytes' &&
		rmmod paxos_tail
}

follow_counts() {
	stop_cluster 3 && anew 3 && values 1 3 && at 2 insmod /rebuilt/paxos_follow.ko group=kv &&
		comes_true 60 is 4 cat /sys/module/paxos_follow/parameters/values && rmmod paxos_follow
}

blocklist_survives_a_reload() {
	begin "a state machine" && options="--kernel machine" && format_disks 3 && start_cluster 3 &&
		at 1 insmod /rebuilt/paxos_blocklist.ko group=kv &&
		comes_true 60 at 1 bash -c 'echo +192.0.2.7 >/proc/net/blocklist' && rmmod paxos_blocklist &&
		at 2 insmod /rebuilt/paxos_blocklist.ko group=kv &&
		comes_true 60 at 2 grep -x 192.0.2.7 /proc/net/blocklist && rmmod paxos_blocklist
}

ok "the test module passes" consumer_passes /rebuilt
ok "paxos_tail learns its own value" tail_sees_its_value
ok "paxos_follow counts the values" follow_counts
ok "paxos_blocklist restores its list on another host" blocklist_survives_a_reload
ok "no kernel warning" no_warning
