# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# No caller waits for the backlog of another, on its own host or on another one.
# Run it in virtual time.
. ./contention.sh

disk_of() { echo "/dev/nullb$(($1 - 1))"; }

users=1234

# within MS COMMAND...
within() {
	local ms
	ms=$(wait_ms "${@:2}") || return
	echo "# ${*:2}: $ms ms" | tee -a /tmp/waits
	((ms <= $1))
}

# In $window, the streams differ by at most a half, and less than 1% of the slots hold no value.
equal_shares() { # stream...
	local counts lines least=$stream_numbers most=0
	read -ra counts < <(window_lines "$@") || return
	echo "# of ${window[1]} slots, ${counts[0]} are wasted; lines: ${counts[*]:1}" | tee -a /tmp/waits
	for lines in "${counts[@]:1}"; do
		((least = lines < least ? lines : least, most = lines > most ? lines : most))
	done
	((least > 0 && 2 * most <= 3 * least && 100 * counts[0] < window[1]))
}

# The log has each stream's lines from the first on, and at least those that were acknowledged.
once_and_in_order() { # stream...
	local - stream acknowledged=''
	set -o pipefail
	for stream; do acknowledged+=" $stream $(wc -l <"/tmp/slots$stream")"; done
	px 1 learn kv --sync --raw | awk -v numbers="$stream_numbers" -v acknowledged="$acknowledged" '
		/^[0-9]/ && substr($0, 1, 8) % numbers != ++lines[substr($0, 1, 2)] {
			print "out of order:", $1
			exit 1
		}
		END {
			for (i = split(acknowledged, word); i; i -= 2)
				if (lines[word[i - 1]] < word[i] + 0) {
					print "stream", word[i - 1], "lacks acknowledged lines"
					exit 1
				}
		}'
}

# A commit takes longer than this timeout.
impatient_stream() { # node stream
	local status=0
	stream_input "$2" | px "$1" -b -t 0.005 propose kv --lines >"/tmp/slots$2" || status=$?
	[[ $status = [34] ]]
}

# queue_values SOCKETS [PREFIX...]: each socket queues 256 values on node 1.  Sets $backlog.
queue_values() {
	exec {queued}< <(exec nsenter --net=/run/netns/n1 "${@:2}" /selftests/sockets values kv "$1" 256)
	backlog=$!
	read -r count _ <&"$queued"
	exec {queued}<&-
}

short_stream() { lines_of short 768 | px "$1" -t 3 propose kv --lines; } # node

# overtakes_user MS COMMAND...: the command ends in time, and before the backlog of a user.
overtakes_user() {
	local first status=0
	first=$(chosen 1)
	queue_values 48 setpriv-full --reuid 65534 --regid $users --clear-groups
	is $((48 * 256)) echo "$count" && within "$@" && (($(chosen 1) < first + count)) || status=1
	px 1 -t 3 wait kv chosen $((first + count)) >/dev/null
	kill "$backlog"
	return $status
}

# batches STREAMS NODE...: so many streams on each node submit 16 values at once, and none fails.
batches() {
	local node pid pids=() status=0
	for node in "${@:2}"; do
		at "$node" /selftests/sockets streams kv "$1" 16 &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || status=1; done
	return $status
}

[ -e /sys/module/paxos ] || insmod /paxos.ko
for node in 1 2 3 4 5; do stop_node $node; done 2>/dev/null
: >/tmp/waits
security=--insecure options="--gid $users"

# On a saturated CPU, its scheduler would determine the shares.  These disks limit even a wide log.
echo "# between hosts and streams"
disk_us=60000 begin_contended small 5
start_streams 2 2 2 3 3 3 4 4 4 5 5 5 2
sleep 0.5
ok "a stream times out in the queue" impatient_stream 2 23
kill -9 "${producers[22]}"
wait "${producers[22]}" 2>/dev/null
unset 'producers[22]'
sleep 0.4
watch_streams 0.5
ok "a value on the leader does not wait for twelve streams" within 500 single_value 1
ok "nor does a value on a busy follower" within 500 single_value 2
stop_streams
ok "the streams get equal shares, also after one is killed, and waste no slots" equal_shares {10..21}
ok "each stream's lines are in the log once and in order" once_and_in_order {10..23}
end_contended

echo "# small values on one host"
journal=64M begin_contended small 3
# The flood takes 16 rounds of at least 12 ms.
ok "a kernel caller queues 4,000 values" in_rivals 1 flood 4000
ok "paxos_propose() does not wait for them" within 120 kernel_value 1
ok "nor does another callback" within 120 kernel_callback 1
ok "the flood has had no error" in_rivals 1 flood 0

ok "paxos_propose() does not wait for an unprivileged user's values on 48 sockets" \
	in_real_time overtakes_user 120 kernel_value 1
ok "one stream of root gets as many slots as all of them" in_real_time overtakes_user 300 short_stream 1
end_contended

echo "# more client ids than the group remembers"
begin_contended small 3
ok "650 streams on one host do not evict each other" batches 650 2
ok "nor do 220 streams on each of three" batches 220 1 2 3
ok "a stream does not expire while 10,000 new ids overtake it" at 2 /selftests/sockets ids kv 41 256
end_contended

echo "# large values on one host"
begin_contended large 3 4
add_stopped_learner
start_streams 1 1 1
sleep 0.4
ok "a single value does not wait for three streams" within 1000 single_value 1
ok "nor does a quiet stream" within 1000 quiet_stream 1
ok "nor does paxos_propose()" within 1000 kernel_value 1
ok "nor does a change of the members" within 2000 member_change 1
end_contended

cat /tmp/waits
security=$default_security options=
