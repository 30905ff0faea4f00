# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Keys: a group gets one, and then another one, while it works; and what somebody on the path,
# who has none, sees and can do.  That is `wire`, at the host's end of the nodes' cables.

# Values from two nodes all the while; each has to be in every log at the end.
load_begin() {
	local i pause
	pause=$(per_size 0.2 0.2 0.02)
	rm -f /tmp/enough /tmp/load?.status
	for i in 1 3; do
		(
			n=0
			while [ ! -e /tmp/enough ]; do
				echo "node $i sends $((++n))"
				sleep "$pause"
			done | tee "/tmp/load$i" | px "$i" -t 60 propose kv --lines >/dev/null
			echo "${PIPESTATUS[2]}" >"/tmp/load$i.status"
		) &
	done
}

load_end() {
	touch /tmp/enough
	comes_true 90 test -s /tmp/load1.status && comes_true 90 test -s /tmp/load3.status || return
	wc -l /tmp/load1 /tmp/load3
	is 0 cat /tmp/load1.status && is 0 cat /tmp/load3.status &&
		cat /tmp/load1 /tmp/load3 >/tmp/load && same_logs 3 && logs_hold /tmp/load 3
}

# overheard yes|no TEXT: is it read on the cable of a node, when it is proposed?
overheard() {
	local node pid heard=yes
	node=$(follower 3) || return
	./wire hear "v$node" 6 "$2" &
	pid=$!
	sleep 1
	px "$(leader 1)" -t 30 propose kv "$2" >/dev/null || return
	wait $pid || heard=no
	is "$1" echo $heard
}

on_all() { # command of paxosctl...
	local i
	for i in 1 2 3; do px "$i" "$@" || return; done
}

plain() { format_disks 3 && start_cluster 3 && px 1 status kv | grep '^key: none: datagrams are neither'; }

key_id() { cat "/tmp/$1.id"; }

gets_key() { # name of a key, and of the one before it
	px 1 -b key add kv "/tmp/$1.key" >"/tmp/$1.id" || return
	refuses 2 "does not accept key $(key_id "$1") yet" px 1 -t 0.1 key use kv "$(key_id "$1")" &&
		on_all key add kv "/tmp/$1.key" && px 1 status kv | grep "^key: .*; also accepts $(key_id "$1")"
}

# It has to say HELLO to one that seals, and to one that may know no keys.
restarts_meanwhile() {
	local security="--insecure --key-file /tmp/a.key"
	px 1 key use kv "$(key_id a)" && stop_node 2 && start_node 2 3 && is_well 2 && is_well 1
}

uses_key() { # name of a key, id of the one before it
	px 1 key use kv "$(key_id "$1")" &&
		refuses 2 "still sends with key $2" px 1 -t 0.1 key drop kv "$2" &&
		refuses 2 "this node sends with key" px 1 key drop kv "$(key_id "$1")" &&
		on_all key use kv "$(key_id "$1")" && on_all key drop kv "$2" &&
		is "$(key_id "$1")" field 3 key && is null field 3 other_key
}

next_key() { gets_key b && uses_key b "$(key_id a)"; }

# counts NODE COUNTER LEAST COMMAND...: it grows by so much, and the group goes on.
counts() {
	local node=$1 counter=$2 least=$3 before after
	shift 3
	before=$(count_of "$node" "$counter")
	"$@" || return
	px 1 -t 30 propose kv "on" >/dev/null || return
	after=$(count_of "$node" "$counter")
	echo "$counter: $before, then $after"
	[ $((after - before)) -ge "$least" ]
}

keep() { ./wire keep v2 /tmp/kept 30; }

# One value after the other, until the node has had so many datagrams more.
others_come() { # node number
	local slot end=$(($(count_of "$1" received) + $2))
	while [ "$(count_of "$1" received)" -lt $end ]; do
		px 1 bench kv --force --clients 1 --size 16 --seconds 1 --rate 1000 >/dev/null &&
			slot=$(chosen 1) && on_all -t 30 wait kv chosen "$slot" &&
			on_all -t 30 trim kv "$slot" || return
	done
}

