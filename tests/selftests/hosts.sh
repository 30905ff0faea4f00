# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Five hosts with RAM disks and configuration files, for parts that test operating procedures.
# Such a part sources this file first, and calls begin before each scenario.  It needs no virtual
# disk, so it can run in virtual time.

. ./devices.sh
network_up 5

blank() { # host: zero its disk
	local raw
	raw=$(raw_of "$1")
	dd if=/dev/zero of="$raw" bs=1M count=$(($(sectors "$raw") / 2048)) oflag=direct 2>/dev/null
}

# Drop, or deliver again, the IPv4 packets that host $1 sends to host $2.
block() { at "$1" ip neigh replace "10.1.0.$2" lladdr 02:00:00:00:00:99 dev eth0 nud permanent; }
unblock() { at "$1" ip neigh del "10.1.0.$2" dev eth0; }

# begin TITLE: stop all nodes, repair links and disks, and choose a new cluster UUID.  The disks
# keep their contents.  Call it outside ok(), which runs its command in a subshell.
begin() {
	local i
	echo "# $1"
	for i in 1 2 3 4 5; do
		heal $i
		stop_node $i 2>/dev/null
	done
	printf 'link set v%s up\n' 1 2 3 4 5 | ip -force -batch -
	for i in 1 2 3 4 5; do
		at $i ip neigh flush dev eth0 nud all
	done
	options=
	security=$default_security
	uuid=$(</proc/sys/kernel/random/uuid)
}

conf() { echo "/tmp/host$1/kv.conf"; } # host

write_conf() { # host node...: node N has the address of host N
	local host=$1 i
	shift
	mkdir -p "/tmp/host$host"
	{
		printf '[group]\ncluster = %s\ndevice = %s\nkey_file = %s\n' \
			"$uuid" "$(disk_of "$host")" "$key_file"
		for i; do printf '[peer %s]\naddress = %s\n' "$i" "$(address "$i")"; done
	} >"$(conf "$host")"
}

lead() { [ "$(leader "$1")" = "$1" ] || px "$1" -t 30 leader transfer kv "$1"; } # node

# Each of these client ids adds its own number as a value.
use_ids() { # first last
	seq "$1" "$2" | awk -v last="$2" '{ line = line " proposal{ value=" $1 " client=" $1 " sequence=1 }" }
		NR % 100 == 0 || $1 == last { print "propose group=kv" line; line = "" }' |
		at 2 /selftests/ask
}

values() { lines_of value "$2" | px "$1" -t 60 propose kv --lines >/dev/null; } # node count

# The pages in the per-CPU lists are free too.
free_kib() { awk '/pages free|count:/ { pages += $NF } END { print pages * 4 }' /proc/zoneinfo; }

kib_freed_by_stop() { # node
	local before
	sleep 4 && before=$(free_kib) && stop_node "$1" && sleep 4 && echo $(($(free_kib) - before))
}
