# SPDX-License-Identifier: GPL-2.0
"""Are the data of several servers alike, while they are used and afterwards?"""
import contextlib
import re
import threading
import time
from collections.abc import Iterable

import redis

from .servers import Servers

DATABASES = 16
DIGEST_AT = "data digest at slot"     # in the server's log
ANSWER_S = 300          # a busy machine, and scripts that take long
PAUSE_S = 0.2           # between digests, and more where they take long


class Comparison(threading.Thread):
    """Has all servers note digests at the same slots, until the result is wanted."""

    def __init__(self, servers: Servers, only_at_end: bool = False) -> None:
        super().__init__(daemon=True)
        self.servers = servers
        self.ended = threading.Event()
        if only_at_end:
            self.ended.set()
        self.start()

    def run(self) -> None:
        client = self.servers.client(2, socket_timeout=ANSWER_S)
        took = 0.0
        while not self.ended.wait(max(PAUSE_S, 5 * took)):
            began = time.time()
            with contextlib.suppress(redis.exceptions.RedisError):
                client.execute_command("PAXOS.DIGEST")
            took = time.time() - began

    def stop(self) -> None:
        self.ended.set()
        self.join()

    def result(self) -> tuple[int, list[str]]:
        """In how many slots they were compared, and what differs."""
        self.stop()
        nodes = list(self.servers.process)
        for node in nodes:
            self.take_last(node)
        digests = [self.noted(node) for node in nodes]
        slots = sorted(set.intersection(*map(set, digests)), key=int)
        states = [state(self.servers, node) for node in nodes]
        # A key may expire while the hosts are read one after the other.
        again = state(self.servers, nodes[0])
        keys = {key for key in set().union(*states) if again.get(key) == states[0].get(key)}
        differ = [slot for slot in slots if len({host[slot] for host in digests}) > 1]
        where = [f"{len(differ)} digests, first in slot {slot}, after {self.said_before(slot)}" for slot in differ[:1]]
        alarms = [line for node in nodes for line in re.findall("paxos: divergence.*", self.output(node))]
        return len(slots), [*([] if slots else ["no digest was compared"]), *where, *alarms,
                            *differences(keys, states)]

    def output(self, node: int) -> str:
        with open(self.servers.place(node, "output"), errors="replace") as output:
            return output.read()

    def said_before(self, slot: str) -> str:
        """What DEBUG LOG last wrote into the first server's log: the test suite says where it is."""
        before = self.output(1).partition(f"{DIGEST_AT} {slot}:")[0]
        return before.rpartition("DEBUG LOG: ")[2].partition("\n")[0]

    def take_last(self, node: int) -> None:
        """Once its scripts have ended."""
        client = self.servers.client(node, socket_timeout=ANSWER_S)
        for _ in range(ANSWER_S):
            try:
                client.execute_command("PAXOS.DIGEST")
                return
            except redis.exceptions.ResponseError as error:
                if "BUSY" not in str(error):
                    raise
                time.sleep(1)

    def noted(self, node: int) -> dict[str, str]:
        return dict(re.findall(DIGEST_AT + r" (\d+): (\w+)", self.output(node)))


def differences(keys: list | set, hosts: list[dict]) -> list[str]:
    return [f"{key}: {[host.get(key) for host in hosts]}" for key in keys
            if any(host.get(key) != hosts[0].get(key) for host in hosts)]


def state(servers: Servers, node: int,
          databases: Iterable[int] = range(DATABASES)) -> dict[tuple[int, bytes], tuple]:
    """Of each key a digest, and what that does not have: its deadlines, and a stream's groups."""
    found = {}
    for database in databases:
        client = servers.client(node, db=database, decode_responses=False, socket_timeout=ANSWER_S)
        for key in client.scan_iter(count=1000):
            more = {b"stream": groups, b"hash": field_deadlines}.get(client.type(key))
            found[database, key] = (*client.execute_command("DEBUG", "DIGEST-VALUE", key),
                                    client.execute_command("PEXPIRETIME", key), more and more(client, key))
        client.close()
    return found


def field_deadlines(client: redis.Redis, key: bytes) -> list[tuple]:
    """Of a hash; none on a server that knows of none."""
    names = sorted(client.hkeys(key))
    try:
        deadlines = client.execute_command("HPEXPIRETIME", key, "FIELDS", len(names), *names) if names else []
    except redis.exceptions.ResponseError as error:
        if "unknown command" not in str(error):
            raise
        return []
    return [(name, at) for name, at in zip(names, deadlines, strict=True) if at >= 0]


def groups(client: redis.Redis, key: bytes) -> list[tuple]:
    """Of a stream, without the times that each host measures for itself."""
    found = []
    for group in map(fields, fields(client.execute_command("XINFO", "STREAM", key, "FULL"))[b"groups"]):
        pending = [(entry, consumer, count) for entry, consumer, _, count in group[b"pending"]]
        consumers = [fields(consumer)[b"name"] for consumer in group[b"consumers"]]
        found.append((group[b"name"], group[b"last-delivered-id"], group[b"entries-read"], pending, consumers))
    return found


def fields(flat: list) -> dict:
    return dict(zip(flat[::2], flat[1::2], strict=True))
