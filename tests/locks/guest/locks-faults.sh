# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2016 # the shells of checks and commands expand their variables
#
# Kills, stops or blocks each process of job a in each phase, with and without a partition.  The
# variable seed selects the combinations and their timing; the size long runs all of them.
#
# Host 4 is a client on a second network.  It sends its echo requests to all hosts, so two hosts that
# answer cause a duplicate.  The time to live of a reply names the host.

. ./locks/locks-lib.sh

floating=10.2.0.100
recovery=15	# seconds
jobs=(- a b c)

add_clients_network() {
	local i
	modprobe tun && ip link add br1 up type bridge || return
	for i in 1 2 3 4; do
		ip link add w$i up master br1 type veth peer name eth1 netns n$i &&
			at $i ip link set eth1 up && at $i ip address add 10.2.0.$i/24 dev eth1 &&
			at $i sysctl -qw net.ipv4.ip_default_ttl=10$i || return
	done
	at 4 ip neigh replace $floating lladdr ff:ff:ff:ff:ff:ff dev eth1 nud permanent
}

remove_clients_network() {
	local i
	for i in 1 2 3 4; do
		ip link del w$i && at $i sysctl -qw net.ipv4.ip_default_ttl=64 || return
	done
	ip link del br1
}

start_client() {
	(enter client && exec nsenter --net=/run/netns/n4 ping -i 0.1 $floating) >replies 2>&1 &
}

# The client's summary counts the duplicates.
had_one_server() {
	kill -INT "$(<"$cgroups/client/cgroup.procs")" && eventually grep 'packets transmitted' replies &&
		lacks 'DUP|duplicates' cat replies
}

# The host that answers runs its command.
is_served() {
	local host
	host=$(at 4 ping -c 1 -W 1 $floating | sed -n 's/.*ttl=10\(.\).*/\1/p') && [ -n "$host" ] &&
		holds "$(now_ms) - $(recorded "${jobs[host]}" last) < 500"
}

start_server() { # node, shell command
	local job=${jobs[$1]}
	local runs='read -r pid _ <$JOB && read -r _ _ state _ </proc/$pid/stat && [ $state = S -o $state = R ]'
	rm -f /dev/shm/paxos-lock.*
	(enter "$job" && JOB=$job PAXOS_STATE_DIR=$records/$job.state exec \
		nsenter --net="/run/netns/n$1" paxosctl lock kv x --address $floating/24 \
		--check 'exec sleep 0.9' --check-holder "$runs" --check-start 2 --stop-timeout 3 \
		-- sh -c "${2:-exec witness run $job}") >"$job.log" 2>&1 &
	# shellcheck disable=SC2004 # locks-lib.sh declares this array as associative
	wrapper[$job]=$!
}

b_waits() { start_server 2 && eventually has_requests 2 "$1"; } # requests

phase_waiting() {
	start_server 3 && starts c && start_server 1 && eventually has_requests 2 2 && b_waits 3
}

phase_holding() { start_server 1 "$@" && starts a && b_waits 2; } # [shell command]

phase_forked() { phase_holding 'witness run a &'; }

phase_stopping() {
	phase_holding 'trap "" TERM; witness run a; exec sleep 1000' && mkdir a.state &&
		touch a.state/kv.standby && eventually grep 'giving up' a.log
}

pid_for() { # process
	case $1 in
	wrapper) echo "${wrapper[a]}" ;;
	command) cat "$cgroups"/a/paxos-lock.*/command/cgroup.procs ;;
	check) pid_of a sleep ;;
	*) pid_of a "paxos-$1" ;;
	esac | grep -m 1 .
}

inject() { # action process
	local pid
	pid=$(pid_for "$2") || return
	case $1 in
	kill) kill -KILL "$pid" ;;
	stop) kill -STOP "$pid" ;;
	block) block_process "$pid" ;;
	esac
}

# A killed process that cannot exit keeps the lock on a host with a quorum, and raises an alert.
survives() { # seed action process phase partition
	RANDOM=$1 && shift
	local overdue
	overdue=$(table_field 1 overdue) && lead $((RANDOM % 3 + 1)) && start_client && "phase_$3" &&
		usleep $((RANDOM * 20)) && eventually inject "$1" "$2" || return
	[ "$4" = connected ] || cut_off 1
	[ "$3" != waiting ] || signal TERM c
	sleep $recovery
	if ! is_served; then
		[[ "$1 $2 $4" =~ ^block\ (command|keeper)\ connected$ ]] &&
			is $((overdue + 1)) table_field 1 overdue && unblock_processes &&
			comes_true 3 is_served || return
	fi
	had_one_server
}

combinations=()
for combination in {kill,stop,block}\ {wrapper,command,keeper,guard,check}\ {waiting,holding,forked,stopping}\ {connected,partitioned}; do
	# No check runs during a stop, and the wrapper exits with the first process.
	[[ $combination =~ check\ stopping|wrapper\ forked ]] || combinations+=("$combination")
done
rounds=16
[ "$size" != long ] || rounds=${#combinations[@]}

mkdir -p /dev/shm
begin_locks "faults of a lock's processes, with seed ${seed:-1}"
ok "the hosts get a second network" add_clients_network
for ((round = 0; round < rounds; round++)); do
	RANDOM=$((${seed:-1} * 1000 + round))
	index=$((RANDOM % ${#combinations[@]}))
	# shellcheck disable=SC2086 # several words
	scenario "${combinations[index]}" survives $RANDOM ${combinations[index]}
	combinations=("${combinations[@]:0:index}" "${combinations[@]:index+1}")
done
ok "the second network is removed" remove_clients_network
end_locks
