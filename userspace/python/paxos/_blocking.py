# SPDX-License-Identifier: LGPL-2.1-only
"""The blocking interface."""

import math
from typing import Any, Generic, NoReturn, Self, cast

from ._handle import Bytes, Handle, Path, Request
from ._library import lib
from ._types import Info, Result, StateMachine


class Replica(Generic[Result]):
    """This host's copy of a state machine, for use by one thread at a time.

    The state advances only while one of the methods runs. Snapshots are kept in the directory;
    without one, the log is never trimmed. A request fails after `timeout` seconds without progress.
    Requests raise Refused, UnknownOutcome or Stopped. If one is interrupted, for example by Ctrl-C,
    its outcome is unknown and the replica remains usable.
    """

    def __init__(self, group: str, machine: StateMachine[Result], directory: Path | None = None,
                 *, timeout: float = 10) -> None:
        self._handle = Handle(group, machine, directory, timeout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Release the group and the directory. Closing again has no effect."""
        self._handle.close()

    def submit(self, value: Bytes) -> Result:
        """Apply the value once on every host, and return what apply() returned here."""
        return cast(Result, self._run(Request.submit(value)))

    def read(self) -> None:
        """Wait until the state includes every value that was acknowledged on any host."""
        self._run(Request(lib.paxos_read))

    def snapshot(self) -> None:
        """Save everything applied so far in DIRECTORY/snapshot. A copy of it is a backup."""
        self._run(Request(lib.paxos_snapshot))

    def import_backup(self, path: Path) -> None:
        """Make a backup the state of all hosts. The group must not have a state yet."""
        with open(path, "rb") as file:
            self._run(Request(lib.paxos_import, file.fileno()))

    def info(self) -> Info:
        """Return the progress and readiness of this replica."""
        return self._handle.info()

    def fileno(self) -> int:
        """Return a descriptor that is readable when process() has work."""
        return self._handle.fileno()

    def process(self, timeout: float | None = 0) -> None:
        """Wait at most `timeout` seconds (None: no limit) for work, and do some of it."""
        limit_ms = -1 if timeout is None else math.ceil(min(max(timeout * 1000, 0), 2**31 - 1))
        self._handle.process(limit_ms)
        self._handle.check_open()

    def serve_forever(self) -> NoReturn:
        """Apply values, save snapshots and serve them to other hosts. Raises Stopped on failure."""
        while True:
            self.process(None)

    def _run(self, request: Request) -> Any:
        try:
            self._handle.start(request)
            while not request.finished:
                self._handle.process(-1)
        finally:
            self._handle.forget(request)
        return request.outcome()
