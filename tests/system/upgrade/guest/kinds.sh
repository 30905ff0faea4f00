# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# For each kind of sample, write_KIND runs with a release's programs, and opens_KIND with today's.
# Both run in the sample's directory.  The file "expected" has the contents as that release showed
# them.  Stored samples never change, so each opens_KIND must keep its queries.
#
# Node 1 has the group name kv and the disk ram0.  Node 2 has the name other and the disk ram1.
. /lib.sh
. /client.sh
set -o pipefail

subnet=127.0.0
cluster=6f1c2a9e-4b7d-4e53-9a08-d3c5e17b42f6
host=192.0.2.1
groups=(- kv other)

disk_of() { echo "/dev/ram$(($1 - 1))"; } # node
address() { echo "127.0.0.1:$((7399 + $1))"; } # node
save_disk() { diskpack pack <"$(disk_of "$1")" >"$2"; } # node file
load_disk() { diskpack unpack <"$2" >"$(disk_of "$1")"; } # node file
format() { paxosctl format "$(disk_of "$1")" --cluster $cluster --node "$@"; } # node option...
ready() { paxosctl -t 60 wait "${1:-kv}" ready; }
stop() { paxosctl group del "${groups[$1]}"; } # node
field() { json_value "$2" "$(paxosctl -j status "${groups[$1]}")"; } # node name
trimmed_past() { (($(field 1 first) > $1)); } # slot
barrier() { paxosctl -b barrier kv; }

start() { # node option...
	# shellcheck disable=SC2086 # several words
	paxosctl group add "${groups[$1]}" --device "$(disk_of "$1")" --listen "$(address "$1")" \
		$security "${@:2}"
}

new_group() { format 1 --voters 1 && start 1 "$@" && ready; } # option...
stored_group() { load_disk 1 journal && start 1 "$@" && ready; } # option...

start_pair() { # "options of node 1" "options of node 2"
	# shellcheck disable=SC2086 # several words
	start 1 $1 && start 2 $2 && paxosctl peer add kv 2 "$(address 2)" &&
		paxosctl peer add other 1 "$(address 1)" && ready && ready other
}

add_learner() { # option...
	format 2 --join && start 2 "$@" && paxosctl peer add other 1 "$(address 1)" &&
		paxosctl member add kv 2 "$(address 2)"
}

# The pause lets the node record what is chosen.
store_group() { sleep 2 && stop 1 && save_disk 1 journal; }

spawn() { # command...
	"$@" </dev/null >>/tmp/output 2>&1 &
	echo $! >>/tmp/pids
}

kill_programs() {
	local pid
	[ -e /tmp/pids ] || return 0
	for pid in $(</tmp/pids); do
		! kill -9 "$pid" 2>/dev/null || soon is_gone "$pid" || return
	done
	rm /tmp/pids
}

as_expected() { "$@" >/tmp/shown && [ -s expected ] && diff expected /tmp/shown; } # command...

# Raw logs

values() { lines_of "$1" 20 | paxosctl propose kv --lines; } # text
log_of() { paxosctl learn "${1:-kv}" --raw; }

continues_log() { # [group]
	as_expected log_of "$@" && paxosctl propose "${1:-kv}" today && echo today >>expected &&
		as_expected log_of "$@"
}

# selftests/storage/stored.sh opens this kind, and has its expected contents.
write_raw() {
	local security=--insecure
	new_group && seq 50 | paxosctl propose kv --lines && paxosctl trim kv "$(paxosctl -b propose kv last)" &&
		paxosctl propose kv once --client 7 --seq 1 && sleep 2 && stop 1 || return
	start 1 && ready && add_learner && paxosctl propose kv "$(printf %032768d 1)" &&
		seq 300 | paxosctl propose kv --lines && stop 1 && save_disk 1 journal
}

# A salvage only marks the disk, and the next start does the rest.  The sample has both stages.
# shellcheck disable=SC2094 # the first "cluster" is a field
write_salvaged() {
	format 1 --voters 1,2 && format 2 --voters 1,2 && start_pair '' '' && values before && sleep 2 &&
		stop 2 && stop 1 && paxosctl salvage "$(disk_of 1)" --force && save_disk 1 marked &&
		start 1 && ready && log_of >expected.marked && values after && log_of >expected &&
		field 1 cluster >cluster && store_group
}

