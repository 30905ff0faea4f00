# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Changes and stops that pass their checks keep the quorum, the node and every acknowledged value.
. ./hosts.sh
modprobe loop

three() { # [a sed script for each host's file, in which @ is the host's number]
	local i script=${1-}
	for i in 1 2 3; do
		write_conf $i 1 2 3 && sed -i "${script//@/$i}" "$(conf $i)" &&
			px $i init "$(conf $i)" --size 16M --force || return
	done
	px 1 wait kv ready && lead 1 && values 1 5 && comes_true 5 px 1 status kv --check --strict
}

keeps_node_2() { refuses 2 'no working majority' px 1 member remove kv 2 && values 1 1; }
after_a_stop() { three && stop_node 3 && keeps_node_2; }

after_a_cut() {
	px 3 up "$(conf 3)" && px 1 wait kv safe-to-stop && block 2 3 &&
		refuses 3 'not safe to stop' px 1 -t 4 wait kv safe-to-stop && unblock 2 3
}

after_a_crash() {
	px 1 wait kv safe-to-stop && ip link set v3 down && keeps_node_2 &&
		px 1 member remove kv 3 && values 1 1
}

begin "membership changes"
ok "a voter that has just stopped does not count" after_a_stop
ok "neither do two whose link has just failed" after_a_cut
ok "nor one that has just failed, which can be removed" after_a_crash

# would_not_return TEXT COMMAND...: both checks report what COMMAND does to the files of host 1.
would_not_return() {
	cp -p /tmp/host1/kv.{conf,key} /tmp && "${@:2}" &&
		refuses 4 "$1" px 1 status kv --check --strict &&
		refuses 4 "$1" px 1 wait kv safe-to-stop && px 1 status kv --check &&
		px 1 wait kv safe-to-stop --force && cp -p /tmp/kv.{conf,key} /tmp/host1
}

on_files() {
	cp -p "$key_file" /tmp/host1/kv.key &&
		three 's,^device.*,device = /tmp/host@/kv.img,; s,^key_file.*,key_file = /tmp/host1/kv.key,'
}

new_key() { paxosctl genkey >/tmp/host1/kv.key; }

a_copy_takes_the_name() {
	mv /tmp/host1/kv.{img,old} && would_not_return 'no longer has that name' cp /tmp/host1/kv.{old,img} &&
		refuses 4 device px 1 config diff "$(conf 1)" && mv /tmp/host1/kv.{old,img}
}

a_harmless_edit() {
	sed -i '/^device/a heartbeat = 50' "$(conf 1)" && px 1 status kv --check --strict &&
		px 1 wait kv safe-to-stop
}

overwrite() { dd if="$1" of=/tmp/host3/kv.img bs=8k count=1 conv=notrunc; } # source

overwritten_journals() {
	local source
	cp /tmp/host3/kv.img /tmp/older && stop_node 3 && px 3 up "$(conf 3)" && sleep 2 &&
		px 3 wait kv safe-to-stop && cp /tmp/host3/kv.img /tmp/current || return
	for source in /dev/zero /tmp/older /tmp/host2/kv.img; do
		overwrite $source && refuses 4 overwritten px 3 wait kv safe-to-stop || return
	done
	overwrite /tmp/current && rm /tmp/{older,current} && px 3 wait kv safe-to-stop
}

truncated_journals() {
	: >/tmp/host2/kv.img && : >/tmp/host3/kv.img && ! px 1 -t 2 propose kv lost &&
		is disk-failed field 3 reason_code
}

deleted_journals() {
	local i
	px 1 propose kv precious && rm /tmp/host[123]/kv.img && ! px 1 -t 2 propose kv lost || return
	for i in 1 2 3; do
		comes_true 2 is journal-deleted field $i reason_code &&
			refuses 4 deleted px $i wait kv safe-to-stop || return
	done
}

the_advice_restores_them() {
	local i
	for i in 1 2 3; do
		px $i status kv | grep -o '(umask.*)' | bash && stop_node $i && px $i up "$(conf $i)" || return
	done
	px 1 barrier kv && px 1 learn kv --raw | grep precious
}

# The guest has no name server.
name_server_is_down() {
	local status=0
	echo 'hosts: dns' >/etc/nsswitch.conf
	sed -i.saved 's/10.1.0.\([23]\):/host\1.invalid:/' "$(conf 1)"
	px 1 status kv --check --strict && px 1 wait kv safe-to-stop || status=1
	echo 'hosts: files' >/etc/nsswitch.conf
	mv "$(conf 1).saved" "$(conf 1)"
	return $status
}

