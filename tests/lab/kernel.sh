#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download or build a guest kernel, and print its directory in the cache.
#
#	kernel.sh stock		the current kernel of the host's release: Debian's cloud kernel or
#				Ubuntu's generic one
#	kernel.sh stock-generic	its kernel for physical machines, which has more drivers
#	kernel.sh stock-rt	Debian's current kernel with PREEMPT_RT
#	kernel.sh stock-arm64	its cloud kernel for arm64, with the programs that its guests need
#	kernel.sh stock-oldest	the oldest cloud kernel in the archive of the host's release
#	kernel.sh stock-bullseye, stock-trixie, stock-trixie-backports, stock-sid
#				the cloud kernel of that release; its headers and toolchain
#				are in a chroot (see chroot.sh)
#	kernel.sh debug		built from linux-source with debug-kernel.config; keeps its tree
#	kernel.sh kcsan		the same with kcsan-kernel.config, for KCSAN and gcov in modules
#	kernel.sh clang		only headers: those of linux-source, configured for clang
#	kernel.sh source	only the style tools: scripts/checkpatch.pl and .clang-format
#	kernel.sh ynl		only tools/net/ynl and its schemas, from Debian's linux-source-6.12
#	kernel.sh kconfig-RELEASE
#				only Kconfig and its input from that Debian release's linux-source,
#				and Debian's configurations as config.amd64 and config.arm64
#	kernel.sh kunit		only a source tree, in which run-in-uml and system/built-in build
#
# A kernel's directory contains a file `env` for other scripts to source:
#
#	KERNEL_IMAGE	the image that QEMU boots
#	KERNEL_RELEASE	the output of uname -r
#	KERNEL_MODULES	the directory with its modules and modules.dep
#	KERNELDIR	its headers, for tests/lab/build-module
#	KERNEL_ARCH	arm64; unset for x86-64
#	KERNEL_USERLAND	programs and libraries for that architecture; unset for x86-64
set -euo pipefail

lab=$(cd "$(dirname "$0")" && pwd)
. "$lab/cache.sh"
. "$lab/packages.sh"
tarball=$(printf '%s\n' /usr/src/linux-source-*.tar.* | sort -V | tail -n 1)
system=$(os_release ID)-$(os_release VERSION_CODENAME)

write_env() { # directory image release modules kerneldir
	printf 'KERNEL_IMAGE=%q\nKERNEL_RELEASE=%q\nKERNEL_MODULES=%q\nKERNELDIR=%q\n' \
		"$2" "$3" "$4" "$5" >"$1/env"
}

# Image and modules out of the packages in $work: one, or as sid has it, three.
unpack_kernel() { # final release kerneldir
	local package image modules
	mkdir -p "$work/root" "$work/out/lib/modules"
	for package in "$work"/linux-*.deb; do
		dpkg -x "$package" "$work/root"
	done
	image=$(find "$work/root" -name "vmlinuz*" -type f)
	modules=$(find "$work/root" -path "*lib/modules/$2" -type d)
	mv "$image" "$work/out/vmlinuz-$2"
	mv "$modules" "$work/out/lib/modules"
	depmod -b "$work/out" "$2"
	write_env "$work/out" "$1/vmlinuz-$2" "$2" "$1/lib/modules/$2" "$3"
}

make_stock_of() { # final release chroot
	say "fetching Debian's kernel $2"
	"$lab/chroot.sh" run --bind "$work:/out" "$3" bash -euc '
		apt-get -qq update
		apt-cache pkgnames linux- | grep -E "^linux-(image|binary|modules|base)-$1\$" |
			(cd /out && xargs apt-get -qq -o APT::Sandbox::User=root download)
		' - "${2//+/\\+}" || die "cannot download linux-image-$2, which may have left" \
		    "the archive; remove the outdated chroot $3 and try again"
	unpack_kernel "$1" "$2" "$3/usr/src/linux-headers-$2"
}

