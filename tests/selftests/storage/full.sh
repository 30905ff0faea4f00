# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Rings that are full: new values are refused, all else goes on, trims make room.

small_disks() { # voters
	local i cluster
	cluster=$(cat /proc/sys/kernel/random/uuid)
	for ((i = 1; i <= $1; i++)); do
		paxosctl format "$(disk_of "$i")" --cluster "$cluster" --node "$i" \
			--voters "$(voters "$1")" --size 16M --force >/dev/null || return
	done
}

# Lines of 16 KiB, 20 MiB at a time.
fill() {
	local status=0 times
	long_lines 1300 >/tmp/lines
	for times in 1 2 3 4 5; do
		# At the leader, if that stays: what was forwarded by then waits for room, or its time.
		px "$(leader 1)" -t 60 propose kv --lines </tmp/lines >/dev/null || status=$?
		echo "exit $status"
		[ $status = 4 ] || [ $status = 3 ] || return
		# A leader that is full first hands over to one that has room.
		! px 1 -t 2 wait kv ready >/dev/null 2>&1 && break
	done
	rm /tmp/lines
	px 1 -t 60 wait kv leader >/dev/null && comes_true 20 says ok field 1 state && px 1 status kv
}

no_value_fits() {
	local i full
	# Two full journals stop the group, so any one may still have room.
	full=$(for i in 1 2 3; do px $i stats --prometheus; done | grep '^paxos_journal_fullness_ratio')
	echo "$full"
	[ "$(grep -c ' 1\.' <<<"$full")" -ge 2 ] || return
	refuses 4 'trim' px 1 status kv --check && refuses 3 'trim' px 1 -t 1 wait kv ready || return
	for i in 1 2 3; do
		refuses 4 "trim" px $i -t 20 propose kv "one more" || return
	done
	module_names_trim 1 || module_names_trim 2
}

# paxosctl replaces this text with its own.
module_names_trim() { # node
	at "$1" /selftests/ask <<-EOF
	propose group=kv proposal{ value=x } \
		=> ... message=the journal is full until the log is trimmed } ok
	EOF
}

# Who listens hears of it in time.  Its own journal may be the one that still has room.
told_before() {
	{ px 1 -j status kv | grep '"room":"ok"' || comes_told '"event":"room","room":"full"'; } &&
		told '"event":"(filling|room)"' | head -n 1 | grep '"filling"'
}

# The reserve is for that.
others_lead() {
	local was next from
	was=$(leader 1) && next=$(leader_of_rest "$was") || return
	px "$next" -t 60 leader transfer kv "$next" || return
	stop_node "$next" && px "$was" -t 120 wait kv leader || return
	start_node "$next" 3 && px "$next" -t 120 wait kv leader || return
	# Comparing all 16 MiB is slow.
	thorough || from=$(($(highest 3) - 100))
	same_logs 3 "$from"
}

all_trim() {
	local i slot
	slot=$(highest 3)
	for i in 1 2 3; do
		px $i -t 60 wait kv chosen "$slot" && px $i -t 60 trim kv "$slot" || return
		[ "$(field $i used)" -lt 2000000 ] || { field $i used; return 1; }
	done
}

# Once who leads has heard of the trims.
values_fit() {
	local i
	for i in 1 2 3; do comes_true 5 px $i -t 60 propose kv "room for $i" || return; done
}

# Starts take room, too, and none of it is of a slot that could be trimmed.
takes_no_room() { # starts
	local i idle
	idle=$(follower 3) && stop_node "$idle" || return
	for ((i = 0; i < $1; i++)); do
		cat "/tmp/start$idle"
		echo wait kv ready
		echo group del kv
	done >/tmp/idles
	px "$idle" -t 60 -B /tmp/idles >/dev/null || return
	start_node "$idle" 3 && px "$idle" -t 60 wait kv ready || return
	echo "used: $(field "$idle" used)"
	[ "$(field "$idle" used)" -lt 300000 ] && px "$idle" -t 30 propose kv "b" && same_logs 3
}

# In mode basic each barrier has a promise written, of no slot that could be trimmed.
is_only_read() { # barriers
	small_disks 1 && options="--mode basic" start_node 1 1 || return
	px 1 -t 60 propose kv "read often" >/dev/null && px 1 -t 60 trim kv "$(chosen 1)" >/dev/null &&
		yes "barrier kv" | head -n "$1" >/tmp/reads || return
	px 1 -t 60 -B /tmp/reads >/dev/null || return
	echo "used: $(field 1 used)"
	[ "$(field 1 used)" -lt 3000000 ] && stop_node 1 && options="--mode basic" start_node 1 1 &&
		px 1 -t 60 propose kv "read again" >/dev/null && stop_node 1
}

