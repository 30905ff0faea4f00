# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Packet loss, distance and thin links.

# One request at a time writes a 4 KiB journal block for each.
journal_for() { echo "$((24 + $1 * repetitions / 240))M"; } # requests in one repetition

scenario_loss() {
	local percent count
	count=$(by_system 1500 200)
	begin "$(journal_for $((2 * count + 50)))"
	segments 1
	links 1000
	measure 0% "$follower" -w 50 -n 50
	for percent in 1 5; do
		links 1000 $percent
		measure $percent% "$follower" -w 50 -n "$count"
	done
	end
}

scenario_tail() {
	local count
	count=$(by_system 5000 1000)
	begin "$(journal_for $((count + 50)))"
	segments 1
	links 1000
	measure "writes 0%" "$follower" -w 50 -n 50
	measure "reads 0%" "$follower" -R -w 20 -n 50
	links 1000 1
	measure "writes 1%" "$follower" -w 50 -n "$count"
	measure "reads 1%" "$follower" -R -w 50 -n "$count"
	end
}

scenario_lan_loss() {
	local count
	count=$(by_system 2000 500)
	begin "$(journal_for $((count + 200)))"
	links 100 1
	measure 1% "$follower" -w 20 -n "$count"
	end
}

sweep_point() { # RTT in us, loss in percent
	local name="$nodes nodes, $1 us, $2%" warm=$((2 + $1 / 50))
	links "$1" "$2"
	measure "$name, depth 1" "$follower" -w $warm -n $(($2 ? 100 : 5))
	measure "$name, depth 64" "$follower" -d 64 -w $warm -n $(($2 ? 640 : 128))
}

scenario_sweep() {
	local size rtt percent
	for size in 3 5; do
		begin "$(journal_for 3000)" $size
		segments 1
		for rtt in 100 1000 10000 80000; do
			for percent in 0 1 5 10; do
				sweep_point $rtt $percent
				find_roles
			done
		done
		end
	done
}

# 10 Mbit/s to each follower, with a queue of 50 full packets, and more load than that carries.
thin_rate=10mbit thin_queue=75700 thin_warm_s=2 thin_window_s=2

thin_load() { # case
	measure "$1" "$leader" -d 32 -s 32768 -w ${thin_warm_s}000 -t ${thin_window_s}000
}

count_drops() { # case
	local before=("${counts[@]}")
	sleep $thin_window_s
	read -ra counts < <(bottleneck_counts)
	echo "{\"forwarded\":$((counts[0] - before[0])),\"dropped\":$((counts[1] - before[1]))}" |
		record "$1 packets"
}

thin() { # switch|sender
	local client counts
	begin "$((32 + 4 * repetitions))M"
	links 1000
	case $1 in
	switch) switch_queue $thin_rate $thin_queue "$follower" "$other" ;;
	sender) sender_queue "$leader" $thin_rate $thin_queue "$follower" "$other" ;;
	esac
	thin_load "$1" >/tmp/thin &
	client=$!
	sleep $thin_warm_s
	read -ra counts < <(bottleneck_counts)
	repeat count_drops "$1"
	wait $client
	cat /tmp/thin
	end
}

scenario_thin() { thin switch; }
scenario_thin_sender() { thin sender; }

scenario_thin_small() {
	begin 24M
	links 1000
	switch_queue 2mbit $thin_queue "$follower" "$other"
	measure "200 B" "$leader" -d 200 -s 200 -w 2000 -t 5000
	end
}

scenario_tcp() {
	local sink source
	begin "$((32 + 4 * repetitions))M"
	links 1000
	switch_queue $thin_rate $thin_queue "$follower" "$other"
	at "$follower" neighbor sink ${thin_warm_s}000 ${thin_window_s}000 "$repetitions" >/tmp/sink &
	sink=$!
	sleep 0.01
	nsenter --net="/run/netns/n$leader" neighbor source "10.1.0.$follower" &
	source=$!
	thin_load "beside TCP"
	wait $sink
	record TCP </tmp/sink
	end
	wait $source
}
