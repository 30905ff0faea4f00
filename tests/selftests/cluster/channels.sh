# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Channels between programs on two nodes, and the generation guard.
. ./hosts.sh

ch() { at "$1" ./channel "${@:2}"; } # node arguments...

start_echo() { # node
	: >/tmp/echo.out
	nsenter --net="/run/netns/n$1" ./channel echo test >/tmp/echo.out 2>&1 &
	echo_pid=$!
	comes_true 20 grep -qx open /tmp/echo.out
}

stop_echo() {
	kill "$echo_pid"
	wait "$echo_pid"
	cat /tmp/echo.out
}

with_echo() { # node command...
	local status
	start_echo "$1" && "${@:2}"
	status=$?
	stop_echo
	return $status
}

# Messages of 11 sizes go from node $1 to node $2 and back.
exchange() { with_echo "$2" ch "$1" ping test "$2" 0 11; }

nothing_is_logged() {
	local slot
	slot=$(chosen 1) && exchange 1 2 && exchange 2 3 && is "$slot" chosen 1
}

bad_requests() {
	refuses 1 'EINVAL: channel name' ch 1 open 'a b' &&
		refuses 1 'EINVAL: message is 0 bytes' ch 1 send test 2 0 1 &&
		refuses 1 'EMSGSIZE: message is 32769 bytes' ch 1 send test 2 32769 1 &&
		refuses 1 'EINVAL: node 1 is this node itself' ch 1 send test 1 1 1 &&
		refuses 1 'ENXIO: node 9 is not a member' ch 1 send test 9 1 1 &&
		ch 1 open c{1..16} c1 && refuses 1 ENOSPC ch 1 open c{1..17}
}

one_receiver() { with_echo 2 refuses 1 EADDRINUSE ch 2 open test && ch 2 open test; }

unheard_is_dropped() { ch 1 send test 2 100 3 && ch 1 send other 2 100 3 && exchange 1 2; }

# A stopped receiver must not delay the group.
full_socket() {
	kill -STOP "$echo_pid" && ch 1 send test 2 32768 20 && px 2 propose kv "after the overflow"
	local status=$?
	kill -CONT "$echo_pid"
	[ $status = 0 ] && comes_true 10 grep 'No buffer space' /tmp/echo.out
}

bounded_queue() {
	cut_off 3 && refuses 1 ENOBUFS ch 1 send test 3 32768 64 >/tmp/queued &&
		grep '3[23] queued' /tmp/queued && ch 1 send test 2 32768 1 &&
		comes_true 20 refuses 1 'EHOSTUNREACH: node 3 is not in contact' ch 1 send test 3 1 1 &&
		plug_in 3 && comes_true 20 ch 1 send other 3 1 1 && is_well 3 && exchange 1 3
}

as_user() { # gid node arguments...
	at "$2" setpriv-full --reuid 65534 --regid "$1" --clear-groups ./channel "${@:3}"
}

restart_with() { stop_node "$1" && options=$2 start_node "$1" 3 && is_well "$1"; } # node options

permissions() {
	restart_with 3 "--gid 1234" && refuses 1 EPERM as_user 1234 3 open test &&
		refuses 1 EPERM as_user 1234 3 send test 1 1 1 &&
		restart_with 3 "--gid 1234 --gid-snapshots" &&
		refuses 1 EPERM as_user 7 3 open test && refuses 1 EPERM as_user 7 3 send test 1 1 1 &&
		comes_true 10 ch 3 send other 1 1 1 && with_echo 1 as_user 1234 3 ping test 1 0 11
}

restart_frees_the_channel() { restart_with 3 '' && ch 3 open test; }

guard() {
	local old refused='EIDRM EIDRM EIDRM EIDRM EIDRM '
	old=$(ch 3 generation) && restart_with 3 '' && is "$refused" ch 3 generation "$old" &&
		is "$refused" ch 3 generation 0 && px 3 barrier kv && log_lacks 3 guarded &&
		is 1 field 3 first && lacks guarded px 3 claim list kv &&
		is 'ok ok ok ok ok ' ch 3 generation "$(ch 3 generation)" && first_is 3 2 &&
		px 3 claim del kv guarded
}

with_loss() {
	lose_pieces 3 5% && with_echo 2 ch 1 ping test 2 32768 24
	local status=$?
	lose_pieces 3 off
	return $status
}

milliseconds() { echo $((${EPOCHREALTIME/./} / 1000)); }

