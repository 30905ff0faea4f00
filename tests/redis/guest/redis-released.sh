# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# This Redis module together with the Redis and kernel modules of version 0.1.0, which the guest
# needs as /released/paxos.so and /released/paxos.ko.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

serve_released() { redis_module=/released/paxos.so serve "$1"; }

swaps_redis_module() {
	fresh_group && serve_released 1 && counts 1 20 20 && saved 1 && kill_server 1 &&
		cp /tmp/redis1/dump.rdb /tmp/backup && serve 1 && counts 1 5 25 && sleep 2 && saved 1 &&
		kill_server 1 && serve_released 1 && has_count 1 25
}

# The group is not finalized, so the file is not in portable form.
starts_from_cli_backup() {
	kill_server 1 && serve 1 && has_count 1 25 && rc 1 --rdb /tmp/cli-backup && kill_server 1 &&
		cp /tmp/cli-backup /tmp/redis1/dump.rdb && serve_released 1 && has_count 1 25
}

exchanges_snapshots() {
	px 2 trim kv 10 && serve 2 && has_count 2 25 && redis_logged 2 "by SYNC" &&
		kill_server 1 && px 3 trim kv 10 && serve_released 3 && has_count 3 25
}

refuses_released_backup() {
	kill_servers && stop_cluster 3 && fresh_group && rm -r /tmp/redis2 &&
		cp /tmp/backup /tmp/redis1/dump.rdb && launch 1 && rejects_backup 1 &&
		serve 2 && counts 2 30 30 && launch 1 && rejects_backup 1
}

warns_of_retain() {
	rmmod paxos && insmod /released/paxos.ko && fresh_group && serve 1 && counts 1 20 20 &&
		redis_logged 1 "retain can discard acknowledged writes"
}

# The server catches up in between, so that retain passes only the snapshot.
saves_when_overtaken() {
	values 1 1500 && has_count 1 20 && values 1 700 &&
		comes_true 30 test -e /tmp/redis1/dump.rdb && sleep 7 && kill_server 1 &&
		serve 1 && has_count 1 20
}

fetches_without_channels() {
	serve 2 && has_count 2 20 && redis_logged 2 "by SYNC" && kill_server 2
}

swaps_kernel_module() { # module count claimed
	stop_cluster 3 && rmmod paxos && insmod "$1" && start_cluster 3 && has_count 1 "$2" &&
		counts 1 1 $(($2 + 1)) && is "$3" about 1 claimed
}

begin_redis "both Redis modules on a new group"
ok "each module opens the other's snapshot" swaps_redis_module
ok "version 0.1.0 starts from the output of redis-cli --rdb" starts_from_cli_backup
ok "each module fetches a snapshot from the other" exchanges_snapshots
ok "a backup by version 0.1.0 is refused on a new log" refuses_released_backup

begin_redis "the kernel module of version 0.1.0"
options="$options --retain 1000"
ok "the server runs without a claim and warns about retain" warns_of_retain
ok "it saves when retain has passed its snapshot" saves_when_overtaken
ok "a second server fetches a snapshot with SYNC" fetches_without_channels
ok "it claims the log after an upgrade" swaps_kernel_module /paxos.ko 20 1
ok "it keeps serving after a rollback" swaps_kernel_module /released/paxos.ko 21 0
ok "and after a second upgrade" swaps_kernel_module /paxos.ko 22 1

begin_redis "cleanup"
options=
