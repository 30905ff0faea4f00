# SPDX-License-Identifier: LGPL-2.1-only
"""The public types that the blocking and asyncio interfaces share."""

import abc
from collections.abc import Callable
from typing import BinaryIO, Generic, NamedTuple, TypeVar

Result = TypeVar("Result")
Later = Callable[[], object] | None


class Error(OSError):
    """Base class of all errors. It is raised itself if a replica cannot be opened."""

    def __str__(self) -> str:
        return self.strerror or super().__str__()


class Refused(Error):
    """The request had no effect and never will."""


class UnknownOutcome(Error):
    """The request may have taken effect, or may take effect later, at most once."""


class Stopped(Error):
    """The replica or submitter is closed, has failed, or belongs to the parent process."""


class StateMachine(abc.ABC, Generic[Result]):
    """The replicated state. The type parameter is the return type of apply().

    For "paxosctl compare", a subclass may define digest(self), which returns a hash of the state
    as an integer. Only the low 64 bits are compared. Equal states must have equal digests in every
    process, which rules out hash().
    """

    # digest() is not declared here, because that would break programs that already use the name.

    @abc.abstractmethod
    def apply(self, value: bytes) -> Result:
        """Change the state deterministically, and return the submitter's result.

        An exception stops the replica, because the state may be half updated. To reject a value,
        return a result that says so.
        """

    def save(self, file: BinaryIO) -> Later:
        """Write the state, starting at the file's current position. Required with a directory.

        To save in the background, capture the state and return a function that writes it. That
        runs in another thread while values are applied, and must not use the replica.
        """
        raise NotImplementedError

    def restore(self, file: BinaryIO) -> None:
        """Replace all state with the rest of the file. An exception rejects the snapshot."""
        raise NotImplementedError


class DiskStateMachine(StateMachine[Result]):
    """A state in the program's own storage, from which a restart continues. It needs a directory.

    Each change by apply() or a restore stores `position` in the same transaction. The two methods
    for paths are alternatives to save() and restore(). Either may return a function that does the
    rest in another thread.

    Define digest() as well, and open the replica with verify_storage=True. Otherwise a storage
    that is damaged, or restored only in part, is served and sent to other hosts.
    """

    position = b""      # of the value or the snapshot; the replica sets it

    @abc.abstractmethod
    def sync(self) -> bytes:
        """Make the storage durable, and return the position in it, or b"" if it is empty."""

    def save_path(self, path: str) -> Later:
        """Create the file, and write the state to it."""
        raise NotImplementedError

    def restore_path(self, path: str) -> Later:
        """Replace all state with the file, which may be changed or renamed."""
        raise NotImplementedError


class Info(NamedTuple):
    """The progress and readiness of a replica; see paxos_info(3)."""

    applied: int
    chosen: int
    saved: int
    skipped: int
    node: int
    leader: int
    ready: bool
    reason: str
