#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-only
"""A replicated SQLite database on disk. Clients exchange lines of JSON on a Unix socket:

    {"client": "a", "sequence": 1, "write": [["INSERT INTO t VALUES (?) RETURNING *", [7]], ...]}
    {"read": ["SELECT * FROM t WHERE n > ?", [0]]}
    {"snapshot": true}

A write is one transaction. The reply has "rows" or "error". If it has "retry", or is lost, send
the same request to any host: a client's sequence number takes effect once. Admit only trusted
clients, because SQL can exhaust disk and memory. deterministic_sql.py lists the SQL that is refused.

A write may add at most a third of the free space on the host that received it; 1 MiB is always
allowed. An update of existing rows needs their size in the -wal file, and a large sort needs
temporary files. A host whose disk fills up stops, and continues when restarted with more space.

To rebuild a table, add "foreign_keys": false to the write. Otherwise DROP TABLE runs the ON DELETE
actions. The foreign keys of all tables are then checked at the end of the write.

A database that an earlier release has written to keeps that release's rules. Those of 0.3.0 ignore
foreign keys, and refuse AUTOINCREMENT, dates and random numbers. When all hosts run this program,
send {"upgrade": true} to one of them; see older-versions.md. That cannot be undone. The read
"PRAGMA foreign_key_check" lists old rows that violate a key.

database.md says what to do with a damaged database, and how to upgrade SQLite and Python.
"""

import asyncio
import datetime
import errno
import fcntl
import json
import os
import re
import sqlite3
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from typing import Any

import paxos.aio
from deterministic_sql import (BAD_INPUT, REJECTIONS, Reader, Version1, Version2, Version3, Writer,
                               code, connect, quote)

SCHEMA = """BEGIN;
    CREATE TABLE _position(bytes);
    INSERT INTO _position VALUES (x'');
    CREATE TABLE _clients(client PRIMARY KEY, sequence, reply);
    COMMIT"""
# The value that starts version 2. Release 0.3.0 would skip a value that it does not know, so this
# is a write that stops it, with "malformed database schema (if)", and leaves its database intact.
UPGRADE = (b'{"client": "version 2", "sequence": 9223372036854775807, "write":'
           b' [["DROP TABLE IF EXISTS [if]"], ["CREATE TABLE IF NOT EXISTS if(version_2)"]]}')
UPGRADE_3 = b"version 3"    # follows UPGRADE, and stops release 0.4.0
# The column and the trigger also stop an older release that gets this state from a snapshot.
# Statistics would make the order of rows depend on when a host has loaded them.
MIGRATIONS = {
    2: """ALTER TABLE _clients ADD COLUMN version DEFAULT 2;
          DROP TABLE IF EXISTS sqlite_stat1; DROP TABLE IF EXISTS sqlite_stat4""",
    3: "CREATE TRIGGER _clients BEFORE INSERT ON _clients WHEN new.version < 3"
       " BEGIN SELECT RAISE(ABORT, 'the database needs a newer database.py'); END"}
REFUSED_BY_VERSION_1 = r'{"error": "(not authorized|the statement is not deterministic)'
FAILS_ON_INDEX = 'the write fails on a stale index: see "A stale index" in database.md'
# The complaints of PRAGMA integrity_check about a well-formed index that does not match its table.
STALE_INDEX = (r"(?s)(?:row \d+ (?:missing|values differ) from|wrong # of entries in|non-unique"
               r" entry in) index (.*)|index (.*) stores an imprecise floating-point value")
WAL_MAX = 8 << 20
READ = b"read"      # stands for any read, and is not a write that could fail


class Damaged(sqlite3.DatabaseError):
    sqlite_errorcode = sqlite3.SQLITE_CORRUPT


def open_writer(path: str) -> Writer:
    with closing(connect(path)) as db:
        if db.execute("SELECT 1 FROM sqlite_schema WHERE type = 'trigger'"
                      " AND name = '_clients'").fetchall():
            return Version3(path)
        upgraded = len(db.execute("SELECT * FROM _clients LIMIT 0").description) > 3
    return Version2(path) if upgraded else Version1(path)


def check_integrity(db: sqlite3.Connection, table: str | None = None) -> set[str]:
    """Return the stale indexes, which the digest cannot find, or raise Damaged.

    SQLite can leave an index stale on every host. A row that violates a constraint does so too.
    """
    db.execute("PRAGMA ignore_check_constraints = ON")
    scope = 2**31 - 1 if table is None else quote(table)    # a number limits the complaints
    stale: set[str] = set()
    try:
        for (text,) in db.execute(f"PRAGMA integrity_check({scope})"):
            if match := re.match(STALE_INDEX, text):
                stale.add(match[1] or match[2] or "")
            elif not re.match(r"ok$|\S+ value in ", text):
                raise Damaged(" ".join(text.splitlines()[:2]))
    except sqlite3.Error as error:
        if code(error) not in REJECTIONS:
            raise
        if table is None:       # a generated column that fails must not hide the other tables
            for (name,) in db.execute("SELECT name FROM sqlite_schema WHERE type = 'table'"):
                stale |= check_integrity(db, name)
    return stale


