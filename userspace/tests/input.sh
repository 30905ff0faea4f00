#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
# shellcheck disable=SC2016 # single quotes hold input and code for eval
#
# Batches, arguments and configuration files are read as their author meant them, or refused with
# the cause.  These tests need neither the module nor root.
cd "$(dirname "$0")/.." || exit 1
. ../tests/selftests/lib.sh
tool=$PWD/paxosctl/paxosctl
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1

# config new prints its first argument, which shows how the batch was split.
splits_like_sh() { # argument, as it is written
	local wanted
	wanted=$(sh -c "printf %s /$1") && printf 'config new /%s 127.0.0.1:1 --insecure\n' "$1" >commands &&
		"$tool" -B commands >kv.conf && refuses 0 "on $wanted at " "$tool" config check kv.conf
}

batch() { printf '%b' "$1" | "$tool" "${@:2}" -B -; } # text options...

keys() { batch "$@" | wc -l; }

conf() { printf '%b\n' "$1" "device = $2" 'listen = 127.0.0.1:7400' "${@:3}" >kv.conf; }

checks() { # status text first-line device settings...
	conf "${@:3}" && refuses "$1" "$2" "$tool" config check kv.conf
}

round_trip() { # device
	"$tool" config new "$1" 127.0.0.1:7400 --insecure >kv.conf &&
		refuses 0 "on $1 at " "$tool" config check kv.conf &&
		lacks warning eval '"$tool" config check kv.conf 2>&1'
}

new_key_file() {
	refuses 0 'key_file = "/k #1"' "$tool" config new /d 127.0.0.1:1 --key-file '/k #1'
}

stays_text() { # status command...
	refuses "$1" 'a\x1b[2Jb' "${@:2}" && ! "${@:2}" 2>&1 | grep $'\e'
}

# The path is not UTF-8 either.
odd=$work/$'a\e[2Jb\xff'
inspects_odd_file() {
	"$tool" format "$odd" --cluster new --node 1 --voters 1 --size 16.5M &&
		stays_text 0 "$tool" inspect "$odd" &&
		refuses 0 '"device":"'"$work"'/a\u001B[2Jb\\xff"' "$tool" -j inspect "$odd"
}

# shellcheck disable=SC1003 # the backslashes are the input
for word in '"C:\temp\new"' '"a\\b\"c\$d"' 'a\tb' "'a\\'b" $'a\\\nb' $'"a \\\n#b"' $'a\\\n#b' 'a\\'; do
	ok "a batch splits ${word//[$'\n'#]/_} like a shell" splits_like_sh "$word"
done
ok "a line continues after CRLF" is 1 keys 'gen\\\r\nkey\r\n'
ok "a comment does not continue" is 1 keys '# C:\\\ngenkey'
ok "an escaped backslash does not continue" is 1 keys 'help \\\\\ngenkey\n' --force
ok "an error names the first line of its command" \
	refuses 1 'standard input:3: unknown command' batch 'gen\\\nkey\nxy\\\nzzy\n'
ok "a command that is cut off does not run" refuses 1 'the command is incomplete' batch 'genkey \\\n'
ok "an unreadable batch is an error" refuses 1 'cannot read the batch' "$tool" --force -B .
ok "an endless line is an error" \
	refuses 1 'longer than 16 MiB' eval 'tr "\0" x </dev/zero | "$tool" --force -B -'
ok "UTF-16 is refused" refuses 1 UTF-16 batch '\xff\xfeg\x00\n\x00'
ok "the rest of a batch does not become values" \
	refuses 1 'standard input holds the batch' batch 'propose kv --lines\ngenkey\n'

ok "an ambiguous option names its meanings" \
	refuses 1 'option --f is ambiguous: --force or --file' "$tool" propose kv --f
ok "a value for a flag is named as the error" refuses 1 '--check takes no value' "$tool" status --check=1
ok "a size with an unknown unit is not called too small" \
	refuses 1 "such as 512M, 1.5G or 2GiB" "$tool" sandbox up --size 1GB

ok "config check refuses a setting after a section name" \
	checks 1 "kv.conf:1: 'locks = yes' after the section name" '[group] locks = yes' /no/disk
ok "it only warns of other text there" checks 0 'warning: kv.conf:1:' '[group] the main one' /no/disk
ok "it refuses a directory as the device" checks 2 "kv.conf:2: $work is not a block" '[group]' "$work"
ok "2.01s is 2010 ms" checks 0 'election   2010 ms' '[group]' /no/disk 'election = 2.01s'
ok "a fraction of a millisecond is refused" checks 1 'expects a time' '[group]' /no/disk 'election = 2.0105s'
ok "retain = off is the default" checks 0 ': ok' '[group]' /no/disk 'retain = off' 'locks = yes'

for path in '/no/disk #1.img' '/no/a ;"b"' '/no/a ' "/no/it's \"b\""; do
	ok "config new preserves ${path//#/_}" round_trip "$path"
done
ok "config new quotes the key file too" new_key_file
ok "it refuses a path that no quote protects" refuses 1 'both kinds' "$tool" config new "/a #'\"" 127.0.0.1:1
ok "an argument cannot add a setting" \
	refuses 1 'control character' "$tool" config new $'/d\nretain = 1' 127.0.0.1:1

conf '[group]' "$odd"
ok "control characters in a path get a warning" refuses 0 'a control character' "$tool" config check kv.conf
ok "they are escaped by config check" stays_text 0 "$tool" config check kv.conf
ok "in errors" stays_text 5 "$tool" inspect "$odd"
ok "and by inspect, whose JSON keeps the path" inspects_odd_file
finish
