# SPDX-License-Identifier: GPL-2.0
"""The kernel state machine tests/selftests/modules/paxos_table.c, which runs on all hosts at once.

Each host numbers its updates, and the table counts a fault if one is lost or repeated.
"""

import collections
import itertools
import subprocess
import threading
import time

from report import Failure


def path_on(host):
    return f"/proc/{host.paxosctl.pid()}/net/paxos_table"


def tell(host, text):
    with open(path_on(host), "wb", buffering=0) as file:
        file.write(text.encode())


def lacks(table, expected):
    return any(int(table.get(f"w{writer}", 0)) < count for writer, count in expected.items())


class Tables:
    def __init__(self):
        self.loads = 0
        self.writers = collections.defaultdict(itertools.count(1).__next__)
        self.submitting = threading.Lock()
        self.acknowledged = {}  # writer: the number of its updates

    def unload(self):
        if self.loads:
            subprocess.run(["rmmod", "paxos_table"], check=True)

    def reload(self):
        """Empty the memory of every table. The hosts become new writers."""
        self.unload()
        subprocess.run(["insmod", "/paxos_table.ko", "keys=16"], check=True)
        self.loads += 1

    def writer(self, host):
        return self.writers[self.loads, host]

    def read(self, host):
        with open(path_on(host)) as file:
            fields = dict(field.split("=") for field in file.read().split())
        self.acknowledged[self.writer(host)] = int(fields["acknowledged"])
        return fields

    def submit(self, host):
        with self.submitting:
            if self.read(host)["pending"] == "0":
                tell(host, f"{self.writer(host)} 1 1 16")

    def generate(self, host, count, per_tick, size):
        """Submit updates every 10 ms in the background, in place of those that are still due."""
        with self.submitting:
            tell(host, f"{self.writer(host)} {count} {per_tick} {max(size, 16)}")

    def write(self, host, count, size, timeout_s):
        """Submit updates at once, and wait for them. Return None, or the error."""
        self.generate(host, count, count, size)
        time.sleep(0.001)  # a timer submits them
        try:
            tell(host, f"sync {timeout_s * 1000}")
        except OSError as error:
            return f"the table is not updated: {error}"
        table = self.read(host)
        return f"the table refuses updates: {table}" if table["refusal"] != "0" else None

    def use(self, host, size, timeout_s):
        """Make an update, and check the table. Return None, or the error."""
        expected = dict(self.acknowledged)
        if error := self.write(host, 1, size, timeout_s):
            return error
        table = self.read(host)
        if table["faults"] != "0" or lacks(table, expected):
            raise Failure("durability", f"{expected} were acknowledged, but {host} has {table}")
        return None
