# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# paxosctl recover: an old group that still runs, refusals, host names and the unit.
. ./enroll-lib.sh
scratch-ext4 /tmp
modprobe loop

saved=/tmp/recover-saved
recover() { on "$1" recover "$(conf "$1")" "${@:2}"; } # host argument...
start() { on "$1" up "$(conf "$1")"; }
is_stopped() { refuses 5 "no group" px "$1" status kv; }

back_up() { # host
	rm -rf $saved && mkdir $saved && px "$1" barrier kv && px "$1" backup kv $saved/log &&
		cp -p "/tmp/host$1"/kv.* $saved
}

restore_is_refused() { # host
	refuses 2 "still sends to this host" recover "$1" $saved/log --force &&
		cmp $saved/kv.conf "$(conf "$1")" && is_stopped "$1"
}

older_key() {
	local i
	new_group && values 1 5 && back_up 3 && paxosctl genkey --output $saved/next || return
	for i in 1 2 3; do on $i -t 0.1 key rotate "$(conf $i)" $saved/next || return; done
	for i in 1 2 3; do comes_true 20 test ! -e "$(key_of $i).rotating" || return; done
	stop_node 3 && cp -p $saved/kv.key "$(key_of 3)" &&
		refuses 2 "running with another key" recover 3 --force && is_stopped 3 &&
		cp -p "$(conf 3)" $saved/current &&
		sed -i "s,^device.*,device = /tmp/host3/kv.img," $saved/kv.conf &&
		cp $saved/kv.conf "$(conf 3)" && restore_is_refused 3 && [ ! -e /tmp/host3/kv.img ] &&
		cp $saved/current "$(conf 3)" && cp $saved/next "$(key_of 3)"
}

refusals_change_nothing() {
	local incarnation home
	home=$(realpath /tmp/host1)
	incarnation=$(field 1 incarnation) && stop_node 2 && echo data >/tmp/host1/taken &&
		refuses 1 "To go back to the backup" recover 1 $saved/log --force &&
		refuses 2 "already exists" recover 1 $saved/log --to /tmp/host1/taken --force &&
		refuses 5 "cannot open" recover 1 $saved/log --to /dev/mistyped --force &&
		refuses 2 "use a blank device" recover 1 $saved/log --to "$(disk_of 2)" --force &&
		mount --bind "$home" "$home" && mount -o remount,bind,ro "$home" || return
	refuses 2 "cannot rewrite" recover 1 --force || incarnation=
	umount "$home" && is "$incarnation" field 1 incarnation
}

second_recovery() {
	recover 1 --force && comes_true 10 on 1 status kv --strict &&
		refuses 2 "or was recovered there" recover 2 --force && is_stopped 2
}

old_group_returns() {
	start 2 && start 3 && px 2 -t 30 propose kv old &&
		refuses 4 "from before the recovery" on 1 status kv --check --strict &&
		refuses 0 "systemctl mask paxos@kv && sync && paxosctl --idempotent down kv" \
			on 1 status kv &&
		on 1 status kv --check && px 1 wait kv ready && px 1 propose kv new &&
		stop_node 2 && stop_node 3 && comes_true 10 on 1 status kv --strict &&
		lacks "do:" on 1 status kv
}

# Starts a node from a file that "config new" has written.
shared_file() { # host arguments of config new...
	rebuild "$1" && paxosctl config new "$(disk_of "$1")" "${@:2}" --output "$(conf "$1")" &&
		sed -i "s/^cluster.*/cluster = $uuid/" "$(conf "$1")" && on "$1" init "$(conf "$1")"
}

no_key() {
	shared_file 1 10.1.0.{1,2} --insecure && shared_file 2 10.1.0.{1,2} --insecure &&
		values 1 5 && back_up 2 &&
		stop_node 2 && blank 2 && restore_is_refused 2
}

large_device() {
	local device size
	stop_node 1 && truncate -s 200M $saved/large && device=$(losetup -f) &&
		losetup "$device" $saved/large && recover 2 $saved/log --to "$device" --force &&
		holds_values 2 && size=$(paxosctl -j inspect "$device" | grep -o '"ring":[^}]*') &&
		stop_node 2 && losetup -d "$device" && rm $saved/large &&
		[ "$(json_value bytes "$size")" -le $((512 * $(sectors "$(disk_of 2)"))) ]
}

