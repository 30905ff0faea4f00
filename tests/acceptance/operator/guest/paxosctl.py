# SPDX-License-Identifier: GPL-2.0
"""A long-running `paxosctl --batch`, because starting a process under emulation is slow."""

import collections
import json
import os
import select
import subprocess

from report import Failure

EXIT_TIMEOUT, EXIT_WITHDRAWN = 3, 4
HUNG_S = 120

Result = collections.namedtuple("Result", "code text")


class Paxosctl:
    def __init__(self, prefix):
        # Here --force means "continue after an error". The commands do not inherit it.
        self.prefix = prefix
        self.command = [*prefix, "paxosctl", "--force", "--batch", "-"]
        self.process = None

    def pid(self):
        """Return a process in the host's network namespace."""
        if not self.process:
            self.text("--version")
        return self.process.pid

    def spawn(self, command, kill_at):
        """Start a command in its own process, which kills itself before step number `kill_at`."""
        return subprocess.Popen([*self.prefix, "paxosctl", "--json", *command.split()],
                                env=os.environ | {"PAXOSCTL_KILL_AT": str(kill_at or "never")},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def text(self, command):
        """Run a command and return its standard output and standard error."""
        if not self.process:
            self.process = subprocess.Popen(self.command, bufsize=0, stdin=subprocess.PIPE,
                                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        # The version line marks the end of the output.
        self.process.stdin.write(f"{command}\n--json --version\n".encode())
        output = b"\n"
        while (end := output.rfind(b'\n{"version"')) < 0 or not output.endswith(b"\n"):
            if not select.select([self.process.stdout], [], [], HUNG_S)[0]:
                self.process.kill()
                self.process = None
                raise Failure("procedure", f"paxosctl hangs in '{command[:80]}'")
            data = self.process.stdout.read(65536)
            if not data:
                code, self.process = self.process.wait(), None
                raise Failure("procedure", f"paxosctl died with status {code} in '{command}'")
            output += data
        return output[1:end].decode()

    def run(self, command):
        """Run a command and return its exit code, with its JSON output or its error message."""
        text = self.text(f"--json {command}")
        last = text.rpartition("\n")[2]
        if not last.startswith('{"error"'):
            return Result(0, last)
        error = json.loads(last)["error"]
        return Result(error["code"], error["message"].split(": ", 1)[-1])
