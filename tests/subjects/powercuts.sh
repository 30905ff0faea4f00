# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Power cuts of guests whose disks lose unflushed writes.

power_cuts=(with_module stock tests/system/powercuts)

part check quick 31 - "No acknowledged value is lost in two power cuts." "${power_cuts[@]}" 2
part ci default 60 - "A group that was created without options, on files, survives a cut of all hosts." \
	"${power_cuts[@]}" 1 --all --create
part release long 600 - "More cuts on disks, on ext4 and on XFS, and one of an ordered stream." more_power_cuts
part release files 900 root "A sole voter on ext4, XFS and Btrfs in Debian 13, with and without FUA." \
	each "ext4 xfs btrfs" cuts_of_file

more_power_cuts() {
	"${power_cuts[@]}" "$(sized 9 200)" && "${power_cuts[@]}" "$(sized 2 20)" --file ext4 &&
		"${power_cuts[@]}" "$(sized 2 20)" --file xfs && with_module stock tests/system/stream 100000
}

cuts_of_file() { # file system
	local cuts=(tests/system/powercuts "$(sized 5 20)" --alone --kernel stock-trixie --file "$1")
	with_module stock-trixie "${cuts[@]}" && with_module stock-trixie "${cuts[@]}" --fua
}
