#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Build the go-redis client, and print its path.  Exit with status 77 if that needs micromamba,
# and it is missing.
#
# Debian 12 and 13 lack go-redis 9, so the library is unpacked from Debian unstable.  It needs a
# newer Go than Debian 12's, which comes from conda-forge.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
. "$here/../../../lab/cache.sh"

build() { # final
	local package apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
		-o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o APT::Sandbox::User=root)
	command -v micromamba >/dev/null || { say "install micromamba, to get Go from conda-forge"; exit 77; }
	say "building the go-redis client"
	mkdir -p "$work/lists/partial" "$work/out"
	# shellcheck disable=SC2016 # apt-get expands it
	apt-get indextargets --format 'deb $(REPO_URI) sid main' "Identifier: Packages" "Component: main" \
		"Codename: $(. /etc/os-release && echo "$VERSION_CODENAME")" | head -n 1 >"$work/sources.list"
	(cd "$work" && "${apt[@]}" update && "${apt[@]}" download \
		golang-github-{redis-go-redis,cespare-xxhash-v2,dgryski-go-rendezvous}-dev) >"$work/log" 2>&1 ||
		die "cannot fetch go-redis: $(tail -n 3 "$work/log")"
	for package in "$work"/*.deb; do dpkg-deb -x "$package" "$work/root"; done
	# Without Go modules, an import path must exist with its major version.
	for package in "$work"/root/usr/share/gocode/src/github.com/{redis/go-redis/v9,cespare/xxhash/v2}; do
		[ -e "$package" ] || ln -s . "$package"
	done
	micromamba create -q -y -p "$work/conda" -c conda-forge go-nocgo >&2 || die "cannot install Go with micromamba"
	GO111MODULE=off CGO_ENABLED=0 GOPATH=$work/root/usr/share/gocode GOCACHE=$work/go \
		"$work/conda/bin/go" build -o "$work/out/go-redis" "$here/go-redis.go"
}

directory=$(cached "go-redis-$(sha256sum <"$here/go-redis.go" | cut -c -16)" build)
echo "$directory/go-redis"
