# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers that test the sources on the host.

add_tiers test tools:98 core:110 seeds:40 static:5 harness:19
add_tiers check simulator:190 explore:46 core:110 style:220 fuzz:90 tools:98 static:5 \
	harness:19
add_tiers lab mutants:900 disk-mutants:120 explore-long:300 simulator-long:300 salvage:200
background_tiers+=(simulator explore core style mutants disk-mutants
	simulator-long explore-long salvage)

tier_tools() { make -s -C userspace check; }
tier_seeds() { make -s -C tests/sim test; }

tier_harness() {
	tests/lab/selftest && tests/lab/test-tiers && tests/lab/test-mutate &&
		tests/lab/test-install && tests/selftests/test-lib
}

tier_static() {
	tests/static/netlink-spec && tests/static/citations && tests/static/guides &&
		tests/static/extack-lengths && tests/static/index && tests/static/exports &&
		[[ $(make -f Kbuild CONFIG_MODULES=y 2>&1) = *"requires a 64-bit kernel"* ]] &&
		echo "ok - a build for a 32-bit kernel is refused with the reason" &&
		tests/lab/run-mutants -n
}

tier_core() {
	make -s -C tests/kunit user && make -s -C tests/kunit/disk check &&
		make -s -C tests/kunit/released check
}

tier_fuzz() {
	make -s -C tests/fuzz fuzz SECONDS="$(sized 4 10)" && make -s -C tests/library fuzz SECONDS=1
}

tier_explore() { make -s -C tests/explore check; }
tier_simulator() { make -s -C tests/sim check; }
tier_style() { tests/static/style; }
tier_explore-long() { make -s -C tests/explore lab; }
tier_simulator-long() { make -s -C tests/sim lab; }
tier_mutants() { make -s -C tests/sim mutants; }
tier_disk-mutants() { tests/lab/run-mutants tests/kunit/disk/disk.mutants; }

tier_salvage() {
	make -s -C userspace tests/test_salvage && userspace/tests/test_salvage "$(sized 60 300)" &&
		tests/lab/run-mutants userspace/tests/salvage.mutants
}
