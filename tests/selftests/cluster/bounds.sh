# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2030,SC2031 # each test runs in a subshell of its own
# No local user can exhaust the host: the bounds of paxos(4) on memory and CPU time.  Run in a guest
# with --virtual-time and one CPU.  Size "small", for the debug kernel, runs the tests that compare
# no times.

disk_of() { echo "/dev/ram$(($1 - 1))"; }

users=1234
cgroups=/sys/fs/cgroup
member=(setpriv-full --reuid 65534 --regid "$users" --clear-groups)

sockets() { "${member[@]}" /selftests/sockets "$@"; }
figure() { echo "# $*" | tee -a /tmp/figures; }
free_kib() { awk '/^MemFree/ { print $2 }' /proc/meminfo; }
vmalloc_kib() { awk '/^VmallocUsed/ { print $2 }' /proc/meminfo; }
charged_kib() { echo $(($(<"$cgroups/$1/memory.current") >> 10)); } # cgroup
enter() { mkdir -p "$cgroups/$1" && echo $BASHPID >"$cgroups/$1/cgroup.procs"; } # cgroup
in_cgroup() ( enter "$1" && "${@:2}" )
engines() { grep -lx "paxos/$1" /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3; } # regex
nice_of() { cut -d' ' -f19 "/proc/$1/stat"; } # pid
status_of() { json_value "$2" "$(paxosctl -j status "$1")"; } # group field

set_up() {
	[ -d /sys/module/paxos ] || insmod /paxos.ko
	rmmod brd 2>/dev/null
	modprobe brd rd_nr=32 rd_size=262144 && ip link set lo up || return
	[ -e $cgroups/cgroup.procs ] || mount -t cgroup2 none $cgroups
	echo +memory +cpu >$cgroups/cgroup.subtree_control
}

# Print the commands that start a group on the loopback interface.
node_commands() { # group disk node voters cluster size
	echo "format $(disk_of "$2") --cluster $5 --node $3 --voters $4 --size $6 --force"
	echo "group add $1 --device $(disk_of "$2") --listen 127.0.0.1:$((7500 + $2))" \
		"$security $timing --gid $users --gid-snapshots"
}

lone_voter() { # group disk [size]
	node_commands "$1" "$2" 1 1 new "${3:-16M}" | paxosctl -B - >/dev/null &&
		paxosctl -t 60 wait "$1" ready >/dev/null
}

three_voters() { # number: the groups are gNUMBER-1 to gNUMBER-3
	local i j cluster
	cluster=$(</proc/sys/kernel/random/uuid)
	for i in 1 2 3; do
		node_commands "g$1-$i" $(($1 * 3 + i)) $i 1,2,3 "$cluster" 16M
		for j in 1 2 3; do
			[ $i = $j ] || echo "peer add g$1-$i $j 127.0.0.1:$((7500 + $1 * 3 + j))"
		done
	done | paxosctl -B - >/dev/null && paxosctl -t 60 wait "g$1-1" ready >/dev/null
}

stop_groups() {
	cat /proc/[0-9]*/comm 2>/dev/null | sed -n 's,^paxos/,group del ,p' | paxosctl -B - >/dev/null
}

with_groups() { # test...: stops the groups that it has started
	local status=0
	"$@" || status=$?
	stop_groups && return $status
}

no_quorum() { three_voters 0 && paxosctl group del g0-2 && paxosctl group del g0-3; }

# flood ARGUMENTS...: a user in the cgroup "flood" queues requests, until this subshell exits or
# end_flood is called.  Sets $queued and $refusal_us.
flood() {
	: >/tmp/flood
	(enter flood && exec "${member[@]}" /selftests/sockets "$@" >/tmp/flood 2>&1) &
	flooder=$!
	trap end_flood EXIT
	comes_true 300 grep -q . /tmp/flood && cat /tmp/flood && read -r queued refusal_us </tmp/flood &&
		[ "$queued" -gt 0 ]
}

end_flood() {
	trap - EXIT
	kill "$flooder"
	wait "$flooder"
	return 0
} 2>/dev/null

# ---- memory

acknowledged_values_are_not_charged() { # values
	local i
	lone_voter kv 1 100M && mkdir $cgroups/small && echo 24M >$cgroups/small/memory.max || return
	for ((i = 0; i < $1; i += 100)); do
		in_cgroup small sockets commit kv 1 100 32768 || return
	done
	figure "after $1 values of 32 KiB, their sender is charged $(charged_kib small) KiB"
	(($(charged_kib small) < 2048))
}

