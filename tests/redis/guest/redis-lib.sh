# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# For parts with Redis: a server on each of three nodes, run by somebody without rights, who is in
# the group of users that the log is shared with.

[ -e /sys/module/paxos ] || insmod /paxos.ko

redis_users=1234
options="--gid $redis_users --gid-snapshots"
# To be trimmed as soon as there is a snapshot: tests want a log that does not reach back.
keep=0
redis_module=/paxos.so
servers="1 2 3"

# Like at, with a boot id for each node.  A node whose server has left no files gets a new one.
on_own_boot() { # node command...
	local id=/tmp/boot-id$1 home=/tmp/redis$1
	[[ -e $id && (-e $home/log || -e $home/pid || -e $home/dump.rdb.clock) ]] ||
		cat /proc/sys/kernel/random/uuid >"$id"
	at "$1" unshare -m sh -c "mount --bind $id /proc/sys/kernel/random/boot_id && exec \"\$@\"" sh "${@:2}"
}

launch() { # node [command...]: starts its server, by that command
	local node=$1 home=/tmp/redis$1
	shift
	mkdir -p "$home" && chown 65534 "$home" || return
	# shellcheck disable=SC2086 # $redis_arguments has several words
	on_own_boot "$node" setpriv-full --reuid 65534 --regid $redis_users --clear-groups "$@" \
		redis-server --port 6379 --bind 0.0.0.0 --protected-mode no --save "" --dir "$home" \
		--pidfile "$home/pid" --logfile "$home/log" --daemonize yes \
		--enable-debug-command yes --loadmodule $redis_module kv ${keep:+keep $keep} \
		pipelines 6380 ${trusted:+trust-snapshot "$trusted"} ${redis_arguments-}
}

has_loaded() { rc "$1" ping | grep -E '^(PONG|MASTERDOWN)'; } # node

serve() { # like launch, and waits until the server replies
	launch "$@" && comes_true 60 has_loaded "$1" && return
	tail -n 5 "/tmp/redis$1/log"
	return 1
}

serve_all() {
	local i
	for i in $servers; do serve "$i" || return; done
}

rc() { # node command...
	local node=$1
	shift
	at "$node" redis-cli "$@"
}

pid_of() { cat "/tmp/redis$1/pid"; }

is_gone() { ! kill -0 "$1" 2>/dev/null; }

kill_server() { # node
	local pid
	pid=$(pid_of "$1") && kill -9 "$pid" && comes_true 10 is_gone "$pid"
}

# INFO paxos of a node: one field.
about() { rc "$1" info paxos | tr -d '\r' | sed -n "s/^paxos_$2://p"; }

has_newest_rules() { comes_true 20 is 6 about 1 rules_version; }

trimmed_past() { [ "$(field "$1" first)" -gt "$2" ]; } # node slot

# SAVE is refused while the server saves in the background, for example for a peer.
save_snapshot() { comes_true 20 is OK rc "$1" save; } # node

saved() { # node: its file is durable, and its log trimmed to that
	local slot
	slot=$(about "$1" executed)
	save_snapshot "$1" && comes_true 20 trimmed_past "$1" "$slot"
}

kill_servers() {
	local i
	for i in 1 2 3 4; do
		[ ! -e /tmp/redis$i/pid ] || is_gone "$(pid_of $i)" || kill_server $i || return
	done
}

# The next three are for parts that source hosts.sh.
begin_redis() { # title
	kill_servers
	rm -rf /tmp/redis?
	begin "$1"
	options="--gid $redis_users --gid-snapshots"
}

# shellcheck disable=SC2154 # begin sets $uuid
format_group() {
	local i
	for i in 1 2 3; do
		paxosctl format "$(disk_of $i)" --cluster "$uuid" --node $i --voters 1,2,3 --force \
			>/dev/null || return
	done
}

fresh_group() { format_group && start_cluster 3; }

# The same with a tie-breaker on host 3, unless that is among the servers.
group_for_servers() {
	local third=$options
	[[ $servers = *3* ]] || third="--leader never"
	format_group && start_node 1 3 && start_node 2 3 && options=$third start_node 3 3 && is_well 3
}

redis_log() { grep paxos: "/tmp/redis$1/log" | grep -v 'skipping slot' | tail -n 10; }

redis_logged() { # node text
	comes_true 30 grep -F "$2" "/tmp/redis$1/log" || { redis_log "$1"; return 1; }
}

fetched_by_channel() { grep "loaded a peer's snapshot .* from node [0-9]*$" "/tmp/redis$1/log"; } # node

counts() { # node increments result
	is "$3" eval "at $1 timeout 30 redis-cli -r $2 incr n | tail -n 1" || { redis_log "$1"; return 1; }
}

has_count() { # node value
	comes_true 40 is "$2" at "$1" timeout 20 redis-cli get n || { redis_log "$1"; return 1; }
}

# The node's server exits, leaves /tmp/backup as its snapshot, and neither trims nor claims the log.
rejects_backup() {
	redis_logged "$1" "belongs to a different log" && comes_true 10 is_gone "$(pid_of "$1")" &&
		cmp /tmp/backup "/tmp/redis$1/dump.rdb" && is 1 field "$1" first &&
		lacks redis px "$1" claim list kv && rm "/tmp/redis$1/log"
}

