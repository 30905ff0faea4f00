# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Everything at once, for KCSAN.  Three hosts run a log (kv), a state machine (sm) and locks (lk),
# and a fourth joins and leaves kv.  modules/paxos_races.c adds the kernel's users.
#
# The activities disturb each other, so an attempt may fail.  A round lasts until each has succeeded.
# It then deletes the namespaces under load, and unloads the modules.  Rounds repeat for $seconds.

groups=(kv sm lk)
timing="--heartbeat 1000 --election 8000"
patience=${patience:-900}
state=/tmp/races
counters=/sys/module/paxos_races/parameters
variants=("" "--learn broadcast" "" "--mode basic")

modprobe brd rd_nr=12 rd_size=20480
modprobe null_blk nr_devices=5 gb=1 memory_backed=1 irqmode=2 completion_nsec=200000
mount -t cgroup2 none /sys/fs/cgroup

# The disks of kv complete writes in an interrupt, and the RAM disks inside submit_bio().
device_of() { if (($2)); then echo "/dev/ram$((3 * $2 + $1))"; else echo "/dev/nullb$1"; fi; } # host index

format_node() { # host, index of the group, options...
	paxosctl format "$(device_of "$1" "$2")" --cluster "${uuid%?}$2" --size 16M --force "${@:3}"
}

add_node() { # host, index of the group
	local peer group=${groups[$2]} kinds=("--retain 3000 $variant" "--kernel machine" --locks)
	{
		echo group add "$group" --device "$(device_of "$1" "$2")" --listen "10.1.0.$1:740$2" \
			--key-file "$key_file" --next-key-file $state/key "$timing" "${kinds[$2]}"
		for peer in 1 2 3; do
			[ $peer = "$1" ] || echo peer add "$group" $peer "10.1.0.$peer:740$2"
		done
	} | px "$1" -t 120 -B -
}

set_up() {
	local host index
	rm -rf $state && mkdir $state && (umask 077 && paxosctl genkey >$state/key) &&
		insmod /paxos.ko && insmod /paxos_lock.ko && network_up 4 || return
	for index in 0 1 2; do
		for host in 1 2 3; do
			format_node $host $index --node $host --voters 1,2,3 && add_node $host $index || return
		done
		px 1 -t 120 wait "${groups[index]}" ready || return
	done
	insmod /paxos_races.ko
}

# Activities.  Each attempt gets a random $host, and its number in $attempt.

batch() { printf '%s\n' "$@" | px "$host" -t 60 -B -; } # command...

do_proposals() { batch "bench kv --force --clients 256 --seconds 3" "propose kv x --client $host --seq $attempt"; }

do_long_values() { batch "bench kv --force --clients 2 --size 20000 --seconds 0.1" && sleep 10; }

# Some of these proposers are killed while they wait.
do_swarms() { timeout -s KILL 60 ./swarm kv 3 4 1 "$RANDOM" $state/answers /run/netns/n{1,2,3}; }

do_reads() { batch "barrier kv" "learn kv --raw --follow --count 50 --from $(chosen "$host")"; }

# Only the newest 1,024 slots are in memory.
do_disk_reads() { sleep 5 && (($(chosen "$host") - $(field "$host" first) > 1100)) && batch "learn kv --count 100"; }

do_status() { batch {status,stats,"member list"}" "{kv,sm,lk} status "stats kv --reset" "locks lk"; }

do_events() { px "$host" -t 10 monitor | grep .; }

do_trims() {
	local slot
	slot=$(($(chosen "$host") / 8)) && ((slot > 0)) &&
		batch "claim set kv races $slot" "trim kv $slot" "claim list kv"
	local status=$?
	batch "claim del kv races" && return $status
}

do_checkpoints() { batch "trim sm $(px "$host" -b barrier sm)" && sleep 15; }

do_reports() { at "$host" ./report send libpaxos 1 ""; }

do_disk_tests() { batch "wait lk safe-to-stop"; }

do_channels() {
	at $((host % 3 + 1)) timeout 12 ./channel echo races &
	sleep 3
	at "$host" timeout 9 ./channel ping races $((host % 3 + 1)) 2000 4
	local status=$?
	wait
	return $status
}

