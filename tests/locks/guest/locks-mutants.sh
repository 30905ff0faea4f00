# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Each mutant of paxos_lock.ko must fail the scenario that its "Fails:" line names.
# tests/locks/mutants/run puts the mutants and their modules into /mutants.

. ./locks/locks-lib.sh

# Define the functions of the scenarios without running them.
only=none
. ./locks/locks-checks.sh
. ./locks/locks-escapes.sh
only=

# The clean-up attaches the nodes again, and requires that their tables are current and empty.
load_mutant() { # module
	local node
	for node in 1 2 3; do
		eventually is ok at $node lockcalls detach || return
	done
	eventually rmmod paxos_lock && insmod "$1" && clean_up
}

fails() { ! "$1" >failure 2>&1 && note "$(tail -n 1 failure)"; } # function

is_caught() { load_mutant "$1" && run_scenario fails "$2"; } # module function

try() { # mutant
	local function
	function=$(sed -n 's/^Fails: //p' "$1")
	ok "${1##*/} fails $function" is_caught "$1.ko" "$function"
}

# Its outer lineage never ends, so its module cannot be unloaded.
last=/mutants/lineage-loses-inner.mutant

begin_locks "mutants"
for mutant in /mutants/*.mutant; do
	[ "$mutant" = $last ] || try "$mutant"
done
try $last