opens_salvaged() {
	stored_group && is "$(<cluster)" field 1 cluster && continues_log && stop 1 &&
		mv marked journal && mv expected.marked expected &&
		stored_group && is "$(<cluster)" field 1 cluster && continues_log
}

# Node 1 has trimmed the whole log.  Node 2 replays it, and must arrive at the same checksum.
write_wide() {
	local slot
	format 1 --voters 1,2 && format 2 --voters 1,2 && start_pair '' '' &&
		tc qdisc add dev lo root netem delay 40ms && sleep 3 &&
		seq 2500 | paxosctl propose kv --lines && (($(field 1 window) > 256)) &&
		tc qdisc del dev lo root && slot=$(paxosctl -b propose kv once --client 7 --seq 1) &&
		paxosctl -b propose kv won --after "$slot" >last &&
		refuses 7 "slot $(<last)" paxosctl propose kv lost --after "$slot" &&
		log_of other >expected && paxosctl trim kv "$(<last)" && sleep 2 && stop 2 &&
		save_disk 2 untrimmed && store_group
}

opens_wide() {
	local node
	load_disk 1 journal && load_disk 2 untrimmed && start_pair '' '' && as_expected log_of other &&
		refuses 2 'value differs' paxosctl propose kv twice --client 7 --seq 1 &&
		paxosctl propose kv once --client 7 --seq 1 &&
		refuses 7 "slot $(<last)" paxosctl propose kv lost --after 0 &&
		paxosctl propose kv today --after "$(<last)" && echo today >>expected &&
		as_expected log_of other && sleep 2 || return
	for node in 1 2; do is ok field $node state || return; done
	paxosctl member remove kv 2 --force && (($(barrier) > $(<last) + 2048))
}

# The files of a host

save_files() { cp -a /etc/paxos etc && cp -a /var/lib/paxos state; }

load_files() { cp -a etc/. /etc/paxos && cp -a state/. /var/lib/paxos; }

configured_group() {
	cp -p "$key_file" /etc/paxos/kv.key &&
		paxosctl config new "$(disk_of 1)" $host:7400 --key-file /etc/paxos/kv.key >/tmp/kv.conf &&
		mv /tmp/kv.conf /etc/paxos && paxosctl init kv && ready
}

store_host() { values value && log_of >expected && store_group && save_files; }

write_config() { configured_group && store_host; }

opens_config() {
	load_files && load_disk 1 journal && paxosctl up kv && ready && paxosctl config diff kv &&
		continues_log
}

write_create() {
	paxosctl create kv $host --device "$(disk_of 1)" --gid 1234 --retain 1000 && ready && store_host
}

opens_create() { opens_config && is 1234 field 1 gid && is 1000 field 1 retain; }

write_log_backup() {
	configured_group && values value && log_of >expected && paxosctl backup kv /tmp/backup &&
		diskpack pack </tmp/backup >backup && stop 1 && save_files
}

opens_log_backup() {
	load_files && diskpack unpack <backup >/tmp/backup && paxosctl recover kv /tmp/backup --force &&
		ready && continues_log
}

# A tie-breaker

tie_breaker_pair() { start_pair '--gid 1234 --gid-snapshots' '--leader never'; }

# Its disk has the servers' gid since 0.5.0.
write_tie_breaker() {
	format 1 --voters 1,2 && format 2 --voters 1,2 && tie_breaker_pair && values value && sleep 5 &&
		log_of other >expected && stop 2 && save_disk 2 tie-breaker && store_group || return
	[[ $release = 0.[34].0 ]] || echo 1234 >gid
}

opens_tie_breaker() {
	load_disk 1 journal && load_disk 2 tie-breaker && cp expected stored && tie_breaker_pair &&
		continues_log other && stop 1 && stop 2 || return
	printf '%s\n' '[group]' "cluster = $cluster" "device = $(disk_of 2)" "key_file = $key_file" \
		'leader = never' 'node = 2' '[peer 1]' "address = $(address 1)" \
		'[peer 2]' "address = $(address 2)" >/etc/paxos/other.conf
	load_disk 2 tie-breaker && mv stored expected && paxosctl recover other --force && ready other &&
		continues_log other && { [ ! -e gid ] || is "$(<gid)" field 2 gid; }
}

