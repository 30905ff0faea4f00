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

# Use the Python, QEMU, Redis and compiler that install.sh provides, even if others are installed.
PATH=/usr/bin:/usr/sbin:$PATH
unset PYTHONHOME PYTHONPATH PYTHONOPTIMIZE

# With "make -j", nested builds would warn that they cannot reach its job server.
unset MAKEFLAGS MFLAGS MAKELEVEL
