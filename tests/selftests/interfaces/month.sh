# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# A group's first month, by the commands of README.md and those that status and the tool name,
# from one file that all hosts have.  On each of them its own disk is /dev/paxos.
file=/etc/paxos/kv.conf

on() { # host command...: as somebody types it there
	local host=$1
	shift
	# shellcheck disable=SC2016 # the inner shell's
	at "$host" unshare -m sh -c 'mount --bind "$1" /dev/paxos && shift && exec "$@"' sh \
		"$(disk_of "$host")" "$@"
}

new_disk() { # host
	[ ! -e "$(disk_of "$1")" ] || unmap "$1" || return
	dd if=/dev/zero of="$(raw_of "$1")" bs=1M 2>/dev/null
	echo "0 $(($(sectors "$(raw_of "$1")") - 4096)) linear $(raw_of "$1") 0" | remap "$1"
}

# advised HOST WORDS: runs the command that its status, or what it printed last, has for that.
advised() {
	local command
	command=$({ px "$1" status kv; cat /tmp/said; } | grep -o "paxosctl $2.*" | head -n 1)
	echo "$command"
	# shellcheck disable=SC2086 # words
	[ "$command" ] && at "$1" $command -t 60
}

add_peer() { printf '\n[peer %s]\naddress = %s\n' "$1" "$2" >>$file; } # id address

drop_peer() { sed -i "/^\[peer $1\]/,/^\$/d" $file; } # id

month_begins() {
	local i
	mkdir -p /etc/paxos && : >/dev/paxos && : >/tmp/said || return
	for i in 1 2 3 4; do
		new_disk $i || return
	done
	paxosctl config new /dev/paxos "$(address 1)" "$(address 2)" "$(address 3)" \
		--key-file "$key_file" >$file &&
		sed -i '/^key_file/a retain = 100000' $file
}

three_hosts() {
	local i
	for i in 1 2 3; do
		on $i paxosctl init kv || return
	done
	for i in 1 2 3; do
		px $i -t 60 wait kv ready || return
	done
	px 2 propose kv "the first day"
}

# It reads, and does not vote.
fourth_joins() {
	add_peer 4 "$(address 4)" && on 4 paxosctl init kv --join >/tmp/said && cat /tmp/said &&
		advised 1 "member add kv 4" && px 4 -t 60 wait kv chosen "$(chosen 1)" &&
		px 4 learn kv --raw | grep -x "the first day"
}

host_moves() {
	px 3 down kv && at 3 ip addr del 10.1.0.3/24 dev eth0 &&
		at 3 ip addr add 10.1.0.33/24 dev eth0 &&
		sed -i "s/^address = $(address 3)\$/address = 10.1.0.33:7400/" $file &&
		on 3 paxosctl up kv && comes_true 60 advised 1 "member move kv 3" &&
		comes_true 60 says ok health 1 3 && px 3 -t 60 propose kv "from another room"
}

host_is_replaced() {
	px 2 down kv && new_disk 2 && px 1 -t 60 propose kv "two are enough" &&
		drop_peer 2 && add_peer 5 "$(address 2)" && on 2 paxosctl init kv --join >/tmp/said &&
		advised 1 "member add kv 5" && px 1 -t 60 member replace kv 2 5 &&
		px 2 -t 60 propose kv "on a new disk" && is_well 2 &&
		on 1 paxosctl up --reload kv && on 1 paxosctl config diff kv
}

majority_dies() {
	px 2 down kv && px 3 down kv && new_disk 2 && new_disk 3 &&
		is_state 1 no-quorum "need 2" && refuses 4 "not healthy" px 1 status kv --check
}

last_goes_on() {
	local cluster
	px 1 down kv && refuses 2 "--force" on 1 paxosctl salvage /dev/paxos &&
		on 1 paxosctl salvage /dev/paxos --force >/tmp/said && cat /tmp/said &&
		cluster=$(sed -n 's/^do: .* cluster = \([^,]*\),.*/\1/p' /tmp/said) &&
		sed -i "s/^cluster = .*/cluster = $cluster/" $file &&
		drop_peer 3 && drop_peer 4 && drop_peer 5 && on 1 paxosctl up kv &&
		px 1 -t 60 propose kv "all that is left" && px 1 learn kv --raw | grep -x "on a new disk" &&
		on 1 paxosctl config diff kv
}

# One on a new disk, one whose disk is the old cluster's.
others_come_back() {
	px 4 down kv && add_peer 6 "$(address 4)" && add_peer 7 "$(address 2)" &&
		refuses 2 "--force" on 4 paxosctl init kv --join &&
		on 4 paxosctl init kv --join --force >/tmp/said && advised 1 "member add kv 6" &&
		on 2 paxosctl init kv --join >/tmp/said && advised 1 "member add kv 7" &&
		px 1 -t 60 member promote kv 6 && px 1 -t 60 member promote kv 7 &&
		px 2 -t 60 propose kv "three again" && px 1 status kv | grep 'quorum 3/3'
}

disk_grows() {
	px 1 down kv && heal 1 && on 1 paxosctl up kv && is_well 1 &&
		px 1 -t 60 propose kv "on a larger disk"
}

# More than the journals take.
journal_fills() {
	local i
	yes "$(head -c 12000 /dev/urandom | base64 -w0)" | head -n 300 >/tmp/lines
	for i in 1 2 3 4 5; do
		px 1 -t 60 propose kv --lines </tmp/lines >/dev/null || return
	done
	for i in 1 2 4; do
		px $i status kv
		[ "$(field $i first)" -gt 1 ] &&
			comes_true 90 refuses 0 "is healthy" px $i status kv --check || return
	done
}

month_ends() {
	local i
	at 3 ip addr del 10.1.0.33/24 dev eth0
	at 3 ip addr add 10.1.0.3/24 dev eth0
	for i in 1 2 4; do
		px $i down kv || return
	done
}

. ./devices.sh
network_up 5
ok "a month begins: one file for all hosts" month_begins
ok "three hosts, a command each" three_hosts
ok "a fourth joins" fourth_joins
ok "a host moves" host_moves
ok "a host dies, and is replaced" host_is_replaced
ok "two of three die for good" majority_dies
ok "the last goes on, as a new cluster" last_goes_on
ok "others join that" others_come_back
ok "a disk grows" disk_grows
ok "a journal fills up, and is trimmed by itself" journal_fills
ok "the month ends" month_ends
ok "take the month's disks away" devices_down 4
