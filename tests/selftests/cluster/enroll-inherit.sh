# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# What a rebuilt host inherits, and the mistakes that create and join refuse or repair.
. ./enroll-lib.sh
scratch-ext4 /tmp

cp /etc/group /tmp/group.saved
# Each host may have another number for the Unix group.
app_is() { { cat /tmp/group.saved && [ "$1" = absent ] || echo "app:x:$1:"; } >/etc/group; }
as_app() { at "$1" setpriv-full --reuid 65534 --regid "$2" --clear-groups paxosctl "${@:3}"; }
restart() { stop_node "$1" && on "$1" up "$(conf "$1")"; }
# The hosts share /etc/group, so the file then gets the number that the name has on its host.
has_name() { grep -x 'gid = app' "$(conf "$1")" && sed -i "s/^gid = app/gid = $2/" "$(conf "$1")"; }
setup=(--gid app --tie-breaker 10.1.0.3)

with_roles() {
	app_is 1234 && new_group "${setup[@]}" && sed -i '1a priority = 7' "$(conf 2)" &&
		on 2 up --reload "$(conf 2)" && values 1 5 && settled 3 1 2 3 &&
		has_name 1 1234 && has_name 2 1234
}

wiped_server() {
	rebuild 2 && app_is absent && refuses 5 "Unix group app, which this host lacks" join 2 10.1.0.3 &&
		[ ! -e "$(conf 2)" ] && app_is 2345 && join 2 10.1.0.3 && as_app 2 2345 propose kv hello &&
		has_name 2 2345 &&
		is 7 field 2 priority && settled 3 1 2 3 && lacks 'correct the peer' on 2 status kv
}

is_tie_breaker() { is true field "$1" never_lead && is true field "$1" keep_copy && is null field "$1" gid; }

wiped_tie_breaker() {
	rebuild 3 && stop_node 1 && restart 2 && app_is 1234 && on 1 up "$(conf 1)" && px 1 wait kv ready &&
		refuses 0 "this node gets retain = off" join 3 10.1.0.1 && is_tie_breaker 3 &&
		rebuild 3 && cut_off 3 && create 3 "${setup[@]}" &&
		plug_in 3 && create 3 "${setup[@]}" && is_tie_breaker 3 && unchanged create 3 "${setup[@]}"
}

learner_stays() {
	founders+=(10.1.0.4)
	rebuild 4 && join 4 10.1.0.1 --learner && unchanged create 4 "${setup[@]}" && rebuild 4 &&
		create 4 "${setup[@]}" && is false field 4 voter && px 1 status kv --strict &&
		join 4 && is true field 4 voter && px 1 member remove kv "$(field 4 node)"
}

corrected_replacement() {
	rebuild 4 && killed_at catch-up join 4 10.1.0.1 --replace 10.1.0.3 && is_tie_breaker 4 &&
		killed_at catch-up join 4 --replace 10.1.0.1 && is false field 4 never_lead &&
		is 1234 field 4 gid && refuses 0 "node 1 is running, so it stays" join 4 && settled 4 1 &&
		px 1 member remove kv "$(field 4 node)"
}

options_override() {
	rebuild 4 && stop_node 3 && join 4 10.1.0.1 --replace 10.1.0.3 --gid app &&
		is false field 4 never_lead && rebuild 3 && stop_node 4 &&
		killed_at catch-up join 3 10.1.0.1 --replace 10.1.0.4 && is 1234 field 3 gid && restart 3 &&
		join 3 --tie-breaker && is_tie_breaker 3 && settled 3 1 2 3 &&
		rebuild 3 && join 3 10.1.0.1 --server && as_app 3 1234 propose kv hello &&
		rebuild 3 && create 3 "${setup[@]}" && is false field 3 never_lead
}

