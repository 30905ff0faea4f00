# SPDX-License-Identifier: GPL-2.0
"""Copies the data of a scratch server into a group."""
import secrets
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import redis  # type: ignore[import]

from . import scratch
from .report import Failure, Progress, message

KEYS_PER_SCAN = 1000
BATCH_BYTES = 1 << 20
PATIENCE_S = 120        # for a group that is electing a leader, or saving to make room
FIRST_PAUSE_S = 0.2

# Returns a cursor, then pairs of a count and that many RESTORE commands, ready to be sent.
COMMANDS = """
local found = redis.call('scan', ARGV[1], 'count', ARGV[2])
local result, batch, bytes = {found[1]}, {}, 0
local function bulk(text) return '$' .. #text .. '\\r\\n' .. text .. '\\r\\n' end
local function flush()
    table.insert(result, #batch)
    table.insert(result, table.concat(batch))
    batch, bytes = {}, 0
end
for _, key in ipairs(found[2]) do
    local payload = redis.call('dump', key)
    if payload then
        local time = string.format('%d', math.min(math.max(redis.call('pexpiretime', key), 0), 2^61))
        table.insert(batch, '*6\\r\\n$7\\r\\nRESTORE\\r\\n' .. bulk(key) .. bulk(time) ..
                     bulk(payload) .. '$7\\r\\nREPLACE\\r\\n$6\\r\\nABSTTL\\r\\n')
        bytes = bytes + #batch[#batch]
        if bytes >= tonumber(ARGV[3]) then flush() end
    end
end
if #batch > 0 then flush() end
return result
"""


def persist(action: Callable[[], Any]) -> Any:
    """Repeat an idempotent action while the group cannot serve it.

    The pauses grow, because every host keeps the logged parts of a command that did not fit.
    """
    deadline, pause_s = time.monotonic() + PATIENCE_S, FIRST_PAUSE_S
    while True:
        try:
            return action()
        except (redis.ConnectionError, redis.TimeoutError, redis.ResponseError) as error:
            text = message(error)
            transient = not isinstance(error, (redis.ResponseError, redis.AuthenticationError))
            transient |= text.startswith(("TRYAGAIN", "UNKNOWN"))
            if not transient or time.monotonic() > deadline:
                raise
            if pause_s == FIRST_PAUSE_S:
                print(f"retrying: {text}", file=sys.stderr)
            time.sleep(pause_s)
            pause_s *= 1.5


def batches(source: Any) -> Iterator[tuple[int, bytes]]:
    cursor = b""
    while cursor != b"0":
        cursor, *found = source.eval(COMMANDS, 0, cursor or 0, KEYS_PER_SCAN, BATCH_BYTES)
        yield from zip(found[::2], found[1::2])


def commit(group: Any, token: str, database: int, count: int, commands: bytes) -> None:
    """Send the commands as one transaction, which needs one round of consensus."""
    connection = group.connection_pool.get_connection("MULTI")
    try:
        head = connection.pack_commands([("SELECT", database), ("MULTI",),
                                         ("PAXOS.IMPORTING", token)])
        connection.send_packed_command([*head, commands, *connection.pack_command("EXEC")])
        for _ in range(count + 3):
            connection.read_response()
        for reply in connection.read_response():
            if isinstance(reply, Exception):
                raise reply
    except BaseException:
        connection.disconnect()
        raise
    finally:
        group.connection_pool.release(connection)


def check_fits(source: Any, group: Any) -> None:
    """Find the obstacles that would stop the import halfway."""
    versions = [int.from_bytes(persist(server.function_dump)[-10:-8], "little")
                for server in (source, group)]
    if versions[0] > versions[1]:
        raise Failure(f"the local server writes RDB version {versions[0]}, but the group reads at "
                      f"most {versions[1]}: name the group's server program with --server")
    last = max(scratch.databases(source), default=0)
    try:
        group.select(last)
    except redis.ResponseError as error:
        raise Failure(f"the data uses database {last}: {error}") from error


def mark(group: Any, verb: str, token: str) -> None:
    persist(lambda: group.execute_command("PAXOS.IMPORT", verb, token))


def abort(group: Any) -> None:
    mark(group, "ABORT", secrets.token_hex(8))


def copy(source: Any, group: Any, restart: bool) -> int:
    """Return the number of keys that were sent."""
    check_fits(source, group)
    sizes, token = scratch.databases(source), secrets.token_hex(8)
    progress = Progress("importing", "keys", sum(sizes.values()))
    mark(group, "RESTART" if restart else "BEGIN", token)
    try:
        functions = b"".join(source.connection.pack_command("FUNCTION", "RESTORE",
                                                            source.function_dump(), "REPLACE"))
        persist(lambda: commit(group, token, 0, 1, functions))
        for database in sizes:
            source.select(database)
            for count, commands in batches(source):
                persist(lambda: commit(group, token, database, count, commands))
                progress.add(count)
        mark(group, "END", token)
    except BaseException:
        print("The import did not finish. Unless it was aborted, the group refuses clients: run "
              "the command again with --restart, or run paxos-redis abort.", file=sys.stderr)
        raise
    return progress.done
