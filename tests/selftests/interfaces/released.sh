# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A release's module that was rebuilt with the current headers passes its own tests.
. ./hosts.sh

consumer_passes() { # directory
	dmesg -c >/dev/null
	anew 3 && at 2 insmod "$1/paxos_consumer.ko" group=kv count=40 &&
		comes_true 60 kernel_said ' passed, 0 failed' && comes_true 5 rmmod paxos_consumer
}

ok "the release's consumer builds with the current headers, and runs" consumer_passes /rebuilt
ok "no kernel warning" no_warning