# As in "Prepare another host": host 4 gets the disk of node 2, and the file of host 3.
moved_disk() {
	stop_node 1 && rebuild 4 && cp $saved/next "$(key_of 4)" &&
		sed "s,/host3/,/host4/,; s,$(disk_of 3),$(disk_of 2),; s/10.1.0.2:/10.1.0.4:/; /^node/d" \
			"$(conf 3)" >"$(conf 4)" && recover 4 --force && holds_values 4
}

# Host 3 misses the old log's last value, and the recovered log gets another one in that slot.
# The logs share the slots that its disk records as chosen, which a later write does.
old_position_is_refused() {
	local id kept lost slot
	new_group && kept=$(px 3 -b propose kv kept) && px 3 propose kv later &&
		id=$(field 3 log_id) && stop_node 3 &&
		values 1 5 && lost=$(px 1 -b propose kv lost) && stop_cluster 2 &&
		recover 3 --force && slot=$(px 3 -b propose kv new) && values 3 $((lost - slot)) &&
		refuses 7 "in slot $lost" px 3 propose kv outdated --after "$kept" --log "$id" &&
		refuses 5 "only through slot" px 3 propose kv stale --after "$lost" --log "$id" &&
		px 3 propose kv unguarded --after "$lost"
}

begin "recover beside the old group"
ok "a disk or a backup with an older key begins no second log" older_key
ok "a refusal leaves the node running on its old log" refusals_change_nothing
ok "a second survivor is refused, and its node stays stopped" second_recovery
ok "the recovered node reports the old group, and keeps serving" old_group_returns
ok "a disk is recovered on another host, with a third host's file" moved_disk
begin "a condition from before a recovery"
ok "propose --log accepts a slot that both logs share, and no later one" old_position_is_refused
begin "recover without a key"
ok "a backup is refused while a member sends" no_key
ok "only a part of a large device is formatted" large_device

tie_breaker_gets_gid() {
	echo recovered:x:4321: >>/etc/group &&
		new_group --for libpaxos --gid recovered --tie-breaker 10.1.0.3 && is_well 3 &&
		sleep 5 && wipe 1 && wipe 2 && sed -i /^recovered:/d /etc/group &&
		refuses 2 "lacks the application's Unix group" recover 3 &&
		echo recovered:x:4322: >>/etc/group && killed_at configure recover 3 --force &&
		recover 3 --force && is 4322 field 3 gid && is true field 3 gid_snapshots
}

retain_after_recovery() { # expected, a further line for the file of a node that never leads
	new_group --tie-breaker 10.1.0.3 && is_well 3 && wipe 1 && wipe 2 && stop_node 3 &&
		sed -i -e '1a retain = 1000' -e "1a $2" "$(conf 3)" &&
		recover 3 --force && is "$1" eval "grep -c ^retain $(conf 3) || true"
}

begin "recover on a tie-breaker"
ok "it gives the application's Unix group access" tie_breaker_gets_gid
ok "it removes the tie-breaker's retain" retain_after_recovery 0 '# no gid'
ok "a server that never leads keeps its retain" retain_after_recovery 1 'gid = recovered'
sed -i /^recovered:/d /etc/group

# From now on, that host's own name resolves as on Debian.
names_of() { printf '10.1.0.%s host%s\n' 1 1 2 2 3 3 | sed "s/^10.1.0.$1 /127.0.1.1 /" >/etc/hosts; }

recovers_by_name() {
	local i
	for i in 2 1; do
		names_of $i && shared_file $i host1 host2 --key-file "$(key_of $i)" || return
	done
	values 1 5 && rebuild 2 && recover 1 --force && unchanged recover 1 --force &&
		names_of 2 && join 2 host1 && holds_values 2
}

# The file and the backup are host 1's.
restores_by_name() { # the host whose names apply
	wipe 1 && rebuild 2 && rebuild 3 && names_of "$1" &&
		sed "s,host1,host3,; s,$(disk_of 1),$(disk_of 3)," $saved/kv.conf >"$(conf 3)" &&
		refuses 0 "recording 10.1.0.3:" recover 3 $saved/log --force &&
		unchanged recover 3 $saved/log --force && names_of 2 && join 2 host3 && holds_values 2
}

restores_elsewhere() {
	px 1 member move kv 1 "$(address 1)" && back_up 1 && restores_by_name 3 && restores_by_name 2
}

single_host() {
	# shellcheck disable=SC2034 # create reads it
	founders=(host1)
	wipe 3 && wipe 2 && wipe 1 && names_of 1 && create 1 && values 1 5 && unchanged create 1 &&
		cp -p "$(key_of 1)" "$(key_of 2)" && names_of 2 && join 2 host1 && holds_values 2 &&
		names_of 1 && unchanged create 1
}

