# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# ioredis, node-redis and redis-py, with their default settings, write through outages: directly
# to host 1, and through Sentinel.  library-files provides them.  Runs in virtual time.
#
# The programs in ../apps connect for each line of input, print "ready", write for that many
# seconds, and print "done".  Each write has its own key, which they print with its outcome.
. ./hosts.sh
. ./redis/redis-lib.sh

keep=
exec {notes}>&1

have_printed() { grep -qx "$1" /tmp/node.out && grep -qx "$1" /tmp/python.out; } # line
all_serve() { local i; for i in 1 2 3; do comes_true 30 is OK rc $i paxos.health || return; done; }
mute() { block "$1" "$2" && block "$2" "$1"; }
unmute() { unblock "$1" "$2" && unblock "$2" "$1"; }

# Host 1 leads and keeps its votes, so what it has proposed is chosen after the outage.
no_quorum() { mute 1 2 && mute 1 3 && mute 2 3 && sleep "$1" && unmute 1 2 && sleep 3 && unmute 1 3 && unmute 2 3; }
paused_disks() { dmsetup suspend --nolockfs disk{1,2,3} && sleep "$1" && dmsetup resume disk{1,2,3}; }
failover() { mute 1 2 && mute 1 3 && sleep "$1" && unmute 1 2 && unmute 1 3; }

# Prints how often each write took effect, before its line of output.
count_effects() {
	grep -h : /tmp/node.out /tmp/python.out >/tmp/outcomes
	# shellcheck disable=SC2046 # one word for each key
	rc 2 eval_ro "for i, key in ipairs(ARGV) do
		ARGV[i] = key:find('rpush') and redis.call('llen', key) or redis.call('get', key) or 0
	end return ARGV" 0 $(cut -d ' ' -f 1 /tmp/outcomes) | paste -d ' ' - /tmp/outcomes
}

judge() {
	awk '{
		split($2, name, ":")
		last[name[1] ":" name[2]] = $3
		if ($3 == "OK" ? $1 != 1 : /nothing was changed/ ? $1 != 0 : $1 > 1) wrong = wrong "\n" $0
		count[$3 == "OK" ? "succeeded" : /nothing was changed/ ? "refused" : $1 ? "late" : "lost"]++
	} END {
		for (writer in last)
			if (++writers && last[writer] != "OK") wrong = wrong "\n" writer " has not recovered"
		printf "# %d writes succeeded, %d were refused; of the unknown ones, %d took effect and %d did not\n",
			count["succeeded"], count["refused"], count["late"], count["lost"]
		if (wrong) print substr(wrong, 2) >"/dev/stderr"
		exit wrong != "" || writers != 18
	}' >&"$notes"
}

writes_once() { # fault seconds
	all_serve && lead 1 && is OK rc 1 flushall && : >/tmp/node.out && : >/tmp/python.out || return
	echo $(($2 + 10)) | tee /tmp/node.in >/tmp/python.in
	comes_true 120 have_printed ready && sleep 1 && "$@" && comes_true 120 have_printed "done" &&
		all_serve && sleep 2 && count_effects | judge
}

begin_redis "libraries with their default settings"
ok "three servers start" eval 'fresh_group && serve_all'
mkfifo /tmp/node.in /tmp/python.in
exec {node}<>/tmp/node.in {python}<>/tmp/python.in
NODE_PATH=/node_modules nsenter --net=/run/netns/n4 node --jitless --no-warnings /defaults.js \
	<&"$node" >>/tmp/node.out &
writers=($!)
PYTHONHOME=/python nsenter --net=/run/netns/n4 python3 -c 'import defaults; defaults.main()' \
	<&"$python" >>/tmp/python.out &
writers+=($!)
for fault in "no_quorum "{3,7,30} "paused_disks "{3,7} "failover 7"; do
	# shellcheck disable=SC2086 # two words
	ok "${fault/_/ } s: no write takes effect twice, and no refused one at all" writes_once $fault
done
kill "${writers[@]}"
begin_redis "cleanup"
options=
