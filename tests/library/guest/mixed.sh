# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Verified starts in a group with libpaxos of a release and of this version.  A digest takes 6 s.
. /library/servers.sh

export VERIFY_S=6
old='kv-released' new='kv-stored'

digests() { grep -c '^digest' "$(output "$1")"; } # host
is_ready() { [[ $(ask "$1" INFO) = *ready=1* ]]; } # host

restart() { # host program
	kill_server "$1" 2>/dev/null
	server=$2 launch "$1"
}

verified_start() { # host program witness
	local before
	before=$(digests "$3")
	restart "$1" "$2" && { soon is_ready "$1" || soon is_ready "$1"; } &&
		[ "$(digests "$3")" -gt "$before" ]
}

bootstrap() {
	new_group 3 && server=$old serve 1 2 3 && fill 1 2 && same_state 1 2 3 && ask 1 SAVE
}

old_host_restarts() { sleep 30 && verified_start 3 $old 1; }

old_host_loops() {
	local before round
	before=$(digests 1)
	for ((round = 0; round < 12; round++)); do
		restart 3 $old && sleep 5 || return
	done
	note "$(($(digests 1) - before)) digests for 12 starts"
	[ "$(digests 1)" -le $((before + 2)) ]
}

damaged_old_host_stops() {
	EXISTING='SET stray 1' restart 3 $old &&
		{ soon is_gone "$(pid_of 3)" || soon is_gone "$(pid_of 3)"; } &&
		grep 'the storage differs' "$(output 3)"
}

# Host 3 has to forget that it was refused above.  Host 2 has no snapshot to undo its damage.
lone_old_host_judges() {
	VERIFY_S=0
	kill_server 1 && kill_server 2 && rm "$(directory 3)/comparison" &&
		restart 3 $old && soon is_ready 3 &&
		EXISTING='SET stray 1' DOUBT=1 restart 2 $new && soon is_gone "$(pid_of 2)" &&
		grep 'the storage differs' "$(output 2)" && DOUBT=1 restart 1 $new && soon is_ready 1 &&
		sleep 15 && same_state 1 3
}

begin_group "mixed versions"
check "three hosts of the release serve" bootstrap
check "an upgraded host opens its directory, and old hosts verify it" verified_start 1 $new 2
check "a second host is upgraded" verified_start 2 $new 1
check "upgraded hosts verify an old one" old_host_restarts
check "they limit the digests for an old host in a restart loop" old_host_loops
check "a damaged old host that starts while they rest is refused" damaged_old_host_stops
check "an upgraded host waits for its verification" verified_start 2 $new 1
check "the upgraded hosts have the same state" same_state 1 2
check "a lone old host refuses or confirms a storage in doubt, and keeps serving" lone_old_host_judges
