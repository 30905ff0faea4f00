# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock scenarios that make check has time for.

. ./locks-lib.sh

begin_locks "locks"
quick_only=1
. ./locks-calls.sh
. ./locks.sh
. ./locks-checks.sh
. ./locks-rights.sh
. ./locks-fencing.sh
. ./locks-escapes.sh
. ./locks-holders.sh
. ./locks-groups.sh
quick_only=
end_locks