echo 'hosts: files' >/etc/nsswitch.conf
begin "a host whose name resolves to 127.0.1.1"
ok "it recovers a group, and another host joins" recovers_by_name
ok "a backup that is restored by name gets the new host's address" restores_elsewhere
ok "it creates a group alone, and another host joins" single_host
rm /etc/hosts

# The fake systemctl starts the node, and remembers that the unit is enabled.
enables_unit() {
	mkdir -p /run/systemd/system /etc/paxos $saved/bin && wipe 1 && ip link set lo up &&
		paxosctl config new "$(disk_of 1)" 127.0.0.1:7411 --insecure --output /etc/paxos/solo.conf || return
	cat >$saved/bin/systemctl <<-END
		#!/bin/sh
		case \$2 in
		restart) paxosctl up solo ;;
		enable) touch $saved/enabled ;;
		is-enabled) test -e $saved/enabled ;;
		esac
	END
	chmod +x $saved/bin/systemctl && PATH=$saved/bin:$PATH &&
		paxosctl recover solo $saved/log --force && [ -e $saved/enabled ] &&
		unchanged paxosctl recover solo $saved/log --force && paxosctl down solo
}

begin "recover with systemd"
ok "the unit is enabled" enables_unit

# The guest's own namespace is the host with systemd, at 10.1.0.9.  Its fake systemctl obeys a mask.
mask=/etc/systemd/system/paxos@kv.service
create_here() { paxosctl create kv "${founders[@]}" --device "$(disk_of 1)"; }
stop_and_mask() { paxosctl down kv && ln -s /dev/null $mask; }
stays_masked() { [ -L $mask ] && refuses 5 "paxos@kv is masked" paxosctl status kv; }

old_node_is_refused() {
	cat >$saved/bin/systemctl <<-END
		#!/bin/sh
		case \$2 in
		unmask) rm $mask ;;
		enable | disable) test ! -L $mask ;;
		start | restart) test ! -L $mask && paxosctl --idempotent up kv ;;
		is-enabled | is-failed) false ;;
		esac
	END
	mkdir -p /etc/systemd/system && wipe 1 && wipe 2 && create_here &&
		cp -p /etc/paxos/kv.key "$(key_of 2)" && create 2 && values 2 5 && stop_node 2 &&
		stop_and_mask && refuses 2 "is masked" create_here && refuses 2 "is masked" paxosctl join kv &&
		refuses 2 "is masked" paxosctl resize kv && refuses 2 "add --force" paxosctl recover kv &&
		stays_masked && refuses 0 "is masked" paxosctl up kv && paxosctl down kv &&
		refuses 0 "is masked" paxosctl init kv && paxosctl down kv
}

interrupted_while_listening() {
	PAXOSCTL_STOP_AT=listen paxosctl recover kv --force &
	comes_true 20 grep -q 'State:.T' /proc/$!/status && paxosctl status kv &&
		kill -TERM $! && kill -CONT $! && ! wait $! && stays_masked
}

recover_unmasks() {
	killed_at configure paxosctl recover kv --force && stays_masked &&
		refuses 2 "to start the node, add --force" paxosctl recover kv && stays_masked &&
		paxosctl recover kv --force && [ ! -L $mask ] && join 2 10.1.0.9 --force && holds_values 2
}

join_unmasks() {
	stop_and_mask && recover 2 --force && refuses 2 "add --force" paxosctl join kv 10.1.0.2 &&
		stays_masked && paxosctl join kv 10.1.0.2 --force && [ ! -L $mask ]
}

retire_unmasks() {
	stop_and_mask && killed_at erase paxosctl retire kv --force && stays_masked &&
		paxosctl retire kv --force && [ ! -L $mask ]
}

begin "a masked unit"
founders=(10.1.0.9 10.1.0.2) path=$PATH PATH=$saved/bin:$PATH
ip address add 10.1.0.9/24 dev br0
ok "no procedure starts the old node" old_node_is_refused
ok "a signal while recover listens leaves it stopped" interrupted_while_listening
ok "recover unmasks it only for the new cluster" recover_unmasks
ok "join unmasks it only after erasing the old disk" join_unmasks
ok "so does retire" retire_unmasks
ip address del 10.1.0.9/24 dev br0
PATH=$path
rm -rf /run/systemd/system /etc/paxos/{solo,kv}.* $mask $saved
ok "the kernel has no complaint" no_warning
