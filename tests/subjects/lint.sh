# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The sources, the documents and the test harness.

# With an empty cache this is the longest part of CI, so it must start early.
part ci style 450 background,docs "checkpatch, sparse, shellcheck, ruff and mypy." tests/static/style
part ci static 12 host,docs "Generated files, citations, indexes, exports and mutants are up to date." \
	static_checks
part ci harness 20 host,docs "The power-cut model, the runners, the package lists and the assertions." \
	each "$(echo tests/lab/{selftest,test-{tiers,check,mutate,install}} tests/selftests/test-lib)" command
part ci history 1 docs "The clone is deep enough for the comparisons with the releases." has_history

static_checks() {
	tests/static/netlink-spec && tests/static/citations && tests/static/guides &&
		tests/static/extack-lengths && tests/static/index && tests/static/exports &&
		tests/static/phrases && tests/static/outcomes && unique_bench_functions &&
		[[ $(make -f Kbuild CONFIG_MODULES=y 2>&1) = *"requires a 64-bit kernel"* ]] &&
		echo "ok - a build for a 32-bit kernel is refused with the reason" &&
		tests/lab/run-mutants -n
}

# measure.sh sources these files into one shell, where a second definition replaces the first.
unique_bench_functions() {
	local name="the benchmark's scripts define each function once" twice
	twice=$(grep -ohE '^\w+\(\)' tests/bench/guest/*.sh tests/selftests/{bystanders,contention}.sh |
		sort | uniq -d | xargs)
	echo "${twice:+not }ok - $name${twice:+: $twice}"
}

# A tree without a repository cannot get the history, but a shallow clone can.
has_history() {
	local name="the git history has the releases"
	if lacks_history && [[ -e .git && $(git rev-parse --is-shallow-repository) = true ]]; then
		printf '%s\n' "not ok - $name" "# This clone is shallow. Run: git fetch --unshallow"
	else
		skip_without history "$name" || echo "ok - $name"
	fi
}
