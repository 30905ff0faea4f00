# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# ../conformance on the sandbox.  ../backend/run runs the same suite on the test backend.
[ -d /sys/module/paxos ] || insmod /paxos.ko
mkdir /tmp/conformance
conformance_options=(--quick)
[ "$size" != long ] || conformance_options=()
/library/build/conformance /tmp/conformance "${conformance_options[@]}" >/tmp/conformance.out 2>&1
conformance_status=$?
while IFS= read -r line; do
	case $line in
	'ok - '*) ok "${line#ok - }" true ;;
	'paxosctl: warning: '*) ;;
	*) echo "# ${line#\# }" ;;
	esac
done </tmp/conformance.out
ok "the kernel passes the conformance suite" test $conformance_status = 0
rm -r /tmp/conformance
