# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Simulated clusters, and the exhaustive search.

part check seeds 25 host,background "140 seeds, the lock machine's unit tests, and the core's layers." \
	make -s -C tests/sim test
part ci simulator 61 background "Whole clusters with their disks and networks, generated from seeds." \
	make -s -C tests/sim variants
part ci explore 57 background "Every schedule of three replicas within small budgets is safe." \
	flock tests/explore make -s -C tests/explore check
part release simulator-long 300 background "More seeds." make -s -C tests/sim lab
part release explore-long 300 background "Larger budgets, and the mutants that the search must catch." \
	flock tests/explore make -s -C tests/explore lab
part release explore-full 600 background "The largest budgets." \
	flock tests/explore make -s -C tests/explore full
