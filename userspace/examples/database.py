#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
"""A replicated SQLite database on disk. Clients exchange lines of JSON on a Unix socket:

    {"client": "a", "sequence": 1, "write": [["INSERT INTO t VALUES (?) RETURNING *", [7]], ...]}
    {"read": ["SELECT * FROM t WHERE n > ?", [0]]}
    {"snapshot": true}

A write is one transaction. The reply has "rows" or "error". If it has "retry", or is lost, send
the same request to any host: a client's sequence number takes effect once. Run the same version of
SQLite and Python on all hosts. Admit only trusted clients, because SQL can exhaust disk and memory.
deterministic_sql.py lists the SQL that is refused.

A write may add at most a third of the free space on the host that received it; 1 MiB is always
allowed. An update of existing rows needs their size in the -wal file, and a large sort needs
temporary files. A host whose disk fills up stops, and continues when restarted with more space.

To rebuild a table, add "foreign_keys": false to the write. Otherwise DROP TABLE runs the ON DELETE
actions. The foreign keys of all tables are then checked at the end of the write.

A database that release 0.3.0 has written to keeps that release's rules, version 1. They ignore
foreign keys, and refuse AUTOINCREMENT, dates and random numbers. When all hosts run this program,
send {"upgrade": true} to one of them. That cannot be undone. A host that still runs 0.3.0 stops
with "malformed database schema (if)"; its database is intact, and this program continues from it.
The read "PRAGMA foreign_key_check" lists old rows that violate a key.
"""

import asyncio
import datetime
import errno
import fcntl
import hashlib
import json
import os
import re
import sqlite3
import sys
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

import paxos.aio
from deterministic_sql import (BAD_INPUT, REJECTIONS, Reader, Version1, Version2, Writer, code,
                               connect, quote)

SCHEMA = """BEGIN;
    CREATE TABLE _position(bytes);
    INSERT INTO _position VALUES (x'');
    CREATE TABLE _clients(client PRIMARY KEY, sequence, reply);
    COMMIT"""
# The value that starts version 2. Release 0.3.0 would skip a value that it does not know, so this
# is a write that stops it, with "malformed database schema (if)", and leaves its database intact.
UPGRADE = (b'{"client": "version 2", "sequence": 9223372036854775807, "write":'
           b' [["DROP TABLE IF EXISTS [if]"], ["CREATE TABLE IF NOT EXISTS if(version_2)"]]}')
REFUSED_BY_VERSION_1 = r'{"error": "(not authorized|the statement is not deterministic)'


def open_writer(path: str) -> Writer:
    with closing(connect(path)) as db:
        upgraded = len(db.execute("SELECT * FROM _clients LIMIT 0").description) > 3
    return Version2(path) if upgraded else Version1(path)


def rows(db: sqlite3.Connection, table: str) -> Iterator[Any]:
    try:
        yield from db.execute(f"SELECT * FROM {quote(table)}")
    except sqlite3.Error as error:
        if code(error) not in REJECTIONS:
            raise
        yield str(error)    # a generated column can fail for an older row, on every host


@contextmanager
def full_as_enospc() -> Iterator[None]:
    """The library reports any other exception as an I/O error."""
    try:
        yield
    except sqlite3.Error as error:
        if code(error) == sqlite3.SQLITE_FULL:
            raise OSError(errno.ENOSPC, str(error)) from error
        raise


@contextmanager
def exclusive(path: str) -> Iterator[None]:
    """Two servers on one file would both apply each write."""
    with open(path, "rb") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise OSError(errno.EBUSY, f"another server is using {path}") from None
        yield


