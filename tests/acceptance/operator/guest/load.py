# SPDX-License-Identifier: GPL-2.0
"""Clients that write to every running node, including nodes that were started by mistake."""

import contextlib
import functools
import itertools
import json
import random
import re
import threading

from ledger import VALUE_PREFIX, Ledger
from paxosctl import EXIT_WITHDRAWN, Paxosctl
from report import Failure, transcript
from streams import Streams
from table import Tables

PAUSE_S = 0.4
BURST = 1300  # enough to trigger `retain`, which trims at least 1024 slots at a time
APPEND = "return {redis.call('rpush', KEYS[1], ARGV[1]), redis.call('paxos.slot')}"


@functools.cache
def connection(client, host):
    """Return the paxosctl process of one client on one host. All seeds share it."""
    return Paxosctl(host.prefix)


class Load:
    def __init__(self, seed, running_hosts, application, with_large):
        self.log = Ledger("slot")
        self.list = Ledger("count" if application == "libpaxos" else "Redis element")
        self.tables = Tables()
        self.streams = Streams()
        self.numbers = itertools.count(1)
        # A program refuses a group that has a raw value before any host has its claim.
        self.awaits_claim = application in ("Redis", "libpaxos")
        self.sizes = itertools.cycle([0, 0, 2000] if with_large else [0])
        propose = self.propose_with_retry if seed % 2 else self.propose_once
        writers = {"log": (propose, self.propose_once), "Redis": (propose, self.append_once),
                   "libpaxos": (propose, self.count_once), "locks": (self.lock_once,),
                   "machine": (self.update_once,)}[application]
        if application == "log" and with_large:  # a fault seed
            writers += (self.stream_once,)
        self.clients = [Client(number, write, running_hosts, seed)
                        for number, write in enumerate(writers)]
        self.turns = itertools.cycle(self.clients)

    def new_value(self, size=0):
        return f"{VALUE_PREFIX}{next(self.numbers)}".ljust(size, "x")

    def propose(self, host, paxosctl, value, options):
        """Propose a value. Return None if it was acknowledged, otherwise the error."""
        if self.awaits_claim and not (self.list.acknowledged or
                                      re.search("redis|libpaxos", paxosctl.text("-b claim list kv"))):
            return "no program has claimed the log yet"
        self.awaits_claim = False
        result = paxosctl.run(f"propose kv {value} {options}")
        if result.code == EXIT_WITHDRAWN:
            self.log.withdrawn.add(value)
        if result.code:
            return result.text
        slot = json.loads(result.text)["slot"]
        self.log.acknowledged.append((slot, value, slot, host))
        return None

    def append(self, host, timeout_s):
        """Append a value to the Redis list. Return as propose() does."""
        value = self.new_value()
        try:
            position, slot = host.redis.call(f'EVAL "{APPEND}" 1 list {value}', timeout_s)
        except OSError as error:
            if str(error).startswith("TRYAGAIN"):
                self.list.withdrawn.add(value)
            return f"Redis: {error}"
        self.list.acknowledged.append((position, value, int(slot), host))
        return None

    def count(self, host, timeout_s):
        """Count a value in the libpaxos program, and in its total. Return as propose() does."""
        value = self.new_value()
        try:
            *_, (position, _), info = host.kv.call("MULTI", "INCR n", f"INCR {value}", "EXEC",
                                                   "INFO", timeout_s=timeout_s)
        except OSError as error:
            return f"kv: {error}"
        latest_slot = int(info.partition("applied=")[2].split()[0])
        self.list.acknowledged.append((position, value, latest_slot, host))
        return None

    def lock(self, host, paxosctl, timeout_s):
        """Take and release a new lock, whose token is a slot. Return as propose() does."""
        name, newest = self.new_value(), self.log.last_acknowledged()
        text = paxosctl.text(f"-t {timeout_s} lock kv {name} -w {timeout_s} -- env")
        if not (found := re.search(r"TOKEN=(\d+)", text)):
            return f"lock: {text or 'timed out'}"
        if (token := int(found[1])) <= newest:
            raise Failure("durability", f"{host} grants token {token} after token {newest}")
        self.log.acknowledged.append((token, name, token, host))
        return None

    def burst(self, host):
        transcript.note(f"{host} proposes {BURST} values")
        values = [self.new_value() for _ in range(BURST)]
        with open("/tmp/burst", "w") as file:
            file.write("\n".join(values) + "\n")
        slots = host.paxosctl.text("--brief propose kv --lines --file /tmp/burst").splitlines()
        if not slots[-1].isdigit():
            raise Failure("progress", f"{host}: {slots[-1]}")
        self.log.acknowledged += [(slot, value, slot, host)
                                  for slot, value in zip(map(int, slots), values, strict=True)]

    # The background clients. Each call receives the client's number and two randomly chosen hosts.

    def propose_once(self, client, hosts):
        value = self.new_value(next(self.sizes))
        self.propose(hosts[0], connection(client, hosts[0]), value, "-t 0.3")

    def propose_with_retry(self, client, hosts):
        value = self.new_value(next(self.sizes))
        options = f"-t 0.3 --client 7 --seq {next(self.numbers)}"
        for host in hosts:
            error = self.propose(host, connection(client, host), value, options)
            if not error or value in self.log.withdrawn:
                return

    def stream_once(self, client, hosts):
        self.streams.use([connection(client, host) for host in hosts])

    def append_once(self, client, hosts):
        self.append(hosts[0], 0.3)

    def count_once(self, client, hosts):
        self.count(hosts[0], 0.3)

    def lock_once(self, client, hosts):
        self.lock(hosts[0], connection(client, hosts[0]), 0.3)

    def update_once(self, client, hosts):
        self.tables.submit(hosts[0])

    def wake(self):
        """Make a client write now, so that its request races with the next command."""
        next(self.turns).wake()

    def pace(self, pause_s=PAUSE_S):
        for client in self.clients:
            client.pause_s = pause_s
            client.wake()

    @contextlib.contextmanager
    def paused(self):
        with contextlib.ExitStack() as stack:
            for client in self.clients:
                stack.enter_context(client.busy)
            yield

    @contextlib.contextmanager
    def running(self):
        for client in self.clients:
            client.start()
        try:
            yield
        finally:
            for client in self.clients:
                client.stopping = True
                client.wake()
                client.join()
        for client in self.clients:
            if client.error:
                raise client.error


class Client(threading.Thread):
    def __init__(self, number, write, running_hosts, seed):
        super().__init__(daemon=True)
        self.number, self.write, self.running_hosts = number, write, running_hosts
        self.rng = random.Random(2 * seed + number)
        self.asleep, self.busy = threading.Lock(), threading.Lock()
        self.stopping, self.error, self.pause_s = False, None, PAUSE_S

    def wake(self):
        if self.asleep.locked():
            self.asleep.release()

    def run(self):
        try:
            while not self.stopping:
                with self.busy:
                    if hosts := self.running_hosts():
                        self.write(self.number, self.rng.choices(hosts, k=2))
                self.asleep.acquire(timeout=self.pause_s)
        except Exception as error:  # raised again in the main thread
            self.error = error
