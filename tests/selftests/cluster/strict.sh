# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# status --check --strict is compared with reality, under lasting faults of a link and changed
# addresses.  A host that passes vouches for the loss of any voter, also after its own restart.
# After a link fault it vouches for the restart of the others too; it cannot know their files.
. ./hosts.sh

passes() { px "$1" status kv --check --strict; } # host

# found HOSTS [SED SCRIPT]: hosts 1 to HOSTS are the voters, and node 1 leads.
found() {
	local i all
	all=$(seq -s ' ' "$1")
	for i in $all; do
		# shellcheck disable=SC2086 # several words
		write_conf "$i" $all && sed -i "${2-}" "$(conf "$i")" &&
			px "$i" init "$(conf "$i")" --force || return
	done
	px 1 wait kv ready && lead 1 && values 1 1
}

# Only the log tells the other hosts where node 4 is.
add_learner_4() {
	write_conf 4 1 2 3 4 && sed -i '1a node = 4\nlisten = 0.0.0.0:7400' "$(conf 4)" &&
		px 4 init "$(conf 4)" --join --force && px 1 member add kv 4 "$(address 4)" &&
		px 4 wait kv ready
}

replace_2_by_4() { add_learner_4 && px 1 member replace kv 2 4 && stop_node 2; }

move_to() { at "$1" ip -4 address flush dev eth0 && at "$1" ip address add "10.1.0.$2/24" dev eth0; } # host byte

commits() { # host...
	local i
	for i; do px "$i" -t 10 propose kv value && return; done
	return 1
}

survives_each_loss() { # voter...
	local lost status
	for lost; do
		cut_off "$lost"
		# shellcheck disable=SC2046 # several words
		commits $(printf '%s\n' "$@" | grep -vx "$lost")
		status=$?
		plug_in "$lost"
		[ $status = 0 ] || { echo "nothing commits without node $lost"; return 1; }
		sleep 3
	done
}

# agrees link|address HOSTS VOTERS PASSING: the check passes on PASSING alone, and is right.
agrees() {
	local voters=$3 passing=() i out
	sleep 8
	for i in $2; do
		if out=$(passes "$i"); then
			passing+=("$i")
		elif ! grep -qE 'run on node [0-9]|node [0-9].*: (run|put) ' <<<"$out"; then
			echo "no host or no next step: $out"
			return 1
		fi
		echo "host $i: $out"
	done
	# shellcheck disable=SC2086 # several words
	if [ -n "${passing[*]}" ]; then
		survives_each_loss $voters || return
		for i in $voters; do
			[[ $1 = link || " ${passing[*]} " = *" $i "* ]] || continue
			echo "restarting node $i"
			stop_node "$i" && px "$i" up "$(conf "$i")" && sleep 3 &&
				survives_each_loss $voters || return
		done
	fi
	is "$4" echo "${passing[*]}"
}

# link_fault VOTERS FROM TO one-way|both PASSING [SED SCRIPT]
link_fault() {
	found "$1" "${6-}" && block "$2" "$3" && { [ "$4" = one-way ] || block "$3" "$2"; } &&
		agrees link "$(seq "$1")" "$(seq "$1")" "$5"
}

scenario() { # name command...
	begin "$1"
	ok "$@"
	move_to 3 3 && move_to 4 4
}

followers_are_separated() {
	found 3 && add_learner_4 && block 2 3 && block 3 2 && agrees link "1 2 3 4" "1 2 3" "" &&
		refuses 4 "nodes 2, 3 cannot all reach each other" passes 1 &&
		refuses 3 "nodes 2, 3 cannot all reach each other" px 1 -t 4 wait kv safe-to-stop &&
		refuses 0 "run on nodes 2, 3: paxosctl status kv" px 1 status kv &&
		refuses 0 "node 3 at $(address 3)" px 2 status kv
}

follow_advice() { # host
	local advice
	advice=$(passes "$1" | grep -o 'member move .*') && px "$1" -B - <<<"$advice"
}

