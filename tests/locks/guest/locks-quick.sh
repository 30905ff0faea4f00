# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The lock scenarios that make check and CI have time for.

. ./locks/locks-lib.sh

begin_locks "locks"
only=quick_scenario
. ./locks/locks-calls.sh
. ./locks/locks.sh
. ./locks/locks-checks.sh
. ./locks/locks-rights.sh
. ./locks/locks-fencing.sh
. ./locks/locks-escapes.sh
. ./locks/locks-holders.sh
. ./locks/locks-groups.sh
only=
end_locks
