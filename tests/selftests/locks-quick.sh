# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock scenarios that make check has time for.  The debug kernel gets only those of the ioctls.

. ./locks-lib.sh

begin_locks "locks"
quick_only=1
. ./locks-calls.sh
if [ "$size" != small ]; then
	. ./locks.sh
	. ./locks-rights.sh
	. ./locks-fencing.sh
	. ./locks-groups.sh
fi
quick_only=
end_locks
