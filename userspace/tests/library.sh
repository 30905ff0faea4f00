#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The interface of libpaxos: its symbols, its Python declarations, and the documented examples.
cd "$(dirname "$0")/.." || exit 1
. ../tests/selftests/lib.sh
set -o pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

declared() { sed -n 's/^[a-z].*[ *]\(paxos_[a-z_]*\)(.*/\1/p' "${headers[@]}" | sort; }

exported() { nm -D --defined-only "$library" | awk '$2 != "A" { print $3 }' | sort; }

packaged() {
	sed -n "/^${library#lib/} /,/^lib/s/^ \(paxos_.*\)@\(.*\) .*/\1@@\2/p" \
		packaging/debian/libpaxos0.symbols | sort
}

exports_are_declared() {
	is "$(declared)" eval 'exported | sed -n "s/@@LIBPAXOS_[A-Z_0-9.]*$//p" | sort' &&
		is "$(packaged)" exported
}

# The stack protector and _FORTIFY_SOURCE abort only when memory is corrupt.
printing='v?[fd]?printf|f?puts|f?putc|putchar|fwrite|perror|psignal|stdout|stderr|v?syslog'
exiting='v?(err|warn)x?|error(_at_line)?|_?_?[eE]xit|quick_exit|abort|assert_fail|raise|kill'
starting='pthread_create|thrd_create|clone|v?fork|posix_spawnp?|system|popen|timer_create|aio_.*'
imports_are_harmless() {
	lacks " (__)?($printing|$exiting|$starting|signal|sigaction)(_unlocked|_chk)?(@|$)" \
		nm -D --undefined-only "$library"
}

header_compiles() { # compiler's options...
	gcc "$@" -Wall -Wextra -pedantic ${WERROR:+-Werror} -fsyntax-only -I../include ../include/libpaxos*.h
}

# Python prints its layout as static assertions.
structures_agree() {
	LD_LIBRARY_PATH=lib PYTHONPATH=python python3 -B - >"$work/layout.c" <<-'END' || return
		import ctypes
		from paxos._library import Info, Options
		print("#include <libpaxos.h>")
		for name, kind in ("struct paxos_info", Info), ("struct paxos_options", Options):
		    print(f'_Static_assert(sizeof({name}) == {ctypes.sizeof(kind)}, "size");')
		    for field, _ in kind._fields_:
		        at = getattr(kind, field)
		        print(f'_Static_assert(offsetof({name}, {field}) == {at.offset} &&',
		              f'sizeof((({name} *)0)->{field}) == {at.size}, "{field}");')
	END
	gcc -I../include -fsyntax-only "$work/layout.c"
}

is_short() { # file lines
	[ "$(wc -l <"$1")" -le "$2" ] && lacks '.{101}' expand "$1"
}

# Each block of code in the guide is an excerpt from an example, apart from its indentation.
guide_quotes_examples() {
	python3 - <<-'END'
		import pathlib, re, sys
		def squeeze(text):
		    return re.sub(r"(?m)^[ \t]+", "", text)
		examples = [squeeze(path.read_text()) for path in pathlib.Path("examples").rglob("*")
		            if path.suffix in (".c", ".py") or path.name == "Kbuild"]
		guide = "".join(pathlib.Path(f"docs/{name}.md").read_text()
		                for name in ("programming", "python", "kernel"))
		blocks = re.findall(r"(?ms)^```(?:c|python|make)\n(.*?)^```", guide)
		wrong = [block for block in blocks if not any(squeeze(block) in text for text in examples)]
		sys.exit("".join(wrong) or not blocks)
	END
}

headers=()
for name in libpaxos libpaxos-testing; do
	library=lib/$name.so.0 headers+=("../include/$name.h")
	ok "the soname is $name.so.0" is $name.so.0 eval "objdump -p $library | sed -n 's/ *SONAME *//p'"
	ok "$name exports exactly the declared functions, with versions" exports_are_declared
	ok "$name imports nothing that prints, exits, aborts or starts a thread" imports_are_harmless
done
ok "the headers compile as C99" header_compiles -x c -std=c99
ok "the headers compile as C++11" header_compiles -x c++ -std=c++11
ok "Python's structures match the header" structures_agree
ok "counter.c has at most 50 lines" is_short examples/counter.c 50
ok "counter.py has at most 25 lines" is_short examples/counter.py 25
ok "the code in the programming guides comes from the examples" guide_quotes_examples
finish
