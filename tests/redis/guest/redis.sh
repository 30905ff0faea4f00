# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Redis on the log: three servers, each on a node of its own, are one.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

# The example that the texts on Paxos end with.
puts_and_gets() {
	is OK rc 1 set a 1 && is OK rc 2 set b 1 && is 1 rc 3 get a && is 1 rc 3 get b && same_data
}

goes_on_from_snapshot() {
	saved 1 && is OK rc 2 set c 1 && kill_server 1 && serve 1 || return
	grep 'resuming from slot' /tmp/redis1/log | tail -n 1
	is 1 rc 1 get c && is 1 rc 1 get a && same_data
}

lost_disk() {
	saved 1 && saved 2 && is OK rc 1 set since 2 && kill_server 2 && rm -r /tmp/redis2 && serve 2 &&
		comes_true 60 says 2 rc 2 get since &&
		fetched_by_channel 2 && same_data
}

# What it lacks the others trimmed meanwhile.
away_too_long() {
	local status=0
	cut_off 3
	# More slots than the others have in memory for a host that comes back at once; what is no
	# command is left out.
	lines_of nothing 3000 | px 1 -t 60 propose kv --lines >/dev/null &&
		is OK rc 1 set since 3 && saved 1 && saved 2 || status=$?
	plug_in 3
	[ $status = 0 ] && comes_true 60 says 3 rc 3 get since &&
		fetched_by_channel 3 && is_well 3 && same_data
}

# Redis has FLUSHALL save at once, if it has points to save at: in the middle of a slot.
flushes_within_a_slot() {
	is OK rc 1 config set save "900 1" &&
		is OK rc 1 eval "redis.call('flushall') return redis.call('set', 'behind', 1)" 0 &&
		is $'save\n900 1' rc 1 config get save && kill_server 1 && serve 1 &&
		is 1 rc 1 get behind && same_data
}

# The examples of the manual, as it has them: those that begin with this text.
example() { sed -n "/^$1/,/^\.Ed/p" /paxos-redis.7 | sed '$d'; }

# shellcheck disable=SC2154,SC2317 # the example sets $token, and calls redis-cli
locks() {
	local first
	redis-cli() { rc 1 "$@"; }
	eval "$(example 'token=')" && first=$token && [ "$first" -gt 0 ] || return
	eval "$(example 'token=')" && is "" echo "$token" || return
	token=$first
	is 1 eval "$(example 'redis-cli eval')" && is "" rc 2 get name || return
	eval "$(example 'token=')" && [ "$token" -gt "$first" ]
}

# A host that is cut off has an error for its clients, and no old data.
cut_off_reads() {
	is OK rc 3 set old 1 && is 1 rc 2 get old || return
	cut_off 2
	is OK rc 3 set old 2 || return
	# The first read may be disconnected instead, when the host finds that it is down.
	{ rc 2 get old; rc 2 get old; } >/tmp/cut 2>&1
	cat /tmp/cut
	plug_in 2
	grep -q '^TRYAGAIN' /tmp/cut && ! grep -qx 1 /tmp/cut && comes_true 60 says 2 rc 2 get old
}

# The no-ops of a membership change precede the only value.
raw_log_is_refused() {
	fresh_group && px 1 member remove kv 3 --force && px 1 propose kv blue --after 0 && launch 2 &&
		redis_logged 2 "its log has other values" && comes_true 10 is_gone "$(pid_of 2)" &&
		lacks redis px 2 claim list kv && comes_true 10 px 2 status kv --check &&
		is blue px 2 learn kv --raw
}

takes_over_on_request() { px 1 claim set kv redis 0 && serve 2 && is OK rc 2 set a 1; }

begin_redis "a mistyped name"
ok "a server refuses a raw log with one value" raw_log_is_refused
ok "it accepts that log once a host has the claim" takes_over_on_request

begin_redis "three servers"
ok "start the nodes" fresh_group
ok "three servers start, without rights of their own" serve_all
ok "Put(a,1) on host 1, Put(b,1) on host 2: Get(a) on host 3 answers 1" puts_and_gets
ok "a snapshot, a trim: a server that died goes on from there" goes_on_from_snapshot
ok "a host that has lost its data comes back by a peer's snapshot" lost_disk
ok "a host that is cut off does not answer with old data" cut_off_reads
ok "a host that was away for too long comes back by a peer's snapshot, too" away_too_long
ok "a shell takes a lock, and gives it back, as the manual has it" locks
ok "what comes behind a FLUSHALL in its slot outlives the server" flushes_within_a_slot

begin_redis "cleanup"
options=
