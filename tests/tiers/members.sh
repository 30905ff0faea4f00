# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Tiers with many members, groups and readers.

add_tier none bystanders 200 "Followers feed 24 learners, and a commit wakes no reader of another
	group."

tier_bystanders() {
	in_guest stock lab 1800 "many-learners many-readers" --virtual-time --memory 3072 \
		--append clearcpuid=erms
}
