# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Clients of the key-value example, and the checks of their results.  Host N has the address
# $subnet.N.

port=7379

# ask HOST WORD...: prints the reply without its framing; fails on an error or without a reply.
ask() {
	local reply
	{
		printf '%s\r\n' "${*:2}" >&3 && read -r -t 60 reply <&3 || return
		reply=${reply%$'\r'}
		case $reply in
		\$-1 | \$0) ;;
		'$'*) dd bs="${reply:1}" count=1 iflag=fullblock status=none <&3 ;;
		-*) echo "$reply" && return 1 ;;
		*) echo "${reply:1}" ;;
		esac
	} 3<>"/dev/tcp/$subnet.$1/$port"
}

# soon COMMAND...: the command succeeds within a minute.  Prints the output of its last attempt.
soon() {
	local end=$((SECONDS + 60)) pause_us=10000 out
	until out=$("$@" 2>&1); do
		[ $SECONDS -lt $end ] || { echo "timed out: $*: $out"; return 1; }
		usleep $pause_us
		pause_us=$((pause_us + pause_us / 8))
	done
	[ -z "$out" ] || echo "$out"
}

serving() { soon ask "$1" GET nothing; } # host

# fill HOST COUNT: writes 50 kB, which takes two slots, to each of the first COUNT large keys.
fill() {
	local i padding
	printf -v padding %050000d 0
	for ((i = 0; i < $2; i++)); do
		ask "$1" SET "large$i" "$RANDOM$padding$RANDOM" >/dev/null || return
	done
}

# start_clients HOST...: two clients for each host add to the history in /tmp/history.
start_clients() {
	local host
	mkdir -p /tmp/history
	for host; do
		/selftests/redis-clients "$subnet.$host" $port 2 86400 $RANDOM \
			>>"/tmp/history/$host" 2>&1 &
		echo $! >>/tmp/clients
	done
}

is_gone() { ! kill -0 "$1" 2>/dev/null; } # pid

stop_clients() {
	local pids pid
	mapfile -t pids </tmp/clients && rm /tmp/clients && kill "${pids[@]}" || return
	for pid in "${pids[@]}"; do
		soon is_gone "$pid" || return
	done
}

dump() { ask "$1" DUMP >"$2"; } # host file

# same_state HOST...: all have the same keys and values, which are left in /tmp/dump.
same_state() {
	local host
	soon dump "$1" /tmp/dump && [ -s /tmp/dump ] || return
	for host in "${@:2}"; do
		soon dump "$host" /tmp/dump.other && cmp /tmp/dump /tmp/dump.other || return
	done
}

# linearizable LEAST: checks the history, which must have that many completed operations.  Clients
# use a pair of keys for only two seconds, so each pair gets final reads from /tmp/dump.  Those
# reveal a write that was lost later.
linearizable() {
	local file never=9223372036854775807 last=9000000000000000000
	rm -rf /tmp/pairs && mkdir /tmp/pairs || return
	grep '^SET p' /tmp/dump | awk -v never=$never -v last=$last -v least="$1" '
		$1 == "SET" { final[$2] = $3; next }
		{
			print $2, $3, $4, $5, $6, $7 >("/tmp/pairs/" $1)
			pairs[$1]
			unknown += $3 == never
			total++
		}
		END {
			for (pair in pairs)
				for (key = 0; key < 2; key++) {
					name = "p" pair ":" key
					value = name in final ? final[name] : -1
					print last, last, "G", key, 0, value >("/tmp/pairs/" pair)
				}
			print total + 0 " operations, " unknown + 0 " with an unknown outcome"
			exit total - unknown < least
		}' - /tmp/history/* || return
	for file in /tmp/pairs/*; do
		/selftests/redis-linear <"$file" >/tmp/verdict 2>&1 ||
			{ echo "$file: $(</tmp/verdict)"; return 1; }
	done
}