echo 'hosts: files' >/etc/nsswitch.conf
begin "a node's files"
ok "three nodes run on files" on_files
ok "an overwritten key is noticed before a stop" would_not_return 'key: configured' new_key
ok "so is a missing key" would_not_return kv.key rm /tmp/host1/kv.key
ok "so is an invalid file" would_not_return 'kv.conf:' sed -i '/^device/p' "$(conf 1)"
ok "so is a missing file" would_not_return kv.conf rm "$(conf 1)"
ok "so is another host's address" would_not_return 'not an address of this host' \
	sed -i 's/10.1.0.1:/10.1.0.9:/' "$(conf 1)"
ok "so are wrong addresses of the peers" would_not_return 'lose its link to node 2' \
	sed -i 's/10.1.0.\([23]\):/10.9.0.\1:/' "$(conf 1)"
ok "so are names of peers that no longer resolve" would_not_return 'lose its link to node 2' \
	sed -i 's/10.1.0.\([23]\):/renamed\1.invalid:/' "$(conf 1)"
ok "so is one wrong address" would_not_return 'lose its link to node 3' \
	sed -i 's/10.1.0.3:/10.9.0.3:/' "$(conf 1)"
ok "but a name server that is down does not prevent a stop" name_server_is_down
ok "missing peers are noticed too" would_not_return 'lose its link to node 2' \
	sed -i '/peer [23]/,+1d' "$(conf 1)"
ok "so is an overwritten journal" overwritten_journals
ok "so is a copy in the place of the journal" a_copy_takes_the_name
ok "a setting that only needs a restart is no obstacle" a_harmless_edit
ok "nodes acknowledge nothing into deleted journals" deleted_journals
ok "the printed command restores those journals" the_advice_restores_them
ok "nodes acknowledge nothing into truncated journals" truncated_journals

a_fixed_leader() {
	three $'/^device/a retain = 10\n/^.peer [23]/a leader = never' && values 1 1100 && sleep 2 &&
		(($(field 2 first) > 1 && $(field 3 first) > 1)) && px 3 status kv --check --strict
}

begin "one possible leader"
ok "the other nodes of a raw log trim, and report no single copy" a_fixed_leader

printf '%032000d\n' {1..16} >/tmp/large

# Server 1 writes and saves 0.6 MiB at a time.  The tie-breaker has about 9 MiB for values.
write_and_save() { # rounds
	local round slot
	for ((round = 0; round < $1; round++)); do
		px 1 -t 5 propose kv --lines </tmp/large >/dev/null &&
			slot=$(chosen 1) && px 1 claim set kv libpaxos "$slot" --force >/dev/null &&
			px 1 trim kv "$slot" >/dev/null && sleep 0.2 || return
	done
}

without_server_2() { # [setting]
	rm -f /tmp/host?/kv.img
	three "s,^device.*,device = /tmp/host@/kv.img\\n${1-},; /^.peer 3/a leader = never" &&
		px 1 claim set kv libpaxos 0 --force && px 2 claim set kv libpaxos 0 --force &&
		sleep 2 && chosen 2 >/tmp/copied && stop_node 2
}

keeps_the_copy() {
	without_server_2 'single-copy = allow' && write_and_save 11 && is 1 field 3 first && is null field 3 single_copy
}

gives_up_a_little() {
	write_and_save 6 && is ok field 3 room && (($(field 3 first) < $(chosen 3) / 2)) &&
		refuses 4 "only one host has slots $(($(</tmp/copied) + 1)) to $(($(field 3 first) - 1))" \
			px 3 status kv --check --strict &&
		px 3 stats kv --prometheus | grep "^paxos_single_copy_slots.* $(($(field 3 first) - 1 - $(</tmp/copied)))$"
}

remembers_that() {
	stop_node 3 && px 3 up "$(conf 3)" && is_well 3 &&
		refuses 0 "only one host has slots $(($(</tmp/copied) + 1)) " px 3 status kv
}

# Until its restart, node 1 could serve the trimmed slots from memory.
until_the_server_is_back() {
	stop_node 1 && px 1 up "$(conf 1)" && px 1 wait kv ready || return
	px 2 up "$(conf 2)" && is_state 2 snapshot-needed 'snapshot needed' &&
		refuses 0 'only one host' px 3 status kv &&
		px 2 snapshot-installed kv "$(chosen 1)" --force && comes_true 10 is null field 3 single_copy
}

