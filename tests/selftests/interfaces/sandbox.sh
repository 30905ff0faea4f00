# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2154 # lib.sh sets key_file
# paxosctl sandbox: resuming, cleaning up, access without root, and other people's groups and files.

state=/var/lib/paxos
box=$state/sandbox

sandbox_up() { paxosctl sandbox up --size 16M "$@"; }

is_gone() {
	paxosctl sandbox down && lacks . paxosctl -b group list && lacks . ls -A $state &&
		lacks . find /sys/devices/virtual/block -name backing_file
}

other_group() { # name port
	paxosctl format "/tmp/$1.img" --cluster new --node 1 --voters 1 --size 16M &&
		paxosctl group add "$1" --device "/tmp/$1.img" --listen "127.0.0.1:$2" \
			--key-file "$key_file"
}

drop_group() { paxosctl down "$1" && rm "/tmp/$1.img"; }

serves_sudo_user() {
	SUDO_GID=65534 sandbox_up && is $'sandbox1\nsandbox2\nsandbox3' paxosctl -b group list &&
		refuses 0 xchacha20 paxosctl status sandbox3 &&
		printf '%s\n' 'propose sandbox'{1,2,3}' hello' 'claim set sandbox1 mine 1' |
		nobody paxosctl -B - && nobody paxosctl bench sandbox1 --clients 1 --seconds 0.01 &&
		refuses 2 "run sudo paxosctl sandbox down" nobody paxosctl sandbox down &&
		refuses 1 "Permission denied" nobody cat $box/sandbox.key
}

node_catches_up() {
	local slot
	paxosctl sandbox stop 2 && refuses 0 "already stopped" paxosctl sandbox stop 2 &&
		slot=$(paxosctl -b propose sandbox1 missed) && paxosctl sandbox start 2 &&
		paxosctl wait sandbox2 chosen "$slot"
}

unload_module() { printf 'down sandbox%s\n' "$@" | paxosctl -B - && rmmod paxos; }

resumes() {
	unload_module 1 2 3 && insmod /paxos.ko && refuses 0 resumed paxosctl sandbox up &&
		refuses 0 missed nobody paxosctl learn sandbox3 &&
		refuses 2 "different number of nodes" paxosctl sandbox up 5 &&
		refuses 2 "different --gid" paxosctl sandbox up --gid 7
}

restores_peers() {
	paxosctl down sandbox1 &&
		paxosctl group add sandbox1 --device $box/sandbox1.img --listen 127.0.0.1:7481 \
			--key-file $box/sandbox.key &&
		paxosctl sandbox up && refuses 0 127.0.0.1:7483 paxosctl peer list sandbox1
}

port_taken_later() {
	paxosctl sandbox stop 3 && other_group kv 7483 &&
		refuses 2 "in use" paxosctl sandbox up && drop_group kv && paxosctl sandbox up &&
		refuses 0 missed paxosctl learn sandbox3
}

lost_disk_stays_lost() {
	paxosctl sandbox stop 3 && rm $box/sandbox3.img &&
		refuses 2 "has already run node 3" paxosctl sandbox start 3 --force
}

other_namespace() {
	refuses 2 "is in use" unshare -n paxosctl sandbox down && paxosctl propose sandbox1 alive
}

down_without_module() {
	unload_module 1 2 && paxosctl sandbox down && lacks . ls -A $state && insmod /paxos.ko
}

avoids_busy_ports() {
	other_group sandbox5 7481 && sandbox_up 1 &&
		refuses 0 127.0.0.1:7482 paxosctl status sandbox1 &&
		refuses 2 "ermi" nobody paxosctl propose sandbox1 no && paxosctl sandbox down &&
		paxosctl propose sandbox5 alive && drop_group sandbox5
}

name_is_taken() {
	other_group sandbox2 7400 && refuses 2 "does not belong to the sandbox" sandbox_up &&
		[ ! -e $box ] && paxosctl sandbox down && paxosctl propose sandbox2 alive &&
		drop_group sandbox2
}

keeps_other_files() {
	sandbox_up 1 && echo mine >$box/sandbox2.conf &&
		refuses 0 "did not create" paxosctl sandbox down &&
		refuses 2 "sandbox2.conf does not belong" sandbox_up && paxosctl sandbox down &&
		is sandbox2.conf ls -A $box && rm -r $box && is_gone
}

files_deleted() {
	sandbox_up 1 && rm -r "${state:?}"/* && refuses 2 "run paxosctl sandbox down" sandbox_up &&
		is_gone
}

corrupt_plan() {
	sandbox_up 1 && echo '{' >$box/sandbox.json && refuses 4 "is corrupt" sandbox_up && is_gone
}

out_of_space() {
	mount -t tmpfs -o size=24m none $state && refuses 2 "No space left" sandbox_up &&
		lacks . ls -A $state && lacks . paxosctl -b group list && umount $state
}

# Kills "sandbox up" as soon as a path exists.
interrupt_at() {
	paxosctl sandbox up 2 --size 16M &
	until [ -e "$1" ]; do
		kill -0 $! || return
		usleep 200
	done
	kill -9 $!
	wait $!
	[ $? = 137 ]
}

survives_kill() { # path
	interrupt_at "$1" && is_gone &&
		interrupt_at "$1" && sandbox_up 2 && paxosctl propose sandbox2 hello && is_gone
}

rm -rf $state
ok "the module" eval '[ -e /sys/module/paxos ] || insmod /paxos.ko'
ok "three encrypted nodes are ready, and the user of sudo can use them" serves_sudo_user
ok "a node stops, restarts and catches up" node_catches_up
ok "up resumes with the same data and access, and refuses other arguments" resumes
ok "up completes a node that runs without its peers" restores_peers
ok "up keeps an existing sandbox when its port is taken" port_taken_later
ok "a node whose file is gone is not bootstrapped again" lost_disk_stays_lost
ok "down in another namespace leaves running nodes their files" other_namespace
ok "down needs no module" down_without_module
ok "busy ports are skipped, and down leaves another group alone" avoids_busy_ports
ok "a group with a sandbox name is not taken over" name_is_taken
ok "files that the sandbox did not create are kept" keeps_other_files
ok "down stops nodes whose files were deleted" files_deleted
ok "down removes a sandbox whose plan is corrupt" corrupt_plan
ok "a new sandbox that runs out of space is removed" out_of_space
for path in $box/sandbox.json /sys/block/loop0/loop $box/sandbox2.img; do
	ok "down and up work after up is killed at $path" survives_kill "$path"
done
