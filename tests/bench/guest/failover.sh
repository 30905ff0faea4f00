# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The time without commits when the leader changes, as the clients see it.

# The sample with the longest pause.  That figure is the last of each line.
worst_pause() { awk -F : '$NF + 0 >= most { most = $NF + 0; worst = $0 } END { print worst }'; }

# pause HOSTS OPTIONS COMMAND...: run the command with a client on each of the hosts.  Their load
# lasts until commits have resumed.
pause() {
	local host client clients=() output outputs=() old=$leader
	for host in $1; do
		# shellcheck disable=SC2086 # several words; not through at(), because $! would be a shell
		exec {output}< <(exec nsenter --net="/run/netns/n$host" loadgen "$system" \
			-a "10.1.0.$host" $2 -w 30 -N -t 20000)
		clients+=($!) outputs+=("$output")
	done
	# A pause during the warm-up would not be counted.
	for output in "${outputs[@]}"; do read -ru "$output"; done
	# Vary the phase of the systems' timers.
	sleep "0.0$((10 + repetition * 17 % 40))"
	"${@:3}"
	kill "${clients[@]}"
	for output in "${outputs[@]}"; do cat <&"$output"; done | worst_pause | record pause
	for output in "${outputs[@]}"; do exec {output}<&-; done
	for client in "${clients[@]}"; do wait "$client"; done
	find_roles
	[ "$leader" != "$old" ]
}

# etcd loses requests when the leader changes, so its clients do not wait long for any one reply.
# Those of paxos.ko wait for each, so that a second request cannot hide a stall of the first.
planned() { pause "$1" "$(by_system "" "-p 10")" "${@:2}"; } # hosts command...

stop_leader() {
	local old=$leader
	planned "$follower $other" "${system}_down" "$old"
	"${system}_up" "$old"
	settle
}

transfer_leader() {
	planned "$leader $follower $other" "${system}_transfer" "$leader" "$other"
	settle
}

crash_leader() {
	local old=$leader
	pause "$follower" "-p 20" cut_off "$old"
	plug_in "$old"
	settle
}

# Every node takes part again: each can serve a linearizable read.
settle() {
	local i
	for ((i = 1; i <= nodes; i++)); do
		generate $i -R -p 200 -n 2 >/dev/null
	done
	sleep 0.5
	find_roles
}

failover() {
	begin 24M
	links 1000
	repeat "$1"
	end
}

scenario_stop() { failover stop_leader; }
scenario_transfer() { failover transfer_leader; }
scenario_crash() { failover crash_leader; }
