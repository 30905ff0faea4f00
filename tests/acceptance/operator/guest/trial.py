# SPDX-License-Identifier: GPL-2.0
"""A fault seed: choose a group and its faults, inject them, and consult the oracle."""

import contextlib
import random
import time

import faults
import oracle
import service
from group import Group
from library import JOURNAL_BYTES
from network import NARROW
from report import transcript
from shape import Shape

SETTLE_S = 10
QUIET_S = 75  # an idle node tests its disk about once a minute
BURST = (1500, 8)  # more values than a node accepts ahead of its disk


class Trial:
    def __init__(self, hosts, seed):
        self.seed, rng = seed, random.Random(f"plan {seed}")
        self.application = faults.APPLICATIONS[seed % len(faults.APPLICATIONS)]
        self.shape = shape = Shape(seed)
        self.group = Group(hosts, seed, self.application, shape.tie_breakers, faulty=True)
        self.group.closed = self.idle = shape.load == "idle"
        self.burst = rng.random() < 0.5 and shape.load == "paced"
        self.quiet = rng.random() < 0.5 and self.idle and shape.size <= 3  # it is expensive
        self.command = self.draw(faults.COMMANDS, "command") if rng.random() < 0.35 else None
        self.undecided = False  # the command may still take effect
        self.faults = {}        # node id: row. Node 1 leads.
        ids = range(1, shape.size + 1)[:rng.choice([2, shape.size, shape.size])]
        for node_id in rng.sample(ids, min(rng.choices(range(4), [2, 9, 8, 1])[0], len(ids))):
            serves = not shape.voters - shape.tie_breakers < node_id <= shape.voters
            rows = [row for row in faults.HOST_FAULTS if serves or row.harms != "program"]
            rows += faults.LINK_FAULTS * (shape.size > 1)
            rows += faults.MINORITY_FAULTS * (shape.voters >= 5)
            self.faults[node_id] = self.draw(rows, node_id)
        names = [f"{row.action.__name__} {node_id}" for node_id, row in self.faults.items()]
        self.title = ", ".join([
            f"seed {seed}", self.application, str(shape), *["quiet minute"] * self.quiet,
            *(names or ["no fault"]), *([self.command.action.__name__] if self.command else [])])

    def draw(self, rows, purpose):
        """Choose by weight, so that a new row changes only the seeds that choose it."""
        def lot(row):
            rng = random.Random(f"{self.seed} {purpose} {row.action.__name__}")
            return rng.expovariate(row.weight)

        return min((row for row in rows if self.application in row.applications), key=lot)

    def install(self, node, command):
        if node.id in self.faults and self.faults[node.id].harms == "journal":
            node.host.use_file()
            command += " --size 17M"
        else:
            node.host.use_disk(self.shape.disks_ms[node.id - 1])
        self.group.write_file(node)
        self.group.start(node, command)

    def bootstrap(self):
        group, shape = self.group, self.shape
        transcript.step("bootstrap")
        group.settings |= {"single-copy": shape.tie_breakers and not shape.refuse and "allow",
                           "learn": shape.broadcast and "broadcast"}
        group.network.connect(dict(zip(group.hosts, shape.positions_ms)))
        if group.with_machine:
            group.load.tables.reload()
        group.create_voters(shape.voters)
        first = group.voters[0]
        with group.load.paused():
            for node in group.voters:
                self.install(node, "init")
        group.must(first, "wait kv ready")
        for _ in range(shape.learners):
            group.learners.append(node := group.new_node())
            self.install(node, "init --join")
            group.must(first, f"member add kv {node.id} {node.host.address}")
        group.must(first, "leader transfer kv 1")
        oracle.require_each(group, service.servers(group), "progress", "without a fault")
        time.sleep(4 if shape.unequal else 1)  # the nodes measure their disks
        oracle.eventually("no fault", "after the bootstrap", lambda: oracle.complaint(group))
        oracle.check_latency(group)

    def peak_load(self):
        if self.shape.load != "saturating":
            return contextlib.nullcontext()
        return service.saturated(self.group, self.group.rng.choice(service.servers(self.group)))

    def inject(self, undo, tally):
        for node_id, row in self.faults.items():
            node = self.group.nodes[node_id - 1]
            if not node.config:  # an earlier fault has stopped it
                continue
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
        self.undecided = oracle.check_command(group, node, line)
        node.host.follow_resize()

    def settle(self):
        group, seconds = self.group, QUIET_S if self.quiet else SETTLE_S
        transcript.step(f"settle for {seconds} s" + ", after a burst" * self.burst)
        if self.burst and (nodes := oracle.healthy_majority(group)):
            service.write_batch(group, nodes[-1], *BURST)
        time.sleep(seconds)
        if not self.faults and not self.command:
            oracle.check_faultless(group)
        if self.quiet:
            oracle.check_quiet(group)

    def reboot(self, working, tally):
        group, suspects_first = self.group, self.group.rng.random() < 0.5
        transcript.step("reboot a host that is safe to stop")
        nodes = group.rng.sample(group.running(), len(group.running()))
        nodes.sort(key=lambda node: (node.id in self.faults) != suspects_first)
        rebooted = any(oracle.check_reboot(group, node, working) for node in nodes[:3])
        tally["(reboots)"] += rebooted
        return rebooted

    def examine(self, tally):
        """A reboot or the advice may end a fault, so some seeds leave them out."""
        group = self.group
        reboot, advise = (group.rng.random() < share for share in (0.7, 0.5))
        # In an idle group, the requests of the other checks would reveal the fault.
        if reboot and self.idle and self.reboot(oracle.healthy_servers(group), tally):
            time.sleep(SETTLE_S)
        transcript.step("observe")
        working = oracle.observe(group)
        if reboot and not self.idle:
            self.reboot(working, tally)
        if advise:
            transcript.step("follow the advice")
            oracle.check_advice(group)
        if group.with_machine and group.network.faults:
            transcript.step("the faulty links return, but are narrow")
            with oracle.watching_readiness(group):
                group.network.damage(list(group.network.faults), NARROW)

    def recover(self, undo, tally):
        """Destroy as many hosts as is said to be tolerable. Then repair what can be repaired."""
        group, context = self.group, "after the repairs"
        transcript.step("destroy as many hosts as the tolerance allows, and repair the others")
        victims = oracle.by_importance(group)[:oracle.tolerance(group, self.undecided)]
        if victims:
            context = f"after the tolerable loss of {', '.join(map(str, victims))}"
        tally["(losses)"] += len(victims)
        for victim in victims:
            victim.host.plug(False)
        for victim in victims:
            group.erase(victim)
        undo.close()
        group.network.repair()
        for node in group.nodes:
            if node.harmed or not node.config:
                group.overhaul(node)
            if node.claim is not None:
                group.must(node, "claim del kv app")
        if victims and group.refuses_single_copy():
            self.allow_single_copy()
        if group.with_machine:  # the state must come from the journals
            with group.load.paused():
                group.load.tables.reload()
        voters = [node for node in group.voters if node.harmed != "journal"]
        if victims or (group.is_majority(len(voters)) and any(node.serves for node in voters)):
            oracle.check_data(group, context)

    def allow_single_copy(self):
        """A full tie-breaker would otherwise wait for the destroyed servers, as documented."""
        group = self.group
        if full := [node for node in group.running()
                    if not node.serves and node.host.status()["disk"]["used"] > JOURNAL_BYTES // 2]:
            time.sleep(SETTLE_S)  # the other servers fetch the log
            group.settings["single-copy"] = "allow"
            group.distribute(full)

    def run(self, tally):
        with contextlib.ExitStack() as undo:
            self.bootstrap()
            with self.peak_load():
                oracle.check_faultless(self.group)
                self.inject(undo, tally)
            if self.command and self.group.running():
                self.run_command(tally)
            self.settle()
            self.examine(tally)
            self.recover(undo, tally)
