# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The leader's host is partitioned: its Redis clients are sent away within three election timeouts,
# or when their write has timed out.  The election disturbs no client of the other hosts.  Runs in
# virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

limit_ms=3000
write_limit_ms=6000

now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }

offers_itself() { is OK rc "$1" paxos.health && is $'127.0.0.1\n6379' rc "$1" sentinel get-master-addr-by-name kv; }

# Each client records the time at which it ends.
client() { # node name command...
	{ at "$1" "${@:3}" >"/tmp/$2$1" 2>&1; now_ms >"/tmp/$2$1.ended"; } >/dev/null 2>&1 &
}

has_listeners() { # node, subscribers on all hosts
	is 1 about "$1" waiting && is $'channel\n'"$2" rc "$1" pubsub numsub channel
}

listens() {
	local i
	for i in 1 2 3; do
		comes_true 20 offers_itself $i || return
		client $i subscriber redis-cli subscribe channel
		client $i blocked redis-cli -p 6380 blpop list 0
		comes_true 20 has_listeners $i $i || return
	done
}

in_time() { # what, time
	echo "$1 after $(($2 - cut_ms)) ms" | tee -a /tmp/figures
	[ $(($2 - cut_ms)) -le $limit_ms ]
}

has_ended() { # name
	comes_true 20 test -s "/tmp/$1$victim.ended" &&
		in_time "the $1 client ends with '$(tail -n 1 "/tmp/$1$victim")'" "$(<"/tmp/$1$victim.ended")"
}

sends_clients_away() {
	cut_off "$victim"
	cut_ms=$(now_ms)
	client "$victim" writing redis-cli set lost 1
	client "$victim" reading redis-cli get a
	client "$victim" pipelining bash -c 'exec 3<>/dev/tcp/127.0.0.1/6379
		echo set lost 1 >&3; sleep 0.1; echo set lost 2 >&3; cat <&3'
	is OK rc "$other" set a 1 && in_time "another host commits a write" "$(now_ms)" &&
		has_ended subscriber && has_ended blocked && has_ended reading &&
		limit_ms=$write_limit_ms has_ended writing && limit_ms=$write_limit_ms has_ended pipelining
}

is_not_offered() {
	rc "$victim" paxos.health | grep '^MASTERDOWN paxos: no quorum' &&
		rc "$victim" ping | grep ^MASTERDOWN && rc "$victim" sentinel masters | grep s_down
}

keeps_the_others() {
	local i
	for i in 1 2 3; do
		[ $i = "$victim" ] || { has_listeners $i 2 && offers_itself $i; } || return
	done
}

returns() {
	plug_in "$victim" && comes_true 20 offers_itself "$victim" && is 1 rc "$victim" get a && return
	redis_log "$victim"
	return 1
}

begin_redis "a partition"
ok "three servers start" eval 'fresh_group && serve_all'
ok "each offers itself, and has a subscriber and a blocked client" listens
victim=$(leader 1)
other=$((victim % 3 + 1))
ok "the clients of the partitioned leader are sent away in time" sends_clients_away
sed 's/^/# /' /tmp/figures
ok "it fails the health check, and is not offered" is_not_offered
ok "the election has disconnected no other client" keeps_the_others
ok "it is offered again after the partition" returns

begin_redis "cleanup"
options=
