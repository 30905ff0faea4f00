# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Programs from Debian unstable's packages.  The packages are unpacked, not installed: installing
# them would start a service.

. "$(dirname "${BASH_SOURCE[0]}")/../../lab/cache.sh"

# unpack PACKAGE...: for a function of cached(); extract the packages into $work/root.
unpack() {
	local mirror package options=(-qq -o APT::Sandbox::User=root -o Acquire::Languages=none
		-o Acquire::Check-Valid-Until=false -o Acquire::Check-Date=false
		-o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work"
		-o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=-)
	say "fetching Debian unstable's $*"
	# shellcheck disable=SC2016 # apt expands it
	mirror=$(apt-get indextargets --format '$(REPO_URI)' "Origin: Debian" "Label: Debian" \
		"Identifier: Packages" | sed -n 1p)
	[ -n "$mirror" ] || die "apt lists no Debian mirror; run apt-get update"
	echo "deb $mirror sid main" >"$work/sources.list"
	mkdir -p "$work"/{lists,archives}/partial "$work/out"
	(cd "$work" && apt-get "${options[@]}" update && apt-get "${options[@]}" download "$@") >&2 ||
		die "cannot download $* of Debian unstable from $mirror"
	for package; do
		dpkg -x "$work/$package"_*.deb "$work/root"
	done
}
