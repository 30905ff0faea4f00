# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Only newer values displace a value: joins, losers, reads and absences do not.  A journal that is
# too small for retain says so.  Needs virtual time.
. ./enroll-lib.sh

group_with() { new_group --size 16M "$@" && px 1 -t 20 wait kv ready && lead 1; } # option...
restart() { stop_node "$1" && on "$1" up "$(conf "$1")"; } # host
count() { px "$1" learn kv --raw | grep -c "^$2"; } # host text
slots_and_bytes() { sleep 1 && echo "$(chosen "$1") $(field "$1" used)"; } # host
trimmed_past() { (($(field "$1" first) > $2)); } # host slot
large_values() { long_lines "$1" | px 1 -t 60 propose kv --lines >/dev/null; } # count

# repeat HOST COMMAND...: run it many times in one process, and print each distinct line once.
repeat() { yes "${*:2}" | head -n "$(per_size 100 100 10000)" | px "$1" -f -B - 2>&1 | sed 's/.*: not/not/' | uniq; }

join_keeps_values() {
	group_with --retain 1000 && netem 3 delay 40ms && sleep 3 && values 1 2500 && netem 3 off &&
		lines_of order 500 | px 1 propose kv --lines >/dev/null &&
		rebuild 4 && join 4 10.1.0.1 && px 1 propose kv later && sleep 3 &&
		(($(chosen 1) > 7000)) && is 500 count 1 order && is 500 count 4 order
}

losers_take_nothing() {
	local slot before
	group_with && slot=$(px 1 -b propose kv blue --after 0) && before=$(slots_and_bytes 2) &&
		repeat 2 propose kv green --after 0 | grep "last value is in slot $slot" &&
		is "$before" slots_and_bytes 2
}

# Each host sends its rivals in one request.
race_takes_a_slot_for_each_host() {
	local after i rivals pids=()
	after=$(px 1 -b propose kv start) && netem 3 delay 5ms || return
	rivals=$(yes "proposal{ value=rival after=$after }" | head -n 40 | xargs)
	for i in 1 2 3; do
		at $i ./ask <<<"propose group=kv $rivals => ... error=57 ..." &
		pids+=($!)
	done
	for i in "${pids[@]}"; do wait "$i" || return; done
	netem 3 off && is 1 count 2 rival && (($(chosen 1) - after <= 3))
}

losers_lose_on_a_full_journal() {
	local slot
	! large_values 1000 && sleep 2 && slot=$(px 2 -b propose kv late --after 0)
	[ $? = 7 ] && refuses 4 "journal" px 2 propose kv next --after "$slot"
}

reads_write_nothing() {
	local before options="--mode basic --retain 100"
	stop_cluster 3 && anew 3 && values 1 5 && before=$(slots_and_bytes 1) &&
		is "value 5" repeat 2 learn kv --tail 1 --raw && is "$before" slots_and_bytes 1 &&
		is 5 count 3 value && px 3 propose kv more && is more px 1 learn kv --tail 1 --raw
}

refusals_write_nothing() {
	local slot before options="--mode basic"
	stop_cluster 3 && anew 3 && ! large_values 1000 && sleep 2 || return
	slot=$(px 1 -b propose kv late --after 0)
	before=$(slots_and_bytes 1) && repeat 1 propose kv next --after "$slot" | grep journal &&
		is "$before" slots_and_bytes 1
}

scratch-ext4 /tmp
begin "a join in a wide log"
ok "its no-ops displace no value" join_keeps_values
begin "losers and reads"
ok "outdated conditions take no slot and no space" losers_take_nothing
ok "a race takes at most one slot for each host" race_takes_a_slot_for_each_host
ok "a loser gets status 7 on a full journal" losers_lose_on_a_full_journal
ok "reads in mode basic write nothing, and are current" reads_write_nothing
ok "neither do conditions that a full journal refuses" refusals_write_nothing

trim_spares_the_claim() {
	group_with --retain 100 && sleep 1 && px 3 claim set kv indexer 9999 && sleep 0.01 &&
		printf '%s\n' "claim set kv indexer 0" "down kv" | px 3 -B - &&
		values 1 2500 && refuses 2 "its claim indexer needs them" px 1 trim kv 2000 --all &&
		restart 1 && restart 2 && px 1 -t 20 wait kv ready &&
		refuses 2 "may have claimed them" px 2 trim kv 2000
}

absent_member_loses_nothing() {
	px 1 propose kv later && sleep 3 && on 3 up "$(conf 3)" && px 3 -t 20 wait kv ready &&
		is 2500 count 3 value && comes_true 10 trimmed_past 1 2000 &&
		px 3 claim del kv indexer
}

