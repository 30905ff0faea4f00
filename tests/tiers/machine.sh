# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the kernel's state machines.

add_tiers check machine:50
add_tiers lab machine-long:300 machine-debug:300 machine-operate:120 machine-powercuts:400

machine_tests() { in_guest stock "$1" 1800 "$2" --virtual-time --append clearcpuid=erms; }

tier_machine() { machine_tests full machine; }
tier_machine-long() { machine_tests lab machine-long; }
tier_machine-operate() { machine_tests lab machine-operate; }
tier_machine-powercuts() { with_module stock tests/system/machine-powercuts "$(sized 4 10)"; }
tier_machine-debug() { selftests debug small 3600 "load machine-reloads teardown" --cpus 2; }
