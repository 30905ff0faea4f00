# SPDX-License-Identifier: GPL-2.0
"""A client of a raw log that runs `propose --lines` and `learn --sync` while faults last.

Every exit status, printed slot and message is compared with the final log.
"""

import itertools
import json
import re

from report import Failure, transcript

PREFIX, LINES, TIMEOUT_S = "line-", 12, 0.3
EXIT_UNKNOWN = 3


class Stream:
    def __init__(self, number, floor):
        self.client = 100 + number if number % 2 else None
        self.lines = [f"{PREFIX}{number}.{line}" for line in range(1, LINES + 1)]
        self.floor = floor              # a slot before all of its lines
        self.least, self.most = 0, 0    # lines that the log must and may have
        self.slots = {}                 # line: printed slot

    def run(self, paxosctl):
        """Return the exit status."""
        with open("/tmp/stream", "w") as file:
            file.write("\n".join(self.lines) + "\n")
        option = f"--client {self.client}" if self.client else ""
        text = paxosctl.text(f"-j -t {TIMEOUT_S} propose kv --lines --file /tmp/stream {option}")
        rows = [json.loads(line) for line in text.splitlines()]
        error = next((row["error"] for row in rows if "error" in row and "line" not in row), None)
        for row in rows:
            if "slot" in row:
                self.slots[self.lines[row["line"] - 1]] = row["slot"]
            if "slot" in row or row.get("outcome") == "unknown":
                self.most = max(self.most, row["line"])
        known = error and re.search(r"the first (\d+) lines are chosen", error["message"])
        self.least = max(self.least, int(known[1]) if known else 0 if error else LINES)
        if error and error["code"] != EXIT_UNKNOWN and not self.client:
            self.most = self.least
        return error["code"] if error else 0

    def verify(self, slots, first):
        found = [slots[line] for line in self.lines if line in slots]
        if found != sorted(found):
            raise Failure("durability", f"{self.lines[0]} and its successors are in slots {found}")
        for line, slot in self.slots.items():
            if slot >= first and slots.get(line) != slot:
                raise Failure("durability", f"{line} is in slot {slots.get(line)}, not in {slot}")
        if self.floor + 1 >= first and not (self.least <= len(found) <= self.most and
                                            all(line in slots for line in self.lines[:len(found)])):
            raise Failure("durability", f"the log has {[x for x in self.lines if x in slots]}, "
                          f"instead of the first {self.least} to {self.most} lines")


class Streams:
    def __init__(self):
        self.streams, self.numbers, self.newest = [], itertools.count(1), 0
        self.codes = []

    def use(self, connections):
        """Propose a stream on one host. Repeat it on another if it has a client id, and read."""
        self.streams.append(stream := Stream(next(self.numbers), self.newest))
        for paxosctl in connections[:2 if stream.client else 1]:
            self.codes.append(stream.run(paxosctl))
        self.newest = max([self.newest, *stream.slots.values()])
        result = connections[1].run(f"-t {TIMEOUT_S} learn kv --sync --tail 1")
        if not result.code and result.text.startswith('{"slot"') and \
                json.loads(result.text)["slot"] < self.newest:
            raise Failure("durability", f"learn --sync ends before slot {self.newest}: {result}")

    def verify(self, group, node):
        if not self.streams:
            return
        first, slots = node.host.status()["first"], {}
        text = node.host.paxosctl.text(f"learn kv --sync --from {first}")
        for slot, line in re.findall(rf"(?m)^(\d+) .*  ({PREFIX}\S+)$", text):
            if slots.setdefault(line, int(slot)) != int(slot):
                raise Failure("durability", f"{line} is in slots {slots[line]} and {slot}")
        transcript.note(f"{len(slots)} lines of {len(self.streams)} streams; exit statuses "
                        f"{ {code: self.codes.count(code) for code in sorted(set(self.codes))} }")
        for stream in self.streams:
            stream.verify(slots, first)
