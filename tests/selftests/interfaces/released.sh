# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A module that was built for the previous release loads, and passes its own tests.
. ./hosts.sh

released_consumer_passes() {
	anew 3 && at 2 insmod /released/paxos_consumer.ko group=kv count=40 &&
		comes_true 60 kernel_said ' passed, 0 failed' && comes_true 5 rmmod paxos_consumer
}

ok "the previous release's consumer runs without a rebuild" released_consumer_passes
ok "no kernel warning" no_warning