conflicts() {
	local id
	id=$(field 2 node) && cp "$(conf 2)" /tmp/kv.saved && sed -i '/^gid/d' "$(conf 2)" && restart 2 &&
		comes_true 5 refuses 4 "node $id needs gid = app" px 1 status kv --check --strict &&
		comes_true 5 px 2 status kv --check &&
		sed '1a election = 5s' /tmp/kv.saved >"$(conf 2)" && restart 2 &&
		comes_true 5 refuses 4 "node $id has election = 5000" px 1 status kv --check --strict &&
		cp /tmp/kv.saved "$(conf 2)" && restart 2 && settled 3 1 2 3
}

refusal_changes_nothing() {
	stop_node 2 && refuses 5 "cannot open /dev/vdx" on 2 join "$(conf 2)" --device /dev/vdx &&
		refuses 2 "cannot allocate" on 2 join "$(conf 2)" --device /tmp/host2/new --size 1000G &&
		[ ! -e /tmp/host2/new ] && cmp "$(conf 2)" /tmp/kv.saved && on 2 up "$(conf 2)" &&
		cp "$(conf 4)" /tmp/kv.saved && on 4 up "$(conf 4)" &&
		refuses 2 "has space for" join 4 --force --size 1000G && cmp "$(conf 4)" /tmp/kv.saved &&
		px 4 -j status kv && wipe 4 && settled 3 1 2 3
}

join_jobs() { on 4 join /tmp/host4/jobs.conf --device "$(disk_of 4)" "$@"; }

other_group() {
	local voters
	voters=$(voter_ids 1) && wipe 5 && cp -p /tmp/enroll.key /tmp/host4/jobs.key &&
		refuses 2 "is called kv" join_jobs 10.1.0.1 --replace 10.1.0.3 &&
		paxosctl format "$(disk_of 5)" --cluster new --node 1 --voters 1 &&
		px 1 group add jobs --device "$(disk_of 5)" --listen 10.1.0.1:7401 --key-file /tmp/enroll.key &&
		refuses 2 "group jobs runs at 10.1.0.1:7401" join_jobs 10.1.0.1 && px 1 down jobs &&
		[ ! -e /tmp/host4/jobs.conf ] && is "$voters" voter_ids 1 && join_jobs 10.1.0.1 --learner &&
		px 4 down jobs && px 1 member remove kv "$(sed -n 's/^node = //p' /tmp/host4/jobs.conf)"
}

running_clone() {
	rebuild 4 && stop_node 3 && dd if="$(disk_of 3)" of="$(disk_of 4)" bs=1M iflag=direct oflag=direct &&
		on 3 up "$(conf 3)" && settled 3 1 &&
		sed "s/10.1.0.3/10.1.0.4/; s|$(disk_of 3)|$(disk_of 4)|" "$(conf 3)" >"$(conf 4)" &&
		on 4 up "$(conf 4)" && join 4 --force && settled 4 1 3 4
}

moved_journal() { on 2 resize "$(conf 2)" /tmp/host2/moved && unchanged create 2; }
formats_first() { on 2 resize "$(conf 2)" --size 21M -j | tee /dev/stderr | grep '"format",.*"stop"'; }
port_in_use() { refuses 2 "as in HOST:7401" on 1 create /tmp/host1/jobs.conf 10.1.0.1 --size 16M; }
lost_key() { wipe 1 && refuses 2 "copy its key from there" create 1 && [ ! -e "$(key_of 1)" ]; }

begin "inheritance"
ok "a group has a gid, a priority and a tie-breaker" with_roles
ok "a wiped server gets the Unix group by name" wiped_server
ok "a wiped tie-breaker keeps its settings, although the others have restarted" wiped_tie_breaker
ok "create keeps a learner, and join promotes it" learner_stays
ok "a corrected --replace changes the role, and removes no running member" corrected_replacement
ok "options override a role, and correct an interrupted replacement" options_override
ok "the strict check names a member whose settings conflict" conflicts
ok "a refused join leaves the file, the disk and the node" refusal_changes_nothing
ok "a forgotten port joins no other group, but names may differ" other_group
ok "a running clone becomes a new member" running_clone
ok "create accepts a journal that resize has moved" moved_journal
ok "resize formats the added space before it stops the node" formats_first
ok "a second group is told to use another port" port_in_use
ok "a wiped first host does not generate a second key" lost_key
mv /tmp/group.saved /etc/group

