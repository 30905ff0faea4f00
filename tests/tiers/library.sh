# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of libpaxos.

add_tiers test library-model:30 library-backend:3
add_tiers check library-model:30 library:69 library-backend:3
add_tiers lab library-advice:100 library-long:100 library-recovery:100 \
	library-transfer:100 library-powercuts:100 library-programs:100 library-sqlite:100 \
	library-sqlite-scale:100 library-upgrade:100 library-model-long:100
background_tiers+=(library-model library-model-long)

library_tests() { # size, timeout, parts in tests/library/guest, guest's options...
	local parts
	read -ra parts <<<"${PARTS:-$3}"
	make -s -C tests/library/guest &&
		PARTS='' in_guest stock "$1" "$2" "${parts[*]/#/../library/}" --virtual-time \
			--append clearcpuid=erms --file tests/library/guest:/library "${@:4}"
}

tier_library-backend() { tests/library/backend/run; }
tier_library-model() { make -s -C tests/library check; }
tier_library() { library_tests full 900 "conformance campaign"; }
tier_library-advice() { userspace/tests/application-mutants && library_tests full 900 advice; }
tier_library-long() { library_tests long 3600 "conformance campaign"; }
tier_library-recovery() { library_tests full 900 "recovery backup space"; }
tier_library-transfer() { library_tests long 3600 transfer --memory 4096; }

tier_library-model-long() {
	make -s -C tests/library check SEEDS="1 5000" && make -s -C tests/library mutants &&
		tests/library/backend/mutants && make -s -C tests/library fuzz SECONDS=60
}

tier_library-powercuts() {
	make -s -C tests/library/guest && with_module stock tests/library/system/powercuts 10
}

tier_library-sqlite() { with_module stock tests/library/system/sqlite faults; }
tier_library-sqlite-scale() { with_module stock tests/library/system/sqlite scale; }
tier_library-programs() { with_module stock tests/acceptance/installed/run --long; }

tier_library-upgrade() {
	make -s -C tests/library/guest && with_module stock tests/system/upgrade/library
}