# After a read that sees all that was answered, no host has anything else.
same_data() {
	local first i
	rc 1 paxos.digest && first=$(digest_of 1) && echo "node 1: $first" &&
		[[ $first =~ paxos_digest:[0-9a-f]{40} && $first =~ paxos_digest_slot:[1-9] ]] || return
	for i in ${servers#1}; do comes_true 30 is "$first" digest_of "$i" || return; done
}

digest_of() { rc "$1" info paxos | grep -E '^paxos_digest(_slot)?:'; } # node

# A journal of hosts.sh holds fewer than 600 of these values.
write_large() { # node times pause words...
	head -c 30000 /dev/urandom | rc "$1" -r "$2" -i "$3" -x "${@:4}"
}

add_large_keys() { # count; they are distinct, so that a snapshot has all of the bytes
	write_large 1 "$1" 0.02 eval "return redis.call('set', redis.call('incr', 'n'), ARGV[1])" 0 |
		sort | uniq -c
	[ "$(rc 1 get n)" -gt $(($1 * 4 / 5)) ]
}

# Limit the link to host 3, and write on the other hosts until /tmp/enough exists.
load_slow_link() {
	local i
	rm -f /tmp/enough && tc qdisc replace dev v3 root netem rate 16mbit limit 2000 || return
	for i in 1 2; do
		until [ -e /tmp/enough ]; do
			write_large $i 12 0.08 set hot || sleep 1
		done >/tmp/hot$i 2>&1 &
	done
}

load() { # node file words...: until it is killed
	local node=$1 file=$2
	shift 2
	# Not by at(), whose process would be a shell's.
	nsenter --net="/run/netns/n$node" /selftests/redis-load "10.1.0.$node" 6379 "$@" >"$file" 2>&1 &
	loads+=($!)
}

end_loads() {
	kill "${loads[@]}"
	wait "${loads[@]}"
	loads=()
}

answered() { grep -v '^?' "$@"; }
unknown() { grep -c '^?' "$1"; }

# INCR on all three while COMMAND... runs: nothing acknowledged is lost, nothing done twice.
counts_while() {
	local i status loads=() count done unknown
	rc 1 del n >/dev/null
	for i in 1 2 3; do load $i /tmp/count$i count n; done
	"$@"
	status=$?
	sleep 1
	end_loads
	comes_true 60 same_data || { cat /tmp/comes; return 1; }
	count=$(rc 1 get n)
	cat /tmp/count[123] >/tmp/counts
	done=$(answered -c /tmp/counts) unknown=$(unknown /tmp/counts)
	echo "$done acknowledged, of $unknown nobody knew, $count counted"
	[ $status = 0 ] && [ "$done" -gt 0 ] && [ "$count" -ge "$done" ] &&
		[ "$count" -le $((done + unknown)) ] && is "" eval 'answered /tmp/counts | sort | uniq -d'
}

# The same of a queue: each element that was put there is taken once, by one client.  One that was
# taken for a client whose server died is gone with that.
hands_out_while() {
	local i status loads=() lost
	for i in 1 2 3; do load $i /tmp/put$i put queue "of$i"; done
	local puts=("${loads[@]}")
	loads=()
	for i in 1 2 3; do load $i /tmp/take$i take queue; done
	"$@"
	status=$?
	kill "${puts[@]}"
	wait "${puts[@]}"
	comes_true 60 says 0 rc 1 llen queue && sleep 2
	end_loads
	cat /tmp/put[123] | answered | sort >/tmp/put
	cat /tmp/take[123] >/tmp/takes
	answered /tmp/takes | sort >/tmp/taken
	lost=$(comm -23 /tmp/put /tmp/taken | wc -l)
	echo "$(wc -l </tmp/put) put, $(wc -l </tmp/taken) taken, $lost went to clients whose server died"
	[ $status = 0 ] && [ -s /tmp/taken ] && is "" uniq -d /tmp/taken &&
		[ "$lost" -le "$(unknown /tmp/takes)" ] && comes_true 60 same_data
}

# Random questions on all three while COMMAND... runs, for SECONDS: one Redis that does one thing
# after the other could have given all of the answers.
linearizable_while() { # seconds command...
	local seconds=$1 i pair pids=()
	shift
	for i in 1 2 3; do
		nsenter --net="/run/netns/n$i" /selftests/redis-clients "10.1.0.$i" 6379 2 \
			"$seconds" "${i}00" >/tmp/history$i 2>&1 &
		pids+=($!)
	done
	"$@" || { kill "${pids[@]}"; return 1; }
	wait "${pids[@]}"
	sort -n /tmp/history[123] >/tmp/history
	for pair in $(cut -d ' ' -f 1 /tmp/history | uniq); do
		sed -n "s/^$pair //p" /tmp/history | /selftests/redis-linear || return
	done
	[ "$(wc -l </tmp/history)" -gt 50 ]
}

# What the search for an order says of histories that are known: WANTED, and the lines.
judges() {
	local wanted=$1 status=0
	shift
	printf '%s\n' "$@" | /selftests/redis-linear || status=$?
	[ $status = "$wanted" ]
}

never=9223372036854775807

finds_wrong_histories() {
	judges 0 '1 2 S 0 5 0' '3 4 G 0 0 5' && judges 1 '1 2 S 0 5 0' '3 4 G 0 0 -1' &&
		judges 0 '1 9 S 0 5 0' '3 4 G 0 0 -1' '5 6 G 0 0 5' &&
		judges 1 '1 9 S 0 5 0' '3 4 G 0 0 5' '5 6 G 0 0 -1' &&
		judges 1 '1 2 I 0 0 1' '1 2 I 0 0 1' &&
		judges 0 "1 $never I 0 0 0" '3 4 I 0 0 2' &&
		judges 1 "1 $never S 0 7 0" '3 4 G 0 0 -1' '5 6 G 0 0 7' '7 8 G 0 0 -1' &&
		judges 0 '1 2 S 1 3 0' '3 4 B 0 3 1' && judges 1 '1 2 S 1 3 0' '3 4 B 0 -1 1'
}
