# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Peers with two addresses, and peers whose port changes.  Network 1 is br0, and network 2 is br1.
# The part measures pauses, so it needs virtual time.
. ./locks/locks-lib.sh

address_in() { echo "10.$1.0.$2:7400"; } # network host

ip link add br1 up type bridge
for host in 1 2 3 4; do
	ip link add "w$host" type veth peer name eth1 netns "n$host"
	ip link set "w$host" master br1 up
	at $host ip link set eth1 up
	at $host ip addr add "10.2.0.$host/24" dev eth1
done

# A failed switch keeps the carrier up, so the hosts notice nothing but the loss.
switch() { ip link set "br$(($1 - 1))" "$2"; } # network up|down

# start_from_files [SETTING]: three nodes with two addresses each.
start_from_files() {
	local i
	for i in 1 2 3; do
		mkdir -p "/tmp/host$i" && blank $i || return
		{
			printf '[group]\ncluster = %s\ndevice = %s\nkey_file = %s\n%s\n' \
				"$uuid" "$(disk_of $i)" "$key_file" "${1-}"
			printf '[peer %s]\naddress = 10.1.0.%s:7400\nsecond_address = 10.2.0.%s:7400\n' \
				1 1 1 2 2 2 3 3 3
		} >"$(conf $i)"
		px $i init "$(conf $i)" || return
	done
	for i in 1 2 3; do px $i -t 30 wait kv ready || return; done
}

metric() { px "$1" stats --prometheus | sed -n "s/^$2{.*$3} //p"; } # node name labels

uses() { px "$1" -j peer list kv | grep -F "\"id\":$2,\"address\":\"$3\""; } # node peer address

all_use() { # network
	local i j
	for i in 1 2 3; do
		for j in 1 2 3; do
			[ $i = $j ] || uses $i $j "$(address_in "$1" $j)" || return
		done
	done
}

all_are_healthy() {
	local i
	for i in 1 2 3; do px $i status kv --check --strict || return; done
}

# goes_on_during COMMAND...: no commit on any node takes half an election timeout, and there is no
# election.
goes_on_during() {
	local i json ballot pids=()
	ballot=$(field 1 ballot) || return
	for i in 1 2 3; do
		px $i -j bench kv --force --clients 1 --rate 50 --seconds 4 >"/tmp/bench$i" &
		pids+=($!)
	done
	sleep 1 && "$@" || return
	for i in 1 2 3; do
		wait "${pids[i - 1]}" && json=$(<"/tmp/bench$i") || return
		note "node $i: the slowest commit took $(json_value max "$json") us"
		holds "$(json_value chosen "$json") == 200" &&
			holds "$(json_value max "$json") < $election_ms * 1000 / 2" &&
			is "$ballot" field $i ballot || return
	done
}

reports_loss() { # network label
	comes_true 5 refuses 4 "node 2: no reliable reply at $(address_in "$1" 2)" \
		px 1 status kv --check --strict && px 1 status kv --check &&
		is 0 metric 1 paxos_peer_address_up "peer=\"2\",address=\"$2\"" &&
		px 1 status kv | grep -E "$(address_in "$1" 2) +down" &&
		px 1 status kv | grep "^do: node 2 is reached on only one network.*$(address_in "$1" 2)"
}

# A node that has just restarted needs a few probes to find out that the first network has failed.
returns_to_first() {
	sleep 1 && all_use 2 && switch 1 up && sleep 5 && all_use 2 && comes_true 15 all_use 1
}

survives_cable() { # node
	local peer=$(($1 % 3 + 1))
	goes_on_during cut_off "$1" && uses "$1" $peer "$(address_in 2 $peer)"
}

leaves_slow_network() {
	netem 3 delay 600ms && sleep 4 && all_use 2 && px 1 -t 0.5 propose kv quickly && netem 3 off &&
		comes_true 20 all_use 1
}

first_mtu() { # bytes
	local i
	for i in 1 2 3; do
		at $i ip link set eth0 gso_max_segs 1 && ip link set "v$i" mtu "$1" || return
	done
}

leaves_small_mtu() {
	first_mtu 1000 && px 2 -t 3 propose kv "$(printf %05000d 1)" && reports_loss 1 first &&
		first_mtu 1500 && comes_true 20 all_use 1
}

reports_lossy_network() {
	local i
	netem 2 loss 30% && sleep 5 || return
	for i in 1 2 3 4 5; do reports_loss 1 first && sleep 1 || return; done
	netem 2 off && comes_true 20 all_use 1
}

# Only the new host's file lists it.
new_member_has_both() {
	local i
	mkdir -p /tmp/host4 && blank 4 && {
		sed "s|^device = .*|device = $(disk_of 4)|" "$(conf 1)"
		printf '[peer 4]\naddress = 10.1.0.4:7400\nsecond_address = 10.2.0.4:7400\n'
	} >"$(conf 4)" && px 4 init "$(conf 4)" --join && px 1 member add kv 4 "$(address 4)" &&
		px 4 -t 5 wait kv ready || return
	for i in 1 2 3; do
		comes_true 5 refuses 0 "$(address_in 2 4)" px $i peer list kv &&
			px $i config diff "$(conf $i)" || return
	done
	px 1 member promote kv 4 && switch 1 down && px 4 -t 2 propose kv "from the new member" &&
		comes_true 5 refuses 4 "repair the network to $(address 4)" px 1 status kv --strict &&
		switch 1 up && px 1 member remove kv 4 && stop_node 4 && comes_true 20 all_use 1
}

