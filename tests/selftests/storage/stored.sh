# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
# The journal that each release once wrote opens whole, also after a change of its log format.
# write_raw in system/upgrade/guest/kinds.sh has the contents.  The guest needs /samples and /releases.
. ./hosts.sh
modprobe loop

{ echo once && printf '%032768d\n' 1 && seq 300; } >/tmp/stored

start_stored() {
	px 1 group add kv --device /tmp/stored.img --listen "$(address 1)" --insecure 2>/dev/null &&
		px 1 -t 60 wait kv ready
}

# The repeated value must not be chosen again.
has_stored_values() { # further value...
	px 1 propose kv once --client 7 --seq 1 && (($(field 1 first) > 50)) &&
		px 1 learn kv --raw | cmp - <(cat /tmp/stored && printf '%s\n' "$@")
}

# Before finalizing, the module names the log format that a proposal lacks.
refuses_newer() { # format, attributes of the proposal, subject of the message
	local format
	format=$(field 1 log_format) || return
	((format >= $1)) || at 1 /selftests/ask <<-EOF
	propose group=kv proposal{ value=newer $2 } => ... error=95 ... \
		message=$3 needs log format $1: run paxosctl upgrade finalize } ok
	EOF
}

opens() { # release
	stop_node 1 2>/dev/null
	tar -xJOf "/samples/$1/raw.tar.xz" ./journal | diskpack unpack >/tmp/stored.img &&
		paxosctl inspect /tmp/stored.img &&
		start_stored && is 3 field 1 incarnation && px 1 propose kv before &&
		refuses_newer 5 'client=8 sequence=1 ordered' order &&
		refuses_newer 6 after=0 'a condition' &&
		has_stored_values before && px 1 member remove kv 2 &&
		px 1 --idempotent upgrade finalize kv && px 1 propose kv after && stop_node 1 &&
		start_stored && is "$(field 1 log_format_max)" field 1 log_format &&
		has_stored_values before after
}

begin "stored journals"
while read -r release _ <&7; do
	[ "$release" = '#' ] || ok "the journal of $release opens whole" opens "$release"
done 7</releases
begin "end of stored"
rm -f /tmp/stored.img
ok "no kernel warning" no_warning
