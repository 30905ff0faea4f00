#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Run one scenario inside the guest: measure.sh paxos|etcd|raft|nats SCENARIO REPETITIONS
#
# Each line of output is one sample, as JSON.  A scenario is a function scenario_NAME.  It controls
# the system through SYSTEM_begin, _end, _up, _down, _leader and _transfer, which paxos.sh and
# peers.sh define.  Any command that fails ends the scenario.
cd /selftests || exit
. ./lib.sh
for file in paxos peers links cost failover loss slow unfit host library machine locks far disk \
	scale bystanders ordinary stream contention; do
	# shellcheck disable=SC1090 # checked separately
	. "/bench/$file.sh"
done

system=paxos
repetitions=1
disks=/dev/ram
hosts=6

# If set, the journals are files with this name.
journal_file=

disk_of() {
	if [ -n "$journal_file" ]; then echo "/data/$1/$journal_file"; else echo "$disks$(($1 - 1))"; fi
}

prepare() {
	# A real host has hardware checksums loaded.
	modprobe -r libcrc32c && modprobe crc32c-intel && modprobe libcrc32c &&
		insmod /paxos.ko && insmod /paxos_bench.ko &&
		modprobe brd rd_nr=66 rd_size=524288 && network_up $hosts && touch /tmp/prepared
}

# by_system PAXOS ETCD: etcd needs ten times the CPU time per request, so it gets fewer of them.
by_system() { if [ "$system" = paxos ]; then echo "$1"; else echo "$2"; fi; }

repeat() { # command...
	local repetition
	for ((repetition = 0; repetition < repetitions; repetition++)); do
		"$@"
	done
}

record() { # case; each line of input is a sample
	local sample
	while read -r sample; do
		printf '{"case":"%s","result":%s}\n' "$1" "$sample"
	done
}

# Sets $leader, $follower (where a follower's client runs) and $other (a second follower).
find_roles() {
	leader=$("${system}_leader") || return
	follower=$((leader % nodes + 1))
	other=$((follower % nodes + 1))
}

begin() { # journal size [nodes]
	nodes=${2:-3}
	"${system}_begin" "$1" && find_roles
}

end() {
	perfect_links
	"${system}_end"
}

generate() { at "$1" loadgen "$system" -a "10.1.0.$1" "${@:2}"; } # node, loadgen's options...

# measure CASE NODE OPTION...: one load, with a window for each repetition.
measure() { generate "${@:2}" -k "$repetitions" | record "$1"; }

# The profiler uses only the functions.
[ "${BASH_SOURCE[0]}" = "$0" ] || return 0

set -eE -o pipefail
trap 'echo "${BASH_SOURCE[0]}:$LINENO: failed: $BASH_COMMAND" >&2' ERR
system=$1 repetitions=$3
[ -e /tmp/prepared ] || prepare
"scenario_${2//-/_}"
