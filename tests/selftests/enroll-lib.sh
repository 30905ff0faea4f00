# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# For the parts that run create and join.  Each host has its own files and state directory.
# A part that puts a journal there must first run "scratch-ext4 /tmp".
. ./hosts.sh

founders=(10.1.0.1 10.1.0.2 10.1.0.3)

on() { PAXOS_STATE_DIR=/tmp/host$1/state px "$@"; } # host arguments...
key_of() { echo "/tmp/host$1/kv.key"; }

create() { on "$1" create "$(conf "$1")" "${founders[@]}" --device "$(disk_of "$1")" "${@:2}"; }
join() { on "$1" join "$(conf "$1")" --device "$(disk_of "$1")" "${@:2}"; }

# Everything is lost, as after a reinstallation.  Only the superblocks are zeroed, to save time.
wipe() { # host
	stop_node "$1" 2>/dev/null
	rm -rf "/tmp/host$1" && mkdir "/tmp/host$1" &&
		dd if=/dev/zero of="$(disk_of "$1")" bs=8k count=1 oflag=direct 2>/dev/null &&
		dd if=/dev/zero of="$(disk_of "$1")" bs=8k count=1 oflag=direct \
			seek=$(($(sectors "$(disk_of "$1")") / 16 - 1)) 2>/dev/null
}

rebuild() { wipe "$1" && cp -p /tmp/enroll.key "$(key_of "$1")"; } # host: also give it the key

new_group() { # create's options...
	local i
	for i in 2 3 4 5; do stop_node $i 2>/dev/null; done
	wipe 1 && create 1 "$@" && cp -p "$(key_of 1)" /tmp/enroll.key || return
	for i in 2 3; do rebuild $i && create $i "$@" || return; done
}

voter_ids() { px "$1" member list kv | awk '$3 == "yes" { print $1 }' | xargs; } # host

# settled VOTERS HOST...: the group has so many members, which all vote, and these hosts agree.
settled() {
	local i
	for i in "${@:2}"; do
		comes_true 20 px "$i" status kv --strict &&
			is "$1" eval "voter_ids $i | wc -w" &&
			is "$1" eval "px $i -b member list kv | wc -l" &&
			on "$i" config diff "$(conf "$i")" || return
	done
}

killed_at() { # step command...
	PAXOSCTL_KILL_AT=$1 refuses 137 "" "${@:2}"
}

holds_values() { px "$1" -t 20 barrier kv && is 5 eval "px $1 learn kv --raw | grep -c ^value"; }

unchanged() { refuses 0 '"changed":false' "$@" -j; }
