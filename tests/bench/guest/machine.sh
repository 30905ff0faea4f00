# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A kernel state machine, compared with raw kernel proposals.  Every load gets a new group.

set_machine() { # node 0|1|learner
	at "$1" sh -c "echo $2 >/sys/module/paxos_bench/parameters/machine"
}

# The first load only warms up.
kernel_load() { # case, parameter, its arguments...
	in_kernel "$leader" "${@:2}" >/dev/null
	repeat in_kernel "$leader" "${@:2}" | record "$1"
}

proposals() { # case, RTT in us, depth, ms
	begin 64M
	[ "$2" = 0 ] || links "$2"
	kernel_load "proposals, $1" load "$3" 64 "$4"
	end
}

# A raw user that keeps a state must also apply its values in the order of the log.
learned_proposals() { # case, way
	begin 64M
	set_machine "$leader" learner
	kernel_load "proposals, learner, $1" updates "$2" 1 100
	set_machine "$leader" 0
	end
}

# A machine trims its log, so the nodes' logs cannot be compared.
updates() { # case, RTT in us, hosts with a machine, way, depth, ms
	local node
	options="--kernel machine" begin 256M
	for node in $(echo "$leader" "$follower" "$other" | cut -d' ' -f"1-$3"); do
		set_machine "$node" 1
	done
	[ "$2" = 0 ] || links "$2"
	kernel_load "updates, $1" updates "${@:4}"
	set_machine "$leader" 0
	perfect_links
	stop_cluster "$nodes"
	unset follower
}

scenario_machine() {
	proposals thread 0 0 100
	learned_proposals thread thread
	updates thread 0 1 thread 1 100
	proposals callback 0 1 100
	learned_proposals callback apply
	updates callback 0 1 apply 1 100
	updates sync 0 1 sync 1 100
	updates "three machines" 0 3 thread 1 100
	proposals "RTT 20 ms" 20000 1024 600
	updates "RTT 20 ms" 20000 3 apply 4096 600
}
