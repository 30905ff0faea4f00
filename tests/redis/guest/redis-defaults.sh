# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# With default settings, a short link failure repeats no write, and the sample configuration passes
# no firewall.  The guest needs nft and the sample /paxos.conf.  Runs in virtual time.
. ./hosts.sh
. ./redis/redis-lib.sh

# Like many libraries, send the command again if its connection is closed.  Prints the reply.
resend() { # command, first host, host for the repetitions
	local reply host=$2
	for _ in {1..20}; do
		# shellcheck disable=SC2016 # the inner shell expands it
		reply=$(at "$host" bash -c 'exec 3<>/dev/tcp/127.0.0.1/6379 && echo "$1" >&3 &&
			read -r reply <&3 && echo "$reply"' - "$1") && break
		sleep 0.05
		host=$3
	done
	echo "${reply%$'\r'}"
}

link_fails() { # leader seconds: of host 2, which returns in the background
	comes_true 30 is OK rc 2 paxos.health && lead "$1" && rc 2 del key && sleep 2 && cut_off 2 || return
	{ sleep "$2" && plug_in 2; } &
}

counts_once() { # leader seconds
	link_fails "$@" && is :1 resend 'INCR key' 2 2 && wait && sleep 6 && is 1 rc 1 get key
}

counts_at_most_once() { # leader seconds
	link_fails "$@" && resend 'INCR key' 2 2 | grep '^-UNKNOWN' && wait && sleep 6 &&
		[[ $(rc 1 get key) =~ ^1?$ ]]
}

keeps_newer_value() { # leader seconds
	link_fails "$@" && resend 'SET key old' 2 1 | grep -E '^(\+OK|-UNKNOWN)' && is OK rc 1 set key new &&
		wait && sleep 6 && is new rc 1 get key
}

begin_redis "a link fails"
ok "three servers start" eval 'fresh_group && serve_all'
for leading in 1 2; do
	ok "INCR succeeds once if the link fails for 2 s, and host $leading leads" counts_once $leading 2
	ok "after 5 s its outcome is unknown, and it counts at most once" counts_at_most_once $leading 5
	for seconds in 3 6; do
		ok "an older SET replaces no newer one after $seconds s" keeps_newer_value $leading $seconds
	done
done

start_configured() { # node line
	mkdir -p "/tmp/redis$1" &&
		printf '%s\n' 'bind 0.0.0.0' 'protected-mode no' "dir /tmp/redis$1" 'pidfile pid' 'logfile log' \
			'daemonize yes' "$2" >/tmp/redis.conf &&
		at "$1" redis-server /tmp/redis.conf && comes_true 30 is OK rc "$1" set secret 1234
}

# Prints the ports of host 1 on which a host can read the data.
ports_open_to() { # host
	local port
	for port in $(at 1 netstat -ltn | sed -n 's/^tcp.*:\([0-9]*\) .*LISTEN.*/\1/p'); do
		[ "$(at "$1" timeout 3 redis-cli -h 10.1.0.1 -p "$port" get secret)" != 1234 ] || echo "$port"
	done
}

sample_passes_no_firewall() {
	sed 's|/usr/lib/redis/modules||' /paxos.conf >/tmp/paxos.conf && modprobe nf_tables &&
		at 1 nft 'add table ip f; add chain ip f in { type filter hook input priority 0; };
			add rule ip f in ip saddr 10.1.0.4 tcp dport 6379 drop' &&
		fresh_group && start_configured 1 'include /tmp/paxos.conf' &&
		is "" ports_open_to 4 && is 6379 ports_open_to 5 && at 1 nft delete table ip f
}

begin_redis "a firewall"
ok "a rule for port 6379 protects a server with the sample configuration" sample_passes_no_firewall

begin_redis "cleanup"
options=
