# SPDX-License-Identifier: GPL-2.0
"""Three guests that can switch between two versions, their clients, and the check of their data."""

import contextlib
import itertools
import json
import uuid

from common import INSTALL_KEY, KEY_FILE, LabError, on_each

NODES = (1, 2, 3)
OLD, NEW = "old", "new"  # the directories in the guests that contain each version
PAUSE = "read -t 0.2 <>/tmp/silent || :"  # cheaper than starting sleep under emulation
# At a higher rate, the six writers would take most of the guests' CPU time.
WRITE_PAUSE = PAUSE.replace("0.2", "0.8")


def expect(what, found, expected):
    if found != expected:
        raise LabError(f"{what}: expected {expected!r}, found {found!r}")


class Writer:
    """Pipe numbered values into a client program on one host until stopped."""

    numbers = itertools.count(1)

    def __init__(self, lab, node, program, command):
        self.lab, self.node, self.name = lab, node, f"writer{next(self.numbers)}"
        self.files = f"/tmp/{self.name}"
        lab.must(node, f"(n=0; while [ ! -e {self.files}.stop ]; do"
                 f" echo {command} {self.name}.$((n += 1)); {WRITE_PAUSE}; done |"
                 f" {program} >{self.files}.out 2>&1; echo $? >{self.files}.status)"
                 f" >/dev/null 2>&1 & until [ -s {self.files}.out ]; do {PAUSE}; done")

    def stop(self):
        """Return (reply, value) for each value."""
        status, *replies = self.lab.must(
            self.node, f"touch {self.files}.stop; until [ -s {self.files}.status ]; do"
            f" {PAUSE}; done; cat {self.files}.status {self.files}.out").splitlines()
        expect(f"host {self.node}: exit status after {replies[-1]!r}", status, "0")
        return [(reply, f"{self.name}.{number}") for number, reply in enumerate(replies, 1)]


class Cluster:
    format_options = ""

    def __init__(self, lab, with_key, with_redis):
        self.lab, self.with_key, self.with_redis = lab, with_key, with_redis
        self.uuid = str(uuid.uuid4())
        self.proposed = []  # (slot, value) of each acknowledged proposal
        self.pushed = []    # (position, value) of each acknowledged RPUSH
        self.trimmed = 0

    def paxosctl(self, node, command):
        return self.lab.must(node, f"paxosctl -t 120 {command}").strip()

    def status(self, node):
        return json.loads(self.paxosctl(node, "-j status kv"))

    def refuses(self, node, command, code, text):
        done = self.lab.run(node, command)
        if done.status != code or text not in done.err:
            raise LabError(f"host {node}: {command}: expected exit {code} and '{text}', "
                           f"found exit {done.status}: {done.out}{done.err}")

    def bootstrap(self):
        self.lab.boot(*NODES)
        on_each(self.format)
        on_each(lambda node: self.start(node, OLD, OLD))

    def format(self, node):
        config = "\n".join([
            "[group]", "device = /dev/vda", f"listen = 10.77.0.{node}:7400", "heartbeat = 200",
            "election = 2000", f"key_file = {KEY_FILE}" if self.with_key else "insecure = yes",
            *(f"[peer {peer}]\naddress = 10.77.0.{peer}:7400" for peer in NODES if peer != node)])
        self.lab.must(node, f"{INSTALL_KEY} && mkfifo /tmp/silent && mkdir -p /etc/paxos &&"
                      f" echo '{config}' >/etc/paxos/kv.conf && /{OLD}/paxosctl format /dev/vda"
                      f" --voters 1,2,3 --cluster {self.uuid} --node {node} {self.format_options}")

    def start(self, node, module, tools):
        self.lab.must(node, f"ln -sf /{tools}/paxosctl /bin/paxosctl && insmod /{module}/paxos.ko"
                      " && paxosctl up kv && paxosctl -t 120 wait kv ready")
        if self.with_redis:
            self.lab.must(
                node, "redis-server --protected-mode no --save '' --dir /tmp --loglevel warning"
                f" --repl-diskless-sync-delay 0 --loadmodule /{tools}/paxos.so kv"
                " >/tmp/redis.log 2>&1 & echo $! >/tmp/redis.pid; SECONDS=0;"
                " until sleep 0.5 && redis-cli -e llen list >/dev/null 2>&1; do"
                " kill -0 $! && ((SECONDS < 120)) || { cat /tmp/redis.log; exit 1; }; done")

    def stop(self, node):
        if self.with_redis:
            self.lab.must(node, "while kill -9 $(</tmp/redis.pid); do usleep 50000; done")
        self.lab.must(node, "paxosctl down kv && rmmod paxos")

    @contextlib.contextmanager
    def load(self, nodes=NODES):
        """Keep clients writing on these hosts. No write may fail."""
        def start(node):
            return [(Writer(self.lab, node, program, command), acknowledged)
                    for program, command, acknowledged in clients]

        def stop(node):
            for writer, acknowledged in writers[node]:
                acknowledged.extend([(int(reply), value) for reply, value in writer.stop()])

        clients = [("paxosctl -b -t 120 --batch -", "propose kv", self.proposed)]
        if self.with_redis:
            clients.append(("redis-cli", "rpush list", self.pushed))
        writers = on_each(start, nodes)
        yield
        on_each(stop, nodes)

    def learn(self, node, first, count):
        """Return (type, value, encoding) for each slot."""
        lines = self.paxosctl(node, f"-j learn kv --follow --from {first} --count {count}")
        return [(entry["type"], entry.get("value"), entry.get("encoding"))
                for entry in map(json.loads, lines.split("\n"))]

    def verify(self):
        """Check that all hosts have every acknowledged write. Return the last slot checked."""
        marker = "end\\"  # the releases print a backslash differently, except in JSON
        last = int(self.paxosctl(1, f"-b propose kv '{marker}'"))
        first = self.trimmed + 1
        if self.with_redis:  # it trims by itself if a slow run fills the journal
            first = max(first, *(status["first"] for status in on_each(self.status).values()))
        count = last + 1 - first
        logs = on_each(lambda node: self.learn(node, first, count))
        proposed = [(slot, ("value", value, None))
                    for slot, value in [*self.proposed, (last, marker)]]
        for node, entries in logs.items():
            expect(f"host {node}: number of slots", len(entries), count)
            log = dict(enumerate(entries, first))
            for slot, value in [*enumerate(logs[1], first), *proposed]:
                if slot >= first:
                    expect(f"host {node}: slot {slot}", log.get(slot), value)
        if self.with_redis:
            on_each(self.verify_redis)
        return last

    def verify_redis(self, node):
        elements = self.lab.must(node, "redis-cli -e lrange list 0 -1").split()
        for found, expected in itertools.zip_longest(enumerate(elements, 1), sorted(self.pushed)):
            expect(f"host {node}: Redis element", found, expected)

    def snapshot(self):
        """Verify the data and save it. Return the slot through which the log may be trimmed."""
        self.trimmed = self.verify()
        if self.with_redis:
            on_each(lambda node: self.lab.must(node, "redis-cli -e save"))
        return self.trimmed
