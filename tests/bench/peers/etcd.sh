#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download Debian unstable's etcd into the cache, and print its path.  etcdctl is next to it.
set -euo pipefail

. "$(dirname "$0")/unpack.sh"

make_etcd() { # final
	unpack etcd-server etcd-client
	mv "$work"/root/usr/bin/{etcd,etcdctl} "$work/out"
}

directory=$(cached etcd-and-etcdctl-sid make_etcd)
echo "$directory/etcd"
