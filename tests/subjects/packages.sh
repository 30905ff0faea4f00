# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The packages and the units, in whole Debian systems.

part release debian 480 docs,root "The packages build, install through DKMS, run and purge on Debian 12 and 13." \
	tests/system/packages build bookworm trixie
part release rpm 170 docs,root "The RPMs build, pass rpmlint, install, and are replaced and removed." \
	tests/system/packages rpm
part release updates 3000 docs,history,root "Upgrades, a rollback and a kernel update with apt, under load." \
	tests/system/updates
part release newcomer 1100 docs,history,root "make demo, check and test pass for a user of a fresh Debian 13." \
	tests/system/newcomer trixie demo check test
part release boots 130 docs,root "The systemd units and the needrestart exception, through two boots." two_boots
part release playbook 220 docs,root,+ansible "The Ansible playbook creates a group, and restores a wiped server." \
	with_module stock tests/system/playbook

two_boots() { tests/system/boots "$(modules stock)/paxos.ko"; }
