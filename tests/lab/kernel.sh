#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Download or build a guest kernel, and print its directory in the cache.
#
#	kernel.sh stock		Debian's cloud kernel that matches the newest installed headers
#	kernel.sh stock-rt	the same version with PREEMPT_RT
#	kernel.sh stock-arm64	the same version for arm64, with the programs that its guests need
#	kernel.sh stock-oldest	the oldest cloud kernel in Debian 12's archive
#	kernel.sh stock-bullseye, stock-trixie, stock-trixie-backports, stock-sid
#				the cloud kernel of that release; its headers and toolchain
#				are in a chroot (see chroot.sh)
#	kernel.sh debug		built from linux-source-6.1 with debug-kernel.config
#	kernel.sh clang		only headers: those of linux-source-6.1, configured for clang
#	kernel.sh source	only the style tools: scripts/checkpatch.pl and .clang-format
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
config=$lab/debug-kernel.config
tarball=/usr/src/linux-source-6.1.tar.xz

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

make_stock() { # final release
	say "fetching Debian's kernel $2"
	(cd "$work" && apt-get -qq -o APT::Sandbox::User=root download "linux-image-$2") ||
		die "cannot download linux-image-$2: run apt-get update and" \
		    "tests/lab/install.sh, which installs the newest headers"
	unpack_kernel "$1" "$2" "/usr/src/linux-headers-$2"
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

# Another Debian 12 kernel.  Its headers stay in the cache, where `stock` and make do not look.
make_variant() { # final release common-headers
	local release=$2 arch=${2##*-} kerneldir=usr/src/linux-headers-$2
	say "fetching Debian's kernel $release"
	unpack_packages "$arch" "$work/out" linux-{image,headers}-"$release" "linux-headers-$3"
	echo "include $1/usr/src/linux-headers-$3/Makefile" >"$work/out/$kerneldir/Makefile"
	# kbuild's own programs run on the host.
	mkdir -p "$work/out/usr/lib"
	ln -s /usr/lib/linux-kbuild-6.1 "$work/out/usr/lib/"
	depmod -b "$work/out" "$release"
	write_env "$work/out" "$1/boot/vmlinuz-$release" "$release" "$1/lib/modules/$release" \
		"$1/$kerneldir"
	[ "$arch" = amd64 ] || add_userland "$1" "$arch"
}

variant() { # ABI, flavour, suffix of the common headers
	cached "variant-$1-$2" make_variant "$1-$2" "$1-$3"
}

abis() { sed -n 's/.*linux-headers-\(6\.1\.0-[0-9]*\)-cloud-amd64$/\1/p' | sort -V; }

installed_abi() {
	printf '%s\n' /usr/src/* | abis | tail -n 1 | grep . ||
		die "Debian 12's cloud kernel headers are missing; run tests/lab/install.sh build"
}

oldest_abi() {
	apt-cache pkgnames linux-headers-6.1.0- | abis | sed -n 1p | grep . ||
		die "apt lists no Debian 12 kernel headers; run apt-get update"
}

# What tinyconfig plus our options gave must be what we asked for.
check_config() { # .config
	local line option value missing=()
	while read -r line; do
		option=${line%%=*} value=${line#*=}
		if [ "$value" = n ]; then
			! grep -q "^$option=" "$1" || missing+=("$line")
		else
			grep -qxF "$line" "$1" || missing+=("$line")
		fi
	done < <(grep '^CONFIG_' "$config")
	[ ${#missing[@]} = 0 ] ||
		die "these options of debug-kernel.config did not take effect:" "${missing[@]}"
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

make_debug() { # final
	local release tree=$work/linux

	say "building the debug kernel: this takes 10 to 20 minutes on two cores, and is then cached"
	mkdir "$tree" "$work/out"
	tar -xf "$tarball" -C "$tree" --strip-components=1
	{
		make -C "$tree" tinyconfig
		(cd "$tree" && scripts/kconfig/merge_config.sh -m .config "$config")
		make -C "$tree" olddefconfig
	} >"$work/log" 2>&1 || die "cannot configure: $(tail -n 5 "$work/log")"
	check_config "$tree/.config"
	nice make -C "$tree" -j"$(nproc)" bzImage modules 2>&1 | tee "$work/log" | progress || {
		cp "$work/log" "$cache/debug-build.log"
		die "the build failed, see $cache/debug-build.log:" \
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
}

# The stock kernel's options and symbols, which suffice to build a module but not to load it.
make_clang() { # final stock-headers
	local tree=$work/linux

	say "configuring linux-source-6.1 for clang"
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

need() { # file package-tier
	[ -e "$1" ] || die "$1 is missing; run tests/lab/install.sh $2"
}

case "${1-}" in
stock)
	release=$(installed_abi)-cloud-amd64
	version=$(dpkg-query -W -f '${Version}' "linux-headers-$release")
	cached "stock-$release-$version" make_stock "$release" ;;
stock-rt)
	abi=$(installed_abi)
	variant "$abi" rt-amd64 common-rt ;;
stock-arm64)
	abi=$(installed_abi)
	variant "$abi" cloud-arm64 common ;;
stock-oldest)
	abi=$(oldest_abi)
	variant "$abi" cloud-amd64 common ;;
stock-bullseye | stock-trixie | stock-trixie-backports | stock-sid)
	stock_of "${1#stock-}" ;;
debug)
	need "$tarball" check
	key=$({ cat "$config"; dpkg-query -W -f '${Version}' linux-source-6.1; } | sha256sum)
	cached "debug-${key:0:16}" make_debug ;;
clang)
	need "$tarball" check
	abi=$(installed_abi)
	cached "clang-$abi-$(dpkg-query -W -f '${Version}' linux-source-6.1)" make_clang \
		"/usr/src/linux-headers-$abi-cloud-amd64" ;;
source)
	need "$tarball" check
	cached "source-$(dpkg-query -W -f '${Version}' linux-source-6.1)" make_source ;;
*)
	usage ;;
esac
