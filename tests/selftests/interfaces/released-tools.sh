# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The previous release's programs on this module, and this version's programs on that release's
# module.  /library/build/VERSION has the module and the programs of "released" and of "current".
# The last cases upgrade a group, and meet the tool's refusals on all its hosts.

example_proposes() {
	local slot
	slot=$(at 1 "/library/build/$tools/propose" kv example) &&
		is example px 2 learn kv --sync --from "${slot#slot }" --count 1 --raw &&
		refuses 1 'refused: ' at 1 "/library/build/$tools/propose" nope example
}

queued_commands() {
	values 1 300 && is "$(chosen 1)" px 2 -b barrier kv && lead 2 && lead 1 &&
		px 1 claim set kv reader 5 && px 1 claim del kv reader &&
		refuses 5 'no such claim' px 1 claim del kv reader && px 1 trim kv 5 && first_is 1 6 &&
		px 1 snapshot-installed kv 5 && px 1 upgrade finalize kv &&
		refuses 5 'no group nope' px 1 barrier nope
}

changes_members() { add_host 4 4 1 2 3 && px 1 -t 60 member remove kv 4 && stop_node 4; }

# The barrier outlasts the 30 s for which the tools wait for an immediate reply.
reports_late_failures() {
	stop_node 2 && stop_node 3 && is_state 1 no-quorum 'no quorum' &&
		refuses 4 'no majority confirmed the barrier' px 1 -t 35 barrier kv &&
		refuses 4 'never sent' px 1 -t 1 propose kv late &&
		refuses 3 'may still be chosen' px 1 -t 1 propose kv late --client 1 --seq 1
}

# The emptied host needs a snapshot, so the programs claim, trim and use channels too.
library_serves() {
	new_group 3 && serve 1 2 3 && fill 1 2 && save_and_trim 1 2 3 && kill_server 3 && wipe 3 &&
		serve 3 && ask 3 SET key value && same_state 1 2 3
}

redis_serves() {
	fresh_group && serve 1 && serve 2 && counts 1 5 5 && saved 1 && saved 2 && px 3 trim kv 2 &&
		serve 3 && counts 3 5 10 && has_count 2 10
}

on_all_hosts() { # command that takes a host
	"$1" 1 && "$1" 2 && "$1" 3
}

sets_a_claim() { px "$1" claim set kv reader 2; }

released_log() {
	new_group 3 && values 1 20 && on_all_hosts sets_a_claim
}

upgrades_all() {
	stop_cluster 3 && comes_true 10 rmmod paxos && insmod /library/build/current/paxos.ko &&
		start_cluster 3
}

refuses_bench() { refuses 2 'may be in use' px "$1" bench kv --seconds 0.01; }
forces_bench() { px "$1" bench kv --seconds 0.01 --clients 1 --force; }

holds_half_a_line() {
	local propose=(px "$1" propose kv --lines --client "4$1")
	printf 'whole %s\nhalf' "$1" >/tmp/input &&
		refuses 2 'echo >>FILE' "${propose[@]}" </tmp/input && echo " $1" >>/tmp/input &&
		"${propose[@]}" </tmp/input && px "$1" learn kv >/tmp/learned &&
		is 1 grep -c "half $1" /tmp/learned && is "$1" grep -c half /tmp/learned
}

learn_needs_local() {
	refuses 4 --local px "$1" learn kv && px "$1" learn kv --local | grep -q "half 1"
}

hears_its_peers() { px "$1" -t 20 wait kv safe-to-stop; }
refuses_trim() { refuses 2 "claim reader" px "$1" trim kv 10; }
trims_after_the_claim() { px "$1" claim set kv reader 10 && px "$1" trim kv 10; }

config_needs_a_choice() {
	local new=(paxosctl config new "$(disk_of 1)" 127.0.0.1:7411 --output /tmp/new.conf)
	refuses 2 --insecure "${new[@]}" && [ ! -e /tmp/new.conf ] && "${new[@]}" --insecure
}

usual_path=$PATH
for versions in released:current current:released; do
	tools=${versions%:*} module=${versions#*:}
	PATH=/library/build/$tools:$usual_path
	ok "the $module module loads" insmod "/library/build/$module/paxos.ko"
	# Both files define functions such as "serve".
	. /library/servers.sh
	server=$tools/kv
	begin_group "the $tools programs on the $module module"
	ok "paxosctl starts a group" new_group 3
	ok "propose.c gets its slot, and a refusal" example_proposes
	ok "paxosctl gets the results of queued commands, and their refusals" queued_commands
	ok "paxosctl adds and removes a member" changes_members
	ok "paxosctl reports failures that take long" reports_late_failures
	begin_group libpaxos
	check "libpaxos serves, and restores a host from a snapshot" library_serves
	begin_group Redis
	. ./redis/redis-lib.sh
	redis_module=/library/build/$tools/paxos.so
	ok "Redis serves, and starts a host from a snapshot" redis_serves
	begin_redis unload
	ok "the module unloads" comes_true 10 rmmod paxos
done

PATH=/library/build/released:$usual_path
ok "the released module loads again" insmod /library/build/released/paxos.ko
. /library/servers.sh
begin_group "refusals after an upgrade"
ok "the previous release writes a log" released_log
PATH=/library/build/current:$usual_path
ok "all hosts are upgraded" upgrades_all
ok "each refuses bench" on_all_hosts refuses_bench
ok "each holds back half a line until it is finished" on_all_hosts holds_half_a_line
ok "all lose their links" on_all_hosts cut_off
ok "each fails learn, and reads with --local" on_all_hosts learn_needs_local
ok "the links return" on_all_hosts plug_in
ok "each hears its peers" on_all_hosts hears_its_peers
ok "each refuses a trim past the old claim" on_all_hosts refuses_trim
ok "each trims once the claim has moved" on_all_hosts trims_after_the_claim
ok "bench runs with --force" forces_bench 1
ok "config new needs a key or --insecure" config_needs_a_choice
ok "the upgraded hosts stop" stop_cluster 3
ok "no kernel warning" no_warning
