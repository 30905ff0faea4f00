# SPDX-License-Identifier: LGPL-2.1-only
"""Defer Python's signal handlers while libpaxos runs callbacks.

A handler such as that of Ctrl-C can raise an exception on entry to a callback, before any try
statement. ctypes would discard the exception, and libpaxos would assume that the value was applied
or the snapshot written. Blocking signals is not enough, because another thread can receive them.
"""

import contextlib
import importlib
import itertools
import os
import signal
import threading
from collections.abc import Callable
from types import FrameType
from typing import TypeVar

# The wrappers in the module "signal" convert to enums, which would double the cost of a request.
_signal = importlib.import_module("_signal")

T = TypeVar("T")
SIGNALS = tuple(map(int, signal.valid_signals()))

_active: "set[Deferral]" = set()
os.register_at_fork(after_in_child=_active.clear)       # a child never ends its parent's call


class Deferral:
    """Signals that arrive during one call into the library."""

    def __init__(self) -> None:
        self._handlers: dict[int, Callable[[int, FrameType | None], object]] = {}
        self._arrived: list[int] = []
        self._interruptible = False
        self._ended = False

    def run(self, lock: contextlib.AbstractContextManager[object], function: Callable[[], T]) -> T:
        """Call the function under the lock, and then the handlers of the signals that arrived."""
        if threading.get_ident() != threading.main_thread().ident:
            with lock:
                return function()
        try:
            for number in itertools.compress(SIGNALS,
                                             map(callable, map(_signal.getsignal, SIGNALS))):
                self._handlers[number] = self._find_handler(number)
                _signal.signal(number, self._receive)
            with lock:
                _active.add(self)
                return function()
        finally:
            self._ended = True
            _active.discard(self)
            try:
                for number, original in self._handlers.items():
                    if _signal.getsignal(number) == self._receive:
                        _signal.signal(number, original)
            finally:
                if self._arrived:
                    self._deliver()

    @staticmethod
    def _find_handler(number: int) -> Callable[[int, FrameType | None], object]:
        """A handler that raises can keep run() from reinstalling the program's handlers."""
        handler: Callable[[int, FrameType | None], object] = _signal.getsignal(number)
        owner = getattr(handler, "__self__", None)
        return owner._handlers[number] if isinstance(owner, Deferral) and owner._ended else handler

    def _deliver(self) -> None:
        with contextlib.ExitStack() as stack:       # runs all, even if one raises
            for number in reversed(self._arrived):
                stack.callback(self._handlers[number], number, None)

    def interruptible(self, function: Callable[[], T]) -> T:
        """Call the application's code. A second Ctrl-C interrupts it, in case it is stuck."""
        try:
            self._interruptible = True
            return function()
        finally:
            self._interruptible = False

    def _receive(self, number: int, frame: FrameType | None) -> None:
        if self not in _active:
            self._handlers[number](number, frame)
        elif number not in self._arrived:
            self._arrived.append(number)
        elif number == signal.SIGINT and self._interruptible:
            self._arrived.remove(number)
            self._handlers[number](number, frame)
