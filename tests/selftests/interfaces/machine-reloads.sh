# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Loading and unloading a state machine under traffic, for the debug kernel.
. ./tables.sh

rounds=${rounds:-50}

# Each round has new writers, so 50 rounds need a new table.
reloads() {
	local round
	new_tables 16M || return
	for ((round = 0; round < rounds; round++)); do
		updates 1 100000 1 400 && updates 2 100000 1 400 || return
		# The other rounds end during the replay.
		((round % 3)) || synced 1 120000 || return
		rmmod paxos_table && load_table || return
	done
	updated 1 10 && tables_agree 1 2 3
}

ok "$rounds loads and unloads under traffic" reloads
ok "$rounds more" reloads
end_tables
