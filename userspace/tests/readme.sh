#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# README.md of the tree: its limits are the header's, and what it and the other documents link
# to is there; so are the examples for programs, which compile.
cd "$(dirname "$0")/../.." || exit 1
. tests/selftests/lib.sh

example_compiles() {
	# shellcheck disable=SC2046 # words
	gcc -std=gnu23 -Wall -Wextra ${WERROR:+-Werror} -Iinclude/uapi -fsyntax-only \
		userspace/examples/propose.c $(pkg-config --cflags libnl-genl-3.0)
}

# links FILE: where it points to in the tree, as FILE has it.
links() { grep -o '](\([^)#:]*\)[^):]*)' "$1" | sed 's/^](//; s/[)#].*//' | grep .; }

links_lead_somewhere() {
	local file link
	for file in README.md .github/*.md */README.md */*/README.md; do
		while read -r link; do
			[ -e "$(dirname "$file")/$link" ] || echo "$file: $link"
		done < <(links "$file")
	done | { ! grep .; }
}

# Of a limit that README.md tells.
limit() { sed -n "s/^#define $1[[:space:]]*\([0-9]*\).*/\1/p" include/uapi/linux/paxos.h; }

limits_are_true() {
	local text
	for text in "1 to $(limit PAXOS_VALUE_MAX) bytes" \
		"1 to $(limit PAXOS_VOTERS_MAX) voters" "$(limit PAXOS_NODES_MAX) nodes" \
		"$(limit PAXOS_GROUPS_MAX) groups"; do
		grep -qF -- "$text" README.md || echo "README.md does not say: $text"
	done | { ! grep .; }
}

deduplication_is_true() {
	grep -F "last $(limit PAXOS_CLIENT_WINDOW) sequence numbers of each of the $(limit PAXOS_CLIENTS_MAX) most" \
		userspace/docs/raw-log.md
}

# shellcheck disable=SC2016 # the backquotes are Markdown
code_is_from_examples() {
	local line
	sed -n '/^```\(c\|python\)$/,/^```$/{/^```/!p}' README.md | grep . | while read -r line; do
		grep -rqF --include='*.c' --include='*.py' -- "$line" userspace/examples || echo "$line"
	done | { ! grep .; }
}

ok "the example for user processes compiles" example_compiles
ok "links lead somewhere" links_lead_somewhere
ok "limits are those of the header" limits_are_true
ok "so are those of deduplication, in the guide" deduplication_is_true
ok "each line of code comes from an example" code_is_from_examples
finish