# Every node starts with both keys, so a restart cannot lock it out.
do_keys() {
	local first second
	first=$(px "$host" -b key add kv "$key_file" --idempotent) &&
		second=$(px "$host" -b key add kv $state/key --idempotent) &&
		batch "key use kv "{"$second","$first"}" --force" "key drop kv $second --force" \
			"key add kv $state/key"
}

do_members() {
	local id=$((attempt + 3)) status
	format_node 4 0 --node $id --join && add_node 4 0 &&
		batch "member add kv $id $(address 4)" "member promote kv $id"
	status=$?
	until batch "member remove kv $id --force --idempotent" || [ -e $state/stop ]; do sleep 1; done
	px 4 -t 120 group del kv && return $status
}

do_transfers() { sleep 15 && px "$host" -t 20 leader transfer "${groups[attempt % 3]}" "$host"; }

do_restarts() {
	sleep 25
	px "$host" -t 120 group del "${groups[attempt % 3]}" && add_node "$host" $((attempt % 3))
}

do_locks() { px "$host" lock lk x --wait 30 -- sh -c 'sleep 0.05 & wait'; }

do_rival_locks() { do_locks; }

# The holder cuts its own node off from the lock group, and must be killed.
do_fences() {
	local rule="dport 7402 blackhole"
	px "$host" lock lk y --wait 30 -- sh -c "ip rule add $rule; sleep 60 & wait"
	at "$host" ip -batch - <<<"rule del $rule" && dmesg | grep 'lost lock y' && sleep 15
}

mapfile -t activities < <(compgen -A function do_)

repeat() { # activity
	local host attempt successes=0
	for ((attempt = 1; ; attempt++)); do
		[ ! -e $state/stop ] || return 0
		host=$((RANDOM % 3 + 1))
		if "$1" >/dev/null 2>>"$state/$1.log"; then
			echo $((++successes)) >"$state/$1"
		fi
		sleep $((1 + RANDOM % 4))
	done
}

# Print the successes of each activity, and fail if one has none.
progress() {
	local file count status=0
	for file in "${activities[@]/#/$state/}" "$counters"/*; do
		read -r count 2>/dev/null <"$file" && ((count)) || count=0 status=1
		file=${file##*/}
		printf ' %s=%s' "${file#do_}" "$count"
	done
	return $status
}

all_at_once() {
	local activity end=$((SECONDS + patience))
	for activity in "${activities[@]}"; do
		repeat "$activity" >/dev/null 2>&1 &
	done
	until progress >/dev/null || ((SECONDS > end)); do sleep 5; done
	progress || for activity in "${activities[@]}"; do
		[ -e "$state/$activity" ] || tail -v -n 3 "$state/$activity.log"
	done
	touch $state/stop
	printf 'netns del n%s\n' 1 2 3 4 | ip -batch -
	wait
	progress
}

unload() {
	comes_true 120 rmmod paxos_lock && comes_true 120 rmmod paxos_races && comes_true 120 rmmod paxos
}

kcsan_count() { sed -n "s/^$1: //p" /sys/kernel/debug/kcsan; }

# Print the first report of each pair of functions.
print_races() {
	dmesg | awk '/BUG: KCSAN/ { on = !seen[$0]++ } /Reported by Kernel/ { on = 0 } on { print "#", $0 }'
}

ok "KCSAN models weak memory" is Y cat /sys/module/kcsan/parameters/weak_memory
began=$SECONDS
for ((round = 1; !failures && (round == 1 || SECONDS - began < ${seconds:-0}); round++)); do
	uuid=$(</proc/sys/kernel/random/uuid)
	variant=${variants[(round - 1) % ${#variants[@]}]}
	ok "round $round: the groups start${variant:+, with $variant}" set_up
	((!failures)) || break
	ok "round $round: every activity succeeds" all_at_once
	echo "#$(progress)"
	ok "round $round: the modules unload" unload
	ok "round $round: the kernel has reported no race or other bug" no_warning
	print_races
	dmesg -c >/dev/null
done
echo "# $((SECONDS - began)) s on $(nproc) CPUs, with $(kcsan_count setup_watchpoints) watchpoints"
