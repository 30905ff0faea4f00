# SPDX-License-Identifier: GPL-2.0
"""The cases with Linux's ynl library, the commands of raw-log.md, and the generated C client."""

import ast
import pathlib
import re

import cases
import cli  # noqa: F401  # what it imports must be in the guest
import yaml
from common import tool
from lib import NlError, YnlFamily


def documented(option):
    """Run the guide's command that has this option.  The guest has no /usr/bin/env."""
    guide = pathlib.Path("/raw-log.md").read_text()
    block, = (block for block in re.findall(r"```bash\n(tools/net/ynl.*?)```", guide, re.S)
              if option in block)
    return ast.literal_eval(tool("bash", "-c", f"python3 {block}", cwd="/"))


def documented_proposal():
    cases.expect_chosen(documented("--do")["result"], ["hello"])


def documented_pipeline():
    answers = [reply["result"][0] for reply in documented("--multi")]
    cases.expect_chosen(sorted(answers, key=lambda answer: answer["cookie"]), ["one", "two"])


def generated_head(group):
    last_value, log_id, snapshot = tool("generated", group).split(",")
    return int(last_value), log_id, int(snapshot) if snapshot else None


def generated_client():
    *slots, barrier, last = tool("generated", "kv", "red", "green", "blue").splitlines()
    slots = [int(slot) for slot in slots]
    cases.expect_chosen([{"error": 0, "slot": slot} for slot in slots], ["red", "green", "blue"])
    cases.expect((int(barrier), int(last)), (max(slots), max(slots)))
    cases.describes_log(generated_head)


def main():
    yaml.safe_load = lambda stream: yaml.load(stream, yaml.CSafeLoader)  # only faster
    family = YnlFamily("/usr/share/paxos/paxos.yaml", "")

    def client(command, attributes):
        try:
            return family.do(command, attributes)
        except NlError as error:
            raise cases.Refused(error.error) from error

    def head(group):
        first = family.dump("learn", {"group": group, "count": 1})[0]
        return first["last-value"], first.get("log-id"), first.get("snapshot")

    cases.run(client, [
        ("a dump begins with the last value and the log id", lambda: cases.describes_log(head)),
        ("the guide's proposal works", documented_proposal),
        ("the guide's pipelined requests work", documented_pipeline),
        ("the generated C client compiles, and gets a batch and a barrier", generated_client),
        ("both read the snapshot that a node needs",
         lambda: cases.names_snapshot(head, generated_head)),
    ])
