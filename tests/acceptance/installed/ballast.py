# SPDX-License-Identifier: GPL-2.0
"""A server for released.py.

It answers each line of its input, and its snapshots are so large that the library keeps a tail.
"""

import os
import select
import sys

import paxos


class Chain(paxos.StateMachine):
    count = sum = restores = 0

    def apply(self, value):
        self.count += 1
        self.sum = hash((self.sum, len(value), int.from_bytes(value[:4] + value[-3:])))

    def save(self, file):
        file.write(b"%d %d\n" % (self.count, self.sum) + bytes(9 << 20))

    def restore(self, file):
        self.count, self.sum = map(int, file.readline().split())
        self.restores += 1


def answer(command):
    if command == "write":
        replica.submit(os.urandom(8) * 60_000)
    elif command == "snapshot":
        replica.snapshot()
    replica.read()
    with open("/proc/self/maps") as maps:
        released = "/released/lib/libpaxos" in maps.read()
    print(chain.count, chain.sum, chain.restores, int(released), flush=True)


with paxos.Replica(sys.argv[1], chain := Chain(), sys.argv[2], timeout=30) as replica:
    while True:
        if sys.stdin in select.select([sys.stdin, replica], [], [])[0]:
            if not (line := sys.stdin.readline()):
                break
            answer(line.strip())
        replica.process()
