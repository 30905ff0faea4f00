# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A leader with a bad link must be replaced, unless all links are equally bad.

# impair NODE DELAY_US [NETEM_OPTION...]: for both directions.  links() has added 500 us on the way in.
impair() {
	tc qdisc replace dev "v$1" root handle 1: netem limit 1000 delay "$(($2 + 500))us" "${@:3}"
	at "$1" tc qdisc replace dev eth0 root netem limit 1000 delay "${2}us" "${@:3}"
	shaped_senders+=" $1"
}

fault_loss() { impair "$1" 0 loss 30%; }
fault_delay() { impair "$1" 150000; }
fault_thin() { impair "$1" 0 rate 1mbit; }
fault_size() { ip link set "v$1" mtu 1100; }

# light_load NODE MILLISECONDS INTERVAL_MS
light_load() { generate "$1" -s 2048 -i "$3" -p 1000 -t "$2" >/dev/null; }

# The light load runs beside a timer, because a window does not end while its requests are stuck.
light_load_for() { # node seconds
	local client
	nsenter --net="/run/netns/n$1" loadgen "$system" -a "10.1.0.$1" -s 2048 -i 100 -p 1000 \
		-t $((2000 * $2)) >/dev/null &
	client=$!
	sleep "$2"
	kill -KILL $client
	wait $client 2>/dev/null || true
}

# The window is longer for a group that has kept its leader, so that it can hold some replies.
full_load() { measure "$1" "$2" -d 8 -s 2048 -p 1000 -w 100 -t "$(by_system 300 1000)"; } # case node

bad_link() { # fault
	local bad client repetitions=1
	begin 64M
	segments 1
	links 1000
	bad=$leader client=$follower
	"fault_$1" "$bad"
	light_load_for "$client" 10
	full_load "$1" "$client"
	cut_off "$bad"
	light_load "$client" 4000 100
	full_load "$1, off" "$client"
	plug_in "$bad"
	ip link set "v$bad" mtu 1500
	end
}

scenario_bad_link() {
	local fault
	for fault in loss delay thin size; do repeat bad_link $fault; done
}

ballot_round() { field "$1" ballot | cut -d . -f 1; } # node

# Each election and each hand-over raises the round of the leader's ballot.
all_lossy() {
	local round slot
	begin 256M
	round=$(ballot_round "$follower")
	slot=$(chosen "$follower")
	links 1000 5
	light_load_for "$follower" 600
	[ $(($(chosen "$follower") - slot)) -gt 3000 ]
	echo "{\"elections\":$(($(ballot_round "$follower") - round))}" | record 5%
	end
}

scenario_all_lossy() { repeat all_lossy; }
