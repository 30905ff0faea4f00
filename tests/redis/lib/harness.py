# SPDX-License-Identifier: GPL-2.0
"""Runs cases on three servers, each with a client of every host and no data; TAP."""
import contextlib
import pathlib
import sys
import time
import traceback

import redis

from .servers import Servers

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "lab"))

from common import Tap  # noqa: E402

cases = []


class Skip(Exception):
    """A case cannot run on this machine, for the given reason."""


def case(function):
    cases.append(function)
    return function


def same(servers):
    digests = servers.digests()
    assert len(set(digests)) == 1, digests


def raises(text, call, *arguments, **options):
    try:
        result = call(*arguments, **options)
    except redis.exceptions.RedisError as error:
        assert text in str(error), error
        return
    raise AssertionError(f"no error, but {result}")


def until(condition, ignoring=(), seconds=60):
    deadline = time.monotonic() + seconds
    while True:
        with contextlib.suppress(*ignoring):
            if condition():
                return
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.01)


def eventually(condition):
    """Wait for a condition on servers that may refuse commands meanwhile."""
    until(condition, [redis.exceptions.RedisError], 30)


def run_case(tap, function, servers, *clients):
    name, began = function.__name__.replace("_", " "), time.time()
    try:
        if clients:
            clients[0].flushall()
        function(servers, *clients)
    except Skip as reason:
        tap.skip(name, reason)
        return True
    except Exception:
        tap.fail(name, "\n".join(traceback.format_exc().splitlines()[-12:]))
        return False
    tap.ok(f"{name} ({time.time() - began:.1f} s)")
    return True


def main():
    tap = Tap()
    with Servers() as servers:
        clients = [servers.client(node) for node in (1, 2, 3)]
        for function in cases:
            if run_case(tap, function, servers, *clients):
                continue
            for node in (1, 2, 3):
                if node not in servers.process or servers.process[node].poll() is not None:
                    tap.note(f"server {node} has exited:\n{servers.output(node)}")
                    return 1
    return tap.finish()


def main_isolated():
    """Give each case a log of its own, with no server running."""
    tap = Tap()
    for function in cases:
        with Servers(count=0) as servers:
            if not run_case(tap, function, servers):
                for node in servers.process:
                    tap.note(f"server {node}:\n{servers.output(node)}")
    return tap.finish()
