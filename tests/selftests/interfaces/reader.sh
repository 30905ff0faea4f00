# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl learn through outages of its node, and its options --local, --sync, --tail and --log.
# The reader is on node 2.  Run it in virtual time.

. ./hosts.sh

new_log() { anew 3 && px 1 -t 30 leader transfer kv 1; }

follow_on_2() { # options...
	# Not by px(), whose process would be a shell's.
	nsenter --net=/run/netns/n2 paxosctl learn kv --follow --raw "$@" >/tmp/values 2>/tmp/errors &
	echo $! >/tmp/reader
	sleep 1
}

end_follower() { kill "$(</tmp/reader)"; }

warnings_are() { cat /tmp/errors && is "$1" awk 'END { print NR }' /tmp/errors; } # count

# The follower is notified: polling would find some of these values too late.
follows_promptly() {
	local i
	is_well 2 && px 2 -t 30 propose kv back && sleep 2 || return
	for i in 1 2 3 4; do
		px 2 propose kv "prompt $i" && sleep 0.2 && is "prompt $i" tail -n 1 /tmp/values ||
			return
	done
}

printed_the_log() { px 2 learn kv --local --raw | cmp - /tmp/values; }

ignores_an_election() {
	cut_off 1 && sleep 10 && plug_in 1 && follows_promptly && warnings_are 0
}

ignores_a_quick_restart() { stop_node 2 && start_node 2 3 && follows_promptly && warnings_are 0; }

waits_for_its_node() {
	stop_node 2 && px 3 -t 30 propose kv missed && sleep 15 && start_node 2 3 &&
		follows_promptly && warnings_are 1 && grep "not running here" /tmp/errors
}

survives_a_reload() {
	stop_cluster 3 && comes_true 5 rmmod paxos && sleep 5 && insmod /paxos.ko &&
		start_cluster 3 && follows_promptly && warnings_are 2
}

# A follower and --local warn.  A plain reader prints the same log, and fails within a second.
both_warn() { # warnings-so-far text
	sleep 15 && warnings_are "$1" && tail -n 1 /tmp/errors | grep "$2" &&
		refuses 0 "may have stopped learning" px 2 learn kv --local && printed_the_log &&
		fails_within 1 "$2"
}

fails_within() { # seconds text
	local status=0
	at 2 timeout "$1" paxosctl learn kv --raw >/tmp/stale 2>/tmp/doubt || status=$?
	cat /tmp/doubt
	((status == 4)) && grep -q "may lack acknowledged values: .*$2" /tmp/doubt && cmp /tmp/{stale,values}
}

# The node takes an election timeout to notice.
fails_in_a_new_partition() { sleep 1 && cut_off 2 && fails_within 2 quorum; }

sees_what_it_missed() {
	px 1 wait kv ready && stop_node 2 && px 1 -t 30 propose kv missed && start_node 2 3 &&
		is missed px 2 learn kv --tail 1 --raw
}

reads_a_full_journal() { # mode
	options="--mode $1" anew 3 --size 16M && ! long_lines 1000 | px 1 -b propose kv --lines >/tmp/slots &&
		is "$(tail -n 1 /tmp/slots)" eval 'px 2 learn kv --tail 1 | cut -d " " -f 1'
}

sync_needs_a_quorum() {
	local status=0
	px 2 -t 2 learn kv --sync >/tmp/synced || status=$?
	((status == 3 || status == 4)) && [ ! -s /tmp/synced ]
}

# Node 2 hears of each value late.
sees_the_last_write() { # options...
	local i status=0
	px 1 -t 30 leader transfer kv 1 && tc qdisc add dev v2 root netem delay 200ms || return
	for i in 1 2 3; do
		px 1 propose kv "latest $i" && is "latest $i" px 2 learn kv "$@" --tail 1 --raw ||
			status=1
	done
	tc qdisc del dev v2 root && return $status
}

