# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A state of 4 MiB, on the smallest journal that holds it, with updates from softirq on all hosts.
. ./tables.sh

on_all() { updates 1 "$@" && updates 2 "$@" && updates 3 "$@"; }

leaders_fail() {
	local round old
	on_all 1000000 4 600 || return
	for ((round = 0; round < 20; round++)); do
		old=$(leader $((round % 3 + 1))) && cut_off "$old" || return
		((round % 2)) || stop_node "$old" || return
		tell_table $((old % 3 + 1)) sync 60000 && plug_in "$old" || return
		((round % 2)) || start_node "$old" 3 || return
		tell_table "$old" sync 60000 || return
	done
	on_all 0 && tables_agree 1 2 3
}

burst() {
	on_all $((10 * 37 * 1048576 / 3 / 8000 + 1)) 1000 8000 && tables_agree 1 2 3 &&
		[ "$(table_field 1 refused)" -gt 0 ] && comes_true 10 px 1 status kv --check --strict
}

blank_replacement() {
	on_all 1000000 2 600 && cut_off 3 && usleep 100000 && stop_node 3 && plug_in 3 &&
		px 1 -t 60 member remove kv 3 --force && join_node 3 5 1 2 &&
		px 1 -t 60 member add kv 5 "$(address 3)" && join_node 4 4 1 2 &&
		px 1 -t 60 member add kv 4 "$(address 4)" && tell_table 4 sync 60000 && on_all 0 &&
		tables_agree 1 2 3 4
}

ok "three tables of 4 MiB start" new_tables 37M keys=524288
netem 3 delay 1ms
ok "they agree after 20 leader failures" leaders_fail
ok "and after a burst of ten times the journal" burst
ok "and after a blank disk has replaced a node, and a blank host has joined" blank_replacement
netem 3 off
end_tables
ok "the kernel reported no bug" no_warning
