# SPDX-License-Identifier: GPL-2.0
"""The kernel state machine tests/selftests/modules/paxos_table.c, which runs on all hosts at once.

Each host numbers its updates, and the table counts a fault if one is lost or repeated.
"""

import subprocess

from host import HOSTS
from report import Failure, attempts


def path_on(host):
    return f"/proc/{host.paxosctl.pid()}/net/paxos_table"


def tell(host, text):
    with open(path_on(host), "wb", buffering=0) as file:
        file.write(text.encode())


class Tables:
    def __init__(self):
        self.loads = 0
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
        return HOSTS * self.loads + host.number

    def read(self, host):
        with open(path_on(host)) as file:
            fields = dict(field.split("=") for field in file.read().split())
        self.acknowledged[self.writer(host)] = int(fields["acknowledged"])
        return fields

    def submit(self, host):
        if self.read(host)["pending"] == "0":
            tell(host, f"{self.writer(host)} 1 1 16")

    def use(self, host, timeout_s):
        """Make an update, and check the table. Return None, or the error."""
        before = self.read(host)["acknowledged"]
        self.submit(host)
        if not any(self.read(host)["acknowledged"] != before for _ in attempts(timeout_s)):
            return f"the table is not updated: {self.read(host)}"
        expected = dict(self.acknowledged)
        try:
            tell(host, f"sync {timeout_s * 1000}")
        except OSError as error:
            return f"the table cannot be read: {error}"
        table = self.read(host)
        if table["faults"] != "0" or any(int(table.get(f"w{writer}", 0)) < count
                                         for writer, count in expected.items()):
            raise Failure("durability", f"{expected} were acknowledged, but {host} has {table}")
        return None
