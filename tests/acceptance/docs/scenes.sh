# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The situation in which each documented procedure starts, and what must hold afterwards.
# A scene is named after its section's heading, or its case of the recovery. By default it starts
# and ends with a healthy group on hosts 1 to 3.
. /docs/hosts.sh

reusable=false		# the previous scene left nodes 1 to 3 working

fill_journals() {
	on 1 'paxosctl claim set kv indexer 2' && printf %32000s x >/tmp/value || return
	! on 1 'yes propose kv --file /tmp/value | head -n 600 | paxosctl -B - >/dev/null' &&
		sleep 0.5 && on 1 'paxosctl status kv | grep "reason code: .*full"'
}

# Peers also serve the newest 1024 slots from memory, so host 3 has to miss more than those.
trim_without_host3() {
	on 3 'paxosctl down kv' && on 1 'seq 1500 | paxosctl propose kv --lines >/dev/null' &&
		propose_hello && on_each "1 2" 'paxosctl trim kv 1400' && on 3 'paxosctl up kv'
}

# Hosts 1 and 2 each lose the batch of a different slot, and the next one, which has its parity.
damage_disks() {
	local host slot batch
	for slot in a b c d e f; do
		on 1 "paxosctl propose kv $slot" || return
	done
	sleep 0.5 && on_each "1 2 3" 'paxosctl down kv' || return
	for host in 1 2; do
		slot=$((hello + 2 * host - 1))
		batch=$(on "$host" 'paxosctl inspect /dev/vdb --records' |
			sed -n "s/^batch .* at \([0-9]*\): [a-z]* slot $slot,.*/\1/p" | head -n 1)
		on "$host" "dd if=/dev/zero of=/dev/vdb bs=4k count=2 seek=$((batch / 4096))" || return
	done
}

# Host 2 remains, and the guide has the reader move its application's files aside.
lose_host3() { note_key && lose_disk 3 && on 2 'stop_application && rm -rf /srv/data'; }

# Host 2 runs from a disk image that lacks its latest start.
restore_old_image() {
	on 2 'systemctl stop paxos@kv && cp /dev/vdb /srv/old.img && paxosctl up kv &&
		paxosctl wait kv ready && sleep 1 && paxosctl down kv &&
		dd if=/srv/old.img of=/dev/vdb bs=1M && rm /srv/old.img && paxosctl up kv &&
		within_20s eval "paxosctl -j status kv | grep stale-disk"'
}

# Slot 42 has the mistake, and the snapshot includes it.
make_mistake() {
	echo kv:x:1234:1234::/: >>/etc/passwd && echo kv:x:1234: >>/etc/group && blank_hosts &&
		create_group && on_each "1 2 3" 'start_application && within_20s ask "GET a"' || return
	until [ "$(on 1 'paxosctl -b barrier kv')" -ge 40 ]; do
		on 1 'ask "INCR a"' || return
	done
	on 1 'ask "SET greeting hello" && ask "SET greeting oops" && ask SAVE'
}

before() { # scene [application]
	[ "${2-}" = "$application" ] || reusable=false
	application=${2-}
	case $1 in
	tutorial | locks | kernel | create-a-group) blank_hosts && hello=2 ;;
	use-a-file-as-the-disk | run-two-servers-and-a-tie-breaker) blank_hosts ;;
	# Filling the journals with a key would take four times as much CPU time.
	enable-encryption | trim-the-log) new_group insecure ;;
	restore) make_mistake ;;
	decide-something-once | keep-a-counter)
		blank_hosts && create_group && on_each "1 2 3" 'paxosctl wait kv ready' ;;
	*) $reusable || new_group ;;
	esac || return
	case $1 in
	replace-a-dead-host) lose_disk 2 && sleep 4 ;;
	replace-a-disk) restore_old_image ;;
	recovery/one-disk) lose_disk 2 && lose_host3 ;;
	recovery/merge) damage_disks && lose_host3 ;;
	recovery/backup) on 1 'paxosctl backup kv kv.backup' && lose_disk 1 && lose_disk 2 && lose_host3 ;;
	read-the-status) on_each "2 3" 'paxosctl down kv' && sleep 4 ;;
	trim-the-log) fill_journals ;;
	install-a-snapshot) trim_without_host3 && sleep 4 ;;
	rotate-the-key) old_key=$(key_id) ;;
	esac
}

# Pause as a person would, so that the nodes' views have settled when the output is compared.
settled_on() { sleep 0.6 && on "$@"; }

