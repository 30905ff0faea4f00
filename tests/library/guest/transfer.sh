# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# States larger than the 16 MiB journal reach a new host, number 4, while the members write about
# 1 MB/s.  Runs in virtual time.
. /library/servers.sh

writes_per_s=60

tell() { echo "${*:2}" 1<>"/tmp/server$1/input"; } # host command...
now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }
peak_kib() { awk '$1 == "VmHWM:" { print $2 }' "/proc/$(pid_of "$1")/status"; } # host
sent_by() { echo "$(<"/sys/class/net/v$1/statistics/rx_bytes")"; }
received() { echo "$(<"/sys/class/net/v4/statistics/tx_bytes")"; }

answer() { # host command word: prints the next line that begins with the word
	local lines
	lines=$(wc -l <"$(output "$1")") && tell "$1" "$2" &&
		soon sh -c "tail -n +$((lines + 1)) $(output "$1") | grep ^$3"
}

values_at() { answer "$1" show state | cut -d ' ' -f 2; } # host

populate() { # MiB host...
	local host
	new_group $(($# - 1)) || return
	for host in "${@:2}"; do
		spawn "$host" ballast "$(directory "$host")" || return
	done
	tell 1 resize "$1" && soon is 1 values_at 1 || return
	# A peer keeps the last 1,024 slots in memory even after a trim.
	values 1 1100 || return
	for host in "${@:2}"; do
		answer "$host" show state && answer "$host" save saved && trim "$host" 1100 || return
	done
	for host in "${@:2}"; do
		tell "$host" write $((1000 * ($# - 1) / writes_per_s))
	done
}

# Sets $began and $values_before.
start_receiver() { # member...
	add_host 4 4 "$@" && soon says snapshot-needed field 4 state && not_ready 4 &&
		values_before=$(values_at 1) && began=$(now_ms) && spawn 4 ballast "$(directory 4)"
}

# The time ends when the new host has restored the state and completed a read.  Sets $elapsed.
finish_transfer() { # MiB member...
	local bytes=$(($1 << 20)) written host state
	px 4 -t 150 wait kv restored && [ "$(stat -c %s "$(directory 4)/snapshot")" -gt $bytes ] &&
		written=$(values_at 4) && is "restored $bytes" grep restored "$(output 4)" || return
	elapsed=$(($(now_ms) - began)) written=$((written - values_before))
	note "$1 MiB in $elapsed ms, with $written writes meanwhile;" \
		"peak RSS $(peak_kib 4) KiB on the new host, $(peak_kib "$2") KiB on host $2"
	[ $written -ge $((elapsed * writes_per_s / 3000)) ] || return
	for host in "${@:2}"; do tell "$host" write 0; done
	sleep 2
	state=$(answer 4 show state) || return
	for host in "${@:2}"; do
		is "$state" answer "$host" show state || return
	done
}

has_received() { [ "$(received)" -gt "$1" ]; }

sender_dies() {
	local host start before=() sender='' began values_before elapsed
	populate 64 1 2 3 || return
	for host in 1 2 3; do before[host]=$(sent_by $host); done
	start=$(received)
	start_receiver 1 2 3 && soon has_received $((start + (32 << 20))) || return
	for host in 1 2 3; do
		[ $(($(sent_by $host) - before[host])) -lt $((24 << 20)) ] || sender=$host
	done
	[ "$sender" ] && cut_off "$sender" && kill_server "$sender" || return
	note "host $sender died after $((($(received) - start) >> 20)) MiB"
	# shellcheck disable=SC2046 # two hosts
	not_ready 4 && lacks restored cat "$(output 4)" && finish_transfer 64 $(others "$sender")
}

# Saves the time and both peaks in /tmp/measured-MIB.
from_one_host() { # MiB
	local began values_before elapsed
	populate "$1" 1 && start_receiver 1 && finish_transfer "$1" 1 &&
		echo "$elapsed $(peak_kib 4) $(peak_kib 1)" >"/tmp/measured-$1"
}

# The sender has trimmed since the transfer began, so the new host also needed its tail.
outlasts_journal() { # MiB
	from_one_host "$1" && trimmed_past 1 1200
}

compare() { # index condition
	local small large
	read -ra small </tmp/measured-64 && read -ra large </tmp/measured-640 || return
	small=("${small[$1]}") large=("${large[$1]}")
	note "${small[0]} at 64 MiB, ${large[0]} at 640 MiB"
	(($2))
}

# Such a link carries less than 2 MB/s, which has to exceed the rate of writes.
lossy() {
	local host status=0 writes_per_s=6
	for host in 1 4; do
		at $host ip link set eth0 gso_max_segs 1 &&
			tc qdisc replace dev v$host root netem limit 100000 delay 5ms loss 1% || return
	done
	from_one_host 64 && tc -s qdisc show dev v4 | grep 'dropped [1-9]' || status=1
	for host in 1 4; do
		at $host ip link set eth0 gso_max_segs 65535 && tc qdisc del dev v$host root
	done
	return $status
}

begin_group "three members"
check "64 MiB arrive although the sender dies midway" sender_dies
begin_group "one member"
check "64 MiB arrive" from_one_host 64
begin_group "one member, ten times the state"
check "640 MiB arrive, although the journal is trimmed meanwhile" outlasts_journal 640
check "that takes at most 12 times as many milliseconds" compare 0 'large <= 12 * small'
check "the receiver's peak RSS grows by at most 512 KiB" compare 1 'large <= small + 512'
check "the sender's peak RSS grows by at most 512 KiB" compare 2 'large <= small + 512'
begin_group "one member, with an RTT of 10 ms and 1% loss in each direction"
check "64 MiB arrive" lossy
