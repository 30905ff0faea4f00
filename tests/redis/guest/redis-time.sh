# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# With equal clocks, TTLs, expiry and TIME are right after restarts and rebuilds.  Two servers and a
# tie-breaker, in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

servers="1 2"

starts() { group_for_servers && serve_all && has_newest_rules && sleep 1; }

# Afterwards the token is 6 s old.
misses_token() {
	kill_server 2 && is OK rc 1 set token valid ex 16 && rc 1 pexpiretime token >/tmp/ends &&
		saved 1 && sleep 6 && serve 2 && comes_true 10 is valid rc 2 get token
}

left_ms() { echo $(($(</tmp/ends) - ${EPOCHREALTIME/./} / 1000)); }

reads_ttl() { # command...
	local most ttl
	most=$(left_ms) && ttl=$(rc 2 "$@") && echo "$ttl ms of $most" && [ "$ttl" -le "$most" ] &&
		[ "$ttl" -ge "$(left_ms)" ]
}

rebuild() { # node
	save_snapshot $((3 - $1)) && kill_server "$1" && rm -r "/tmp/redis$1" && serve "$1" &&
		comes_true 20 is valid rc "$1" get token
}

expires_on_time() {
	sleep $(($(left_ms) / 1000 - 1)) && is valid rc 1 get token && sleep 2.5 && is "" rc 1 get token
}

record_times() { # node pause
	rc "$1" -r 30 -i "$2" eval "local t = redis.call('time')
		return redis.call('rpush', 'times', t[1] .. string.format('%06d', t[2]))" 0
}

time_is_ordered() {
	lead 1 && netem 3 delay 10ms || return
	{ record_times 1 0.003 & record_times 1 0.007 & record_times 2 0.002; } | tail -n 1
	netem 3 off && is 90 rc 1 llen times && rc 1 lrange times 0 -1 | sort -c
}

begin_redis "times on two servers"
ok "they start" starts
ok "a token is set while one is stopped" misses_token
ok "that server reports its TTL" reads_ttl pttl token
ok "so do its scripts" reads_ttl eval "return redis.call('pttl', KEYS[1])" 1 token
ok "each server is rebuilt from the other" eval 'rebuild 1 && rebuild 2'
ok "the token expires on time" expires_on_time
ok "TIME does not run backwards" time_is_ordered
servers="1 2 3"
begin_redis "cleanup"
