# SPDX-License-Identifier: GPL-2.0
"""The measurements on three hosts.  They are the same for paxos.ko and etcd."""

import argparse
import json
import subprocess
import time
from collections.abc import Callable, Iterator

from common import LabError, on_each
from results import Sample

from .host import Host, read_line

REQUESTS_MAX = 900_000          # in one load; loadgen allows 2^20
DEPTH_MAX = 1024
TICK_US, SECTOR_BYTES = 10000, 512


class Cluster:
    """One system on the hosts.  Its data lasts from one repetition to the next."""

    def __init__(self, system: str, hosts: list[Host], chosen: argparse.Namespace) -> None:
        self.system, self.hosts, self.chosen = system, hosts, chosen
        self.trimmed = 0

    def call(self, host: Host, action: str, *arguments: object) -> str:
        return host.run(f"{self.system}_{action}", *arguments)

    def call_all(self, action: str, *arguments: object) -> list[str]:
        return list(on_each(lambda host: self.call(host, action, *arguments), self.hosts).values())

    def roles(self) -> dict[str, Host]:
        for _ in range(50):
            leads = self.call_all("leads")
            if leads.count("yes") == 1:
                return {"leader": self.hosts[leads.index("yes")],
                        "follower": self.hosts[leads.index("no")]}
            time.sleep(0.2)
        raise LabError(f"{self.system} has no single leader")

    def counters(self) -> list[int]:
        rows = on_each(lambda host: host.run("counters").split(), self.hosts).values()
        return [sum(map(int, column)) for column in zip(*rows, strict=True)]

    def start_load(self, host: Host, seconds: int, *options: object) -> subprocess.Popen[bytes]:
        return host.start("load", self.system, "-s", self.chosen.size, "-t", seconds * 1000, *options)

    def load(self, host: Host, *options: object) -> Sample:
        return json.loads(host.finish(self.start_load(host, self.chosen.seconds, *options), "load"))

    def load_around(self, action: Callable[[], object], host: Host, rate: int,
                    *options: object) -> Sample:
        """Run a load of at most that rate before, during and after the action."""
        process = self.start_load(host, REQUESTS_MAX // rate - 1, "-w", 1000, "-N", *options)
        read_line(process.stdout)
        time.sleep(self.chosen.seconds / 2)
        action()
        time.sleep(self.chosen.seconds / 2)
        if process.poll() == 0:
            raise LabError("the load reached its limit of requests too early; lower --rates")
        if process.poll() is None:
            host.run("end_load")
        return json.loads(host.finish(process, "load"))

    def steady(self, host: Host, rate: int) -> Sample:
        """The counters cover the whole load, so it has no warm-up of its own."""
        before = self.counters()
        sample = self.load(host, "-r", rate, "-d", DEPTH_MAX)
        ticks, sectors, flushes = ((after - earlier) / len(self.hosts) / max(sample["count"], 1)
                                   for earlier, after in zip(before, self.counters(), strict=True))
        return sample | {"cpu_us": ticks * TICK_US, "bytes": sectors * SECTOR_BYTES,
                         "flushes": flushes}

    def compare_logs(self) -> int:
        position = int(self.call(self.hosts[0], "position"))
        digests = self.call_all("digest", self.trimmed, position)
        if len(set(digests)) != 1 or not digests[0]:
            raise LabError(f"the logs of {self.system} differ through {position}: {digests}")
        return position

    def trim(self, rate: int) -> Sample:
        self.trimmed, leader = self.compare_logs(), self.roles()["leader"]
        return self.load_around(lambda: self.call(leader, "trim", self.trimmed), leader, rate,
                                "-r", rate, "-d", DEPTH_MAX)

    def stop_leader(self) -> Sample:
        """etcd loses requests when the leader changes, so the client repeats them after 10 ms."""
        roles = self.roles()
        sample = self.load_around(lambda: self.call(roles["leader"], "stop"), roles["follower"], 1000,
                                  "-p", 10, "-i", 1)
        began = time.monotonic()
        self.call(roles["leader"], "start")
        self.call(roles["leader"], "ready")
        return sample | {"restart_ms": (time.monotonic() - began) * 1000}

    def repetition(self) -> Iterator[tuple[str, Sample]]:
        """Yield each case with its sample.  Only one system runs at a time."""
        rates = self.chosen.rates
        self.call_all("start")
        self.call_all("ready")
        self.load(self.roles()["follower"], "-w", 1000, "-i", 1, "-n", 1)
        for rate in rates:
            for role, host in self.roles().items():
                yield f"{rate}/s on the {role}", self.steady(host, rate)
        middle = rates[(len(rates) - 1) // 2]
        yield f"{middle}/s across a trim or compaction", self.trim(middle)
        yield "stop and restart of the leader", self.stop_leader()
        self.compare_logs()
        self.call_all("stop")
