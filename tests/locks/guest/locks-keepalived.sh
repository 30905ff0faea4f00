# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Compares the outages of the guide "From keepalived" with those of keepalived, in virtual time.
# tests/bench/README.md describes the method.
#
# Hosts 1 and 2 are the servers, and 3 is the tie-breaker.  Both systems use eth0 among themselves
# and serve on eth1.  Host 4 is the client.  Hosts 5 and 6 are clients that always send to the MAC
# address of server 1 and 2.

. ./locks/locks-lib.sh

rounds=6
: "${profile:=fast}"
# Ours, keepalived's with the default priority, and keepalived's with the highest.
addresses=(10.0.0.100 10.0.0.101 10.0.0.102)
work=/tmp/keepalived
advertisements=() partition_s=6
[ "$profile" = fast ] || advertisements=("version 3" "advert_int 0.1") partition_s=2

# The guide

setting() { # name
	case $profile in
	fast) grep -o "$1 = [0-9]*" /keepalived.md ;;
	fastest) grep -o "\`$1\` of [0-9]*" /keepalived.md ;;
	esac | tr -dc 0-9
}

lease_options() {
	case $profile in
	fast) sed -n 's/^Environment="TIMING=\(.*\)"/\1/p' /keepalived.md ;;
	fastest) grep -o 'election. of .*' /keepalived.md | grep -o -e '--lease [0-9.]* --margin [0-9.]*' ;;
	esac | grep .
}

# The unit's command line for a server.
unit_command() { # server
	local fast
	fast=$(lease_options) || return
	sed -n '/^ExecStart=/,/[^\\]$/p' /keepalived.md | tr -d '\\\n' |
		sed "s/^ExecStart=//; s/\$TIMING/$fast/; s/ locks www / kv x /; s|/run/nginx|$work/$1/nginx|"
}

# The servers

write_files() { # server
	mkdir -p "$work/$1" /etc/nginx /var/log/nginx /var/lib/nginx
	# All servers share one process table, and keepalived tracks a process by its name.
	ln -s /bin/nginx "$work/nginx$1"
	echo 'wget -q -O /dev/null http://127.0.0.1/' >/etc/nginx/check
	cat >"$work/$1/nginx.conf" <<-END
		pid $work/$1/nginx.pid;
		error_log /dev/null;
		events {}
		http { access_log off; server { listen 80; root $work/$1; } }
	END
	cat >"$work/$1/keepalived.conf" <<-END
		global_defs {
			script_user root
		}
		$(sed -n '/^vrrp_script/,/^}/p' /keepalived.md)
		vrrp_track_process nginx {
			process nginx$1
		}
		$(track_file "$1" stop 0)
		$(track_file "$1" yield -10)
		$(track_file "$1" away 0)
		$(instance 1 100 stop nopreempt)
		$(instance 2 254 yield)
	END
}

track_file() { # server name weight
	echo 0 >"$work/$1/$2"
	printf '%s\n' "track_file $2 {" "file $work/$1/$2" "weight $3" "}"
}

instance() { # number, priority, the file that requests a planned move, [setting]
	printf '%s\n' "vrrp_instance www$1 {" "state BACKUP" "interface eth0" "virtual_router_id $1" \
		"${advertisements[@]}" \
		"priority $2" "${4-}" "virtual_ipaddress {" "${addresses[$1]}/24 dev eth1" "}" \
		"track_interface {" eth1 "}" "track_script {" page "}" "track_process {" nginx "}" \
		"track_file {" "$3" away "}" "}"
}

start_nginx() { # server
	echo -n "$1" >"$work/$1/index.html"
	in_cgroup "nginx$1" at "$1" "$work/nginx$1" -c "$work/$1/nginx.conf"
}

# keepalived enters the namespace itself, because process events exist only outside it.
# The loop stands for the unit's Restart=always and RestartSec=1.
start_server() { # server
	local command
	command=$(unit_command "$1") && start_nginx "$1" || return
	rm -rf "/run/keepalived/n$1"
	in_cgroup "keepalived$1" keepalived --dont-fork --log-console --no-syslog --vrrp \
		--namespace "n$1" --use-file "$work/$1/keepalived.conf" >>"$work/keepalived$1.log" 2>&1 &
	in_cgroup "unit$1" at "$1" sh -c "while :; do $command; sleep 1; done" \
		>>"$work/unit$1.log" 2>&1 &
}

