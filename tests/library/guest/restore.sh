# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Going back to before a mistaken write, on the same hosts.
. /library/servers.sh
. ./enroll-lib.sh

kind=(--for libpaxos --gid "$users" --tie-breaker 10.1.0.3)

finds_the_slot() {
	local since
	new_group "${kind[@]}" && serve 1 2 && is OK ask 1 SET a good && sleep 2 &&
		since=$(date '+%Y-%m-%d %H:%M:%S') && is OK ask 1 SET a bad &&
		is OK ask 1 SET long "$(printf %040000d 0)" && is OK ask 1 SAVE &&
		px 1 learn kv --since "$since" --count 1 | tee -a /tmp/notes >/tmp/found &&
		grep '^[0-9]*  [-0-9]* [0-9:]* +0000  node 1  SET a bad' /tmp/found &&
		px 1 learn kv --since "$since +0000" --count 1 | cmp - /tmp/found &&
		px 1 learn kv --decode | grep -c '(part 1 of 2) SET long 0' &&
		px 1 learn kv --decode -j | grep -F '"values":[{"value":"SET a good\r\n"}]'
}

# The marker of a start: kind 1, origin 0, number 10,001, clock -1,000,000, no values, index 1.
propose_start() {
	printf 'PXL1\1\0\0\0\0\0\0\0\0\0\0\0\x11\x27\0\0\0\0\0\0' >/tmp/marker
	printf '\xc0\xbd\xf0\xff\xff\xff\xff\xff\0\0\0\0\1\0\0\0' >>/tmp/marker
	px 1 propose kv --file /tmp/marker
}

ignores_the_snapshot() {
	local slot
	read -r slot _ </tmp/found && mkdir -p /tmp/empty &&
		refuses 0 "into a new group" \
			px 1 backup kv "$(directory 1)" /tmp/good.backup --through $((slot - 1)) &&
		px 3 backup kv /tmp/empty /tmp/same.backup --through $((slot - 1)) &&
		cmp /tmp/good.backup /tmp/same.backup && chmod 644 /tmp/good.backup &&
		save_and_trim 1 2 && propose_start && is OK ask 1 SET b 1 &&
		px 1 learn kv --decode | grep '^[0-9]*  -  node 1  (no values)' &&
		refuses 0 "are trimmed" px 1 learn kv --since 2001-01-01 &&
		refuses 2 "earlier backup" px 1 backup kv "$(directory 1)" /tmp/none --through "$slot"
}

replaces_the_group() {
	local i
	refuses 2 "stop it first" on 1 retire "$(conf 1)" --force && kill_server 1 &&
		kill_server 2 || return
	for i in 1 2 3; do on $i retire "$(conf $i)" --force || return; done
	for i in 1 2; do mv "$(directory $i)"{,.old} || return; done
	create 1 "${kind[@]}" || return
	for i in 2 3; do cp -p "$(key_of 1)" "$(key_of $i)" && create $i "${kind[@]}" || return; done
	launch 1 -i /tmp/good.backup && serving 1 && serve 2 && is good ask 2 GET a
}

begin_group "a mistaken write"
check "learn finds its slot by the time" finds_the_slot
check "a later snapshot is ignored while the node has the whole log" ignores_the_snapshot
check "create --force says that the old log continues" \
	refuses 0 "keeps its log" create 1 "${kind[@]}" --force
check "a new group on the same hosts lacks the mistake" replaces_the_group