# The guide's command has read the whole log, and its position leads to the next value.
consumer_resumes() {
	on 1 'paxosctl propose kv later && consume kv /srv/consumed &&
		paxosctl -j learn kv | cmp - /srv/consumed/entries && rm -r /srv/consumed'
}

consumer() { on 1 "consume kv $1"; } # directory

# The consumer starts on a trimmed log.  A copy of its disk has what a power cut would leave: ext4
# has committed its journal after 7 s, but has not written other data yet.
consumer_survives_power_cut() {
	on 1 'paxosctl trim kv 1 && mkdir before after && truncate -s 8M /tmp/disk &&
		mkfs.ext4 -q /tmp/disk && mount -o loop /tmp/disk before' &&
		consumer before && sync &&
		on 1 'seq 5 | paxosctl propose kv --lines' && consumer before && sleep 7 &&
		on 1 'cp /tmp/disk /tmp/cut && mount -o loop /tmp/cut after &&
			printf "{\"slo" >>after/entries && paxosctl propose kv last' && consumer after &&
		on 1 'grep -vx "{\"slo" after/entries | cmp - <(paxosctl -j learn kv) &&
			umount -d before after && rm -r before after /tmp/disk /tmp/cut'
}

ship() { on 1 'ship-log kv /srv/shipped /srv/app.log.1 /srv/app.log'; }

# The script meets an empty file, a crash before it saves its position, and a truncated file.
ships_each_line_once() {
	on 1 'mv /srv/app.log /srv/app.log.1 && touch /srv/app.log' && ship &&
		on 1 'cp -r /srv/shipped /srv/old && echo third >>/srv/app.log' && ship &&
		on 1 'cp /srv/old/* /srv/shipped && echo fourth >>/srv/app.log' && ship &&
		on 1 'echo fifth >>/srv/app.log' && [ -z "$(ship 2>&1)" ] &&
		[ "$(on 2 'paxosctl learn kv --sync --tail 7 --raw | xargs')" = \
			"start first second start third fourth fifth" ] &&
		on 1 ': >/srv/app.log' && [[ $(ship 2>&1) = *truncated ]] &&
		on 1 'rm -r /srv/{shipped,old,app.log*}'
}

# The guide has counted to 3.  Each host then increments twice, and all at the same time.
counts_each_once() {
	local host
	[ "$(for host in 1 2 3; do on $host 'increment kv && increment kv' & done | sort -n | xargs)" = \
		"4 5 6 7 8 9" ] && on 2 'paxosctl learn kv --raw | cmp - <(seq 9)'
}

key_id() { on 1 'paxosctl -j status kv' | grep -o '"key":"[0-9a-f]\{8\}"'; }

# A key's id depends on the cluster, so after a recovery only the file shows a rotation.
note_key() { old_key=$(</hosts/1/etc/paxos/kv.key); }
has_new_key() { [ "$(</hosts/1/etc/paxos/kv.key)" != "$old_key" ]; }

