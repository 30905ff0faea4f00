# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# An administrator's mistakes and repetitions: stale files, dead host names, blank disks,
# a forgotten --join, and commands that configuration management runs twice.

. ./hosts.sh

with_file() { px "$@" "$(conf "$1")"; } # host command...

configure() { # host setting [value]: set it in [group], or remove it
	sed -i "/^$2 =/d" "$(conf "$1")"
	[ $# = 2 ] || sed -i "1a $2 = $3" "$(conf "$1")"
}

bootstrap() { # host...: from their files
	local i
	for i; do with_file "$i" init --force || return; done
	for i; do px "$i" wait kv ready || return; done
	px "$1" propose kv first
}

found() { # host...
	local i
	for i; do write_conf "$i" "$@"; done
	bootstrap "$@"
}

is_blank() { refuses 5 "no paxos superblock" paxosctl inspect "$(disk_of "$1")"; }

# staying HOST COMMAND...: the command succeeds while up --stay runs; the node is then stopped.
staying() {
	local status
	with_file "$1" up --stay &
	sleep 2
	"${@:2}"
	status=$?
	stop_node "$1" && wait $! && return $status
}

checks_before_formatting() { # exit text setting value [option]
	write_conf 1 1 && configure 1 "$3" "$4" &&
		refuses "$1" "$2" with_file 1 init "${@:5}" && is_blank 1
}

init_with_size() {
	write_conf 1 1 && configure 1 retain 100 && with_file 1 init --size 17M &&
		refuses 0 "$((17 << 20)) bytes at" paxosctl inspect "$(disk_of 1)"
}

reload_applies_retain() {
	configure 1 retain && refuses 4 "retain: configured unset, running 100" with_file 1 config diff &&
		with_file 1 up --reload && with_file 1 config diff &&
		values 1 2000 && sleep 2 && is 1 field 1 first &&
		configure 1 retain 50 && with_file 1 up --reload &&
		comes_true 20 refuses 5 trimmed px 1 learn kv --from 1 --count 1
}

reload_names_each_difference() {
	configure 1 retain 70 && configure 1 mode basic && configure 1 heartbeat 50 &&
		refuses 2 "differs (mode, heartbeat); nothing was changed" with_file 1 up --reload &&
		is 50 field 1 retain && refuses 2 "(mode, heartbeat, retain)" with_file 1 up --idempotent
}

file_gets_a_key() {
	write_conf 1 1 && configure 1 key_file && configure 1 insecure yes && bootstrap 1 &&
		write_conf 1 1 && refuses 2 "running none" with_file 1 init && is none field 1 key
}

read_only_host() {
	mkdir -p /tmp/read-only && mount -t tmpfs -o ro none /tmp/read-only && write_conf 1 1 &&
		PAXOS_STATE_DIR=/tmp/read-only/paxos refuses 0 "Read-only" with_file 1 init --force &&
		umount /tmp/read-only && px 1 propose kv value
}

rotate_without_node_3() {
	local old new
	old=$(field 1 key) && paxosctl genkey >/tmp/new.key && stop_node 3 && sleep 3 &&
		px 1 key add kv /tmp/new.key && new=$(px 2 -b key add kv /tmp/new.key) &&
		px 1 key use kv "$new" && px 2 key use kv "$new" && px 1 key drop kv "$old" &&
		refuses 0 "node 3 is unreachable" px 2 key drop kv "$old" &&
		refuses 4 "key: configured $old, running $new" with_file 1 config diff
}

stale_file_is_refused() { # text
	refuses 2 "$1" with_file 1 up --reload && is null field 1 other_key
}

without_markers() { PAXOS_STATE_DIR=/tmp/no-markers "$@"; }

stale_next_key() {
	configure 1 key_file /tmp/new.key && configure 1 next_key_file "$key_file" &&
		stale_file_is_refused "was retired" && stop_node 1 &&
		refuses 0 "was retired" with_file 1 up
}

reload_keys() { # key [next key]: on all hosts
	local i
	for i in 1 2 3; do
		configure $i key_file "$1" && configure $i next_key_file "${@:2}" &&
			with_file $i up --reload || return
	done
	propose_each 3
}

rotate_by_files() {
	with_file 3 up && reload_keys /tmp/new.key && paxosctl genkey >/tmp/third.key &&
		reload_keys /tmp/new.key /tmp/third.key && reload_keys /tmp/third.key /tmp/new.key &&
		reload_keys /tmp/third.key && is null field 3 other_key
}

down_warns() {
	sleep 2 && is "" eval 'px 3 -b down kv 2>&1' && sleep 3 &&
		refuses 0 "no quorum without node 2" px 2 down kv
}

names() { # host...: only these have a name
	local i
	for i; do echo "10.1.0.$i db$i"; done >/etc/hosts
}

found_by_name() {
	local i
	echo 'hosts: files' >/etc/nsswitch.conf
	echo 'multi on' >/etc/host.conf
	names 1 2 3
	for i in 1 2 3; do write_conf $i 1 2 3 && sed -i 's/10\.1\.0\./db/' "$(conf $i)"; done
	bootstrap 1 2 3
}

dead_name() {
	stop_node 3 && stop_node 2 && names 1 2 && refuses 0 "cannot resolve db3" with_file 2 up &&
		px 2 -t 20 propose kv survived && refuses 5 db3 with_file 2 config check &&
		with_file 1 up --reload && refuses 0 "$(address 3)" px 1 peer list kv
}

name_follows() {
	local at
	for at in 10.1.0.3 10.1.0.33; do
		names 1 2 && echo "$at db3" >>/etc/hosts && sleep 21 &&
			refuses 0 "$at:7400" px 2 peer list kv || return
	done
	sed -i s/db3/db5/ "$(conf 2)" && sleep 1 && names 2 5 && echo "10.1.0.99 db1" >>/etc/hosts &&
		sleep 21 && refuses 0 "$(address 5)" px 2 peer list kv && is ok health 2 1
}

own_name_on_loopback() {
	px 2 down kv --idempotent || return
	names 1 && echo "127.0.1.1 db2" >>/etc/hosts &&
		with_file 2 up && is 0.0.0.0:7400 field 2 address && is_well 2 && px 2 down kv &&
		echo "10.1.0.2 db2" >>/etc/hosts && with_file 2 up && is "$(address 2)" field 2 address
}

add_by_name() {
	write_conf 4 1 2 4 && with_file 4 init --join --force &&
		refuses 1 "cannot resolve db4" px 1 member add kv 4 db4:7400 &&
		names 4 && px 1 member add kv 4 db4:7400
}

grow() { # host: join node 1's group, without adding it to node 1's file
	write_conf "$1" 1 "$1" && with_file "$1" init --join --force &&
		px 1 member add kv "$1" "$(address "$1")" && px 1 member promote kv "$1"
}

forgot_join() {
	write_conf 2 1 2 && refuses 4 "cannot take part" with_file 2 init --force &&
		refuses 2 "--join" px 1 -t 10 member add kv 2 "$(address 2)" &&
		refuses 2 "was formatted without --join" with_file 2 init --join && grow 2
}

used_disk_is_kept() { # host
	stop_node "$1" && sed -i "s/peer $1/peer 9/" "$(conf "$1")" &&
		refuses 2 "has taken part" with_file "$1" init --join --force &&
		sed -i "s/peer 9/peer $1/" "$(conf "$1")" &&
		refuses 0 "kept the existing node" with_file "$1" init --force && is_well "$1"
}

# Host 3 still has a disk of the previous scenario's cluster.
other_clusters_disk() { write_conf 3 1 3 && refuses 2 "--force" with_file 3 init --join; }

blank_founder() {
	grow 3 && stop_node 1 && blank 1 &&
		refuses 2 "has already run node 1" with_file 1 init && is_blank 1
}

founder_rejoins() {
	write_conf 1 1 2 3 && sed -i 's/peer 1/peer 6/' "$(conf 1)" && with_file 1 init --join --force &&
		px 2 member add kv 6 "$(address 1)" && px 2 member replace kv 1 6 && same_logs 3
}

corrected_voters() {
	local i
	for i in 1 2 3; do
		write_conf $i 1 2 3 4 && with_file $i init --force && stop_node $i && write_conf $i 1 2 3 &&
			refuses 2 "different list of initial voters" with_file $i init &&
			refuses 0 formatted with_file $i init --force || return
	done
	propose_each 3
}

twice() { # exit command...: repeating it fails, unless it is --idempotent
	"${@:2}" --idempotent && refuses "$1" "" "${@:2}" && "${@:2}" --idempotent
}

members_twice() {
	local i
	for i in 4 5; do
		write_conf $i 1 2 3 $i && with_file $i init --join --force && with_file $i init --join &&
			twice 2 px 1 member add kv $i "$(address $i)" || return
	done
	refuses 2 "" px 1 member add kv 4 10.1.0.44:7400 --idempotent &&
		refuses 5 "" px 1 member promote kv 9 --idempotent &&
		twice 2 px 1 member promote kv 4 && refuses 2 "" px 1 member replace kv 3 4 --idempotent &&
		twice 5 px 1 member replace kv 4 5 && twice 5 px 1 member remove kv 5 &&
		px 5 member remove kv 5 --idempotent
}

others_twice() {
	local add=(group add kv --device "$(disk_of 3)" --listen "$(address 3)" --key-file "$key_file")
	twice 5 px 3 down kv && twice 2 px 3 "${add[@]}" &&
		refuses 2 retain px 3 "${add[@]}" --retain 5 --idempotent &&
		is_well 3 && px 3 peer add kv 1 10.1.0.11:7400 &&
		refuses 2 "peer 1" with_file 3 up --idempotent && stop_node 3 &&
		twice 2 with_file 3 up && twice 5 px 3 peer del kv 2 &&
		refuses 0 "no changes to apply" eval 'write_conf 3 1 2 3 4 && with_file 3 up --reload' &&
		twice 5 px 1 key drop kv "$(px 1 -b key add kv /tmp/new.key)" &&
		refuses 5 "" px 1 key drop other none --idempotent &&
		refuses 5 "" px 1 peer del other 2 --idempotent && stop_node 5 && blank 5 &&
		twice 2 paxosctl format "$(disk_of 5)" --cluster "$uuid" --node 7 --join &&
		refuses 2 "holds node 7" paxosctl format "$(disk_of 5)" --cluster "$uuid" --node 8 --join \
			--idempotent
}

# Node 2 is down while 4 replaces 3.  Then 1 fails, and 2 returns with a newer file.
missed_change() {
	found 1 2 3 && stop_node 2 && write_conf 4 1 2 3 4 && with_file 4 init --join --force &&
		px 1 member add kv 4 "$(address 4)" && px 1 member replace kv 3 4 &&
		stop_node 3 && stop_node 1 && cut_off 4 && write_conf 2 1 2 4 &&
		refuses 0 '"left_out":[]' with_file 2 -j up && plug_in 4 && px 2 -t 30 propose kv value
}

stale_membership() {
	cut_off 3 && sleep 3 && px 1 member remove kv 3 &&
		refuses 4 "" px 3 -t 3 member promote kv 3 --idempotent
}

salvage_shows_ancestry() {
	local log disk
	disk=$(disk_of 1) log=$(field 1 log_id) && px 1 claim set kv app 2 && stop_node 1 &&
		refuses 0 "$log, format 6" paxosctl inspect "$disk" &&
		twice 2 paxosctl salvage "$disk" --force | grep "^ancestor  *$log" &&
		paxosctl -j salvage "$disk" --idempotent >/tmp/salvaged &&
		grep -F '"claims":[{"name":"app","slot":2}]' /tmp/salvaged &&
		start_node 1 1 && is_well 1 && grep -F "\"log_id\":\"$(field 1 log_id)\"" /tmp/salvaged
}

behind_nat() {
	write_conf 1 1 2 && blank 1 && sed -i 's/10\.1\.0\.1/192.0.2.1/' "$(conf 1)" &&
		refuses 1 "add node = ID" with_file 1 init --join && configure 1 node 1 &&
		refuses 2 "set listen = 0.0.0.0:7400" with_file 1 init --join && is_blank 1 &&
		configure 1 listen 0.0.0.0:7400 &&
		refuses 0 "member add kv 1 192.0.2.1:7400" with_file 1 init --join &&
		stop_node 1 && configure 1 listen "$(address 1)" && with_file 1 up
}

zoned_disk() {
	modprobe null_blk zoned=1 zone_size=64 zone_nr_conv=1 gb=1 &&
		refuses 2 "is a zoned device" paxosctl format /dev/nullb0 --cluster new --node 1 \
			--voters 1 --size 16M && rmmod null_blk
}

begin "the file and the running group"
blank 1
ok "init checks the key before formatting" checks_before_formatting 5 /no.key key_file /no.key
ok "and the role" checks_before_formatting 2 "role = voter" role voter --join
ok "init --size limits the journal" init_with_size
ok "a reload turns retain off and on" reload_applies_retain
ok "a reload names each setting that needs a restart" reload_names_each_difference

begin "an unencrypted group whose file gets a key"
ok "init refuses" file_gets_a_key
ok "up --stay applies the key" staying 1 lacks '"(other_)?key":"none"' px 1 -j status kv

begin "key rotation"
ok "three hosts" found 1 2 3
ok "an absent member and a stale file are reported" rotate_without_node_3
ok "a reload does not restore the retired key" stale_file_is_refused "was retired"
ok "nor does it on a host without markers" without_markers stale_file_is_refused "does not accept"
ok "a retired next key is refused by reload, and reported by up" stale_next_key
ok "reloads bring the absent member back and rotate the key" rotate_by_files
ok "down warns only when it breaks the quorum" down_warns

begin "host names"
ok "three hosts" found_by_name
ok "a dead peer's name does not keep a survivor down" dead_name
! thorough || ok "up --stay follows the names of unreachable peers" staying 2 name_follows
ok "a host's own name on 127.0.1.1" own_name_on_loopback
ok "member add accepts a name" add_by_name

begin "blank disks and a forgotten --join"
ok "one host" found 1
ok "init reports a forgotten --join, and --force corrects it" forgot_join
ok "init never reformats a founder that has taken part" used_disk_is_kept 1
ok "not even with --join --force" refuses 2 "has taken part" with_file 1 init --join --force
ok "nor a member that joined" used_disk_is_kept 2
ok "init --join needs --force for another cluster's disk" other_clusters_disk
ok "a host refuses to bootstrap its cluster again" blank_founder
ok "with --force, init reports that the id is in use" \
	refuses 4 "another disk has its id" with_file 1 init --force
ok "that host rejoins under a new id" founder_rejoins

begin "repeated commands"
ok "init --force corrects a wrong voter list" corrected_voters
ok "--idempotent membership changes" members_twice
ok "--idempotent down, up, group add, peer del, key drop and format" others_twice
ok "--idempotent does not trust a partitioned node" stale_membership
ok "inspect and salvage show identity, ancestors and claims" salvage_shows_ancestry

begin "a missed membership change"
ok "up passes on the address of a member that this node does not know" missed_change

begin "a host without writable storage"
ok "init works without markers" read_only_host

begin "addresses and devices"
ok "behind NAT, the advice leads to a running node" behind_nat
ok "a zoned disk is refused" zoned_disk

begin "cleanup"
ok "the disks are free" devices_down 5
