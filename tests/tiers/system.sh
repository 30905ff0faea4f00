# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the acceptance and system tests.

add_tier check powercuts 90 "No acknowledged value is lost in two power cuts."
add_tier ci powercuts-default 60 "A group that was created without options, on files, survives a
	power cut of all hosts."
add_tier ci interfaces 170 "Exit status, errors and JSON of every paxosctl command."
add_tier ci docs 115 "The commands in the guides work."
add_tier ci installed 65 "The installed examples and the Python binding work on the sandbox."
add_tier ci speed 40 "A commit costs no more than the baseline allows."
add_tier ci outcomes 30 "Claims of health and safety are true under two seeded faults, with a state
	machine under load and with an idle libpaxos program."
add_tier lab upgrades 1000 "Rolling upgrades under load, rollback and finalization. A group mixed
	with any release since 0.2.0 works under loss. A state machine is upgraded from 0.4.0 and from
	the previous release."
add_tier lab upgrades-old 550 "The steps of the tier upgrades, from both releases of 0.1.0. One host
	is rolled back; with LONG=1, all."
add_tier lab powercuts-long 600 "Power cuts of nodes on disks, and on files on ext4 and XFS.
	Size: 9, 2 and 2; with LONG=1, 200, 20 and 20. An ordered stream of 100,000 lines survives a cut too."
add_tier lab powercuts-mutants 200 "The power cuts expose a module that omits REQ_FUA, and one
	that omits the flush or the FUA of a file."
add_tier lab operator 400 "Seeded sequences of procedures and mistakes, under load. Further seeds
	run the procedure commands with each kind of application. Size: 13 and 7 seeds; with LONG=1,
	113 and 40."
add_tier lab bpftrace 100 "The tracing scripts run under Debian's bpftrace."
add_tier packages boots 410 "The systemd units and the needrestart exception, through two boots
	and shutdowns."
add_tier lab hibernation 200 "Hibernation and suspend to RAM."
add_tier lab secrets 70 "Values and keys do not leak to the network, to logs or into freed memory."
add_tier lab docs-applications 100 "The recovery procedures keep the data of libpaxos and Redis, and
	work in a lock group."
add_tier lab alerts 10 "promtool accepts the metrics, and the alert rules pass their unit tests."
add_tier lab outcomes-long 450 "More seeded faults of links, disks, files, clocks and processes,
	in groups of many shapes, with each kind of application. Size: 18 seeds; with LONG=1, 206."
add_tier packages procedures 550 "The guides' procedures keep the application's data on hosts with
	systemd, host names and different gid numbers, which reboot between the steps."
add_tier packages playbook 480 "With Debian's Ansible and systemd, the example playbook creates a
	Redis group, and restores a wiped server."
add_tier none bench-hosts 300 "bench/hosts compares three guests with etcd over ssh, and leaves
	nothing behind."
add_tier none procedure-cuts 630 "The commands of the tier procedures finish their job after a power
	cut at each step."
add_tier packages debian 900 "The packages build on Debian 12. They install, build through DKMS,
	run and purge cleanly on Debian 12 and 13."
add_tier packages updates 3000 "Under load, three hosts are upgraded from the Debian packages of
	the previous release, rolled back and upgraded again. A new log format is finalized. A library
	update follows, and a kernel update with DKMS and a reboot."
add_tier packages rpm 150 "rpmbuild and rpmlint accept the spec, and the RPMs install, are replaced
	and are removed."
add_tier packages newcomer 2300 "In a fresh Debian 13, make demo and make check pass in a clone. They
	and make test pass for an ordinary user with umask 077, without the git history."

need history upgrades upgrades-old updates newcomer
need root bench-hosts boots procedures playbook debian updates rpm newcomer

tier_docs() { with_module stock tests/acceptance/docs/run && tests/acceptance/docs/insmod; }
tier_installed() { with_module stock tests/acceptance/installed/run; }
tier_interfaces() { with_module stock tests/acceptance/interfaces/run; }
tier_speed() { with_module stock tests/bench/run quick; }
tier_powercuts() { with_module stock tests/system/powercuts 2; }
tier_powercuts-default() { with_module stock tests/system/powercuts 1 --all --create; }

tier_powercuts-long() {
	with_module stock tests/system/powercuts "$(sized 9 200)" &&
		with_module stock tests/system/powercuts "$(sized 2 20)" --file ext4 &&
		with_module stock tests/system/powercuts "$(sized 2 20)" --file xfs &&
		with_module stock tests/system/stream 100000
}

tier_bench-hosts() { tests/lab/install.sh ssh && with_module stock tests/bench/remote/test; }
tier_procedures() { with_module stock tests/system/procedures; }
tier_playbook() { tests/lab/install.sh ansible && with_module stock tests/system/playbook; }
tier_procedure-cuts() { with_module stock tests/system/procedure-cuts; }
tier_secrets() { with_module stock tests/system/secrets; }
tier_hibernation() { with_module stock tests/system/hibernate; }
tier_docs-applications() { with_module stock tests/acceptance/docs/run --applications; }
tier_alerts() { tests/system/alerts; }
tier_boots() { tests/system/boots "$(modules stock)/paxos.ko"; }
tier_bpftrace() { tests/system/bpftrace; }

tier_outcomes() { with_module stock tests/acceptance/operator/run --faults 34 556; }

tier_outcomes-long() {
	# shellcheck disable=SC2046 # several words
	with_module stock tests/acceptance/operator/run --faults $(sized "1-10 77 185" 1-200) \
		206 224 242 276 811 8014
}

tier_operator() {
	# shellcheck disable=SC2046 # several words
	with_module stock tests/acceptance/operator/run $(sized 1-13 "1-100 $(seq 103 6 175)") &&
		with_module stock tests/acceptance/operator/run --commands "$(sized 1-7 1-40)"
}

# The power cuts must catch a node that leaves writes in the disk's cache, and for the right
# reason: an acknowledged value or a promise is lost.
fails_powercuts() { # name, options of powercuts...
	tests/system/powercuts 3 --all "${@:2}" | sed 's/^/# mutant: /' | tee "$results/mutant"
	if grep -qE 'was acknowledged in slot|in which there was|state forgotten' "$results/mutant"; then
		echo "ok 1 - $1 fails the power cuts"
	else
		echo "not ok 1 - $1 fails the power cuts"
	fi
}

tier_powercuts-mutants() {
	local module
	module=$(modules stock tests/system/no-fua.mutant) || return
	fails_powercuts "a module without REQ_FUA" --module "$module"
	module=$(modules stock tests/system/no-fdatasync.mutant) || return
	fails_powercuts "a module that does not flush a file" --module "$module" --file ext4 --alone
	fails_powercuts "a module that writes a file without FUA" --module "$module" --file ext4 \
		--alone --fua
}

upgrade_from() { with_module stock tests/system/upgrade/hosts "$@"; }
tier_upgrades() {
	local release
	for release in $(releases_since 0.2.0); do
		upgrade_from "$release" || return
	done
	with_module stock tests/system/upgrade/machine 0.4.0 &&
		with_module stock tests/system/upgrade/machine "$(previous_release)"
}

tier_upgrades-old() {
	# shellcheck disable=SC2046 # no word with LONG=1
	upgrade_from 0.1.0 $(sized --short "") && upgrade_from 0.1.0-early $(sized --short "")
}

tier_debian() { tests/system/packages build bookworm trixie; }
tier_rpm() { tests/system/packages rpm; }
tier_updates() { tests/system/updates; }
tier_newcomer() { tests/system/newcomer trixie "demo check" "demo check test"; }
