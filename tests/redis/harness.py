# SPDX-License-Identifier: GPL-2.0
"""Runs cases on three servers, each with a client of every host and no data; TAP."""
import time
import traceback

import redis

from servers import Servers

cases = []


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


def main():
    failed = 0
    with Servers() as servers:
        clients = [servers.client(node) for node in (1, 2, 3)]
        for number, function in enumerate(cases, 1):
            began = time.time()
            try:
                clients[0].flushall()
                function(servers, *clients)
                print(f"ok {number} - {function.__name__.replace('_', ' ')} ({time.time() - began:.1f} s)", flush=True)
            except Exception:
                failed += 1
                print(f"not ok {number} - {function.__name__.replace('_', ' ')}")
                print("".join(f"# {line}\n" for line in traceback.format_exc().splitlines()[-12:]), end="", flush=True)
                for node in (1, 2, 3):
                    if node not in servers.process or servers.process[node].poll() is not None:
                        print(f"# server {node} has gone:\n{servers.output(node)}")
                        return 1
    print(f"1..{len(cases)}")
    return failed > 0
