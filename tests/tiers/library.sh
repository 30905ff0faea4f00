# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of libpaxos.  tests/library/README.md describes them.

add_tiers test library-model:30 library-backend:3 library-database:4
add_tiers check library-model:30 library:69 library-backend:3 library-database:4
add_tiers lab library-long:580 library-mutants:200 library-powercuts:500 library-upgrade:230 \
	library-saturation:40 library-enroll:40
[ -z "${LONG-}" ] || add_tiers lab library-sqlite-scale:1200
need history library-upgrade
background_tiers+=(library-model library-mutants)

library_tests() { # size, timeout, parts in tests/library/guest, guest's options...
	local parts
	read -ra parts <<<"${PARTS:-$3}"
	PARTS='' in_guest stock "$1" "$2" "${parts[*]/#/../library/}" --virtual-time \
		--append clearcpuid=erms --file tests/library/guest:/library "${@:4}"
}

tier_library-backend() { tests/library/backend/run; }
tier_library-database() { tests/library/database/run; }
tier_library-model() { make -s -C tests/library check; }
tier_library() { library_tests full 900 "conformance campaign health"; }
tier_library-enroll() { library_tests full 600 enroll; }
tier_library-sqlite-scale() { with_module stock tests/library/system/sqlite scale; }

tier_library-saturation() {
	in_guest stock full 600 ../library/saturation --file tests/library/guest:/library
}

tier_library-long() {
	local usual="conformance-full controls recovery backup space advice transfer"
	library_tests "$(sized full long)" 10800 "$usual $(sized '' campaign)" --memory 4096
}

tier_library-mutants() {
	local status=0
	make -s -C tests/library check SEEDS="$(sized '61 160' '1 5000')" &&
		make -s -C tests/library mutants || status=1
	[ -z "${LONG-}" ] || make -s -C tests/library fuzz SECONDS=60 || status=1
	tests/lab/run-mutants tests/library/backend/backend.mutants \
		userspace/tests/application.mutants && return $status
}

tier_library-powercuts() {
	local status=0
	with_module stock tests/library/system/powercuts "$(sized 1 10)" || status=1
	with_module stock tests/library/system/sqlite faults --rounds "$(sized 1 10)" &&
		return $status
}

tier_library-upgrade() {
	local status=0
	with_module stock tests/acceptance/installed/run --long || status=1
	with_module stock tests/system/upgrade/library && return $status
}
