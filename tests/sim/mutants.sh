#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Test the tests: each file in mutants/ introduces a bug into the core, and the
# simulator or a KUnit suite must detect it.  Those in ../locks/sim/mutants/ do the same for
# the lock state machine.  See README.md.  The output is TAP.
#
#	mutants.sh [-s SEEDS] [MUTANT...]	build and run the mutants
#	mutants.sh -n [MUTANT...]		only check that they apply
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
top=$here/../..
seeds=300
action=run_all

while getopts s:n option; do
	case $option in
	s) seeds=$OPTARG ;;
	n) action=check_all ;;
	*) exit 2 ;;
	esac
done
shift $((OPTIND - 1))
[ $# -gt 0 ] || set -- "$here"/{.,machine,../locks/sim}/mutants/*.mutant
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree

header() { sed -n "s/^$1: //p" "$2"; }

# limited SECONDS COMMAND...: limit CPU time, which does not depend on the machine's load.
limited() (
	ulimit -c 0 -t "$1"
	exec "${@:2}"
)

# apply MUTANT: make $tree a mutated copy of the core, and list the changed files in $changed.
apply() {
	rm -rf "$tree"
	mkdir -p "$tree/kmod"
	cp -r --parents -t "$tree" kmod/core/{,*/}*.[ch] kmod/{lock,machine}/*.[ch] include
	changed=$(tests/lab/mutate "$tree" "$1")
}

check_all() {
	local verdict=ok

	tests/lab/mutate -n . "$@" || verdict="not ok"
	echo "1..1"
	echo "$verdict 1 - $# mutants apply"
	[ "$verdict" = ok ]
}

# build PROGRAM: compile the changed files, and take all other objects from the archive.  One file
# at a time and by relative path, so that ccache can keep the objects.
build() (
	cd "$tree"
	sources=$changed level=-O1
	# Optimizing the whole core would take longer than it saves.
	[[ $changed != *.h* ]] || sources=$(find kmod/core -name '*.c') level=-O0
	for file in $sources; do
		"${CC:-cc}" -std=gnu11 $level -w -c -o "${file%.c}.o" "$file" || exit
		objects+=("${file%.c}.o")
	done
	"${CC:-cc}" -s -o "$work/mutant" "${objects[@]}" "$here/build/$1.o" "$here/build/core.a" \
		-lsodium
)

prepare() { # mutant program
	apply "$1" && build "$2" && return
	echo "the mutant does not apply or does not compile"
	return 1
}

# The next four functions print a result, and succeed if the mutant was caught.
run_kunit() {
	local suite=$1 status=0 failed

	if [ ! -e "$work/passes-$suite" ] && ! "$here/build/kunit" "$suite" >"$work/log" 2>&1; then
		echo "KUnit suite $suite fails without the mutant"
		return 1
	fi
	touch "$work/passes-$suite"
	limited 60 "$work/mutant" "$suite" >"$work/log" 2>&1 || status=$?
	failed=$(sed -n '/^ *not ok/{s/^ *not ok [0-9]* *-* *//p;q}' "$work/log")
	# SIGABRT and SIGSEGV count as a catch; a timeout does not.
	case $status in 134 | 139) failed=${failed:-crashed} ;; esac
	echo "KUnit suite $suite: ${failed:-no case failed (exit status $status)}"
	[ -n "$failed" ]
}

run_simulator() {
	local options=(${1:+--with "$1"}) program=${2:-sim} first=${3:-1} status=0 caught seed

	limited 240 "$work/mutant" --seeds "$first..$((first + seeds - 1))" "${options[@]}" \
		>"$work/log" 2>&1 || status=$?
	caught=$(sed -n '/^seed /{p;q}' "$work/log")
	if [ -z "$caught" ]; then
		echo "none of $seeds seeds failed (exit status $status)"
		return 1
	fi
	seed=${caught#seed }
	seed=${seed%%[!0-9]*}
	if ! "$here/$program" --seed "$seed" "${options[@]}" >"$work/log" 2>&1; then
		echo "seed $seed fails without the mutant"
		return 1
	fi
	echo "${caught:0:150}"
}

# A mutant of the lock machine must fail the check or the test case that its header names.
run_locks() {
	local program=sim-locks expected result

	expected=$(header Fails "$1")
	[[ $expected != *_* ]] || program=unit-locks
	if ! apply "$1" ||
		! make -s -C "$here" "mutant-$program" TREE="$tree" MUTANT="$work/mutant" \
			CHANGED="$changed"; then
		result="the mutant does not apply or does not compile"
	elif [ $program = sim-locks ]; then
		result=$(run_simulator "$(header With "$1")" $program "$(header Seed "$1")") ||
			expected=
	elif "$here/$program" >"$work/log" 2>&1; then
		result=$(limited 60 "$work/mutant" 2>&1 | grep -m1 "^not ok.* $expected")
	else
		result="$program fails without the mutant"
	fi
	echo "${result#not ok * - }"
	[[ -n $expected && $result = *" $expected"* ]]
}

run_one() {
	local suite parts program=sim

	if [[ $1 = */locks/sim/mutants/* ]]; then
		run_locks "$1"
		return
	fi
	suite=$(header KUnit "$1")
	parts=$(header With "$1")
	if [ -n "$suite" ]; then
		prepare "$1" kunit && run_kunit "$suite" || return
		[ -n "$parts" ] || return 0
	fi
	[[ $1 != */machine/mutants/* ]] || program=sim-machine
	prepare "$1" $program && run_simulator "$parts" $program "$(header Seed "$1")"
}

run_all() {
	local mutant result verdict number=0 survived=0

	flock "$here" make -s -C "$here" sim sim-locks unit-locks sim-machine \
		build/{sim.o,sim-machine.o,core.a}
	! grep -q '^KUnit: ' "$@" || flock "$here" make -s -C "$here" build/kunit
	echo "1..$#"
	for mutant; do
		verdict=ok
		result=$(run_one "$mutant") || { verdict="not ok"; survived=$((survived + 1)); }
		echo "$verdict $((++number)) - $(basename "$mutant" .mutant) # ${result//$'\n'/; }"
	done
	echo "# $# mutants, $survived survived"
	[ "$survived" = 0 ]
}

realpath -e -- "$@" >"$work/mutants"
mapfile -t mutants <"$work/mutants"
cd "$top"
$action "${mutants[@]}"
