# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The key-value example in a group that paxosctl create and join set up.
. /library/servers.sh
. ./enroll-lib.sh

kind=(--for libpaxos --gid "$users")

two_servers() {
	new_group "${kind[@]}" --tie-breaker 10.1.0.3 && serve 1 2 && is OK ask 1 SET precious 42 &&
		soon is 42 ask 2 GET precious && save_and_trim 1 2 && trim 3 2 &&
		is null field 3 gid
}

# The new host needs a snapshot, which only its program can fetch.
server_is_replaced() {
	kill_server 2 && stop_node 2 && rebuild 4 &&
		refuses 3 "this host is a learner" join 4 10.1.0.3 "${kind[@]}" --replace 2 -t 5 &&
		launch 4 && join 4 && is 42 ask 4 GET precious &&
		is 1 restores 4 && is "1 3 4" voter_ids 1
}

server_is_rebuilt() {
	local joining
	kill_server 4 && rebuild 4 && rm -r "$(directory 4)" || return
	join 4 10.1.0.3 & joining=$!
	comes_true 20 px 4 -j status kv && launch 4 && wait $joining && is 42 ask 4 GET precious &&
		is OK ask 4 SET more 43
}

tie_breaker_is_rebuilt() {
	save_and_trim 1 4 && rebuild 3 && create 3 "${kind[@]}" --tie-breaker 10.1.0.3 &&
		settled 3 1 3 4
}

tie_breaker_lacks_the_state() {
	kill_server 1 && kill_server 4 && stop_node 1 && stop_node 4 &&
		refuses 0 "copy the newest one" on 3 recover "$(conf 3)" --force &&
		refuses 3 "has not been started here" px 3 -t 3 wait kv restored
}

begin_group "create and join"
check "two servers and a tie-breaker are created" two_servers
check "a new server gets the state before it replaces the old one" server_is_replaced
check "a wiped server returns without options" server_is_rebuilt
check "the tie-breaker is rebuilt after a trim" tie_breaker_is_rebuilt
check "a recovered tie-breaker is not restored without the program" tie_breaker_lacks_the_state
