# SPDX-License-Identifier: LGPL-2.1-only
"""Defer Python's signal handlers while libpaxos runs callbacks.

A handler such as that of Ctrl-C can raise an exception on entry to a callback, before any try
statement. ctypes would discard the exception, and libpaxos would assume that the value was applied
or the snapshot written. Blocking signals is not enough, because another thread can receive them.
"""

import contextlib
import signal
import threading
from collections.abc import Callable
from types import FrameType
from typing import TypeVar

T = TypeVar("T")
SIGNALS = tuple(map(int, signal.valid_signals()))


class Deferral:
    """Signals that arrive during one call into the library."""

    def __init__(self) -> None:
        self._handlers: dict[int, Callable[[int, FrameType | None], object]] = {}
        self._arrived: list[int] = []
        self._active = False
        self._interruptible = False

    def run(self, function: Callable[[], T]) -> T:
        """Call the function, and then the handlers of the signals that arrived meanwhile."""
        if threading.current_thread() is not threading.main_thread():
            return function()
        try:
            for number in SIGNALS:
                if callable(handler := signal.getsignal(number)):
                    self._handlers[number] = handler
                    signal.signal(number, self._receive)
            self._active = True
            return function()
        finally:
            self._active = False
            with contextlib.ExitStack() as stack:       # runs all, even if one raises
                for number in reversed(self._arrived):
                    stack.callback(self._handlers[number], number, None)
                for number, original in self._handlers.items():
                    if signal.getsignal(number) == self._receive:
                        signal.signal(number, original)

    def interruptible(self, function: Callable[[], T]) -> T:
        """Call the application's code. A second Ctrl-C interrupts it, in case it is stuck."""
        try:
            self._interruptible = True
            return function()
        finally:
            self._interruptible = False

    def _receive(self, number: int, frame: FrameType | None) -> None:
        if not self._active:
            self._handlers[number](number, frame)
        elif number not in self._arrived:
            self._arrived.append(number)
        elif number == signal.SIGINT and self._interruptible:
            self._arrived.remove(number)
            self._handlers[number](number, frame)
