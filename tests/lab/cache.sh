#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What the lab's scripts share that keep things in the cache; to be sourced.
#
# The cache is ${XDG_CACHE_HOME:-$HOME/.cache}/paxos-lab, keyed by versions and
# configuration: what is there is complete, and removing it is always safe.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/paxos-lab

# An ordinary user's PATH lacks depmod, modinfo and mkfs.
PATH=$PATH:/usr/sbin:/sbin

# A maker that fails ends its caller, also in $(cached ...).
shopt -s inherit_errexit

say() { echo "${0##*/}: $*" >&2; }
die() { say "$*"; exit 1; }

# shellcheck source=/dev/null
os_release() { (. "${PAXOS_LAB_OS_RELEASE:-/etc/os-release}" && echo "${!1-}"); }

# Print whose packages this host has: debian, ubuntu or other.
distribution() {
	case " $(os_release ID) $(os_release ID_LIKE) " in
	*" ubuntu "*) echo ubuntu ;;
	*" debian "*) echo debian ;;
	*) echo other ;;
	esac
}

# For the distribution's kernel sources, modules for them, and older releases of the tools.
use_distribution_compiler() {
	[[ $PATH = /usr/lib/ccache:* ]] && PATH=/usr/lib/ccache:/usr/bin:$PATH || PATH=/usr/bin:$PATH
}

mirror() { # [-security]: the archive that this machine's own release comes from
	local codename
	codename=$(. /etc/os-release && echo "$VERSION_CODENAME")${1-}
	# shellcheck disable=SC2016 # a field of apt, not a command
	apt-get indextargets --format '$(REPO_URI)' "Codename: $codename" \
		"Component: main" "Identifier: Packages" | head -n 1
}

release_table=$(realpath "$(dirname "${BASH_SOURCE[0]}")")/releases
release_commit() { awk -v version="$1" '$1 == version { print $2 }' "$release_table"; }
release_names() { awk '/^[0-9]/ { print $1 }' "$release_table"; }
releases_since() { release_names | sed -n "/^$1\$/,\$p"; } # the first of them

# The tree keeps its version for a while after a release, and an upgrade to itself tests nothing.
previous_release() {
	local header=${release_table%/tests/*}/include/paxos/version.h
	release_names | grep -vxF "$(grep -oP 'PAXOS_VERSION "\K[^"]+' "$header")" | tail -n 1
}

# git refuses another user's repository, such as one that is mounted into a container.
# Any other error of git must fail the test that needs the history.
lacks_history() {
	local oldest absent='[Nn]ot a (git repo|valid obj)|dubious ownership'
	oldest=$(release_commit 0.1.0-early)
	[[ $(LC_ALL=C git cat-file -t "$oldest^{commit}" 2>&1) =~ $absent ]]
}

# skip_without history|root NAME: if that is missing, report the test as skipped and succeed.
skip_without() {
	case $1 in
	history)
		lacks_history && echo "ok - $2 # SKIP needs the git history" ;;
	root)
		[ "$(id -u)" != 0 ] && echo "ok - $2 # SKIP needs root, to install packages in a chroot" ;;
	esac
}

usage() { # of the script that runs: its heading
	sed -n '3,/^set/{/^#/s/^# \{0,1\}//p}' "$0" >&2
	exit 2
}

# Make a directory of the cache unless it is there: in a scratch directory
# ($work, the result in $work/out) that becomes the final one in a single step,
# by one caller at a time.
cached() { # name maker [arguments]
	local final=$cache/$1 lock=$cache/.lock-$1 maker=$2
	shift 2
	mkdir -p "$cache"
	if [ ! -d "$final" ]; then
		exec 9>"$lock"
		flock -n 9 || { say "waiting for another build of ${final##*/}"; flock 9; }
	fi
	if [ ! -d "$final" ]; then
		work=$(mktemp -d "$cache/work.XXXXXX")
		trap 'rm -rf "$work"' EXIT
		"$maker" "$final" "$@"
		mv -T "$work/out" "$final"
		rm -rf "$work"
	fi
	echo "$final"
}