# A small journal has space for about 250 of these values.
large_values() { yes "$(printf %032000d 0)" | head -n "$1" | px 1 propose kv --lines >/dev/null; }
fullness() { px 1 stats --prometheus | awk '/^paxos_journal_fullness/ { print int($NF * 100) }'; }
lone_voter() { small_disks 1 && start_node 1 1 && is_well 1 && kernel_listens; }
warnings() { dmesg | grep -c 'journal is filling up' || true; }

fill_to() { # percent
	while (($(fullness) < $1)); do large_values 10 || return; done
	sleep 0.2
}

is_quiet() { is 0 warnings && lacks "nothing trims" px 1 status kv; }

warns() { # the kernel's text, the check's text
	kernel_said "$1" && px 1 status kv --check &&
		refuses 4 "${2:-$1}" px 1 status kv --check --strict &&
		refuses 0 'paxosctl resize kv' px 1 status kv && large_values 20 && is 1 warnings
}

raw_log_warns() { lone_voter && fill_to 68 && is_quiet && fill_to 75 && warns 'nothing trims'; }

trim_ends_the_warning() {
	px 1 trim kv "$(chosen 1)" && kernel_listens && sleep 1 && is_quiet &&
		px 1 status kv --check --strict && stop_node 1
}

application_does_not_warn() {
	lone_voter && px 1 claim set kv libpaxos 1 -f && fill_to 80 && is_quiet &&
		stop_node 1 && start_node 1 1 && is_well 1 && sleep 2 && is_quiet && stop_node 1
}

retain_warns_of_a_claim() {
	local i
	options="--retain 100000" lone_voter || return
	for ((i = 0; i < 10; i++)); do large_values 30 && is_quiet || return; done
	px 1 claim set kv backup "$(field 1 first)" && fill_to 75 && warns 'because claim backup' 'retain cannot trim' &&
		stop_node 1
}

# The figures are those of "Plan a deployment" in deploy.md.
each_value_takes() { # bytes, seconds between values
	local before i
	sleep 1 && px 1 propose kv first >/dev/null && sleep "$2" && before=$(field 1 used) || return
	for ((i = 0; i < 10; i++)); do px 1 propose kv value >/dev/null && sleep "$2" || return; done
	is "$1" echo $((($(field 1 used) - before) / 10))
}

one_smaller_journal() {
	local i
	modprobe loop || return
	for i in 1 2 3; do
		write_conf $i 1 2 3 &&
			sed -i "s,^device.*,device = /tmp/host$i/kv.img,; s/^key_file.*/insecure = yes/" "$(conf $i)" &&
			px $i init "$(conf $i)" --size "$((i == 3 ? 16 : 32))M" --force || return
	done
	px 1 wait kv ready && lead 1 && watch 3
}

fills_alone() {
	large_values 290 && comes_true 5 is journal-filling field 3 reason_code && is 0 stalled_ms 3 &&
		large_values 70 && comes_true 5 is journal-full field 3 reason_code && stalls 3 &&
		refuses 0 'it accepts no new values' reason 3 && is null field 1 reason_code && is 0 stalled_ms 1
}

reports_each_level_once() {
	px 3 trim kv "$(field 3 durable)" && comes_true 5 is null field 3 reason_code &&
		comes_true 5 is $'filling\nroom room:full\nroom room:ok' events '^(filling|room)'
}

. ./hosts.sh
begin "journal space for each value"
ok "format three small disks" small_disks 3
ok "start on them" start_cluster 3
ok "a small value takes 4 KiB" each_value_takes 4096 0.1
ok "in a quiet log it takes 8 KiB" each_value_takes 8192 1
ok "stop the three" stop_cluster 3

begin "a journal that nothing trims"
ok "a raw log warns once, while values still fit" raw_log_warns
ok "the warning ends with a trim" trim_ends_the_warning
ok "a node with an application does not warn" application_does_not_warn
ok "a node with retain warns only if a claim prevents the trim" retain_warns_of_a_claim

begin "one journal is smaller"
ok "three voters start" one_smaller_journal
ok "that node reports a filling and then a full journal" fills_alone
ok "a trim ends that, and each level is one event" reports_each_level_once
ok "stop observing" watch_off

begin "full journals"
rm -f /tmp/host?/kv.img
ok "format three small disks" small_disks 3
ok "start on them" start_cluster 3
ok "monitor listens to a journal" watch 1
ok "they fill up" fill
ok "that was told before there was no room" told_before
ok "monitor ends" watch_off
ok "no node takes a value, and the refusal names trim" no_value_fits
ok "that counts as work without progress" comes_true 30 stalls 1
ok "leaders come and go all the same, and the logs are equal" others_lead
ok "each trims, which makes room at once" all_trim
ok "and values are chosen again" values_fit
ok "each trims all that there is" all_trim
ok "a hundred starts of an idle node take no room for long" takes_no_room 100
ok "stop the three" stop_cluster 3
ok "a journal that is only read does not fill up" is_only_read 4000
