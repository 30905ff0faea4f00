# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Unprivileged programs on libpaxos, on hosts that are network namespaces.  Their clients run in
# the initial namespace, which no partition affects.
. ./hosts.sh
. /library/client.sh

subnet=10.1.0
ip addr replace $subnet.100/24 dev br0
users=1234
server=kv

directory() { echo "/tmp/server$1/data"; } # host
output() { echo "/tmp/server$1/output"; }  # host
pid_of() { echo "$(<"/tmp/server$1/pid")"; }

spawn() { # host program argument...; its standard input is the FIFO "input"
	local home=/tmp/server$1
	[ -d "$home" ] || { mkdir "$home" && chown 65534 "$home" && mkfifo "$home/input"; } || return
	# The FIFO is opened before the fork, so that it keeps whatever the caller writes next.
	{
		nsenter --net="/run/netns/n$1" setpriv-full --reuid 65534 --regid $users \
			--clear-groups "/library/build/$2" "${@:3}" <&4 &
	} 4<>"$home/input" >>"$home/output" 2>&1
	echo $! >"$home/pid"
	disown
}

launch() { spawn "$1" "$server" -l "$subnet.$1" "${@:2}" kv "$(directory "$1")"; } # host option...

serve() { # host...
	local host
	for host; do launch "$host" || return; done
	for host; do serving "$host" || return; done
}

# Fails if the server has exited by itself.
kill_server() { # host
	local pid
	pid=$(pid_of "$1") && kill -9 "$pid" && soon is_gone "$pid"
}

wipe() { rm -r "$(directory "$1")"; } # host

# begin_group TITLE [OPTION]...: begin, and remove all servers and their files.
begin_group() {
	local host
	for host in 1 2 3 4 5; do
		kill_server $host 2>/dev/null
	done
	rm -rf /tmp/server? /tmp/history
	begin "$1"
	options="--gid $users --gid-snapshots ${*:2}"
}

new_group() { format_disks "$1" --size 16M && start_cluster "$1" >/dev/null; } # nodes

# add_host HOST ID MEMBER...: a blank host becomes a learner.
add_host() {
	paxosctl format "$(disk_of "$1")" --cluster "$(field "$3" cluster)" --node "$2" --join \
		--size 16M --force >/dev/null && start_joined "$1" "${@:3}" &&
		px "$3" -t 60 member add kv "$2" "$(address "$1")"
}

trimmed_past() { [ "$(field "$1" first)" -gt "$2" ]; } # host slot

# The library trims only a journal that is filling up.
trim() { trimmed_past "$@" || soon px "$1" trim kv "$2" >/dev/null; } # host slot

save_and_trim() { # host...
	local host slot
	slot=$(chosen "$1") || return
	for host; do
		serving "$host" && ask "$host" SAVE >/dev/null && trim "$host" "$slot" || return
	done
}

others() { echo $(($1 % 3 + 1)) $((($1 + 1) % 3 + 1)); } # host

links_of() { # block|unblock host
	local other
	for other in $(others "$2"); do
		"$1" "$2" "$other" && "$1" "$other" "$2" || return
	done
}

not_ready() { # host
	refuses 4 "not healthy" px "$1" status kv --check && ! px "$1" -t 0.1 wait kv restored
}

restores() { grep -c '^kv: read a snapshot' "$(output "$1")"; } # host

diagnose() {
	local host
	for host in 1 2 3 4 5; do
		[ -e "$(output $host)" ] || continue
		echo "host $host: $(px $host status kv --check 2>&1)"
		tail -n 3 "$(output $host)"
	done
}

# check NAME COMMAND...: ok, which also shows the command's notes, and the hosts after a failure.
check() {
	local before=$failures
	: >/tmp/notes
	ok "$@"
	[ "$failures" = "$before" ] || diagnose >>/tmp/notes
	sed 's/^/# /' /tmp/notes
}

note() { echo "$*" >>/tmp/notes; }