# Of heartbeats, message 10, which only followers get.
replays() {
	local f
	f=$(follower 3) && ./wire keep "v$f" /tmp/kept 30 10 &&
		counts "$f" replayed 30 ./wire send "v$f" /tmp/kept && others_come "$f" 5000 &&
		counts "$f" replayed 30 ./wire send "v$f" /tmp/kept
}

restarts() { stop_node "$1" && start_node "$1" 3 && is_well "$1"; }

# Heartbeats of a leader that is gone: they must not show it to be there.
replays_to_another_life() {
	local l f pid status
	l=$(leader 1) && f=$(follower 3) && ./wire keep "v$f" /tmp/kept 10 10 && restarts "$f" &&
		stop_node "$l" || return
	while ./wire send "v$f" /tmp/kept 2>/dev/null; do sleep 0.1; done &
	pid=$!
	comes_true 20 says unreachable health "$f" "$l"
	status=$?
	rm /tmp/kept
	wait $pid
	start_node "$l" 3 && is_well "$l" && same_logs 3 && return $status
}

replays_of_another_life() {
	local l f
	l=$(leader 1) && f=$(follower 3) && ./wire keep "v$f" /tmp/kept 10 10 && restarts "$l" &&
		propose_each 3 && sleep 1 && counts "$f" replayed 10 ./wire send "v$f" /tmp/kept
}

# With what found the node's socket full: RcvbufErrors.
sum_of() { # node counter...
	local counter sum
	sum=$(at "$1" grep '^Udp: [0-9]' /proc/net/snmp | cut -d' ' -f6)
	for counter in "${@:2}"; do sum=$((sum + $(count_of "$1" "$counter"))); done
	echo "$sum"
}

# each_dropped NODE HOW COUNTER...: these grow by just as many as there are such changes.
each_dropped() {
	local node=$1 how=$2 before sent
	shift 2
	before=$(sum_of "$node" "$@") && sent=$(./wire change "v$node" /tmp/kept "$how") || return
	echo "# $how: $sent changes" | tee -a /tmp/changes
	comes_true 20 is $((before + sent)) sum_of "$node" "$@"
}

# Of a datagram that a value fills.  ACCEPT is message 8.
each_change() {
	local node pid
	node=$(follower 3) || return
	./wire keep "v$node" /tmp/kept 3 8 &
	pid=$!
	while kill -0 $pid 2>/dev/null; do
		px "$(leader 1)" -t 30 propose kv "$(seq -s '' 100 440)" >/dev/null || return
	done
	each_dropped "$node" bits broken malformed foreign no_key &&
		each_dropped "$node" words broken && each_dropped "$node" length broken malformed &&
		propose_each 3 && same_logs 3
}

# impostor CLUSTER OPTION...: a second node 3, on the host of node 1, greets node 2.
impostor() {
	paxosctl format "$(disk_of 4)" --cluster "$1" --node 3 --voters 1,2,3 --force >/dev/null &&
		px 1 group add other --device "$(disk_of 4)" --listen 10.1.0.1:7600 "${@:2}" &&
		px 1 peer add other 2 "$(address 2)"
}

unanswered() { # as impostor
	impostor "$@" || return
	comes_true 30 eval 'px 1 -j stats other | grep -E "\"sent\":[0-9]{2}"' &&
		px 1 -j stats other | grep '"received":0,'
	local status=$?
	px 1 group del other && return $status
}

# The HELLOs of who has no key are in format 1.
of_format_1() { counts 2 no_key 10 unanswered "$(field 1 cluster)" --insecure; }

sealed_for_nobody() { counts 2 no_key 10 unanswered "$(field 1 cluster)" --key-file /tmp/a.key; }

# Bits of the magic, of the key's id, of the cluster, and of what is sealed or only signed.
forges() {
	keep && counts 2 malformed 30 ./wire send v2 /tmp/kept 0 &&
		counts 2 no_key 30 ./wire send v2 /tmp/kept 130 &&
		counts 2 foreign 30 ./wire send v2 /tmp/kept 390 &&
		counts 2 broken 30 ./wire send v2 /tmp/kept 90 &&
		counts 2 broken 30 ./wire send v2 /tmp/kept 500
}

