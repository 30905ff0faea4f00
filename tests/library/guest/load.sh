# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Run a command while the clients of client.sh add to the history.

under_load() { # hosts command...
	local status=0
	# shellcheck disable=SC2086 # several hosts
	start_clients $1
	"${@:2}" && sleep 0.5 || status=1
	stop_clients && return $status
}

then_equal() { # hosts command...
	# shellcheck disable=SC2086 # several hosts
	under_load "$@" && same_state $1
}
