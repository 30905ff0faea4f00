# SPDX-License-Identifier: GPL-2.0
"""Read and apply mutants.  README.md, "Mutants", describes the format."""

import functools
import re

TOKEN = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|\w+|\S', re.DOTALL)
REPLACEMENT = re.compile(r"^File: (\S+)$|^((?:-.*\n)+)((?:\+.*\n)*)", re.MULTILINE)
FIELD = re.compile(r"^([A-Z][A-Za-z]*): (.*)$", re.MULTILINE)


@functools.cache
def tokens(code):
    return [token for token in TOKEN.finditer(code) if not token[0].startswith(("/*", "//"))]


def replace(code, text, replacement):
    """Return @code with its only occurrence of @text replaced."""
    wanted = [token[0] for token in tokens(text)]
    found = tokens(code)
    words = [token[0] for token in found]
    starts = [i for i, word in enumerate(words)
              if [word] == wanted[:1] and words[i:i + len(wanted)] == wanted]
    if len(starts) != 1:
        raise ValueError(f"{len(starts)} occurrences of: {' '.join(text.split())}")
    first, last = found[starts[0]], found[starts[0] + len(wanted) - 1]
    return code[:first.start()] + replacement.strip() + code[last.end():]


def fields_of(text):
    """Return the "Name: value" lines of @text.  A repeated name gets a value of several lines."""
    fields = {}
    for name, value in FIELD.findall(text):
        fields[name] = f"{fields[name]}\n{value}" if name in fields else value
    return fields


class Mutant:
    def __init__(self, path, name, text, defaults=None):
        self.path, self.name, self.text = path, name, text
        self.fields = (defaults or {}) | fields_of(text)

    @classmethod
    def read(cls, path, defaults=None):
        return cls(path, path.stem, path.read_text(), defaults)

    def changes(self, tree):
        """Return the new contents of each file of @tree that this mutant changes."""
        changed, name = {}, None
        for path, *lines in REPLACEMENT.findall(self.text):
            name = path or name
            if name and not path:
                text, replacement = (re.sub(r"(?m)^.", "", part) for part in lines)
                code = changed.get(name) or (tree / name).read_text()
                changed[name] = replace(code, text, replacement)
        if not changed:
            raise ValueError("it has no replacement")
        return changed


def read_set(path):
    """Return the common fields of a set, and its mutants, before "If:" selects among them."""
    head, *named = re.split(r"(?m)^Mutant: (.*)\n", path.read_text())
    common = fields_of(head)
    mutants = [Mutant(path, name, text, common) for name, text in zip(named[::2], named[1::2])]
    for pattern in common.get("Include", "").split():
        files = sorted(path.parent.glob(pattern))
        if not files:
            raise ValueError(f"{path}: no file matches {pattern}")
        mutants += [Mutant.read(file.resolve(), common) for file in files]
    return common, mutants
