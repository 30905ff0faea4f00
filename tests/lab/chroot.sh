#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Create or enter a minimal Debian chroot.
#
#	chroot.sh RELEASE [PACKAGE]...
#		print the directory of a chroot with minbase and these packages;
#		RELEASE is bookworm, trixie, sid or any other on the mirror; with the
#		suffix -security or -backports, packages come from that suite first
#	chroot.sh run [--gcc] [--bind SOURCE:DESTINATION]... DIRECTORY COMMAND [ARGUMENT]...
#		run a command in the chroot, as root; with --gcc, the host's GCC is
#		its default compiler
#
# A chroot is created from the host's apt mirror, cached, and never updated.
# `run` uses an overlay and private mount and PID namespaces, so it leaves no
# files, mounts or processes behind.  Only writes to a bound SOURCE persist.
set -euo pipefail

lab=$(cd "$(dirname "$0")" && pwd)
. "$lab/cache.sh"

# What apt must be told there: the machine's proxies; that a mirror's Release
# file may be past its date; and that no list but main's packages is wanted.
apt_configuration() {
	apt-config dump | grep -iE '^Acquire::.*proxy' || true
	cat <<-'END'
		Acquire::Check-Valid-Until "false";
		Acquire::Check-Date "false";
		Acquire::Languages "none";
		APT::Install-Recommends "false";
		DPkg::Use-Pty "false";
	END
}

make_base() { # final release
	local release=$2 from proxy
	from=$(mirror)
	[ -n "$from" ] || die "apt lists no Debian mirror; run apt-get update"
	say "bootstrapping $release; this takes one to three minutes"
	# wget, which it uses, knows apt's proxy by the environment alone.
	eval "$(apt-config shell proxy Acquire::http::Proxy)"
	[ -z "${proxy-}" ] || [ "$proxy" = DIRECT ] || export http_proxy=$proxy
	# In a namespace: what it mounts is not there when a killed one is removed.
	unshare --mount debootstrap --variant=minbase "$release" "$work/out" "$from" \
		>"$work/log" 2>&1 || die "debootstrap failed: $(tail -n 3 "$work/log")"
	apt_configuration >"$work/out/etc/apt/apt.conf.d/99lab"
	printf '#!/bin/sh\nexit 101\n' >"$work/out/usr/sbin/policy-rc.d" # starts no daemon
	chmod 755 "$work/out/usr/sbin/policy-rc.d"
	rm -rf "$work/out"/var/cache/apt/archives/*.deb
}

prefer_suite() { # tree suite
	local from
	case $2 in
	*-security)	from=$(mirror -security) ;;
	*)		from=$(mirror) ;;
	esac
	[ -n "$from" ] || die "apt lists no mirror for $2; run apt-get update"
	echo "deb $from $2 main" >>"$1/etc/apt/sources.list"
	echo "APT::Default-Release \"$2\";" >>"$1/etc/apt/apt.conf.d/99lab"
}

make_with() { # final base suite package...
	local base=$2 suite=$3
	shift 3
	say "installing $*"
	cp -a --reflink=auto "$base" "$work/out"
	[[ $suite != *-* ]] || prefer_suite "$work/out" "$suite"
	{
		inside "$work/out" "" -- apt-get -q update &&
		inside "$work/out" "" -- apt-get -q -y install "$@" &&
		inside "$work/out" "" -- apt-get clean
	} >"$work/log" 2>&1 || die "cannot install $*: $(tail -n 5 "$work/log")"
}

# In namespaces of their own: mount what a command wants to see, and run it.
enter() { # tree, scratch directory or "", source:destination..., --, command...
	local root=$1 scratch=$2
	shift 2
	if [ -n "$scratch" ]; then
		mkdir "$scratch/upper" "$scratch/work" "$scratch/root"
		mount -t overlay overlay "$scratch/root" \
			-o "lowerdir=$root,upperdir=$scratch/upper,workdir=$scratch/work"
		root=$scratch/root
	fi
	mount -t proc proc "$root/proc"
	mount --rbind /dev "$root/dev"
	while [ "$1" != -- ]; do
		mkdir -p "$root/${1#*:}"
		mount --bind "${1%%:*}" "$root/${1#*:}"
		shift
	done
	shift
	exec chroot "$root" /usr/bin/env -i HOME=/root TERM="${TERM-dumb}" LC_ALL=C.UTF-8 \
		PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
		DEBIAN_FRONTEND=noninteractive "$@"
}

inside() { # as enter
	unshare --mount --pid --fork --kill-child \
		bash -euc "$(declare -f enter); enter \"\$@\"" chroot.sh "$@"
}

# A signal ends only this shell.  Killing the first process of the PID namespace ends the others,
# and unshare exits once they are gone.
end_inside() {
	local child='' first=''
	read -r child _ <"/proc/$$/task/$$/children" || true
	[ -n "$child" ] || return 0
	read -r first _ <"/proc/$child/task/$child/children" || true
	kill -KILL "${first:-$child}" 2>/dev/null || true
	while [ -e "/proc/$child/fd/2" ]; do sleep 0.05; done
}

# Runs in the chroot.  GCC finds its own files relative to its executable.
with_gcc() { # target, command...
	local name
	for name in gcc:gcc cc:gcc g++:g++; do
		printf '#!/bin/sh\nexec /opt/gcc/bin/%s --sysroot=/ "$@"\n' "$1-${name#*:}" |
			install /dev/stdin "/usr/local/bin/${name%:*}"
	done
	echo /opt/gcc/lib{,64} | tr ' ' '\n' >/etc/ld.so.conf.d/00-gcc.conf
	ldconfig -X
	exec "${@:2}"
}

run() { # [--gcc] [--bind source:destination]... directory command [argument]...
	local binds=() wrapper=() directory
	if [ "$1" = --gcc ]; then
		binds=("$(realpath "$(gcc -print-file-name=)/../../../.."):/opt/gcc")
		wrapper=(bash -euc "$(declare -f with_gcc); with_gcc \"\$@\"" chroot.sh "$(gcc -dumpmachine)")
		shift
	fi
	while [ "${1-}" = --bind ]; do
		binds+=("$2")
		shift 2
	done
	directory=$1
	shift
	scratch=$(mktemp -d "$cache/work.XXXXXX")
	trap 'end_inside; rm -rf "$scratch"' EXIT
	inside "$directory" "$scratch" "${binds[@]}" -- "${wrapper[@]}" "$@"
}

case "${1-}" in
'' | -*)	usage ;;
run)
	shift
	[ $# -ge 2 ] || usage
	run "$@" ;;
*)
	command -v debootstrap >/dev/null || die "debootstrap is missing; run tests/lab/install.sh kernels"
	[ "$(id -u)" = 0 ] || die "creating a chroot requires root"
	suite=$1 release=${1%%-*}
	shift
	key=$(cat "$0" <(mirror) | sha256sum)
	base=$(cached "chroot-$release-${key:0:16}" make_base "$release")
	if [ $# -gt 0 ] || [ "$suite" != "$release" ]; then
		key=$(printf '%s\n' "$base" "$@" | sha256sum)
		base=$(cached "chroot-$suite-${key:0:16}" make_with "$base" "$suite" "$@")
	fi
	echo "$base" ;;
esac
