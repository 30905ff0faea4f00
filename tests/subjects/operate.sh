# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The commands and procedures of paxosctl, and monitoring.

operator_run=(with_module stock tests/acceptance/operator/run)
with_ext4=(--virtual-time --file /sbin/mkfs.ext4:/bin/)

part ci interfaces 120 - "Exit status, errors and JSON of every paxosctl command." \
	with_module stock tests/acceptance/interfaces/run
part release outcomes 30 - "Claims of health and safety are true under two seeded faults." \
	"${operator_run[@]}" --faults 34 556
part release inherit 40 - "A wiped host returns with its settings, and a mistaken join is refused." \
	in_guest stock full 900 enroll-inherit "${with_ext4[@]}"
part release enroll 140 - "create and join when they are repeated, killed at each step or concurrent." \
	in_guest stock lab 1500 "enroll enroll-kinds enroll-upkeep retire recover" "${with_ext4[@]}"
part release setup 60 - "Host names under glibc's and systemd's resolvers, and the advice for slips in create." \
	with_resolvers in_guest stock full 900 enroll-setup --virtual-time
part release upkeep 200 - "key rotate, resize, backup and recover under load, and killed at each step." \
	in_guest stock lab 1800 upkeep "${with_ext4[@]}" --memory 1536
part release forks 150 - "The advice after restored disks repairs each kind of application." fork_tests
part release diverged 30 - "backup, resize and recover on a node whose history differs from the majority's." \
	in_guest stock full 900 diverged "${with_ext4[@]}"
part release growth 110 - "resize stops a node only briefly and wastes no space; a restore formats little." \
	in_guest stock lab 1800 growth "${with_ext4[@]}" --memory 2560
part release growth-released 70 history "The same on the previous release's module, with less added space." \
	on_released_module in_guest stock full 900 growth "${with_ext4[@]}"
part release procedure-cuts 520 - "The procedure commands finish their job after a power cut at each step." \
	with_module stock tests/system/procedure-cuts
# shellcheck disable=SC2046 # several words
part release operator 170 - "Seeded sequences of procedures and mistakes, under load." \
	"${operator_run[@]}" $(sized 1-13 "1-100 $(seq 103 6 175)")
part release commands 90 - "Seeded procedure commands with each kind of application." \
	"${operator_run[@]}" --commands "$(sized 1-7 1-40)"
# shellcheck disable=SC2046 # several words
part release outcomes-long 270 - "More seeded faults, in groups of many shapes and with each application." \
	"${operator_run[@]}" --faults $(sized "1-10 77 185" 1-200) 206 224 242 276 811 8014
part release bpftrace 55 - "The tracing scripts run under Debian's bpftrace." tests/system/bpftrace
part release alerts 10 - "promtool accepts the metrics, and the alert rules pass their tests." \
	flock userspace tests/system/alerts

on_released_module() { # command...
	local directory
	directory=$(tests/lab/released "$(previous_release)" module) && MODULES=$directory "$@"
}

with_resolvers() { # command that takes the guest's options...
	local directory
	tests/lab/install.sh dns >&2 && directory=$(tests/lab/myhostname.sh) &&
		"$@" --file "$directory/libnss_myhostname.so.2:/lib/" --file /usr/sbin/dnsmasq:/bin/
}

fork_tests() {
	# shellcheck disable=SC2046 # several words
	in_guest stock full 900 forks --virtual-time --append clearcpuid=erms \
		--file tests/library/guest:/library $(tests/redis/guest/redis-files)
}
