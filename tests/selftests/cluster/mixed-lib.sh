# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Groups that mix this module with released ones, in one guest.  The subject "upgrade" provides a
# copy of each release in which "paxos" is replaced, so that all can be loaded at once.
# /bin/ctl-KIND is the paxosctl for the module of that kind.
. ./hosts.sh

use() { # new|previous|older|refused|released, host...
	local host
	for host in "${@:2}"; do echo "ctl-$1" >"/tmp/kind$host"; done
}

px() { at "$1" "$(<"/tmp/kind$1")" "${@:2}"; }

switch() { # host, kind
	stop_node "$1" && use "$2" "$1" && start_node "$1" 3 && px "$1" -t 60 wait kv ready
}

log_of() { px "$1" learn kv --sync --raw | md5sum; } # host
agree() { is "$(log_of 1)" log_of 2 && is "$(log_of 1)" log_of 3; }

ln -sf paxosctl /bin/ctl-new
use new 1 2 3 4 5
ok "the previous release's module loads beside this one" insmod /previous.ko
