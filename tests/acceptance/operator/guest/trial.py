# SPDX-License-Identifier: GPL-2.0
"""A fault seed: choose a group and its faults, inject them, and consult the oracle."""

import contextlib
import random
import time

import faults
import oracle
import service
from group import Group
from report import transcript

SETTLE_S = 10
SHAPES = ("three voters", "three voters", "tie-breaker", "tie-breaker", "five voters")
DISTANT_MS = 40  # one way
SLOWER_DISK_MS = 10
BURST = (1500, 8)  # more values than a node accepts ahead of its disk


class Trial:
    def __init__(self, hosts, seed):
        self.seed, rng = seed, random.Random(f"plan {seed}")
        self.application, shape = faults.APPLICATIONS[seed % 4], SHAPES[seed % 5]
        self.group = Group(hosts, seed, self.application, shape == "tie-breaker", faulty=True)
        self.size = 5 if shape == "five voters" else 3
        self.distant, self.unequal, self.burst = (rng.random() < share for share in (0.3, 0.4, 0.5))
        self.command = self.draw(faults.COMMANDS, "command") if rng.random() < 0.35 else None
        self.faults = {}  # node id: row. Node 1 leads, and node 3 may be the tie-breaker.
        for node_id in rng.sample(range(1, rng.choice([2, self.size]) + 1), rng.choice([1, 2])):
            has_program = shape != "tie-breaker" or node_id != 3
            rows = [row for row in faults.FAULTS if has_program or row.harms != "program"]
            self.faults[node_id] = self.draw(rows, node_id)
        self.title = ", ".join([
            f"seed {seed}", self.application, shape, *["distant"] * self.distant,
            *["unequal disks"] * self.unequal,
            *(f"{row.action.__name__} {node_id}" for node_id, row in self.faults.items()),
            *([self.command.action.__name__] if self.command else [])])

    def draw(self, rows, purpose):
        """Choose by weight, so that a new row changes only the seeds that choose it."""
        def lot(row):
            rng = random.Random(f"{self.seed} {purpose} {row.action.__name__}")
            return rng.expovariate(row.weight)

        return min((row for row in rows if self.application in row.applications), key=lot)

    def bootstrap(self):
        group = self.group
        transcript.step("bootstrap")
        group.create_voters(self.size)
        group.network.connect([node.host for node in group.voters], DISTANT_MS * self.distant)
        for node in group.voters:
            on_file = node.id in self.faults and self.faults[node.id].harms == "journal"
            if on_file:
                node.host.use_file()
            else:
                node.host.use_disk(SLOWER_DISK_MS * (self.unequal and node.id == 2))
            group.write_file(node)
            group.start(node, "init --size 17M" if on_file else "init")
        group.must(group.voters[0], "wait kv ready")
        group.must(group.voters[0], "leader transfer kv 1")
        oracle.require_each(group, service.servers(group), "progress", "without a fault")
        time.sleep(4 if self.unequal else 1)  # the nodes measure their disks

    def inject(self, undo, tally):
        for node_id, row in self.faults.items():
            node = self.group.voters[node_id - 1]
            transcript.step(f"{row.action.__name__}: {node}")
            tally[row.action.__name__] += 1
            node.harmed = row.harms
            if cure := row.action(self.group, node):
                undo.callback(cure)

    def run_command(self, tally):
        group = self.group
        time.sleep(group.rng.choice([0, 3]))
        node = group.rng.choice(oracle.healthy_majority(group) or group.running())
        line = self.command.action(group, node)
        transcript.step(f"{node}: {line}")
        tally[self.command.action.__name__] += 1
        oracle.check_command(group, node, line)
        node.host.follow_resize()

    def settle(self):
        transcript.step(f"settle for {SETTLE_S} s" + ", after a burst" * self.burst)
        if self.burst and (nodes := oracle.healthy_majority(self.group)):
            service.write_batch(self.group, nodes[-1], *BURST)
        time.sleep(SETTLE_S)

    def intervene(self, working, tally):
        """These actions may end a fault, so some seeds leave them out."""
        group, rng = self.group, self.group.rng
        reboot, advise, suspects_first = (rng.random() < share for share in (0.7, 0.5, 0.5))
        nodes = rng.sample(group.running(), len(group.running()))
        nodes.sort(key=lambda node: (node.id in self.faults) != suspects_first)
        if reboot:
            transcript.step("reboot a host that is safe to stop")
            tally["(reboots)"] += any(oracle.check_reboot(group, node, working) for node in nodes)
        if advise:
            transcript.step("follow the advice")
            oracle.check_advice(group)

    def recover(self, undo, tally):
        """Destroy a host if that is said to be tolerable. Then repair what can be repaired."""
        group, context = self.group, "after the repairs"
        transcript.step("destroy a host if the tolerance allows it, and repair the others")
        if tolerable := oracle.tolerance(group) > 0:
            victim = group.rng.choice([node for node in group.running() if not node.harmed] or
                                      group.running())
            context = f"after the loss of {victim}, which was said to be tolerable"
            tally["(losses)"] += 1
            victim.host.plug(False)
            group.erase(victim)
        undo.close()
        group.network.repair()
        for node in group.nodes:
            if node.harmed or not node.config:
                group.overhaul(node)
            if node.claim is not None:
                group.must(node, "claim del kv app")
        if tolerable or group.is_majority(sum(node.harmed != "journal" for node in group.voters)):
            oracle.check_data(group, context)

    def run(self, tally):
        with contextlib.ExitStack() as undo:
            self.bootstrap()
            self.inject(undo, tally)
            if self.command:
                self.run_command(tally)
            self.settle()
            self.intervene(oracle.observe(self.group), tally)
            self.recover(undo, tally)
