# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# No request, user, clock or repair harms a group: first on two servers and a tie-breaker, then on
# three servers.  The guest needs /wrongclock.so.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

# shellcheck disable=SC2120 # is and refuses pass the arguments
as_app() { rc 1 --user app --pass secret --no-auth-warning "$@"; }

all_serve() {
	local i
	for i in $servers; do comes_true 20 is 0 rc "$i" exists nothing || return; done
}

starts() {
	group_for_servers && serve_all && has_newest_rules &&
		rc 1 acl setuser app on '>secret' '~app:*' +@all -@admin
}

short_call_fails() {
	refuses 0 NOPERM as_app eval "return redis.call('set', unpack(ARGV))" 0 && all_serve
}

peak_kib() { sed -n 's/^VmHWM:\s*\([0-9]*\).*/\1/p' "/proc/$(pid_of "$1")/status"; } # node

# Each of the two requests has 60 MB of replies.
# shellcheck disable=SC2016,SC2046 # the protocol's own dollar signs; several words
large_replies_stay_local() {
	local before
	head -c 300000 /dev/zero | rc 1 -x set page1 && rc 1 rpush ones $(yes 1 | head -n 200) &&
		rc 1 config set client-output-buffer-limit "normal 2mb 0 0" && all_serve &&
		before=$(peak_kib 2) || return
	printf '*2\r\n$3\r\nGET\r\n$5\r\npage1\r\n%.0s' $(seq 200) | rc 1 -p 6380 --pipe
	[ "$(peak_kib 1)" -lt $((before + 30000)) ] &&
		refuses 1 closed rc 1 sort ones get 'page*' && all_serve &&
		[ "$(peak_kib 2)" -lt $((before + 30000)) ]
}

permissions_hold() {
	rc 1 set other:1 private && rc 1 rpush app:list 1 &&
		refuses 0 "insufficient ACL" as_app sort app:list get 'other:*' &&
		refuses 0 "insufficient ACL" as_app eval "return redis.call('sort', KEYS[1], 'get', 'other:*')" 1 app:list &&
		is false as_app eval "return tostring(redis.acl_check_cmd('get', 'other:1'))" 0
}

# Prints the first commands, runs a program once the client has replied to them, and prints the last.
interleave() { # replies, first commands, last command, program...
	printf '%b\n' "$2"
	comes_true 20 is "$1" grep -c '' /tmp/replies >&2 && "${@:4}" >&2
	echo "$3"
}

exec_notices_revocation() {
	interleave 2 'multi\nset app:late 1' exec rc 1 acl setuser app -set | as_app >/tmp/replies
	grep EXECABORT /tmp/replies && is 0 rc 2 exists app:late
}

overwrite() { rc 2 set cached new && is new rc 1 get cached; }

invalidates() { # replies, commands
	rc 1 set cached old && : >/tmp/replies &&
		interleave "$1" "client tracking on\n$2" ping overwrite |
		rc 1 -3 --show-pushes yes >/tmp/replies && grep invalidate /tmp/replies
}

caches_are_invalidated() {
	invalidates 4 'multi\nget cached\nexec' &&
		invalidates 2 "eval \"return redis.call('get', KEYS[1])\" 1 cached"
}

# Host 2 returns without the effects of earlier scripts, and with a clock that is an hour ahead.
restarts_with_wrong_clock() {
	is 0.33 rc 1 eval "cjson.encode_number_precision(2) return cjson.encode(1 / 3)" 0 && all_serve &&
		save_snapshot 2 && kill_server 2 && serve 2 env LD_PRELOAD=/wrongclock.so WRONG_S=3600 &&
		all_serve
}

scripts_agree() { rc 1 eval "return redis.call('set', 'third', cjson.encode(1 / 3))" 0 && same_data; }

lock_is_extended() {
	is OK rc 1 set lock 1 px 30000 &&
		rc 2 pexpire lock 1000 gt &&
		sleep 2 && is "" rc 1 set lock 2 nx
}

# An unread key expires, a partition is noticed, and writes exceed the journal.
timers_run() {
	rc 1 -n 1 set key 1 px 500 && comes_true 10 is 0 rc 1 -n 1 dbsize && cut_off 2 || return
	comes_true 10 refuses 0 MASTERDOWN rc 2 ping
	local noticed=$?
	plug_in 2 && all_serve && [ $noticed = 0 ] && is OK eval 'write_large 1 700 0.005 set hot | sort -u'
}

survives_clock_step() {
	local status
	date -s "@$((EPOCHSECONDS - 3600))" && timers_run
	status=$?
	date -s "@$((EPOCHSECONDS + 3600))" && return $status
}

returns_without_debug() {
	saved 2 && kill_server 2 && rm /tmp/redis2/dump.rdb /tmp/redis2/log &&
		redis_arguments="--rename-command DEBUG hidden" serve 2 && comes_true 30 fetched_by_channel 2 &&
		comes_true 20 is private rc 2 get other:1
}

is_disputed() { rc 1 incr ticks && [ "$(about 1 divergences)" -gt 0 ]; }

# Host 2 gets a key that no other host has.
diverges() {
	kill_server 2 && serve 2 && all_serve && rc 2 debug populate 1 stray &&
		comes_true 20 is_disputed
}

status_shows_difference() {
	comes_true 10 refuses 4 "different state" px 1 status kv --check &&
		refuses 0 "node 3 has no running server" rc 2 paxos.resync 3 && is OK rc 2 paxos.resync 1
}

repair_keeps_data() {
	comes_true 30 is 1 about 2 diverged_copies && grep -l stray /tmp/redis2/dump.rdb.diverged-1 &&
		all_serve && same_data && comes_true 20 px 1 status kv --check --strict
}

for servers in "1 2" "1 2 3"; do
	begin_redis "servers on hosts $servers"
	ok "the new group gets the current rules" starts
	ok "a restricted script's call without arguments fails" short_call_fails
	ok "large replies cost only the client's host" large_replies_stay_local
	ok "SORT and scripts respect key permissions" permissions_hold
	ok "EXEC notices a revocation" exec_notices_revocation
	ok "reads in transactions and scripts are tracked" caches_are_invalidated
	ok "a server restarts with a wrong clock" restarts_with_wrong_clock
	ok "its scripts have the same cjson settings" scripts_agree
	ok "it does not shorten a lock with GT" lock_is_extended
	ok "timers run after the clock is set back" survives_clock_step
	ok "a server without DEBUG loads a peer's snapshot" returns_without_debug
	ok "a difference is noticed" diverges
	[[ $servers = *3* ]] || ok "status shows it, and the administrator decides" status_shows_difference
	ok "the repair keeps the replaced data" repair_keeps_data
done

warns_of_missing_server() {
	fresh_group && serve 1 && serve 2 && sleep 115 &&
		comes_true 60 eval 'px 3 status kv | grep "no server answers on node 3"' &&
		is OK rc 1 paxos.finalize 6 force && comes_true 10 lacks "no server answers" px 3 status kv
}

begin_redis "a third host that was not made a tie-breaker"
ok "status says why the group lacks the current rules" warns_of_missing_server

names_missing_gid() { options='' fresh_group && launch 1 && redis_logged 1 "set gid to"; }

names_missing_snapshots() {
	stop_cluster 3 && options="--gid $redis_users" fresh_group && serve 1 && counts 1 5 5 &&
		save_snapshot 1 && comes_true 10 eval 'px 2 status kv | grep "set gid-snapshots"'
}

begin_redis "a group that was not made for Redis"
ok "the server asks for gid" names_missing_gid
ok "status asks for gid-snapshots" names_missing_snapshots
begin_redis "cleanup"