# Each host commits, is a healthy voter, matches its file, and still has a value from before.
works() { # "host..."
	local count=$(((${#1} + 1) / 2)) host out check='paxosctl -B /tmp/checks'
	on "${1:0:1}" 'paxosctl wait kv ready' && sleep 1 || return
	printf '%s\n' 'propose kv again' 'status kv --check --strict' 'config diff kv' \
		"learn kv --raw --from $hello --count 1" >/tmp/checks
	[ -z "$application" ] || check=check_application
	for host in $1; do
		out=$(on "$host" "$check")
		echo "host$host: $out"
		[[ $out = *"$count of $count voters"*hello ]] || return
	done
}

# The backup and /etc/paxos are enough to recover.
restore_backup() {
	lose_disk 1 && lose_disk 2 && lose_disk 3 &&
		on 3 'paxosctl recover kv kv.backup --force && rm kv.backup' && works 3
}

is_rotated() { [ "$(key_id)" != "$old_key" ] && ! ls /hosts/?/etc/paxos/*.rotating; }

# Nothing listens on this port, so a host that receives the packet refuses the connection.
reaches() { [[ $(on "$1" "timeout 1 nc 10.0.0.$2 80" 2>&1) = *refused* ]]; } # from to

# The guide leaves host 5 listed, and host 4 no longer.
blocks_packets() {
	local host line
	for host in 1 2 3; do
		reaches 4 $host && ! reaches 5 $host || return
	done
	for line in 10.0.0.4 +10.0.0 +10.0.0.256 +10.0.0.4/24 +100.100.100.1000 ''; do
		[[ $(on 1 "echo $line >/proc/net/blocklist" 2>&1) = *Invalid* ]] || return
	done
	# Without a quorum, a host keeps filtering, but cannot prove that its list is current.
	on_each "2 3" 'paxosctl down blocklist' && reaches 4 1 && ! reaches 5 1 &&
		[[ $(on 1 'cat /proc/net/blocklist' 2>&1) = *"timed out"* ]]
}

needs_kernel_setting() {
	on 2 'sed -i "s/^kernel.*/retain = 1/" /etc/paxos/blocklist.conf' &&
		[[ $(on 2 'paxosctl up blocklist' 2>&1) = *"start it with kernel = machine"* ]]
}

# Nothing is left of the group, and create accepts the name and the disks without --force.
is_deleted() {
	[ -z "$(on_each "1 2 3" 'paxosctl -b group list; ls /etc/paxos')" ] && new_group && works "1 2 3"
}

after() { # scene
	reusable=false
	case $1 in
	tutorial)
		[ "$(on 1 'paxosctl -b group list; losetup -a
			ls /var/lib/paxos; ls')" = etc ] ;;
	use-a-file-as-the-disk) propose_hello && works "1 2 3" && on 1 'test -f /srv/kv.img' ;;
	grow-or-move-a-journal) works "1 2 3" && on 3 'paxosctl status kv | grep "of 20 MiB"' ;;
	locks) on 3 'paxosctl lock -n locks demo -- true' && blank_hosts locks ;;
	kernel)
		blocks_packets && needs_kernel_setting &&
			on_each "1 2 3" 'rmmod paxos_blocklist' && blank_hosts blocklist ;;
	run-two-servers-and-a-tie-breaker)
		propose_hello && works "1 2 3" &&
			on 3 'paxosctl status kv | grep "this node does not lead"' ;;
	change-an-address) works "1 2 3" && on 1 'paxosctl member list kv | grep 10.0.0.33' ;;
	restore)
		works "1 2 3" && on 1 'grep "^42 .* SET greeting oops" /srv/lost-writes.txt' &&
			rm -r /ext4/?/srv/*.{old,backup,txt} ;;
	delete-a-group) is_deleted && reusable=true ;;
	add-a-node) works "1 2 3 4" ;;
	remove-a-node) works "1 2" ;;
	replace-a-dead-host) works "1 3 4" ;;
	replace-a-disk) works "1 2 3" && on 2 'paxosctl -j status kv | grep \"node\":4' ;;
	recovery/*)
		works "1 2 4" && has_new_key && on 2 'test ! -e /srv/kv.img' &&
			rm -f /hosts/?/{node?.img,kv.backup} ;;
	rotate-the-key) within_20s is_rotated && works "1 2 3" && key_id ;;
	enable-encryption) works "1 2 3" && key_id ;;
	create-a-group | trim-the-log) propose_hello && works "1 2 3" && reusable=true ;;
	repeat-a-producer)
		on 2 "paxosctl learn kv --sync --raw | tail -n 30 | cmp - <(seq 30)" &&
			reusable=true ;;
	ship-a-growing-file) ships_each_line_once && reusable=true ;;
	decide-something-once) [ "$(on 3 'paxosctl learn kv --raw')" = blue ] ;;
	keep-a-counter) counts_each_once ;;
	resume-a-consumer) consumer_resumes && consumer_survives_power_cut && reusable=true ;;
	install-a-snapshot) works "1 2 3" ;;	# trimmed and without a key, so not reusable
	back-up) works "1 2 3" && restore_backup ;;
	read-the-status) on_each "2 3" 'paxosctl up kv' && works "1 2 3" ;;
	monitor-a-group)
		on 1 'paxosctl stats --textfile paxos.prom && grep "^paxos_healthy.* 1$" paxos.prom &&
			rm paxos.prom' && reusable=true ;;
	*) works "1 2 3" && reusable=true ;;
	esac
}

# Samples describe host 1, with the device and key file that the guides use.
try_sample() { # text
	blank_hosts && printf %s "$1" >/hosts/1/etc/paxos/kv.conf &&
		on 1 'paxosctl genkey >/etc/paxos/kv.key && paxosctl config check kv &&
			paxosctl init kv'
}
