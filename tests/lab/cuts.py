# SPDX-License-Identifier: GPL-2.0
"""The driver of the power-cut tests: their options, the cuts, and the loop that prints TAP."""

import argparse
import json
import pathlib
import random
import traceback

from common import EXT4_OPTIONS, HERE, LabError, Tap, on_each, tool

ALL_HOSTS = 0.25        # the share of random cuts that hit all hosts


def option_parser(usage, count="rounds"):
    parser = argparse.ArgumentParser(usage=usage)
    parser.add_argument(count, type=int)
    parser.add_argument("--module", type=pathlib.Path, required=True)
    parser.add_argument("--seed", type=int, default=random.randrange(2 ** 32))
    return parser


def base_files(module):
    return [f"{module}/paxos.ko:/", f"{HERE.parents[1]}/userspace/paxosctl/paxosctl:/bin/"]


class Workload:
    """A subclass defines start_host(host), which starts a host's node and application after a boot."""

    diagnosis = "paxosctl status kv"    # runs on each host after a failure

    def __init__(self, lab, seed, hosts=(1, 2, 3)):
        self.lab, self.hosts, self.random = lab, hosts, random.Random(seed)
        Tap.note(f"seed {seed}")

    def make_disks(self, host):
        """Give a host that is off a blank first disk for the journal, and ext4 on its other disks."""
        guest = self.lab.guests[host]
        guest.dir.mkdir(exist_ok=True)
        for index, size in enumerate(self.lab.settings["disks"]):
            image = guest.disk(index, "img")
            image.unlink(missing_ok=True)
            tool("truncate", "-s", size, image)
            if index:
                tool("/sbin/mke2fs", *EXT4_OPTIONS, image)

    def start(self, hosts):
        on_each(self.start_host, hosts)

    def status(self, host):
        return json.loads(self.lab.must(host, "paxosctl -j status kv"))

    def choose_victims(self, everyone=False):
        everyone = self.random.random() < ALL_HOSTS or everyone
        return self.hosts if everyone else (self.random.choice(self.hosts),)

    def cut(self, victims):
        # Rebuilding a disk takes time, in which the other victims could flush their writes.
        for host in victims:
            self.lab.off(host)
        for host in victims:
            self.lab.cut(host, self.random.randrange(2 ** 32))

    def restart(self, victims):
        self.lab.boot(*victims)
        self.start(victims)

    def run(self, steps):
        """Run each (name, function, arguments...) as a test until one fails; return the exit status.

        A function can return another name for its test.  A step without a name is reported only if
        it fails.
        """
        tap = Tap()
        for name, function, *arguments in steps:
            try:
                name = function(*arguments) or name
                self.lab.check()
            except (LabError, ValueError, KeyError) as error:
                if not isinstance(error, LabError):
                    traceback.print_exc()
                tap.fail(name or function.__name__, error)
                self._diagnose()
                break
            if name:
                tap.ok(name)
        return tap.finish()

    def _diagnose(self):
        for host in self.hosts:
            try:
                Tap.note(f"host {host}: {self.lab.run(host, self.diagnosis, 20).out}")
            except LabError as error:
                Tap.note(error)
