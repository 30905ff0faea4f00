# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The same fork under each kind of application.  Two disks are restored while host 1 is off, and
# the operator follows the advice of host 1.  Needs virtual time, libpaxos's kv and Redis.
. ./cluster/fork-lib.sh
. ./redis/redis-lib.sh
. /library/client.sh

subnet=10.1.0
ip addr replace $subnet.100/24 dev br0

# Each $kind has these functions.  Its state is the sum of the amounts that were added.
app() { "${kind}_$1" "${@:2}"; } # start|stop|clear|add|sum|save|refuses host [amount]
each() { local i; for i in "${@:2}"; do app "$1" "$i" || return; done; } # function host...

raw_start() { :; }
raw_stop() { :; }
raw_clear() { :; }
raw_save() { :; }
raw_add() { px "$1" propose kv "$2"; }
raw_sum() { px "$1" learn kv --raw >/tmp/amounts && echo $(($(xargs </tmp/amounts | tr ' ' +))); }

# All hosts share the module, so a table that was cleared is replaced at its next start.
table() { at "$1" sh -c "echo ${*:2} >/proc/net/paxos_table"; } # host word...
machine_start() { [ ! -e "/tmp/cleared$1" ] || { rm "/tmp/cleared$1" && table "$1" reload 0; }; }
machine_stop() { :; }
machine_save() { :; }
machine_clear() { : >"/tmp/cleared$1"; }
machine_add() {
	table "$1" "$2" "$2" 100 16 && comes_true 30 at "$1" grep -w pending=0 /proc/net/paxos_table
}
machine_sum() {
	table "$1" sync 1000 && at "$1" cat /proc/net/paxos_table |
		tr ' ' '\n' | awk -F= '/^w[0-9]+=/ { sum += $2 } END { print sum }'
}
machine_refuses() { refuses 4 "its state is from another log" px "$1" status kv --check; }

libpaxos_start() {
	nsenter --net="/run/netns/n$1" /library/build/kv -l "$subnet.$1" kv "/tmp/kv$1" >"/tmp/kv$1.log" 2>&1 &
	echo $! >"/tmp/kv$1.pid"
	disown
}
libpaxos_stop() { kill -9 "$(<"/tmp/kv$1.pid")" 2>/dev/null; comes_true 5 is_gone "$(<"/tmp/kv$1.pid")"; }
libpaxos_clear() { rm -rf "/tmp/kv$1"; }
libpaxos_save() { ask "$1" SAVE; }
libpaxos_add() { local i; serving "$1" && for ((i = 0; i < $2; i++)); do ask "$1" INCR n || return; done; }
libpaxos_sum() { ask "$1" GET n; }
libpaxos_refuses() { grep "another history" "/tmp/kv$1.log" && test -s "/tmp/kv$1/snapshot"; }

keep=
redis_start() { launch "$1"; }
redis_stop() { is_gone "$(pid_of "$1")" || kill_server "$1"; }
redis_clear() { rm -rf "/tmp/redis$1"; }
redis_save() { save_snapshot "$1"; }
redis_add() { comes_true 30 is OK rc "$1" paxos.health && rc "$1" -r "$2" incr n; }
redis_sum() { rc "$1" get n; }
redis_refuses() { grep "belongs to a different log" "/tmp/redis$1/log" && test -s "/tmp/redis$1/dump.rdb"; }

all_have() { # sum
	local i
	for i in 1 2 3; do comes_true 30 is "$1" app sum $i || return; done
	settled 3 1 2 3
}

# The common history adds 1, the one of host 1 adds 2, and the majority's adds 8.
forks() {
	each clear 1 2 3 && new_group --size 16M --for "$kind" --gid "$redis_users" && each start 1 2 3 &&
		px 1 -t 30 wait kv restored &&
		app add 1 1 && all_have 1 && sleep 1 && take_images 2 3 && app add 1 2 && app save 1 &&
		sleep 1 && each stop 1 2 3 && stop_hosts 2 3 1 && restore_images 2 3 && each clear 2 3 &&
		start_hosts 2 3 && each start 2 3 && app add 2 8 && start_hosts 1 && app start 1 &&
		has_verdict 1 && ! is 3 app sum 1
}