# Some releases' headers do not depend on the assembler, or on Perl, which W=1 needs for kernel-doc.
stock_of() { # Debian's release
	local chroot headers release version
	chroot=$("$lab/chroot.sh" "$1" make binutils perl linux-headers-cloud-amd64)
	headers=("$chroot"/usr/src/linux-headers-*-cloud-amd64)
	release=${headers[0]#*linux-headers-}
	version=$(dpkg-query --admindir="$chroot/var/lib/dpkg" -W -f '${Version}' \
		"linux-headers-$release")
	cached "stock-$release-$version-${chroot##*-}" make_stock_of "$release" "$chroot"
}

# The programs of initramfs.sh with their libraries, and static libraries for cross-build.
add_userland() { # final architecture
	local root=$work/out/userland
	unpack_packages "$2" "$root" busybox-static bash-static iproute2 dmsetup util-linux coreutils \
		libc6 libbpf1 libelf1 libmnl0 libbsd0 libmd0 libcap2 zlib1g libselinux1 libpcre2-8-0 \
		libxtables12 libdevmapper1.02.1 libudev1 libcap-ng0
	unpack_packages "$2" "$root/devel" libnl-3-dev libnl-genl-3-dev libblkid-dev uuid-dev \
		libjansson-dev libncurses-dev libsodium-dev libxxhash-dev
	find "$root/devel" -name '*.so' -delete
	printf 'KERNEL_ARCH=%q\nKERNEL_USERLAND=%q\n' "$2" "$1/userland" >>"$work/out/env"
}

# Print the packages with headers, kbuild or modules that these packages depend on.
parts_of() {
	apt_for amd64 cache depends "$@" | grep -oP '^  Depends: \Klinux-(headers|kbuild|modules|binary)-.*'
}

# Nothing is installed on the host.  Debian 13's headers depend on their kernel image, and the host
# would then boot a kernel that lacks its drivers.
make_stock() { # final flavor [oldest]
	local arch=amd64 out=$work/out native release parts
	if [ -n "${3-}" ]; then
		native=$(apt_for amd64 cache pkgnames linux-headers- | grep -E "[0-9]-$2\$" | sort -V)
	else
		native=$(parts_of "linux-headers-${2/arm64/amd64}")
	fi || die "the archive has no linux-headers-$2; check the network and /etc/apt"
	native=${native%%$'\n'*} native=${native#linux-headers-} release=$native
	[[ $2 != *arm64 ]] || arch=arm64 release=${native/amd64/arm64}

	say "fetching Linux $release"
	mapfile -t parts < <(parts_of linux-{image,headers}-"$native" | sort -u
		apt_for amd64 cache pkgnames "linux-modules-extra-$native" | grep "$native\$")
	unpack_packages amd64 "$out" "${parts[@]}"
	unpack_packages $arch "$out" linux-{image,headers}-"$release"
	sed -i "s,^include /usr/src/,include $1/usr/src/," "$out/usr/src/linux-headers-$release/Makefile"
	[ -e "$out/lib" ] || ln -s usr/lib "$out/lib"
	depmod -b "$out" "$release"
	write_env "$out" "$1/$(find "$out" -name 'vmlinuz*' -type f -printf %P -quit)" "$release" \
		"$1/lib/modules/$release" "$1/usr/src/linux-headers-$release"
	[ $arch = amd64 ] || add_userland "$1" $arch
}

stock() { cached "stock-$system-$1${2:+-$2}" make_stock "$@"; }

# What tinyconfig plus our options gave must be what we asked for.
check_config() { # .config options
	local line option value missing=()
	while read -r line; do
		option=${line%%=*} value=${line#*=}
		if [ "$value" = n ]; then
			! grep -q "^$option=" "$1" || missing+=("$line")
		else
			grep -qxF "$line" "$1" || missing+=("$line")
		fi
	done <"$2"
	[ ${#missing[@]} = 0 ] || die "these options did not take effect:" "${missing[@]}"
}

# All that building an external module needs, and no more (as `make bindeb-pkg`).
copy_headers() { # source tree, destination
	(cd "$1" && {
		find . arch/x86 -maxdepth 1 -name 'Makefile*'
		find include scripts -type f -o -type l
		find arch/x86 -name Kbuild.platforms -o -name Platform
		find arch/x86/include -type f
		find tools/objtool -maxdepth 1 -type f -name objtool
		ls .config Module.symvers
	} | cpio -pdm --quiet "$2")
}

progress() { # of a build, whose output is stdin
	awk '/^  CC / && ++files % 250 == 0 { print "kernel.sh: " files " files compiled"; fflush() }' >&2
}

# The last setting of each option counts.
options_of() { # debug|kcsan
	grep -h '^CONFIG_' "$lab"/{debug,"$1"}-kernel.config | tac | sort -s -u -t= -k1,1
}

make_built() { # final, debug|kcsan, make's arguments...
	local release tree=$work/linux config=$work/options

	say "building the $2 kernel: this takes 10 to 20 minutes on two cores, and is then cached"
	mkdir "$tree" "$work/out"
	tar -xf "$tarball" -C "$tree" --strip-components=1 \
		--exclude='*/drivers/'{gpu,media,staging}'/*.[ch]'
	options_of "$2" >"$config"
	{
		make -C "$tree" tinyconfig
		(cd "$tree" && scripts/kconfig/merge_config.sh -m .config "$config")
		make -C "$tree" olddefconfig
	} >"$work/log" 2>&1 || die "cannot configure: $(tail -n 5 "$work/log")"
	check_config "$tree/.config" "$config"
	nice make -C "$tree" -j"$(nproc)" "${@:3}" bzImage modules 2>&1 | tee "$work/log" | progress || {
		cp "$work/log" "$cache/$2-build.log"
		die "the build failed, see $cache/$2-build.log:" \
		    "$(grep -m 3 -iE 'error|not found' "$work/log")"
	}
	release=$(make -s -C "$tree" kernelrelease)
	make -s -C "$tree" INSTALL_MOD_PATH="$work/out" modules_install >/dev/null
	rm -f "$work/out/lib/modules/$release"/{build,source}
	cp "$tree/arch/x86/boot/bzImage" "$work/out/vmlinuz"
	mkdir "$work/out/build"
	copy_headers "$tree" "$work/out/build"
	cp "$tree/.config" "$work/out/config"
	write_env "$work/out" "$1/vmlinuz" "$release" "$1/lib/modules/$release" "$1/build"
	# tests/system/built-in links the tree again, with paxos.ko in it.
	[ "$2" != debug ] || mv "$tree" "$work/out/linux"
}

built() { # debug|kcsan, make's arguments...
	local key
	key=$({ options_of "$1"; echo "$@"; source_version; } | sha256sum)
	cached "$1-kernel-${key:0:16}" make_built "$@"
}

# The stock kernel's options and symbols, which suffice to build a module but not to load it.
make_clang() { # final stock-headers
	local tree=$work/linux

	say "configuring linux-source for clang"
	mkdir -p "$tree" "$work/out/build"
	tar -xf "$tarball" -C "$tree" --strip-components=1
	cp "$2"/{.config,Module.symvers} "$tree"
	"$tree/scripts/config" --file "$tree/.config" -d DEBUG_INFO_BTF -d MODULE_SIG_ALL
	make -C "$tree" -j"$(nproc)" CC=clang olddefconfig modules_prepare >"$work/log" 2>&1 ||
		die "cannot configure: $(tail -n 5 "$work/log")"
	copy_headers "$tree" "$work/out/build"
	write_env "$work/out" "" "$(cat "$tree/include/config/kernel.release") with clang" "" "$1/build"
}

make_source() { # final
	mkdir "$work/out"
	tar -xf "$tarball" -C "$work/out" --strip-components=1 --wildcards \
		'*/.clang-format' '*/scripts/checkpatch.pl' '*/scripts/spelling.txt' \
		'*/scripts/const_structs.checkpatch' '*/Documentation/dev-tools/checkpatch.rst'
}

# The package is not installed, because its tarball would then replace that of linux-source.
make_ynl() { # final
	say "fetching linux-source-6.12"
	unpack_packages amd64 "$work/root" linux-source-6.12
	mkdir "$work/out"
	tar -xf "$work"/root/usr/src/linux-source-6.12.tar.* -C "$work/out" --strip-components=1 \
		linux-source-6.12/{MAINTAINERS,Documentation/netlink,tools/net/ynl}
}

make_kconfig() { # final, Debian's release
	local source arch
	echo "deb [check-valid-until=no] $(mirror) $2 main" >"$work/sources.list"
	source=$(apt_for amd64 cache depends linux-source | grep -oP 'Depends: \Klinux-source-.*') ||
		die "the mirror has no linux-source for $2"
	say "fetching $source"
	unpack_packages amd64 "$work/root" "$source"
	mkdir "$work/out"
	tar -xf "$work/root/usr/src/$source".tar.* -C "$work/out" --strip-components=1 --wildcards \
		'*/Kconfig*' '*/Makefile*' "$source/scripts" '*/linux/cgroup-defs.h'
	for arch in amd64 arm64; do
		unpack_packages $arch "$work/root" "${source/source/config}"
		xz -dc "$work"/root/usr/src/linux-config-*/"config.${arch}_none_$arch.xz" \
			>"$work/out/config.$arch"
	done
}

# The largest groups of drivers are half of the source, and only their Kconfig files are needed.
make_kunit() { # final
	say "unpacking $tarball"
	mkdir "$work/out"
	tar -xf "$tarball" -C "$work/out" --strip-components=1 \
		--exclude='*/drivers/'{gpu,media,'net/*',scsi,staging}'/*.[ch]'
}

source_version() {
	[ -e "$tarball" ] || die "$tarball is missing; run tests/lab/install.sh ci"
	stat -Lc %s-%Y "$tarball"
}

use_distribution_compiler
"$lab/check-host"

# lab/coverage runs the usual parts on the only kernel that has gcov.
[[ -z ${PAXOS_LAB_COVERAGE-} || ! ${1-} =~ ^(stock|debug)$ ]] || set -- kcsan

case "${1-}" in
stock)
	if [ "$(distribution)" = ubuntu ]; then stock generic; else stock cloud-amd64; fi ;;
stock-generic)
	if [ "$(distribution)" = ubuntu ]; then stock generic; else stock amd64; fi ;;
stock-rt)
	stock rt-amd64 ;;
stock-arm64)
	stock cloud-arm64 ;;
stock-oldest)
	stock cloud-amd64 oldest ;;
stock-bullseye | stock-trixie | stock-trixie-backports | stock-sid)
	stock_of "${1#stock-}" ;;
debug)
	built debug ;;
kcsan)
	# Only external modules get watchpoints.  The kernel itself reports its barriers and locks
	# to KCSAN, except for arch/, whose boot code and vDSO cannot call it.
	# shellcheck disable=SC2016 # make expands it
	built kcsan KCSAN_SANITIZE=n \
		'KCSAN_INSTRUMENT_BARRIERS=$(if $(filter arch/% kernel/kcsan,$(obj)),n,y)' ;;
clang)
	version=$(source_version)
	stock=$("$0" stock)
	. "$stock/env"
	cached "clang-$KERNEL_RELEASE-$version" make_clang "$KERNELDIR" ;;
source)
	version=$(source_version)
	cached "source-$version" make_source ;;
ynl)
	cached ynl-6.12 make_ynl ;;
kconfig-*)
	cached "$1" make_kconfig "${1#kconfig-}" ;;
kunit)
	version=$(source_version)
	cached "kunit-tree-$version" make_kunit ;;
*)
	usage ;;
esac
