# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The log is the record of the addresses, and a new address is a candidate until it answers.
. ./hosts.sh

uses() { px "$1" -j peer list kv | grep -F "\"id\":$2,\"address\":\"$3\""; } # node peer address

three_hosts() {
	local i
	for i in 1 2 3; do
		blank $i && write_conf $i 1 2 3 && px $i init "$(conf $i)" || return
	done
	for i in 1 2 3; do comes_true 30 px $i status kv --check --strict || return; done
}

# Each file gets a wrong port for both peers.
wrong_reload() {
	local i
	for i in 1 2 3; do
		sed -i "/10.1.0.$i:/!s/:7400/:7409/" "$(conf $i)" &&
			refuses 0 "has not answered at 10.1.0.$((i % 3 + 1)):7409" \
				px $i up --reload "$(conf $i)" || return
	done
	px 1 -t 5 propose kv after && uses 1 2 "$(address 2)" &&
		refuses 4 "configured 10.1.0.2:7409, running $(address 2)" px 1 config diff "$(conf 1)" &&
		refuses 4 "would fail to restart" px 1 wait kv safe-to-stop
}

corrected_reload() {
	local i
	for i in 1 2 3; do
		write_conf $i 1 2 3 && px $i up --reload "$(conf $i)" && px $i config diff "$(conf $i)" ||
			return
	done
}

omitted_member() {
	write_conf 1 1 2 && refuses 0 "can no longer send to it" px 1 up --reload "$(conf 1)" &&
		write_conf 1 1 2 3 && px 1 up --reload "$(conf 1)" &&
		comes_true 30 px 1 status kv --check --strict
}

candidate_answers() {
	stop_node 3 && sed -i '1a listen = 0.0.0.0:7400' "$(conf 3)" && px 3 up "$(conf 3)" &&
		comes_true 30 px 1 status kv --check --strict &&
		refuses 0 "has not answered" px 1 peer add kv 3 10.1.0.33:7400 &&
		at 3 ip addr add 10.1.0.33/24 dev eth0 && comes_true 10 uses 1 3 10.1.0.33:7400 &&
		px 1 up --reload "$(conf 1)" && uses 1 3 "$(address 3)"
}

mistyped_add() {
	blank 4 && write_conf 4 1 2 3 4 && px 4 init "$(conf 4)" --join &&
		refuses 0 "address 10.1.0.4:7409 for node 4, which has not answered" \
			px 1 member add kv 4 10.1.0.4:7409 &&
		refuses 0 "has not answered" px 1 config diff "$(conf 1)" &&
		lacks "not answered" eval 'px 1 member move kv 4 10.1.0.4:7400 2>&1'
}

mistyped_move() {
	comes_true 20 says ok health 2 4 &&
		refuses 0 "has not answered" px 1 member move kv 4 10.1.0.44:7400 &&
		uses 1 4 "$(address 4)" && uses 2 4 "$(address 4)" &&
		refuses 0 "has not answered" px 4 member move kv 4 10.1.0.45:7400 &&
		px 1 member move kv 4 "$(address 4)"
}

# The files of hosts 1 and 3 list node 2, and lack node 4.
no_file_needs_an_edit() {
	local i slot
	px 1 member replace kv 2 4 && stop_node 2 && slot=$(chosen 1) || return
	for i in 1 3 4; do px $i wait kv chosen "$slot" && px $i trim kv "$slot" || return; done
	for i in 1 3 4; do stop_node $i || return; done
	for i in 1 3 4; do lacks "left out" eval "px $i up $(conf $i) 2>&1" || return; done
	for i in 1 3 4; do
		comes_true 30 px $i status kv --check --strict && px $i config diff "$(conf $i)" &&
			refuses 0 "no changes" px $i up --reload "$(conf $i)" || return
	done
}

# Host 3 has both addresses, and the files of the others list the old one.
real_move() {
	comes_true 5 uses 1 3 "$(address 3)" &&
		lacks "not answered" eval 'px 1 member move kv 3 10.1.0.33:7400 2>&1' &&
		uses 1 3 "$(address 3)"
}

other_mode() {
	stop_node 3 && sed -i '1a mode = basic' "$(conf 3)" && px 3 up "$(conf 3)" &&
		comes_true 20 refuses 4 "node 3: its mode setting differs" px 1 status kv --strict
}

begin "candidate addresses"
ok "three hosts start" three_hosts
ok "a reload keeps the addresses that work" wrong_reload
ok "the corrected files match" corrected_reload
ok "a reload warns if it removes a member's only address" omitted_member
ok "a candidate is used once it answers" candidate_answers
ok "member add reports a mistyped address" mistyped_add
ok "member move reports a mistyped address, which is not used" mistyped_move
ok "a replacement needs no edit, also after trims and restarts" no_file_needs_an_edit
ok "a recorded address is probed, and the file's stays in use" real_move
ok "a node with another mode degrades the group" other_mode
at 3 ip addr del 10.1.0.33/24 dev eth0
begin "end of addresses"
