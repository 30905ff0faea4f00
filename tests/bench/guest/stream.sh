# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Streams of 200-byte lines through "paxosctl propose --lines", and through NATS JetStream.

stream_lines=5000
stream_client=0
nats_window=4096

# The input of a run is /tmp/linesCOUNT.  Its lines are numbered, and already sorted.
make_input() { # count
	[ -e "/tmp/lines$1" ] ||
		awk -v count="$1" 'BEGIN { while (i++ < count) printf "%08d%0192d\n", i, 0 }' >"/tmp/lines$1"
}

# produce unordered|ordered|client NODE COUNT: the unordered producer is release 0.5.0.
produce() {
	local program=paxosctl identity=()
	case $1 in
	unordered) program=/bench/released-paxosctl ;;
	client) identity=(--client $((++stream_client))) ;;
	esac
	at "$2" "$program" propose kv --lines "${identity[@]}" <"/tmp/lines$3" >/dev/null
}

# The log must hold exactly the input after a slot.  end() checks that the other logs are equal.
check_stream() { # producer, node, count, slot
	local order='cat'
	[ "$1" != unordered ] || order='sort'
	px "$2" learn kv --from $(($4 + 1)) --raw | "$order" | cmp - "/tmp/lines$3" >&2
}

# checked METER PRODUCER NODE COUNT: the meter runs its arguments, and prints a figure.
checked() {
	local slot
	make_input "$4"
	slot=$(highest "$nodes")
	"$1" produce "${@:2}"
	px "$3" wait kv chosen "$(highest "$nodes")" >/dev/null
	check_stream "${@:2}" "$slot"
}

# A line takes less than 400 bytes of the journal.  The first lines fill the slots in memory.
begin_stream() { # lines in all runs, RTT in us, [loss in percent]
	begin_wide "$((24 + $1 / 2500))M" "${@:2}"
	make_input 2000
	produce ordered "$leader" 2000
}

lines_per_second() { # command...
	local began=${EPOCHREALTIME/./}
	"$@"
	echo "{\"per_s\":$((stream_lines * 1000000 / (${EPOCHREALTIME/./} - began)))}"
}

# The producers take turns, so that they meet the same state of the paths.
stream_rates() { # leader|follower, loss in percent
	local producer
	for producer in unordered ordered client; do
		[ $producer != unordered ] || [ -e /bench/released-paxosctl ] || continue
		find_roles
		checked lines_per_second $producer "${!1}" $stream_lines >/tmp/sample
		record "$producer, $1, $2%" </tmp/sample
	done
}

kernel_kib() { memory_in_use | awk '{ print $2 + $3 }'; }

# The producer's resident set is read from its page tables, because the kernel's counters lag.
watch_memory() {
	local pid
	while [ ! -e /tmp/produced ]; do
		kernel_kib >>/tmp/kernel.kib
		for pid in $(pidof paxosctl || true); do
			awk '$1 == "Rss:" { print $2 }' "/proc/$pid/smaps_rollup" 2>/dev/null || true
		done >>/tmp/producer.kib
		sleep 0.02
	done
}

peak_of() { sort -n "/tmp/$1.kib" | tail -n 1; } # kernel|producer