backlog_is_charged_to_its_sender() {
	no_quorum &&
		flood values g0-1 8 256 32768 || return
	echo "charged: $(charged_kib flood) KiB"
	(($(charged_kib flood) > 45 * 1024)) && end_flood &&
		comes_true 20 says 0 status_of g0-1 pending && (($(charged_kib flood) < 2048))
}

deepest_bench_is_not_refused() {
	local json
	network_up 2 && format_disks 2 --size 250M && start_cluster 2 && netem 2 delay 5ms || return
	json=$(enter bench && px "$(leader 1)" -j bench kv --force --clients 4096 --size 32768 --seconds 0.3)
	local status=$?
	echo "$json; charged: $(charged_kib bench) KiB"
	netem 2 off
	[ $status = 0 ] && (($(json_value chosen "$json") >= 4096 && $(charged_kib bench) < 2048)) &&
		same_bytes
	status=$?
	stop_cluster 2 && return $status
}

# The newest values waited in the queue, and were copied.
same_bytes() {
	local last
	last=$(highest 2) && same_logs 2 $((last - 20))
}

large_values_are_refused_at_the_bound() {
	local before taken
	no_quorum && before=$(free_kib) && flood values g0-1 100 256 32768 || return
	taken=$(((before - $(free_kib)) >> 10))
	figure "100 sockets queue $((queued / 32)) MiB of values in $taken MiB;" \
		"a refusal takes $refusal_us us"
	((queued / 32 >= 145 && queued / 32 <= 160)) || return
	# MemFree omits the per-CPU lists of free pages, so it is off by up to 20 MiB.
	((taken <= 192 && refusal_us < 10000)) || return
	refuses 2 'the group has 160 MiB of requests queued' \
		"${member[@]}" paxosctl -t 1 propose g0-1 "$(printf '%32768s' x)" &&
		"${member[@]}" paxosctl claim set g0-1 mine 0 || return
	comes_true 5 says no-quorum status_of g0-1 state &&
		refuses 4 'no quorum' paxosctl -t 0.2 propose g0-1 "$(printf '%32768s' x)" || return
	local first=$queued
	end_flood && comes_true 20 says 0 status_of g0-1 pending &&
		flood values g0-1 100 256 32768 && is "$first" echo "$queued"
}

barriers_are_refused_at_the_bound() {
	no_quorum && flood barriers g0-1 400 256 && is 81920 echo "$queued"
}

# The requests and the values of one message share pages.  Each request costs 2 KiB.
stragglers_hold_little() {
	no_quorum && flood stragglers g0-1 25 200 200 && is 5000 echo "$queued" &&
		comes_true 5 says 5000 status_of g0-1 pending || return
	echo "charged: $(charged_kib flood) KiB"
	(($(charged_kib flood) < 2 * queued))
}

# with_suspendable_disk TEST: the group kv runs on the device mapper's device "slow".
with_suspendable_disk() {
	local status
	export DM_DISABLE_UDEV=1
	modprobe dm-mod && dmsetup create slow --table "0 65536 linear $(disk_of 1) 0" &&
		dmsetup mknodes || return
	# shellcheck disable=SC2317 # lone_voter calls it
	disk_of() { echo /dev/mapper/slow; }
	lone_voter kv 1 && ("$@")
	status=$?
	dmsetup resume slow && stop_groups && dmsetup remove slow && return $status
}

# The first claim waits for the disk, and the others wait for the first.
commands_are_refused_at_the_bound() {
	dmsetup suspend --nolockfs slow && flood claims kv 8 256 && is 1024 echo "$queued" &&
		refuses 2 'the group has 1024 commands' "${member[@]}" paxosctl -t 1 claim set kv x 0 &&
		{ paxosctl -t 0.3 claim set kv x 0 2>&1 | grep 'timed out'; }
}

# ---- fairness

consumer_passed() {
	dmesg | grep paxos_consumer: | tail -n 5
	dmesg | grep 'paxos_consumer: .* passed,' | tail -n 1 | grep -q ' 0 failed'
}

kernel_caller_succeeds() { # node
	at "$1" insmod /paxos_consumer.ko group=kv count=1 && comes_true 60 consumer_passed &&
		comes_true 60 rmmod paxos_consumer
}

