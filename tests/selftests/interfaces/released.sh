# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A module that was built for the previous release loads, and passes its own tests.
. ./hosts.sh

consumer_passes() { # directory
	dmesg -c >/dev/null
	anew 3 && at 2 insmod "$1/paxos_consumer.ko" group=kv count=40 &&
		comes_true 60 kernel_said ' passed, 0 failed' && comes_true 5 rmmod paxos_consumer
}

ok "the previous release's consumer runs without a rebuild" consumer_passes /released
ok "no kernel warning" no_warning
begin "rebuilt"
ok "its source builds with the current headers, and runs" consumer_passes /rebuilt
ok "no kernel warning" no_warning
