#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download Debian unstable's NATS server into the cache, and print its path.
set -euo pipefail

. "$(dirname "$0")/unpack.sh"

make_nats() { # final
	unpack nats-server
	mv "$work/root/usr/sbin/nats-server" "$work/out"
}

directory=$(cached nats-server-sid make_nats)
echo "$directory/nats-server"
