#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Install the Debian packages that building and testing paxos.ko need.
#
#	install.sh [--list] [build|test|lab|check|kernels|arm64|bench|apps|disks|node|pytest|sentinel|toolchains]...
#
# The default is build, test, lab, check and kernels.  Missing packages are
# listed before they are installed; with --list, nothing is installed.
set -euo pipefail

tools="build-essential pkg-config libnl-3-dev libnl-genl-3-dev libblkid-dev uuid-dev libjansson-dev
	libncurses-dev libsodium-dev libxxhash-dev"

# A name that contains "*" stands for the newest matching package.
declare -A packages=(
	# make: the module and the tools
	[build]="$tools kmod linux-headers-6.1.0-*-cloud-amd64"

	# make test: unit tests, the manual, completion and the systemd unit
	[test]="$tools git python3 python3-yaml mandoc man-db zsh fish systemd"

	# make demo: guests
	[lab]="qemu-system-x86 kmod busybox-static bash-static iproute2 nftables dmsetup cpio xz-utils zstd python3
		 redis-tools e2fsprogs"

	# make check and make lab: the debug kernel, style, fuzzing, screens, Redis, released tools
	[check]="git ccache linux-source-6.1 flex bison bc lz4 libelf-dev libssl-dev
		 sparse clang libclang-rt-14-dev llvm
		 bpftrace tmux python3-redis locales openssl tcl shellcheck pyflakes3 mypy tcpdump libinih-dev"

	# make bench: what it is compared with
	[bench]="build-essential libraft-dev libuv1-dev liblz4-dev e2fsprogs"

	# the tier redis-clients, which installs these itself
	[apps]="python3-celery python3-rq ruby-sidekiq"
	[node]="nodejs npm"

	# tests/redis/failover --lab, likewise
	[sentinel]="php-cli php-predis"

	# tests/redis/redis-py, which installs these itself
	[pytest]="iproute2 mandoc python3-pytest python3-pytest-asyncio python3-pytest-timeout"

	# the tier reused, which installs these itself
	[disks]="udev fdisk"

	# make check-kernels: other compilers
	[toolchains]="clang musl-tools"

	# make check-kernels, and whatever takes a chroot
	[kernels]="debootstrap"

	# make check-kernels: cross-compiling for arm64, and its guests
	[arm64]="gcc-12-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm"
)

die() { echo "install.sh: $*" >&2; exit 1; }

installed() { # package (may hold a *): is it (or one of that name) installed?
	dpkg-query -W -f '${db:Status-Status}\n' "$1" 2>/dev/null | grep -qx installed
}

newest() { # package pattern with a *: the newest such package in the archive
	apt-cache pkgnames "${1%%\**}" | grep -x "${1/\*/[0-9]*}" | sort -V | tail -n 1
}

apt() {
	DEBIAN_FRONTEND=noninteractive DEBCONF_NOWARNINGS=yes apt-get -qq -o DPkg::Lock::Timeout=600 \
		-o Dpkg::Use-Pty=0 "$@"
}

list_only=
[ "${1-}" != --list ] || { list_only=1; shift; }
[ $# -gt 0 ] || set -- build test lab check kernels
missing=()
for tier; do
	[ -n "${packages[$tier]-}" ] || die "unknown set '$tier'; choose from: ${!packages[*]}"
	for package in ${packages[$tier]}; do
		installed "$package" || [[ " ${missing[*]-} " = *" $package "* ]] ||
			missing+=("$package")
	done
done
[ ${#missing[@]} -gt 0 ] || exit 0

echo "install.sh: these Debian packages are missing:"
printf '  %s\n' "${missing[@]}"
[ -z "$list_only" ] || exit 0
[ "$(id -u)" = 0 ] || die "installing them requires root; run: sudo $0 $*"

apt update || die "apt-get update failed: check the network and /etc/apt"
names=()
for package in "${missing[@]}"; do
	case $package in
	*\**)	found=$(newest "$package")
		[ -n "$found" ] || die "no package $package in the archive: is this Debian 12?"
		names+=("$found") ;;
	*)	names+=("$package") ;;
	esac
done
apt install --no-install-recommends "${names[@]}" >/dev/null ||
	die "apt-get could not install: ${names[*]}"
echo "install.sh: installed ${names[*]}"