# Node 3 is cut off, so each commit crosses the link that the messages fill.  The link carries
# 250 kB/s in each direction, and its buffer holds two seconds.
beside_commits() {
	local began took ping
	nsenter --net=/run/netns/n1 ./channel ping test 2 32768 20 >/tmp/ping &
	ping=$!
	sleep 1
	began=$(milliseconds)
	printf 'propose kv v%s\n' {1..10} >/tmp/commits
	px 1 -B /tmp/commits >/dev/null || return
	took=$(($(milliseconds) - began))
	kill -0 $ping && wait $ping || return
	echo "10 commits took $took ms; 640 KiB each way took $(</tmp/ping) ms" | tee -a /tmp/figures
	[ "$size" = small ] || ((took < 1500 && $(</tmp/ping) < 7000))
}

beside_load() {
	local load
	yes "$(printf %08000d 0)" | head -n 1000 >/tmp/load
	nsenter --net=/run/netns/n1 paxosctl -t 120 propose kv --lines </tmp/load >/dev/null &
	load=$!
	sleep 1
	ch 1 ping test 2 32768 8 >/tmp/ping && kill $load || return
	echo "256 KiB under write load took $(</tmp/ping) ms" | tee -a /tmp/figures
	[ "$size" = small ] || (($(</tmp/ping) < 12000))
}

on_a_thin_link() { # command
	local ballot status
	lead 1 && ballot=$(field 1 ballot) && cut_off 3 && netem 2 rate 2mbit delay 5ms limit 400 &&
		with_echo 2 "$1" && is "$ballot" field 1 ballot && is "$ballot" field 2 ballot
	status=$?
	netem 2 off
	plug_in 3
	return $status
}

# Each end notices the other's return by itself.
in_contact() { # node peer...
	local peer
	for peer in "${@:2}"; do
		comes_true 10 ch "$1" send other "$peer" 1 1 && comes_true 10 ch "$peer" send other "$1" 1 1 || return
	done
}

needs_a_snapshot() {
	is_well 3 && lose_contact 3 1 && values 1 1500 && comes_true 20 px 1 trim kv "$(chosen 1)" &&
		comes_true 20 px 2 trim kv "$(chosen 2)" && sleep 3 && plug_in 3 &&
		is_state 3 snapshot-needed 'snapshot needed' && in_contact 3 1 2 &&
		exchange 3 1 && exchange 2 3
}

blank_node() {
	join_node 4 4 1 2 3 &&
		refuses 1 ENXIO ch 1 send test 4 1 1 && px 1 -t 30 member add kv 4 "$(address 4)" &&
		is_state 4 snapshot-needed 'snapshot needed' && in_contact 4 1 2 &&
		exchange 4 1 && exchange 2 4
}

without_quorum() {
	px 4 snapshot-installed kv "$(chosen 1)" && is_well 4 && stop_node 2 && stop_node 3 &&
		is_state 1 no-quorum 'no quorum' && exchange 4 1
}

mode_basic() { anew 3 && exchange 1 2; }

begin "channels"
: >/tmp/figures
ok "three nodes" anew 3
ok "messages of all sizes arrive intact, and take no slot" nothing_is_logged
ok "invalid requests and excess channels are refused" bad_requests
ok "a channel has one receiver, until its socket is closed" one_receiver
ok "a message without a receiver is dropped" unheard_is_dropped
ok "a full socket loses messages, and the group continues" with_echo 2 full_socket
ok "each peer's queue holds 1 MiB, and is emptied when the peer is silent" bounded_queue
ok "channels need CAP_NET_ADMIN or gid-snapshots" permissions
ok "an open channel does not outlive its group or prevent its deletion" \
	with_echo 3 restart_frees_the_channel
ok "requests for another generation are refused and have no effect" guard
ok "every message arrives with 5% packet loss" with_loss
ok "bulk messages on a thin link delay commits little" on_a_thin_link beside_commits
ok "a write load that fills the link leaves messages a share" on_a_thin_link beside_load
sed 's/^/# /' /tmp/figures
ok "a node that needs a snapshot sends and receives" needs_a_snapshot
ok "so does a blank node that was just added" blank_node
ok "so do a learner and a voter without a quorum" without_quorum
begin "channels in mode basic"
options="--mode basic"
ok "messages arrive" mode_basic
begin "end of channels"
ok "no kernel warning" no_warning
