# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Members report their claims, and a node without an application trims what the servers have saved.
# Nodes 1 and 2 are the servers, whose claims are set by hand.
. ./hosts.sh

report() { at "$1" ./report "${@:2}"; } # node arguments...
# The tool protects applications from what this part does in their place.
force() { px "$@" --force; } # node arguments...
sees() { comes_true 5 is "$3" report "$1" show "$2"; } # node other text
first_stays() { sleep 3 && is "$2" field "$1" first; } # node slot
first_at_most() { [ "$(field "$1" first)" -le "$2" ]; } # node slot
catches_up() { px "$1" -t 20 wait kv chosen "$(chosen 1)" && is_well "$1"; } # node

nothing_malformed() { # node...
	local node
	for node; do is 0 count_of "$node" malformed || return; done
}

reported="applied=12 digest_slot=11 digest=13 ready"

all_see_a_report() {
	anew 3 && values 1 20 && sees 1 2 "trim=0 ." && report 2 send libpaxos 12 "" &&
		sees 2 2 "libpaxos $reported ." && sees 3 2 "libpaxos $reported trim=0 ." &&
		px 2 claim set kv late 15 && px 2 claim set kv early 9 &&
		force 2 claim set kv libpaxos 10 && force 2 trim kv 5 &&
		sees 1 2 "libpaxos slot=10 $reported early slot=9 trim=5 ." &&
		sees 3 2 "libpaxos slot=10 $reported early slot=9 trim=5 ." && nothing_malformed 1 2 3
}

bad_reports_are_refused() {
	refuses 1 'only the claims libpaxos and redis' report 1 send other 1 "" &&
		refuses 1 EIDRM report 1 send redis 1 "" 1 && sees 1 1 "libpaxos ." &&
		report 1 send redis 1 "$(printf %0300d 0)" &&
		sees 3 1 "redis applied=1 digest_slot=0 digest=2 error=$(printf %0159d 0) trim=0 ." &&
		refuses 5 'no such claim' force 1 claim del kv redis && sees 3 1 "trim=0 ."
}

aged() { [ "$(report "$1" age 2)" -ge "$2" ]; } # node seconds

reports_age() {
	report 2 send libpaxos 12 "" && sleep 6 && aged 2 6 && aged 3 6 &&
		report 2 send libpaxos 12 "" && comes_true 2 is 0 report 3 age 2 &&
		stop_node 2 && sleep 6 && aged 3 6 &&
		sees 3 2 "libpaxos slot=10 $reported early slot=9 trim=5 ."
}

a_restart_keeps_only_the_claims() {
	start_node 2 3 && sees 3 2 "libpaxos slot=10 early slot=9 trim=5 ." && sees 2 3 "trim=0 ."
}

a_removed_member_is_forgotten() {
	is_well 2 && lead 1 && force 1 member remove kv 2 && sees 3 2 "." &&
		sees 3 3 "."
}

begin "reports"
ok "every member sees claims, reports and trim points" all_see_a_report
ok "bad reports are refused, long errors are cut, and claim del removes a report" \
	bad_reports_are_refused
ok "a report ages when its application or its node stops" reports_age
ok "a restart of the node keeps only its claims" a_restart_keeps_only_the_claims
ok "a removed member's report is dropped" a_removed_member_is_forgotten

a_machine_reports_while_loaded() {
	anew 1 && insmod /paxos_table.ko && comes_true 10 refuses 0 ready report 1 show 1 &&
		rmmod paxos_table && comes_true 5 lacks applied= report 1 show 1
}

begin "a kernel state machine"
options="--kernel machine"
ok "its report ends when its module is unloaded" a_machine_reports_while_loaded

# 2 MB, about a sixth of a journal's space for values.
write() { yes "$(printf %032000d 0)" | head -n 60 | px 1 -t 5 propose kv --lines >/dev/null; }

save() { # slot server...
	local node
	for node in "${@:2}"; do
		px "$node" -t 10 wait kv chosen "$1" && force "$node" claim set kv libpaxos "$1" &&
			force "$node" trim kv "$1" || return
	done >/dev/null
}

# The rule for the second copy would hide those that are tested here.  safeguards.sh tests it.
start_tie_breaker() { options="--leader never --single-copy allow $*" start_node 3 3; } # [option...]

set_up() { # [option of the tie-breaker...]
	devices_up 3 && format_disks 3 && start_node 1 3 && start_node 2 3 &&
		start_tie_breaker "$@" && is_well 3 && lead 1
}

other_claims_free_nothing() {
	set_up && write && write && write && write && write &&
		px 1 claim set kv backup "$(chosen 1)" && first_stays 3 1
}

an_overtaken_claim_frees_nothing() {
	force 1 trim kv 250 && force 1 claim set kv libpaxos 249 && force 2 claim set kv libpaxos 999 &&
		first_stays 3 1
}

a_full_journal_says_why() {
	force 2 claim set kv libpaxos 0 && force 2 trim kv 250 && write && write && write &&
		comes_true 5 is journal-unsaved field 3 reason_code &&
		refuses 0 'has saved' reason 3 && refuses 0 wanted= report 1 show 3
}

a_save_frees_the_journal() {
	force 1 claim del kv backup && save "$(chosen 1)" 1 2 && comes_true 10 is ok field 3 room &&
		catches_up 3 && comes_true 5 lacks wanted= report 1 show 3
}

# Server 1 saves everything, and server 2 only what was chosen two rounds earlier.
spares_the_slower_server() {
	local round slot slots=()
	for ((round = 0; round < 14; round++)); do
		slots+=("$(chosen 1)") && slot=${slots[round < 2 ? 0 : round - 2]} && save "$slot" 2 &&
			write && save "$(chosen 1)" 1 && sleep 0.3 && first_at_most 3 $((slot + 1)) ||
			return
	done
	is ok field 3 room
}

