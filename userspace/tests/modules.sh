#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Kbuild, Kconfig and dkms.conf agree on the modules for a kernel: DKMS fails if one is missing.
cd "$(dirname "$0")/../.." || exit 1
. tests/selftests/lib.sh
kernel=$(mktemp -d)
trap 'rm -rf "$kernel"' EXIT
mkdir -p "$kernel/include/linux"

kbuild_modules() {
	# shellcheck disable=SC2016 # make expands this
	make -s --no-print-directory -f "$kernel/.config" -f Kbuild srctree="$kernel" KBUILD_EXTMOD=. \
		--eval 'print: ; @echo $(obj-m:.o=)' print
}

dkms_modules() {
	kernel_source_dir=$kernel kernelver=none \
		bash -c '. userspace/packaging/dkms.conf && echo "${BUILT_MODULE_NAME[*]}"'
}

# Inside a Linux tree, kmod/Kconfig runs its own copy of the probe.
kconfig_modules() {
	local probe
	probe=$(sed -n 's/.*[$](success,\(.*\))$/\1/p' kmod/Kconfig | sed "s|[$](srctree)|$kernel|")
	if grep -q =y "$kernel/.config" && sh -c "$probe"; then echo paxos paxos_lock; else echo paxos; fi
}

both_name() { # modules, .config, cgroup-defs.h
	echo "$2" >"$kernel/.config" && echo "$3" >"$kernel/include/linux/cgroup-defs.h" &&
		is "$1" kbuild_modules && is "$1" dkms_modules && is "$1" kconfig_modules
}

ok "cgroup.kill as in Linux 5.14" both_name "paxos paxos_lock" CONFIG_CGROUPS=y "CGRP_KILL,"
ok "cgroup.kill as in newer kernels" both_name "paxos paxos_lock" CONFIG_CGROUPS=y "int kill_seq;"
ok "no cgroup.kill" both_name paxos CONFIG_CGROUPS=y "CGRP_FREEZE,"
ok "no cgroups" both_name paxos "# CONFIG_CGROUPS is not set" "CGRP_KILL,"
finish
