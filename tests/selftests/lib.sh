# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# For tests inside a guest: TAP, and a cluster whose nodes are network
# namespaces n1..nN on one bridge, each with a disk /dev/vd[a-g].

# Programs that start quickly.
PATH=/selftests/bin:$PATH

tests=0
failures=0
lib_tmp=${TMPDIR:-/tmp}
# An ordinary user cannot replace the files that another user's run has left there.
if [ $UID != 0 ]; then
	lib_tmp+=/paxos-tests.$UID
	mkdir -p "$lib_tmp" || exit 1
fi

# A program that the guest lacks fails its test, even in a pipe or behind a "!".
not_found=$lib_tmp/not-found
command_not_found_handle() {
	echo "# the guest has no $1: see lab/initramfs.sh" >>"$not_found"
	return 127
}

# ok NAME COMMAND...: holds if the command succeeds; its output says why not.
ok() {
	local name=$1 out began=$SECONDS
	shift
	tests=$((tests + 1))
	if out=$("$@" 2>&1) && [ ! -e "$not_found" ]; then
		echo "ok $tests - $name ($((SECONDS - began)) s)"
	else
		failures=$((failures + 1))
		echo "not ok $tests - $name"
		printf '%s\n' "$out" "command: $*" | tail -n 25 | sed 's/^/# /'
		[ ! -e "$not_found" ] || { sort -u "$not_found"; rm "$not_found"; }
	fi
}

# skip NAME REASON: report a test that cannot run here.  It does not count as passed.
skip() {
	tests=$((tests + 1))
	echo "ok $tests - $1 # SKIP $2"
}

# per_size SMALL FULL [LAB [LONG]]: print the count for the size of this run, by default the last.
# shellcheck disable=SC2154 # run sets size
per_size() {
	case $size in
	small) echo "$1" ;;
	full) echo "$2" ;;
	lab) echo "${3:-$2}" ;;
	long) echo "${!#}" ;;
	esac
}

# Whether this run includes the tests that are too slow for CI.
thorough() { [[ $size = lab || $size = long ]]; }

finish() { # the plan, once all ran
	echo "1..$tests"
	[ "$failures" = 0 ]
}

# refuses EXIT TEXT COMMAND...: the command exits with EXIT and says TEXT.
refuses() {
	local want=$1 text=$2 out status=0
	shift 2
	out=$("$@" 2>&1) || status=$?
	printf '%s\n' "exit $status: $out"
	[ "$status" = "$want" ] && grep -qF -- "$text" <<<"$out"
}

is() { # is WANTED COMMAND...: prints exactly that
	local want=$1 out
	shift
	out=$("$@") || { echo "exit $?: $out"; return 1; }
	printf 'wanted: %s\ngot:    %s\n' "$want" "$out"
	[ "$out" = "$want" ]
}

# lacks REGEX COMMAND...: the command succeeds, and no line of its output matches the extended
# regular expression.  Unlike "! COMMAND | grep", this fails when the command fails.
lacks() {
	local regex=$1 out
	shift
	out=$("$@") || { echo "exit $?: $*"; return 1; }
	grep -E -- "$regex" <<<"$out"
	[ $? = 1 ]
}

# A later function of the same name would silently replace an assertion.
readonly -f ok refuses is lacks

# Some kernels create no loop device in advance, but only when its node is first opened.
loop_nodes() {
	local i
	modprobe loop || return
	for i in {0..7}; do [ -e "/dev/loop$i" ] || mknod "/dev/loop$i" b 7 "$i"; done
}

lines_of() { # text number: so many lines "text 1", "text 2" ...
	seq "$2" | sed "s/^/$1 /"
}

# long_lines COUNT: copies of a random line of 16,000 bytes.  "yes | head" would take seconds.
long_lines() {
	head -c 12000 /dev/urandom | base64 -w0 | awk -v count="$1" '{ while (count--) print }'
}

nobody() { # command...
	setpriv-full --reuid 65534 --regid 65534 --clear-groups "$@"
}

disk_of() { # node
	local letters=abcdefg
	echo "/dev/vd${letters:$(($1 - 1)):1}"
}

# offset_of NODE TEXT: the offset of its first occurrence on the node's disk.  Searching is slow,
# and most journals are short.
offset_of() {
	local mib line
	for mib in 1 4 1024; do
		line=$(dd if="$(disk_of "$1")" bs=1M count=$mib 2>/dev/null | strings -t d -n 12 |
			grep -F -m 1 "$2") && break
	done
	read -r line _ <<<"$line"
	echo "$line"
}

spoil() { # node offset bytes
	dd if=/dev/urandom of="$(disk_of "$1")" bs=1 seek="$2" count="$3" conv=notrunc,fsync 2>/dev/null
}

