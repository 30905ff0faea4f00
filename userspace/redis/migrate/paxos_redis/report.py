# SPDX-License-Identifier: GPL-2.0
"""Errors and progress."""
import sys
import time


class Failure(Exception):
    """An error whose message is meant for the user."""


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