def check_snapshot(path: str) -> set[str]:
    with closing(connect(path, "ro&immutable=1")) as db:    # creates no -wal file
        return check_integrity(db)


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


def create_durably(path: str) -> None:
    for name, flags in (path, os.O_CREAT), (os.path.dirname(path), os.O_DIRECTORY):
        os.fsync(descriptor := os.open(name, flags, 0o600))
        os.close(descriptor)


class Wal:
    """Bounds the -wal file, which SQLite cannot reuse while reads overlap."""

    def __init__(self, path: str) -> None:
        self.path = os.path.realpath(path)
        self.lock = threading.Condition()       # writers hold it too
        self.reads = 0
        self.pinned = 0     # bytes that a save or another process kept from the last checkpoint

    def size(self) -> int:
        with suppress(FileNotFoundError):
            return os.path.getsize(f"{self.path}-wal")
        return 0

    @contextmanager
    def reading(self) -> Iterator[None]:
        with self.lock:
            self.pinned = min(self.pinned, self.size())
            while self.size() > self.pinned + WAL_MAX:
                if self.reads:
                    self.lock.wait()
                    continue
                with suppress(sqlite3.OperationalError), closing(connect(self.path, "rw")) as db:
                    db.executescript("PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE)")
                self.pinned = self.size()
            self.reads += 1
        try:
            yield
        finally:
            with self.lock:
                self.reads -= 1
                self.lock.notify_all()


