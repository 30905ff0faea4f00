# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The fastest profile of the guide "From keepalived", beside keepalived with advert_int 0.1.

profile=fastest
. ./locks/locks-keepalived.sh
