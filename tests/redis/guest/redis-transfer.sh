# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Snapshot transfers between Redis servers that cannot reach each other by TCP.  The guest needs
# Debian's /redis.conf, the sample /paxos.conf, and /tls.pem.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

mkdir -p /var/lib/redis /var/log/redis && chown 65534 /var/log/redis

more=()		# options of the server
access=()	# and of its clients

# Debian's and the sample configuration.  Only the paths differ, because the hosts share files.
launch() { # node
	local home=/tmp/redis$1
	mkdir -p "$home" && chown 65534 "$home" || return
	sed 's|/usr/lib/redis/modules||' /redis.conf /paxos.conf >"$home/conf"
	on_own_boot "$1" setpriv-full --reuid 65534 --regid "$redis_users" --clear-groups redis-server \
		"$home/conf" --dir "$home" --pidfile "$home/pid" --logfile "$home/log" "${more[@]}"
}

rc() { at "$1" redis-cli "${access[@]}" "${@:2}"; }

lacks_state() { px "$1" -j status kv | grep '"overtaken":true'; } # node

has_no_leftovers() { is "conf dump.rdb dump.rdb.reached log pid" eval "cd /tmp/redis$1 && echo *"; } # node

claims() { [ "$(px "$1" --brief claim list kv | cut -d ' ' -f 2)" -ge "$2" ]; } # node slot

# A trim by hand, because the sample configuration keeps 10000 slots.
save_and_trim() { # node
	local slot
	is 1 rc "$1" get a && slot=$(about "$1" executed) && save_snapshot "$1" &&
		comes_true 20 claims "$1" "$slot" && px "$1" trim kv "$slot"
}

loses_its_data() {
	fresh_group && serve_all && is OK rc 1 set a 1 && save_and_trim 3 && kill_servers &&
		rm -r /tmp/redis3 && serve 3 && comes_true 20 lacks_state 3 &&
		! px 3 -t 1 wait kv restored
}

rejoins() {
	serve 1 && serve 2 && comes_true 60 says 1 rc 3 get a && fetched_by_channel 3 && is_well 3 &&
		same_data && comes_true 20 has_no_leftovers 3
}

# The peers keep their last 1,024 slots in memory, so more values have to follow the data.
falls_behind() {
	fresh_group && serve_all && is OK rc 1 set a 1 && is 1 rc 3 get a && stop_node 3 &&
		add_large_keys 1000 && values 1 1100 &&
		comes_true 20 trimmed_past 1 100 && comes_true 20 trimmed_past 2 100
}

has_received() { [ "$(about 3 transfer_bytes)" -gt "$1" ]; }

rss_kib() { sed -n 's/^VmRSS:\s*\([0-9]*\).*/\1/p' "/proc/$(pid_of "$1")/status"; }

# One transfer lasts longer than the journals reach back.
transfers_under_load() {
	local sender survivor first before
	load_slow_link || return
	before=$(rss_kib 3)
	start_node 3 3 || return
	comes_true 120 has_received 12000000 || { redis_log 3; return 1; }
	echo "the receiver grew by $(($(rss_kib 3) - before)) KiB for 12 MB" | tee /tmp/figures
	[ $(($(rss_kib 3) - before)) -lt 4000 ] && is snapshot-needed field 3 state || return
	sender=$(about 3 transfer_node) && survivor=$((3 - sender)) && kill_server "$sender" &&
		first=$(chosen $survivor) && sleep 6 && serve "$sender" || return
	comes_true 300 says ok about 3 state || { redis_log 3; return 1; }
	touch /tmp/enough && wait
	echo "the log had reached $first, and now begins at $(field $survivor first)" | tee -a /tmp/figures
	redis_log 3
	sort /tmp/hot$survivor | uniq -c
	is 1 grep -c "loaded a peer's snapshot" /tmp/redis3/log && fetched_by_channel 3 &&
		trimmed_past $survivor "$first" && is OK sort -u /tmp/hot$survivor
}

is_identical() { is_well 3 && comes_true 60 same_data && comes_true 60 has_no_leftovers 3; }

begin_redis "Debian's redis.conf"
ok "a host without its data is not ready" loses_its_data
ok "it rejoins, and is ready again" rejoins

begin_redis "the same with only TLS, and an ACL that forbids SYNC"
more=(--port 0 --tls-port 6379 --tls-cert-file /tls.pem --tls-key-file /tls.pem
      --tls-auth-clients no --user default off --user app on '>secret' '~*' +@all -sync -replconf)
access=(--tls --insecure --user app --pass secret --no-auth-warning)
ok "a host without its data is not ready" loses_its_data
ok "it rejoins, and is ready again" rejoins

begin_redis "a data set that is larger than the journal"
more=(--rdbcompression no)
access=()
ok "the peers trim while a node is down" falls_behind
ok "the data arrives while writes continue and the first sender dies" transfers_under_load
touch /tmp/enough
sed 's/^/# /' /tmp/figures
ok "the hosts are identical" is_identical

begin_redis "cleanup"
options=
