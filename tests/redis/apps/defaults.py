# SPDX-License-Identifier: GPL-2.0
"""Writers with the default settings of redis-py: see ../guest/redis-libraries.sh."""
import asyncio
import concurrent.futures
import itertools
import os
import sys
import time

sys.modules.setdefault("async_timeout", asyncio)        # redis-py imports it before Python 3.11.3

import redis  # noqa: E402

NODES = [(f"10.1.0.{node}", 6379) for node in (1, 2, 3)]
KINDS = {
    "incr": lambda client, key: client.incr(key),
    "rpush": lambda client, key: client.rpush(key, "x"),
    "script": lambda client, key: client.eval("return redis.call('incr', KEYS[1])", 1, key),
}


def write(name, client, kind, end):
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        key, outcome = f"{name}:{kind}:{number}", "OK"
        try:
            KINDS[kind](client, key)
        except redis.RedisError as error:
            outcome = error
        os.write(1, f"{key} {outcome}\n".encode())
        time.sleep(0.4)


def main():
    for seconds in sys.stdin:
        clients = {"redis-py": redis.Redis(*NODES[0]), "redis-py-sentinel": redis.Sentinel(NODES).master_for("kv")}
        for client in clients.values():
            client.incr("warm")
        print("ready", flush=True)
        end = time.monotonic() + int(seconds)
        with concurrent.futures.ThreadPoolExecutor(len(clients) * len(KINDS)) as pool:
            for writer in [pool.submit(write, name, client, kind, end)
                           for name, client in clients.items() for kind in KINDS]:
                writer.result()
        print("done", flush=True)
