# SPDX-License-Identifier: GPL-2.0
"""Failures, deadlines, and the transcript that is printed when a seed fails."""

import time

DEADLINE_S = 15


class Failure(Exception):
    """An invariant is violated, or a correct procedure was refused."""

    def __init__(self, invariant, detail):
        super().__init__(f"{invariant}: {detail}")


def comment(text):
    print("\n".join(f"# {line}" for line in text.splitlines()))


def attempts(seconds=DEADLINE_S):
    """Iterate with growing pauses until the time is up, yielding the time elapsed."""
    start, pause = time.monotonic(), 0.2
    while (elapsed := time.monotonic() - start) < seconds:
        yield elapsed
        time.sleep(pause)
        pause = min(2 * pause, 1)


class Transcript:
    """The steps of the current seed, and the details of its last step."""

    def __init__(self):
        self.begin(verbose=False)

    def begin(self, verbose):
        self.verbose, self.start = verbose, time.monotonic()
        self.steps, self.details = [], []

    def step(self, title):
        self.steps.append(f"step {len(self.steps)}: {title}")
        self.details = []
        if self.verbose:
            comment(self.steps[-1])

    def note(self, text):
        self.details.append(f"{time.monotonic() - self.start:8.3f} {text}")
        if self.verbose:
            comment(self.details[-1])

    def show(self):
        if not self.verbose:
            comment("\n".join(self.steps + self.details))


transcript = Transcript()