u32_at() { od -A n -t u4 -j "$2" -N 4 "$1" | tr -d ' '; } # device offset

is_batch() { # device offset
	[ "$(u32_at "$1" "$2")" = $((0x48435442)) ] && [ "$(u32_at "$1" $(($2 + 16)))" = "$2" ]
}

# Corrupt the parity of the journal's bytes at an offset, so that they cannot be rebuilt.
# include/paxos/disk.h describes the layout.
spoil_parity() { # device offset
	local batch=$(($2 / 4096 * 4096)) next size at
	until is_batch "$1" $batch; do
		((batch -= 4096)) || return
	done
	next=$((batch + 512 * $(u32_at "$1" $((batch + 24)))))
	is_batch "$1" $next || return 0
	size=$(u32_at "$1" $((next + 36)))
	at=$(($2 % 512 < 488 ? $2 % 512 : 488))
	at=$(((($2 - batch) / 512 % 8 * 488 + at) % 3904))
	at=$((at + $(u32_at "$1" $((next + 32))) - (size < 3904 ? size : 3904)))
	at=$((next + 512 * ($(u32_at "$1" $((next + 28))) + at / 488) + at % 488))
	dd if=/dev/urandom of="$1" bs=1 seek=$at count=8 conv=notrunc,fsync 2>/dev/null
}

# Like spoil, but the node cannot rebuild these bytes by itself.
destroy() { spoil_parity "$(disk_of "$1")" "$2" && spoil "$@"; } # node offset bytes

at() { # node command...; `ip netns exec` takes a second more on the debug kernel: it mounts /sys
	local node=$1
	shift
	nsenter --net="/run/netns/n$node" "$@"
}

px() { # node paxosctl's arguments...
	local node=$1
	shift
	at "$node" paxosctl "$@"
}

address() { # node [family]
	if [ "${2:-4}" = 6 ]; then echo "[fd01::$1]:7400"; else echo "10.1.0.$1:7400"; fi
}

network_up() { # nodes; no matter if it is up already
	local i
	[ -e /sys/class/net/br0 ] || ip link add br0 up type bridge
	for ((i = 1; i <= $1; i++)); do
		[ ! -e "/run/netns/n$i" ] || continue
		ip -batch - <<-EOF
			netns add n$i
			link add v$i type veth peer name eth0 netns n$i
			link set v$i master br0 up
		EOF
		at "$i" ip -batch - <<-EOF
			link set lo up
			link set eth0 up
			addr add 10.1.0.$i/24 dev eth0
			addr add fd01::$i/64 dev eth0 nodad
		EOF
	done
}

network_down() { # nodes
	local i
	for ((i = 1; i <= $1; i++)); do
		ip netns del "n$i"
	done
	ip link del br0
}

# netem NODES ARGUMENTS...: what leaves each node suffers; "off" ends it.
netem() {
	local nodes=$1 i
	shift
	for ((i = 1; i <= nodes; i++)); do
		if [ "$1" = off ]; then
			at "$i" tc qdisc del dev eth0 root
		else
			at "$i" tc qdisc replace dev eth0 root netem "$@"
		fi
	done
}

# lose_pieces NODES SHARE: of what comes to each node; "off" ends it.  To netem() the pieces of a
# value are one packet, and get lost all or none: here the sender's device has cut them apart.
lose_pieces() {
	local i
	for ((i = 1; i <= $1; i++)); do
		if [ "$2" = off ]; then
			at "$i" ip link set eth0 gso_max_segs 65535 && tc qdisc del dev "v$i" root
		else
			at "$i" ip link set eth0 gso_max_segs 1 &&
				tc qdisc replace dev "v$i" root netem loss "$2"
		fi || return
	done
}

cut_off() { ip link set "v$1" down; }
# A leader queues values for a peer in contact, and delivers them later even if it has trimmed them.
lose_contact() { cut_off "$1" && comes_true 10 refuses 0 unreachable px "$2" status kv; } # node peer
plug_in() { ip link set "v$1" up; }

voters() { seq -s, 1 "$1"; }

format_disks() { # nodes [format's options...]
	local i cluster
	cluster=$(cat /proc/sys/kernel/random/uuid)
	for ((i = 1; i <= $1; i++)); do
		paxosctl format "$(disk_of "$i")" --cluster "$cluster" --node "$i" \
			--voters "$(voters "$1")" --force "${@:2}" >/dev/null || return
	done
}

# Slow machines (the debug kernel) want patience.
timing=${timing:---heartbeat 100 --election 1000}
# What a part wants of all its groups: "--mode basic".
options=
# Groups have a key by default.  A part that changes $security restores $default_security.
key_file=$lib_tmp/selftests.key
[ -e "$key_file" ] || (umask 077 && head -c 32 /dev/urandom | base64 >"$key_file")
default_security="--key-file $key_file"
security=$default_security

