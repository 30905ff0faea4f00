# SPDX-License-Identifier: GPL-2.0
"""Decide from outside the guests whether two holders of a lock were active at the same time.

The observer keeps publishing its clock as a challenge, and holders copy it back. An answer proves
that its author was active after the challenge was published and before the answer was read. Delays
widen that interval, so they can hide a short overlap but never suggest one.
"""

import itertools
import mmap
import tempfile
import threading
import time

from common import LabError

# The layout of board.h, in 64-bit words.
BOARD_SIZE = 1 << 20
CHALLENGE, HEADER_WORDS = 0, 4
FIELDS = ("order", "must_exit", "token", "process_group", "behavior", "exited",
          "holder", "direct", "routed", "direct6", "routed6")
PLAIN, DAEMON, FORK_LOOP, FIFO, MEMORY, STUBBORN, LEFTOVER, ESCAPED = range(1, 9)

# The fields that contain answers, and what each is evidence of.
SOURCES = {"holder": "command", "direct": "address", "routed": "address",
           "direct6": "address", "routed6": "address"}
PERIOD_S = 0.002
TIMEOUT_S = 90


def now():
    return time.monotonic_ns()


def seconds(nanoseconds):
    return nanoseconds / 1e9


def wait_for(what, condition, timeout_s=TIMEOUT_S):
    deadline = time.monotonic() + timeout_s
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise LabError(f"timed out after {timeout_s} s waiting for {what}")
        time.sleep(0.01)
    return result


class Contender:
    """One run of `paxosctl lock`. Indexing it accesses its fields on the board."""

    def __init__(self, words, index, host):
        self.words, self.index, self.host = words, index, host
        self.first = {}     # by source: when the observer had read the first answer

    def _offset(self, field):
        return HEADER_WORDS + self.index * len(FIELDS) + FIELDS.index(field)

    def __getitem__(self, field):
        return self.words[self._offset(field)]

    def __setitem__(self, field, value):
        self.words[self._offset(field)] = value

    def __str__(self):
        return f"host {self.host} (token {self['token']})"

    def began(self):
        """A time at which it had certainly become active, or 0."""
        return min(self.first.copy().values(), default=0)

    def last(self):
        """A time at which it had certainly not ended yet, or 0."""
        return max(self[source] for source in SOURCES)


def overlaps(one, other):
    """Each was still active after the other had begun."""
    for (a, a_began), (b, b_began) in itertools.product(one.first.copy().items(),
                                                        other.first.copy().items()):
        if one[a] >= b_began and other[b] >= a_began:
            both = min(one[a], other[b]) - max(a_began, b_began)
            yield (f"overlap: the {SOURCES[a]} on {one} and the {SOURCES[b]} on {other}, "
                   f"for at least {seconds(max(both, 0)):.3f} s")


def stale_tokens(one, other):
    for low, high in ((one, other), (other, one)):
        if 0 < low["token"] <= high["token"] and low.last() >= high.began():
            yield f"token order: {low} was active after {high} had begun"


class Observer:
    def __init__(self):
        self.file = tempfile.NamedTemporaryFile(prefix="paxos-board.")
        self.file.truncate(BOARD_SIZE)
        self.words = memoryview(mmap.mmap(self.file.fileno(), BOARD_SIZE)).cast("Q")
        self.contenders = []
        self.newest = {}    # by host
        self.done = threading.Event()
        self.thread = threading.Thread(target=self._watch)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *exception):
        self.done.set()
        self.thread.join()
        self.file.close()

    def qemu_arguments(self):
        backend = f"memory-backend-file,id=board,share=on,size={BOARD_SIZE}"
        return ["-object", f"{backend},mem-path={self.file.name}",
                "-device", "ivshmem-plain,memdev=board,addr=10"]

    def add(self, host):
        """Index 0 is unused: the client credits it until a host has its first contender."""
        contender = Contender(self.words, len(self.contenders) + 1, host)
        self.contenders.append(contender)
        self.newest = self.newest | {host: contender}
        self.words[host] = contender.index
        return contender

    def _watch(self):
        while not self.done.wait(PERIOD_S):
            new = [(contender, source) for contender in self.newest.values() for source in SOURCES
                   if source not in contender.first and contender[source]]
            # The order matters: read the answers, then the clock, and then publish it.
            clock = now()
            for contender, source in new:
                contender.first[source] = clock
            self.words[CHALLENGE] = clock

    def started(self):
        """The contenders that have had the lock, in that order."""
        return sorted(filter(Contender.began, self.contenders), key=Contender.began)

    def successor(self, contender):
        started = self.started()
        return next(iter(started[started.index(contender) + 1:]), None)

    def judge(self):
        """Check the whole history, including answers of holders that should be long gone."""
        found = [finding for pair in itertools.combinations(self.started(), 2)
                 for finding in (*overlaps(*pair), *stale_tokens(*pair))]
        if found:
            raise LabError("\n".join(found))
