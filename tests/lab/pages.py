# SPDX-License-Identifier: GPL-2.0
"""Extract commands and sample configuration files from the documentation."""

import dataclasses
import pathlib
import re
import shlex
import textwrap

from common import Tap

ROOT = pathlib.Path(__file__).resolve().parents[2]
GUIDES = ROOT / "userspace/docs"
PROMPT = re.compile(r"host(\d(?:,\d)*)# (.*)")
EDITOR = re.compile(r"editor (\S+) +# (.*)")
# The instructions that can follow "editor FILE #", and their sed scripts.
EDITS = {
    r'add "(.*)" to \[(.*)\]': r"/^\\[\2\\]/a \1",
    r'remove "(.*)"': r"\\|^\1|d",
    r'replace "(.*)" with "(.*)"': r"s|\1|\2|",
}


@dataclasses.dataclass
class Command:
    """One command of a console block."""

    page: pathlib.Path
    section: str        # anchor of the enclosing second-level heading
    hosts: list[str]
    text: str
    indent: str
    line: int           # number of the command's last line
    output: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class File:
    """A code block whose first line is a comment with the file's path."""

    section: str
    path: str
    text: str


def user_pages():
    return [ROOT / "README.md", *sorted(GUIDES.glob("*.md"))]


def anchor(heading):
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def executable(text):
    """Turn an instruction to edit a file into a command, which fails if it changes nothing."""
    if not (editor := EDITOR.fullmatch(text)):
        return text
    path, instruction = editor.groups()
    for pattern, template in EDITS.items():
        if edit := re.fullmatch(pattern, instruction):
            script = shlex.quote(edit.expand(template).replace('" and "', r"\n"))
            return f'old=$(<{path}) && sed -i {script} {path} && [ "$old" != "$(<{path})" ]'
    raise SystemExit(f"cannot follow the instruction in: {text}")


def commands(page):
    """Return the commands in the console blocks of a page."""
    found, section, indent, command = [], "introduction", None, None
    for number, line in enumerate(page.read_text().splitlines(), 1):
        if indent is None:
            if line.startswith("## "):
                section = anchor(line[3:])
            elif line.strip() == "```console":
                indent, command = line[:line.index("`")], None
            elif PROMPT.match(line.strip()):
                raise SystemExit(f"{page}:{number}: command outside a console block")
            continue
        line = line.removeprefix(indent)
        if line == "```":
            indent = None
        elif command and command.text.endswith(("\\", "&&")):
            command.text += "\n" + line
            command.line = number
        elif prompt := PROMPT.match(line):
            command = Command(page, section, prompt[1].split(","), executable(prompt[2]), indent,
                              number)
            found.append(command)
        elif command:
            command.output.append(line)
        else:
            raise SystemExit(f"{page}:{number}: a console block must start with a prompt")
    return found


def files(page):
    """Yield the files that a page tells its reader to install."""
    for section in page.read_text().split("\n## ")[1:]:
        for text, path in re.findall(r"^```\w+\n(# (/\S+)\n.*?)^```", section, re.M | re.S):
            yield File(anchor(section.partition("\n")[0]), path, text)


def samples():
    """Yield (location, text) for each block of any page that starts with [group]."""
    sample = re.compile(r"^ *\[group\]\n(?: *(?:\[peer .*|[\w-]+ *=.*|[#;] .*)?\n)+", re.M)
    patterns = ("*.md", "include/**/*.md", "userspace/**/*.md", "userspace/**/*.[1-8]")
    for page in sorted(page for pattern in patterns for page in ROOT.glob(pattern)):
        text = page.read_text()
        for match in sample.finditer(text):
            line = text.count("\n", 0, match.start()) + 1
            yield f"{page.relative_to(ROOT)}:{line}", textwrap.dedent(match[0])


def report(results):
    """Print (name, problems) pairs as TAP; return the exit status."""
    tap = Tap()
    for name, problems in results:
        if problems:
            tap.fail(name, "\n".join(problems))
        else:
            tap.ok(name)
    return tap.finish()
