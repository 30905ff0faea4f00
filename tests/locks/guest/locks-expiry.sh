# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Renewals race with expiry.  The deadlines of many holders are close together, and their node
# regains its quorum while they pass.

. ./locks/locks-lib.sh

holders=40
step_ms=50

expiry_round() { # outage in milliseconds
	lead 1 && start_holders $holders $step_ms && cut_off 2 && usleep $(($1 * 1000)) && plug_in 2 &&
		sleep $((term + holders * step_ms / 1000)) && count_fenced && eventually has_requests 2 0
}

# A round counts only if the renewal came between the first and the last deadline.
renewal_races_expiry() { # rounds
	local outage=$((lease * 1000)) fenced results='' raced=0 tries
	for ((tries = 0; raced < $1 && tries < 4 * $1 + 8; tries++)); do
		expiry_round $outage && fenced=$(<fenced) || return
		results+=" $fenced"
		((raced += fenced > 0 && fenced < holders,
		  outage += (holders / 2 - fenced) * step_ms / 2))
	done
	note "killed of $holders holders in each round:$results"
	holds "$raced == $1"
}

begin_locks "expiry"
scenario "each holder is either renewed and alive, or fenced and dead" \
	renewal_races_expiry "$([ "$size" = long ] && echo 20 || echo 2)"
scenario "256 holders that expire together are all killed in time" all_expire_together
end_locks
