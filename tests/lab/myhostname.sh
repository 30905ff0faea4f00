#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Unpack systemd's NSS module for the host's own name into the lab's cache, and print the directory.
# Installing the package would change this machine's resolver.
set -euo pipefail

. "$(dirname "$0")/cache.sh"

unpack() { # final
	say "fetching libnss-myhostname"
	(cd "$work" && apt-get -qq download libnss-myhostname) >"$work/log" 2>&1 ||
		die "apt-get failed: $(tail -n 5 "$work/log")"
	dpkg-deb -x "$work"/*.deb "$work/package"
	mkdir -p "$work/out"
	find "$work/package" -name libnss_myhostname.so.2 -exec cp {} "$work/out" \;
}

cached "myhostname-$(getconf GNU_LIBC_VERSION | tr ' ' -)" unpack