# overtakes MODE FLOODED COMMAND...: the command ends long before a user's backlog does.
overtakes() {
	local left
	flood "$1" kv 320 256 && "${@:3}" && left=$(field "$2" pending) || return
	echo "$left requests are left"
	end_flood
	((left > queued / 2)) && comes_true 60 says 0 field "$2" pending
}

others_overtake_a_backlog() {
	local node other status
	network_up 3 && format_disks 3 --size 64M && options="--gid $users" start_cluster 3 &&
		node=$(leader 1) && other=$(follower 3) && netem 3 delay 50ms || return
	member=(nsenter "--net=/run/netns/n$node" "${member[@]}")
	overtakes values "$node" kernel_caller_succeeds "$node" &&
		overtakes barriers "$node" kernel_caller_succeeds "$node" &&
		overtakes values "$node" px "$node" -t 3 trim kv 1 &&
		overtakes values "$node" px "$node" -t 3 propose kv "from the administrator" &&
		overtakes barriers "$node" px "$node" -t 3 barrier kv &&
		overtakes barriers "$node" px "$other" -t 3 barrier kv &&
		overtakes values "$node" px "$node" -t 10 member remove kv "$other"
	status=$?
	netem 3 off
	stop_cluster 3 && return $status
}

# No timer may be needed to get the barriers that wait into the core.
waiting_barriers_follow_at_once() {
	local ms
	timing='--heartbeat 2000 --election 6000' lone_voter kv 1 &&
		ms=$(chrt -f 1 "${member[@]}" /selftests/sockets confirm kv 20 100) &&
		echo "$ms ms" && ((ms < 500))
}

# ---- cost

at_most_a_tenth_more() { # what, nanoseconds alone, nanoseconds beside them
	figure "a commit takes $2 ns alone, and $3 ns beside $1"
	(($3 * 10 <= $2 * 11))
}

idle_clients_cost_nothing() { # mode sockets commits
	local alone beside
	lone_voter kv 1 100M && alone=$(sockets idle kv 0 "$3") &&
		beside=$(sockets "$1" kv "$2" "$3") && at_most_a_tenth_more "$2 sockets ($1)" "$alone" "$beside"
}

idle_groups_cost_nothing() {
	local i alone beside
	lone_voter kv 1 && alone=$(sockets idle kv 0 1000) && stop_groups || return
	for ((i = 2; i <= 32; i++)); do
		node_commands "idle$i" $i 1 1 new 16M
	done | paxosctl -B - >/dev/null || return
	lone_voter kv 1 && sleep 1 && beside=$(sockets idle kv 0 1000) &&
		at_most_a_tenth_more "31 idle groups" "$alone" "$beside"
}

exits_cost_linear_time() { # sockets
	local few many
	no_quorum && few=$(sockets leave g0-1 $(($1 / 10)) 64) &&
		comes_true 20 says 0 status_of g0-1 pending && many=$(sockets leave g0-1 "$1" 64) || return
	figure "$(($1 / 10)) clients exit in $few us, and $1 in $many us"
	((many < 12 * few))
}

# ---- CPU time

# Eight busy tasks share one cgroup, like systemd's system.slice.  The clients stand in for remote
# ones, so they have real-time priority.
services_keep_a_share() {
	local i hogs=() clients=() pids hog engine quiet nices=
	for ((i = 0; i < 10; i++)); do
		three_voters $i || return
	done
	lone_voter quiet 31 && quiet=$(engines quiet) && mkdir $cgroups/services || return
	read -ra pids <<<"$(engines 'g.*' | xargs)"
	chrt -f -p 2 $BASHPID >/dev/null
	for ((i = 0; i < 8; i++)); do
		chrt -o 0 sh -c 'while :; do :; done' >/dev/null &
		hogs+=($!)
		echo $! >$cgroups/services/cgroup.procs
	done
	for ((i = 0; i < 10; i++)); do
		paxosctl bench "g$i-1" --force --clients 16 --size 32768 --seconds 0.8 >/dev/null 2>&1 &
		clients+=($!)
	done
	sleep 0.3
	hog=$(cpu_ns "${hogs[@]}") engine=$(cpu_ns "${pids[@]}")
	for ((i = 0; i < 10; i++)); do
		sleep 0.04
		nices+=" $(nice_of "$quiet")"
	done
	hog=$(($(cpu_ns "${hogs[@]}") - hog)) engine=$(($(cpu_ns "${pids[@]}") - engine))
	kill "${hogs[@]}"
	wait "${clients[@]}"
	figure "beside 30 busy engines, a cgroup keeps $((100 * hog / (hog + engine)))% of the CPU"
	echo "nice values of a quiet engine:$nices"
	((100 * hog / (hog + engine) >= 20)) && [ -z "${nices// -19/}" ]
}