peak_memory() { # command...
	local watcher
	rm -f /tmp/produced /tmp/*.kib
	watch_memory &
	watcher=$!
	"$@"
	touch /tmp/produced
	wait $watcher
	echo "{\"producer_kib\":$(peak_of producer)," \
		"\"module_kib\":$((($(peak_of kernel) - kib_without_group) / nodes))}"
}

# Both inputs get a new group with the same journal, which exists before the first reading.
stream_memory() { # producer, count
	local kib_without_group
	format_disks 3 --size 46M
	kib_without_group=$(kernel_kib)
	begin_stream 55000 1000
	checked peak_memory "$1" "$follower" "$2" >/tmp/sample
	record "$1, $2 lines" </tmp/sample
	end
	sleep 2
}

scenario_stream() {
	local percent role producer
	slow_disks 2000
	for percent in 0 2; do
		begin_stream $((6 * repetitions * stream_lines)) 1000 $percent
		segments 1
		for role in leader follower; do
			repeat stream_rates $role $percent
		done
		end
	done
}

# The shorter input just fills the producer's read buffer.
scenario_stream_memory() {
	local producer
	slow_disks 2000
	for producer in ordered client; do
		repeat stream_memory $producer 5500
		repeat stream_memory $producer 55000
	done
}

thousand_instructions() { # command...
	work_so_far >/tmp/work
	"$@"
	sleep 0.02 # the followers' remaining work
	work_so_far >>/tmp/work
	awk '{ us = $1 - us } END { print us }' /tmp/work
}

# line_cost CASE COUNT COMMAND...: the command takes a number of lines, and prints their cost.
# A run with one line shows what the commands themselves cost.
line_cost() {
	"${@:3}" 1 >/tmp/costs
	"${@:3}" "$2" >>/tmp/costs
	awk -v count="$2" '{ us = $1 - us } END { printf "{\"each_us\":%.2f}\n", us / (count - 1) }' \
		/tmp/costs | record "$1"
}

paxos_stream_costs() { # encrypted|plain
	local producer
	[ "$1" = encrypted ] || local security=--insecure
	begin_stream $((2 * repetitions * stream_lines)) 0
	perfect_links
	for producer in ordered client; do
		repeat line_cost "$1, $producer" $stream_lines \
			checked thousand_instructions $producer "$leader"
	done
	end
}

publish() { # window, node, count
	at "$2" /bench/publisher "$1" "/tmp/lines$3" >/tmp/publisher.cpu
}

begin_nats_stream() { # encrypted|plain
	start_nats "$1"
	make_input 2000
	publish 256 "$leader" 2000
}

publish_everywhere() { # window, count
	publish "$1" "$leader" "$2"
	at "$leader" /bench/publisher settle >/dev/null
}

nats_line_cost() { # case, window
	line_cost "$1" $stream_lines thousand_instructions publish_everywhere "$2"
	record "$1, client" </tmp/publisher.cpu
}

nats_stream_costs() { # encrypted|plain
	local window
	begin_nats_stream "$1"
	make_input 1
	make_input $stream_lines
	for window in 256 1024; do
		repeat nats_line_cost "$1, window $window" $window
	done
	end
}

scenario_stream_cost() {
	"${system}_stream_costs" encrypted
	"${system}_stream_costs" plain
}

# The time ends with the last acknowledgment.  NATS has only one kind of producer.
timed_stream() { # case, producer, node
	make_input "$stream_lines"
	if [ "$system" = nats ]; then
		lines_per_second publish "$nats_window" "$3" "$stream_lines"
	else
		checked lines_per_second "$2" "$3" "$stream_lines"
	fi >/tmp/sample
	record "$1" </tmp/sample
}

# Each run has a new group, so it includes the widening of the log and of the congestion windows.
far_streams() { # case, RTT in us
	local stream_lines=20000 nats_window=16384
	if [ "$system" = nats ]; then
		begin_nats_stream encrypted
	else
		begin_stream $((2 * stream_lines)) 0
	fi
	links "$2"
	timed_stream "$1, leader" ordered "$leader"
	timed_stream "$1, follower" client "$follower"
	end
}

scenario_stream_far() {
	repeat far_streams "80 ms" 80000
	[ "$system" = paxos ] || return 0
	slow_disks 16000
	repeat far_streams zones 16000
}

# A new group has seen no shorter RTT, and the run includes the widening of its window.
disk_stream() { # case, us for each disk request, RTT in us
	local stream_lines=15000
	nodes=3
	slow_disks "$2"
	if [ "$system" = nats ]; then
		links "$3"
		start_nats encrypted ext4
	else
		begin_wide 32M "$3"
	fi
	timed_stream "$1" ordered "$leader"
	end
}

scenario_stream_disk() {
	repeat disk_stream "disk 8 ms, RTT 0.8 ms" 8000 800
	[ "$system" = paxos ] || return 0
	repeat disk_stream "disk 16 ms, RTT 1.6 ms" 16000 1600
	repeat disk_stream "disk 16 ms, RTT 16 ms" 16000 16000
}

# The table of client ids is nearly full, as it is after many runs with a new id each.
scenario_stream_clients() {
	local producer i
	begin_stream $((2 * repetitions * stream_lines)) 0
	perfect_links
	for i in {1..500}; do echo "propose kv --client $((100000 + i)) --seq 1 x"; done |
		px "$leader" -B - >/dev/null
	for producer in ordered client; do
		repeat line_cost $producer $stream_lines checked thousand_instructions $producer "$leader"
	done
	end
}

print_values() { # first slot, count, raw|text|json
	local us format=("--$3") began=${EPOCHREALTIME/./}
	[ "$3" != text ] || format=()
	px 1 learn kv --from "$1" --count "$2" "${format[@]}" >/tmp/printed
	us=$((${EPOCHREALTIME/./} - began))
	echo "{\"per_s\":$(($2 * 1000000 / us))}" | record "$3"
	is "$2" grep -c note /tmp/printed >/dev/null
}

# The values have quotes, which JSON escapes.  Later values push them out of the node's memory.
scenario_print() {
	local first format count=4000
	security=--insecure
	begin 24M 1
	px 1 -t 60 upgrade finalize kv >/dev/null
	first=$(($(chosen 1) + 1))
	awk -v count=$count 'BEGIN {
		while (i++ < count) printf "%08d {\"user\":\"u%d\",\"note\":\"%0170d\"}\n", i, i % 97, 0
	}' >/tmp/printed
	px 1 propose kv --lines </tmp/printed >/dev/null
	generate 1 -d 256 -s 16 -n 1100 >/dev/null
	for format in raw text json; do
		repeat print_values $first $count $format
	done
	end
}