fail_disk() { flakey 2 | remap 2 && px 1 -t 30 propose kv unwritten; }
repair_disk() { stop_node 2 && heal 2 && start_node 2 3; }

# The membership change has put 256 no-ops at the end of the log.
tail_counts_values() {
	px 1 learn kv --raw | tail -n 3 >/tmp/last && px 1 learn kv --tail 3 --raw | cmp - /tmp/last
}

null_separates() {
	px 1 propose kv $'two\nlines' && px 1 propose kv end &&
		px 1 learn kv --tail 2 -z | cmp - <(printf 'two\nlines\0end\0')
}

tail_0_prints_new_values() {
	px 2 propose kv old && follow_on_2 --tail 0 && px 2 propose kv new && sleep 1 &&
		end_follower && is new cat /tmp/values
}

timeout_limits_an_outage() {
	(sleep 3 && stop_node 2) &
	refuses 5 "no group kv" px 2 -t 2 learn kv --follow && wait
}

save_log_id() {
	json_value log_id "$(px 1 -j learn kv --tail 1)" >/tmp/log_id &&
		is "$(</tmp/log_id)" field 1 log_id && px 3 learn kv --log "$(</tmp/log_id)"
}

# The cluster UUID stays the same, as it does with a configuration file.
refuses_a_new_log() {
	local cluster i
	cluster=$(field 1 cluster) && start_node 2 3 && is_well 2 && follow_on_2 && stop_cluster 3 ||
		return
	for i in 1 2 3; do
		paxosctl format "$(disk_of $i)" --cluster "$cluster" --node $i --voters 1,2,3 --force ||
			return
	done
	start_node 2 3 &&
		refuses 4 "does not know its log id" px 2 -t 1 learn kv --log "$(</tmp/log_id)" &&
		start_node 1 3 && start_node 3 3 && is_well 2 && px 2 -t 30 propose kv foreign &&
		refuses 5 "has log" px 2 learn kv --from 100 --log "$(</tmp/log_id)" &&
		comes_true 5 grep "different log" /tmp/errors && lacks foreign cat /tmp/values
}

begin "a reader's node stops learning"
ok "three nodes and a follower" eval 'new_log && follow_on_2'
ok "an election causes no warning" ignores_an_election
ok "nor does a quick restart" ignores_a_quick_restart
ok "the follower waits for a stopped node, and warns once" waits_for_its_node
ok "it continues after a reload of the module" survives_a_reload
ok "learn fails as soon as its node notices a partition" fails_in_a_new_partition
ok "readers report the partition" both_warn 3 quorum
ok "--sync prints nothing there, and fails" sync_needs_a_quorum
ok "the follower continues after the partition" eval 'plug_in 2 && follows_promptly'
ok "learn waits for a value that was just acknowledged" sees_the_last_write
ok "so does --sync" sees_the_last_write --sync
ok "readers report a failed disk" eval 'fail_disk && both_warn 4 suspended'
ok "the follower continues after the repair" eval 'repair_disk && follows_promptly'
ok "readers report their node's removal" eval 'px 1 member remove kv 2 && both_warn 5 removed'
ok "the follower was still waiting" end_follower
ok "--tail counts values, not no-ops" tail_counts_values
ok "-z ends each value with NUL" null_separates

begin "a reader's position"
ok "three nodes" new_log
ok "--tail 0 prints only new values" tail_0_prints_new_values
ok "a node that has just started reads what it missed" sees_what_it_missed
ok "a position beyond the end is an error" refuses 5 "not a position" px 2 learn kv --from 1000
ok "-t limits a follower's wait for a stopped node" timeout_limits_an_outage
ok "entries have the log id that --log accepts" save_log_id
ok "a follower and --log refuse a new log" refuses_a_new_log

begin "a full journal"
ok "it is readable" reads_a_full_journal multi
begin "a full journal in mode basic"
ok "it is readable too" reads_a_full_journal basic
ok "the nodes stop" stop_cluster 3
