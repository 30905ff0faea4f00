# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Run test tiers and add up their results.  Tier NAME is a function tier_NAME that prints TAP.
# The caller provides a directory for the logs in $results, and sets $verbose to show all output.

declare -A tier_sets tier_home tier_seconds tier_descriptions tier_needs
background_tiers=()

# add_tier SET[,SET] NAME SECONDS DESCRIPTION: the rough duration is shown in the list, and
# determines the order.  With the SET "none", the tier runs only if it is named.
add_tier() {
	local set
	for set in ${1//,/ }; do
		tier_sets[$set]+=" $2"
	done
	tier_home[$2]=${1%%,*} tier_seconds[$2]=$3
	tier_descriptions[$2]=${4:?tier $2 has no description}
}

# need PREREQUISITE NAME...: skip these tiers on a host that lacks it; see cache.sh.
need() {
	local name
	for name in "${@:2}"; do
		tier_needs[$name]+=" $1"
	done
}

run_or_skip() { # name
	local prerequisite
	for prerequisite in ${tier_needs[$1]-}; do
		! skip_without "$prerequisite" "$1" || return 0
	done
	"tier_$1"
}

in_background() { [[ " ${background_tiers[*]} " = *" $1 "* ]]; } # name

# tiers_of SET...: print the names, the longest tier first, so that the lanes finish together.  The
# background tiers come last, so that they remain to fill the time in which guests sleep.
tiers_of() {
	local set name
	for set; do
		for name in ${tier_sets[$set]-}; do
			in_background "$name"
			echo "$? ${tier_seconds[$name]} $name"
		done
	done | sort -s -k1,1nr -k2,2nr | cut -d' ' -f3
}

# set_of NAME SET: print SET if the tier belongs to it, and otherwise the tier's first set.
set_of() { if [[ "${tier_sets[$2]-} " = *" $1 "* ]]; then echo "$2"; else echo "${tier_home[$1]}"; fi; }

# describe_tiers SET: only the lines that begin a tier begin with a letter.
describe_tiers() {
	local name line label
	for name in $(tiers_of "$1" | sort); do
		printf -v label '%-22s %4d s' "$name" "${tier_seconds[$name]}"
		while read -r line; do
			printf '%-30s %s\n' "$label" "$line"
			label=
		done < <(tr -s '\t\n' ' ' <<<"${tier_descriptions[$name]}" | fmt -w 69)
	done
}

# sized USUAL FULL: print the size of a campaign, which is FULL only with LONG=1.
sized() { if [ -n "${LONG-}" ]; then echo "$2"; else echo "$1"; fi; }

# Create a directory for $results, and print its name.
new_results() { mkdir -p build/logs && mktemp -d "$PWD/build/logs/$(date +%Y%m%d-%H%M%S).XXX"; }

# Print the hash of the checked-out commit's tree; fail if any file differs from it.
clean_tree() {
	local changes
	changes=$(git status --porcelain 2>/dev/null) && [ -z "$changes" ] && git rev-parse 'HEAD^{tree}'
}

# keep_passes DIRECTORY: record there the tiers that pass while the sources stay as they are now.
keep_passes() {
	tested_tree=$(clean_tree) && mkdir -p "$1/$tested_tree" && passes=$1/$tested_tree
}

# resume NAME...: take the results of the tiers that have passed before, so that no lane runs them.
resume() {
	local name
	for name; do
		[[ -n ${passes-} && -s $passes/$name ]] || continue
		mkdir "$results/$name" && cp "$passes/$name" "$results/$name/counts" &&
			echo "== $name: passed earlier on this commit"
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

# run_tier NAME: run the tier, and record its log and its counts.  A tier that exits with an
# error without reporting a failed test, or reports no test at all, counts as one failure.
run_tier() {
	local name=$1 log=$results/$1/log began=$SECONDS status passed failed skipped cpu unmet
	[ -z "${verbose-}" ] || echo "== $name: started"
	(
		export PAXOS_LAB_COSTS=${COSTS:+$COSTS/$name}
		(run_or_skip "$name")
		status=$?
		times >"$log.times"
		exit $status
	) 2>&1 | tee "$log" |
		if [ -n "${verbose-}" ]; then sed -u "s/^/[$name] /"; else cat >/dev/null; fi
	status=${PIPESTATUS[0]}
	unmet=$(check_plans "$log")
	[ -z "$unmet" ] || echo "$unmet" >>"$log"
	cpu=$(tr ms '  ' <"$log.times" | awk '{ s += 60 * ($1 + $3) + $2 + $4 } END { printf "%.0f", s }')
	skipped=$(grep -acE '^ *ok\b.*# *(SKIP|skip)\b' "$log")
	passed=$(($(grep -acE '^ *ok\b' "$log") - skipped))
	failed=$(grep -acE '^ *not ok\b' "$log")
	((failed > 0 || (status == 0 && passed + skipped > 0))) || failed=1
	echo "$passed $failed $skipped $((SECONDS - began)) $cpu" >"$results/$name/counts"
	if [ -n "${passes-}" ] && [ "$(clean_tree)" = "$tested_tree" ]; then
		rm -f "$passes/$name"
		((failed > 0 || passed == 0)) || cp "$results/$name/counts" "$passes/$name"
	fi
	{
		flock 9
		[[ $failed = 0 || -n ${verbose-} ]] || grep -avE '^ *ok\b' "$log" | sed "s/^/[$name] /"
		printf '== %-23s %4d passed, %d failed, %d skipped, %d s, %d s of CPU time\n' \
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
	echo "   $SECONDS s: $finished of $# tiers are done${running:+; running${running#,}}"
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

# lane NAME...: run the tiers that no other lane has taken.
lane() {
	local name
	for name; do
		mkdir "$results/$name" 2>/dev/null || continue
		run_tier "$name"
	done
}

# summarize NAME...: print the first failures and the totals; fail if any test failed.  The
# failures are repeated here because CI may keep only the end of the output.
summarize() {
	local name log passed failed skipped totals=(0 0 0)
	for name; do
		log=$results/$name/log
		if ! read -r passed failed skipped _ 2>/dev/null <"$results/$name/counts"; then
			passed=0 failed=1 skipped=0
			echo "== $name FAILED: it did not run to its end"
		elif [ "$failed" != 0 ]; then
			echo "== $name FAILED: see $log"
			{ grep -aE -m 5 -A 12 '^ *not ok\b|^guest: ' "$log" || tail -n 5 "$log"; } |
				sed "s/^/[$name] /"
		fi
		((totals[0] += passed, totals[1] += failed, totals[2] += skipped))
	done
	! lacks_history ||
		echo "== WARNING: this tree lacks the git history, so nothing was compared with a release"
	echo "== finished in $SECONDS s; the logs are in $results"
	printf '%d passed, %d failed, %d skipped\n' "${totals[@]}"
	[ "${totals[1]}" = 0 ]
}
