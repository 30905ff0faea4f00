# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the acceptance and system tests.

add_tiers check powercuts:130 interfaces:139 operator:76 docs:99 installed:64 speed:39
add_tiers lab powercuts-long:100 no-fua:100 powercuts-file:100 no-flush:100 \
	symbol-versions:100 toolchains:100 upgrades:100 secrets:100 hibernation:100 \
	vm-snapshots:100 boots:100 alerts:100 docs-applications:100 bpftrace:100 operator-long:100 \
	updates:100

tier_operator() { with_module stock tests/acceptance/operator/run 1-4; }
tier_docs() { with_module stock tests/acceptance/docs/run; }
tier_installed() { with_module stock tests/acceptance/installed/run; }

tier_interfaces() {
	make -s -C tests/library/guest build/kv && with_module stock tests/acceptance/interfaces/run
}

tier_speed() { with_module stock tests/bench/run quick; }
tier_powercuts() { with_module stock tests/system/powercuts 3; }
tier_powercuts-long() { with_module stock tests/system/powercuts 200; }
tier_powercuts-file() { with_module stock tests/system/powercuts 10 --file; }
tier_secrets() { with_module stock tests/system/secrets; }
tier_hibernation() { with_module stock tests/system/hibernate; }
tier_updates() { tests/system/updates; }

tier_docs-applications() {
	make -s -C tests/library/guest build/kv && with_module stock tests/acceptance/docs/run --applications
}

tier_alerts() { tests/system/alerts; }
tier_boots() { tests/system/boots "$(modules stock)/paxos.ko"; }
tier_bpftrace() { tests/system/bpftrace; }
tier_operator-long() { with_module stock tests/acceptance/operator/run 1-100 {103..175..6}; }

# The power cuts must catch a node that leaves writes in the disk's cache, and for the right
# reason: an acknowledged value or a promise is lost.
fails_powercuts() { # name, options of powercuts...
	tests/system/powercuts 3 --all "${@:2}" | sed 's/^/# mutant: /' | tee "$results/mutant"
	if grep -qE 'was acknowledged in slot|in which there was|state forgotten' "$results/mutant"; then
		echo "ok 1 - $1 fails the power cuts"
	else
		echo "not ok 1 - $1 fails the power cuts"
	fi
}

tier_no-fua() {
	local module
	module=$(modules stock tests/system/no-fua.mutant) || return
	fails_powercuts "a module without REQ_FUA" --module "$module"
}

tier_no-flush() {
	with_module stock fails_powercuts "a loop device that drops flushes" --file --no-flush
}

tier_symbol-versions() {
	local name="a new field in struct paxos_group changes no symbol version" headers plain mutated
	# Not modules(): prebuilt MODULES may be of other sources.
	headers=$(kernel_setting stock KERNELDIR) && plain=$(tests/lab/build-module "$headers") &&
		mutated=$(tests/lab/build-module "$headers" tests/system/private-field.mutant) || return
	echo "1..1"
	# Without CONFIG_MODVERSIONS every CRC is 0, and the comparison would prove nothing.
	if grep -qv '^0x00000000' "$plain/Module.symvers" &&
		diff "$plain/Module.symvers" "$mutated/Module.symvers" >&2; then
		echo "ok 1 - $name"
	else
		echo "not ok 1 - $name"
	fi
}

tier_toolchains() { tests/lab/install.sh toolchains && tests/system/toolchains && builds_for clang; }

tier_upgrades() {
	with_module stock tests/system/upgrade/hosts 7570b97 &&
		with_module stock tests/system/upgrade/hosts 0e419a1 &&
		with_module stock tests/system/upgrade/hosts 2bb225b
}

# Debian 12's kernel lacks CONFIG_VMGENID, so it cannot detect a restored snapshot.
tier_vm-snapshots() {
	with_module stock-trixie tests/system/hibernate --hypervisor --kernel stock-trixie
}
