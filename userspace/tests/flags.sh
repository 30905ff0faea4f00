#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The compiler flags: only CI's builds fail on a warning, and hardening is never lowered.
cd "$(dirname "$0")/.." || exit 1
. ../tests/selftests/lib.sh
set -o pipefail

# One object of each Makefile.
objects=(.:paxosctl/cli/suggest.o lib:build/names.o redis:build/info.o)

# Print the command that compiles the object, for a user who has set no variable.
compile_command() { # directory:object, make's arguments...
	env -i PATH="$PATH" make -n -B -s -C "${1%:*}" "${1#*:}" "${@:2}" |
		sed -z 's/\\\n//g' | grep -e ' -c '
}

fails_on_warnings() { compile_command "$@" | grep -e ' -Werror '; }

# Run the preprocessor with the same flags, and print the level of _FORTIFY_SOURCE.
fortify_level() { # as compile_command
	local command
	command=$(compile_command "$@" WERROR=1) &&
		sh -c "${command%% -MMD *} -dM -E -x c /dev/null" |
		sed -n 's/^#define _FORTIFY_SOURCE //p'
}

# Compile a file that causes a warning, as a kernel with CONFIG_WERROR would.
survives_config_werror() {
	local flags
	# shellcheck disable=SC2016 # make expands this
	read -ra flags < <(make -s -f ../Kbuild --eval 'print: ; @echo $(ccflags-y)' print) &&
		gcc -Werror "${flags[@]}" -fsyntax-only -x c - <<<'#warning new compiler'
}

for object in "${objects[@]}"; do
	name=${object%:*}/Makefile
	ok "$name: a user's build has no -Werror" lacks -Werror compile_command "$object"
	ok "$name: WERROR=1 adds it" fails_on_warnings "$object" WERROR=1
	ok "$name: initializers clear whole unions" \
		refuses 0 -fzero-init-padding-bits=all compile_command "$object"
	ok "$name: _FORTIFY_SOURCE is 2 if the compiler sets no level" \
		is 2 fortify_level "$object" CC="gcc -U_FORTIFY_SOURCE"
	ok "$name: the compiler's level is kept" \
		is 3 fortify_level "$object" CC="gcc -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3"
	ok "$name: the distribution's level is kept" \
		is 3 fortify_level "$object" CFLAGS="-O2 -Wp,-U_FORTIFY_SOURCE,-D_FORTIFY_SOURCE=3"
done
older="gcc -U__GNUC__ -D__GNUC__=15"
ok "an older compiler is refused" refuses 2 "need GCC 16" make -n -B -s "${objects[0]#*:}" CC="$older"
ok "make clean accepts it" env -i PATH="$PATH" make -n -s clean CC="$older"
ok "the modules and the examples have no -Werror" \
	lacks -Werror cat ../Kbuild ../Makefile examples/Makefile examples/module/{Makefile,Kbuild}
ok "a kernel with CONFIG_WERROR does not impose it on the modules" survives_config_werror
ok "sanitized programs have a fixed address" refuses 0 EXEC readelf -h tests/test_config
# shellcheck disable=SC2016 # sh expands this
ok "the builds of make check have no -Werror" lacks -Werror sh -ec '
	for directory in selftests library/guest "kunit user" kunit/disk sim; do
		env -i PATH="$PATH" make -n -B -C ../tests/$directory
	done'
finish
