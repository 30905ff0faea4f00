#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The manual: clean for both formatters, and true: what the table of commands, the
# settings, the limits and the tracepoints have stands there, and nothing else.
cd "$(dirname "$0")/.." || exit 1
. ../tests/selftests/lib.sh
uapi=../include/uapi/linux/paxos.h
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# What else the formatter finds missing is this machine's other manuals.
mandoc_is_clean() {
	local said
	said=$(mandoc -T lint "$1" 2>/dev/null | grep -v 'referenced manual not found')
	[ -z "$said" ] || { echo "$said"; return 1; }
	mandoc -T ascii "$1" | grep -q .
}

groff_is_clean() {
	local said
	said=$(LC_ALL=C.UTF-8 MANROFFSEQ='' MANWIDTH=80 man --warnings -E UTF-8 -l -Tutf8 -Z "$1" \
		2>&1 >/dev/null) && [ -z "$said" ] || { echo "$said"; return 1; }
}

# The table, as completion prints it: a command and its options on each line.
table() {
	paxosctl/paxosctl completion bash |
		sed -n "s/^\t\['\(.*\) options'\]='\(.*\)'$/\1: \2/p"
}

# What the pages of paxosctl have: each line of a command's part, with the command before it.
# shellcheck disable=SC2086 # the default is a pattern
manual() { # [page]
	awk '
		/^\.It / || /^\.El/ { name = ""; head = /^\.It Xo$/ }
		/^\.It Cm / || (head && /^\.Cm /) {
			name = $0
			sub(/^(\.It )?\.?Cm /, "", name)
			sub(/ ([A-Z][a-z]|\|) .*/, "", name)
			head = 0
		}
		name { print name ": " $0 }' man/${1:-paxosctl*}.8
}

help_names_the_page() { # page
	local command
	manual "$1" | sed 's/:.*//' | sort -u | while read -r command; do
		# shellcheck disable=SC2086 # words
		paxosctl/paxosctl help $command | tail -n 1 | grep -qF " $1(8) " || echo "$command"
	done | { ! grep .; }
}

globals() { paxosctl/paxosctl --help | sed -n '/^Options/,$p' | grep -o -- '--[a-z]*'; }

# The same for the table and for the manual: "COMMAND --OPTION", one a line.
options_of_table() {
	local command options option
	while IFS=: read -r command options; do
		for option in $options; do
			echo "$command $option"
		done
	done < <(table) | grep -vE -- " ($(globals | tr '\n' '|')-)\$" | sort -u
}

options_of_manual() {
	manual | sed -E 's/(^[a-z -]*): (.*)/\1\t\2/' | awk -F '\t' '{
		words = split($2, word, " ")
		for (i = 1; i < words; i++)
			if (word[i] ~ /^\.?Fl$/ && word[i + 1] ~ /^-./)
				print $1 " -" word[i + 1]
	}' | grep -vE -- " ($(globals | tr '\n' '|')-)\$" | sort -u
}

no_option_is_missing() {
	comm -23 <(options_of_table) <(options_of_manual) | { ! grep .; }
}

# One may be mentioned elsewhere, but it has to be one.
no_option_is_left() {
	comm -13 <(options_of_table | sed 's/.* //' | sort -u) \
		<(options_of_manual | sed 's/.* //' | sort -u) | { ! grep .; }
}

globals_are_there() {
	local option
	for option in $(globals); do
		grep -qE -- "^\.It Fl .*-${option#--}( |\$)" man/paxosctl.8 ||
			{ echo "$option is not in paxosctl(8)"; return 1; }
	done
}

settings() { # pattern: the keys of the rows that match it
	sed -n '/^const struct option_row group_settings/,/^}/p' paxosctl/config/setting.c |
		tr '\n{' ' \n' | grep -e "$1" | sed -nE 's/.*\.key = //; s/^ ?"([^"]*)".*/\1/p' | sort
}

reloadable_in() { # page: the keys in the sentence that lists them
	sed -n '/changes to peer addresses,$/,/\.$/s/^\.Cm //p' "$1" | grep -o '[a-z_-]*' | sort
}

settings_are_there() {
	local key
	for key in $(settings .) address; do
		grep -qx "\.It Cm $key" man/paxos.conf.5 ||
			{ echo "$key is not in paxos.conf(5)"; return 1; }
	done
}

