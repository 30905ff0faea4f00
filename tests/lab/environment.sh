# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Make the demo and the tests independent of their user's settings.  The entry points source this.

# Root runs some tests as another user, who must be able to read their files.
umask 022
[[ $UID != 0 || -k ${TMPDIR-} ]] || unset TMPDIR

# The tests parse the output of programs, and compare the screens of paxosctl.
export LC_ALL=C.UTF-8 TZ=UTC
unset LANGUAGE NO_COLOR COLUMNS LINES CDPATH

# Use the Python, QEMU and Redis that install.sh provides, even if others are installed.  Only GCC
# and Node.js are the user's, because Debian's are too old.
toolchain=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")/build/toolchain
link_toolchain() {
	local name program
	mkdir -p "$toolchain" || return
	for name in gcc cc:gcc g++ gcov node npm; do
		program=$(type -ap "${name#*:}" | grep -m 1 -v -e /ccache/ -e /build/toolchain/) || continue
		[ "$toolchain/${name%:*}" -ef "$program" ] || ln -sf "$program" "$toolchain/${name%:*}"
	done
}
[[ :$PATH = *:$toolchain:* ]] || link_toolchain
PATH=$toolchain:/usr/bin:/usr/sbin:$PATH
unset PYTHONHOME PYTHONPATH PYTHONOPTIMIZE

# With "make -j", nested builds would warn that they cannot reach its job server.
unset MAKEFLAGS MFLAGS MAKELEVEL
