# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Unpack packages of any architecture without installing them, and without root.  Source this after
# cache.sh; it works in $work.

# Use private package lists, because those of the host may be outdated or missing.  They are
# those of the host's sources, or of $work/sources.list if that exists.
apt_for() { # architecture, get|cache, arguments...
	local state=$work/apt-$1
	if [ ! -d "$state" ]; then
		mkdir -p "$state"/{lists,archives}/partial
		cat >"$state/apt.conf" <<-END
			#clear APT::Update;
			#clear APT::Architectures;
			APT { Architecture "$1"; Architectures "$1"; Sandbox::User "root"; };
			Acquire::Languages "none";
			Dir { State "$state"; State::status "/dev/null"; };
			Dir { Cache "$state"; Cache::pkgcache "pkgcache.bin"; };
		END
		[ ! -e "$work/sources.list" ] ||
			echo "Dir::Etc { SourceList \"$work/sources.list\"; SourceParts \"/dev/null\"; };" \
				>>"$state/apt.conf"
		apt_for "$1" get update >&2 || say "some package lists are missing; check /etc/apt"
	fi
	LC_ALL=C "apt-$2" -qq -c "$state/apt.conf" "${@:3}"
}

unpack_packages() { # architecture directory package...
	local downloads package
	downloads=$(mktemp -d "$work/debs.XXXXXX")
	(cd "$downloads" && apt_for "$1" get download "${@:3}" >&2) || die "cannot download ${*:3} for $1"
	for package in "$downloads"/*.deb; do
		dpkg -x "$package" "$2"
	done
}
