# SPDX-License-Identifier: GPL-2.0
"""The recovery procedure, as the reader who has one of its cases follows it."""

import re

HEADING = "Recover from a lost majority"
MARKED_STEP = re.compile(r"^(\d+\. )\*([\w ]+) only:\* (.+\n(?:(?: .*)?\n)*)", re.M)


def for_case(page, case):
    """Return the text with the case's arguments, and without the other cases' steps.  Lines keep their numbers."""
    text = page.read_text()
    arguments = dict(re.findall(r"^\| ([\w ]+) \| .* \| (?:None|`(.*)`) \|$", text, re.M))
    if not {case, *(step[2] for step in MARKED_STEP.finditer(text))} <= set(arguments):
        raise ValueError(f"the table in {page} lacks the case {case!r}, or one that a step names")
    text = MARKED_STEP.sub(lambda step: step[1] + step[3] if step[2] == case else "\n" * step[0].count("\n"), text)
    return text.replace("kv ARGUMENTS", f"kv {arguments[case]}".strip())
