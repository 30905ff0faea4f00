#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
"""Tests a counter on a simulated group."""

import time
import unittest
from typing import BinaryIO

import paxos.testing


class Counter(paxos.StateMachine[int]):
    count = 0

    def apply(self, value: bytes) -> int:
        self.count += 1
        return self.count

    def save(self, file: BinaryIO) -> None:
        file.write(b"%d\n" % self.count)

    def restore(self, file: BinaryIO) -> None:
        self.count = int(file.read())


class Clock(Counter):
    def apply(self, value: bytes) -> int:
        self.count = time.time_ns()     # a mistake: each host reads another time
        return self.count


def replica(group: paxos.testing.Group, node: int, machine: Counter) -> paxos.Replica[int]:
    return paxos.Replica(group.name(node), machine, group.directory(node))


class Tests(unittest.TestCase):
    def test_a_new_host_restores(self) -> None:
        with paxos.testing.Group() as group, replica(group, 1, Counter()) as one:
            one.submit(b"+1")
            group.trim()
            with replica(group, 2, Counter()) as two:       # fetches the snapshot of node 1
                self.assertEqual(two.submit(b"+1"), 2)

    def test_a_retry_can_count_twice(self) -> None:
        with paxos.testing.Group() as group, replica(group, 1, Counter()) as one:
            group.unknown(1, applied=True)
            self.assertRaises(paxos.UnknownOutcome, one.submit, b"+1")
            self.assertEqual(one.submit(b"+1"), 2)

    def test_reading_the_clock_is_caught(self) -> None:
        with self.assertRaises(paxos.testing.Diverged), paxos.testing.Group() as group:
            with replica(group, 1, Clock()) as one, replica(group, 2, Clock()):
                one.submit(b"tick")


if __name__ == "__main__":
    unittest.main()