begin "a tie-breaker with single-copy = allow"
ok "it keeps what an absent server lacks beyond three quarters of its space" keeps_the_copy
ok "it then trims little, refuses nothing, and names the slots" gives_up_a_little
ok "it names them after a restart too" remembers_that
ok "the report ends when the server has caught up" until_the_server_is_back

warns_early() {
	without_server_2 && write_and_save 2 && is null field 3 reason_code && write_and_save 3 &&
		refuses 4 'filling up' px 3 status kv --check && px 3 wait kv ready &&
		refuses 0 'commits stop when it is full: bring back' px 3 status kv && write_and_save 4 &&
		refuses 0 'the journal of node 3 keeps' px 1 status kv
}

refuses_values() {
	! write_and_save 20 && is 1 field 3 first && is journal-second-copy field 3 reason_code &&
		lacks 'paxosctl trim' px 3 status kv && refuses 2 'too few servers' px 3 trim kv 20
}

loses_nothing() {
	local slot
	slot=$(chosen 1) && stop_node 1 && px 2 up "$(conf 2)" && px 2 -t 20 wait kv chosen "$slot"
}

a_reload_allows_it() {
	without_server_2 && refuses_values && sed -i '/^device/a single-copy = allow' "$(conf 3)" &&
		px 3 up --reload "$(conf 3)" && comes_true 5 values 1 1
}

a_reload_restores_the_default() {
	sed -i /single-copy/d "$(conf 3)" && is false field 3 keep_copy &&
		px 3 up --reload "$(conf 3)" && is true field 3 keep_copy
}

# Both other nodes are then tie-breakers, and fill up together.
a_sole_server() {
	without_server_2 && px 2 up "$(conf 2)" && px 2 wait kv ready && px 2 claim del kv libpaxos --force &&
		refuses_values && refuses 0 'run the application on another host' px 2 status kv &&
		px 2 claim set kv libpaxos "$(chosen 2)" --force && comes_true 10 values 1 1
}

begin "a tie-breaker's copy"
ok "both hosts warn long before commits stop" warns_early
ok "the tie-breaker then refuses values" refuses_values
ok "the server's health check names it" refuses 4 'for new values: node 3 keeps' px 1 status kv --check
ok "the other server can then be lost" loses_nothing
begin "single-copy = allow"
ok "a reload lets the group continue" a_reload_allows_it
ok "another one restores the default" a_reload_restores_the_default
begin "one server"
ok "commits stop until a second host has the application" a_sole_server

# Servers 1 and 2 are one site, servers 3 and 4 another, and node 5 is the tie-breaker.
without_a_site() {
	local i
	rm -f /tmp/host?/kv.img
	for i in 1 2 3 4 5; do
		write_conf $i 1 2 3 4 5 &&
			sed -i "s,^device.*,device = /tmp/host$i/kv.img,
				/^.peer 5/a leader = never" "$(conf $i)" &&
			px $i init "$(conf $i)" --size "$((i == 2 ? 32 : 16))M" --force || return
	done
	for i in 1 2 3 4; do
		px $i wait kv ready && px $i claim set kv libpaxos 0 --force || return
	done
	lead 1 && sleep 2 && stop_node 3 && stop_node 4 && ! write_and_save 20 &&
		is 1 field 5 first && is journal-second-copy field 5 reason_code
}

loses_a_site() {
	local slot
	slot=$(chosen 1) && stop_node 1 && stop_node 2 && stop_node 5 && px 5 up "$(conf 5)" &&
		px 3 up "$(conf 3)" && px 4 up "$(conf 4)" && px 3 -t 20 wait kv chosen "$slot"
}

begin "two sites and a tie-breaker"
ok "the tie-breaker keeps what only one site has" without_a_site
ok "that site can then be lost" loses_a_site

replaces_a_site() {
	without_a_site && refuses 0 'enlarge the journal of node 5' px 5 status kv &&
		px 5 resize "$(conf 5)" --force --size 24M &&
		comes_true 20 px 1 member remove kv 4 && values 1 1
}

begin "a site is lost, and the tie-breaker is full"
ok "the advice of status lets a lost server be removed" replaces_a_site

begin "end of safeguards"
rm -f /tmp/host?/kv.img
ok "no kernel warning" no_warning
