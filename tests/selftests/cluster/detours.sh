# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A bad link costs little more than a cut one, and neither even loss nor load moves the leader.
# The part measures rates, so it needs virtual time.
. ./hosts.sh

exec {rates}>&1
note() { echo "# $*" >&"$rates"; }

three_voters() { options="--retain 100" && anew 3 && lead 1; }

with_tie_breaker() { # node 3
	options="--retain 100"
	devices_up 3 && format_disks 3 && start_node 1 3 && start_node 2 3 &&
		options+=" --leader never" && start_node 3 3 && is_well 3 && lead 1
}

delay_writes() { # node milliseconds
	local raw
	raw=$(raw_of "$1")
	echo "0 $(sectors "$raw") delay $raw 0 0 $raw 0 $2" | remap "$1"
}

chosen() { # node seconds bench's options...: prints the number of chosen values
	json_value chosen "$(px "$1" -j -t 8 bench kv --force --seconds "${@:2}")"
}

# as_good_as_cut DEVICE NODE BENCH_OPTION...: after 10 s of load, NODE has at least 0.8 of the rate
# that it has with DEVICE down.
as_good_as_cut() {
	local bad cut began=$SECONDS
	chosen "$2" 10 --rate 10 "${@:3}" && ((SECONDS - began <= 11)) &&
		bad=$(chosen "$2" 3 "${@:3}") && px "$2" status kv --check &&
		ip link set "$1" down && sleep 3 && chosen "$2" 1 "${@:3}" &&
		cut=$(chosen "$2" 3 "${@:3}") || return
	note "$bad values in 3 s, and $cut with the link cut"
	((cut > 0 && 10 * bad >= 8 * cut))
}

# stalled_leader_yields LEADER SUCCESSOR: the leader's port begins to drop large frames.
stalled_leader_yields() {
	is "$1" field "$1" leader && is true field "$2" slow_disk && ip link set "v$1" mtu 1100 &&
		! px "$1" -t 0.5 propose kv "$(printf %02000d 1)" &&
		px "$2" -t 4 propose kv "$(printf %02000d 2)" &&
		as_good_as_cut "v$1" "$2" --clients 1 --size 2000
}

yields_to_slow_disk() {
	with_tie_breaker && delay_writes 2 10 && chosen 1 4 --clients 1 --rate 5 &&
		stalled_leader_yields 1 2
}

yields_to_former_leader() {
	with_tie_breaker && delay_writes 1 20 && chosen 2 4 --clients 1 --rate 5 && heal 1 &&
		stalled_leader_yields 2 1
}

distant_thin_leader_yields() {
	three_voters && netem 3 delay 40ms && netem 1 delay 40ms rate 2mbit &&
		tc qdisc replace dev v1 root netem rate 2mbit &&
		as_good_as_cut v1 2 --clients 8 --size 16384
}

# Other traffic that fills an uplink delays only the best-effort band.
queued_leader_yields() {
	three_voters && at 1 tc qdisc replace dev eth0 root handle 1: prio &&
		at 1 tc qdisc add dev eth0 parent 1:2 netem delay 400ms &&
		as_good_as_cut v1 2 --clients 1 --size 100
}

# A switch that only nodes 1 and 2 use.
add_switch() {
	local i
	ip link add br2 up type bridge || return
	for i in 1 2; do
		ip link add x$i type veth peer name eth2 netns n$i && ip link set x$i master br2 up &&
			at $i ip link set eth2 up gso_max_segs 1 &&
			at $i ip route add 10.1.0.$((3 - i))/32 dev eth2 src 10.1.0.$i || return
	done
}

# bypasses COMMAND...: the command impairs that switch.
bypasses() {
	add_switch && with_tie_breaker && "$@" &&
		as_good_as_cut br2 2 --clients 2 --size 16384 && is 1 field 1 leader
}

impair_switch() {
	tc qdisc replace dev x1 root netem delay 2ms "$@" &&
		tc qdisc replace dev x2 root netem delay 2ms "$@"
}

# leader_stays "NETEM_OPTION..." SECONDS BENCH_OPTION...
leader_stays() {
	local ballot count
	# shellcheck disable=SC2086 # several words
	three_voters && ballot=$(field 1 ballot) && netem 3 $1 && count=$(chosen 2 "${@:2}") || return
	note "$count values in $2 s"
	((count > $2)) && is "$ballot" field 1 ballot
}

# no_pause: the bench in the background has no slow commit.
no_pause() {
	local longest
	wait $! && longest=$(json_value max "$(</tmp/bench)") || return
	note "the slowest commit took $longest us"
	((longest < 100000))
}

detour_outlasts_outage() {
	add_switch && with_tie_breaker && impair_switch loss 30% &&
		chosen 2 8 --clients 2 --rate 10 --size 16384 || return
	px 2 -j bench kv --force --clients 2 --rate 10 --size 16384 --seconds 9 >/tmp/bench &
	sleep 1 && tc qdisc replace dev x1 root netem loss 100% &&
		sleep 2 && impair_switch loss 30% && no_pause
}

removal_does_not_pause() {
	three_voters && netem 3 off || return
	px 3 -j bench kv --force --clients 1 --rate 50 --seconds 4 >/tmp/bench &
	sleep 1 && px 1 member remove kv 1 && no_pause
}

link_case() { # name command...
	begin "$1"
	netem 3 delay 2ms
	ok "$@"
	{
		netem 3 off
		tc qdisc del dev v1 root
		printf 'link %s\n' "del "{x1,x2,br2} "set "{v1,v2}" mtu 1500" | ip -force -batch -
	} 2>/dev/null
}

for host in 1 2 3; do at $host ip link set eth0 gso_max_segs 1; done
link_case "a stalled leader hands over to a server with a slow disk" yields_to_slow_disk
link_case "a stalled leader hands over to a server that was slow as leader" yields_to_former_leader
link_case "a leader with 2 Mbit/s hands over between distant sites" distant_thin_leader_yields
link_case "a leader whose values wait in a queue hands over" queued_leader_yields
link_case "a follower bypasses a link that drops large frames" bypasses ip link set x1 mtu 1100
link_case "a follower bypasses a link with 30% loss" bypasses impair_switch loss 30%
link_case "a follower keeps its detour if that link is briefly one-way" detour_outlasts_outage
link_case "a follower bypasses a link with 1 Mbit/s" bypasses impair_switch rate 1mbit
link_case "removing the leader does not pause commits" removal_does_not_pause
! thorough || link_case "5% loss on every link moves no leader in 10 minutes" \
	leader_stays "loss 5%" 600 --clients 2 --rate 5 --size 2000
link_case "a load that saturates the links moves no leader" \
	leader_stays "rate 10mbit" 30 --clients 64 --size 16384
link_case "a load that saturates the CPU moves no leader" \
	leader_stays "delay 0ms" 5 --clients 64 --size 16384
begin "end of detours"
ok "no kernel warning" no_warning
