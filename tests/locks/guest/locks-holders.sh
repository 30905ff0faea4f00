# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# Holders with --user and --private-mounts, in a container, and on a terminal.

. ./locks/locks-lib.sh

# --user

grep -q ^app: /etc/passwd || {
	echo app:x:1000:1001::/home/app:/bin/sh >>/etc/passwd
	printf '%s\n' app:x:1001: extra:x:1002:app other:x:1003: >>/etc/group
}

# shellcheck disable=SC2016 # the command's shell expands the variables
identity() { # user, command that runs paxosctl...
	"${@:2}" paxosctl lock --user "$1" kv x -c 'echo $(sed -n "s/^\([UG]id\|Groups\|CapPrm\)://p" \
		/proc/self/status) $HOME $USER $LOGNAME'
}

has_the_identity() {
	local none=0000000000000000 app='1000 1000 1000 1000' capabilities=+setuid,+setgid
	is "$app 1001 1001 1001 1001 1001 1002 $none /home/app app app" identity app at 1 &&
		is "$app 1003 1003 1003 1003 1002 1003 $none /home/app app app" identity 1000:other at 1 &&
		is "7 7 7 7 8 8 8 8 8 $none / 7 7" identity 7:8 at 1 && delegate user "$users" &&
		is "7 7 7 7 8 8 8 8 8 $none / 7 7" identity 7:8 in_cgroup user member \
			--inh-caps $capabilities --ambient-caps $capabilities
}

# The lock is held, so a request would wait.
mistakes_fail_at_once() {
	launch 2 b && starts b && delegate user "$users" &&
		refuses 2 "no user 'missing'" identity missing at 1 && refuses 2 "no user ''" identity '' at 1 &&
		refuses 2 "no Unix group ''" identity app: at 1 && refuses 2 7:GROUP identity 7 at 1 &&
		refuses 2 'no user' identity 4294967295:0 at 1 &&
		refuses 2 CAP_SETUID identity app in_cgroup user member &&
		refuses 2 CAP_SYS_ADMIN in_cgroup user member paxosctl lock --private-mounts kv x -- true
}

user_is_fenced() {
	lock_options='--user app' pair 1 && is 1000 stat -c %u a && cut_and_fence 1 && exits a 137
}

# --private-mounts

# Two loop devices on one disk stand for two hosts' paths to it, each with its own cache.
shared_disk_survives() { # a shell command that job a runs first
	local one two status=0
	mkdir mnt && mke2fs -F "$(disk_of 5)" 4096 >/dev/null && modprobe loop &&
		one=$(losetup -f) && losetup "$one" "$(disk_of 5)" &&
		two=$(losetup -f) && losetup "$two" "$(disk_of 5)" || return
	# As under systemd, where a mount would otherwise propagate back.
	mount --bind mnt mnt && mount --make-shared mnt &&
		lock_options=--private-mounts launch 1 a sh -c "$1 && mount -t ext4 $one mnt &&
			echo written >mnt/file && exec witness run a" && starts a && [ ! -e mnt/file ] &&
		lock_options=--private-mounts launch 2 b sh -c "mount -t ext4 $two mnt &&
			cat mnt/file >seen; exec witness once b" && eventually has_requests 2 2 &&
		follows_promptly b a signal TERM a && exits b 0 && is written cat seen || status=1
	umount mnt && losetup -d "$one" && losetup -d "$two" && return $status
}

# Containers

