# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Run the parts of tests/subjects, and add up their results.  A part is named SUBJECT/NAME.
# The caller provides a directory for the logs in $results, and sets $verbose to show all output.

declare -A part_size part_seconds part_flags part_description part_command
all_parts=()

# part SIZE NAME SECONDS FLAG[,FLAG]... DESCRIPTION COMMAND...: add a part to $subject.
#
# The command prints TAP.  SIZE is check, ci or release, or bench for a measurement.  The rough
# duration determines the order.  The flags are "-" or these:
#
#	root, history	skip the part without root, or without the git history
#	host		it needs neither root nor a guest, and make test runs it
#	background	it only computes, so it can run at low priority while guests sleep
#	docs		it reads or installs documents, so a change to them discards its recorded pass
#	+SET		it also needs this set of packages of install.sh
part() {
	local name=$subject/$2 flag='(root|history|host|background|docs|\+[a-z0-9]+)'
	[[ $# -ge 6 && $1 =~ ^(check|ci|release|bench)$ && $3 =~ ^[0-9]+$ &&
		$4 =~ ^(-|$flag(,$flag)*)$ && -z ${part_size[$name]-} ]] ||
		die "the row of $name is malformed or repeated; see part() in tests/lab/tiers.sh"
	all_parts+=("$name")
	part_size[$name]=$1 part_seconds[$name]=$3 part_flags[$name]=${4//,/ } part_description[$name]=$5
	printf -v "part_command[$name]" '%q ' "${@:6}"
}

load_subjects() {
	local file subject
	. tests/lab/guests.sh
	for file in tests/subjects/*.sh; do
		subject=$(basename "$file" .sh)
		# shellcheck source=/dev/null
		. "$file"
	done
}

has_flag() { [[ " ${part_flags[$2]} " = *" $1 "* ]]; } # flag, name

# sized USUAL FULL: print a count, which is FULL only with LONG=1.  It must not select other tests.
sized() { if [ -n "${LONG-}" ]; then echo "$2"; else echo "$1"; fi; }

# each "WORD..." COMMAND...: run the command with each word as its last argument; fail if any run fails.
each() {
	local word status=0
	for word in $1; do
		"${@:2}" "$word" || status=1
	done
	return $status
}

run_or_skip() { # name
	local prerequisite
	for prerequisite in history root; do
		! { has_flag $prerequisite "$1" && skip_without $prerequisite "$1"; } || return 0
	done
	eval "${part_command[$1]}"
}

# longest_first NAME...: print the names in that order, so that the lanes finish together.  The
# background parts come last, so that they remain to fill the time in which guests sleep.
longest_first() {
	local name
	for name; do
		has_flag background "$name"
		echo "$? ${part_seconds[$name]} $name"
	done | sort -s -k1,1nr -k2,2nr | cut -d' ' -f3
}

describe_parts() { # name...
	local name
	for name; do
		printf '%-24s %-7s %4d s  %s\n' "$name" "${part_size[$name]}" "${part_seconds[$name]}" \
			"${part_description[$name]}"
	done
}

# Create a directory for $results, and print its name.
new_results() { mkdir -p build/logs && mktemp -d "$PWD/build/logs/$(date +%Y%m%d-%H%M%S).XXX"; }

# tree_hash [PATHSPEC]...: print a hash of these committed files; fail if any has uncommitted changes.
tree_hash() {
	local changes
	changes=$(git status --porcelain -unormal -- "$@" 2>/dev/null) && [ -z "$changes" ] &&
		git ls-files --stage -- "$@" | git hash-object --stdin
}

code_hash() { tree_hash . ':!*.md' ':!userspace/man' ':!userspace/redis/*.[1-9]'; }

# keep_passes DIRECTORY: record there the parts that pass while the code stays as it is now.
keep_passes() {
	tested_code=$(code_hash) && passes=$1 && return
	echo "== no pass is recorded or reused: the code has uncommitted changes, or no repository"
}

# pass_file NAME: print the file for a pass of this part on the present tree; fail if it has none.
pass_file() {
	local key
	[ -n "${passes-}" ] && key=$(code_hash) && [ "$key" = "$tested_code" ] || return
	! has_flag docs "$1" || key=$(tree_hash) || return
	echo "$passes/$key/$1"
}

# record_pass NAME FILE: a power cut leaves either the whole record or none.
record_pass() {
	mkdir -p "${2%/*}" && cp "$results/$1/counts" "$2.new" && sync "$2.new" && mv "$2.new" "$2" &&
		sync "${2%/*}"
}

# resume NAME...: take the results of the parts that have passed before, so that no lane runs them.
resume() {
	local name file
	for name; do
		file=$(pass_file "$name") || continue
		[ -s "$file" ] || continue
		mkdir -p "$results/$name" && cp "$file" "$results/$name/counts" && echo "== $name: passed earlier"
	done
}

# check_plans LOG: report a failed test for each TAP plan that is not met.  A log may hold the
# output of several programs, each with its plan before its tests, after them, or not at all.
check_plans() {
	LC_ALL=C awk '
		function settle() {
			if (owed)
				print "not ok - the plan of " plan " tests was not met"
		}
		/^(not )?ok( |$)/ {
			if (owed) owed--; else ran++
			number = $(2 + ($1 == "not")) + 0
		}
		/^1\.\.[0-9]+/ {
			settle()
			plan = substr($1, 4) + 0
			owed = ran >= plan && (!number || number == plan) ? 0 : plan
			ran = 0
		}
		END { settle() }' "$1"
}

# run_part NAME: run the part, and record its log and its counts.  A part that exits with an
# error without reporting a failed test, or reports no test at all, counts as one failure.
# A failure in any kind of run discards all recorded passes of the part.
run_part() {
	local name=$1 log=$results/$1/log began=$SECONDS status passed failed skipped cpu unmet record
	record=$(pass_file "$name")
	[ -z "${verbose-}" ] || echo "== $name: started"
	(
		export PAXOS_LAB_COSTS=${COSTS:+$COSTS/${name/\//-}}
		(run_or_skip "$name")
		status=$?
		times >"$log.times"
		exit $status
	) 2>&1 | tee "$log" |
		if [ -n "${verbose-}" ]; then sed -u "s|^|[$name] |"; else cat >/dev/null; fi
	status=${PIPESTATUS[0]}
	unmet=$(check_plans "$log")
	[ -z "$unmet" ] || echo "$unmet" >>"$log"
	cpu=$(tr ms '  ' <"$log.times" | awk '{ s += 60 * ($1 + $3) + $2 + $4 } END { printf "%.0f", s }')
	skipped=$(grep -acE '^ *ok\b.*# *(SKIP|skip)\b' "$log")
	passed=$(($(grep -acE '^ *ok\b' "$log") - skipped))
	failed=$(grep -acE '^ *not ok\b' "$log")
	((failed > 0 || (status == 0 && passed + skipped > 0))) || failed=1
	echo "$passed $failed $skipped $((SECONDS - began)) $cpu" >"$results/$name/counts"
	if ((failed > 0)); then
		rm -f "$cache"/passed*/*/"$name"
	elif [[ $skipped = 0 && -n $record && $(pass_file "$name") = "$record" ]]; then
		record_pass "$name" "$record"
	fi
	{
		flock 9
		[[ $failed = 0 || -n ${verbose-} ]] || grep -avE '^ *ok\b' "$log" | sed "s|^|[$name] |"
		printf '== %-25s %4d passed, %d failed, %d skipped, %d s, %d s of CPU time\n' \
			"$name:" "$passed" "$failed" "$skipped" $((SECONDS - began)) "$cpu"
	} 9<"$results"
}

print_progress() { # name...
	local name finished=0 running=
	for name; do
		if [ -e "$results/$name/counts" ]; then
			((++finished))
		elif [ -e "$results/$name/log" ]; then
			running+=", $name ($(grep -acE '^ *(not )?ok\b' "$results/$name/log") tests)"
		fi
	done
	echo "   $SECONDS s: $finished of $# parts are done${running:+; running${running#,}}"
}

# with_progress SECONDS NAME...: copy the input, and print the progress when it pauses that long.
with_progress() {
	local line partial=
	while :; do
		if LC_ALL=C IFS= read -r -t "$1" line; then
			printf '%s\n' "$partial$line"
			partial=
		else
			[ $? -gt 128 ] || return 0
			partial+=$line
			print_progress "${@:2}"
		fi
	done
}

# lane NAME...: run the parts that no other lane has taken.
lane() {
	local name
	for name; do
		mkdir -p "$results/${name%/*}"
		mkdir "$results/$name" 2>/dev/null || continue
		run_part "$name"
	done
}

# summarize NAME...: print the first failures and the totals; fail if any test failed.  The
# failures are repeated here because CI may keep only the end of the output.
summarize() {
	local name log passed failed skipped seconds totals=(0 0 0) now=0 earlier=0
	for name; do
		log=$results/$name/log
		if ! read -r passed failed skipped seconds _ 2>/dev/null <"$results/$name/counts"; then
			passed=0 failed=1 skipped=0 seconds=0
			echo "== $name FAILED: it did not run to its end"
		elif [ "$failed" != 0 ]; then
			echo "== $name FAILED: see $log"
			{ grep -aE -m 5 -A 12 '^ *not ok\b|^guest: ' "$log" || tail -n 5 "$log"; } |
				sed "s|^|[$name] |"
		elif [ "$passed" = 0 ]; then
			echo "== WARNING: all tests of $name were skipped; see $log"
		fi
		if [ -e "$log" ]; then ((now += seconds)); else ((earlier += seconds)); fi
		((totals[0] += passed, totals[1] += failed, totals[2] += skipped))
	done
	! lacks_history ||
		echo "== WARNING: this tree lacks the git history, so nothing was compared with a release"
	((earlier == 0)) || echo "== the parts took $now s in this run, and the recorded passes $earlier s"
	echo "== finished in $SECONDS s; the logs are in $results"
	printf '%d passed, %d failed, %d skipped\n' "${totals[@]}"
	[ "${totals[1]}" = 0 ]
}