wrong_order() {
	wipe 1 && create 1 && cp -p "$(key_of 1)" /tmp/enroll.key && rebuild 2 &&
		founders=(10.1.0.2 10.1.0.1 10.1.0.3) && refuses 2 "in the same order" create 2
}

begin "the order of the hosts"
ok "a host that lists itself first is refused" wrong_order

# As after a reboot, the host gets another temporary address.
renew_address() {
	at 4 ip -6 addr flush dev eth0 scope global &&
		at 4 ip addr add fd01::4/64 dev eth0 nodad mngtmpaddr && sleep 3
}

temporary_address() {
	founders=('[fd01::1]' '[fd01::2]' '[fd01::3]')
	new_group && at 4 sysctl -w net.ipv6.conf.eth0.use_tempaddr=2 && rebuild 4 && renew_address &&
		at 4 ip -6 addr show dev eth0 | grep temporary && join 4 '[fd01::1]' && stop_node 4 &&
		renew_address && on 4 up "$(conf 4)" && settled 4 1 4 &&
		at 4 sysctl -w net.ipv6.conf.eth0.use_tempaddr=0 && renew_address
}

begin "IPv6 privacy addresses"
ok "a new host returns after a reboot" temporary_address
# resolves N=BYTE...: only these names exist, and hostN is 10.1.0.BYTE.  As on Debian, host1 is 127.0.1.1.
resolves() {
	local pair
	hostname host1 && echo "127.0.1.1 host1" >/etc/hosts
	for pair; do echo "10.1.0.${pair#*=} host${pair%=*}" >>/etc/hosts; done
}

members_are() { is "$1" eval 'px 1 -b member list kv | sort -n | xargs'; }

# Only the file of host 1 has names, and host 4 is not in it.
transfer_by_name() {
	resolves 2=2 3=3 4=4 && new_group && rebuild 4 && join 4 host2 && settled 4 1 &&
		sed -i 's/= 10.1.0.\([23]\):/= host\1:/' "$(conf 1)" &&
		is '{"group":"kv","leader":4}' on 1 -j leader transfer kv host4 &&
		refuses 0 "node 2 is the leader" on 1 leader transfer kv 10.1.0.2:7400 &&
		refuses 0 "node 1 is the leader" on 1 leader transfer kv host1
}

doubtful_names() {
	resolves 2=4 3=9 5=5 && refuses 1 "can mean node 2 or node 4" on 1 member remove kv host2 &&
		refuses 1 "is listed as node 3, but resolves to 10.1.0.9" on 1 member remove kv host3 &&
		refuses 1 "is listed as node 3" on 1 member move kv host3 10.1.0.8 &&
		refuses 5 "no member of group kv is at host5" on 1 member remove kv host5 &&
		refuses 5 "no member" on 1 member remove kv 10.1.0.4:7401 &&
		refuses 1 "cannot resolve host4" on 1 --idempotent member remove kv host4 &&
		resolves 2=2 && refuses 1 "if you mean node 3" on 1 member remove kv host3 &&
		echo "127.0.1.1 host4" >>/etc/hosts && refuses 1 host4 on 1 member remove kv host4 &&
		members_are "1 2 3 4"
}

ignored_requests() {
	resolves 2=2 3=3 5=5 && lacks warning eval 'create 2 2>&1' &&
		refuses 0 "no member at host5, and create adds none" create 2 host5 &&
		refuses 0 "--replace is ignored" join 2 --replace host3 && members_are "1 2 3 4"
}

