# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# For the parts locks*.sh.  Group kv is a lock group, and the lock is named x.  A job is one
# `paxosctl lock` with a name, a cgroup and a record of programs/witness.c.

[ -z "${cgroups-}" ] || return 0
. ./hosts.sh

cgroups=/sys/fs/cgroup/jobs
records=/tmp/jobs
users=1234
[ -e /sys/fs/cgroup/cgroup.procs ] || mount -t cgroup2 none /sys/fs/cgroup
exec {notes}>&1

election_ms=${timing##* }
lease=$((4 * election_ms / 1000 + 1))
margin=$((election_ms / 1000))
term=$((lease + margin))
# Seconds within which a lock whose holder is lost has certainly moved, and a limit for all waits.
takeover=$((2 * term + 2))
patience=$((3 * takeover))
lock_options=
# locks-quick.sh and locks-ci.sh set this to run only one kind of scenario, all on one group.
only=

note() { echo "# $*" >&"$notes"; }

now_ms() {
	local seconds
	read -r seconds _ </proc/uptime
	echo $((10#${seconds/./}0))
}

holds() { echo "$1"; (("$1")); } # arithmetic condition

eventually() { comes_true "$patience" "$@"; }

restart_node() { stop_node "$1" && start_node "$1" 3 && is_current "$1"; }

# The table

table_field() { at "$1" lockcalls get "$2"; } # node name

tokens() { table_field "$1" tokens; } # node: those of all requests

has_requests() { is "$2" table_field "$1" count; } # node count

is_current() { eventually is current table_field "$1" health; } # node

same_table() { is_current "$2" && eventually is "$(tokens "$1")" tokens "$2"; } # node node

# Users on node 1

as_user() { at 1 setpriv-full --reuid "$1" --regid "$1" --clear-groups "${@:2}"; } # id command...

member() { as_user "$users" "$@"; }

stranger() { as_user 65534 "$@"; }

# As systemd delegates a cgroup.  Its own cgroup.kill stays root's.
delegate() { # job user
	mkdir -p "$cgroups/$1" && chown "$2" "$cgroups/$1" "$cgroups/$1"/cgroup.{procs,threads}
}

# Jobs

enter() { mkdir -p "$cgroups/$1" && echo 0 >"$cgroups/$1/cgroup.procs"; } # job

in_cgroup() { (enter "$1" && cd "$cgroups/$1" && "${@:2}"); } # job command...

raw() { in_cgroup raw at "$@"; } # node command...: for lockcalls and lockload

lock() { px "$1" lock --lease "$lease" --margin "$margin" "${@:2}"; } # node arguments...

# launch NODE JOB [COMMAND...]: start a job in the background, and set wrapper[JOB] to its pid.
declare -A wrapper
launch() {
	local node=$1 job=$2
	shift 2
	[ $# != 0 ] || set -- witness run "$job"
	rm -f "$job"
	# shellcheck disable=SC2086 # several words
	(enter "$job" && exec nsenter --net="/run/netns/n$node" paxosctl lock --lease $lease \
		--margin $margin $lock_options kv x -- "$@") >"$job.log" 2>&1 &
	wrapper[$job]=$!
}

recorded() { # job, pid|token|verdict|first|last
	local pid token verdict first last
	read -r pid token verdict first last <"$1" && echo "${!2}"
}

starts() { eventually test -s "$1" && is exclusive recorded "$1" verdict; } # job

runs() { witness alive "$1" || { echo "job $1 is not running"; return 1; }; }

is_gone() { refuses 1 '' witness alive "$1"; } # job

waits() { [ ! -e "$1" ] || { echo "job $1 has started"; return 1; }; }

signal() { kill "-$1" "$(recorded "$2" pid)"; } # signal job

kill_job() { echo 1 >"$cgroups/$1/cgroup.kill"; } # job: with its wrapper

exits() { # job status: of its wrapper
	local status=0
	wait "${wrapper[$1]}" || status=$?
	holds "$status == $2"
}

pid_of() { # job, name of a process
	local pid
	for pid in $(pidof "$2"); do
		! grep -q "^0::/jobs/$1\(/\|$\)" "/proc/$pid/cgroup" || echo "$pid"
	done
}

# The freezer of cgroup v1 holds a process in state D, as a hung disk would.  SIGKILL has to wait.
freezer=/tmp/freezer

block_process() { # pid
	mkdir -p "$freezer" && { [ -e "$freezer/tasks" ] || mount -t cgroup -o freezer none "$freezer"; } &&
		mkdir -p "$freezer/blocked" && echo "$1" >"$freezer/blocked/cgroup.procs" &&
		echo FROZEN >"$freezer/blocked/freezer.state"
}

unblock_processes() { [ ! -e "$freezer/blocked" ] || echo THAWED >"$freezer/blocked/freezer.state"; }

cgroup_of() { echo "$cgroups/$1"/paxos-lock.*; } # job

follows() { # job, previous job: it starts alone, and has a higher token
	starts "$1" && holds "$(recorded "$1" token) > $(recorded "$2" token)"
}

# follows_promptly JOB PREVIOUS COMMAND...: the command frees the lock, and no lease has to expire.
follows_promptly() {
	local began
	began=$(now_ms)
	waits "$1" && "${@:3}" && follows "$1" "$2" &&
		holds "$(recorded "$1" first) - $began < $lease * 1000 / 2"
}

# pair NODE [COMMAND...]: job a holds the lock on that node, and job b waits on the next one.
pair() {
	local next=$(($1 % 3 + 1))
	launch "$1" a "${@:2}" && starts a && launch $next b && eventually has_requests $next 2 &&
		waits b
}

# Job a still runs, and job b still waits, after a time in which a lost lock would have moved.
stays_held() { sleep "${1:-$takeover}" && runs a && waits b; } # [seconds]

# Job a has lost its lease since that time.  It was killed in time, and job b took over.
was_fenced() { # time
	follows b a && is_gone a && holds "$(recorded a last) - $1 <= $term * 1000"
}

cut_and_fence() { # node of job a
	local cut
	cut_off "$1" && cut=$(now_ms) && was_fenced "$cut"
}

# A process that does not descend from the command gets a copy of its hold descriptor.
lend_descriptor() { # pid
	local fd
	for fd in /proc/"$1"/fd/*; do
		[[ $(readlink "$fd") != *'[paxos-lock]' ]] || break
	done
	(enter borrower && exec escape borrow "$1" "${fd##*/}") >borrower.log 2>&1 &
	eventually grep -qx borrowed borrower.log
}

# start_holders COUNT STEP_MS: run `lockload expiry` on node 2, and set $load to its pid.
start_holders() {
	rm -f load.log
	(enter raw && cd "$cgroups"/raw &&
		exec nsenter --net=/run/netns/n2 lockload expiry "$@" "${margin}000") >load.log 2>&1 &
	load=$!
	eventually grep -qx held load.log
}

count_fenced() { kill -USR1 "$load" && wait "$load" && sed -n 's/^fenced //p' load.log >fenced; }

# A full table expires at once.  Killed processes count as gone, though they are not reaped yet.
all_expire_together() {
	local overdue margin=$margin
	# On the debug kernel, 256 processes need several seconds to exit.
	[ "$size" != small ] || margin=10
	overdue=$(table_field 2 overdue) && start_holders 256 0 && cut_off 2 &&
		sleep $((lease + margin)) &&
		lacks 'populated 1' cat "$cgroups"/raw/child.*/cgroup.events && count_fenced &&
		is 256 cat fenced && is "$overdue" table_field 2 overdue
}

# stuck_pair: as `pair 1`, but job a also has a process in state D, which waits for disk 5.
stuck_pair() {
	dmsetup suspend disk5 &&
		pair 1 sh -c "dd if=/dev/zero of=$(disk_of 5) bs=4k count=1 conv=fsync & exec witness run a" &&
		eventually has_blocked_process a
}

has_blocked_process() { # job
	local pid
	while read -r pid; do
		! grep '^State:.D' "/proc/$pid/status" || return 0
	done <"$(cgroup_of "$1")/cgroup.procs"
	return 1
}

# Scenarios and groups

remove_cgroups() { find "$cgroups" -depth -type d -exec rmdir {} +; }

# Kill all jobs, repair all faults, and wait until the nodes have no requests.
clean_up() {
	local i
	mkdir -p "$cgroups" && echo 1 >"$cgroups"/cgroup.kill && unblock_processes || return
	for i in 1 2 3 4 5; do
		[ ! -e "/sys/class/net/v$i" ] || plug_in $i
		[ "$(<"/sys/block/dm-$((i - 1))/dm/suspended")" = 0 ] || dmsetup resume "disk$i"
	done
	eventually remove_cgroups && rm -rf "$records" || return
	for i in $settled; do
		is ok at "$i" lockcalls attach && is_current "$i" &&
			eventually has_requests "$i" 0 || return
	done
}

run_scenario() {
	local status=0
	mkdir -p "$records" && chmod 777 "$records" && cd "$records" || return
	"$@" || { status=1; grep -s '' ./*.log; }
	cd / && clean_up && return $status
}

is_selected() { [ "${only:-$1}" = "$1" ]; } # kind of scenario

scenario_of() { ! is_selected "$1" || ok "$2" run_scenario "${@:3}"; } # kind name command...

# The kernel parameter long_waits, "no" or "only", divides locks-quick.sh between two parts.
quick_scenario() { [ "${long_waits-}" = only ] || scenario_of quick_scenario "$@"; }

waiting_scenario() { [ "${long_waits-}" = no ] || scenario_of quick_scenario "$@"; }

ci_scenario() { scenario_of ci_scenario "$@"; }

scenario() { scenario_of scenario "$@"; }

# needs FEATURE scenario NAME COMMAND...: the debug kernel lacks ext4 and the freezer.
needs() {
	if grep -qw "$1" /proc/filesystems /proc/cgroups || modprobe "$1" 2>/dev/null; then
		"${@:2}"
	elif is_selected "$2"; then
		skip "$3" "this kernel has no $1 support"
	fi
}

start_lock_cluster() {
	{ [ -e /sys/module/paxos_lock ] || insmod /paxos_lock.ko; } && format_disks 3 --size 16M &&
		start_cluster 3 && is_current 1 && is_current 2 && is_current 3
}

# begin_locks TITLE [OPTION...]: start a new lock group on three nodes.  Call it outside ok().
# After each scenario, the nodes in $settled must have an empty table.
begin_locks() {
	[ -z "$only" ] || return 0
	begin "$1"
	options="--locks --gid $users ${*:2}"
	settled="1 2 3"
	local before=$failures
	ok "$1: a lock group starts" start_lock_cluster
	# Otherwise every scenario would wait for its timeouts.
	[ "$failures" = "$before" ] || { finish; exit; }
}

unload_locks() { eventually rmmod paxos_lock && no_warning; }

end_locks() {
	[ -z "$only" ] || return 0
	begin "unloading"
	ok "paxos_lock unloads, and the kernel has logged no warning" unload_locks
}