add_service_network() {
	local i address
	modprobe tun && network_up 6 && ip link add br1 up type bridge || return
	for i in 1 2 4 5 6; do
		ip link add w$i up master br1 type veth peer name eth1 address 02:00:00:00:00:0$i netns n$i &&
			at $i ip link set eth1 up && at $i ip address add 10.0.0.$i/24 dev eth1 &&
			at $i ip address add 2001:db8::$i/64 dev eth1 nodad || return
	done
	for address in "${addresses[@]}"; do
		at 5 ip neigh add "$address" lladdr 02:00:00:00:00:01 dev eth1 &&
			at 6 ip neigh add "$address" lladdr 02:00:00:00:00:02 dev eth1 || return
	done
}

set_up() {
	add_service_network && write_files 1 && write_files 2 && start_server 1 && start_server 2 &&
		sleep 5 && settle
}

servers() { at 4 outage 10 0.05 "${addresses[@]}" | cut -d' ' -f2 | xargs; }

# Set $old to the server that has our address, and $new to the other one.  Bring keepalived's
# addresses to $old too, and wait until $new is ready in both systems.
settle() {
	eventually has_requests 3 2 && sleep 2 && old=$(servers) && old=${old%% *} &&
		holds "$old == 1 || $old == 2" >/dev/null || return
	new=$((3 - old))
	if ! says "$old $old $old" servers; then
		echo 1 >"$work/$new/away" && eventually is "$old $old $old" servers &&
			echo 0 >"$work/$new/away" && sleep 2
	fi
}

# Faults.  Each NAME hits both systems on server $old at once, and NAME_repair undoes it.

links() { printf 'link set %s\n' "$@" | ip -batch -; }

move() {
	echo 1 >"$work/$old/stop" && echo 1 >"$work/$old/yield" && px "$old" move kv x "$new"
}
move_repair() { echo 0 >"$work/$old/stop" && echo 0 >"$work/$old/yield"; }

crash() { kill_job "nginx$old"; }
crash_repair() { start_nginx "$old"; }

sicken() { rm "$work/$old/index.html"; }
sicken_repair() { echo -n "$old" >"$work/$old/index.html"; }

pull() { links "w$old down"; }
pull_repair() { links "w$old up"; }

# In this order, keepalived cannot report the first failure over the other cable.
pull_all() { links "v$old down" "w$old down"; }
pull_all_repair() { links "w$old up" "v$old up"; }

# The host falls silent without a link event.  It is reconnected after it has lost all its state
# except the disk.
power_cut() { links "w$old nomaster" "v$old nomaster"; }
power_cut_repair() {
	kill_job "unit$old" && kill_job "keepalived$old" && kill_job "nginx$old" &&
		eventually is ok at "$old" lockcalls detach && stop_node "$old" &&
		at "$old" ip address flush dev eth1 to 10.0.0.96/28 &&
		links "w$old master br1" "v$old master br0" && start_node "$old" 3 && is_current "$old" &&
		start_server "$old"
}

isolate() { links "v$old nomaster"; }
isolate_repair() { links "v$old master br0"; }

separate() { links v{1,2}" type bridge_slave isolated on"; }
separate_repair() { links v{1,2}" type bridge_slave isolated off"; }

# Measurements

# The rounds vary the leader, and the fault's phase relative to the systems' timers.
prepare_round() { # round
	local leaders
	settle || return
	leaders=("$old" "$new" 3)
	lead "${leaders[$1 % 3]}" >/dev/null && usleep $((500000 + $1 * 618034 % 1000000))
}

# Append the three outages to the file of the fault.
measure_round() { # fault
	local client from to gap gaps=()
	at 4 outage -u 5 15 "${addresses[@]}" >"$work/client" &
	client=$!
	usleep 100000
	"$1" && wait $client || return
	cat "$work/client"
	while read -r from to gap _; do
		[ "$from $to" = "$old $new" ] || return
		gaps+=("$gap")
	done <"$work/client"
	echo "${gaps[*]}" >>"$work/$1"
	"$1_repair"
}

