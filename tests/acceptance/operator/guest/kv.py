# SPDX-License-Identifier: GPL-2.0
"""The libpaxos program of a host, which is the key-value example, and a minimal client."""

import os
import socket
import subprocess

from program import Program
from redis import read_reply

PORT = 7379
DIRECTORY_BYTES = 8 << 20


class Kv(Program):
    def __init__(self, host, home):
        self.host = host
        self.directory, self.log = f"{home}/kv", f"{home}/kv.log"
        self.filler = f"{self.directory}/filler"

    def start(self):
        """Start the program unless it is running, as a service manager would."""
        if self.is_alive():
            return
        if not os.path.exists(self.directory):
            os.mkdir(self.directory)
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DIRECTORY_BYTES}", "none",
                            self.directory], check=True)
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(
                [*self.host.prefix, "kv", "-l", "0.0.0.0", "kv", self.directory], stderr=log)

    def erase(self):
        if os.path.exists(self.directory):
            for entry in os.scandir(self.directory):
                os.unlink(entry)
        if os.path.exists(self.log):
            os.unlink(self.log)

    def occupy(self):
        """Let another file take all free space of the directory."""
        space = os.statvfs(self.directory)
        with open(self.filler, "w") as file:
            os.posix_fallocate(file.fileno(), 0, space.f_bavail * space.f_frsize)

    def is_occupied(self):
        return os.path.exists(self.filler)

    def vacate(self):
        """Remove that file. Return whether it existed."""
        if occupied := self.is_occupied():
            os.unlink(self.filler)
        return occupied

    def call(self, *lines, timeout_s=2):
        """Send lines and return a reply for each. Every failure is an OSError."""
        with socket.socket() as connection:
            connection.settimeout(timeout_s)
            connection.connect((self.host.ip_address, PORT))
            connection.sendall("".join(f"{line}\n" for line in lines).encode())
            with connection.makefile("rb") as stream:
                return [read_reply(stream) for _ in lines]

    def log_tail(self):
        if not os.path.exists(self.log):
            return ""
        with open(self.log) as log:
            return "".join(log.readlines()[-4:])
