#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
"""A replicated SQLite database on disk. Clients exchange lines of JSON on a Unix socket:

    {"client": "a", "sequence": 1, "write": [["INSERT INTO t VALUES (?) RETURNING *", [7]], ...]}
    {"read": ["SELECT * FROM t WHERE n > ?", [0]]}
    {"snapshot": true}

A write is one transaction. The reply has "rows" or "error". If it has "retry", or is lost, send
the same request to any host: a client's sequence number takes effect once. Run the same version of
SQLite and Python on all hosts. Admit only trusted clients, because SQL can exhaust disk and memory.
"""

import asyncio
import hashlib
import json
import pathlib
import sqlite3
import sys
from collections.abc import Callable
from contextlib import closing
from typing import Any

import paxos.aio

SCHEMA = """BEGIN;
    CREATE TABLE _position(bytes);
    INSERT INTO _position VALUES (x'');
    CREATE TABLE _clients(client PRIMARY KEY, sequence, reply);
    COMMIT"""
# The last one rules out AUTOINCREMENT, whose overflow cannot be told from a full disk.
PRIVATE = {"_position", "_clients", "dbstat", "fts3_tokenizer", "sqlite_dbpage", "sqlite_stmt",
           "sqlite_sequence"}
FORBIDDEN = {sqlite3.SQLITE_ANALYZE, sqlite3.SQLITE_ATTACH, sqlite3.SQLITE_CREATE_VTABLE,
             sqlite3.SQLITE_PRAGMA, sqlite3.SQLITE_SAVEPOINT, sqlite3.SQLITE_TRANSACTION}
# Functions that a schema may use, but that are not marked as deterministic or can read the clock.
UNSTABLE = """SELECT name, max(narg, -1) FROM pragma_function_list WHERE type = 's' AND
    NOT flags & 0x80000 AND (NOT flags & 0x800 OR name GLOB 'current_*' OR name GLOB 'sqlite_*'
    OR name IN ('date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime', 'timediff'))"""
# A statement has these errors on every host. Any other, such as a full disk, stops this host.
REJECTIONS = {sqlite3.SQLITE_AUTH, sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_ERROR,
              sqlite3.SQLITE_INTERRUPT, sqlite3.SQLITE_MISMATCH, sqlite3.SQLITE_TOOBIG}
BAD_INPUT = (LookupError, OverflowError, RecursionError, TypeError, ValueError)
STEPS_MAX = 100_000_000     # of one statement, so that an endless one cannot stop every host
LENGTH_MAX = 16 << 20       # of one value, and of the rows in a reply
# A table that has no rowids gets the outer column.
LAST_ROW = "SELECT (SELECT 1 FROM {} WHERE _rowid_ = 0x7fffffffffffffff) FROM (SELECT 0 AS _rowid_)"


def connect(path: str, mode: str = "rwc") -> sqlite3.Connection:
    return sqlite3.connect(f"{pathlib.Path(path).absolute().as_uri()}?mode={mode}", uri=True,
                           isolation_level=None, check_same_thread=False, cached_statements=0)