start_node() { # node nodes [family]
	local node=$1 nodes=$2 family=${3:-4} i
	{
		# shellcheck disable=SC2086 # several words
		echo group add kv --device "$(disk_of "$node")" $security \
			--listen "$(address "$node" "$family")" $timing $options
		for ((i = 1; i <= nodes; i++)); do
			[ "$i" = "$node" ] || echo peer add kv "$i" "$(address "$i" "$family")"
		done
	} >"/tmp/start$node"
	px "$node" -B "/tmp/start$node" >/dev/null
}

stop_node() { px "$1" group del kv >/dev/null; }

start_cluster() { # nodes [family]
	local i
	for ((i = 1; i <= $1; i++)); do
		start_node "$i" "$1" "${2:-4}" || return
	done
	for ((i = 1; i <= $1; i++)); do
		px "$i" -t 60 wait kv ready || return
	done
}

stop_cluster() { # nodes
	local i
	for ((i = 1; i <= $1; i++)); do
		stop_node "$i" || return
	done
}

leader() { # as node $1 sees it; one that was just started has to hear of it first
	local -
	set -o pipefail
	px "$1" -t 60 wait kv leader >/dev/null && px "$1" leader kv | tr -dc 0-9
}

follower() { # some node that does not lead, of $1
	local l i
	l=$(leader 1) || return
	for ((i = 1; i <= $1; i++)); do
		[ "$i" = "$l" ] || { echo "$i"; return; }
	done
}

leader_of_rest() { # a node of 1, 2, 3 that is not the one that is gone
	local i
	for i in 1 2 3; do
		[ "$i" = "$1" ] || { echo "$i"; return; }
	done
}

propose_each() { # nodes
	local i
	for ((i = 1; i <= $1; i++)); do
		px "$i" -t 30 propose kv "from node $i" || return
	done
}

