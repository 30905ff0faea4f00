# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Unit tests and fuzzing, without a kernel.

part check core 86 host,background "Each safety rule, the codecs, replay, and the journal on a RAM disk." \
	core_tests
part check tools 43 host "Parsing and output of paxosctl, and inspect on corrupt images." \
	flock userspace make -s -C userspace check-units
part ci tools-files 25 host,docs "Manual pages, completion, metrics, make install and the systemd unit." \
	flock userspace make -s -C userspace check-files
part ci fuzz 40 - "Hostile messages, peers, disks and configuration files." \
	make -s -C tests/fuzz fuzz SECONDS="$(sized 2 10)"
part release salvage 150 background "Salvage after a zeroed block on each of three disks, and its mutants." \
	salvage_tests

core_tests() { make -s -C tests/kunit user && flock tests/kunit/disk make -s -C tests/kunit/disk check; }

salvage_tests() {
	flock userspace make -s -C userspace tests/test_salvage &&
		userspace/tests/test_salvage "$(sized 60 300)" &&
		flock userspace tests/lab/run-mutants userspace/tests/salvage.mutants
}