# Job a is an unprivileged container on node 1, whose init process runs this shell command.  Its
# cgroups are below /sys/fs/cgroup.
contained_pair() {
	delegate a "$users" || return
	(enter a && member unshare-full -UrpfmC --mount-proc sh -c \
		"mount -t tmpfs none /sys/fs && mkdir /sys/fs/cgroup &&
		mount -t cgroup2 none /sys/fs/cgroup && $1") >a.log 2>&1 &
	wrapper[a]=$!
	starts a && launch 2 b && eventually has_requests 2 2
}

locked="paxosctl lock --lease $lease --margin $margin"

container_is_fenced() { # shell command before the witness
	contained_pair "$locked kv x -- sh -c '$1 && exec witness run a'; echo \$? >status; sleep 1000" &&
		stays_held "$margin" && cut_and_fence 1 && eventually is 137 cat status
}

container_init_is_fenced() {
	contained_pair "exec $locked -F kv x -- witness run a" && is 1 recorded a pid && cut_and_fence 1
}

stop_container() { kill -KILL "$(pidof paxosctl | xargs -n 1 | grep -xFf "$cgroups/a/cgroup.procs")"; }

stopped_container_releases() {
	contained_pair "exec $locked kv x -- witness run a" && follows_promptly b a stop_container
}

command_starts_a_container() {
	mkdir -p "$cgroups/away" &&
		pair 1 escape clone "$cgroups/away" unshare-full -UrpfmC --mount-proc witness run a &&
		is 1 recorded a pid && stays_held "$margin" && cut_and_fence 1
}

# Terminals

press() { printf '%b' "$1" >keys; }

hang_up() { kill "${wrapper[a]}"; }

shows() { eventually grep -aF "$1" a.log; }

is_stopped() { grep '^State:.T' "/proc/$(recorded "$1" pid)/status"; } # job

# An interactive shell on node 1 runs job a, which first reads a line from the terminal.
on_terminal() { # options of paxosctl lock, command...
	mkdir -p /dev/pts && { [ -e /dev/pts/ptmx ] || mount -t devpts none /dev/pts; } &&
		mkfifo keys || return
	(enter a && exec nsenter --net=/run/netns/n1 terminal bash --norc -i) <>keys >a.log 2>&1 &
	wrapper[a]=$!
	press "$locked $1 kv x -- sh -c 'echo \$((6 * 7))?; read -r job; exec witness run \$job'\n" &&
		shows '42?' && press 'a\n' && starts a && launch 2 b &&
		eventually has_requests 2 2 && "${@:2}"
}

# shellcheck disable=SC2016 # the terminal's shell expands it
ended_with() { press 'echo status $?\n' && shows "status $1"; }

interrupt() { follows_promptly b a press '\003' && ended_with 130; }

suspend_and_resume() {
	press '\032' && shows Stopped && is_stopped a && stays_held && press 'fg\n' &&
		eventually refuses 1 '' is_stopped a && interrupt
}

suspend_and_fence() {
	press '\032' && shows Stopped && cut_and_fence 1 && press 'fg\n' && shows 'lost lock x'
}

# Ctrl-S stops the output, so the wrapper cannot print its message.
fence_without_output() { press '\023' && cut_and_fence 1 && press '\021' && ended_with 137; }

begin_locks "holders"
quick_scenario "--user sets the ids, groups and environment, and drops capabilities" has_the_identity
scenario "a wrong user or a missing capability fails before the wait" mistakes_fail_at_once
scenario "a holder with --user is fenced" user_is_fenced
needs ext4 scenario "--private-mounts unmounts a shared disk before the next holder starts" \
	shared_disk_survives true
needs ext4 scenario "also if the command has left its cgroup" \
	shared_disk_survives "echo 0 >$cgroups/a/cgroup.procs"
scenario "a holder in a container is fenced, and the container survives" container_is_fenced true
scenario "also if it has left its cgroup" container_is_fenced 'echo 0 >/sys/fs/cgroup/cgroup.procs'
scenario "a holder that is the init process of a container is fenced" container_init_is_fenced
scenario "stopping the container releases the lock" stopped_container_releases
scenario "a container that the command starts in another cgroup is fenced" command_starts_a_container
scenario "on a terminal, the command reads its input, and Ctrl-C releases the lock" \
	on_terminal '' interrupt
scenario "Ctrl-Z keeps the lock, and fg resumes the command" on_terminal '' suspend_and_resume
scenario "the same with -F" on_terminal -F suspend_and_resume
scenario "a suspended job is fenced" on_terminal '' suspend_and_fence
scenario "so is a job whose terminal accepts no output" on_terminal '' fence_without_output
scenario "a hangup releases the lock" on_terminal '' follows_promptly b a hang_up
end_locks