class Database(paxos.DiskStateMachine[str]):
    def __init__(self, path: str) -> None:
        self.path, self.wal = path, Wal(path)
        self.damage = ""
        self.failed: bytes | None = None    # what met the damage: a write's value, READ, or neither
        self.retried: bytes | None = None   # the last write for which recover() has done all it can
        self.suspect = False    # a save has found a stale index, so the rows could be wrong
        self.known: set[str] = set()    # the stale indexes of the last save
        self.close_replica: Callable[[], object] = lambda: None     # called in any thread
        self.doubt = f"{os.path.realpath(path)}-doubt"
        with self.intact(), closing(connect(path)) as db:
            self.stale = check_integrity(db)    # these indexes have yet to be rebuilt
            if not db.execute("SELECT 1 FROM sqlite_schema").fetchone():
                self.remove_doubt()
                db.executescript(SCHEMA)
            self.file = os.stat(path)
            self.use(open_writer(path))
        # A lost write and a fault of SQLite look alike. Only another host can tell them apart.
        # The replay can rebuild the index, so a file keeps the doubt.
        if self.stale:
            create_durably(self.doubt)
        self.doubted = os.path.exists(self.doubt)
        if self.doubted and not self.stale:
            print(f"database: {self.doubt} exists, so another host must confirm the rows:"
                  ' see "A stale index" in database.md', file=sys.stderr)
        for index in sorted(self.stale):
            print(f"database: the index {index} is stale, so another host must confirm the rows:"
                  ' see "A stale index" in database.md', file=sys.stderr)

    def remove_doubt(self) -> None:
        self.doubted = False
        with suppress(FileNotFoundError):
            os.remove(self.doubt)

    @contextmanager
    def intact(self, use: bytes | None = None) -> Iterator[None]:
        """After one use of the database has found damage, every use fails until recover()."""
        if self.damage:
            raise Damaged(self.damage)
        try:
            yield
        except sqlite3.Error as error:
            if code(error) not in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
                raise
            self.failed = use
            self.damage = (f"{self.path} is damaged ({error}): if another host has the state, move"
                           " it aside with its -wal and -shm files and the directory, and restart")
            self.close_replica()
            raise Damaged(self.damage) from error

    def rebuild_here(self, index: str) -> None:
        try:
            with self.wal.lock, closing(connect(self.path, "rw")) as db:
                db.execute(f"REINDEX main.{quote(index)}")
            print(f"database: rebuilt the stale index {index} on this host", file=sys.stderr)
        except sqlite3.Error as error:
            print(f"database: cannot rebuild the index {index}: {error}", file=sys.stderr)

    def recover(self) -> None:
        """Prepare for a new replica, which compares the rows with other hosts, or raise Damaged."""
        damage, self.damage, self.suspect = self.damage, "", False
        if damage:
            if self.failed in (None, self.retried):
                raise Damaged(damage)
            self.db.rollback()
            self.db.execute("PRAGMA shrink_memory")     # a cached page could be the wrong one
            with self.intact(), closing(connect(self.path, "rw")) as db:
                stale = check_integrity(db)
            if self.failed != READ:     # a write that fails keeps the log from rebuilding an index
                self.retried = self.failed
                for index in stale:
                    self.rebuild_here(index)
            elif not stale:
                raise Damaged(damage)
            self.stale |= stale

    def use(self, writer: Writer) -> None:
        self.writer, self.db = writer, writer.db
        self.db.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
                              f"PRAGMA journal_size_limit = {WAL_MAX}")
        self.unused = writer.version < 3 and not self.db.execute(
            "SELECT 1 FROM _clients LIMIT 1").fetchone()

    def apply(self, value: bytes) -> str:
        with self.intact(value), self.wal.lock:
            if value in (UPGRADE, UPGRADE_3):
                return self.upgrade(2 if value == UPGRADE else 3)
            return self.write(value)

    def write(self, value: bytes) -> str:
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
            version = f", {self.writer.version}" if self.writer.version > 1 else ""
            self.db.execute(f"REPLACE INTO _clients VALUES (?, ?, ?{version})",
                            [client, sequence, reply])
            self.db.execute("UPDATE _position SET bytes = ?", [self.position])

        self.unused = False
        try:
            return self.writer.write(statements, request, record)
        except sqlite3.Error as error:
            if value != self.retried or error.sqlite_errorcode != sqlite3.SQLITE_CORRUPT_INDEX:
                raise
        # The file has passed its check, so the other hosts should fail too. The digest will tell.
        return self.writer.record_error(json.dumps({"error": FAILS_ON_INDEX}), record)

    def upgrade(self, version: int) -> str:
        if self.writer.version == 1:
            try:
                with closing((trial := Version2(self.path)).db):
                    trial.check_database()
            except ValueError as error:
                return json.dumps({"error": f"cannot upgrade the database: {error}"})
        if self.writer.version == version - 1:
            self.db.executescript(f"BEGIN IMMEDIATE; {MIGRATIONS[version]};"
                                  f"UPDATE _position SET bytes = x'{self.position.hex()}'; COMMIT")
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
        with self.intact(), self.wal.lock:
            (same,) = self.db.execute("PRAGMA user_version").fetchone()
            self.db.executescript(f"PRAGMA synchronous = FULL; PRAGMA user_version = {same};"
                                  "PRAGMA synchronous = NORMAL")
            return bytes(self.db.execute("SELECT bytes FROM _position").fetchone()[0])

    def save_path(self, path: str) -> Callable[[], None]:
        self.check_file()
        with self.intact():
            source = connect(self.path, "ro")
            source.executescript("BEGIN; SELECT 1 FROM _position")     # fixes the state that it sees

        def copy() -> None:
            with self.intact():
                with full_as_enospc(), closing(source), closing(connect(path)) as target:
                    target.executescript("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
                    source.backup(target)
                self.allow_sending(check_snapshot(path))
        return copy

    def allow_sending(self, stale: set[str]) -> None:
        """An index also stops matching if its table loses a write. Only the digest can tell."""
        new = stale - self.stale - self.known   # one that keeps returning must not prevent all saves
        self.stale |= stale
        self.known = stale
        if new:
            self.suspect = True
            self.close_replica()
            raise sqlite3.DatabaseError(f"the index {min(new)} is stale, so the rows are compared"
                                        " with the other hosts before they are saved")

    def restore_path(self, path: str) -> Callable[[], None]:
        def copy() -> None:
            stale = check_snapshot(path)        # older releases save without a check
            with self.wal.lock, closing(open_writer(path).db) as source:
                source.execute("UPDATE _position SET bytes = ?", [self.position])
                sizes = {db.execute("PRAGMA page_size").fetchone() for db in (source, self.db)}
                if len(sizes) > 1:      # the page size cannot change in WAL mode
                    self.db.executescript("PRAGMA journal_mode = DELETE; PRAGMA synchronous = FULL")
                source.backup(self.db)      # in one transaction
            with closing(self.db):
                self.use(open_writer(self.path))
            self.db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
            self.stale, self.known = stale, set()
        return copy

    def digest(self) -> int:
        with self.intact():
            return self.writer.digest()

    def room(self) -> int | None:
        """Return the bytes that a write may add. It needs them in the -wal file as well."""
        disk = os.statvfs(os.path.dirname(os.path.realpath(self.path)))
        return disk.f_bavail * disk.f_frsize // 3 if disk.f_blocks else None

    def query(self, statement: Any) -> str:
        self.check_file()
        with self.intact(READ), self.wal.reading():
            return Reader(self.path).read(statement)


def stamp(request: Any, growth: int | None = None) -> bytes:
    """Return the value for a write. Version 1 ignores the added fields."""
    added = {"time": datetime.datetime.now(datetime.UTC).isoformat(), "seed": os.urandom(16).hex(),
             "growth": growth}
    value = request | added
    if str(value.get("foreign_keys")).lower() in ("0", "0.0", "false", "no", "off"):
        value["foreign_keys"] = False       # the rules know only this spelling
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="surrogatepass")


