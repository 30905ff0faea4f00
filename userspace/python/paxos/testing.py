# SPDX-License-Identifier: LGPL-2.1-only
"""A simulated group for tests, which needs neither root nor the kernel module.

Pass Group.name(node) and Group.directory(node) to the program's unchanged replicas. A call that
has to wait also serves the group's other replicas. libpaxos-testing(3) has the details.
"""

import contextlib
import ctypes
import errno
import functools
import os
import pathlib
import weakref
from ctypes import CFUNCTYPE, POINTER, c_bool, c_char_p, c_uint, c_void_p
from typing import Self

from . import _handle, _library
from ._signals import Deferral
from ._types import Error

__all__ = ["Diverged", "Group"]

_Process = CFUNCTYPE(None, c_void_p)


class Diverged(AssertionError):
    """The replicas have different states after the same values."""


@functools.cache
def _load() -> ctypes.CDLL:
    lib = _library.load("libpaxos-testing.so.0")
    lib.paxos_test_create.argtypes = [POINTER(c_void_p), c_uint]
    lib.paxos_test_set_process.argtypes = [c_void_p, _Process]
    lib.paxos_test_unknown.argtypes = [c_void_p, c_uint, c_bool]
    for function in lib.paxos_test_destroy, lib.paxos_test_trim, lib.paxos_test_check:
        function.argtypes = [c_void_p]
    for function in (lib.paxos_test_group, lib.paxos_test_directory, lib.paxos_test_stop,
                     lib.paxos_test_start):
        function.argtypes = [c_void_p, c_uint]
    for function in lib.paxos_test_group, lib.paxos_test_directory, lib.paxos_test_error:
        function.restype = c_char_p
    return lib


class Group:
    """A group whose nodes are numbered from 1. A process can have one at a time.

    Inside a "with" block, the states are also compared before each replica is closed and at the
    end. Leaving the block raises the first difference.
    """

    def __init__(self, nodes: int = 3) -> None:
        self._lib = _load()
        self._pointer = c_void_p()
        self._watching = False
        self._failure: BaseException | None = None
        self._handles = weakref.WeakValueDictionary[int, _handle.Handle]()
        self._stopped: list[_handle.Handle] = []        # they failed in another replica's call
        self._raise(self._lib.paxos_test_create(self._pointer, min(max(nodes, 0), 255)))
        self._nodes = range(1, nodes + 1)
        self._process = _Process(self._give_turn)
        self._lib.paxos_test_set_process(self._pointer, self._process)
        simulation = _handle.Simulation(self._lib, self._handles.__setitem__, self._before_close)
        _handle.simulated.update({self.name(node): simulation for node in self._nodes})

    def __enter__(self) -> Self:
        self._watching = True
        return self

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        try:
            if kind is None and self._watching and self._failure:
                raise self._failure
            if kind is None and self._watching:
                for node in self._nodes:
                    self.start(node)
                self.check()
        finally:
            self.close()

    def close(self) -> None:
        """Remove the directories, and stop the replicas that are still open. It may be repeated."""
        if self._pointer:
            for node in self._nodes:
                del _handle.simulated[self.name(node)]
            self._watching = False
            self._lib.paxos_test_destroy(self._pointer)
            self._pointer = c_void_p()

    def name(self, node: int) -> str:
        """Return the group name for a replica or a submitter on this node."""
        return str(self._lib.paxos_test_group(*self._address(node)), "ascii")

    def directory(self, node: int) -> pathlib.Path:
        """Return a temporary directory for the replica on this node, which creates it."""
        return pathlib.Path(os.fsdecode(self._lib.paxos_test_directory(*self._address(node))))

    def stop(self, node: int) -> None:
        """Stop a node. It keeps its journal, and its replicas stay open."""
        self._raise(self._lib.paxos_test_stop(*self._address(node)))

    def start(self, node: int) -> None:
        """Start a node again."""
        self._raise(self._lib.paxos_test_start(*self._address(node)))

    def unknown(self, node: int, *, applied: bool) -> None:
        """Make the next submit() on this node raise UnknownOutcome."""
        self._raise(self._lib.paxos_test_unknown(*self._address(node), applied))

    def trim(self) -> None:
        """Save snapshots and empty the running nodes' journals, so that replicas must restore."""
        self._raise(self._wait("paxos_test_trim"))

    def check(self) -> None:
        """Let the replicas on running nodes catch up. Raise Diverged if their states differ."""
        try:
            self._raise(self._wait("paxos_test_check"))
        except Diverged:
            self._watching = False      # the test knows, so the block does not raise it again
            raise

    def _address(self, node: int) -> tuple[c_void_p, int]:
        if not self._pointer:
            raise Error(errno.EBADF, "the test group is closed")
        if node not in self._nodes:
            raise ValueError(f"the group has nodes 1 to {len(self._nodes)}, and no node {node!r}")
        return self._pointer, node

    def _error(self, status: int) -> Exception:
        message = str(self._lib.paxos_test_error(), errors="replace")
        return Diverged(message) if status == -errno.EILSEQ else Error(-status, message)

    def _raise(self, status: int) -> None:
        if status:
            raise self._error(status)

    def _wait(self, function: str) -> int:
        if self._paused():
            raise RuntimeError("a paused replica cannot catch up: leave paused() first")
        status = Deferral().run(contextlib.nullcontext(),
                                lambda: int(getattr(self._lib, function)(self._pointer)))
        while self._stopped:
            if not (handle := self._stopped.pop(0)).stop_was_raised:
                handle.check_open()
        return status

    def _give_turn(self, number: int) -> None:
        if handle := self._handles.get(number):
            idle = handle.idle      # otherwise its requests report the failure
            if handle.try_process() and idle:
                self._stopped.append(handle)

    def _paused(self) -> bool:
        return any(handle.is_paused_here() for handle in list(self._handles.values()))

    def _before_close(self) -> None:
        """The group may be unable to settle now, which is not an error of the program."""
        if self._watching and not self._failure and not self._paused():
            try:
                status = self._wait("paxos_test_check")
            except Error as error:
                self._failure = error
                return
            if status and -status not in (errno.EHOSTUNREACH, errno.ETIMEDOUT, errno.EAGAIN,
                                          errno.EDEADLK):
                self._failure = self._error(status)
