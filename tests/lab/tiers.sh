# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Run test tiers and add up their results.  Tier NAME is a function tier_NAME that prints TAP.
# The caller provides an empty directory in $results.

declare -A tier_sets tier_seconds tier_descriptions tier_needs
background_tiers=()

# add_tier SET[,SET] NAME SECONDS DESCRIPTION: the rough duration only determines the order.
add_tier() {
	local set
	for set in ${1//,/ }; do
		tier_sets[$set]+=" $2"
	done
	tier_seconds[$2]=$3 tier_descriptions[$2]=${4:?tier $2 has no description}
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

# describe_tiers SET: only the lines that begin a tier begin with a letter.
describe_tiers() {
	local name line label
	for name in $(tiers_of "$1" | sort); do
		label=$name
		while read -r line; do
			printf '%-23s %s\n' "$label" "$line"
			label=
		done < <(tr -s '\t\n' ' ' <<<"${tier_descriptions[$name]}" | fmt -w 76)
	done
}

# sized USUAL FULL: print the size of a campaign, which is FULL only with LONG=1.
sized() { if [ -n "${LONG-}" ]; then echo "$2"; else echo "$1"; fi; }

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

# run_tier NAME: show the output as it arrives, and record the counts.  A tier that exits with an
# error without reporting a failed test, or reports no test at all, counts as one failure.
run_tier() {
	local name=$1 log=$results/$1/log began=$SECONDS status passed failed skipped cpu
	echo "== $name: started"
	(
		export PAXOS_LAB_COSTS=${COSTS:+$COSTS/$name}
		(run_or_skip "$name")
		status=$?
		times >"$log.times"
		exit $status
	) 2>&1 | tee "$log" | sed -u "s/^/[$name] /"
	status=${PIPESTATUS[0]}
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
	echo "== $name: $passed passed, $failed failed, $skipped skipped," \
		"$((SECONDS - began)) s, $cpu s of CPU time"
}

# lane NAME...: run the tiers that no other lane has taken.
lane() {
	local name
	for name; do
		mkdir "$results/$name" 2>/dev/null || continue
		run_tier "$name"
	done
}

# summarize NAME...: print a table, the failures and the totals; fail if any test failed.  The
# failures are repeated here because CI may keep only the end of the output.
summarize() {
	local name log passed failed skipped seconds cpu totals=(0 0 0) broken=()
	local row='%-24s %7s %7s %7s %7s %7s\n'
	# shellcheck disable=SC2059 # the format is above
	printf "\n$row" tier passed failed skipped seconds CPU
	for name; do
		# A tier that never finished has failed.
		read -r passed failed skipped seconds cpu < <(cat "$results/$name/counts" || echo 0 1 0 - -)
		# shellcheck disable=SC2059
		printf "$row" "$name" "$passed" "$failed" "$skipped" "$seconds" "$cpu"
		((totals[0] += passed, totals[1] += failed, totals[2] += skipped))
		[ "$failed" = 0 ] || broken+=("$name")
	done
	for name in "${broken[@]}"; do
		log=$results/$name/log
		{ grep -aE -m 5 -A 12 '^ *not ok\b|^guest: ' "$log" || tail -n 5 "$log"; } | sed "s/^/[$name] /"
	done
	echo "== finished in $SECONDS s"
	printf '%d passed, %d failed, %d skipped\n' "${totals[@]}"
	[ "${totals[1]}" = 0 ]
}