# Locks

holders() { paxosctl -b locks kv | sort; }
# shellcheck disable=SC2016 # the lock's command expands it
token_of() { paxosctl lock -w 60 kv "$1" -c 'echo $PAXOS_LOCK_TOKEN'; } # lock
is_held() { holders | grep "^$1 2 "; } # lock
hold() { spawn paxosctl lock other "$1" -- sleep 100000 && soon is_held "$1"; } # lock

# The first holder is only in a checkpoint, and the second is in the log after it.
write_locks() {
	local slot
	new_group --locks && add_learner --locks && ready other && hold early && slot=$(barrier) || return
	for _ in {1..20}; do
		for _ in {1..20}; do token_of passing >token || return; done
		! trimmed_past "$slot" || break
	done
	trimmed_past "$slot" && hold late && token_of passing >token && sleep 1 && holders >expected &&
		store_group
}

grants_next_token() { # lock
	local token
	token=$(token_of "$1") && echo "token $token after $(<token)" && ((token > $(<token)))
}

# The holders' node is gone, so its request is evicted.
opens_locks() { stored_group --locks && soon as_expected holders && grants_next_token early; }

# In mode basic each barrier writes a block and chooses no slot, and 0.2.0 never frees those.
write_locks_full() {
	new_group --locks --mode basic && token_of passing >token &&
		seq 4500 | sed 's/.*/barrier kv/' >/tmp/barriers &&
		! paxosctl -t 5 -B /tmp/barriers >/dev/null && (($(field 1 used) > 14 << 20)) && store_group
}

opens_locks_full() {
	stored_group --locks --mode basic && grants_next_token passing && soon is ok field 1 room
}

# A kernel state machine

table=/proc/net/paxos_table

update_table() { echo "$1 $2 100 ${3:-16}" >$table && soon grep -w pending=0 $table; } # writer count [bytes]
table_contents() { echo sync 60000 >$table && grep -oE '\<(faults|w[0-9]+|sum)=\w+' $table; }

# 0.4.0 takes no request for a checkpoint.
checkpoint() { # slot
	if [ "$release" = 0.4.0 ]; then
		for _ in {1..40}; do trimmed_past "$1" || update_table 1 10 32000 || return; done
	else
		paxosctl trim kv "$1"
	fi
}

write_machine() {
	local slot
	new_group --kernel machine && insmod /paxos_table.ko && paxosctl -t 60 wait kv restored &&
		update_table 1 50 && slot=$(barrier) && checkpoint "$slot" && soon trimmed_past "$slot" &&
		update_table 1 30 && table_contents >expected && grep -x faults=0 expected && store_group
}

opens_machine() {
	stored_group --kernel machine && insmod /paxos_table.ko && as_expected table_contents &&
		update_table 3 10 && table_contents >/tmp/shown && grep -x w3=10 /tmp/shown &&
		grep -x faults=0 /tmp/shown
}

# libpaxos, with the key-value example

serve_kv() { spawn kv -l "$subnet.$1" "${@:3}" "${groups[$1]}" "$2" && serving "$1"; } # node directory option...

# The large value takes two slots.
kv_writes() { # name
	ask 1 SET "$1" "value of $1" && ask 1 INCR count && ask 1 SET "large-$1" "$(printf %050000d 7)"
}

continues_kv() { as_expected ask 1 DUMP && is 4 ask 1 INCR count && is OK ask 1 SAVE; }