restarts_on_second() {
	stop_node 3 && px 3 up "$(conf 3)" && px 3 -t 10 propose kv "on the second network" &&
		sleep 1 && all_use 2
}

# Without a session there are no probes, so only HELLOs can find the second network.
restarts_promptly() {
	stop_node 2 && stop_node 3 && sleep 3 && px 3 up "$(conf 3)" && sleep 0.7 &&
		uses 3 1 "$(address_in 2 1)" && uses 1 3 "$(address_in 2 3)" &&
		px 2 up "$(conf 2)" && px 2 -t 10 propose kv "with all voters"
}

# The name server may be on the network that has failed.
restarts_without_names() {
	mkdir -p /tmp/names &&
		sed 's/^address = 10.1.0.\(.\)/address = db\1.invalid/' "$(conf 3)" >/tmp/names/kv.conf &&
		stop_node 3 && px 3 up /tmp/names/kv.conf && px 3 -t 10 propose kv "without names"
}

reload_removes_second() {
	sed -i '/second_address/d; 1a listen = 0.0.0.0:7400' "$(conf 1)" &&
		px 1 up --reload "$(conf 1)" && lacks addresses px 1 -j status kv && px 1 status kv --check --strict
}

begin "two networks"
ok "a group starts with two addresses for each peer" start_from_files
ok "both networks are monitored" comes_true 5 all_are_healthy
ok "traffic uses the first network" comes_true 2 all_use 1
if thorough; then
	ok "losing the standby network does not pause commits" goes_on_during switch 2 down
	ok "status and the metrics name the lost standby network" reports_loss 2 second
	switch 2 up
	ok "the standby network recovers" comes_true 15 all_are_healthy
fi
ok "losing the active network pauses commits only briefly" goes_on_during switch 1 down
ok "all traffic has moved to the second network" all_use 2
ok "status and the metrics name the lost first network" reports_loss 1 first
ok "a node restarts although no name resolves" restarts_without_names
ok "a node restarts while the first network is down" restarts_on_second
ok "a restarted node finds the working network at once" restarts_promptly
ok "traffic returns once the first network has been stable" returns_to_first
if thorough; then
	ok "traffic leaves a network that is slower than the election timeout" leaves_slow_network
	ok "traffic leaves a network that drops large frames" leaves_small_mtu
	ok "a lossy network is reported for as long as it is avoided" reports_lossy_network
	ok "a new member is reached on both networks" new_member_has_both
	ok "the leader's first cable is pulled" survives_cable "$(leader 1)"
fi
ok "the logs agree" same_logs 3
plug_in 1 && plug_in 2 && plug_in 3
ok "reload removes second addresses" reload_removes_second
ok "equal addresses are refused" \
	refuses 2 'equals the first' px 1 peer add kv 2 "$(address 2)" "$(address 2)"

start_with_locks() {
	{ [ -e /sys/module/paxos_lock ] || insmod /paxos_lock.ko; } && start_from_files "locks = yes" &&
		is_current 1 && is_current 2 && is_current 3
}

holder_survives() {
	pair 1 && switch 1 down && stays_held "$takeover" && switch 1 up && sleep 2 &&
		switch 2 down && stays_held "$takeover" && switch 2 up
}

if thorough; then
	begin "locks on two networks"
	settled="1 2 3"
	ok "a lock group starts with two addresses for each peer" start_with_locks
	scenario "losing one network and then the other kills no lock holder" holder_survives
fi

# To its peers, a node that listens on another port looks like one whose NAT mapping has changed.
listen_at() { # node port
	stop_node "$1" && sed -i -E "1s/:[0-9]+ /:$2 /" "/tmp/start$1" && px "$1" -B "/tmp/start$1"
}

follows_port() {
	listen_at 3 7555 && px 3 -t 10 propose kv "from another port" && uses 1 3 10.1.0.3:7555
}

# HELLO is message 1.
replay_changes_nothing() {
	./wire keep v1 /tmp/hellos 1 1 &
	sleep 0.5 && listen_at 3 7556 && wait $! && listen_at 3 7557 &&
		px 3 -t 10 propose kv "moved again" && stop_node 3 && sleep 3 &&
		./wire send v1 /tmp/hellos && sleep 0.1 && lacks :7556 px 1 peer list kv
}

begin "a changed port"
ok "a group starts" anew 3
ok "the peers follow a node to its new port" follows_port
ok "a replayed HELLO does not bring the old port back" replay_changes_nothing

begin "end of networks"
! thorough || ok "paxos_lock unloads" unload_locks
ip link del br1
for host in 1 2 3 4; do ip link del "w$host"; done
