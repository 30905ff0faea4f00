# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A host whose module is too old is refused with the way to upgrade, and loses nothing.
. ./cluster/mixed-lib.sh

advice='upgrade that host to 0.8.0 or later, and keep its disk'

advises() { # node
	dmesg | tail -n "+$log_start" | grep "paxos: .*node $1: its module is too old; $advice" &&
		px 1 status kv >/tmp/status &&
		grep "^do: .* node $1 with a module that is too old: $advice" /tmp/status &&
		grep -E "^$1 .* refused .* 0\.7\.0 " /tmp/status && is 0 count_of 1 malformed
}

new_tool() { at 3 ctl-new-on-refused "$@"; }

upgrades_directly() {
	stop_node 3 2>/dev/null
	use new 3 && start_node 3 3 && px 3 -t 60 wait kv ready && values 3 20 && agree
}

refuses_new_member() {
	use refused 4 && join_node 4 4 1 2 3 &&
		refuses 2 'node 4 runs a module that is too old' px 1 member add kv 4 "$(address 4)"
}

ok "a module that is too old loads too" insmod /refused.ko
# Without a key, 0.7.0 sends its HELLOs in wire format 1.
for option in "$default_security" --insecure; do
	begin "one host was left out of the last upgrade, ${option%% *}"
	security=$option log_start=$(($(dmesg | wc -l) + 1))
	use previous 1 2 && use refused 3
	ok "the previous release works with it" eval 'format_disks 3 && start_cluster 3 && lead 2 && values 3 20'
	ok "host 1 is upgraded" eval 'switch 1 new && values 1 20'
	ok "its kernel log and its status give the version and the advice" comes_true 10 advises 3
	ok "the host between them is not safe to stop" refuses 3 "not safe to stop" px 2 -t 5 wait kv safe-to-stop
	ok "the old host still votes" is ok field 3 state
	ok "the new paxosctl refuses the old module" refuses 2 "too old" new_tool status kv
	ok "but stops its group" new_tool down kv
	ok "and starts none there" refuses 2 "too old" new_tool group add kv \
		--device "$(disk_of 3)" --listen "$(address 3)" --key-file "$key_file"
	ok "the host is upgraded directly, with its disk" upgrades_directly
	ok "a new host with that module is not added" refuses_new_member
done
begin "end of refused"
ok "no kernel warning" no_warning