the_example_is_right() {
	paxosctl/paxosctl genkey >"$work/kv.key"
	sed -n '/^\[group\]/,/^\.Ed/{/^\.Ed/d;p}' man/paxos.conf.5 |
		sed "s:/etc/paxos/kv.key:$work/kv.key:" >"$work/kv.conf"
	grep -F "$work/kv.key" "$work/kv.conf" && paxosctl/paxosctl config check "$work/kv.conf"
}

limits_are_true() {
	local name value
	sed -n 's/^\.It Dv \(PAXOS_[A-Z_]*\) Ta \([0-9]*\) Ta .*/\1 \2/p' man/paxos.4 |
		while read -r name value; do
			grep -qE "^#define $name[[:space:]]+$value([[:space:]]|\$)" $uapi ||
				echo "$name is not $value"
		done | { ! grep .; }
}

limits_are_there() {
	local name
	for name in $(sed -n '/^#define PAXOS_VALUE_MAX/,/^#define PAXOS_REMOVED_MAX/p' $uapi |
		sed -n 's/^#define \(PAXOS_[A-Z_]*\).*/\1/p' | grep -v '_\(TEXT\|REASON\)_MAX$'); do
		grep -q "^\.It Dv $name Ta" man/paxos.4 ||
			{ echo "$name is not in paxos(4)"; return 1; }
	done
}

tracepoints() { sed -n 's/^TRACE_EVENT(\(.*\),/\1/p' ../kmod/trace.h | sort; }

# The words that the module for redis-server takes.
words_are_there() {
	local word
	# shellcheck disable=SC2013 # words
	for word in $(sed -n 's/.*is_word(argv\[i\], "\([a-z-]*\)").*/\1/p' redis/main.c | sort -u); do
		grep -q "^\.It Cm $word " redis/paxos-redis.7 ||
			{ echo "$word is not in paxos-redis(7)"; return 1; }
	done
	[ -n "$word" ]
}

# One line for each function, without any spaces.
prototypes_of_header() {
	grep '^[a-z].*[ *]paxos_[a-z_]*(' -h ../include/libpaxos*.h | tr -d ' ;' | sort
}

prototypes_of_manual() {
	awk '/^\.Ft / { type = substr($0, 5) }
	     /^\.Fn / && type { sub(/ void$/, " \"void\""); sub(/ "/, "("); gsub(/" "/, ","); print type substr($0, 5) ")"; type = "" }
	' man/*.3 | tr -d ' "' | sort
}

# Each error that the state machine can report, except the internal EINPROGRESS.
library_errors_are_there() {
	local name names
	names=$(grep -ho -- '-E[A-Z0-9]*\b' lib/machine/{api,import,process,recovery,replica,save}.c |
		grep -v EINPROGRESS | sort -u)
	for name in $names; do
		grep -qE "Er (\\\\-)?${name#-}\b" man/*.3 || { echo "${name#-} is in no page"; return 1; }
	done
	[ -n "$name" ]
}

for page in man/* redis/*.[17]; do
	ok "${page##*/}: mandoc -T lint" mandoc_is_clean "$page"
	ok "${page##*/}: man --warnings" groff_is_clean "$page"
done
ok "the commands in section 8 are those of the table" \
	is "$(table | sed 's/:.*//' | sort)" eval 'manual | sed "s/:.*//" | sort -u'
for page in paxosctl paxosctl-disk paxosctl-lock; do
	ok "the help of the commands in $page(8) names that page" help_names_the_page $page
done
ok "every option stands with its command" no_option_is_missing
ok "no other option is there" no_option_is_left
ok "every global option is" globals_are_there
ok "every key is in paxos.conf(5)" settings_are_there
ok "it lists the reloadable settings" is "$(settings RELOADABLE)" reloadable_in man/paxos.conf.5
ok "the example there is a file that is right" the_example_is_right
ok "the limits in paxos(4) are those of the header" limits_are_true
ok "all of them are there" limits_are_there
ok "the words of redis-server's module are in paxos-redis(7)" words_are_there
ok "the prototypes in section 3 are those of libpaxos.h" \
	is "$(prototypes_of_header)" prototypes_of_manual
ok "the errors of libpaxos are in section 3" library_errors_are_there
ok "tracepoints in paxos(4) are those of the module" \
	is "$(tracepoints)" eval 'sed -n "s/^\.It Sy //p" man/paxos.4 | sort'
finish
