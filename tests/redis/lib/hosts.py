# SPDX-License-Identifier: GPL-2.0
"""Three virtual machines with a group and a Redis on each, and a fourth for their clients.

Each has a clock of its own, which is wrong by hours, and another error after each start. A server
keeps its snapshots on a file system on a disk that loses what was not flushed, as the group's does.
"""

import pathlib
import sys
import time
from collections.abc import Sequence

TESTS = pathlib.Path(__file__).resolve().parents[2]
ROOT = TESTS.parent
sys.path.insert(0, str(TESTS / "lab"))

from common import LabError, on_each  # noqa: E402
from cuts import Workload, base_files  # noqa: E402
from groups import Group  # noqa: E402
from lab import Lab  # noqa: E402

HOSTS = (1, 2, 3)
CLIENTS = 4                     # the machine that nobody cuts
DISKS = ["24M", "64M"]          # the group's, and the server's
CLOCK_WRONG_S = 12 * 3600       # at most, either way
PORT = 6379

# By a process's own name, as killing it wants: Debian's redis-tools has the server as a tool.
PROGRAMS = {"/usr/bin/redis-check-rdb": "/bin/redis-server", "/usr/bin/redis-cli": "/bin/redis-cli"}
# Often enough that a cut hits one that is being written, and a log that is being trimmed.
SERVER = (f"redis-server --port {PORT} --bind 0.0.0.0 --protected-mode no --dir /data"
          " --save '2 100' --logfile /data/log --daemonize yes --loadmodule /paxos.so kv keep 0")


def address(host: int) -> str:
    return f"10.77.0.{host}"


def files(module: pathlib.Path) -> list[str]:
    """What the machines need, as the lab wants it."""
    needed = PROGRAMS | {
        ROOT / "userspace/redis/paxos.so": "/paxos.so",
        TESTS / "selftests/redis-load": "/bin/redis-load",
        TESTS / "selftests/redis-clients": "/bin/redis-clients",
    }
    return base_files(module) + [f"{source}:{target}" for source, target in needed.items()]


class Hosts(Workload):
    diagnosis = "paxosctl status kv; tail -n 15 /data/log"

    def __init__(self, lab: Lab, seed: int) -> None:
        super().__init__(lab, seed)
        self.group = Group(lab)
        self.clock_error: dict[int, int] = {}

    def redis(self, host: int, *words: object) -> str:
        """What this host's server answers to the machine of the clients."""
        return self.lab.must(CLIENTS, f"redis-cli -h {address(host)} -p {PORT} "
                             f"{' '.join(map(str, words))}").strip()

    def about(self, host: int) -> dict[str, str]:
        """INFO paxos, without the prefix of its fields."""
        lines = self.redis(host, "info paxos").replace("\r", "").splitlines()
        return dict(line.removeprefix("paxos_").split(":", 1) for line in lines if ":" in line)

    def begin(self) -> None:
        """From machines that do not exist to three servers that answer."""
        for host in HOSTS:
            self.make_disks(host)
        self.lab.boot(*HOSTS, CLIENTS)
        on_each(lambda host: self.group.format(host, "--size 16M"))
        self.start(HOSTS)

    def start(self, hosts: Sequence[int]) -> None:
        """After a boot: the clock, the group, the server."""
        self.clock_error = {host: self.random.randint(-CLOCK_WRONG_S, CLOCK_WRONG_S) for host in hosts}
        super().start(hosts)

    def start_host(self, host: int) -> None:
        clock = int(time.time()) + self.clock_error[host]
        self.lab.must(host, f"date -s @{clock} && mkdir -p /data && mount /dev/vdb /data")
        self.group.start(host)
        self.launch(host)

    def launch(self, host: int) -> None:
        self.lab.must(host, SERVER)
        self.lab.must(host, "for i in $(seq 600); do redis-cli ping 2>&1 | grep -qE 'PONG|MASTERDOWN' && exit;"
                      " usleep 100000; done; tail -n 20 /data/log; exit 1")

    def isolate(self, host: int) -> None:
        """From the other hosts: clients reach it all the same."""
        others = [other for other in HOSTS if other != host]
        self.lab.block(*((a, b) for other in others for a, b in ((host, other), (other, host))))

    def pause(self, host: int) -> None:
        self.lab.must(host, "kill -STOP $(pidof redis-server)")

    def unpause(self, host: int) -> None:
        self.lab.must(host, "kill -CONT $(pidof redis-server)")

    def compare(self) -> str:
        """All data of all hosts, at one slot: they must be alike."""
        self.redis(1, "paxos.digest")
        slot = self.about(1)["digest_slot"]
        digests = {}
        for host in HOSTS:
            self.redis(host, "exists nothing")
            about = self.about(host)
            digests[host] = (about["digest_slot"], about["digest"])
        if len(set(digests.values())) != 1 or len(digests[1][1]) != 40:
            raise LabError(f"the hosts have different data at slot {slot}: {digests}")
        return slot
