#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Cache a server with its test suite, and print the directory.
#
#	server.sh redis		the installed Redis
#	server.sh conf		only the redis.conf of Debian's package redis-server
#	server.sh redis-py	only the tests of the installed python3-redis
#	server.sh redis-py-newest
#				only the newest redis-py, for PYTHONPATH
#	server.sh redis-trixie, valkey-trixie
#				Debian 13's servers, from a chroot (tests/lab/chroot.sh)
#	server.sh redis-newest, valkey-newest
#				the newest servers of conda-forge, without tests
#	server.sh redis-7.2.N	that release, without tests
#
# The directory contains `runtest` and `tests` from the source package, and runnable programs in `src`.
# The exit status is 77 if the mirror lacks a source package, or if micromamba is missing.
set -euo pipefail

lab=$(cd "$(dirname "$0")/../../lab" && pwd)
. "$lab/cache.sh"

# From where this machine's own packages come, without a change to its lists.
fetch_source() { # release package
	local apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
		-o "Dir::State::Lists=$work/lists" -o APT::Sandbox::User=root)
	say "fetching the source of $2, for its tests"
	mkdir -p "$work/lists/partial" "$work/source"
	# shellcheck disable=SC2016 # apt's variables
	apt-get indextargets --format 'deb-src $(REPO_URI) $(CODENAME) $(COMPONENT)' \
		"Origin: $(distribution | sed 's/./\u&/')" "Identifier: Packages" |
		sed "s/ $(. /etc/os-release && echo "$VERSION_CODENAME")/ $1/" |
		tac >"$work/sources.list"	# security first: mirrors have that at once
	(cd "$work/source" && "${apt[@]}" update && "${apt[@]}" source "$2") >"$work/log" 2>&1 &&
		return
	say "cannot fetch the source of $2: $(tail -n 3 "$work/log")"
	! grep -q '/pool/.* 404 ' "$work/log" || exit 77
	exit 1
}

take_source() { # release package
	fetch_source "$@"
	mkdir -p "$work/out/src"
	mv "$work/source"/*/{runtest,tests} "$work/out"
}

make_installed() { # final
	take_source "$(. /etc/os-release && echo "$VERSION_CODENAME")" redis
	ln -s /usr/bin/redis-{cli,benchmark} "$work/out/src"
	# Debian's redis-tools has the server, by the name of a tool that it is too.
	ln -s /usr/bin/redis-check-rdb "$work/out/src/redis-server"
}

make_redis_py() { # final
	fetch_source "$(. /etc/os-release && echo "$VERSION_CODENAME")" python-redis
	mkdir "$work/out"
	mv "$work/source"/*/{tests,tox.ini} "$work/out"
}

make_conf() { # final
	(cd "$work" && apt-get -qq -o APT::Sandbox::User=root download redis-server) ||
		die "cannot fetch the package redis-server"
	mkdir -p "$work/out"
	dpkg-deb --fsys-tarfile "$work"/*.deb | tar -xO ./etc/redis/redis.conf >"$work/out/redis.conf"
}

# With that release's own libraries.  DEBUG RESTART executes argv[0], so that must be the script.
make_of() { # final release package chroot
	local name program
	take_source "$2" "$3"
	for name in server cli benchmark; do
		program=$name
		[ "$name" != server ] || program=check-rdb
		cat >"$work/out/src/$3-$name" <<-END
			#!/bin/sh
			exec $(echo "$4"/usr/lib/*/ld-linux-*) --argv0 "\$0" \\
				--library-path $(dirname "$4"/usr/lib/*/ld-linux-*) $4/usr/bin/$3-$program "\$@"
		END
		chmod 755 "$work/out/src/$3-$name"
	done
}

from_conda() { # package=version, micromamba's options...
	command -v micromamba >/dev/null || { say "install micromamba, to get $1 from conda-forge"; exit 77; }
	micromamba create -q -y -p "$work/out/conda" -c conda-forge "$@" >&2 || die "cannot install $1"
}

make_newest_py() { # final version
	from_conda "redis-py=$2" --no-deps
	mv "$(find "$work/out/conda" -path '*/site-packages/redis')" "$work/out"
}

# The programs find their libraries by their own path, and the tests copy the server.
make_newest() { # final product version
	from_conda "$2-server=$3"
	mkdir "$work/out/src"
	printf '#!/bin/sh\nexec %s "$@"\n' "$1/conda/bin/$2-server" >"$work/out/src/$2-server"
	chmod 755 "$work/out/src/$2-server"
}

case "${1-}" in
redis)
	version=$(dpkg-query -W -f '${Version}' redis-tools) || die "run tests/lab/install.sh ci"
	cached "redis-$version" make_installed ;;
redis-py)
	version=$(dpkg-query -W -f '${Version}' python3-redis) || die "run tests/lab/install.sh ci"
	cached "redis-py-$version" make_redis_py ;;
redis-py-newest)
	cached redis-py-conda-7.4.0 make_newest_py 7.4.0 ;;
conf)
	cached redis-conf make_conf ;;
redis-trixie | valkey-trixie)
	package=${1%-trixie}
	chroot=$("$lab/chroot.sh" trixie "$package-tools")
	key=$({ echo "$chroot"; declare -f make_of; } | sha256sum)
	cached "$1-${key:0:16}" make_of trixie "$package" "$chroot" ;;
redis-newest)
	cached redis-conda-8.8.0 make_newest redis 8.8.0 ;;
redis-7.2.*)
	cached "redis-conda-${1#*-}" make_newest redis "${1#*-}" ;;
valkey-newest)
	cached valkey-conda-9.1.0 make_newest valkey 9.1.0 ;;
*)
	usage ;;
esac
