#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Install the job queue libraries, and print the directory for NODE_PATH.
#
# Celery, RQ and Sidekiq are Debian 12's packages.  The npm packages are those of package-lock.json,
# and go into the lab's cache.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../lab/cache.sh"

make_modules() { # final
	say "installing BullMQ and Bull"
	mkdir "$work/out"
	cp "$here"/package{,-lock}.json "$work/out"
	(cd "$work/out" && npm ci --engine-strict --ignore-scripts --omit=optional --no-audit --no-fund) \
		>"$work/log" 2>&1 || die "npm failed: $(tail -n 5 "$work/log")"
}

"$here/../../lab/install.sh" apps >&2
command -v npm >/dev/null || die "npm is missing; install Node.js 26"
directory=$(cached "redis-apps-$(sha256sum <"$here/package-lock.json" | cut -c -16)" make_modules)
echo "$directory/node_modules"
