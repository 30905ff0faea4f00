# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# libpaxos, the Python binding and the examples.

part check quick 41 - "A key-value server stays linearizable through faults. The conformance suite." \
	library_tests full 900 "conformance campaign"
part check backend 3 host,docs "The installed test backend: the guide's tests and the conformance suite." \
	flock userspace tests/library/backend/run
part check database 4 host "The SQLite example on the test backend." \
	flock userspace tests/library/database/run
part release model 40 host,background "Limits, errors and 60 seeds of faults on a model of the kernel." \
	flock tests/library make -s -C tests/library check
part release installed 65 docs "The installed examples and the Python binding work on the sandbox." \
	with_module stock tests/acceptance/installed/run
part release model-long 80 background "More seeds on the model, and fuzzing of the decoders." longer_model
part release long 500 - "Lost and damaged snapshots, backups and full directories." \
	library_tests full 10800 "conformance-full controls recovery backup space advice" --memory 4096
part release transfer 900 - "Snapshots of 64 and 640 MiB reach a new host, also over a lossy link." \
	library_tests full 10800 transfer --memory 4096
part release campaign 130 - "The key-value server with more kinds of fault and a larger state." \
	library_tests "$(sized lab long)" 10800 campaign --memory 4096
part release health 40 - "Health checks are right in an election, under load and on a hung disk." \
	library_tests full 900 health
part release enroll 60 - "create, join and a restore with libpaxos programs." library_tests full 600 "enroll restore"
part release saturation 40 - "A load that saturates the CPU makes no host unable to serve." \
	in_guest stock full 600 ../library/saturation --file tests/library/guest:/library
part release powercuts 500 docs "The key-value and SQLite examples survive power cuts." library_power_cuts
part bench sqlite-scale 250 - "Restarts and snapshot pauses of the SQLite example with 50 and 500 MB." \
	with_module stock tests/library/system/sqlite scale

library_tests() { # scale, timeout, files in tests/library/guest, guest's options...
	local files
	read -ra files <<<"${PARTS:-$3}"
	PARTS='' in_guest stock "$1" "$2" "${files[*]/#/../library/}" --virtual-time \
		--append clearcpuid=erms --file tests/library/guest:/library "${@:4}"
}

longer_model() {
	flock tests/library make -s -C tests/library check SEEDS="$(sized '61 160' '1 5000')" &&
		flock tests/library make -s -C tests/library fuzz SECONDS="$(sized 4 60)"
}

library_power_cuts() {
	local status=0
	with_module stock tests/library/system/powercuts "$(sized 1 10)" || status=1
	with_module stock tests/library/system/sqlite faults --rounds "$(sized 1 10)" &&
		return $status
}
