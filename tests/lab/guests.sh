# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Helpers that run tests in guests.  A KERNEL is a name that lab/kernel.sh accepts.

# Several subjects run these selftest files.
cluster_files="load errors cluster loss partition consumer contexts limits"

kernel_setting() { # kernel variable
	local directory
	directory=$(tests/lab/kernel.sh "$1") && (. "$directory/env" && echo "${!2}")
}

modules() { # kernel [mutant]: prints their directory
	local headers
	if [ "$*" = stock ] && [ -n "${MODULES-}" ]; then
		realpath -e "$MODULES"
	else
		headers=$(kernel_setting "$1" KERNELDIR) && tests/lab/build-module "$headers" "${@:2}"
	fi
}

with_module() { # kernel command...
	local directory
	directory=$(modules "$1") && "${@:2}" --module "$directory"
}

in_guest() { # kernel, small|full|lab|long, timeout, selftest files, guest's options...
	local kernel=$1 size=$2 timeout=$3 parts=${PARTS:-$4} directory file files=()
	shift 4
	directory=$(modules "$kernel") || return
	for file in "$directory"/*.ko; do
		files+=(--file "$file:/")
	done
	tests/lab/guest tap --kernel "$kernel" --memory 1536 --timeout "$timeout" "${files[@]}" \
		--file userspace/paxosctl/paxosctl:/bin/paxosctl \
		--file /usr/bin/setpriv:/bin/setpriv-full --file /usr/bin/unshare:/bin/unshare-full \
		--file tests/selftests:/selftests "$@" tests/selftests/start "$size" "$parts"
}

# The disks are small because formatting 64 MiB takes a second.
selftests() { in_guest "$@" --disk 24M --disk 24M --disk 24M --disk 24M --disk 24M; }

builds_for() { # kernel
	modules "$1" >/dev/null &&
		echo "ok 1 - the modules build for $(kernel_setting "$1" KERNEL_RELEASE) without warnings"
}