# To who sent them they are another node's.
sent_back() {
	local l f
	l=$(leader 1) && f=$(follower 3) && ./wire keep "v$f" /tmp/kept 60 &&
		counts "$l" foreign 20 ./wire back "v$l" /tmp/kept &&
		lacks "mistakes this node" px "$l" status kv
}

# While somebody does COMMAND to it for some seconds, the group goes on, and nobody is answered.
goes_on_during() {
	local pid n=0
	"$@" >/tmp/flood 2>&1 &
	pid=$!
	while kill -0 $pid 2>/dev/null; do
		px 1 -t 30 propose kv "meanwhile $((++n))" >/dev/null || return
	done
	cat /tmp/flood
	wait $pid && echo "$n values meanwhile" && [ $n -gt 5 ]
}

noise() { keep && counts 2 broken 1000 goes_on_during ./wire flood v2 /tmp/kept 10 noise; }

# What node 1 said to node 2, in the last life of both.  HELLO is message 1.
old_hellos() {
	local pid hellos
	./wire keep v2 /tmp/hellos 8 1 && restarts 1 && restarts 2 || return
	./wire count v1 4 1 >/tmp/count &
	pid=$!
	./wire flood v2 /tmp/hellos 5 || return
	wait $pid
	hellos=$(cat /tmp/count)
	echo "$hellos HELLOs came to node 1 in 4 s"
	# Eight in each heartbeat of 100 ms; and what node 3 says by itself.
	[ "$hellos" -gt 20 ] && [ "$hellos" -le 360 ]
}

# Those of node 3, whose life goes on, tell of one key, and it has two by now.
old_hellos_tell_no_keys() {
	local pid i status=0
	on_all key add kv /tmp/a.key && px 2 key use kv "$(key_id a)" || return
	./wire flood v2 /tmp/hellos 4 &
	pid=$!
	while kill -0 $pid 2>/dev/null; do
		for i in a b; do px 2 -t 0.01 key use kv "$(key_id $i)" || status=1; done
	done
	px 2 key use kv "$(key_id b)" && on_all key drop kv "$(key_id a)" && return $status
}

# Those of a node with another disk are answered, to where they seem to come from.
old_hellos_are_refused_seldom() {
	local before came sent began
	impostor "$(field 1 cluster)" --key-file /tmp/b.key && ./wire keep v2 /tmp/kept 20 1 &&
		px 1 group del other || return
	began=$SECONDS came=$(count_of 2 received) before=$(($(count_of 2 sent) + $(count_of 2 unsent)))
	./wire flood v2 /tmp/kept 3
	came=$(($(count_of 2 received) - came))
	sent=$(($(count_of 2 sent) + $(count_of 2 unsent) - before))
	echo "$came came, $sent were sent"
	# Fifty a second; and what it says by itself.
	[ $came -gt 1000 ] && [ $sent -le $(((SECONDS - began + 1) * 100)) ]
}

# Who recorded them does not keep apart two that are started anew.
old_hellos_keep_nobody_out() {
	local pid status
	./wire keep v1 /tmp/hellos1 8 1 && ./wire keep v2 /tmp/hellos2 8 1 && stop_node 1 && stop_node 2 || return
	./wire flood v1 /tmp/hellos1 12 >/dev/null &
	pid=$!
	./wire flood v2 /tmp/hellos2 12 >/dev/null &
	start_node 1 3 && start_node 2 3 && comes_true 8 says ok health 1 2 && comes_true 3 says ok health 2 1
	status=$?
	wait $pid $!
	return $status
}

named() { # node text
	px "$1" status kv | grep -F -- "$2"
}

# A node that lacks the key is told apart on both sides, and gets it without a new start.
other_key() {
	local security="--key-file /tmp/a.key"
	stop_node 3 && start_node 3 3 || return
	comes_true 30 named 3 "sends with key $(key_id b), which this node does not have" &&
		comes_true 30 named 1 "node 3 at $(address 3) sends with key $(key_id a), which" &&
		px 3 key add kv /tmp/b.key && px 3 key use kv "$(key_id b)" &&
		px 3 key drop kv "$(key_id a)" && is_well 3
}

