#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# make install: what goes where, and does what is installed find each other?
cd "$(dirname "$0")/.." || exit 1
. ../tests/selftests/lib.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

staged() { (cd "$work/staged" && find . ! -type d | sort); }

version=$(sed -n 's/^#define PAXOS_VERSION "\(.*\)"/\1/p' ../include/paxos/version.h)

# Where Debian's Python looks for modules.
python_directory() { # prefix
	/usr/bin/python3 -c 'import site; print(*site.getsitepackages(), sep="\n")' |
		grep -m 1 "^$1/lib/"
}

wanted() { # prefix
	sort <<-EOF
		$(printf '%s\n' ".$1"/include/libpaxos{,-testing}.h \
			".$1"/lib/libpaxos{,-testing}.so{,.0,".$version"} \
			".$1"/lib/pkgconfig/libpaxos{,-testing}.pc)
		$(printf '%s\n' python/paxos/*.py python/paxos/py.typed |
			sed "s,^python,.$(python_directory "$1"),")
		$(printf '%s\n' examples/{Makefile,*.c,*.md,*.py,module/{Makefile,Kbuild,paxos_{blocklist,follow,tail}.c}} |
			sed "s,^,.$1/share/doc/paxos/,")
		.$1/share/man/man3/libpaxos.3
		.$1/share/man/man3/libpaxos-testing.3
		$(sed -n "s,^[a-z].*[ *]\(paxos_[a-z_]*\)(.*,.$1/share/man/man3/\1.3,p" \
			../include/libpaxos*.h)
		.$1/share/paxos/paxos.yaml
		.$1/bin/paxosctl
		.$1/include/linux/paxos.h
		.$1/include/linux/paxos_lock.h
		.$1/lib/systemd/system/paxos@.service
		.$1/lib/systemd/system/paxos-metrics.service
		.$1/lib/systemd/system/paxos-metrics.timer
		.$1/lib/systemd/system/paxos-shutdown.service
		.$1/lib/systemd/system/sysinit.target.wants/paxos-shutdown.service
		.$1/libexec/paxos/stop-groups
		.$1/share/doc/paxos/prometheus/alerts.yml
		.$1/share/doc/paxos/ansible/group.yml
		.$1/share/doc/paxos/systemd/lock.conf
		$(printf '%s\n' ".$1"/share/doc/paxos/scripts/{consume,increment,ship-log})
		./etc/needrestart/conf.d/paxos.conf
		.$1/lib/udev/rules.d/61-paxos.rules
		.$1/sbin/paxosctl
		.$1/share/bash-completion/completions/paxosctl
		.$1/share/doc/paxos/bpftrace/commit-latency.bt
		.$1/share/doc/paxos/bpftrace/leaders.bt
		.$1/share/doc/paxos/bpftrace/why.bt
		.$1/share/doc/paxos/grafana/paxos.json
		$(find . -path './docs/*.md' | sed "s,^./docs,.$1/share/doc/paxos,")
		.$1/share/fish/vendor_completions.d/paxosctl.fish
		.$1/share/man/man4/paxos.4
		.$1/share/man/man5/paxos.conf.5
		.$1/share/man/man5/paxosctl-json.5
		.$1/share/man/man7/paxos-metrics.7
		.$1/share/man/man8/paxosctl.8
		.$1/share/man/man8/paxosctl-disk.8
		.$1/share/man/man8/paxosctl-lock.8
		.$1/share/zsh/site-functions/_paxosctl
	EOF
}

stage() { # prefix
	rm -rf "$work/staged"
	make -s install DESTDIR="$work/staged" prefix="$1" && is "$(wanted "$1")" staged &&
		[ -d "$work/staged/etc/paxos" ]
}

# Packages are built from a copy, of what the Makefile names.
stage_from_sources() { # prefix
	rm -rf "$work/staged" "$work/copy"
	mkdir "$work/copy"
	# shellcheck disable=SC2046 # words
	(cd .. && tar -ch -- $(make -s list-sources)) | tar -x -C "$work/copy" &&
		cp paxosctl/paxosctl "$work/copy/userspace/paxosctl/" &&
		make -s -C "$work/copy/userspace" -o paxosctl/paxosctl install \
			DESTDIR="$work/staged" prefix="$1" && is "$(wanted "$1")" staged
}

# Uses the copy that stage_from_sources made.
redis_from_sources() {
	touch "$work/copy/userspace/redis/paxos.so" &&
		make -s -C "$work/copy/userspace/redis" -o paxos.so install DESTDIR="$work/redis"
}

tool_is_found() { # prefix
	"$work/staged$1/bin/paxosctl" --version
}

header_is_enough() { # prefix
	# shellcheck disable=SC2046 # words
	gcc -fsyntax-only -isystem "$work/staged$1/include" examples/propose.c \
		$(pkg-config --cflags libnl-genl-3.0)
}

examples_build() { # prefix
	local root=$work/staged$1
	cp -r "$root/share/doc/paxos/examples" "$work/" &&
		PKG_CONFIG_SYSROOT_DIR=$work/staged PKG_CONFIG_LIBDIR=$root/lib/pkgconfig \
			make -s -C "$work/examples" CFLAGS="-Wall ${WERROR:+-Werror}" &&
		LD_LIBRARY_PATH=$root/lib refuses 1 "usage: counter" "$work/examples/counter"
}

# This also leaves the __pycache__ that uninstall must remove.
binding_loads() { # prefix
	LD_LIBRARY_PATH=$work/staged$1/lib PYTHONPATH=$work/staged$(python_directory "$1") \
		PYTHONDONTWRITEBYTECODE='' python3 -c 'import paxos.aio'
}

# Others' files in the same folders stay.
taken_away() { # prefix
	touch "$work/staged$1/bin/other" "$work/staged/etc/paxos/kv.conf"
	make -s uninstall DESTDIR="$work/staged" prefix="$1" &&
		is "./etc/paxos/kv.conf
.$1/bin/other" staged && [ ! -e "$work/staged$1/share/doc/paxos" ]
}

unit=lib/systemd/system/paxos@.service

names_the_tool() { # prefix
	lacks '@[a-z]*@' cat "$work/staged$1"/{lib/systemd/system/paxos*,libexec/paxos/*} &&
		is 3 grep -c "^Exec[A-Z][a-z]*=-\?$1/sbin/paxosctl " "$work/staged$1/$unit"
}

in_place() {
	make -s install prefix="$work/here" sysconfdir="$work/here/etc" \
		LDCONFIG="touch $work/ldconfig" SYSTEMCTL="echo >>$work/systemctl" || return
	[ "$(id -u)" = 0 ] || return 0
	[ -e "$work/ldconfig" ] && grep -x 'start paxos-shutdown.service' "$work/systemctl"
}

# All that it says is an error.
# The remark about cgroups v1 describes the test's host, and not the units.
unit_is_clean() {
	local said
	said=$(MANPATH=$work/here/share/man systemd-analyze verify \
		"$work"/here/lib/systemd/system/paxos* 2>&1) &&
		[ -z "$(sed '/legacy cgroups v1/d' <<<"$said")" ] && return
	echo "$said"
	return 1
}

# What the unit runs is what the tool takes: no group of that name has a file.
commands_are_right() {
	local line status
	while read -r line; do
		status=0
		${line//%i/no-such-group} 2>"$work/said" || status=$?
		cat "$work/said"
		[ $status = 5 ] || [ $status = 6 ] || [ $status = 2 ] || return 1
	done < <(sed -n 's/^Exec[A-Z][a-z]*=-\?//p' "$work/here/$unit")
}

# The header's: the module has it by its preprocessor, dkms.conf from the Makefile.
version_is_one() {
	is "$version" sed -n '1s/^paxos (\(.*\)-[0-9]*) .*/\1/p' packaging/debian/changelog &&
		is "$version" sed -n 's/^Version: *//p' packaging/paxos.spec &&
		is "$version" sed -n 's/^version = "\(.*\)"/\1/p' python/pyproject.toml &&
		is "$version" eval 'paxosctl/paxosctl --version | cut -d " " -f 2' &&
		is "$version" make -s -C .. --eval 'version: ; @echo $(VERSION)' version
}

# The script runs on a copy of the directories, with one file for each kind of marker.
purge_leaves_journals() {
	local state=$work/purged/var/lib/paxos fact
	mkdir -p "$state" && touch "$state/kv.journal" "$state/kv.standby" || return
	while read -r fact; do
		touch "$state/cluster.1.$fact" || return
	done < <(sed -n 's/.*set_path(marker, cluster, node, "\([a-z-]*\)".*/\1/p' paxosctl/config/marker.c)
	[ -e "$state/cluster.1.configured" ] &&
		sed -E "s,(/var/lib|/etc)/,$work/purged&,g" packaging/debian/paxos-tools.postrm | sh -s purge &&
		is kv.journal ls "$state"
}

tarball_explains_tests() {
	local target
	mkdir "$work/tarball" && make -s -C .. dist OUT="$work/tarball" &&
		tar -C "$work/tarball" -xf "$work/tarball/paxos-$version.tar.gz" || return
	for target in demo check test style sim fuzz; do
		refuses 2 "the source tarball omits" make -s -C "$work/tarball/paxos-$version" $target || return
	done
}

ok "a purge removes every kind of marker, and no journal" purge_leaves_journals
ok "in the tarball, the targets that need the tests say so" tarball_explains_tests
ok "tool, packages and Makefile have the header's version" version_is_one
ok "staged, for a package" stage /usr
ok "the unit names the tool there" names_the_tool /usr
ok "members of a group's gid find the tool" tool_is_found /usr
ok "programs find the header" header_is_enough /usr
ok "the installed examples build" examples_build /usr
ok "the Python binding loads" binding_loads /usr
ok "make uninstall" taken_away /usr
ok "staged, where make puts it by itself" stage /usr/local
ok "the unit names the tool there" names_the_tool /usr/local
ok "staged, from what packages are made of" stage_from_sources /usr
ok "the Redis module installs from those sources too" redis_from_sources
ok "in place" in_place
ok "systemd-analyze verify" unit_is_clean
ok "the unit's commands are the tool's" commands_are_right
finish
