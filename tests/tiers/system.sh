# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers of the acceptance and system tests.

add_tiers check powercuts:100 interfaces:200 docs:100 installed:70 speed:40 outcomes:70
add_tiers lab upgrades:550 upgrades-old:550 powercuts-long:430 powercuts-mutants:200 operator:600 \
	bpftrace:100 boots:410 hibernation:200 secrets:70 docs-applications:100 alerts:10 outcomes-long:450 \
	bench-hosts:300 procedures:850 procedure-cuts:630
add_tiers packages debian:1200 updates:2600 rpm:150 newcomer:900
need history upgrades upgrades-old newcomer
need root bench-hosts boots procedures debian updates rpm newcomer

tier_docs() { with_module stock tests/acceptance/docs/run; }
tier_installed() { with_module stock tests/acceptance/installed/run; }
tier_interfaces() { userspace/tests/released-options && with_module stock tests/acceptance/interfaces/run; }
tier_speed() { with_module stock tests/bench/run quick; }
tier_powercuts() { with_module stock tests/system/powercuts 2; }

tier_powercuts-long() {
	with_module stock tests/system/powercuts "$(sized 9 200)" &&
		with_module stock tests/system/powercuts "$(sized 2 10)" --file
}

tier_bench-hosts() { tests/lab/install.sh ssh && with_module stock tests/bench/remote/test; }
tier_procedures() { tests/lab/install.sh ansible && with_module stock tests/system/procedures; }
tier_procedure-cuts() { with_module stock tests/system/procedure-cuts; }
tier_secrets() { with_module stock tests/system/secrets; }
tier_hibernation() { with_module stock tests/system/hibernate; }
tier_docs-applications() { with_module stock tests/acceptance/docs/run --applications; }
tier_alerts() { tests/system/alerts; }
tier_boots() { tests/system/boots "$(modules stock)/paxos.ko"; }
tier_bpftrace() { tests/system/bpftrace; }

# Seeds 1, 7, 13 and so on run a libpaxos program.
tier_outcomes() { with_module stock tests/acceptance/operator/run --faults 1 7 12 30; }

tier_outcomes-long() {
	# shellcheck disable=SC2046 # several words
	with_module stock tests/acceptance/operator/run --faults $(sized "1-26 28 36 38 46 50 62 66 102 188" 1-200) 276
}

tier_operator() {
	# shellcheck disable=SC2046 # several words
	with_module stock tests/acceptance/operator/run $(sized 1-25 "1-100 $(seq 103 6 175)") &&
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
	with_module stock fails_powercuts "a loop device that drops flushes" --file --no-flush
}

upgrade_from() { with_module stock tests/system/upgrade/hosts "$@"; }
tier_upgrades() { upgrade_from 7570b97 && upgrade_from 22fbbf82; }

tier_upgrades-old() {
	# shellcheck disable=SC2046 # no word with LONG=1
	upgrade_from 0e419a1 $(sized --short "") && upgrade_from 2bb225b $(sized --short "")
}

tier_debian() { tests/system/packages build bookworm trixie; }
tier_rpm() { tests/system/packages rpm; }
tier_updates() { tests/system/updates; }
tier_newcomer() { tests/system/newcomer trixie "$(sized demo "demo check")" "demo test"; }
