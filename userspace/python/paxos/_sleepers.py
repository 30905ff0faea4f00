# SPDX-License-Identifier: LGPL-2.1-only
"""The threads that wait for one handle.

The first thread in the queue polls the handle's descriptor and works for all of them. The others
sleep until they are woken or become the first. No thread holds the handle's lock while it waits.
"""

import contextlib
import os
import select
import threading
from collections.abc import Callable

# A signal handler can keep the first thread from working, so no thread relies on it for longer.
PATIENCE = 0.1


class Sleeper:
    """One blocking call."""

    def __init__(self) -> None:
        self.thread = threading.get_ident()
        self.polling = False
        self.alarm = threading.Lock()       # released to wake the thread
        self.alarm.acquire()


class Sleepers:
    def __init__(self, fd: int) -> None:
        self._lock = threading.RLock()      # a signal handler may use the handle too
        self._queue: dict[Sleeper, None] = {}
        self._fd = fd
        self._pipe = list(os.pipe2(os.O_CLOEXEC | os.O_NONBLOCK))       # interrupts poll()
        self._closed = False

    def close(self) -> None:
        """Wake all threads. The last one to leave closes the pipe."""
        with self._lock:
            self._closed = True
            for sleeper in list(self._queue):
                self.wake(sleeper)
            self._release()

    def run(self, sleeper: Sleeper, function: Callable[[], object]) -> None:
        """Keep the sleeper in the queue while the function runs."""
        try:
            with self._lock:
                self._queue[sleeper] = None
            function()
            self._leave(sleeper)
        except BaseException:       # unlike "finally", this covers a Ctrl-C in the first _leave()
            self._leave(sleeper)
            raise

    def sleep(self, sleeper: Sleeper, timeout: float = PATIENCE) -> bool:
        """Wait for at most `timeout` seconds. Return False if the sleeper was only woken."""
        with self._lock:
            if self._closed or sleeper.alarm.acquire(blocking=False):
                return False
            first = sleeper.polling = next(iter(self._queue)).thread == sleeper.thread
        if not first:
            return not sleeper.alarm.acquire(timeout=timeout)
        poller = select.poll()
        poller.register(self._fd, select.POLLIN)
        poller.register(self._pipe[0], select.POLLIN)
        ready = poller.poll(timeout * 1000)
        sleeper.polling = False
        if (self._pipe[0], select.POLLIN) in ready:
            with contextlib.suppress(BlockingIOError):
                os.read(self._pipe[0], 4096)
        return True

    def wake(self, sleeper: Sleeper) -> None:
        """End the current or next sleep()."""
        with self._lock:
            if sleeper.alarm.locked():
                sleeper.alarm.release()
            if sleeper.polling:
                sleeper.polling = False
                os.write(self._pipe[1], b"x")

    def has_others(self) -> bool:
        """Return True if another thread waits for the handle."""
        return any(sleeper.thread != threading.get_ident() for sleeper in self._queue.copy())

    def _leave(self, sleeper: Sleeper) -> None:
        with self._lock:
            sleeper.polling = False
            self._queue.pop(sleeper, None)
            if not self._queue:
                self._release()
            elif not (first := next(iter(self._queue))).polling:
                self.wake(first)

    def _release(self) -> None:
        while self._closed and not self._queue and self._pipe:
            os.close(self._pipe.pop())
