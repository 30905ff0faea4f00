# SPDX-License-Identifier: GPL-2.0
"""Run the SQLite example in the current directory, for the requests on standard input."""

import asyncio
import concurrent.futures.thread  # noqa: F401 (the guest gets only what this file imports)
import json
import os
import sys

import database

SOCKET = "/tmp/database.socket"


async def ask(lines):
    while not os.path.exists(SOCKET):
        await asyncio.sleep(0.05)
    reader, writer = await asyncio.open_unix_connection(SOCKET)
    for line in lines:
        while True:
            writer.write(line)
            reply = json.loads(await reader.readline())
            if "retry" not in reply:
                break
            await asyncio.sleep(0.2)
        print(json.dumps(reply), flush=True)


async def session():
    server = asyncio.create_task(database.main("kv", "database", "directory", SOCKET))
    client = asyncio.create_task(ask(sys.stdin.buffer.readlines()))
    await asyncio.wait([server, client], timeout=60, return_when=asyncio.FIRST_COMPLETED)
    if server.done():
        server.result()
    client.result()
    os.remove(SOCKET)
    os._exit(0)     # as in a crash, which leaves the -wal file


def main():
    asyncio.run(session())