goes_on_without_a_server() {
	local round slot
	stop_node 2 || return
	for ((round = 0; round < 14; round++)); do
		slot=$(chosen 1) && save "$slot" 1 && write && sleep 0.3 &&
			first_at_most 3 $((slot + 1)) || return
	done
	is ok field 3 room
}

# Peers still serve their newest 1,024 slots from memory, so more than those must be missing.
a_server_waits_for_its_snapshot() {
	values 1 1100 && save "$(chosen 1)" 1 && start_node 2 3 && force 2 claim del kv libpaxos &&
		is_state 2 snapshot-needed 'snapshot needed' && sleep 3 &&
		is snapshot-needed field 2 state && force 2 snapshot-installed kv "$(chosen 1)" &&
		save "$(chosen 1)" 2
}

skips_after_an_absence() {
	stop_node 3 && values 1 1100 && save "$(chosen 1)" 1 2 && values 1 10 && start_tie_breaker &&
		catches_up 3 && is "$(field 1 first)" field 3 first
}

skips_nothing_unsaved() {
	local slot
	stop_node 3 && values 1 1100 && slot=$(chosen 1) && force 1 trim kv "$slot" &&
		px 2 -t 10 wait kv chosen "$slot" && force 2 trim kv "$slot" && values 1 1 &&
		start_tie_breaker && is_state 3 snapshot-needed 'snapshot needed' && sleep 3 &&
		is snapshot-needed field 3 state && save "$slot" 2 && catches_up 3
}

a_new_tie_breaker_joins() {
	options="--leader never" join_node 4 4 1 2 3 && px 1 member add kv 4 "$(address 4)" &&
		is_well 4 && catches_up 4
}

begin "a tie-breaker"
ok "an ordinary claim on a peer frees nothing" other_claims_free_nothing
ok "neither does a claim below its trim point or beyond its log" an_overtaken_claim_frees_nothing
ok "a journal that fills because nothing is saved says so" a_full_journal_says_why
ok "a save frees it" a_save_frees_the_journal
if thorough; then
	ok "it trims through two journal lengths, and spares the slower server" spares_the_slower_server
	ok "while one server is down, it trims only what the other has saved" goes_on_without_a_server
	ok "a node that may lead waits for a snapshot" a_server_waits_for_its_snapshot
fi
ok "a tie-breaker that was away skips to a saved slot" skips_after_an_absence
ok "it does not skip slots that no server has saved" skips_nothing_unsaved
ok "a new tie-breaker joins a trimmed log" a_new_tie_breaker_joins

retain_keeps_the_unsaved() {
	set_up --retain 100 && force 1 claim set kv libpaxos 0 && force 2 claim set kv libpaxos 0 &&
		values 1 3000 && first_stays 3 1 && stop_cluster 3 && start_tie_breaker --retain 100 &&
		first_stays 3 1 && start_node 1 3 && start_node 2 3 && is_well 3 && first_stays 3 1 &&
		save 2000 1 && save 1500 2 && first_is 3 1501
}

remembers_the_application() {
	force 2 claim del kv libpaxos && save 2600 1 && first_is 3 2601 && values 1 1200 &&
		stop_cluster 3 && start_tie_breaker --retain 100 && start_node 2 3 && is_well 3 &&
		first_stays 3 2601 && refuses 2 'has reported what it has saved' px 3 trim kv 2700 &&
		start_node 1 3 && is_well 1 && lead 1 && save 3700 1 && first_is 3 3701
}

# The salvage discards the claim's slot, and the new log then reaches that slot with other values.
a_claim_from_before_a_salvage_frees_nothing() {
	force 1 claim set kv libpaxos 5000 && stop_cluster 3 && paxosctl salvage "$(disk_of 1)" --force &&
		start_node 1 1 && is_well 1 && force 1 trim kv 3800 &&
		options="--leader never --retain 100" join_node 4 4 1 &&
		px 1 member add kv 4 "$(address 4)" && values 1 1500 &&
		is_state 4 snapshot-needed 'snapshot needed' && sleep 3 &&
		is snapshot-needed field 4 state && report 1 send libpaxos 5000 "" && catches_up 4
}

begin "a tie-breaker with retain"
ok "retain keeps what is not saved, also after a restart" retain_keeps_the_unsaved
ok "after a restart it trims nothing until a server has reported" remembers_the_application
ok "a claim from before a salvage counts only when its application runs again" \
	a_claim_from_before_a_salvage_frees_nothing

# The tie-breaker stops before it has recorded that its last votes were chosen.
a_skip_waits_for_the_second_copy() {
	local slot
	devices_up 3 && format_disks 3 && start_node 1 3 && start_node 2 3 &&
		options="--leader never" start_node 3 3 && is_well 3 && lead 1 &&
		force 1 claim set kv libpaxos 0 && force 2 claim set kv libpaxos 0 &&
		stop_node 2 && values 1 100 && stop_node 3 && slot=$(chosen 1) && save "$slot" 1 &&
		stop_node 1 && start_node 1 3 && options="--leader never" start_node 3 3 &&
		comes_true 10 is journal-second-copy field 3 reason_code && first_stays 3 1 &&
		refuses 0 'bring back or replace the missing server' px 3 status kv &&
		start_node 2 3 && is_state 2 snapshot-needed 'snapshot needed' &&
		force 2 snapshot-installed kv "$slot" && catches_up 3
}

begin "a tie-breaker that keeps second copies"
ok "it skips only when enough servers have its slots" a_skip_waits_for_the_second_copy

begin "end of reports"
ok "no kernel warning" no_warning
