# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A Redis host catches up over a saturated link, and the leader changes.  Its node then accepts new
# slots, which keep its trims from freeing space, so its journal fills.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

keep=10000

# A peer that trimmed the gap would make host 3 fetch a snapshot before its journal fills.
enlarge_disk() { # host
	local loop=/dev/loop$1
	modprobe loop && truncate -s 128M "/tmp/disk$1" && losetup "$loop" "/tmp/disk$1" &&
		rm "/tmp/disk$1" && echo "0 $(sectors "$loop") linear $loop 0" | remap "$1"
}

# The gap is larger than the journal, but within the 512 slots that a node accepts ahead.
misses_writes() {
	enlarge_disk 1 && enlarge_disk 2 || return
	fresh_group && serve_all && is OK rc 1 set a 1 && is 1 rc 3 get a && lead 1 &&
		stop_node 3 && add_large_keys 480
}

is_blocked() { reason 3 | grep 'the journal has no space'; }

is_fed() { [ "$(field 3 chosen)" -gt 20 ]; }

# The leader that feeds a node sends it the slots in order.  A new leader also sends the newest.
fills_its_journal() {
	load_slow_link && start_node 3 3 && comes_true 20 is_fed && lead 2 || return
	comes_true 40 is_blocked || { px 3 status kv; return 1; }
}

# A save after each of the futile trims would make it six or more.
saves_rarely() {
	local saves
	saves=$(grep -c 'full: saving' /tmp/redis3/log)
	echo "host 3 saved $saves times" | tee /tmp/figures
	[ "$saves" -le 4 ]
}

catches_up() {
	comes_true 60 is OK rc 3 paxos.health || { px 3 status kv; return 1; }
	fetched_by_channel 3 && is_well 3 && is OK sort -u /tmp/hot1 /tmp/hot2
}

# The background checks would repair a difference before the comparison could see it.
is_identical() {
	local i
	same_data || return
	for i in 1 2 3; do is 0 about $i divergences || return; done
}

begin_redis "a host that lags on a saturated link"
ok "it misses more writes than its journal holds" misses_writes
ok "its journal fills before the gap is closed" fills_its_journal
touch /tmp/enough
ok "it does not save again and again" saves_rarely
sed 's/^/# /' /tmp/figures
ok "it catches up from a snapshot" catches_up
ok "the hosts have the same data at the same slot" is_identical

begin_redis "cleanup"
tc qdisc del dev v3 root
losetup -d /dev/loop1
losetup -d /dev/loop2
options=
