# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Commands that systemd moves into a session or a scope, and the guide's scheduled jobs.  systemd runs
# in its own PID, mount and cgroup namespaces, on the root file system that session-root makes.
# shellcheck disable=SC2086 # $root is one word, and the options of the cron job are several

. ./locks/locks-lib.sh

root=/sessions

# systemd derives from the boot id at which second of a minute it prefers to fire timers.
boot_id() { # that second
	local us
	printf -v us %08x $(($1 * 1000000))
	echo "${us:6:2}${us:4:2}${us:2:2}${us:0:2}-0000-4000-0000-000000004000"
}

start_systemd() { # second for boot_id
	mkdir $root /sys/fs/cgroup$root && mount -t tmpfs -o mode=755 none $root &&
		tar -C $root -xf /root.tar && cp /selftests/bin/{paxosctl,witness} $root/usr/bin &&
		mkdir -m 777 $root/netns $root/jobs && mount --rbind /run/netns $root/netns &&
		mount --rbind /dev $root/dev && mount -t sysfs none $root/sys || return
	echo "paxos:x:$users:" >>$root/etc/group
	boot_id "$1" >$root/boot_id
	(echo 0 >/sys/fs/cgroup$root/cgroup.procs && container=selftest exec unshare-full -pfmC sh -c \
		"cd $root && mount -t proc proc proc && mount -t cgroup2 none sys/fs/cgroup &&
		mount --bind boot_id proc/sys/kernel/random/boot_id &&
		mount --move . / && exec chroot . /lib/systemd/systemd --log-target=kmsg \
		--default-standard-output=null") >/tmp/systemd.log 2>&1 &
	eventually inside systemctl is-active systemd-logind
}

inside() { /bin/nsenter -t "$(head -n 1 /sys/fs/cgroup$root/init.scope/cgroup.procs)" -m -p -C -r -w "$@"; }

# service JOB NODE PROPERTY ARGUMENT...: run paxosctl lock with these arguments as a service.
service() {
	inside systemd-run -q --collect -u "$1" -p "NetworkNamespacePath=/netns/n$2" -p "$3" \
		-p WorkingDirectory=/jobs -p "StandardOutput=append:/jobs/$1.log" -p Delegate=yes \
		-p SupplementaryGroups="$users" paxosctl lock --lease "$lease" --margin "$margin" "${@:4}"
}

with_services() { # command...
	local status=0
	cd $root/jobs && rm -f ./* || return
	"$@" || { status=1; dmesg | tail; }
	inside systemctl stop a b '*-*.scope'
	rm -rf $root/etc/systemd/system/[ab].service* && inside systemctl daemon-reload
	return $status
}

is_fenced_in_a_scope() { # arguments of paxosctl lock...
	service a 1 User=root "$@" && starts a && grep '\.scope$' "/proc/$(pidof witness)/cgroup" &&
		service b 2 User=root kv x -- witness run b && stays_held "$margin" &&
		eventually has_requests 2 2 && cut_and_fence 1
}

users_sudo_is_stopped() {
	service a 1 User=app kv x -- sudo -E witness run a && eventually grep -F 'left its cgroup' a.log &&
		eventually has_requests 2 0 && ! pidof sudo witness
}

# The worker is in a login session, of which the unit knows nothing.
unit_ends_with_its_worker() { # command...
	# shellcheck disable=SC2016 # systemd and then the shell expand the dollars
	service a 1 User=root -F --movable kv x -- su app -c 'witness run a & echo $$$$ >master; wait' &&
		starts a && service b 2 User=root kv x -- witness run b && eventually has_requests 2 2 &&
		follows_promptly b a "$@"
}

# Without a keeper, nothing would stop such a worker.
su_gets_a_warning() {
	service a 1 User=root -F kv x -- su app -c 'witness run a' && starts a &&
		grep -F 'add --kill-rest' a.log &&
		service b 2 User=root -F --kill-rest kv x -- su app -c 'witness run b' &&
		eventually has_requests 2 2 && lacks 'add --kill-rest' cat b.log
}

master_crashes() { inside sh -c "kill -KILL $(<master)"; }

# The file of the guide, without the lines that name the group's unit.
drop_in() { # name
	sed -n "\\|^# /etc/systemd/system.*/$1\$|,/^\`/p" /locks.md | grep -v -e paxos@ -e '^`'
}

packaged_unit() { # job node type command [KillMode]
	local unit=$root/etc/systemd/system/$1.service text
	text=$(drop_in lock.conf | sed 's/locks haproxy -- .*/kv x -- COMMAND/')
	[ "$3" != forking ] || text=${text/ --kill-rest/}
	printf '%s\n' '[Service]' "Type=$3" "ExecStart=$4" User=app "SupplementaryGroups=$users" WorkingDirectory=/jobs \
		"NetworkNamespacePath=/netns/n$2" "StandardOutput=append:/jobs/$1.log" "KillMode=${5:-mixed}" \
		ProtectSystem=strict ReadWritePaths=/jobs CapabilityBoundingSet= SystemCallFilter=@system-service \
		RestrictAddressFamilies=AF_INET {NoNewPrivileges,MemoryDenyWriteExecute,RestrictNamespaces}=yes \
		Private{Tmp,Devices,Users}=yes Protect{Home,ControlGroups,KernelTunables,KernelModules}=yes >"$unit" &&
		mkdir "$unit.d" && echo "${text/COMMAND/"$4"}" >"$unit.d/lock.conf" &&
		{ [ "$3" != forking ] || drop_in forking.conf >"$unit.d/forking.conf"; } &&
		inside systemctl daemon-reload && inside systemctl start "$1"
}

drop_in_works() { # type, end of the command
	packaged_unit a 1 "$1" "sh -c 'witness run a $2'" && starts a &&
		packaged_unit b 2 "$1" "sh -c 'witness run b $2'" && eventually has_requests 2 2 &&
		stays_held 3 && is 0 inside systemctl show --value -p NRestarts a &&
		px 3 move kv x 2 && follows b a && is_gone a && eventually has_requests 2 2 && rm a &&
		cut_off 2 && follows a b && is_gone b
}

# The worker ignores SIGTERM, and systemd would wait 90 s for it.
worker_outlives_crash() {
	packaged_unit a 1 simple "sh -c 'trap \"\" TERM; sleep 999 & exec witness run a'" control-group &&
		starts a && packaged_unit b 2 simple "witness run b" && eventually has_requests 2 2 || return
	local began=$SECONDS
	inside systemctl kill --kill-who=main -s KILL a && follows b a && ((SECONDS - began < 20))
}

# Scheduled jobs

install_timer() { # node
	local units=$root/etc/systemd/system
	drop_in report.timer >$units/report.timer &&
		drop_in report.service | sed 's/ locks report / kv report /' >$units/report.service &&
		echo "NetworkNamespacePath=/netns/n$1" >>$units/report.service &&
		mkdir -p $root/usr/local/bin && : >$root/jobs/ran &&
		printf '#!/bin/sh\necho %s >>/jobs/ran\n' "$1" >$root/usr/local/bin/report &&
		chmod +x $root/usr/local/bin/report && inside systemctl enable --now report.timer
}

has_finished() {
	is 1 inside systemctl show -P ExecMainCode report && is success inside systemctl show -P Result report
}

# The two hosts have one clock, but prefer seconds that are further apart than --min-hold.
timer_runs_once() {
	local began=$EPOCHSECONDS
	root=/second start_systemd 55 && date -s 03:16:00 && install_timer 1 && root=/second install_timer 2 &&
		sleep 125 && date -s @$((began + 125)) && has_finished && root=/second has_finished &&
		is 1 grep -c '' <(cat $root/jobs/ran /second/jobs/ran)
}

cron_job() { # node --min-hold
	local words
	words=$(sed -n 's/^[0-9 *]* root paxosctl \(.*\) locks report -- .*/\1/p' /locks.md)
	in_cgroup "cron$1" px "$1" ${words/--min-hold 30/--min-hold $2} kv x -c "echo $1 >>$records/ran"
}

# Host 2 starts 2 s late, and is without a quorum for most of the time that -n waits.
shortest_hold_suffices() {
	local extra late
	extra=$(sed -n 's/.*--min-hold.* at least \([0-9]*\) s longer than.*/\1/p' /locks.md)
	lead 3 && cut_off 2 && cron_job 1 $((2 + ${extra:-1})) && sleep 2 || return
	cron_job 2 $((2 + ${extra:-1})) &
	late=$!
	sleep 3 && plug_in 2 && wait $late && is 1 cat ran
}

fenced() { # name, arguments of paxosctl lock...
	scenario "$1 is killed before the next holder starts" with_services is_fenced_in_a_scope "${@:2}"
}

begin_locks "sessions"
ok "systemd and logind start" start_systemd 5
fenced "su" kv x -- su app -c 'witness run a'
fenced "su with -F" -F kv x -- su app -c 'witness run a'
fenced "a daemon that su has left behind" -F kv x -- su app -c 'witness run a &'
fenced "runuser" kv x -- runuser -u app witness run a
fenced "sudo" kv x -- sudo -E -u app witness run a
fenced "systemd-run --scope" kv x -- systemd-run --scope witness run a
scenario "sudo under an unprivileged user's lock is stopped with a message" \
	with_services users_sudo_is_stopped
scenario "a worker under su ends when its master crashes" \
	with_services unit_ends_with_its_worker master_crashes
scenario "and when its unit is stopped" with_services unit_ends_with_its_worker inside systemctl stop a
scenario "su in a unit that cannot stop its workers gets a warning" with_services su_gets_a_warning
scenario "the guide's drop-in locks a sandboxed unit" with_services drop_in_works simple ''
scenario "also one of Type=notify" with_services drop_in_works notify ''
scenario "also one of Type=forking" with_services drop_in_works forking '&'
scenario "a worker does not keep the lock after its master has crashed" with_services worker_outlives_crash
scenario "the shortest --min-hold that the guide permits runs a cron job once" shortest_hold_suffices
scenario "the guide's timer runs its job once" timer_runs_once