# ---- containers

in_container() { nsenter -t "$container" -n "$@"; }

check_container() { # KiB of vmalloc memory before it started
	local engine taken
	comes_true 60 grep -q started /tmp/said || { cat /tmp/said; return 1; }
	grep -F 'not to node 2' /tmp/said && engine=$(engines kv) && sleep 2 || return
	taken=$(($(vmalloc_kib) - $1))
	figure "a container's group takes $taken KiB of vmalloc memory," \
		"and $(charged_kib box) KiB are charged"
	is 0::/box cat "/proc/$engine/cgroup" && is 5 nice_of "$engine" || return
	[ "$size" = small ] || ((taken > 1024 && 4 * $(charged_kib box) > 3 * taken)) || return
	# The log's values are the container's, even if they come from outside.  They have 6,400 KiB,
	# and memory.current includes up to 256 KiB that the CPU has charged in advance.
	taken=$(charged_kib box)
	in_cgroup outside in_container /selftests/sockets commit kv 1 200 32768 &&
		(($(charged_kib box) - taken > 6000 && $(charged_kib outside) < 2048)) &&
		is 5 nice_of "$engine"
}

container_pays_for_its_group() {
	local before container status
	paxosctl format "$(disk_of 32)" --cluster new --node 1 --voters 1 --size 16M --force &&
		chown 65534 "$(disk_of 32)" || return
	cat >/tmp/inside <<-EOF
		ip link set lo up
		add() { paxosctl group add kv --device $(disk_of 32) --listen 127.0.0.1:7400 "\$@"; }
		add --node 2
		add && paxosctl wait kv ready && echo started
		exec sleep 600
	EOF
	sleep 1
	before=$(vmalloc_kib)
	(enter box && renice 5 -p $BASHPID &&
		exec "${member[@]}" unshare -U -r -n sh /tmp/inside) >/tmp/said 2>&1 &
	container=$!
	check_container "$before"
	status=$?
	kill $container
	comes_true 60 rmdir $cgroups/box && is "" engines kv && chown 0 "$(disk_of 32)" && return $status
}

host_group_is_not_confined() {
	in_cgroup session lone_voter kv 1 && is 0::/ cat "/proc/$(engines kv)/cgroup" &&
		rmdir $cgroups/session
}

bound() { ok "$1" with_groups "${@:2}"; }

ulimit -n 20000
: >/tmp/figures
ok "RAM disks and cgroups" set_up
bound "a backlog is charged to its sender" backlog_is_charged_to_its_sender
ok "commands are refused at the bound, except the administrator's" \
	with_suspendable_disk commands_are_refused_at_the_bound
ok "a container's group is in its cgroup and is charged to it" container_pays_for_its_group
bound "the host's group is in no cgroup" host_group_is_not_confined
if [ "$size" = small ]; then
	bound "acknowledged values are not charged to their sender" \
		acknowledged_values_are_not_charged 100
	bound "many listeners are notified" eval 'lone_voter kv 1 && sockets listen kv 300 20'
	bound "clients exit with requests queued" eval 'no_quorum && sockets leave g0-1 30 64'
else
	bound "acknowledged values are not charged to their sender" \
		acknowledged_values_are_not_charged 1500
	bound "10,000 idle clients do not slow commits" idle_clients_cost_nothing idle 10000 1000
	bound "10,000 idle listeners do not slow commits" idle_clients_cost_nothing listen 10000 10000
	bound "idle groups do not slow commits" idle_groups_cost_nothing
	bound "exiting clients cost linear time" exits_cost_linear_time 1000
	bound "without a quorum, 100 sockets are refused at the bound" \
		large_values_are_refused_at_the_bound
	bound "barriers are refused at the bound" barriers_are_refused_at_the_bound
	bound "a value that outlives its neighbors holds no more than it costs" stragglers_hold_little
	bound "waiting barriers follow at once" waiting_barriers_follow_at_once
	ok "the deepest benchmark is not refused, and leaves no charge" deepest_bench_is_not_refused
	ok "the kernel, the administrator and peers overtake a user's backlog" others_overtake_a_backlog
	bound "30 busy engines leave a cgroup its share, and a quiet engine its priority" \
		services_keep_a_share
fi
ok "the kernel has not warned" no_warning
cat /tmp/figures
