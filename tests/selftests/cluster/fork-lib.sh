# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# For the parts that return disks to an earlier state.
. ./enroll-lib.sh

start_hosts() { local i; for i; do on "$i" up "$(conf "$i")" || return; done; }
stop_hosts() { local i; for i; do px "$i" down kv || return; done; }
copy_disk() { dd if="$1" of="$2" bs=1M "$3=direct" 2>/dev/null; } # from to iflag|oflag
take_images() { local i; for i; do copy_disk "$(raw_of "$i")" "/tmp/image$i" iflag || return; done; }
restore_images() { local i; for i; do copy_disk "/tmp/image$i" "$(raw_of "$i")" oflag || return; done; }
has_verdict() { comes_true 20 refuses 0 "the other nodes agree" px "$1" status kv; } # host
