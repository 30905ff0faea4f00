# SPDX-License-Identifier: LGPL-2.1-only
"""The blocking interface."""

import contextlib
import functools
from typing import Any, Generic, NoReturn, Self, cast

from ._handle import Bytes, Handle, Path, Request, checked
from ._sleepers import PATIENCE, Sleeper, Sleepers
from ._types import Info, Result, StateMachine


class _Client:
    """A handle that is served by the threads that wait for it."""

    def __init__(self, handle: Handle) -> None:
        self._handle = handle
        self._watchers: set[Sleeper] = set()        # they wait for any work to be done
        try:
            self._sleepers = Sleepers(handle.fileno())
        except BaseException:
            handle.close()
            raise
        handle.before_close = self._sleepers.close
        handle.served_elsewhere = self._sleepers.has_others

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Release the group and the directory, and wake all threads. It may be repeated."""
        self._handle.release()

    def info(self) -> Info:
        """Return the progress and readiness of this handle."""
        return self._handle.info()

    def _run(self, request: Request) -> Any:
        sleeper = Sleeper()
        request.notify = functools.partial(self._sleepers.wake, sleeper)
        try:
            self._handle.start(request)
            self._sleepers.run(sleeper, lambda: self._serve(sleeper, request))
        finally:
            self._handle.forget(request)
        if not request.finished:
            self._handle.check_open()
        return request.outcome()

    def _serve(self, sleeper: Sleeper, request: Request | None) -> None:
        """Wait and work until the request has finished or the handle is closed."""
        while not (request and request.finished or self._handle.closed):
            if self._sleepers.sleep(sleeper):
                self._work()

    def _work(self) -> None:
        self._handle.process()
        for sleeper in self._watchers.copy():
            self._sleepers.wake(sleeper)


class Replica(_Client, Generic[Result]):
    """This host's copy of a state machine. Any number of threads may share it.

    The state advances only while one of the methods runs. The state machine is called in one of
    the threads that are in a method, and never in two at once. Snapshots are kept in the directory;
    without one, this replica never trims the log.
    A request fails after `timeout` seconds without progress.
    Requests raise Refused, UnknownOutcome or Stopped. If one is interrupted, for example by Ctrl-C,
    its outcome is unknown and the replica remains usable.

    With `verify_storage`, a DiskStateMachine is compared with the other hosts by its digest()
    before it is served. Add `doubt_storage` if the storage has failed a check of the program: it is
    then served only after another host has confirmed it.
    """

    def __init__(self, group: str, machine: StateMachine[Result], directory: Path | None = None,
                 *, timeout: float = 10, verify_storage: bool = False,
                 doubt_storage: bool = False) -> None:
        super().__init__(Handle(group, checked(machine), directory, timeout, verify_storage,
                                doubt_storage))

    def submit(self, value: Bytes) -> Result:
        """Apply the value once on every host, and return what apply() returned here."""
        return cast(Result, self._run(Request.submit(value)))

    def read(self) -> None:
        """Wait until the state includes every value that was acknowledged on any host."""
        self._run(Request("paxos_read"))

    def snapshot(self) -> None:
        """Save everything applied so far in DIRECTORY/snapshot. For a backup, read() first."""
        self._run(Request("paxos_snapshot"))

    def import_backup(self, path: Path) -> None:
        """Make a backup the state of a new group, or of one whose hosts have lost their state."""
        with open(path, "rb") as file:
            self._run(Request("paxos_import", file.fileno()))

    def paused(self) -> contextlib.AbstractContextManager[None]:
        """Keep all other threads from changing the state, for the duration of a "with" block."""
        return self._handle.paused()

    def fileno(self) -> int:
        """Return a descriptor that is readable when process() has work."""
        return self._handle.fileno()

    def process(self, timeout: float | None = 0) -> None:
        """Wait at most `timeout` seconds (None: no limit) for work, and do some of it."""
        self._handle.check_may_wait()
        if timeout is None or timeout > 0:
            sleeper, limit = Sleeper(), min(timeout or PATIENCE, PATIENCE)
            try:
                self._watchers.add(sleeper)
                self._sleepers.run(sleeper, lambda: self._sleepers.sleep(sleeper, limit))
            finally:
                self._watchers.discard(sleeper)
        self._work()
        self._handle.check_open()

    def serve_forever(self) -> NoReturn:
        """Apply values, save snapshots and serve them to other hosts. Raises Stopped on failure."""
        sleeper = Sleeper()
        while True:
            self._handle.check_may_wait()
            self._sleepers.run(sleeper, lambda: self._serve(sleeper, None))


class Submitter(_Client):
    """Submits values without keeping a state. Any number of threads may share it.

    A host can have any number of submitters, with or without a replica. One that has no request
    needs no attention. The timeout and the exceptions are those of Replica.
    """

    def __init__(self, group: str, *, timeout: float = 10) -> None:
        super().__init__(Handle(group, None, None, timeout))

    def submit(self, value: Bytes) -> None:
        """Wait until it is certain that every replica applies the value, once."""
        self._run(Request.submit(value))