# Node 4 moves to the host of node 3, and gets another port.
shared_host() {
	resolves 2=2 3=3 4=4 && stop_node 4 && comes_true 10 refuses 0 unreachable px 1 member list kv &&
		refuses 0 '"id":4' on 1 -j member move kv host4 host3:7401 &&
		refuses 1 "can mean node 3 or node 4" on 1 member remove kv host3 &&
		refuses 0 '"id":4' on 1 -j member remove kv host3:7401 &&
		refuses 5 "no member" on 1 member remove kv host3:7401 &&
		refuses 0 '"id":null' on 1 -j --idempotent member remove kv host3:7401 && members_are "1 2 3" &&
		cut_off 1 && refuses 4 "no majority" on 1 -t 5 --idempotent member remove kv host4
}

renumbered_host() {
	plug_in 1 && settled 3 1 && stop_node 3 && resolves 2=2 3=33 &&
		refuses 0 "node 3 is at 10.1.0.33:7400" on 1 member move kv host3 host3
}

dead_name() {
	resolves 2=2 && comes_true 10 refuses 0 unreachable px 1 member list kv &&
		refuses 0 "node 3 is no longer a member" on 1 member remove kv HOST3 && members_are "1 2"
}

[ ! -e /etc/hosts ] || cp /etc/hosts /tmp/hosts.saved
echo 'hosts: files' >/etc/nsswitch.conf
begin "members by name"
ok "leader transfer takes a name or an address" transfer_by_name
ok "a name that is ambiguous, outdated or unknown changes nothing" doubtful_names
ok "create and join warn of a request that they ignore on a member" ignored_requests
ok "a port selects one of two members on a host, and a repetition removes no other" shared_host
ok "member move takes a name that already has the new address" renumbered_host
ok "a dead host is removed by a name that no longer resolves" dead_name
rm /etc/hosts
[ ! -e /tmp/hosts.saved ] || mv /tmp/hosts.saved /etc/hosts

short_list() {
	wipe 2 && wipe 3 && wipe 1 && create 1 && cp -p "$(key_of 1)" /tmp/enroll.key && rebuild 3 &&
		on 3 create "$(conf 3)" 10.1.0.1 10.1.0.3 --device "$(disk_of 3)" &&
		comes_true 5 refuses 0 "repeat paxosctl create with the right one" on 3 status kv &&
		lacks 'member move|correct the peer' eval 'on 1 status kv; on 3 status kv' &&
		create 3 && rebuild 2 && create 2 && settled 3 1 2 3
}

begin "different lists of hosts"
ok "status names the list as the cause, and a repeated create corrects it" short_list

# As after insmod: systemd runs, but there is neither a unit nor /etc/paxos.
not_installed() {
	local solo=(paxosctl create solo 127.0.0.1:7411 --device "$(disk_of 1)")
	printf '%s\n' '#!/bin/sh' 'echo "No files found" >&2' 'exit 1' >/tmp/absent/systemctl &&
		chmod +x /tmp/absent/systemctl && PATH=/tmp/absent:$PATH && wipe 1 && ip link set lo up &&
		refuses 5 "run mkdir -p /tmp/absent/etc, and copy" paxosctl join /tmp/absent/etc/kv.conf 127.0.0.1 &&
		"${solo[@]}" >/tmp/absent/output 2>&1 && lacks 'No files' cat /tmp/absent/output &&
		grep -F "mkdir -p /etc/paxos && scp -p /etc/paxos/solo.key HOST:/etc" /tmp/absent/output &&
		grep "will not start at boot.* paxosctl up /etc/paxos/solo.conf$" /tmp/absent/output &&
		paxosctl down solo && refuses 5 "journalctl -u paxos@solo" paxosctl status solo &&
		paxosctl up /etc/paxos/solo.conf && paxosctl down solo
}

begin "no installation"
mkdir -p /run/systemd/system /tmp/absent
ok "create prints no error of systemctl, and explains the boot and the key" not_installed
rm -rf /run/systemd/system /tmp/absent /etc/paxos/solo.*
begin "end of enroll-inherit"
