# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A state of $state_mib MiB on the smallest journals that hold it.  Two voters make 200 updates per
# second, while they write a checkpoint and a blank host restores it.  Prints times and memory.
state_mib=${state_mib:-64}
disk_mib=$((8 * state_mib + 4))
. ./tables.sh

memory_mib() { awk '/^MemFree/ { print int($2 / 1024) }' /proc/meminfo; }

timed() { # name command...
	local began=${EPOCHREALTIME/./}
	"${@:2}" && echo "# $1: $(((${EPOCHREALTIME/./} - began) / 1000)) ms" >>/tmp/figures
}

# Formatting allocates the RAM disks.  Each of the five namespaces has a table and a machine.
starts() {
	local before
	end_tables && format_disks 2 && start_node 1 2 && start_node 2 2 && px 1 wait kv ready &&
		join_node 3 3 1 2 && before=$(memory_mib) &&
		load_table keys=$((state_mib * 131072 - 512)) || return
	echo "# a machine, without its table: $(((before - $(memory_mib)) / 5 - state_mib)) MiB" >/tmp/figures
	px 1 wait kv restored && px 2 wait kv restored && updates 1 1000000 1 && updates 2 1000000 1
}

restores() { px 1 -t 120 member add kv 3 "$(address 3)" && px 3 -t 120 wait kv restored; }

sample() { while [ ! -e /tmp/enough ] && sleep 0.1; do memory_mib; done >/tmp/samples; }

# Comparing the tables occupies the only CPU for so long that status may report a busy host.
loses_nothing() {
	table_has 1 refused=0 && table_has 2 refused=0 && updates 1 0 && updates 2 0 &&
		tables_agree 1 2 3 && is_trimmed 3 2
}

ok "two tables of $state_mib MiB start" starts
sample &
sleep 1
ok "they write a checkpoint under load" timed "checkpoint and trim" checkpoint 1 -t 120
ok "a blank host restores it under load" timed "join and restore" restores
touch /tmp/enough
wait $!
ok "no update was refused or lost" loses_nothing
cat /tmp/figures
awk 'NR == 1 { free = $1 } free - $1 > mib { mib = free - $1 }
	END { print "# peak of further memory, all hosts: " mib " MiB" }' /tmp/samples
end_tables
ok "the kernel reported no bug" no_warning