class Database(paxos.DiskStateMachine[str]):
    def __init__(self, path: str) -> None:
        self.path = path
        with closing(connect(path)) as db:
            if not db.execute("SELECT 1 FROM sqlite_schema").fetchone():
                db.executescript(SCHEMA)
            self.file = os.stat(path)
            self.use(open_writer(path))

    def use(self, writer: Writer) -> None:
        self.writer, self.db = writer, writer.db
        self.db.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL")
        self.unused = isinstance(writer, Version1) and not self.db.execute(
            "SELECT 1 FROM _clients LIMIT 1").fetchone()

    def apply(self, value: bytes) -> str:
        if value == UPGRADE:
            return self.upgrade()
        if value.startswith(b"version"):    # reserved for the next upgrade
            raise NotImplementedError(f"the log needs a newer database.py: {value[:20]!r}")
        try:
            request = json.loads(value)
            client, sequence = json.dumps(request["client"]), int(request["sequence"])
            statements = request["write"]
            last = self.db.execute("SELECT sequence, reply FROM _clients WHERE client = ? AND"
                                   " sequence >= ?", [client, sequence]).fetchone()
        except BAD_INPUT:
            return json.dumps({"error": "a write needs a client, a sequence and statements"})
        if last:
            return str(last[1]) if last[0] == sequence else '{"error": "the sequence is too old"}'

        def record(reply: str) -> None:
            self.db.execute("REPLACE INTO _clients(client, sequence, reply) VALUES (?, ?, ?)",
                            [client, sequence, reply])
            self.db.execute("UPDATE _position SET bytes = ?", [self.position])

        self.unused = False
        return self.writer.write(statements, request, record)

    def upgrade(self) -> str:
        if isinstance(self.writer, Version1):
            try:
                with closing((trial := Version2(self.path)).db):
                    trial.check_database()
            except ValueError as error:
                return json.dumps({"error": f"cannot upgrade the database: {error}"})
            # The column also stops release 0.3.0 if that gets this state from a snapshot.
            # Statistics would make the order of rows depend on when a host has loaded them.
            self.db.executescript(f"""BEGIN IMMEDIATE;
                ALTER TABLE _clients ADD COLUMN version DEFAULT 2;
                DROP TABLE IF EXISTS sqlite_stat1; DROP TABLE IF EXISTS sqlite_stat4;
                UPDATE _position SET bytes = x'{self.position.hex()}';
                COMMIT""")
            with closing(self.db):
                self.use(open_writer(self.path))
        return json.dumps({"rows": []})

    def check_file(self) -> None:
        """A new connection to a replaced file would not see what self.db has applied."""
        if not os.path.exists(self.path) or not os.path.samestat(os.stat(self.path), self.file):
            raise sqlite3.OperationalError(f"{self.path} was replaced while it was in use")

    def sync(self) -> bytes:
        self.check_file()
        # Commits need not be durable until now, because the log has their values.
        self.db.executescript("PRAGMA synchronous = FULL; PRAGMA user_version = 0;"
                              "PRAGMA synchronous = NORMAL")
        return bytes(self.db.execute("SELECT bytes FROM _position").fetchone()[0])

    def save_path(self, path: str) -> Callable[[], None]:
        self.check_file()
        source = connect(self.path, "ro")
        source.executescript("BEGIN; SELECT 1 FROM _position")     # fixes the state that it sees

        def copy() -> None:
            with full_as_enospc(), closing(source), closing(connect(path)) as target:
                target.executescript("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
                source.backup(target)
        return copy

    def restore_path(self, path: str) -> Callable[[], None]:
        def copy() -> None:
            with closing(open_writer(path).db) as source:
                source.execute("UPDATE _position SET bytes = ?", [self.position])
                sizes = {db.execute("PRAGMA page_size").fetchone() for db in (source, self.db)}
                if len(sizes) > 1:      # the page size cannot change in WAL mode
                    self.db.executescript("PRAGMA journal_mode = DELETE; PRAGMA synchronous = FULL")
                source.backup(self.db)      # in one transaction
            with closing(self.db):
                self.use(open_writer(self.path))
            self.db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        return copy

    def digest(self) -> int:
        digest = hashlib.sha256()
        for kind, name, sql in self.db.execute("SELECT type, name, sql FROM sqlite_schema"
                                               " WHERE name != '_position' ORDER BY 1, 2"):
            digest.update(repr(sql).encode())
            for row in rows(self.db, name) if kind == "table" else ():
                digest.update(repr(row).encode())
        return int.from_bytes(digest.digest())

    def room(self) -> int | None:
        """Return the bytes that a write may add. It needs them in the -wal file as well."""
        disk = os.statvfs(os.path.dirname(os.path.realpath(self.path)))
        return disk.f_bavail * disk.f_frsize // 3 if disk.f_blocks else None

    def query(self, statement: Any) -> str:
        self.check_file()
        return Reader(self.path).read(statement)


def stamp(request: Any, growth: int | None = None) -> bytes:
    """Return the value for a write. Version 1 ignores the added fields."""
    added = {"time": datetime.datetime.now(datetime.UTC).isoformat(), "seed": os.urandom(16).hex(),
             "growth": growth}
    text = json.dumps(request | added, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="surrogatepass")


def strict(reply: str) -> str:
    """JSON has no Infinity, but this number overflows to it."""
    if "Infinity" not in reply:
        return reply
    return re.sub(r'("[^"\\]*(?:\\.[^"\\]*)*")|Infinity', lambda text: text[1] or "9e999", reply)


async def main(group: str, file: str, directory: str, socket: str, backup: str = "") -> None:
    async def write(request: Any) -> str:
        if database.unused:     # a new database starts with version 2, but this host may only lag
            await replica.read()
        if database.unused and "error" in json.loads(reply := await replica.submit(UPGRADE)):
            return reply
        reply = await replica.submit(stamp(request, database.room()))
        if isinstance(database.writer, Version1) and re.match(REFUSED_BY_VERSION_1, reply):
            hint = 'this database has the rules of release 0.3.0: see "upgrade" in database.py'
            return json.dumps(json.loads(reply) | {"hint": hint})
        return reply

    async def answer(line: bytes) -> str:
        try:
            request = json.loads(line)
            if "write" in request:
                return await write(request)
            if request == {"upgrade": True}:
                return await replica.submit(UPGRADE)
            await replica.read()
            if "snapshot" in request:
                await replica.snapshot()
                return json.dumps({"rows": []})
            return await asyncio.to_thread(database.query, request["read"])
        except paxos.Error as error:
            return json.dumps({"error": str(error), "retry": True})
        except (sqlite3.Error, *BAD_INPUT) as error:
            return json.dumps({"error": repr(error)})

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            try:
                while line := await reader.readline():
                    writer.write(f"{strict(await answer(line))}\n".encode())
                    await writer.drain()
            except ValueError:
                writer.write(b'{"error": "the request is longer than 15 MiB"}\n')

    database = Database(file)
    with exclusive(file):
        async with paxos.aio.Replica(group, database, directory, verify_storage=True) as replica:
            if backup:
                await replica.import_backup(backup)
            async with await asyncio.start_unix_server(serve, socket, limit=15 << 20):
                await replica.serve_forever()


if __name__ == "__main__":
    if len(sys.argv) not in (5, 6):
        sys.exit("usage: database.py GROUP DATABASE DIRECTORY SOCKET [BACKUP]")
    try:
        asyncio.run(main(*sys.argv[1:]))
    except (OSError, sqlite3.Error) as error:
        sys.exit(f"database: {error}")
