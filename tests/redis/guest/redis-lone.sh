# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A server trusts its own clock only if it is lone.  Two servers and a tie-breaker; the guest needs
# /wrongclock.so.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

sets_token() { is OK rc 1 set token valid ex "$1" && save_snapshot 1; } # seconds

# The hosts share one monotonic clock, so the file that refers to it would reveal the downtime.
power_off() { # node
	kill_server "$1" && stop_node "$1" && rm -f "/tmp/redis$1/dump.rdb.clock" &&
		cat /proc/sys/kernel/random/uuid >"/tmp/boot-id$1"
}

boot_fast() { start_node 1 3 && serve 1 env LD_PRELOAD=/wrongclock.so WRONG_S=3600; }

token_survives() { sleep 5 && is valid rc 2 get token && comes_true 20 is valid rc 1 get token; }

fast_server_is_partitioned() {
	sets_token 600 && power_off 1 && cut_off 1 && boot_fast && sleep 5 && plug_in 1 && token_survives
}

fast_server_has_a_silent_peer() {
	power_off 1 && kill -STOP "$(pid_of 2)" && boot_fast && sleep 10 && kill -CONT "$(pid_of 2)" &&
		token_survives && kill_server 1 && serve 1 && token_survives
}

expires_token_after_reboot() {
	sets_token 4 && power_off 1 && "$@" && sleep 6 && start_node 1 3 && serve 1 &&
		is "" rc 1 get token && sleep 2
}

begin_redis "two servers and a tie-breaker"
servers="1 2"
ok "they start" eval 'group_for_servers && serve_all && has_newest_rules && sleep 1'
ok "a fast clock ends no key after a start in a partition" fast_server_is_partitioned
ok "nor while the other server runs without answering" fast_server_has_a_silent_peer
ok "a lone server returns no expired key after a reboot" expires_token_after_reboot kill_server 2
ok "nor one that it has set alone, with the other host off" expires_token_after_reboot stop_node 2

servers="1 2 3"
begin_redis "cleanup"
options=
