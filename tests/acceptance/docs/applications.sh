# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The application of group kv: the key-value example of libpaxos, Redis, or locks.  The first two
# understand the same commands, and keep their files in /srv/data.

export application=	# libpaxos, redis or locks; empty for the raw log

# Prints the last line of the reply of this host's server.
ask() { # command
	local reply
	{
		printf '%s\r\n' "$1" >&3 && read -r -t 20 reply <&3 || return
		[[ $reply != \$[0-9]* ]] || read -r -t 20 reply <&3
	} 3<>/dev/tcp/127.0.0.1/7379 || return
	echo "${reply%$'\r'}"
	[[ $reply != -* ]]
}

within_20s() { # command...
	for _ in {1..40}; do
		"$@" >/dev/null 2>&1 && return
		sleep 0.5
	done
	"$@"
}

start_application() {
	local server
	case $application in
	libpaxos)
		server=(kv kv /srv/data)
		# restore.md has its reader add this option.
		[ ! -e /srv/good.backup ] || server=(kv -i /srv/good.backup kv /srv/data) ;;
	redis) server=(redis-server --port 7379 --dir /srv/data --save '' --hz 2
		       --loadmodule /paxos.so kv keep 0) ;;
	*) return 0 ;;
	esac
	[ ! -e /srv/pid ] || return 0
	mkdir -p /srv/data || return
	"${server[@]}" >/srv/output 2>&1 &
	echo $! >/srv/pid
}

stop_application() {
	[ -e /srv/pid ] || return 0
	kill -9 "$(</srv/pid)" && rm /srv/pid && sleep 0.2
}

# The guide has its reader start the application during a join, and after a recovery.
paxosctl() {
	local line
	case $application/$* in
	?*/join*)
		command paxosctl "$@" | while read -r line; do
			echo "$line"
			[[ $line != catch-up:* ]] || start_application
		done ;;
	?*/recover*--force) command paxosctl "$@" && start_application ;;
	*) command paxosctl "$@" ;;
	esac
}

is_trimmed() { paxosctl status kv | grep -E 'first slot [0-9]{4}'; }

save_and_trim() {
	local info
	within_20s ask 'GET greeting' && ask SAVE || return
	if [ "$application" = libpaxos ]; then
		info=$(ask INFO) && info=${info#*saved=} && paxosctl trim kv "${info%% *}" || return
	fi
	within_20s is_trimmed
}

# libpaxos and Redis get a value that only their snapshots have.  That takes more than the 1024
# slots that peers serve from memory.
fill_application() {
	case $application in
	'') return ;;
	locks) on_each "1 2 3" 'paxosctl lock kv demo -- true'; return ;;
	esac
	on_each "1 2 3" start_application &&
		on 1 'within_20s ask "SET greeting hello" &&
			seq 1500 | paxosctl propose kv --lines >/dev/null && ask "SET later 1"' &&
		on_each "1 2 3" save_and_trim
}

# Prints the verdict of status, and ends with "hello" if the application works and has its data.
check_application() {
	within_20s paxosctl status kv --check --strict && paxosctl status kv --check --strict &&
		paxosctl config diff kv || return
	if [ "$application" = locks ]; then
		paxosctl lock -w 20 kv demo -- echo hello
	else
		ask 'SET later 2' && ask 'GET greeting'
	fi
}
export -f ask within_20s start_application stop_application is_trimmed save_and_trim \
	check_application paxosctl
