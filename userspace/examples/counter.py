#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
import sys
from typing import BinaryIO
import paxos

class Counter(paxos.StateMachine[int]):
    count = 0
    def apply(self, value: bytes) -> int:
        self.count += 1
        return self.count

    def save(self, file: BinaryIO) -> None:
        file.write(b"%d\n" % self.count)

    def restore(self, file: BinaryIO) -> None:
        self.count = int(file.read())

if len(sys.argv) != 3:
    sys.exit("usage: counter.py GROUP DIRECTORY")
try:
    with paxos.Replica(sys.argv[1], Counter(), sys.argv[2]) as replica:
        print(replica.submit(b"+1"))
except paxos.Error as error:
    sys.exit(f"counter: {error}")