# json_value NAME JSON: the first number or string with that key; fails if there is none.
json_value() {
	local before=${2%%\""$1"\":*} value
	[ "$before" != "$2" ] || { echo "no key $1 in: $2" >&2; return 1; }
	value=${2:${#before} + ${#1} + 3}
	if [ "${value:0:1}" = '"' ]; then
		value=${value:1}
		echo "${value%%\"*}"
	else
		echo "${value%%[\",\}]*}"
	fi
}

# field NODE NAME: what status says of the node itself.
field() {
	local json
	json=$(px "$1" -j status kv) && json_value "$2" "$json"
}

chosen() { field "$1" delivered; }

# A trim replies once it is durable.  The first slot advances after the superblocks are written.
first_is() { comes_true 10 is "$2" field "$1" first; } # node slot

count_of() { # node counter: of datagrams, as stats has it
	local json
	json=$(px "$1" -j stats kv) && json_value "$2" "$json"
}

stalled_ms() { at "$1" /selftests/report stalled; } # node: its time of work without progress

stalls() { # node: that time grows
	local before
	before=$(stalled_ms "$1") && sleep 1 && (($(stalled_ms "$1") >= before + 500))
}

# highest NODES [FIELD]: the largest value on the first NODES nodes; by default of "delivered".
highest() {
	local i value most=0
	for ((i = 1; i <= $1; i++)); do
		value=$(field "$i" "${2:-delivered}") || return
		((value <= most)) || most=$value
	done
	echo "$most"
}

# health NODE OF: what NODE says of the other.
health() {
	px "$1" -j status kv | sed 's/.*"peers"//; s/{"id":/\n&/g' |
		sed -n 's/{"id":'"$2"',.*"health":"\([^"]*\)".*/\1/p'
}

# comes_true SECONDS COMMAND...: the command succeeds within that time.
comes_true() {
	local end=$((SECONDS + $1))
	shift
	until "$@" >"$lib_tmp/comes" 2>&1; do
		[ $SECONDS -lt $end ] || { cat "$lib_tmp/comes"; return 1; }
		sleep 0.3
	done
}

# says WANTED COMMAND...: as is(), and silent.
says() { is "$@" >/dev/null; }

# join_node HOST ID PEER...: a new node on that host, with the host's disk; the
# peers are first voters, whose addresses no configuration tells.
join_node() {
	local host=$1 id=$2
	shift 2
	paxosctl format "$(disk_of "$host")" --cluster "$(field "$1" cluster)" --node "$id" \
		--join --force >/dev/null && start_joined "$host" "$@"
}

start_joined() { # host peer...
	local host=$1 peer
	shift
	# shellcheck disable=SC2086 # several words
	px "$host" group add kv --device "$(disk_of "$host")" $security \
		--listen "$(address "$host")" $timing $options >/dev/null || return
	for peer; do
		px "$host" peer add kv "$peer" "$(address "$peer")" >/dev/null || return
	done
}

# log_sum NODE FROM THROUGH: a checksum of these slots, all of which must be readable.  Ballots
# are left out because nodes may learn one value under different ballots.
# In busybox, awk reads long lines several times faster than sed and wc.
log_sum() {
	local - log=$lib_tmp/log-of-$1
	set -o pipefail
	px "$1" -t 120 wait kv chosen "$3" >/dev/null &&
		px "$1" -j learn kv --from "$2" --count $(($3 - $2 + 1)) >"$log" || return
	awk -v node="$1" -v want=$(($3 - $2 + 1)) '
		{ sub(/"ballot":"[0-9.]*",/, ""); print }
		END {
			if (NR != want) {
				print "node", node, "returned", NR + 0, "of", want, "slots" >"/dev/stderr"
				exit 1
			}
		}' "$log" | md5sum && rm "$log"
}

# same_logs NODES [FROM]: the first NODES nodes hold the same log, from slot FROM (by default the
# first that none has trimmed) through the last slot that any has delivered.
same_logs() {
	local nodes=${1:?how many nodes} i from through sum first=''
	from=${2:-$(highest "$nodes" first)} && through=$(highest "$nodes") || return
	[ "$from" -le "$through" ] || { echo "no slots to compare: $from..$through"; return 1; }
	for ((i = 1; i <= nodes; i++)); do
		sum=$(log_sum "$i" "$from" "$through") || return
		echo "node $i, slots $from..$through: $sum"
		[ "$sum" = "${first:=$sum}" ] || return
	done
}

# log_holds FILE NODE: each line of the file is in the node's log exactly as often as in the file.
# This uses awk because busybox's grep -f takes quadratic time.
log_holds() {
	[ -s "$1" ] && px "$2" learn kv --raw >"$lib_tmp/held" || return
	awk -v node="$2" '
		NR == FNR { missing[$0]++; next }
		$0 in missing { missing[$0]-- }
		END {
			for (line in missing)
				if (missing[line]) {
					print "node", node, (missing[line] > 0 ? "lacks" : "repeats"),
						substr(line, 1, 80)
					exit 1
				}
		}' "$1" "$lib_tmp/held"
}

logs_hold() { # file nodes
	local i
	for ((i = 1; i <= $2; i++)); do
		log_holds "$1" "$i" || return
	done
}

log_lacks() { lacks "$2" px "$1" learn kv --raw --local; } # node regex

# What monitor tells on one node, in a file.
watched=/tmp/events

# The namespace of node $1 has a listener of generic netlink's multicasts.
listens() {
	at "$1" awk '$2 == 16 && $4 != "00000000" { found = 1 } END { exit !found }' /proc/net/netlink
}

watch() { # node; until watch_off
	# Not by at(), whose process would be a shell's: the one to be killed is the monitor.
	nsenter --net="/run/netns/n$1" paxosctl -j -t 2400 monitor >$watched 2>&1 &
	echo $! >/tmp/watcher
	comes_true 30 listens "$1"
}

watch_off() { # it keeps its namespace alive, and so the groups there
	kill "$(cat /tmp/watcher)"
	comes_true 20 sh -c '! pidof paxosctl'
}

told() { grep -E -- "$1" $watched || { tail -n 20 $watched; return 1; }; }

comes_told() { comes_true 60 told "$1"; } # regular expression

# events REGEX: print the matching events, without punctuation and without the fields that vary.
events() {
	sed -E 's/.*"event"://; s/,"(reason|ballot|slot)":.*//; s/["}]//g; s/,/ /g' $watched | grep -E -- "$1"
}

# is_well NODE: it gets there, if an election is under way on a busy machine too.
is_well() {
	px "$1" -t 60 wait kv ready >/dev/null && comes_true 20 says ok field "$1" state ||
		{ px "$1" status kv; return 1; }
}

reason() { px "$1" -j status kv | sed -n 's/.*"reason":"\([^"]*\)".*/\1/p'; }

# is_state NODE STATE TEXT: it gets there, and gives a reason that holds TEXT.
is_state() {
	comes_true 60 says "$2" field "$1" state || { px "$1" status kv; return 1; }
	echo "node $1: $(reason "$1")"
	reason "$1" | grep -qF -- "$3"
}

# What of a kernel log is said of bugs.
complaints() {
	grep -E 'WARNING:|BUG:|KASAN:|UBSAN:|Call Trace:|suspicious RCU usage|'\
'possible (circular|recursive) locking|inconsistent lock state|blocked for more'
}

no_warning() {
	local log
	log=$(dmesg) && ! complaints <<<"$log"
}

# The total CPU time of some processes.
cpu_ns() { # pid...
	local pid ns sum=0
	for pid; do
		read -r ns _ <"/proc/$pid/schedstat"
		sum=$((sum + ns))
	done
	echo $sum
}
