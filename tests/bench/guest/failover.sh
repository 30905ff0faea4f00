# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The time without commits when the leader changes, as a client on a follower sees it.

# pause PATIENCE_MS COMMAND...: run the command under load, which lasts until commits have resumed.
# etcd loses requests when the leader changes, so the client does not wait long for any one reply.
pause() {
	local client output old=$leader
	# Not through at(), because $! would be a shell.
	exec {output}< <(exec nsenter --net="/run/netns/n$follower" loadgen "$system" \
		-a "10.1.0.$follower" -p "$1" -w 30 -N -t 20000)
	client=$!
	# A pause during the warm-up would not be counted.
	read -ru "$output"
	# Vary the phase of the systems' timers.
	sleep "0.0$((10 + repetition * 17 % 40))"
	"${@:2}"
	kill $client
	record pause <&"$output"
	exec {output}<&-
	wait $client
	find_roles
	[ "$leader" != "$old" ]
}

stop_leader() {
	local old=$leader
	pause 10 "${system}_down" "$old"
	"${system}_up" "$old"
	settle
}

# The client is on neither the old nor the new leader.
transfer_leader() {
	pause 10 "${system}_transfer" "$leader" "$other"
	settle
}

crash_leader() {
	local old=$leader
	pause 20 cut_off "$old"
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