def strict(reply: str) -> str:
    """JSON has no Infinity, but this number overflows to it."""
    if "Infinity" not in reply:
        return reply
    return re.sub(r'("[^"\\]*(?:\\.[^"\\]*)*")|Infinity', lambda text: text[1] or "9e999", reply)


async def main(group: str, file: str, directory: str, socket: str, backup: str = "") -> None:
    async def upgrade() -> str:
        reply = await replica.submit(UPGRADE)
        return reply if "error" in json.loads(reply) else await replica.submit(UPGRADE_3)

    async def write(request: Any) -> str:
        if database.unused:     # a new database starts with version 3, but this host may only lag
            await replica.read()
        if database.unused and "error" in json.loads(reply := await upgrade()):
            return reply
        reply = await replica.submit(stamp(request, database.room()))
        if isinstance(database.writer, Version1) and re.match(REFUSED_BY_VERSION_1, reply):
            hint = 'this database has the rules of release 0.3.0: see "upgrade" in database.py'
            return json.dumps(json.loads(reply) | {"hint": hint})
        return reply

    async def reindex() -> None:
        """A stale index affects writes, so all hosts must rebuild it at the same slot."""
        if database.doubted:
            await replica.read()        # succeeds only when the rows are confirmed
            database.remove_doubt()
        async with reindexing:
            for index in sorted(database.stale):
                request = {"client": f"reindex {os.urandom(8).hex()}", "sequence": 1,
                           "write": [[f"REINDEX main.{quote(index)}"]]}
                reply = await write(request)
                # The digest covers a client's last reply, and this one depends on SQLite's version.
                await write(request | {"sequence": 2, "write": []})
                if "error" in json.loads(reply):    # it may only exceed the limits of a write
                    database.rebuild_here(index)
                else:
                    print(f"database: rebuilt the stale index {index} on all hosts", file=sys.stderr)
                database.stale.discard(index)

    async def reindex_while_idle() -> None:
        while True:
            with suppress(paxos.Error):
                await reindex()
            await asyncio.sleep(1)

    async def answer(line: bytes) -> str:
        try:
            request = json.loads(line)
            if "write" in request:
                await reindex()
                return await write(request)
            if request == {"upgrade": True}:
                return await upgrade()
            await replica.read()
            await reindex()
            if "snapshot" in request:
                await replica.snapshot()
                return json.dumps({"rows": []})
            return await asyncio.to_thread(database.query, request["read"])
        except (paxos.Error, Damaged) as error:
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

    def open_replica() -> paxos.aio.Replica[str]:
        return paxos.aio.Replica(group, database, directory, verify_storage=True,
                                 doubt_storage=database.doubted)

    database, reindexing, loop = Database(file), asyncio.Lock(), asyncio.get_running_loop()
    with exclusive(file), ExitStack() as stack:
        replica = open_replica()
        stack.callback(lambda: replica.close())
        database.close_replica = lambda: loop.call_soon_threadsafe(replica.close)
        if backup:
            await replica.import_backup(backup)
        # Since Python 3.12, "async with" would wait until all clients have disconnected.
        stack.callback((await asyncio.start_unix_server(serve, socket, limit=15 << 20)).close)
        stack.callback(asyncio.create_task(reindex_while_idle()).cancel)
        while True:
            try:
                await replica.serve_forever()
            except paxos.Stopped:
                if not database.damage and not database.suspect:
                    raise
            was_saving = database.suspect
            database.recover()
            replica = open_replica()
            if was_saving:      # paxosctl backup asks only once
                stack.callback(asyncio.create_task(answer(b'{"snapshot": true}')).cancel)


if __name__ == "__main__":
    if len(sys.argv) not in (5, 6):
        sys.exit("usage: database.py GROUP DATABASE DIRECTORY SOCKET [BACKUP]")
    try:
        asyncio.run(main(*sys.argv[1:]))
    except (OSError, sqlite3.Error) as error:
        sys.exit(f"database: {error}")