# Host 4 can restart, and finds the others by itself.
move_is_forgotten() { # [the address that member move gets]
	found 3 && replace_2_by_4 && stop_node 4 && move_to 4 44 && px 4 up "$(conf 4)" &&
		px 4 wait kv ready && { [ $# = 0 ] || px 1 member move kv 4 "$1"; } &&
		agrees address "1 3 4" "1 3 4" 4 &&
		refuses 4 "would lose its link to node 4" px 1 wait kv safe-to-stop &&
		follow_advice 1 && agrees address "1 3 4" "1 3 4" "1 3 4"
}

# Host 1 has the new address in its file, and host 2 only in its running node.
one_file_is_forgotten() {
	found 3 && stop_node 3 && move_to 3 33 && sed -i s/10.1.0.3:/10.1.0.33:/ "$(conf 1)" "$(conf 3)" &&
		px 3 up "$(conf 3)" && px 1 up --reload "$(conf 1)" && px 2 peer add kv 3 10.1.0.33:7400 &&
		agrees address "1 2 3" "1 2 3" "1 3" &&
		refuses 4 "answers at 10.1.0.33:7400: put that address" passes 2 &&
		lacks 'for advice' eval '! passes 2'
}

no_file_is_changed() {
	found 3 && stop_node 3 && move_to 3 33 && sed -i s/10.1.0.3:/10.1.0.33:/ "$(conf 3)" &&
		px 3 up "$(conf 3)" && agrees address "1 2 3" "1 2 3" ""
}

a_file_is_mistyped() {
	found 3 && sed -i s/10.1.0.3:/10.1.0.33:/ "$(conf 2)" && agrees address "1 2 3" "1 2 3" "1 3"
}

# The edit may be the first step of a move, so a planned stop is allowed.
own_address_is_edited() {
	found 3 && at 3 ip address add 10.1.0.33/24 dev eth0 && sed -i s/10.1.0.3:/10.1.0.33:/ "$(conf 3)" &&
		agrees address "1 2 3" "1 2 3" "1 2" && px 3 wait kv safe-to-stop
}

# A changed port in the file must not fail the check either.
a_port_changes() {
	found 3 && sed -i s/10.1.0.3:7400/10.1.0.3:7401/ "$(conf 3)" && comes_true 5 passes 3 &&
		stop_node 3 && px 3 up "$(conf 3)" && agrees address "1 2 3" "1 2 3" "1 2 3"
}

tie_breaker() { echo "/^.peer $1/a leader = never"; } # node

scenario "no host passes if two followers cannot reach each other" followers_are_separated
scenario "the peers of a moved host fail until member move has run" move_is_forgotten
scenario "a host fails if only its file has an old address" one_file_is_forgotten
if thorough; then
	scenario "the same after a mistyped member move" move_is_forgotten 10.1.0.45:7400
	scenario "no host passes if no file has the new address" no_file_is_changed
	scenario "a host fails if its file is mistyped" a_file_is_mistyped
	scenario "a host fails if its file has a new address for it" own_address_is_edited
	scenario "all hosts pass if they follow a new port" a_port_changes
	for link in "1 2 one-way" "2 1 one-way" "1 2 both" "2 3 one-way"; do
		# shellcheck disable=SC2086 # several words
		scenario "three voters, link $link" link_fault 3 $link ""
	done
	for link in "2 3 one-way" "3 2 one-way" "1 3 both"; do
		# shellcheck disable=SC2086 # several words
		scenario "a tie-breaker, link $link" link_fault 3 $link "" "$(tie_breaker 3)"
	done
	scenario "four voters, link 2 3 both" link_fault 4 2 3 both "1 4"
	scenario "three servers and a tie-breaker, link 2 3 both" link_fault 4 2 3 both "" "$(tie_breaker 4)"
	scenario "five voters, link 2 3 both" link_fault 5 2 3 both "1 4 5"
	scenario "five voters, link 1 2 one-way" link_fault 5 1 2 one-way "3 4 5"
fi
begin "end of strict"
ok "no kernel warning" no_warning
