# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the kernel's state machines.

add_tier check machine 55 "The life cycle of a kernel state machine: order, restarts, new hosts,
	readiness, unloading, rollbacks and wrong set-ups."
add_tier none machine-long 450 "A state of 4 MiB survives 20 leader failures, a burst of ten times
	the journal, and a blank replacement."
add_tier kernels machine-debug 500 "Loads and unloads of a state machine under traffic, on the
	debug kernel with two CPUs. Size: 24; with LONG=1, 100."
add_tier lab machine-operate 120 "A state machine's group with a tie-breaker, after a salvage, with
	a small journal and with wrong settings. A group for an exclusive pin. The example blocklist
	at its capacity."
add_tier lab machine-large 150 "A large state is checkpointed, and restored on a blank host, under
	load. Size: 64 MiB; with LONG=1, 256 MiB, in a guest of 10 GiB."
add_tier lab machine-powercuts 200 "A state of 4 MiB keeps every applied update through power cuts
	of one host and of all. Size: 4 cuts; with LONG=1, 10."

machine_tests() { in_guest stock "$1" 1800 "$2" --virtual-time --append clearcpuid=erms "${@:3}"; }

tier_machine() { machine_tests full machine; }
tier_machine-long() { machine_tests lab machine-long; }
tier_machine-operate() { machine_tests lab machine-operate; }
tier_machine-powercuts() { with_module stock tests/system/machine-powercuts "$(sized 4 10)"; }

tier_machine-large() {
	machine_tests lab machine-large --memory "$(sized 3072 10240)" \
		--append "clearcpuid=erms state_mib=$(sized 64 256)"
}

tier_machine-debug() {
	selftests debug small 3600 "load machine-reloads teardown" --cpus 2 \
		--append "rounds=$(sized 12 50)"
}
