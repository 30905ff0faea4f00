#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Build an initramfs for a guest.
#
#	initramfs.sh KERNEL OUTPUT [SOURCE:DESTINATION]...
#
# KERNEL is a name that kernel.sh accepts, or a directory that it printed.  The
# initramfs contains busybox, bash, ip, tc, dmsetup, nsenter, chrt, comm, drivers,
# and the lab's init, leaks and scratch-ext4.  /bin/sh is bash, because busybox's
# shell would run its own limited ip and tc.  PAXOS_LAB_DRIVERS names more drivers.
#
# Each SOURCE, a file or directory, is copied to DESTINATION.  A program's shared
# libraries are copied with it, and a module's dependencies are loaded at boot.
# The constant part is cached; the named files are appended as a second archive.
set -euo pipefail

lab=$(cd "$(dirname "$0")" && pwd)
. "$lab/cache.sh"

# Some may be built into a kernel or missing from it (dm-dust from Debian's).
modules="virtio_pci virtio_blk virtio_net virtio_console virtio_scsi sd_mod
	 veth tun bridge dummy vrf sch_netem sch_prio sch_tbf sch_htb cls_u32 cls_matchall act_mirred act_pedit
	 nf_tables nft_nat nft_masq nft_chain_nat
	 null_blk brd loop overlay ext4 dm-mod dm-flakey dm-log-writes dm-delay dm-dust dm-thin-pool
	 vfat nls_cp437 nls_ascii zram lzo-rle
	 libcrc32c crc32c_generic crc32c-intel libchacha20poly1305 ipv6
	 ${PAXOS_LAB_DRIVERS-}"
# Busybox has no such, or smaller ones; and its nsenter would start its own small ip and tc.
programs="ip tc dmsetup nsenter chrt comm"

copy() { # source destination: with the libraries that a program needs
	local target=$root/${2#/} library
	[ "${2%/}" = "$2" ] || target=$target$(basename "$1")
	[ -e "$1" ] || die "no such file: $1"
	mkdir -p "$(dirname "$target")"
	cp -aLT "$1" "$target"
	# Ten times as much would be unpacked, and read by each insmod.
	[[ $1 != *.ko ]] || "${KERNEL_ARCH:+aarch64-linux-gnu-}strip" --strip-debug "$target"
	[ -f "$1" ] && ldd "$1" >/dev/null 2>&1 || return 0
	# The guest has no ld.so.conf, so a library from another prefix must be where ld.so searches.
	for library in $(ldd "$1" | grep -o '/[^ ]*'); do
		[[ $library =~ ^(/usr)?/lib ]] && target=$root$library || target=$root/lib/${library##*/}
		[ -e "$target" ] || install -D "$library" "$target"
	done
}

add_modules() {
	local module path target tree=$root/lib/modules/$KERNEL_RELEASE
	mkdir -p "$tree"
	cp "$KERNEL_MODULES"/modules.{builtin,builtin.modinfo,order} "$tree"
	for module in $modules; do
		modprobe -d "${KERNEL_MODULES%/lib/modules/*}" -S "$KERNEL_RELEASE" \
			--show-depends "$module" 2>/dev/null || true
	done | sed -n 's/^insmod \([^ ]*\).*/\1/p' | sort -u | while read -r path; do
		target=$tree/${path#"$KERNEL_MODULES"/}
		install -D -m 644 "$path" "$target"
		case $target in *.xz) xz -d "$target" ;; *.zst) zstd -dq --rm "$target" ;; esac
	done
	depmod -b "$root" "$KERNEL_RELEASE"
}

# The guest's ordinary users need the files, whatever umask the tree was unpacked with.
archive() { # output
	chmod -R u+w,go=u,go-w "$root"
	(cd "$root" && find . -mindepth 1 | LC_ALL=C sort |
		cpio -o -H newc -R 0:0 --reproducible --quiet) >"$1"
}

locate() { # program: its path, for the guest's architecture
	local from=${KERNEL_USERLAND-}
	PATH=$from/usr/bin:$from/bin:$from/usr/sbin:$from/sbin command -v "$1"
}

# ldd cannot list the libraries of a foreign program, so copy all of them.
add_foreign_libraries() {
	mkdir -p "$root/lib"
	cp -a "$KERNEL_USERLAND"/{,usr/}lib/*-linux-gnu/*.so* "$root/lib"
}

make_base() { # output
	local program applet
	mkdir -p "$root"/{bin,dev,etc,proc,root,run,sys,tmp,var}
	ln -s bin "$root/sbin"
	ln -s . "$root/usr"
	ln -s /run "$root/var/run"
	cp "$(locate busybox)" "$root/bin/busybox"
	for applet in $(busybox --list | grep -vx busybox); do
		ln -sf busybox "$root/bin/$applet"
	done
	rm -f "$root/bin/bash"
	copy "$(locate bash-static || locate bash)" /bin/bash
	ln -sf bash "$root/bin/sh"
	for program in $programs; do
		rm -f "$root/bin/$program"
		copy "$(locate "$program")" "/bin/$program"
	done
	install -m 755 "$lab/init" "$root/init"
	install -m 755 "$lab"/{leaks,scratch-ext4} "$root/bin"
	printf 'root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/tmp:/bin/sh\n' >"$root/etc/passwd"
	printf 'root:x:0:\nnogroup:x:65534:\n' >"$root/etc/group"
	: >"$root/etc/preload"
	[ -z "${KERNEL_USERLAND-}" ] || add_foreign_libraries
	add_modules
	archive "$1"
}

make_extra() { # output, then source:destination...
	local output=$1 file name preload=
	shift
	mkdir -p "$root/etc"
	for file; do
		copy "${file%%:*}" "${file#*:}"
		[[ ${file%%:*} != *.ko ]] || preload+=$(modinfo -F depends "${file%%:*}"),
	done
	for name in ${preload//,/ }; do
		[[ " $* " == *"/$name.ko:"* ]] || echo "$name"
	done | sort -u >"$root/etc/preload"
	archive "$output"
}

[ $# -ge 2 ] || usage
kernel=$1 output=$2
shift 2
[ -d "$kernel" ] || kernel=$("$lab/kernel.sh" "$kernel")
. "$kernel/env"
for tool in busybox cpio ip depmod; do
	command -v "$tool" >/dev/null || die "$tool is missing; run tests/lab/install.sh lab"
done

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
key=$(cat "$lab"/{initramfs.sh,init,leaks,scratch-ext4} "$kernel/env" - <<<"$modules" | sha256sum)
base=$cache/initramfs-${key:0:16}
if [ ! -e "$base" ]; then
	root=$scratch/base
	make_base "$scratch/base.cpio"
	cp "$scratch/base.cpio" "$base.$$" && mv "$base.$$" "$base"
fi
root=$scratch/extra
make_extra "$scratch/extra.cpio" "$@"
cat "$base" "$scratch/extra.cpio" >"$output"
