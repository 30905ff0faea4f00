# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# One ordered stream of small and large values, during which a test disturbs a disk or a link.

# Write the batch of values that send() repeats.
make_batch() { # small values, large values
	{
		lines_of "$(printf '%0200d' 0)" "$1" && lines_of "$(printf '%032760d' 0)" "$2"
	} >/tmp/batch
}

# An event that lasts calls "send &", so that there is traffic while its fault holds.
send() { cat /tmp/batch >>/tmp/sent && cat /tmp/batch >&3; }

# stream_during NODE EVENT...: the event succeeds between two batches, and so does each value.
# It begins while the end of the first batch is still in the pipe.  /tmp/sent gets all values.
stream_during() {
	local -
	set -o pipefail
	{ send && "${@:2}" >&2 && wait && send; } 3>&1 |
		px "$1" -t "${patience_s:-10}" propose kv --lines >/dev/null
}

# The node's log has exactly the values of /tmp/sent, in their order.
holds_sent() { # node
	px "$1" -t 60 barrier kv && px "$1" learn kv --raw >/tmp/held && cmp /tmp/held /tmp/sent
}
