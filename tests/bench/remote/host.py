# SPDX-License-Identifier: GPL-2.0
"""A host that is reached over ssh, with a directory that lasts as long as the connection."""

import pathlib
import shlex
import subprocess
from typing import IO

from common import LabError

TIMEOUT_S = 900

# The host cleans up when its input ends, so also after the caller was killed or cut off.
KEEPER = """
[ "$(id -u)" = 0 ] || { echo "this needs root" >&2; exit 1; }
run=$(cd "$1" && mktemp -d "$PWD/paxos-bench.XXXXXX") || exit
trap '' HUP PIPE
echo "$run"
cat >/dev/null
if [ -e "$run/settings" ]; then "$run/agent" clean; else rm -rf "$run"; fi
"""


class Host:
    def __init__(self, name: str, ssh: list[str], socket: pathlib.Path) -> None:
        self.name = name
        self.ssh = [*ssh, "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=20",
                    "-o", "ServerAliveInterval=30", "-o", "ControlPersist=no", "-S", str(socket)]
        self.keeper: subprocess.Popen[bytes] | None = None
        self.directory = ""

    def spawn(self, words: list[str], *options: str) -> subprocess.Popen[bytes]:
        # In a session of its own, so that an interrupt does not end the clean-up too.
        return subprocess.Popen([*self.ssh, *options, "--", self.name, shlex.join(words)],
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, start_new_session=True)

    def finish(self, process: subprocess.Popen[bytes], what: str, data: bytes = b"") -> str:
        try:
            out, errors = process.communicate(data, TIMEOUT_S)
        except subprocess.TimeoutExpired:
            process.kill()
            raise LabError(f"{self.name}: {what}: no result after {TIMEOUT_S} s") from None
        if process.returncode:
            raise LabError(f"{self.name}: {what}: "
                           f"{errors.decode(errors='replace').strip() or process.returncode}")
        return out.decode(errors="replace").strip()

    def connect(self, parent: str) -> None:
        keeper = self.spawn(["bash", "-c", KEEPER, "keeper", parent], "-M")
        self.directory = read_line(keeper.stdout)
        if not self.directory:
            self.finish(keeper, "connecting")
        self.keeper = keeper

    def close(self) -> None:
        if self.keeper:
            self.finish(self.keeper, f"removing {self.directory}")

    def shell(self, script: str, *arguments: str, data: bytes = b"") -> str:
        return self.finish(self.spawn(["bash", "-c", script, "bash", *arguments]), script, data)

    def put(self, name: str, data: bytes) -> None:
        self.shell('umask 077 && cat >"$1.new" && chmod u+x "$1.new" && mv "$1.new" "$1"',
                   f"{self.directory}/{name}", data=data)

    def start(self, *words: object) -> subprocess.Popen[bytes]:
        return self.spawn([f"{self.directory}/agent", *map(str, words)])

    def run(self, *words: object) -> str:
        """Call a function of the agent."""
        return self.finish(self.start(*words), str(words[0]))


def read_line(stream: IO[bytes] | None) -> str:
    """Read no further than the line, because communicate() ignores a stream's buffer."""
    assert stream
    with open(stream.fileno(), "rb", buffering=0, closefd=False) as unbuffered:
        return unbuffered.readline().decode().strip()
