#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download Debian 13's etcd into the cache, and print its path.  etcdctl is next to it.
#
# The packages are unpacked, not installed: installing them would start etcd as a service.
set -euo pipefail

. "$(dirname "$0")/../../lab/cache.sh"

make_etcd() { # final
	local mirror options=(-qq -o APT::Sandbox::User=root -o Acquire::Languages=none
		-o Acquire::Check-Valid-Until=false -o Acquire::Check-Date=false
		-o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work"
		-o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=-)
	say "fetching Debian 13's etcd"
	# shellcheck disable=SC2016 # apt expands it
	mirror=$(apt-get indextargets --format '$(REPO_URI)' "Origin: Debian" "Label: Debian" \
		"Identifier: Packages" | sed -n 1p)
	[ -n "$mirror" ] || die "apt lists no Debian mirror; run apt-get update"
	echo "deb $mirror trixie main" >"$work/sources.list"
	mkdir -p "$work"/{lists,archives}/partial "$work/out"
	(cd "$work" && apt-get "${options[@]}" update &&
		apt-get "${options[@]}" download etcd-server etcd-client) >&2 ||
		die "cannot download etcd of Debian 13 from $mirror"
	dpkg -x "$work"/etcd-server_*.deb "$work/root"
	dpkg -x "$work"/etcd-client_*.deb "$work/root"
	mv "$work"/root/usr/bin/{etcd,etcdctl} "$work/out"
}

directory=$(cached etcd-and-etcdctl-trixie make_etcd)
echo "$directory/etcd"