no_key() {
	local security="--insecure"
	stop_node 3 && start_node 3 3 || return
	comes_true 30 named 1 "node 3 at $(address 3) sends unencrypted datagrams" &&
		px 3 key add kv /tmp/b.key && px 3 key use kv "$(key_id b)" &&
		px 3 key drop kv none && is_well 3 && same_logs 3
}

# What comes of it when one uses a key in the moment in which another drops it elsewhere.
used_and_dropped() {
	px 1 -b key add kv /tmp/a.key >/tmp/a.id && on_all key add kv /tmp/a.key &&
		px 1 key use kv "$(key_id a)" && px 2 key drop kv "$(key_id a)" --force || return
	comes_true 30 named 2 "sends with key $(key_id a), which this node does not have" &&
		px 3 -t 30 propose kv "the rest goes on" && px 2 key add kv /tmp/a.key &&
		is_well 2 && same_logs 3 && px 1 key use kv "$(key_id b)" && on_all key drop kv "$(key_id a)"
}

# Of a node that is down, only a life that nobody has met says where it is.
moves() {
	./wire keep v2 /tmp/hellos 12 1 && stop_node 3 && comes_true 20 says unreachable health 2 3 &&
		./wire flood v2 /tmp/hellos 1 && lacks "if it has moved" px 2 status kv || return
	at 3 ip addr add 10.1.0.33/24 dev eth0 &&
		px 3 group add kv --device "$(disk_of 3)" --key-file /tmp/b.key \
			--listen 10.1.0.33:7500 >/dev/null &&
		px 3 peer add kv 2 "$(address 2)" >/dev/null &&
		comes_true 20 named 2 "if it has moved: paxosctl member move kv 3 10.1.0.33:7500" &&
		stop_node 3 && at 3 ip addr del 10.1.0.33/24 dev eth0 && start_node 3 3 && is_well 3
}

security=--insecure
network_up 3
ok "keys, which a shell writes to files" sh -c 'paxosctl genkey >/tmp/a.key && paxosctl genkey >/tmp/b.key'
ok "a refusal that quotes its request has no key" is $'wiped\nwiped' ./rawclient keys nowhere
ok "without one the status says so" plain
ok "and values are read on their way" overheard yes "in plain sight"
if thorough; then
	ok "any bit changed, words swapped, cut short: the checksum has each dropped" each_change
fi
ok "what is sealed is dropped, and not answered" sealed_for_nobody
load_begin
ok "all nodes take a key; before that none seals with it" gets_key a
ok "one that restarts finds those that seal, and those that do not" restarts_meanwhile
ok "all seal with it, and take nothing else" uses_key a none
ok "another key in its place" next_key
ok "nobody was kept waiting, and nothing is lost" load_end
ok "no value is read on its way" overheard no "behind a seal"
security="--key-file /tmp/b.key"
ok "a datagram for an earlier start is dropped" replays_to_another_life
ok "so is one from an earlier start" replays_of_another_life
ok "a changed one is dropped" forges
ok "another cluster's, with the same key file, is dropped" \
	counts 2 foreign 10 unanswered new --key-file /tmp/b.key
ok "so is format 1" of_format_1
ok "one that comes back to its sender is dropped" sent_back
if thorough; then
	ok "any bit changed, words swapped, cut short: the tag has each dropped" each_change
	ok "noise as fast as it goes is dropped, and never answered" noise
	ok "old HELLOs are answered now and then, where their node is" old_hellos
	ok "they change nothing of what is known of keys" old_hellos_tell_no_keys
	ok "those that are refused are so now and then" old_hellos_are_refused_seldom
	ok "and keep nobody out" old_hellos_keep_nobody_out
fi
ok "a node with another key is named, and gets the right one" other_key
ok "so is one without" no_key
ok "one key, used here and dropped there at once: both say so" used_and_dropped
security="--key-file /tmp/b.key"
if thorough; then
	ok "where a node is that does not answer, no old HELLO tells" moves
	ok "a datagram that comes again, at once or after 5000 others, is dropped" replays
	cat /tmp/changes
fi
ok "stop" stop_cluster 3
security=$default_security
