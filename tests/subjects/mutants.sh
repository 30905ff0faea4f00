# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Deliberate bugs, which the tests must catch.  tests/lab/README.md describes them.

part release replica 1200 background "The simulator and the unit tests catch bugs in the core and the lock machine." \
	make -s -C tests/sim mutants
part release journal 120 background "The journal's unit tests catch bugs in kmod/disk." \
	flock tests/kunit/disk tests/lab/run-mutants tests/kunit/disk/disk.mutants
part release library 120 background,docs "Bugs in libpaxos, in its test backend and in paxosctl." library_mutants
part release locks 340 - "The lock tests catch bugs in the module." tests/locks/mutants/run
part release slab 120 - "The guest of log/selftests exposes a write to freed memory, and a leak." slab_mutants
part release file-writes 240 - "disk/datasync exposes an omitted flush, FUA, fsync or length check." \
	datasync_mutants
part release powercuts 200 - "The power cuts expose an omitted flush or FUA." power_cut_mutants

library_mutants() {
	local status=0
	flock tests/library make -s -C tests/library mutants || status=1
	flock userspace tests/lab/run-mutants tests/library/backend/backend.mutants \
		userspace/tests/{application,log}.mutants && return $status
}

fails_slabs() { # mutant, a pattern for the guest's output
	local module output verdict=ok
	module=$(modules stock "tests/system/$1.mutant") || return
	if output=$(PARTS='' MODULES=$module checked_selftests FZPU "load errors" 2>&1) ||
		! grep -qE "$2" <<<"$output"; then
		verdict="not ok"
		echo "# ${output//$'\n'/$'\n'# }"
	fi
	echo "$verdict - $1 fails the guest"
}

slab_mutants() {
	fails_slabs use-after-free 'BUG kmalloc.*Poison overwritten' &&
		fails_slabs leak '^not ok .* freed all their memory'
}

fails_datasync() { # mutant, the test that must fail
	local module output verdict=ok
	module=$(modules stock "tests/system/$1.mutant") || return
	output=$(MODULES=$module PARTS=filesystems datasync_on stock 2>&1)
	grep -q "^not ok .* - $2" <<<"$output" || { verdict="not ok"; echo "# ${output//$'\n'/$'\n'# }"; }
	echo "$verdict - $1 fails the test '$2'"
}

datasync_mutants() {
	fails_datasync no-flush "without FUA, ext4 without a journal" &&
		fails_datasync no-fdatasync "with FUA, a commit to ext4" &&
		fails_datasync no-fsync "a commit to Btrfs" &&
		fails_datasync no-length-check "a partial write"
}

# The power cuts must catch a node that leaves writes in the disk's cache, and for the right
# reason: an acknowledged value or a promise is lost.
# A cut can keep every unflushed write, so allow many rounds.  The run ends at its first failure.
fails_powercuts() { # name, options of powercuts...
	tests/system/powercuts 20 --all "${@:2}" | sed 's/^/# mutant: /' | tee "$results/mutant"
	if grep -qE 'was acknowledged in slot|in which there was|state forgotten|copies .* are corrupt' "$results/mutant"; then
		echo "ok 1 - $1 fails the power cuts"
	else
		echo "not ok 1 - $1 fails the power cuts"
	fi
}

power_cut_mutants() {
	local module
	module=$(modules stock tests/system/no-fua.mutant) || return
	fails_powercuts "a module without REQ_FUA" --module "$module"
	module=$(modules stock tests/system/no-fdatasync.mutant) || return
	fails_powercuts "a module that does not flush a file" --module "$module" --file ext4 --alone
	fails_powercuts "a module that writes a file without FUA" --module "$module" --file ext4 \
		--alone --fua
}
