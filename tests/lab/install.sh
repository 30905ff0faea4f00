#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Install the Debian or Ubuntu packages that building and testing paxos.ko need.
#
#	install.sh [--list] [build|test|lab|check|ci|kunit|kernels|arm64|bench|ansible|apps|disks|dns|pytest|sentinel|ssh|toolchains|ynl]...
#
# The default is build, test, lab, check, ci and kernels.  Missing packages are listed before they
# are installed; with --list, nothing is installed.  On other distributions, it prints the whole list
# and fails.  With PAXOS_LAB_INSTALL=no, all packages are assumed to be present.
set -euo pipefail

. "$(dirname "$0")/cache.sh"

tools="build-essential pkg-config libnl-3-dev libnl-genl-3-dev libblkid-dev uuid-dev libjansson-dev
	libncurses-dev libsodium-dev libxxhash-dev"

declare -A packages=(
	# the module and the tools; kernel.sh provides the kernel's headers
	[build]="$tools kmod libelf-dev libdw-dev pahole"

	# make test: unit tests, the manual, completion and the systemd unit
	[test]="$tools git python3 python3-yaml mandoc man-db zsh fish systemd"

	# make demo: guests
	[lab]="qemu-system-x86 kmod busybox-static bash-static iproute2 nftables dmsetup cpio xz-utils zstd python3
		 redis-tools e2fsprogs"

	# make check, in addition to the three above
	[check]="ccache"

	# CI and make release: the debug kernel, style, fuzzing, screens, Redis, released tools
	[ci]="git ccache linux-source flex bison bc lz4 libssl-dev
		 sparse clang-22 libclang-rt-22-dev llvm-22
		 bpftrace tmux python3-redis locales openssl tcl shellcheck flake8 mypy tcpdump libinih-dev
		 xfsprogs btrfs-progs rsync python3-pyroute2"

	# make kunit: User-mode Linux
	[kunit]="build-essential linux-source xz-utils flex bison bc git python3 rsync"

	# make bench: what it is compared with
	[bench]="build-essential libraft-dev libuv1-dev liblz4-dev openssl e2fsprogs xfsprogs"

	# the part redis/clients, which installs these itself
	[apps]="python3-celery python3-rq ruby-sidekiq"

	# tests/redis/failover --lab, likewise
	[sentinel]="php-cli php-predis"

	# tests/redis/redis-py, which installs these itself
	[pytest]="iproute2 mandoc python3-pytest python3-pytest-asyncio python3-pytest-timeout"

	# the part disk/reused
	[disks]="udev fdisk"

	# the part operate/setup
	[dns]="dnsmasq-base"

	# the part log/bench-hosts
	[ssh]="openssh-client dropbear-bin"

	# the part log/ynl
	[ynl]="python3-jsonschema"

	# the part packages/playbook
	[ansible]="ansible-core openssh-client"

	# make release TIER=kernels: other compilers
	[toolchains]="clang clang-22 musl-tools"

	# make release: whatever takes a chroot
	[kernels]="debootstrap"

	# make release TIER=kernels: cross-compiling for arm64, and its guests
	[arm64]="clang-22 gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm"
)

installed() { # prints the installed packages, and the names that they provide
	[ "$(distribution)" = other ] ||
		dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' |
		sed -n 's/^installed //p' | tr -s ', ' '\n'
}

apt() {
	DEBIAN_FRONTEND=noninteractive DEBCONF_NOWARNINGS=yes apt-get -qq -o DPkg::Lock::Timeout=600 \
		-o Dpkg::Use-Pty=0 "$@"
}

list_only=
[ "${1-}" != --list ] || { list_only=1; shift; }
[ $# -gt 0 ] || set -- build test lab check ci kernels
wanted=
for name; do
	[ -n "${packages[$name]-}" ] || die "unknown set '$name'; choose from: ${!packages[*]}"
	wanted+=" ${packages[$name]}"
done
[ "${PAXOS_LAB_INSTALL-}" != no ] || exit 0
mapfile -t missing < <(grep -oE '\S+' <<<"$wanted" | sort -u | grep -vxFf <(installed))
[ ${#missing[@]} -gt 0 ] || exit 0

if [ "$(distribution)" = other ]; then
	echo "install.sh: install the equivalents of these Debian packages for $(os_release NAME):"
	[[ " $* " != *" build "* ]] || missing+=("linux-headers-$(uname -r)")
else
	echo "install.sh: these packages are missing:"
fi
fmt -w 78 <<<"  ${missing[*]}"
[ -z "$list_only" ] || exit 0
[ "$(distribution)" != other ] ||
	die "only Debian's and Ubuntu's packages can be installed automatically"
[ "$(id -u)" = 0 ] || die "installing them requires root; run: sudo $0 $*"

echo "install.sh: installing them"
# Parts may install packages at the same time, and apt-get update does not wait for its lock.
exec 9<"$0"
flock 9
apt update || die "apt-get update failed: check the network and /etc/apt"
apt install --no-install-recommends "${missing[@]}" >/dev/null ||
	die "apt-get could not install these packages"
