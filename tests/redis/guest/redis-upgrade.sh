# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# An upgrade from the previous release's Redis module, which the guest needs as /released/paxos.so.
# Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

rules=5

# The data depends on what each host says about TTLs and TIME.
writes_by_rules() { # version
	local i
	for i in 1 2 3; do
		comes_true 20 is "$1" about $i rules_version && comes_true 20 is 1 rc $i get lease &&
			rc $i expire lease 598 gt && rc $i eval "return redis.call('rpush', 'times',
			redis.call('pttl', KEYS[1]), redis.call('pexpiretime', KEYS[1]),
			unpack(redis.call('time')))" 1 lease | grep -x '[0-9]*' || return
	done
	same_data && is 0 about 1 divergences
}

# Host 1 applies the TTL late, so its operations carry a countdown that differs from the clock.
starts_released() {
	local redis_module=/released/paxos.so
	fresh_group && serve_all && comes_true 20 is "$rules" about 2 rules_version && kill_server 1 &&
		is OK rc 2 set lease 1 ex 600 && sleep 5 && serve 1 && writes_by_rules "$rules"
}

upgrades() { kill_server "$1" && serve "$1" && writes_by_rules "$rules"; } # node

begin_redis "an upgrade"
ok "three old servers agree" starts_released
ok "a new one replays their log" eval 'upgrades 3 && redis_logged 3 "from slot 1" && ! fetched_by_channel 3'
ok "the others open their old snapshots" eval 'saved 1 && upgrades 1 && saved 2 && upgrades 2'
ok "the group is finalized" eval 'comes_true 10 is OK rc 1 paxos.finalize && writes_by_rules 6'
begin_redis "cleanup"
