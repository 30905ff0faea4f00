# SPDX-License-Identifier: GPL-2.0
"""The operator's own record of the group, and the basic actions that keep it up to date.

The invariants take their expectations from this record, not from the nodes under test.
"""

import binascii
import contextlib
import itertools
import json
import os
import random

from host import Config
from load import Load
from network import Network
from report import Failure, transcript


class Node:
    """A host that is in use."""

    def __init__(self, host, node_id):
        self.host, self.id = host, node_id
        self.files = []       # every version of its configuration file, oldest first
        self.config = None    # the version in effect; None while the node is stopped
        self.mistake = False  # it was started wrongly, so it is not expected to work
        self.claim = None     # the slot of the application's claim
        self.serves = True    # False: a tie-breaker
        self.disabled = False  # nothing restarts its program
        self.harmed = None    # the part that a fault affects: disk, journal, files or program
        self.read = 0         # its log was checked through this slot since it started

    def __str__(self):
        return f"node {self.id} on {self.host}"


class Group:
    def __init__(self, hosts, seed, application, tie_breakers, faulty=False):
        self.hosts, self.rng = hosts, random.Random(seed)
        self.application, self.tie_breakers = application, tie_breakers
        self.with_redis = application == "Redis"
        self.with_library = application == "libpaxos"
        self.with_locks = application == "locks"
        self.with_machine = application == "machine"
        self.faulty = faulty  # this is a fault seed
        self.closed = False   # the background clients send no requests
        self.network = Network()
        self.nodes = []      # includes removed nodes that have not been erased yet
        self.voters, self.learners = [], []
        self.settings = {"locks": self.with_locks and "yes",
                         "kernel": self.with_machine and "machine"}
        self.ids, self.key_numbers = itertools.count(1), itertools.count(1)
        self.cluster = f"00000000-0000-4000-8000-{seed % 10**12:012}"
        self.key, self.next_key, self.retain = self.new_key(), None, None
        self.retained = set()  # the `retain` settings in effect since the last check
        self.expendable = 0    # the operator has allowed trimming through this slot
        self.load = Load(seed, self.client_hosts, application, faulty)

    def client_hosts(self):
        return [] if self.closed else [node.host for node in self.running()]

    def running(self):
        return [node for node in self.nodes if node.config]

    def connected(self):
        """Return the voters that were started correctly and can exchange datagrams."""
        return [node for node in self.voters if node.config and node.host.plugged and
                not node.mistake and node.config.key in (self.key, self.next_key)]

    def is_majority(self, count):
        return 2 * count > len(self.voters)

    def tolerance(self):
        """Without a fault, this many losses leave a majority and a voter that may lead."""
        return min((len(self.voters) - 1) // 2, sum(node.serves for node in self.voters) - 1)

    def refuses_single_copy(self):
        return self.settings.get("single-copy") != "allow"

    def pick(self, *excluded):
        return self.rng.choice([node for node in self.connected() if node not in excluded])

    # Commands

    def attempt(self, node, command):
        self.load.wake()
        result = node.host.paxosctl.run(command)
        transcript.note(f"{node}: paxosctl {command}" +
                        (f": exit {result.code}: {result.text}" if result.code else ""))
        return result

    def must(self, node, command):
        result = self.attempt(node, command)
        if result.code:
            raise Failure("procedure", f"{node}: paxosctl {command}: {result.text}")
        return json.loads(result.text or "null")

    # Files

    def new_key(self):
        path = f"/tmp/{next(self.key_numbers)}.key"
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            file.write(binascii.b2a_base64(self.rng.randbytes(32)))
        return path

    def config_for(self, node):
        peers = {peer.id: peer.host.address for peer in [*self.voters, node]}
        return Config(self.cluster, peers, self.key, self.next_key, self.retain,
                      None if node.serves else "never", dict(self.settings))

    def write_file(self, node, config=None):
        config = config or self.config_for(node)
        if [config] != node.files[-1:]:
            transcript.note(f"{node}: file: peers {config.peers}, key {config.key}, "
                            f"next key {config.next_key}, retain {config.retain}")
            node.files.append(config)
            node.host.write_config(config)

    def apply_file(self, node, command, may_fail=False):
        """Run a command that puts the node's file into effect. Return whether it did."""
        command = f"{command} {node.host.file}"
        if not may_fail:
            self.must(node, command)
        # When `init` reports that the group refuses the node, it leaves the node running.
        elif self.attempt(node, command).code and (node.config or not node.host.status()):
            return False
        node.config = node.files[-1]
        self.retained.add(node.config.retain)
        return True

    def distribute(self, nodes):
        """Install and reload the current file wherever it differs."""
        for node in nodes:
            self.write_file(node)
            if node.config != node.files[-1]:
                self.apply_file(node, "up --reload")

    # Nodes

    def new_node(self):
        used = [node.host for node in self.nodes]
        node = Node(next(host for host in self.hosts if host not in used), next(self.ids))
        self.nodes.append(node)
        return node

    def create_voters(self, count):
        self.voters = [self.new_node() for _ in range(count)]
        for node in self.voters[count - self.tie_breakers:]:
            node.serves = False

    def start(self, node, command="up", may_fail=False):
        started = self.apply_file(node, command, may_fail)
        if started:
            self.supervise(node)
        return started

    def program(self, node):
        return node.host.redis if self.with_redis else node.host.kv if self.with_library else None

    def supervise(self, node):
        if self.program(node) and node.serves and not node.disabled:
            self.program(node).start()

    def disable(self, node):
        transcript.note(f"the program of {node} is killed, and not restarted")
        self.program(node).kill()
        node.disabled = True

    def without_lock_requests(self):
        """A node refuses to stop while a client holds or awaits a lock."""
        return self.load.paused() if self.with_locks else contextlib.nullcontext()

    def stop(self, node):
        """Stop a node as a reboot would. Its application gets no chance to save."""
        node.host.redis.kill()
        node.host.kv.kill()
        if node.config:
            with self.without_lock_requests():
                if self.attempt(node, "down kv").code:  # a shutdown discards a deleted journal
                    self.must(node, "down kv --force" if node.harmed == "journal" else "down kv")
        node.config, node.read = None, 0

    def overhaul(self, node):
        """Repair the host's disk, configuration and program, and reboot it."""
        node.host.disk.repair()
        self.stop(node)
        node.host.write_config(node.files[-1])
        node.disabled = False
        self.start(node, may_fail=node.harmed == "journal")

    def retire_removed(self):
        """Erase and return the removed voters. A removal that timed out may still take effect."""
        members = {node.id for node in self.voters}
        for node in self.running():
            if (status := node.host.status())["state"] == "removed":
                members.discard(node.id)
            elif status["state"] in ("ok", "no-quorum"):
                members &= {node.id, *(peer["id"] for peer in status["peers"] if peer["member"])}
        removed = [node for node in self.nodes if node in self.voters and node.id not in members]
        for node in removed:
            self.voters.remove(node)
            self.erase(node)
        return removed

    def erase(self, node):
        transcript.note(f"{node} is erased")
        self.nodes.remove(node)
        node.config = None
        with self.without_lock_requests():
            node.host.reset()
