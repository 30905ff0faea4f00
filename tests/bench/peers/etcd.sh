#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download Debian 13's etcd into the cache, and print its path.
#
# The package is unpacked, not installed: installing it would start etcd as a service.
set -euo pipefail

. "$(dirname "$0")/../../lab/cache.sh"

make_etcd() { # final
	local mirror options=(-qq -o APT::Sandbox::User=root -o Acquire::Languages=none
		-o Acquire::Check-Valid-Until=false -o Acquire::Check-Date=false
		-o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work"
		-o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=-)
	say "fetching Debian 13's etcd-server"
	# shellcheck disable=SC2016 # apt expands it
	mirror=$(apt-get indextargets --format '$(REPO_URI)' "Origin: Debian" "Label: Debian" \
		"Identifier: Packages" | sed -n 1p)
	[ -n "$mirror" ] || die "apt lists no Debian mirror; run apt-get update"
	echo "deb $mirror trixie main" >"$work/sources.list"
	mkdir -p "$work"/{lists,archives}/partial "$work/out"
	(cd "$work" && apt-get "${options[@]}" update && apt-get "${options[@]}" download etcd-server) >&2 ||
		die "cannot download etcd-server of Debian 13 from $mirror"
	dpkg -x "$work"/etcd-server_*.deb "$work/root"
	mv "$work/root/usr/bin/etcd" "$work/out"
}

directory=$(cached etcd-trixie make_etcd)
echo "$directory/etcd"
