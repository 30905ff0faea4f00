# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The disk of a node whose history differs from the majority's is inspected, backed up, moved,
# salvaged and restored.  Needs virtual time.
. ./enroll-lib.sh

up() { local i; for i; do on "$i" up "$(conf "$i")" || return; done; }
down() { local i; for i; do px "$i" down kv || return; done; }
save() { dd if="$(raw_of "$1")" of="/tmp/image$1" bs=1M iflag=direct 2>/dev/null; }
roll_back() { dd if="/tmp/image$1" of="$(raw_of "$1")" bs=1M oflag=direct 2>/dev/null; }
has_stopped() { comes_true 20 is history-differs field 1 reason_code; }

# Hosts 2 and 3 return to images that lack the value "only here", and choose others.
diverges() {
	new_group --size 16M && settled 3 1 2 3 && lead 1 && px 1 propose kv common --after 0 &&
		sleep 1 && save 2 && save 3 && px 1 propose kv "only here" && sleep 1 && down 2 3 1 &&
		roll_back 2 && roll_back 3 && up 2 3 && values 2 5 && up 1 && has_stopped && sleep 1
}

is_backed_up() {
	refuses 4 "only --force" px 1 backup kv /tmp/kv.backup &&
		px 1 backup kv /tmp/kv.backup --force && grep -qa "only here" /tmp/kv.backup
}

stays_stopped() { # resize's arguments...
	refuses 4 "this log differs" on 1 resize "$(conf 1)" "$@" --force && has_stopped
}

is_inspected() {
	down 1 && refuses 4 "differs from the majority's" paxosctl inspect "$(disk_of 5)" &&
		refuses 4 "after slot 0" paxosctl inspect "$(disk_of 5)" --records
}

is_not_merged() {
	refuses 2 "omit one" paxosctl salvage "$(disk_of 5)" --from "$(disk_of 2)" \
		--to "$(disk_of 4)" --force
}

# recovers NUMBER RECOVER'S ARGUMENTS...: host 1 continues with its log, and host 2 joins it.
recovers() {
	on 1 recover "$(conf 1)" "${@:2}" --force && rebuild 2 && join 2 10.1.0.1 &&
		px 2 propose kv "recovered $1" && sleep 2 && settled 2 1 2 && same_logs 2 &&
		is "common only here recovered $1" eval 'px 2 learn kv --raw | xargs' && down 2 1
}

# Host 1 gets its old file back, with another device.
returns_to() { sed "s|^device = .*|device = $1|" /tmp/diverged.conf >"$(conf 1)"; }

begin "a node with another history"
for i in 4 5; do blank $i; done
ok "the node stops" diverges
ok "a backup needs --force, and has its values" is_backed_up
ok "it stays stopped after its journal has grown" stays_stopped --size 18M
ok "the other hosts stop, so that only its journal can keep it stopped" down 2 3
ok "it stays stopped after a move" stays_stopped "$(disk_of 5)"
ok "inspect reports that" is_inspected
ok "its disk is not merged with a peer's" is_not_merged
cp "$(conf 1)" /tmp/diverged.conf
ok "a salvage to another disk gives a working group" recovers 1 --to "$(disk_of 4)"
returns_to "$(disk_of 5)"
ok "so does a salvage in place" recovers 2
blank 4
returns_to "$(disk_of 4)"
ok "and the restore of its backup" recovers 3 /tmp/kv.backup
rm -f /tmp/image? /tmp/kv.backup
begin "end of diverged"
ok "no kernel warning" no_warning