run_advice() { # line
	local command=${1#*: }
	command=${command/FILE//tmp/saved} && command=${command/DEVICE/$(disk_of 4)}
	PAXOS_STATE_DIR=/tmp/host1/state at 1 sh -c "$command"
}

# The application starts while the join waits for it.  With "forgets", its step is left out.
follows_advice() { # [forgets]
	local line
	blank 4 && on 1 status kv | sed -n 's/^do: //p' >/tmp/advice && cat /tmp/advice &&
		lacks "recover|salvage" cat /tmp/advice || return
	while read -r -u 5 line; do
		case $line in
		"unload the state machine's module"* | "stop application"*"move its files aside"*)
			app stop 1 && { [ $# = 1 ] || app clear 1; } ;;
		"keep "*) ;;
		*"paxosctl join"*)
			run_advice "$line" >/tmp/joined 2>&1 &
			sleep 2 && app start 1 ;;
		*) run_advice "$line" ;;
		esac || return
	done 5</tmp/advice
	[ $# = 0 ] || { comes_true 20 app refuses 1 && app stop 1 && app clear 1 && app start 1; } || return
	wait $! || { cat /tmp/joined; return 1; }
}

is_repaired() { forks && follows_advice && all_have 9 && app add 1 4 && all_have 13; }

# The applications keep running, and compare their states when their nodes return.
all_resize() {
	local i pids=()
	each save 1 2 3 && app add 2 16 || return
	for i in 1 2 3; do
		on $i resize "$(conf $i)" --size 19M --force &
		pids+=($!)
	done
	for i in "${pids[@]}"; do wait "$i" || return; done
	all_have 29 && app add 3 32 && all_have 61
}

# The new node of host 1 cannot get the first slots, but the others still have the disputed one.
trims_common_slots() {
	local i
	[ "$kind" != machine ] || return 0
	for i in 2 3; do app save $i && px $i trim kv 2 --force || return; done
}

is_refused_if_kept() { forks && trims_common_slots && follows_advice forgets && all_have 9; }

# No node can notice this.  The no-op of the next election does not reach the last value's slot.
shorter_log_is_refused() {
	sleep 1 && take_images 2 3 && app add 2 16 && app add 2 17 && app add 2 18 && app add 2 19 &&
		app save 2 && sleep 1 && each stop 1 2 3 &&
		stop_hosts 1 2 3 && restore_images 2 3 && start_hosts 2 3 && app start 2 &&
		comes_true 20 app refuses 2
}

for kind in raw machine libpaxos redis; do
	[ $kind != machine ] || insmod /paxos_table.ko
	begin "a fork under the kind $kind"
	ok "after the advice, all hosts have the majority's values" is_repaired
	ok "no state is refused after a resize of all hosts at once" all_resize
	each stop 1 2 3
	[ $kind != raw ] || continue
	begin "the application's step is left out"
	ok "its state is refused and kept, and does not spread" is_refused_if_kept
	ok "a state that is ahead of the restored log is refused" shorter_log_is_refused
	each stop 1 2 3
	[ $kind != machine ] || rmmod paxos_table
done

insmod /paxos_lock.ko
. ./locks/locks-lib.sh
lease=600
term=$((lease + margin))

# Host 1 is cut off instead, because a host that is off has no holder.
holder_is_fenced() {
	mkdir -p "$records" && cd "$records" && new_group --size 16M --for locks && is_current 1 &&
		take_images 2 3 && launch 1 a && starts a && cut_off 1 && stop_hosts 2 3 &&
		restore_images 2 3 && start_hosts 2 3 && is_current 2 &&
		in_cgroup probe px 2 lock kv y -- true && sleep 2 && runs a && plug_in 1 && has_verdict 1 &&
		comes_true 2 is_gone a && launch 2 b && starts b
}

locks_are_repaired() {
	cd "$records" && kind=raw && follows_advice && same_table 2 1 && runs b && settled 3 1 2 3
}

begin "a fork under locks"
ok "the holder on the stopped node is fenced long before its lease ends" holder_is_fenced
ok "after the advice, all hosts have the majority's table" locks_are_repaired
echo 1 >"$cgroups/cgroup.kill"
rm -f /tmp/image?
ok "no kernel warning" no_warning
