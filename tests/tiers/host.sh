# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers that test the sources on the host.

add_tier test,check tools 45 "Parsing and output of paxosctl, configuration files, and inspect on
	corrupt images."
add_tier test,ci tools-files 25 "Manual pages, completion, metrics, compiler flags, make install and
	the systemd unit."
add_tier test,check core 60 "Each safety rule, the codecs and replay, with sanitizers. The real
	journal on a RAM disk, with power cuts."
add_tier test,ci released-cores 25 "Released cores deliver a log like the current one, and interface
	numbers are unchanged."
add_tier test,check seeds 25 "100 simulator seeds, 40 with ordered streams and the lock machine's unit
	tests pass, and the core's directories depend one way."
add_tier test,ci static 12 "The files generated from the YNL specification are up to date.
	Citations lead somewhere, reason codes and tiers are documented, and netlink errors fit
	their 79 bytes. The selftest contexts calls every exported function. Every mutant applies."
add_tier test,ci harness 20 "The power-cut model, the package lists, the counting of results, the
	mutants' runner, and the selftests' assertions."
add_tier ci simulator 90 "Whole clusters with their disks and networks, generated from seeds."
add_tier ci explore 45 "Every schedule of three replicas within small budgets is safe."
# With an empty cache this is the longest tier, so it must start early.
add_tier ci style 450 "checkpatch, sparse, shellcheck, ruff and mypy find nothing."
add_tier ci history 1 "The clone is deep enough for the comparisons with the releases."
add_tier ci fuzz 50 "Hostile messages, peers, disks and configuration files."
add_tier lab mutants 900 "The simulator and the unit tests catch deliberate bugs in the core and the
	lock machine."
add_tier lab disk-mutants 120 "The journal's unit tests catch deliberate bugs in kmod/disk."
add_tier lab explore-long 300 "The exhaustive search with larger budgets, and the mutants that it
	must catch."
add_tier lab simulator-long 300 "More seeds of the simulator, and more bit flips."
add_tier lab salvage 200 "Salvage after a zeroed block on each of three disks, and its mutants.
	Size: 60 combinations; with LONG=1, 300."
add_tier ci released-options 30 "Command lines and configuration files parse as in the previous
	release; with LONG=1, as in each release since 0.3.0."

background_tiers+=(core simulator explore seeds style released-options mutants disk-mutants
	simulator-long explore-long salvage)

tier_tools() { flock userspace make -s -C userspace check-units; }
tier_tools-files() { flock userspace make -s -C userspace check-files; }
tier_seeds() { make -s -C tests/sim test; }

# A tree without a repository cannot get the history, but a shallow clone can.
tier_history() {
	local name="the git history has the releases"
	if lacks_history && [[ -e .git && $(git rev-parse --is-shallow-repository) = true ]]; then
		printf '%s\n' "not ok - $name" "# This clone is shallow. Run: git fetch --unshallow"
	else
		skip_without history "$name" || echo "ok - $name"
	fi
}

tier_harness() {
	tests/lab/selftest && tests/lab/test-tiers && tests/lab/test-check &&
		tests/lab/test-mutate && tests/lab/test-install && tests/selftests/test-lib
}

tier_static() {
	tests/static/netlink-spec && tests/static/citations && tests/static/guides &&
		tests/static/extack-lengths && tests/static/index && tests/static/exports &&
		tests/static/phrases && tests/static/outcomes &&
		[[ $(make -f Kbuild CONFIG_MODULES=y 2>&1) = *"requires a 64-bit kernel"* ]] &&
		echo "ok - a build for a 32-bit kernel is refused with the reason" &&
		tests/lab/run-mutants -n
}

tier_core() { make -s -C tests/kunit user && make -s -C tests/kunit/disk check; }
tier_released-cores() { make -s -C tests/kunit/released check; }
tier_fuzz() { make -s -C tests/fuzz fuzz SECONDS="$(sized 4 10)"; }
tier_explore() { make -s -C tests/explore check; }
tier_simulator() { make -s -C tests/sim variants; }
# shellcheck disable=SC2046 # no word with LONG=1
tier_released-options() { userspace/tests/released-options $(sized "$(previous_release)" ""); }
tier_style() { tests/static/style; }
tier_explore-long() { make -s -C tests/explore lab; }
tier_simulator-long() { make -s -C tests/sim lab; }
tier_mutants() { make -s -C tests/sim mutants; }
tier_disk-mutants() { tests/lab/run-mutants tests/kunit/disk/disk.mutants; }

tier_salvage() {
	make -s -C userspace tests/test_salvage && userspace/tests/test_salvage "$(sized 60 300)" &&
		tests/lab/run-mutants userspace/tests/salvage.mutants
}
