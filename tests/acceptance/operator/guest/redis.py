# SPDX-License-Identifier: GPL-2.0
"""The Redis server of a host, and a minimal client."""

import os
import socket
import subprocess
import time

from program import Program


class RedisError(OSError):
    """The server replied with an error."""


def read_reply(stream):
    line = stream.readline().decode()
    if not line:
        raise ConnectionError("Redis closed the connection")
    kind, text = line[0], line[1:-2]
    if kind == "-":
        raise RedisError(text)
    if kind == "*":
        return [read_reply(stream) for _ in range(int(text))]
    if kind == "$":
        return stream.read(int(text) + 2)[:-2].decode()
    return int(text) if kind == ":" else text


class Redis(Program):
    def __init__(self, prefix, directory):
        self.prefix, self.directory = prefix, directory

    def start(self):
        """Start the server unless it is running, as a service manager would."""
        if self.is_alive():
            return
        self.process = subprocess.Popen([
            *self.prefix, "redis-server", "--bind", "0.0.0.0", "--protected-mode", "no",
            "--dir", self.directory, "--unixsocket", "redis.socket", "--logfile", "redis.log",
            "--loglevel", "warning", "--save", "", "--hz", "2", "--repl-diskless-sync-delay", "0",
            "--loadmodule", "/paxos.so", "kv", "keep", "0"])

    def erase(self):
        for name in ("dump.rdb", "redis.log"):
            if os.path.exists(path := f"{self.directory}/{name}"):
                os.unlink(path)

    def call(self, command, timeout_s=2):
        """Send an inline command and return the reply. Every failure is an OSError."""
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(timeout_s)
            connection.connect(f"{self.directory}/redis.socket")
            connection.sendall(f"{command}\r\n".encode())
            with connection.makefile("rb") as stream:
                return read_reply(stream)

    def save(self):
        """SAVE is refused while the server saves in the background, for example for a peer."""
        for _ in range(50):
            try:
                return self.call("SAVE")
            except OSError as error:
                if "already in progress" not in str(error):
                    raise
                time.sleep(0.1)
        raise OSError("a background save does not finish")

    def log_tail(self):
        if not os.path.exists(path := f"{self.directory}/redis.log"):
            return ""
        with open(path) as log:
            return "".join([line for line in log if "paxos" in line][-6:])
