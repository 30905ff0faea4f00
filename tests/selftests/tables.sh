# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Helpers for the parts that run modules/paxos_table.c on four hosts.

[ -e /sys/module/paxos ] || insmod /paxos.ko
modprobe brd rd_nr=5 rd_size=$((${disk_mib:-128} * 1024))
network_up 4
disk_of() { echo "/dev/ram$1"; }

table() { at "$1" cat /proc/net/paxos_table; } # host
table_has() { table "$1" | tee /dev/stderr | grep -qw -- "$2"; } # host text
table_field() { table "$1" | tr ' ' '\n' | sed -n "s/^$2=//p"; } # host name
tell_table() { at "$1" sh -c "echo ${*:2} >/proc/net/paxos_table"; } # host word...

load_table() { # module parameter...
	echo $(($(</tmp/loads) + 1)) >/tmp/loads
	insmod /paxos_table.ko "$@"
}

writer_of() { echo $(((4 * $(</tmp/loads) + $1) % 256)); } # host
updates() { tell_table "$1" "$(writer_of "$1")" "$2" "${3:-100}" "${4:-16}"; } # host count per-tick bytes
drained() { comes_true 120 table_has "$1" pending=0; } # host
updated() { updates "$@" && drained "$1"; }
synced() { tell_table "$1" sync "$2" || { table "$1"; px "$1" status kv; return 1; }; } # host ms

is_trimmed() { [ "$(field "$1" first)" -gt "$2" ]; } # host slot

checkpoint() { px "$1" "${@:2}" trim kv "$(px "$1" -b barrier kv)"; } # host option...

# The tables are equal and in order, and hold exactly the updates that were acknowledged.
tables_agree() { # host...
	local host now first='' own
	for host; do drained "$host" || return; done
	for host; do
		synced "$host" 60000 || return
		now=$(table "$host") && echo "$now" && own=${now#*acknowledged=} && own=${own%% *}
		[[ $now = *" faults=0 "* && ${now##* } = "${first:=${now##* }}" ]] || return
		[[ $own = 0 || $now = *" w$(writer_of "$host")=$own "* ]] || return
	done
}

# Call this outside ok().
end_tables() {
	local host
	[ ! -e /sys/module/paxos_table ] || rmmod paxos_table
	for host in 1 2 3 4; do stop_node $host 2>/dev/null; done
	echo 0 >/tmp/loads
}

new_tables() { # journal's size, module parameter...
	end_tables
	load_table "${@:2}" && format_disks 3 --size "$1" && start_cluster 3
}

# shellcheck disable=SC2034 # for start_node
options="--kernel machine"
