# SPDX-License-Identifier: GPL-2.0
"""Errors and progress."""
import sys
import time

import redis  # type: ignore[import]


class Failure(Exception):
    """An error whose message is meant for the user."""


def message(error: Exception) -> str:
    """The text of an error, with the code TRYAGAIN, which redis-py 6 turns into a class."""
    return f"TRYAGAIN {error}" if isinstance(error, redis.exceptions.TryAgainError) else str(error)


class Progress:
    """Reports at most once a second on a terminal, and every five seconds elsewhere."""

    def __init__(self, activity: str, unit: str, total: int = 0) -> None:
        self.activity, self.unit, self.total = activity, unit, total
        self.done = 0
        self.shown = time.monotonic()

    def add(self, count: int) -> None:
        self.done += count
        if time.monotonic() - self.shown >= (1 if sys.stderr.isatty() else 5):
            self.shown = time.monotonic()
            total = f" of {self.total:,}" if self.total else ""
            print(f"{self.activity}: {self.done:,}{total} {self.unit}", file=sys.stderr)