def quote(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def run(db: sqlite3.Connection, statements: Any) -> str:
    """Run a client's statements, and return the reply. After an error, roll back."""
    rows, written, length = [], set[str](), 0

    def authorize(action: int, one: str | None, two: str | None, schema: str | None, _: Any) -> int:
        if action in (sqlite3.SQLITE_INSERT, sqlite3.SQLITE_UPDATE) and schema == "main":
            written.add(str(one))
        temporary = action == sqlite3.SQLITE_INSERT and schema == "temp"
        refused = action in FORBIDDEN or temporary or {str(one).lower(), str(two).lower()} & PRIVATE
        return sqlite3.SQLITE_DENY if refused else sqlite3.SQLITE_OK

    def count(cursor: sqlite3.Cursor, row: Any) -> Any:
        nonlocal length
        if (length := length + len(repr(row))) > LENGTH_MAX:
            raise ValueError("the reply is too long")
        if [column[0] for column in cursor.description[:2]] == ["addr", "opcode"]:
            raise ValueError("EXPLAIN is not deterministic")
        return row

    db.row_factory, limit = count, db.setlimit(sqlite3.SQLITE_LIMIT_LENGTH, LENGTH_MAX)
    db.set_authorizer(authorize)
    db.set_progress_handler(lambda: 1, STEPS_MAX)
    try:
        for statement in statements:
            rows.append(db.execute(*statement).fetchall())
            while written:
                if db.execute(LAST_ROW.format(quote(written.pop()))).fetchone()[0]:
                    raise ValueError("after the largest rowid, SQLite would pick rowids at random")
        return json.dumps({"rows": rows}, default=bytes.hex)
    except (sqlite3.Error, *BAD_INPUT) as error:
        if getattr(error, "sqlite_errorcode", sqlite3.SQLITE_ERROR) & 0xff not in REJECTIONS:
            raise
        message = str(error).replace("user-defined function raised exception",
                                     "the statement is not deterministic: pass a parameter")
    finally:
        db.row_factory = None
        db.setlimit(sqlite3.SQLITE_LIMIT_LENGTH, limit)
        db.set_authorizer(None)
        db.set_progress_handler(None, 0)
    db.rollback()
    return json.dumps({"error": message})


class Database(paxos.DiskStateMachine[str]):
    def __init__(self, path: str) -> None:
        self.path, self.db = path, connect(path)
        self.db.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL")
        if not self.db.execute("SELECT 1 FROM sqlite_schema").fetchone():
            self.db.executescript(SCHEMA)
        self.db.text_factory = lambda text: text.decode(errors="backslashreplace")
        with closing(sqlite3.connect(":memory:")) as empty:     # a table could hide the list
            for name, count in empty.execute(UNSTABLE):     # this covers defaults and triggers
                self.db.create_function(name, count, lambda *_: 1 // 0)

    def apply(self, value: bytes) -> str:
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
        # The old position differs between hosts, and authorize() does not see every read of it.
        self.db.executescript("BEGIN IMMEDIATE; UPDATE _position SET bytes = x''")
        reply = run(self.db, statements)
        if not self.db.in_transaction:
            self.db.execute("BEGIN IMMEDIATE")
        self.db.execute("REPLACE INTO _clients VALUES (?, ?, ?)", [client, sequence, reply])
        self.db.execute("UPDATE _position SET bytes = ?", [self.position])
        self.db.execute("COMMIT")
        return reply

    def sync(self) -> bytes:
        # Commits need not be durable until now, because the log has their values.
        self.db.executescript("PRAGMA synchronous = FULL; PRAGMA user_version = 0;"
                              "PRAGMA synchronous = NORMAL")
        return bytes(self.db.execute("SELECT bytes FROM _position").fetchone()[0])

    def save_path(self, path: str) -> Callable[[], None]:
        source = connect(self.path, "ro")
        source.executescript("BEGIN; SELECT 1 FROM _position")     # fixes the state that it sees

        def copy() -> None:
            with closing(source), closing(connect(path)) as target:
                target.executescript("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
                source.backup(target)
        return copy

    def restore_path(self, path: str) -> Callable[[], None]:
        def copy() -> None:
            with closing(connect(path)) as source:
                source.execute("UPDATE _position SET bytes = ?", [self.position])
                source.backup(self.db)      # in one transaction
            self.db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        return copy

    def digest(self) -> int:
        digest = hashlib.sha256()
        for kind, name, sql in self.db.execute("SELECT type, name, sql FROM sqlite_schema"
                                               " WHERE name != '_position' ORDER BY 1, 2"):
            digest.update(repr(sql).encode())
            for row in self.db.execute(f"SELECT * FROM {quote(name)}") if kind == "table" else ():
                digest.update(repr(row).encode())
        return int.from_bytes(digest.digest())

    def query(self, statement: Any) -> str:
        with closing(connect(self.path, "ro")) as db:
            return run(db, [statement])


async def main(group: str, file: str, directory: str, socket: str, backup: str = "") -> None:
    async def answer(line: bytes) -> str:
        try:
            request = json.loads(line)
            if "write" in request:
                return await replica.submit(line)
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
            while line := await reader.readline():
                writer.write(f"{await answer(line)}\n".encode())
                await writer.drain()

    database = Database(file)
    async with paxos.aio.Replica(group, database, directory) as replica:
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
