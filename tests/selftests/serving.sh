# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Scenarios for the verdict on three hosts that run libpaxos or Redis.  The caller sources hosts.sh,
# and defines these functions of a host: claims_health, writes, pid_of, kill_server and serve.

can_serve() { [[ $(px "$1" -j status kv --check) = *'"can_serve":true'* ]]; } # host

is_unable() { # host
	! claims_health "$1" && ! can_serve "$1" && ! px "$1" -t 0.1 wait kv ready &&
		px "$1" stats --prometheus | grep '^paxos_can_serve.* 0$'
}

all_work() {
	local host
	for host in 1 2 3; do
		comes_true 30 claims_health $host && writes $host &&
			comes_true 10 px $host status kv --strict || return
	done
}

# no_alarm HOSTS COMMAND...: every interface of HOSTS claims to serve while the command runs.
no_alarm() {
	local host job samples=0 alarms=0
	"${@:2}" &
	job=$!
	while kill -0 $job 2>/dev/null; do
		for host in $1; do
			samples=$((samples + 1))
			claims_health "$host" && can_serve "$host" && continue
			alarms=$((alarms + 1))
			px "$host" status kv --check
		done
		usleep 100000
	done
	echo "$alarms alarms in $samples samples"
	wait $job && [ $alarms = 0 ] && [ $samples -ge 6 ]
}

lose_leader() { ip link set v1 down && writes 2 && writes 3 && [ "$(leader 2)" != 1 ]; }

election_is_quiet() {
	local status=0
	# The election can end just before host 1 notices its isolation, so wait for that too.
	lead 1 && no_alarm "2 3" lose_leader && comes_true 5 is_unable 1 || status=1
	ip link set v1 up && all_work && return $status
}

# Each host offers its values at once, and the links need several stall limits to carry them.
saturate() {
	local host jobs=() job padding began=$SECONDS
	printf -v padding %02000d 0
	for host in 1 2 3; do
		lines_of "$padding" 400 | px $host -t 60 propose kv --lines >/dev/null &
		jobs+=($!)
	done
	for job in "${jobs[@]}"; do wait "$job" || return; done
	[ $((SECONDS - began)) -ge 7 ]
}

load_is_quiet() {
	local status=0
	netem 3 rate 4mbit && no_alarm "1 2 3" saturate || status=1
	netem 3 off
	all_work && return $status
}

hung_disk_is_noticed() {
	lead 1 && dmsetup suspend disk3 && values 1 1500 && comes_true 10 is_unable 3 &&
		claims_health 2 && writes 2
}

is_needed() { refuses 3 "no other host is ready to serve" px "$1" -t 3 wait kv safe-to-stop; }

reboot_without_program() { # host
	px "$1" wait kv safe-to-stop && kill_server "$1" &&
		refuses 4 application px "$1" status kv --check && stop_node "$1" &&
		start_node "$1" 3 && px "$1" wait kv ready &&
		refuses 3 "is stopped" px "$1" -t 3 wait kv restored &&
		refuses 4 "is stopped" px 1 status kv --strict
}

paused_is_busy() {
	px 1 wait kv safe-to-stop && kill -STOP "$(pid_of 2)" && is_needed 1 && writes 1 &&
		comes_true 10 refuses 4 application-busy px 2 -j status kv --check &&
		refuses 0 "on node 2 is running, but" px 1 status kv &&
		lacks 'node 2.*start it' px 2 status kv
}

check_false_alarms() {
	ok "no host is declared unable to serve during an election" election_is_quiet
	ok "nor under a load that saturates the links" load_is_quiet
}

check_programs() {
	ok "the reboot checks fail if the program does not return" reboot_without_program 3
	ok "a paused program is busy, and cannot take over" paused_is_busy
	kill -CONT "$(pid_of 2)"
	ok "it can when it continues" px 1 -t 10 wait kv safe-to-stop
	ok "a killed one cannot" eval 'kill_server 2 && is_needed 1'
	ok "all work when the programs are back" eval 'serve 2 && serve 3 && all_work'
}
