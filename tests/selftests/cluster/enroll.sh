# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl create and join: repeated, interrupted, concurrent, and on rebuilt hosts.
. ./enroll-lib.sh
scratch-ext4 /tmp

# survives_kills STEPS COMMAND...: each run gets one step further than the last.
survives_kills() {
	local step
	for step in $1 "done"; do killed_at "$step" "${@:2}" || return; done
	unchanged "${@:2}"
}

first_host() {
	wipe 1 && survives_kills "configure format key start" create 1 &&
		cp -p "$(key_of 1)" /tmp/enroll.key &&
		is "600 600" eval "stat -c %a $(key_of 1) $(conf 1) | xargs"
}

other_hosts() {
	wipe 2 && refuses 5 "copy it with scp" create 2 && rebuild 2 &&
		survives_kills "configure format start" create 2 && rebuild 3 &&
		refuses 0 '"changed":true' create 3 -j && values 3 5 && settled 3 1 2 3 &&
		is xchacha20-poly1305 field 1 crypto && unchanged create 1 &&
		refuses 2 "leader differs" create 3 --tie-breaker 10.1.0.3
}

wiped_host_rejoins() {
	rebuild 2 && survives_kills "reserve configure format start add catch-up replace" create 2 &&
		settled 3 1 2 3 && holds_values 2 && lacks '^2$' px 1 -b member list kv
}

isolated_host_waits() {
	rebuild 1 && cut_off 1 && refuses 0 '"state":"unconfirmed"' create 1 -j && plug_in 1 &&
		survives_kills "stop erase configure format" create 1 && settled 3 1 2 3 &&
		holds_values 1
}

lost_disk_only() {
	stop_node 3 && blank 3 && cut_off 3 && refuses 2 "has run group kv before" create 3 --force &&
		plug_in 3 && join 3 && settled 3 1 2 3 && holds_values 3
}

refusals() {
	wipe 4 && refuses 5 "copy the group's key" join 4 10.1.0.1 &&
		paxosctl genkey --output "$(key_of 4)" && refuses 4 "no member of group kv answers" join 4 10.1.0.1 &&
		rebuild 4 && refuses 5 "is not a member" join 4 10.1.0.1 --replace 10.1.0.9 &&
		refuses 2 "another kind" join 4 10.1.0.1 --for locks &&
		founders=(10.1.0.1 10.1.0.4) && refuses 2 "run paxosctl join" create 4 &&
		[ ! -e "$(conf 4)" ]
}

two_at_once() {
	local four five
	rebuild 4 && rebuild 5 || return
	join 4 10.1.0.1 & four=$!
	join 5 10.1.0.2 & five=$!
	wait $four && wait $five && [ "$(field 4 node)" != "$(field 5 node)" ] && settled 5 1 4 5
}

removed_host() {
	px 1 member remove kv "$(field 5 node)" && px 1 member remove kv "$(field 4 node)" &&
		refuses 2 "which was removed; erasing it loses" join 5 &&
		join 5 --force --learner && unchanged join 5 --learner && is false field 5 voter &&
		px 1 member remove kv "$(field 5 node)" && wipe 5
}

# The members forget their reservations, so host 5 gets the id that host 4 is formatted with.
same_id() {
	local i id
	for i in 1 2 3; do stop_node $i && create $i || return; done
	rebuild 4 && rebuild 5 && killed_at start join 4 10.1.0.1 --learner || return
	id=$(sed -n 's/^node = //p' "$(conf 4)")
	for i in 1 2 3; do stop_node $i && create $i || return; done
	join 5 10.1.0.1 --learner && is "$id" field 5 node &&
		refuses 0 "whose id belongs to another disk" join 4 --learner &&
		is $((id + 1)) field 4 node && px 1 member remove kv "$id" && wipe 5
}

dead_host() {
	local old
	old=$(field 2 node) && stop_node 2 && join 4 --replace 10.1.0.2 && settled 3 1 3 4 &&
		lacks "^$old\$" px 1 -b member list kv && unchanged join 4 --replace 10.1.0.2 &&
		refuses 2 "is a voter already" join 4 --replace 10.1.0.1
}

trimmed_log() {
	local i slot
	slot=$(chosen 1) || return
	for i in 1 3 4; do px $i wait kv chosen "$slot" && px $i trim kv "$slot" || return; done
	rebuild 2 && refuses 3 "snapshot needed" join 2 10.1.0.4 --replace 10.1.0.4 -t 3 &&
		px 2 snapshot-installed kv "$slot" && join 2 --replace 10.1.0.4 && stop_node 4 &&
		settled 3 1 2 3
}

all_restart() {
	local i
	for i in 1 2 3; do stop_node $i || return; done
	for i in 1 2 3; do create $i || return; done
	settled 3 1 2 3
}

begin "create and join"
ok "the first host creates the key, although it is killed at each step" first_host
ok "the other hosts complete the group" other_hosts
ok "a wiped host rejoins with the same command, killed at each step" wiped_host_rejoins
ok "a wiped host that reaches nobody begins no log, and rejoins later" isolated_host_waits
ok "a host replaces its lost disk" lost_disk_only
ok "a wrong key, member or kind is refused before any change" refusals
ok "two hosts join at once" two_at_once
ok "a removed host returns only with --force" removed_host
ok "a host whose id was taken gets another" same_id
ok "a dead host is replaced" dead_host
ok "a running host is replaced, after a snapshot of the trimmed log" trimmed_log
ok "every host restarts from its unedited file" all_restart

two_wiped() {
	new_group && values 1 5 && px 3 wait kv chosen "$(chosen 1)" && stop_node 3 &&
		rebuild 1 && rebuild 2 && create 1 && create 2 && sleep 3 &&
		is unconfirmed field 1 state && is unconfirmed field 2 state || return
	create 3 && refuses 4 "has no quorum" create 1 && is 0 chosen 1 && is 0 chosen 2
}

after_salvage() {
	local cluster
	stop_node 3 && cluster=$(paxosctl -b salvage "$(disk_of 3)" --force) &&
		sed -i "s/^cluster.*/cluster = $cluster/" "$(conf 3)" && on 3 up "$(conf 3)" &&
		px 3 wait kv ready && refuses 2 "run paxosctl join" create 1 &&
		join 1 && join 2 && is "3 4 5" voter_ids 3 && settled 3 1 2 3 && holds_values 1
}

begin "a lost majority"
ok "two wiped hosts begin no second log" two_wiped
ok "they join the salvaged group with unused ids" after_salvage

single_host() {
	founders=(10.1.0.1)
	wipe 1 && on 1 create "$(conf 1)" 10.1.0.1 --size 16M && values 1 5 &&
		is /tmp/host1/state/kv.journal field 1 device && unchanged on 1 create "$(conf 1)" 10.1.0.1 &&
		cp -p "$(key_of 1)" /tmp/enroll.key && rebuild 1 &&
		refuses 2 "could begin a second log" create 1 --force
}

without_key() {
	blank 1 && rebuild 2 &&
		paxosctl format "$(disk_of 1)" --cluster new --node 1 --voters 1 &&
		px 1 group add kv --device "$(disk_of 1)" --listen "$(address 1)" --insecure \
			--key-file /tmp/enroll.key && px 1 wait kv ready &&
		refuses 4 "A group without a key" join 2 10.1.0.1
}

begin "a single host"
ok "it begins a log only with a new key" single_host
ok "a group that does not encrypt admits nobody" without_key
begin "end of enroll"
