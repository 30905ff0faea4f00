# SPDX-License-Identifier: LGPL-2.1-only
"""The asyncio interface."""

import asyncio
import functools
import threading
from typing import Any, Generic, NoReturn, Self, cast

from ._handle import Bytes, Handle, Path, Request, checked
from ._types import Info, Result, StateMachine, Stopped

__all__ = ["Replica", "Submitter"]


class _Client:
    """A handle that the running event loop serves."""

    def __init__(self, group: str, machine: StateMachine[Any] | None, directory: Path | None,
                 timeout: float, verify_storage: bool = False, doubt_storage: bool = False) -> None:
        self._loop = asyncio.get_running_loop()
        self._closed = asyncio.Event()
        self._servers = 0       # tasks in serve_forever()
        self._handle = Handle(group, machine, directory, timeout, verify_storage, doubt_storage)
        try:
            fd = self._handle.fileno()
            self._loop.add_reader(fd, self._process)
        except BaseException:
            self._handle.close()
            raise
        self._handle.before_close = functools.partial(self._detach, fd)
        thread = threading.get_ident()
        self._handle.served_elsewhere = lambda: threading.get_ident() != thread

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Release the group and the directory.

        Requests that have started raise UnknownOutcome, and those that wait for room raise Refused.
        """
        self._handle.release()

    def info(self) -> Info:
        """Return the progress and readiness of this handle."""
        return self._handle.info()

    def _detach(self, fd: int) -> None:
        self._loop.remove_reader(fd)
        self._closed.set()

    def _process(self) -> None:
        self._handle.process()
        try:
            self._handle.check_open()
        except Stopped as error:
            if not self._servers:
                self._loop.call_exception_handler(
                    {"message": "a paxos replica has stopped", "exception": error})

    async def _run(self, request: Request) -> Any:
        finished = self._loop.create_future()
        request.notify = functools.partial(_wake, finished)
        try:
            self._handle.start(request)
            await finished
        finally:
            self._handle.forget(request)
        return request.outcome()


class Replica(_Client, Generic[Result]):
    """A paxos.Replica that the running event loop keeps up to date until it is closed.

    Any number of tasks may make requests; they wait in order when the library has no room. If a
    task is cancelled, the outcome of its request is unknown. The state machine's methods run in
    the event loop. A DiskStateMachine should be opened with `verify_storage`.
    """

    def __init__(self, group: str, machine: StateMachine[Result], directory: Path | None = None,
                 *, timeout: float = 10, verify_storage: bool = False,
                 doubt_storage: bool = False) -> None:
        super().__init__(group, checked(machine), directory, timeout, verify_storage, doubt_storage)

    async def submit(self, value: Bytes) -> Result:
        """Apply the value once on every host, and return what apply() returned here."""
        return cast(Result, await self._run(Request.submit(value)))

    async def read(self) -> None:
        """Wait until the state includes every value that was acknowledged on any host."""
        await self._run(Request("paxos_read"))

    async def snapshot(self) -> None:
        """Save everything applied so far in DIRECTORY/snapshot. For a backup, read() first."""
        await self._run(Request("paxos_snapshot"))

    async def import_backup(self, path: Path) -> None:
        """Make a backup the state of a new group, or of one whose hosts have lost their state."""
        with open(path, "rb") as file:
            await self._run(Request("paxos_import", file.fileno()))

    async def serve_forever(self) -> NoReturn:
        """Wait until the replica fails or is closed, and then raise Stopped."""
        self._servers += 1
        try:
            while True:
                self._handle.check_open()
                await self._closed.wait()
        finally:
            self._servers -= 1


class Submitter(_Client):
    """A paxos.Submitter for the tasks of the running event loop."""

    def __init__(self, group: str, *, timeout: float = 10) -> None:
        super().__init__(group, None, None, timeout)

    async def submit(self, value: Bytes) -> None:
        """Wait until it is certain that every replica applies the value, once."""
        await self._run(Request.submit(value))


def _wake(future: asyncio.Future[None]) -> None:
    if not future.cancelled():
        future.set_result(None)
