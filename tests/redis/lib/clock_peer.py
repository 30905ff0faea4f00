# SPDX-License-Identifier: GPL-2.0
"""Plays the server of host 2 in the comparison of clocks, on the channel of the fake log."""
import fcntl
import pathlib
import select
import socket
import struct
import time

from .harness import until

# The sender's node, the magic, the kind, the time of the question, and the wall clock with and without its steps.
MESSAGE = struct.Struct("<H4sIqqq")
MAGIC = b"PXW1"
QUESTION, RETURN_QUESTION, ANSWER = range(3)
OPERATION_CONFIRMED = 1 << 14
HOUR_MS = 3600_000


class Peer:
    """Starts host 1.  While the peer is running, host 1 is not lone."""

    def __init__(self, servers, running=True):
        log = pathlib.Path(servers.folder, "log")
        self.servers, self.client = servers, servers.client(1)
        self.channel = f"\0paxos-standin-{log.stat().st_dev:x}-{log.stat().st_ino:x}"
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.settimeout(30)
        self.socket.bind(self.address(2))
        self.lock = (log / "running").open("w")
        if running:
            fcntl.lockf(self.lock, fcntl.LOCK_EX, 1, 2)
        servers.wrong_s = {1: 0}
        servers.start(1)
        self.client.await_reads()
        # A connected socket has no limit on the number of queued messages.
        self.socket.connect(self.address(1))
        self.client.execute_command("PAXOS.FINALIZE", 6, "FORCE")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()
        self.lock.close()

    def address(self, node):
        return f"{self.channel}-{node}".ljust(108, "\0")

    def send(self, kind, asked, error_ms=0):
        wall = int(time.time() * 1000) + error_ms
        self.socket.send(MESSAGE.pack(2, MAGIC, kind, asked, wall, wall))

    def receive(self):
        while (data := self.socket.recv(1 << 16))[2:6] != MAGIC:
            pass
        return MESSAGE.unpack(data)[2:4]

    def drain(self):
        while select.select([self.socket], [], [], 0)[0]:
            self.socket.recv(1 << 16)

    def next_round(self):
        """Return the time of the question with which host 1 begins it."""
        self.drain()
        while (message := self.receive())[0] != QUESTION:
            pass
        return message[1]

    def answer(self, error_ms=0):
        self.send(ANSWER, self.next_round(), error_ms)

    def agree(self):
        """An answer that is delayed counts as a disagreement, so it may take several."""
        def attempt():
            self.answer()
            self.next_round()
            return self.agrees()

        until(attempt)

    def agrees(self):
        return self.client.info("paxos")["paxos_clocks_agree"]

    def reaction(self, kind):
        """Return the kinds of the messages that one of this kind causes.  A second one marks their end."""
        self.drain()
        self.send(kind, 1, HOUR_MS)
        self.send(RETURN_QUESTION, 2)
        return [got for got, _ in iter(self.receive, (ANSWER, 2)) if got != QUESTION]

    def confirmed(self):
        self.client.set("key", 1, ex=86400)
        return bool(struct.unpack_from("<H", self.servers.operations()[-1])[0] & OPERATION_CONFIRMED)