# A host writes a tail while a peer fetches its snapshot.  After the second trim, the snapshot, the
# tail and the log each have writes that the others lack.
write_libpaxos() {
	local slot
	new_group && serve_kv 1 directory && kv_writes snapshot && slot=$(barrier) && ask 1 SAVE &&
		soon paxosctl trim kv "$slot" && kv_writes tail && slot=$(barrier) &&
		add_learner && serve_kv 2 /tmp/directory && stop 2 && paxosctl member remove kv 2 && sleep 70 &&
		kv_writes log && ask 1 DUMP >expected && kill_programs || return
	{ paxosctl trim kv "$slot" || paxosctl trim kv "$slot" --force; } && soon trimmed_past "$slot" &&
		grep -q large-tail directory/tail-* && ! grep -q large-tail directory/snapshot &&
		! grep -q large-log directory/* && store_group
}

opens_libpaxos() { stored_group && serve_kv 1 directory && continues_kv; }

# The backup of 0.2.0 is a copy of the snapshot.  Later ones also have the values after it.
write_libpaxos_backup() {
	new_group && serve_kv 1 /tmp/directory && kv_writes first && ask 1 SAVE && kv_writes second &&
		kv_writes third && ask 1 DUMP >expected || return
	if [ "$release" = 0.2.0 ]; then
		ask 1 SAVE && cp /tmp/directory/snapshot backup
	else
		paxosctl backup kv /tmp/directory backup
	fi
}

opens_libpaxos_backup() {
	cluster=$(</proc/sys/kernel/random/uuid)
	new_group && serve_kv 1 /tmp/directory -i backup && continues_kv
}

# Redis

about() { redis-cli info paxos | tr -d '\r' | sed -n "s/^paxos_$1://p"; } # field
redis_series() { redis-cli info server | grep -oE '^redis_version:[0-9]+\.[0-9]+'; }
redis_serves() { is 0 redis-cli exists nothing; }

launch_redis() {
	mkdir -p directory && spawn redis-server --save '' --dir directory --loadmodule /paxos.so kv keep 0
}

# A server of another series than the sample's may stand by until it is told to execute the log.
takes_over() { redis_serves || { redis-cli paxos.switch "$(about server_series)" force && false; }; }

# Some results depend on the time or on the seed that the log has for the command.
redis_writes() { # number
	redis-cli --no-raw >/tmp/replies <<-EOF && ! grep '(error)' /tmp/replies
		set string$1 "value $1"
		set expiring$1 value pxat 410244480000$1
		set leased$1 value ex 2000000000
		set expired$1 value px 100
		hset hash field$1 $1
		zadd sorted $1.5 member$1
		sadd set ${1}1 ${1}2 ${1}3 ${1}4 ${1}5 ${1}6 ${1}7 ${1}8
		spop set 3
		xadd stream * field $1
		eval "return redis.call('rpush', KEYS[1], redis.call('time')[1], math.random(1000000))" 1 list
		multi
		incr count
		rpush list transaction$1
		exec
		select 3
		append elsewhere $1
	EOF
}

redis_contents() {
	redis-cli <<-EOF
		dbsize
		mget string1 string2 expiring1 expiring2 leased1 leased2 expired1 expired2 count
		pexpiretime expiring1
		pexpiretime expiring2
		pexpiretime leased1
		pexpiretime leased2
		hgetall hash
		zrange sorted 0 -1 withscores
		smembers set
		xrange stream - +
		lrange list 0 -1
		select 3
		get elsewhere
	EOF
}

# The first writes are only in the snapshot, and the second only in the log.
# shellcheck disable=SC2154 # store-samples sets $rules
write_redis() {
	local slot
	echo "$rules" >rules && new_group && launch_redis && soon redis_serves && redis_series >series || return
	case $rules in
	1) ;;
	2) soon is 2 about rules ;;
	*) soon is "$rules" about rules_version ;;
	esac || return
	redis_writes 1 && sleep 2 && slot=$(barrier) && is OK redis-cli save && soon trimmed_past $((slot - 1)) &&
		redis_writes 2 && sleep 2 && redis_contents >expected && kill_programs && store_group
}

opens_redis() {
	local series
	stored_group && launch_redis && series=$(soon redis_series) || return
	[ "$series" = "$(<series)" ] || soon takes_over || return
	soon redis_serves && as_expected redis_contents && is "$(<rules)" about rules_version &&
		is 3 redis-cli incr count && is OK redis-cli save
}

# The SQLite example

sqlite() {
	PYTHONHOME=/python PYTHONUTF8=1 python3 -S -c 'import sqlite_session; sqlite_session.main()'
}

sql_write() { echo "{\"client\": \"a\", \"sequence\": $1, \"write\": [[\"$2\"]]}"; } # sequence statement

# Rules 1 refuse the third statement, and ignore the foreign key of the fourth.
sql_writes() { # first sequence
	sql_write "$1" "INSERT INTO parent VALUES ($1, 'row $1', $1.5)"
	sql_write $(($1 + 1)) "INSERT INTO child VALUES ($1, 'child')"
	sql_write $(($1 + 2)) "INSERT INTO child VALUES ($1, random() || datetime('now'))"
	sql_write $(($1 + 3)) "INSERT INTO child VALUES (0, 'orphan')"
	sql_write $(($1 + 4)) "UPDATE parent SET number = number * 2 RETURNING id"
}

# The repeated write gets its stored reply, and changes nothing.
sql_reads() {
	sql_writes 30 | tail -n 1
	printf '{"read": ["SELECT * FROM %s ORDER BY rowid"]}\n' parent child
}

# The database has more writes than the snapshot, and the log has more than the database.
write_sqlite() {
	new_group && {
		sql_write 1 'CREATE TABLE parent(id INTEGER PRIMARY KEY, name UNIQUE, number)'
		sql_write 2 'CREATE TABLE child(parent REFERENCES parent, note)'
		sql_writes 10 && echo '{"snapshot": true}' && sql_writes 20
	} | sqlite && cp -a . /tmp/directory || return
	(cd /tmp/directory && { sql_writes 30 && sql_reads; } | sqlite) | tail -n 3 >expected &&
		is 3 grep -c '^{"rows"' expected && store_group
}

opens_sqlite() {
	stored_group && { sql_reads && sql_write 40 'DELETE FROM child WHERE parent = 30 RETURNING note'; } |
		sqlite >/tmp/replies && as_expected head -n 3 /tmp/replies &&
		tail -n 1 /tmp/replies | grep -F '["child"]'
}

# Running a kind

set_up() {
	[ ! -e /sys/module/paxos ] || return 0
	insmod /paxos.ko && { [ ! -e /paxos_lock.ko ] || insmod /paxos_lock.ko; } &&
		mount -t cgroup2 none /sys/fs/cgroup && ip link add host up type dummy &&
		ip addr add $host/24 dev host && echo application:x:1234: >>/etc/group
}

clean_host() {
	kill_programs
	[ ! -e /sys/module/paxos_table ] || rmmod paxos_table
	stop 1 2>/dev/null
	stop 2 2>/dev/null
	[ ! -e /sys/module/brd ] || soon rmmod brd || return
	rm -rf /etc/paxos /var/lib/paxos /run/paxos /tmp/{sample,directory,backup,output,database.socket} &&
		mkdir -p /etc/paxos /var/lib/paxos /tmp/sample && modprobe brd rd_nr=2 rd_size=17408
}

run_kind() { # write|opens, kind
	cd /tmp/sample && "$1_${2//-/_}" && return
	[ ! -e /tmp/output ] || tail -n 8 /tmp/output
	return 1
}

write_sample() { # release kind
	release=$1
	cd / && set_up && clean_host >/dev/null || return
	run_kind write "$2" >/tmp/log 2>&1 || { tail -n 25 /tmp/log; return 1; }
	no_warning && tar -c . | gzip -1 >/tmp/sample.tar.gz
}

# Every member must be reachable, and the learner of a lock group is gone.
finalizes() { # kind
	local node=1
	[ "$1" != tie-breaker ] || node=2
	[ "$1" != locks ] || paxosctl member remove kv 2 || return
	is "$newest_format" json_value log_format "$(paxosctl -j upgrade finalize "${groups[node]}")"
}

open_sample() { # name
	clean_host && tar -xf "/samples/$1.tar" -C /tmp/sample && run_kind opens "${1#*/}" &&
		finalizes "${1#*/}"
}

open_samples() { # newest log format, name...
	local name newest_format=$1
	shift
	set_up || return
	for name; do
		ok "the sample $name opens whole, and can be used and finalized" open_sample "$name"
	done
	ok "no kernel warning" no_warning
	finish
}
