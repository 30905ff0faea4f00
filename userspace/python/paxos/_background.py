# SPDX-License-Identifier: LGPL-2.1-only
"""The rest of a save or a restore, which a state machine leaves to a thread."""

import threading
from collections.abc import Callable

from ._synchronous import check_result


class Background:
    """The thread never calls the library. The handle asks for the outcome in each round."""

    def __init__(self, work: Callable[[], object], restoring: bool) -> None:
        self.restoring = restoring
        self._exception: BaseException | None = None
        self._thread = threading.Thread(target=self._run, args=[work], name="paxos", daemon=True)

    def start(self) -> None:
        """Begin the work, unless it has begun."""
        if self._thread.ident is None:
            self._thread.start()

    def _run(self, work: Callable[[], object]) -> None:
        try:
            check_result(work(), "the background function")
        except BaseException as exception:
            self._exception = exception

    def finished(self) -> bool:
        return self._thread.ident is not None and not self._thread.is_alive()

    def wait(self) -> None:
        self.start()
        if self._thread is not threading.current_thread():      # it may collect the handle
            self._thread.join()

    def check(self) -> None:
        """Raise what the work has raised."""
        if self._exception:
            raise self._exception
