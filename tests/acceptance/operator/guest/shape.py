# SPDX-License-Identifier: GPL-2.0
"""The members, distances, disks and load of a fault seed's group."""

import random

from host import ELECTION_S

VOTERS = {1: 1, 2: 2, 3: 8, 4: 2, 5: 4, 6: 1, 7: 1}  # count: weight
LEARNERS = {0: 13, 1: 2, 2: 1, 3: 3, 4: 1}
LOADS = {"idle": 3, "paced": 4, "saturating": 3}
SITES = {1: 4, 2: 4, 3: 2}
DISK_MS = 10
# networks.md: "keep election above four round trips plus the slowest disk write"
ROUND_TRIP_MAX_MS = int(1000 * ELECTION_S - 4 * DISK_MS) // 4


class Shape:
    """Ids count from 1: first the servers that vote, then the tie-breakers, then the learners."""

    def __init__(self, seed):
        rng = random.Random(f"shape {seed}")
        self.voters, self.learners, self.load, sites = (
            rng.choices(list(table), table.values())[0]
            for table in (VOTERS, LEARNERS, LOADS, SITES))
        self.size = self.voters + self.learners
        self.tie_breakers = min(rng.choice([0, 0, 1, 1, rng.randint(2, 6)]), self.voters - 1)
        self.refuse = rng.random() < 0.4 and 0 < self.tie_breakers < self.voters - 1
        self.broadcast = rng.random() < 0.1
        # The sites lie on a line. A position is the round trip to the first site.
        positions = [0, ROUND_TRIP_MAX_MS - int(rng.triangular(0, ROUND_TRIP_MAX_MS, 0))]
        positions.append(rng.randint(0, positions[1]))
        self.positions_ms = rng.choices(positions[:sites], [2, 1, 1][:sites], k=self.size)
        # All hosts share one CPU, so a load must saturate the disks instead.
        self.disks_ms = [DISK_MS * (self.load == "saturating")] * self.size
        self.unequal = rng.random() < 0.3 and self.size > 1
        self.disks_ms[rng.randrange(self.size)] += DISK_MS * self.unequal

    def __str__(self):
        members = ("S" * (self.voters - self.tie_breakers) + "T" * self.tie_breakers +
                   "L" * self.learners)
        if len(set(self.positions_ms)) > 1:
            members += f" at {'/'.join(map(str, self.positions_ms))} ms"
        return ", ".join([members, *["refuse"] * self.refuse, *["broadcast"] * self.broadcast,
                          *["unequal disks"] * self.unequal, self.load])
