#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Unpack Debian 12's HAProxy into the lab's cache, and print the directory.  Installing the package
# would also start a service.
set -euo pipefail

. "$(dirname "$0")/../../lab/cache.sh"

unpack() { # final
	local package
	say "fetching HAProxy"
	(cd "$work" && apt-get -qq download haproxy liblua5.3-0 libopentracing1 libopentracing-c-wrapper0) \
		>"$work/log" 2>&1 || die "apt-get failed: $(tail -n 5 "$work/log")"
	for package in "$work"/*.deb; do dpkg-deb -x "$package" "$work/out"; done
}

cached haproxy unpack