short_gap_is_not_skipped() {
	local slot
	sleep 1 && stop_node 3 && values 1 10 && slot=$(chosen 1) && sleep 1 && px 1 trim kv "$slot" &&
		px 2 trim kv "$slot" && sleep 2 && on 3 up "$(conf 3)" &&
		on 3 backup kv /tmp/kept --force && refuses 4 "only --force" on 3 backup kv /tmp/other &&
		refuses 3 "snapshot needed" px 3 -t 2 wait kv restored &&
		is_state 3 snapshot-needed "a skip would discard values" &&
		px 1 trim kv "$slot" --all && first_is 3 $((slot + 1)) && is_well 3
}

begin "a member is away"
ok "trim refuses the slots that it has claimed, also after a restart" trim_spares_the_claim
ok "retain keeps them across restarts, and trims once it has them" absent_member_loses_nothing
ok "it keeps its values rather than skip a short gap, unless trim has --all" short_gap_is_not_skipped

warns_before_the_loss() {
	refuses 0 "needs a journal of" group_with --retain 5000 && stop_node 3 && large_values 250 &&
		comes_true 5 refuses 4 "node 3 lacks slots that will be trimmed" px 1 status kv --strict &&
		is 1 field 1 first && is null field 1 retained
}

dead_member_stops_nothing() {
	large_values 700 && refuses 4 "node 3 lacks slots that are trimmed" px 1 status kv --strict &&
		on 3 up "$(conf 3)" && is_well 3
}

shortage_is_reported() {
	local kept
	sleep 2 && kept=$(count 1 .) && is "$kept" field 1 retained &&
		refuses 4 "keeps only $kept of the 5000 values of retain, and needs paxosctl resize" \
			on 1 status kv --strict &&
		px 1 status kv --check && on 1 -t 20 wait kv safe-to-stop && restart 1 &&
		comes_true 10 is "$kept" field 1 retained
}

advised() { on "$1" status kv | sed -n "s/.*$2 \([0-9M]*\).*/\1/p"; } # host text-before

advice_ends_the_report() {
	local i
	sed -i "s/^retain.*/retain = $(advised 1 'set retain =')/" "$(conf 1)" &&
		on 1 up --reload "$(conf 1)" && sed -i "s/^retain.*/retain = 600/" "$(conf 3)" &&
		on 3 up --reload "$(conf 3)" && sleep 1 &&
		on 3 resize "$(conf 3)" /tmp/larger.img --size "$(advised 3 'present ones.*--size')" &&
		large_values 700 || return
	for i in 1 2 3 4 5; do
		large_values 150 && sleep 1 && is null field 1 retained && is null field 3 retained || return
	done
}

larger_journal_skips() {
	sed -i "s/^retain.*/retain = 5000/" "$(conf 3)" && stop_node 3 && large_values 500 &&
		on 3 up "$(conf 3)" && is_well 3
}

begin "a journal that is too small for retain"
ok "create warns, and so does the strict check before an absent member loses values" warns_before_the_loss
ok "new values then displace them, and the member skips" dead_member_stops_nothing
ok "status shows how many values remain, which does not prevent a restart" shortage_is_reported
ok "that ends for good with the advised retain, or the advised size" advice_ends_the_report
ok "a member with a larger journal skips too" larger_journal_skips

elect() { # pairs of transfers
	yes $'leader transfer kv 2\nleader transfer kv 1' | head -n $((2 * $1)) | px 1 -B - >/dev/null
}

elections_are_reported() {
	local slot
	group_with --retain 1000 && large_values 140 && slot=$(px 1 -b propose kv last) || return
	while px 1 status kv --strict; do elect 50 || return; done
	refuses 0 "elections have filled" px 1 status kv && is 140 count 1 '.....' &&
		px 2 propose kv next --after "$slot" && comes_true 10 lacks "filling up" px 1 status kv
}

if thorough; then
	begin "a quiet log with many elections"
	ok "the strict check fails before they exhaust the journal, and a value frees it" elections_are_reported
fi

tie_breaker_trims_copied_slots() {
	group_with --tie-breaker 10.1.0.3 && values 1 100 && sleep 2 && stop_node 2 && values 1 50 &&
		sleep 3 && refuses 2 "too few servers have" px 3 trim kv 120 && px 3 trim kv 100
}

begin "a tie-breaker"
ok "while a server is away, it trims the slots that both servers have" tie_breaker_trims_copied_slots
begin "end of retain"
