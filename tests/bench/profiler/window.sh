#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In a guest with the plugin:
#
#	window.sh begin NODES			starts them; says where the kernel's functions are
#	window.sh seal				the group gets a key
#	window.sh WAY BY DEPTH BYTES		a load as cost.sh has them, of whose middle the
#						plugin counts 100 ms (paced: 10 s); prints the result
. /bench/measure.sh

if [ "$1" = begin ]; then
	{ prepare && security=--insecure begin 232M "$2" && echo "$2" >/tmp/nodes; } >&2 &&
		cat /proc/kallsyms
	exit
fi
nodes=$(cat /tmp/nodes)
if [ "$1" = seal ]; then
	seal
	exit
fi
if [ "$1" = machine ]; then
	{ stop_cluster "$nodes" && options="--kernel machine" begin 232M "$nodes" &&
		set_machine "${!2}" 1 && in_kernel "${!2}" updates thread 1 150; } >&2
else
	find_roles
	fill_memory "$4"
fi
window_s=0.1
case $1 in
paced)
	window_s=10
	generate "${!2}" -d "$3" -s "$4" -i 5 -t 10500 | record "$1" >/tmp/load & ;;
machine)
	in_kernel "${!2}" updates thread 1 250 | record "$1" >/tmp/load & ;;
paxos | library | blocking)
	at "${!2}" loadgen "$1" -D "/tmp/state${!2}" -d "$3" -s "$4" -w 100 -t 150 |
		record "$1" >/tmp/load & ;;
*)	load "$@" 250 >/tmp/load & ;;
esac
sleep 0.12
probe mark
sleep $window_s
probe mark
wait $! && cat /tmp/load
