# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The kernel's state machines.

part check quick 33 - "Order, restarts, new hosts, readiness, unloading, rollbacks and wrong set-ups." \
	machine_tests full machine
part release long 450 - "A state survives 20 leader failures, a burst and a blank replacement." \
	machine_tests lab machine-long
part release operate 110 - "A tie-breaker, a salvage, a small journal, wrong settings and a full blocklist." \
	machine_tests lab machine-operate
part release large 150 - "A state of 64 MiB is checkpointed and restored under load." \
	machine_tests lab machine-large --memory "$(sized 3072 10240)" \
	--append "clearcpuid=erms state_mib=$(sized 64 256)"
part release powercuts 200 - "A state keeps every applied update through power cuts." \
	with_module stock tests/system/machine-powercuts "$(sized 4 10)"

machine_tests() { in_guest stock "$1" 1800 "$2" --virtual-time --append clearcpuid=erms "${@:3}"; }