report() { # title file
	note "$1, ms as mean (range): $(awk '
		{ for (i = 1; i <= 3; i++) {
			sum[i] += $i
			if (NR == 1 || $i < least[i]) least[i] = $i
			if ($i > most[i]) most[i] = $i
		} }
		END { split("ours,keepalived,priority 254", name, ",")
			for (i = 1; i <= 3; i++)
				printf "%s %.0f (%d to %d); ", name[i], sum[i] / NR, least[i], most[i]
			if (sum[2] && sum[3])
				printf "ratios %.2f and %.2f", sum[1] / sum[2], sum[1] / sum[3]
		}' "$2")"
}

compare() { # fault [goal for our outage / keepalived's]
	local round
	for ((round = 0; round < rounds; round++)); do
		prepare_round $round && measure_round "$1" || return
	done
	report "$1: outage" "$work/$1"
	[ -z "${2-}" ] ||
		awk -v goal="$2" '{ ours += $1; theirs += $2 } END { exit ours > goal * theirs }' "$work/$1"
}

is_below() { awk -v limit="$2" '{ print } $1 > limit { bad = 1 } END { exit bad || !NR }' "$work/$1"; } # fault ms

# Append the times for which both servers answered, and the ordinary client's outages.
partition_round() { # fault
	local host clients=() first last overlaps=()
	for host in 4 5 6; do
		at $host outage 20 "$partition_s" "${addresses[@]}" >"$work/client$host" &
		clients+=($!)
	done
	usleep 100000
	"$1" && wait "${clients[@]}" && "$1_repair" || return
	grep '' "$work"/client[456]
	while read -r _ _ _ _ last <&5 && read -r _ _ _ first _ <&6; do
		[ "$last" != 0 ] || return
		overlaps+=($((first && last >= first ? last - first + 1 : 0)))
	done 5<"$work/client$((4 + old))" 6<"$work/client$((4 + new))"
	echo "${overlaps[*]}" >>"$work/$1.both"
	cut -d' ' -f3 "$work/client4" | xargs >>"$work/$1"
}

# keepalived's two answers show that the clients can see an overlap.
never_two_answers() { # fault
	local round
	for ((round = 0; round < rounds; round++)); do
		prepare_round $round && partition_round "$1" || return
	done
	report "$1: outage" "$work/$1"
	report "$1: two answers" "$work/$1.both"
	awk '{ print } $1 || !$2 { bad = 1 } END { exit bad }' "$work/$1.both"
}

first_token() { tokens "$old" | head -n 1; }

# The leader is the other server or the tie-breaker.  A fenced holder would get a new token.
survives_leader_failure() {
	local round victim token
	for ((round = 0; round < 2 * rounds; round++)); do
		settle && victim=$((round % 2 ? 3 : new)) && lead $victim && token=$(first_token) &&
			usleep $((500000 + round * 618034 % 1000000)) && links "v$victim nomaster" &&
			sleep 3 && links "v$victim master br0" && is_current $victim &&
			is "$token" first_token &&
			is 0 table_field "$old" fenced || return
	done
}

explained() { "$@" || { tail -n 5 "$work"/*.log; return 1; }; } # command...

timing="--heartbeat $(setting heartbeat) --election $(setting election)"
begin_locks "the guide's set-up beside keepalived"
ok "both systems serve their addresses" explained set_up
# Otherwise every measurement would wait for its timeouts.
[ "$failures" = 0 ] || { finish; exit; }
ok "the $profile profile survives the failure of the leader" survives_leader_failure
if [ "$profile" = fastest ]; then
	ok "power cut: the addresses move" explained compare power_cut
	ok "power cut: no outage exceeds 1 s" is_below power_cut 1000
	ok "a server is cut off from the group: never two answers" explained never_two_answers isolate
	ok "the kernel has logged no warning" no_warning
	return
fi
ok "planned move: at most half of keepalived's outage" explained compare move 0.5
ok "the service exits: at most half of keepalived's outage" explained compare crash 0.5
ok "the check fails: at most keepalived's outage" explained compare sicken 1
ok "the service cable is pulled: at most keepalived's outage" explained compare pull 1
ok "all cables are pulled: the addresses move" explained compare pull_all
ok "power cut: at most 1.5 times keepalived's outage" explained compare power_cut 1.5
ok "a server is cut off from the group: never two answers" explained never_two_answers isolate
ok "only the servers are separated: never two answers" explained never_two_answers separate
ok "the kernel has logged no warning" no_warning
