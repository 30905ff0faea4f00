#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
"""A server that gives each client of a Unix socket a number that is unique across all hosts."""

import asyncio
import sys
from typing import BinaryIO

import paxos.aio


class Tickets(paxos.StateMachine[int]):
    last = 0

    def apply(self, value: bytes) -> int:
        self.last += 1
        return self.last

    def save(self, file: BinaryIO) -> None:
        file.write(b"%d\n" % self.last)

    def restore(self, file: BinaryIO) -> None:
        self.last = int(file.read())


async def main(group: str, directory: str, socket: str) -> None:
    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            writer.write(b"%d\n" % await replica.submit(b"+1"))
        except paxos.Error as error:    # after an unknown outcome, a number may remain unused
            writer.write(f"error: {error}\n".encode())
        writer.close()

    async with paxos.aio.Replica(group, Tickets(), directory) as replica:
        async with await asyncio.start_unix_server(serve, socket):
            await replica.serve_forever()


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit("usage: tickets.py GROUP DIRECTORY SOCKET")
    asyncio.run(main(*sys.argv[1:]))
