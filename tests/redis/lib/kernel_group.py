# SPDX-License-Identifier: GPL-2.0
"""Redis servers on the kernel's log, for clients that cannot run in a guest."""
import os
import re
import subprocess
import time
import uuid

from . import hosts
from lab import Lab

# isort: split
from common import INSTALL_KEY, KEY_FILE, tool

LIMIT_S = 600


class KernelGroup:
    """Three nodes on RAM disks in one guest.  Clients run outside, on the lab's bridge."""

    def __init__(self, stack, module):
        os.environ["PAXOS_LAB_NET"] = "bridge"
        self.lab = stack.enter_context(Lab.create(files=hosts.files(module), memory_mb=768, cuts=False))
        self.prefix = ("ip", "netns", "exec", self.lab.network.name)
        tool(*self.prefix, "ip", "address", "add", f"{hosts.address(254)}/24", "dev", "br0")
        self.lab.boot(1)
        self.lab.must(1, f"{INSTALL_KEY} && modprobe brd rd_nr=3 rd_size=32768 && insmod /paxos.ko")
        self.create(uuid.uuid4())

    def create(self, cluster):
        self.cluster = cluster
        for host in hosts.HOSTS:
            disk, group = f"/dev/ram{host - 1}", f"kv{host}"
            self.lab.must(1, " && ".join([
                f"paxosctl format {disk} --voters 1,2,3 --cluster {cluster} --node {host} --force",
                f"paxosctl group add {group} --device {disk} --listen 127.0.0.{host}:7400 --key-file {KEY_FILE}",
                *(f"paxosctl peer add {group} {peer} 127.0.0.{peer}:7400" for peer in hosts.HOSTS if peer != host)]))
        for host in hosts.HOSTS:
            self.start(host)
        wait_for("finalization", lambda: all("rules:2" in self.ask(host, "info", "paxos") for host in hosts.HOSTS))

    def lose_all_disks(self):
        for host in hosts.HOSTS:
            self.kill(host)
            self.lab.must(1, f"paxosctl group del kv{host} && rm -r /data{host}")

    def url(self, host):
        return f"redis://{hosts.address(1)}:{hosts.PORT + host}"

    def ask(self, host, *words):
        return subprocess.run([*self.prefix, "redis-cli", "-u", self.url(host), *words], check=False, text=True,
                              capture_output=True).stdout

    def kill(self, host):
        self.lab.must(1, f"pid=$(cat /data{host}/pid); kill -KILL $pid; while kill -0 $pid; do usleep 20000; done")

    def start(self, host):
        self.lab.must(1, f"mkdir -p /data{host} && redis-server --port {hosts.PORT + host} --protected-mode no"
                      f" --dir /data{host} --pidfile pid --logfile log --daemonize yes --save '30 1000'"
                      f" --loadmodule /paxos.so kv{host}")

    def check(self, _):
        for host in hosts.HOSTS:
            wait_for("a read", lambda host=host: self.ask(host, "exists", "nothing") == "0\n")
        self.ask(1, "paxos.digest")
        digests = set()
        for host in hosts.HOSTS:
            self.ask(host, "exists", "nothing")
            info = self.ask(host, "info", "paxos")
            assert "paxos_divergences:0" in info, info
            digests.add(tuple(re.findall(r"paxos_digest(?:_slot)?:(\w+)", info)))
        assert len(digests) == 1 and len(min(digests)) == 2, digests
        self.lab.check()
        return f"equal digests at slot {min(digests)[0]} of the kernel's log"


def wait_for(what, condition):
    deadline = time.monotonic() + LIMIT_S
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.05)
