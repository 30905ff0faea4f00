# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# The commands of the guides.  The recipes for locks are in the subject locks.

part ci first-steps 50 docs "The commands in the README, the tutorial and the main procedures work." \
	with_module stock tests/acceptance/docs/run introduction use-the-log create-a-group add-a-node \
	replace-a-dead-host recovery/one-disk tutorial samples
part release guides 225 docs "The commands in the README and all guides work." guide_commands
part release applications 60 docs "The recovery procedures keep the data of libpaxos, Redis and locks." \
	with_module stock tests/acceptance/docs/run --applications
part release procedures 250 docs,root "The procedures keep the data on hosts with systemd that reboot." \
	with_module stock tests/system/procedures

guide_commands() { with_module stock tests/acceptance/docs/run && tests/acceptance/docs/insmod; }
