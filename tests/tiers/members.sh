# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers with many members, groups and readers.

add_tiers lab bystanders:200

tier_bystanders() {
	in_guest stock lab 1800 "many-learners many-readers" --virtual-time --memory 3072 \
		--append clearcpuid=erms
}
