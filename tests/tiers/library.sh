# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of libpaxos.

add_tier test,ci library-model 45 "libpaxos on a model of the kernel: its limits and errors, and
	60 seeds of faults."
add_tier test,check library-backend 3 "The installed test backend, as an ordinary user: the guide's
	example tests, and the conformance suite."
add_tier test,check library-database 4 "The SQLite example on the test backend: common schemas,
	refused SQL, imports, damage, and upgrades from 0.3.0, 0.4.0 and the previous release."
add_tier check library 100 "A key-value server on libpaxos stays linearizable through kills, a
	partition, a replaced host and a salvage. The kernel passes the test backend's conformance
	suite."
add_tier lab library-health 90 "Health checks are right in an election, under load, on a hung disk,
	and with stopped or paused programs."
add_tier lab library-long 580 "libpaxos with lost and damaged snapshots, backups, full directories
	and a large transfer. Size: 64 MiB; with LONG=1, 640 MiB, and 100 kills."
add_tier lab library-mutants 200 "More seeds on the library's model, and the mutants of libpaxos,
	its test backend and the advice of paxosctl. The decoders of libpaxos are fuzzed. Size: 100
	seeds; with LONG=1, 5,000."
add_tier lab library-powercuts 500 "The key-value and SQLite examples survive power cuts. Size: 1
	cut each; with LONG=1, 10."
add_tier lab library-upgrade 220 "Programs and directories of 0.2.0, a rolling upgrade from 0.1.0,
	verified starts beside 0.4.0 and the previous release, and 80 submitters."
add_tier lab library-saturation 40 "A load that saturates the CPU makes no host unable to serve."
add_tier lab library-enroll 60 "create, join and a restore with a group of libpaxos programs."
add_tier none library-sqlite-scale 250 "Restarts and snapshot pauses of the SQLite example with 50
	and 500 MB."
add_tier none library-restart-loop 320 "The write rate of the SQLite example with 200 MB while a host
	is in a restart loop."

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
tier_library() { library_tests full 900 "conformance campaign"; }
tier_library-health() { library_tests full 900 health; }
tier_library-enroll() { library_tests full 600 "enroll restore"; }
tier_library-sqlite-scale() { with_module stock tests/library/system/sqlite scale; }

tier_library-restart-loop() {
	make -s -C userspace/lib && LD_LIBRARY_PATH=userspace/lib tests/library/system/restart-loop
}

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
	make -s -C tests/library fuzz SECONDS="$(sized 4 60)" || status=1
	tests/lab/run-mutants tests/library/backend/backend.mutants \
		userspace/tests/{application,log}.mutants && return $status
}

tier_library-powercuts() {
	local status=0
	with_module stock tests/library/system/powercuts "$(sized 1 10)" || status=1
	with_module stock tests/library/system/sqlite faults --rounds "$(sized 1 10)" &&
		return $status
}

verified_starts_beside() { # release
	local tools
	echo "# release $1"
	tools=$(tests/lab/released "$1" tools) &&
		make -s -C tests/library/guest build/kv-released RELEASED="$tools" &&
		library_tests full 900 mixed
}

tier_library-upgrade() {
	local status=0
	with_module stock tests/acceptance/installed/run --long || status=1
	verified_starts_beside 0.4.0 || status=1
	verified_starts_beside "$(previous_release)" || status=1
	with_module stock tests/system/upgrade/library && return $status
}
